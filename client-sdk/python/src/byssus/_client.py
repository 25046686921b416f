"""The entry point."""

import re
from collections.abc import Callable, Iterable
from pathlib import Path

from ._connection import Connection
from ._records import Consistency, Namespace
from ._session import Session
from ._signals import Signals
from ._subscriptions import Start, Subscription
from ._values import many
from ._views import View
from .changes.v1 import changes_pb2 as changes

_MAX_TIMEOUT = 3_600
"""Idempotency keys are kept for this many seconds."""


class Client:
    """A cluster and a session. Create one for each process; threads may share it."""

    def __init__(
        self,
        endpoints: str | Iterable[str],
        *,
        ca_file: str | Path | None = None,
        token: str | Callable[[], str] | None = None,
        timeout: float = 10,
        session: str = "",
        exact_numbers: bool = False,
        caller_name: str | None = None,
    ) -> None:
        """Connects on first use.

        Args:
            endpoints: The dispatchers' gRPC addresses, as host:port.
            ca_file: The cluster's ca.crt, which turns TLS on.
            token: An API or OIDC token, or a function that returns the current one.
            timeout: The seconds that a call may take with its retries.
            session: Another client's `session`, to read its writes.
            exact_numbers: Whether JSON numbers with a fraction or an exponent are Decimal instead of float.
            caller_name: The name under which quotas count this client if it has no token.
        """
        addresses = endpoints.replace(",", " ").split() if isinstance(endpoints, str) else list(endpoints)
        if not addresses or any("/" in each or not each.rpartition(":")[2].isdigit() for each in addresses):
            raise ValueError(f"expected endpoints such as '127.0.0.1:7400', got {endpoints}")
        if token and not ca_file:
            raise ValueError("a token must not be sent without TLS; set ca_file")
        if not 0 < timeout <= _MAX_TIMEOUT:
            raise ValueError(f"timeout must be above 0 and at most {_MAX_TIMEOUT} seconds, got {timeout}")
        if caller_name is not None and not re.fullmatch(r"[A-Za-z0-9._-]{1,64}", caller_name):
            raise ValueError(f"caller_name must be 1 to 64 letters, digits or . _ -, got {caller_name!r}")
        self._connection = Connection(addresses, ca_file, token, timeout, caller_name)
        self._session = Session(self._connection, session)
        self._exact_numbers = exact_numbers
        self.signals = Signals(self._connection, exact_numbers)

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def close(self) -> None:
        """Ends the subscriptions, and the calls of other threads."""
        self._connection.close()

    @property
    def session(self) -> str:
        """An opaque token for this client's writes so far."""
        return self._session.text()

    def namespace(self, name: str, *, consistency: Consistency | None = None) -> Namespace:
        return Namespace(self._connection, self._session, name, consistency, self._exact_numbers)

    def view(self, name: str) -> View:
        return View(self._connection, name, self._exact_numbers)

    def subscribe(
        self,
        source: str,
        *,
        cursor: str = "",
        start: Start = "earliest",
        tables: Iterable[str] = (),
        key_prefix: str = "",
    ) -> Subscription:
        """Follows a change source, or the results of KIND/NAME. `start` applies if there is no cursor."""
        request = changes.SubscribeRequest(
            source=source,
            cursor=cursor,
            start=start.upper(),
            tables=many("tables", tables),
            key_prefix=key_prefix,
        )
        return Subscription(
            self._connection, "changes.v1.ChangeService/Subscribe", request, self._exact_numbers
        )

"""Calls to dispatchers, with retries and failover."""

import os
import random
import threading
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, TypeVar

import grpc
from google.protobuf.message import Message

from ._errors import NO_RESPONSE, ByssusError, UnavailableError, from_grpc
from ._forks import channel_closed, require_working_grpc

T = TypeVar("T")
M = TypeVar("M", bound=Message)
Headers = Sequence[tuple[str, str]]

_FIRST_ATTEMPT_SECONDS = 3.0
_OPTIONS = (
    ("grpc.max_receive_message_length", 16 << 20),
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1_000),
    # Detects a host that has vanished without closing its connections.
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 10_000),
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.primary_user_agent", "byssus-python"),
)


def backoff(failures: int, error: UnavailableError) -> float:
    """The pause before the next attempt, in seconds."""
    return max(error.retry_after, 0.02 * (1 << min(failures, 5))) * random.uniform(1, 1.5)


class Connection:
    """Uses one dispatcher until an attempt fails. Thread-safe."""

    def __init__(
        self,
        endpoints: Sequence[str],
        ca_file: str | Path | None,
        token: str | Callable[[], str] | None,
        timeout: float,
        caller_name: str | None,
    ) -> None:
        self._endpoints = endpoints
        self._authority = Path(ca_file).read_bytes() if ca_file else None
        self._lock = threading.Lock()
        # Opened by the first call, because a channel starts gRPC's threads, which a fork loses.
        self._channels: list[Any] = []
        self._current = random.randrange(len(endpoints))
        self._token = token
        self._caller_name = caller_name
        self._process: int | None = None
        self.timeout = timeout
        self.closed = False

    def close(self) -> None:
        self.closed = True
        if not self.inherited:
            with self._lock:
                for channel in self._channels:
                    channel.close()
                    channel_closed()

    @property
    def inherited(self) -> bool:
        """Whether the channels belong to another process, so that this one must not use or close them."""
        return self._process not in (None, os.getpid())

    def require_own_process(self) -> None:
        if self.inherited:
            raise ByssusError(
                "the parent process used this client before it forked; make no call in the parent before "
                "it forks, or use multiprocessing's start method 'spawn'"
            )
        require_working_grpc()

    def _open(self, endpoint: str) -> Any:
        if self._authority is None:
            return grpc.insecure_channel(endpoint, _OPTIONS)
        return grpc.secure_channel(endpoint, grpc.ssl_channel_credentials(self._authority), _OPTIONS)

    def pick(self) -> tuple[Any, Headers]:
        """The current dispatcher's channel, and the headers of every call."""
        self.require_own_process()
        self._process = os.getpid()
        with self._lock:
            if self.closed:
                raise ByssusError("the client is closed; create a new one")
            self._channels = self._channels or [self._open(each) for each in self._endpoints]
        token = self._token() if callable(self._token) else self._token
        headers = [("authorization", f"Bearer {token.strip()}")] if token else []
        if self._caller_name:
            headers.append(("x-byssus-caller-name", self._caller_name))
        if len(self._channels) > 1:
            headers.append(("x-byssus-failover", "1"))
        return self._channels[self._current], headers

    def failed(self, channel: Any, failure: grpc.RpcError) -> ByssusError:
        error = from_grpc(failure)
        if isinstance(error, UnavailableError):
            self._current = (self._channels.index(channel) + 1) % len(self._channels)
        return error

    def attempt(
        self, method: str, request: Message, kind: type[M], timeout: float, headers: Headers = ()
    ) -> tuple[M, dict[str, str]]:
        """Makes one call, and returns its response and the response's headers."""
        channel, common = self.pick()
        try:
            response, call = channel.unary_unary(f"/byssus.{method}").with_call(
                request.SerializeToString(), timeout, (*common, *headers)
            )
        except grpc.RpcError as failure:
            raise self.failed(channel, failure) from None
        return kind.FromString(response), dict(call.initial_metadata())

    def retry(self, attempt: Callable[[float], T], *, waits: bool = False) -> T:
        """Repeats an attempt until the timeout. If the server `waits`, one attempt may use all of it."""
        deadline = time.monotonic() + self.timeout
        limit = self.timeout if waits else _FIRST_ATTEMPT_SECONDS
        errors: list[UnavailableError] = []
        while True:
            started = time.monotonic()
            try:
                return attempt(min(limit, deadline - started))
            except UnavailableError as error:
                errors.append(error)
            pause = backoff(len(errors), errors[-1])
            if time.monotonic() + 2 * pause >= deadline:
                raise next((each for each in reversed(errors) if each.reason != NO_RESPONSE), errors[-1])
            limit = max(limit, 2 * (time.monotonic() - started))
            time.sleep(pause)

    def read(self, method: str, request: Message, kind: type[M]) -> M:
        return self.retry(lambda timeout: self.attempt(method, request, kind, timeout)[0])

"""Documents of views."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from decimal import Decimal
from typing import Any, Literal

from ._connection import Connection, T
from ._errors import ByssusError, UnavailableError
from ._json import loads
from ._records import Key, to_key
from ._subscriptions import Start, Subscription
from ._values import decimal_text
from .changes.v1 import changes_pb2 as changes
from .kv.v1 import kv_pb2 as kv
from .views.v1 import views_pb2 as views

After = Literal["now"] | Mapping[str, str]


@dataclass(frozen=True)
class Document:
    key: tuple[str, str]
    value: Any


class View:
    """With `after`, a read first waits for database commits: "now", or a position for each change source."""

    def __init__(self, connection: Connection, name: str, exact_numbers: bool = False) -> None:
        self.name = name
        self._connection = connection
        self._exact_numbers = exact_numbers

    def get(self, key: Key, *, after: After | None = None) -> Any:
        """Returns the parsed document, or None."""

        def read(namespace_id: int) -> kv.GetResponse:
            options = kv.ReadOptions(
                namespace_id=namespace_id, consistency=kv.LINEARIZABLE if namespace_id else None
            )
            request = kv.GetRequest(namespace=self.name, key=to_key(key), options=options)
            return self._connection.read("kv.v1.KvService/Get", request, kv.GetResponse)

        return loads(self._read_after(after, read).record.value or "null", self._exact_numbers)

    def find(
        self,
        index: str,
        by: str | int | Decimal | None = None,
        *,
        start: str | float | Decimal | None = None,
        stop: str | float | Decimal | None = None,
        reverse: bool = False,
        after: After | None = None,
    ) -> Iterator[Document]:
        """Iterates over an index in its order. `start` is included, and `stop` is not."""
        request = views.FindRequest(
            view=self.name, index=index, reverse=reverse, linearizable=after is not None
        )
        for field, value in (("by", by), ("from", start), ("to", stop)):
            if isinstance(value, Decimal):
                setattr(request, field, decimal_text(value))
            elif value is not None:
                setattr(request, field, value if isinstance(value, str) else str(value).lower())

        def read(namespace_id: int) -> views.FindResponse:
            request.namespace_id = namespace_id
            return self._connection.read("views.v1.ViewService/Find", request, views.FindResponse)

        page = self._read_after(after, read)
        while True:
            yield from (
                Document((each.partition_key, each.sort_key), loads(each.json, self._exact_numbers))
                for each in page.documents
            )
            if not page.next_page_token:
                return
            request.page_token = page.next_page_token
            page = read(request.namespace_id)

    def subscribe(self, *, cursor: str = "", start: Start = "earliest", key_prefix: str = "") -> Subscription:
        """Follows the documents; see `Client.subscribe`."""
        request = views.WatchDocumentsRequest(
            view=self.name, cursor=cursor, start=start.upper(), key_prefix=key_prefix
        )
        return Subscription(
            self._connection, "views.v1.ViewService/WatchDocuments", request, self._exact_numbers
        )

    def _read_after(self, after: After | None, read: Callable[[int], T]) -> T:
        if after is None:
            return read(0)
        request = changes.AwaitCommitRequest(namespace=self.name)
        if isinstance(after, Mapping):
            request.commits.extend(
                changes.SourceCommit(source=name, position=at) for name, at in after.items()
            )
        elif after != "now":
            raise ValueError(f"after must be 'now' or {{source: position}}, got {after!r}")

        def attempt(timeout: float) -> T:
            reached, _ = self._connection.attempt(
                "changes.v1.ChangeService/AwaitCommit", request, changes.AwaitCommitResponse, timeout
            )
            try:
                return read(reached.namespace_id)
            except ByssusError as error:
                if error.reason == "NAMESPACE_CHANGED":
                    raise UnavailableError(str(error), error.reason) from None
                raise

        return self._connection.retry(attempt, waits=True)

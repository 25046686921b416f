"""Documents of views."""

from collections.abc import Iterator
from dataclasses import dataclass
from decimal import Decimal
from typing import Any

from ._commits import After, read_after
from ._connection import Connection
from ._json import loads
from ._records import Key, to_key
from ._subscriptions import Start, Subscription
from ._values import decimal_text
from .kv.v1 import kv_pb2 as kv
from .views.v1 import views_pb2 as views

_FIND = "views.v1.ViewService/Find"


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
        request = kv.GetRequest(namespace=self.name, key=to_key(key))
        found = read_after(self._connection, self.name, after, "kv.v1.KvService/Get", request, kv.GetResponse)
        return loads(found.record.value or "null", self._exact_numbers)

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
        request = views.FindRequest(view=self.name, index=index, reverse=reverse)
        for field, value in (("by", by), ("from", start), ("to", stop)):
            if isinstance(value, Decimal):
                setattr(request, field, decimal_text(value))
            elif value is not None:
                setattr(request, field, value if isinstance(value, str) else str(value).lower())

        page = read_after(self._connection, self.name, after, _FIND, request, views.FindResponse)
        while True:
            yield from (
                Document((each.partition_key, each.sort_key), loads(each.json, self._exact_numbers))
                for each in page.documents
            )
            if not page.next_page_token:
                return
            request.page_token = page.next_page_token
            page = self._connection.read(_FIND, request, views.FindResponse)

    def subscribe(self, *, cursor: str = "", start: Start = "earliest", key_prefix: str = "") -> Subscription:
        """Follows the documents; see `Client.subscribe`."""
        request = views.WatchDocumentsRequest(
            view=self.name, cursor=cursor, start=start.upper(), key_prefix=key_prefix
        )
        return Subscription(
            self._connection, "views.v1.ViewService/WatchDocuments", request, self._exact_numbers
        )

"""Documents of views."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from decimal import Decimal
from typing import Any

from ._commits import After, read_after
from ._conditions import ResultCheck, ResultReport
from ._connection import Connection
from ._json import dumps, loads
from ._records import Key, to_key
from ._subscriptions import Start, Subscription
from ._values import decimal_text, group_key
from .kv.v1 import kv_pb2 as kv
from .views.v1 import views_pb2 as views

_QUERY = "views.v1.ViewService/QueryIndex"

Value = str | int | Decimal
By = Value | tuple[Value, ...] | list[Any] | None
Bound = str | float | Decimal | None


@dataclass(frozen=True)
class Document:
    key: tuple[str, str]
    value: Any


@dataclass(frozen=True)
class Page:
    """`next_page` is empty on the last page. Any other can be short, as with `scan_limit_reached`."""

    documents: list[Document]
    next_page: str
    scan_limit_reached: bool


def _text(value: str | float | Decimal) -> str:
    if isinstance(value, Decimal):
        return decimal_text(value)
    if value is None or isinstance(value, set | frozenset | list | dict):
        raise TypeError(f"an index value must be text, a number or a boolean, got {value!r}")
    return value if isinstance(value, str) else str(value).lower()


def _by_text(value: str | float | Decimal) -> str:
    return group_key(value) if isinstance(value, Decimal) else _text(value)


def _parameter(value: Any) -> Any:
    """Documents hold times as text."""
    return value.isoformat() if isinstance(value, date) else value


class View:
    """With `after`, a read first waits for database commits: "now", or a position for each change source.

    With `max_age`, it raises StaleResultError if the result is older, or if its age is unknown.
    A `report` receives the age and the condition of the result.
    """

    def __init__(self, connection: Connection, name: str, exact_numbers: bool = False) -> None:
        self.name = name
        self._connection = connection
        self._exact_numbers = exact_numbers

    def get(
        self,
        key: Key,
        *,
        after: After | None = None,
        max_age: timedelta | None = None,
        report: ResultReport | None = None,
    ) -> Any:
        """Returns the parsed document, or None."""
        check = ResultCheck(max_age, report)
        request = kv.GetRequest(namespace=self.name, key=to_key(key))
        found = read_after(self._connection, self.name, after, "kv.v1.KvService/Get", request, kv.GetResponse)
        check.accept(found.context)
        return loads(found.record.value or "null", self._exact_numbers)

    def find(
        self,
        index: str,
        by: By = None,
        *,
        start: Bound = None,
        stop: Bound = None,
        reverse: bool = False,
        filter: str = "",
        params: Mapping[str, Any] | None = None,
        after: After | None = None,
        max_age: timedelta | None = None,
        report: ResultReport | None = None,
    ) -> Iterator[Document]:
        """Iterates over an index in its order, through all pages; see `find_page`."""
        request = self._request(index, by, start, stop, reverse, filter, params)
        check = ResultCheck(max_age, report)
        page = self._page(request, after, check)
        while True:
            yield from page.documents
            if not page.next_page:
                return
            request.page_token = page.next_page
            page = self._page(request, None, check)

    def find_page(
        self,
        index: str,
        by: By = None,
        *,
        start: Bound = None,
        stop: Bound = None,
        reverse: bool = False,
        filter: str = "",
        params: Mapping[str, Any] | None = None,
        limit: int = 100,
        scan_limit: int = 0,
        page: str = "",
        after: After | None = None,
        max_age: timedelta | None = None,
        report: ResultReport | None = None,
    ) -> Page:
        """Reads one page of an index. `start` is included, and `stop` is not.

        `by` is a value, a tuple for an index with several such fields, or a list of up to 1,000 of these.
        `filter` is a CEL condition over `doc` and `params`; pass users' input only in `params`.
        `scan_limit` limits the documents that are read (0: 10,000), and `page` an earlier `next_page`.
        """
        request = self._request(index, by, start, stop, reverse, filter, params)
        request.limit, request.scan_limit, request.page_token = limit, scan_limit, page
        return self._page(request, after, ResultCheck(max_age, report))

    def _request(
        self,
        index: str,
        by: By,
        start: Bound,
        stop: Bound,
        reverse: bool,
        filter: str,
        params: Mapping[str, Any] | None,
    ) -> views.QueryRequest:
        request = views.QueryRequest(view=self.name, index=index, reverse=reverse, filter=filter)
        if by is not None:
            for group in by if isinstance(by, list) else [by]:
                request.by.extend(map(_by_text, group if isinstance(group, tuple) else [group]))
            if not request.by:
                raise ValueError("by must have at least one value")
        for field, bound in (("from", start), ("to", stop)):
            if bound is not None:
                setattr(request, field, _text(bound))
        if params is not None:
            request.params = dumps({name: _parameter(value) for name, value in params.items()})
        return request

    def _page(self, request: views.QueryRequest, after: After | None, check: ResultCheck) -> Page:
        found = read_after(self._connection, self.name, after, _QUERY, request, views.FindResponse)
        check.accept(found)
        documents = [
            Document((each.partition_key, each.sort_key), loads(each.json, self._exact_numbers))
            for each in found.documents
        ]
        return Page(documents, found.next_page_token, found.scan_limit_reached)

    def subscribe(self, *, cursor: str = "", start: Start = "earliest", key_prefix: str = "") -> Subscription:
        """Follows the documents; see `Client.subscribe`."""
        request = views.WatchDocumentsRequest(
            view=self.name, cursor=cursor, start=start.upper(), key_prefix=key_prefix
        )
        return Subscription(
            self._connection, "views.v1.ViewService/WatchDocuments", request, self._exact_numbers
        )

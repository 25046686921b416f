"""Namespaces and their records."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, Literal, get_args

from ._commits import After, read_after
from ._conditions import ResultCheck, ResultReport
from ._connection import Connection
from ._errors import ByssusError, InvalidRequestError, SessionLostError, UnavailableError
from ._json import loads
from ._session import Session
from ._values import Text, from_millis, many, to_bytes
from .kv.v1 import kv_pb2 as kv
from .log.v1 import log_pb2 as log

Key = Text | tuple[Text, Text]
"""A partition key, or a partition key and a sort key. A number stands for its decimal text."""

Consistency = Literal["eventual", "session", "linearizable"]

_PAGE_SIZE = 1_000


@dataclass(frozen=True)
class Record:
    sort_key: bytes
    value: bytes
    version: int
    expires: datetime | None
    # Not fields, so they do not affect comparisons or dataclasses.asdict.
    _exact_numbers = False
    _age_ms = 0

    @property
    def age(self) -> timedelta:
        """The replica that served the read had every write that is older than this."""
        return timedelta(milliseconds=self._age_ms)

    @property
    def text(self) -> str:
        return self.value.decode()

    def json(self) -> Any:
        return loads(self.value, self._exact_numbers)


class Namespace:
    """A table of records. Reads include this client's writes, unless they are `eventual`.

    `max_age` and `report` apply to the results of a definition, such as a mirror; see `View`.
    """

    def __init__(
        self,
        connection: Connection,
        session: Session,
        name: str,
        consistency: Consistency | None,
        exact_numbers: bool = False,
    ) -> None:
        if consistency not in (None, *get_args(Consistency)):
            raise ValueError(f"consistency must be one of {get_args(Consistency)}, got {consistency!r}")
        self.name = name
        self._connection = connection
        self._session = session
        self._exact_numbers = exact_numbers
        self._options = kv.ReadOptions(consistency=consistency.upper() if consistency else None)

    def get(
        self,
        key: Key,
        *,
        after: After | None = None,
        max_age: timedelta | None = None,
        report: ResultReport | None = None,
    ) -> Record | None:
        """With `after`, the read of a mirror or of stored responses first waits for database commits."""
        check = ResultCheck(max_age, report)
        request = kv.GetRequest(namespace=self.name, key=to_key(key), options=self._options)
        if after is None:
            found = self._connection.retry(
                lambda timeout: self._session.read("Get", request, kv.GetResponse, timeout)
            )
        else:
            found = read_after(
                self._connection, self.name, after, "kv.v1.KvService/Get", request, kv.GetResponse
            )
        check.accept(found.context)
        if not found.HasField("record"):
            return None
        return self._record(request.key.sort_key, found.record, found.context.age_ms)

    def get_many(
        self, keys: Iterable[Key], *, max_age: timedelta | None = None, report: ResultReport | None = None
    ) -> dict[Key, Record]:
        """Reads any number of records, not from one snapshot. Absent ones are omitted."""
        check = ResultCheck(max_age, report)
        pending = list(dict.fromkeys(many("keys", keys)))
        records: dict[Key, Record] = {}

        def read_some(timeout: float) -> None:
            some = pending[:_PAGE_SIZE]
            request = kv.MultiGetRequest(namespace=self.name, keys=map(to_key, some), options=self._options)
            response = self._session.read("MultiGet", request, kv.MultiGetResponse, timeout)
            for context in response.contexts:
                check.accept(context)
            age_ms = max((context.age_ms for context in response.contexts), default=0)
            results = response.results
            unread = []
            for key, sent, result in zip(some, request.keys, results, strict=True):
                if result.HasField("record"):
                    records[key] = self._record(sent.sort_key, result.record, age_ms)
                elif result.HasField("error"):
                    unread.append(key)
            if len(unread) == len(some):
                raise self._error(results[0].error)
            pending[:_PAGE_SIZE] = unread

        while pending:
            self._connection.retry(read_some)
        return records

    def scan(
        self,
        partition_key: Text,
        *,
        prefix: Text = "",
        reverse: bool = False,
        max_age: timedelta | None = None,
        report: ResultReport | None = None,
    ) -> Iterator[Record]:
        """Iterates over the records of a partition key, ordered by sort key."""
        check = ResultCheck(max_age, report)
        request = kv.MultiScanRequest(namespace=self.name, options=self._options)
        scan = request.scans.add(
            partition_key=to_bytes(partition_key), prefix=to_bytes(prefix), reverse=reverse, limit=_PAGE_SIZE
        )

        def read_page(timeout: float) -> kv.ScanResponse:
            result = self._session.read("MultiScan", request, kv.MultiScanResponse, timeout).results[0]
            if result.HasField("error"):
                raise self._error(result.error)
            return result.page

        while True:
            page = self._connection.retry(read_page)
            check.accept(page.context)
            yield from (self._record(each.sort_key, each, page.context.age_ms) for each in page.records)
            if not page.next_page_token:
                return
            scan.page_token = page.next_page_token

    def put(
        self,
        key: Key,
        value: Text,
        *,
        ttl: timedelta | None = None,
        if_version: int | None = None,
        version: int = 0,
        idempotency_key: str | None = None,
    ) -> int:
        """Sets a value, and returns its version.

        `if_version` is the version that the record must have; 0 means that it must be absent.
        `version` is required in a VERSION namespace.
        """
        request = kv.PutRequest(
            namespace=self.name,
            key=to_key(key),
            value=to_bytes(value),
            condition=_condition(if_version),
            version=version,
            lifetime=_lifetime(ttl),
        )
        return self._session.write("Put", request, idempotency_key).version or version

    def delete(
        self, key: Key, *, if_version: int | None = None, version: int = 0, idempotency_key: str | None = None
    ) -> None:
        """Deletes a record if it exists. The options are those of `put`."""
        request = kv.DeleteRequest(
            namespace=self.name, key=to_key(key), condition=_condition(if_version), version=version
        )
        self._session.write("Delete", request, idempotency_key)

    def increment(
        self, key: Key, delta: int = 1, *, ttl: timedelta | None = None, idempotency_key: str | None = None
    ) -> int:
        """Adds to a number, and returns the sum. An absent record counts as 0."""
        request = kv.IncrementRequest(
            namespace=self.name, key=to_key(key), delta=delta, lifetime=_lifetime(ttl)
        )
        return self._session.write("Increment", request, idempotency_key).sums[0]

    def _record(self, sort_key: bytes, stored: kv.Record | kv.ScanRecord, age_ms: int) -> Record:
        expires = from_millis(stored.expires_ms) if stored.expires_ms else None
        record = Record(sort_key, stored.value, stored.version, expires)
        object.__setattr__(record, "_age_ms", age_ms)
        if self._exact_numbers:
            object.__setattr__(record, "_exact_numbers", True)
        return record

    def _error(self, error: Any) -> ByssusError:
        """Converts a kv.KeyError, which the generated type hints confuse with the built-in class."""
        if error.reason == "SESSION_LOST":
            self._session.discard()
            return SessionLostError(error.message, error.reason)
        kind = InvalidRequestError if error.reason == "INVALID_REQUEST" else UnavailableError
        return kind(error.message, error.reason)


def to_key(key: Key) -> kv.Key:
    partition, sort = key if isinstance(key, tuple) else (key, "")
    return kv.Key(partition_key=to_bytes(partition), sort_key=to_bytes(sort))


def _condition(version: int | None) -> log.Condition | None:
    if version is None:
        return None
    return log.Condition(version_equals=version) if version else log.Condition(absent=log.MustBeAbsent())


def _lifetime(ttl: timedelta | None) -> log.Lifetime | None:
    if not isinstance(ttl, timedelta | None):
        raise TypeError(f"ttl must be a timedelta, got {ttl!r}")
    return None if ttl is None else log.Lifetime(ttl_ms=max(0, ttl // timedelta(milliseconds=1)))

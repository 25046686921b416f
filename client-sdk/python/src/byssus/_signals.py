"""Events, and what is computed from them."""

import logging
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from decimal import Decimal
from typing import Any

from ._commits import After, read_after
from ._conditions import ResultCheck, ResultReport
from ._connection import Connection
from ._errors import IndeterminateError, UnavailableError
from ._json import dumps, loads
from ._values import from_millis, group_key, many, to_bytes, to_millis
from .access.v1 import access_pb2 as access
from .signals.v1 import signals_pb2 as signals

_SERVICE = "signals.v1.SignalService/"
_MAX_ITEMS = 1_000
_MAX_BYTES = 2 << 20

_log = logging.getLogger("byssus")


@dataclass(frozen=True)
class Signal:
    time: datetime
    id: str
    value: Any


@dataclass(frozen=True)
class UserSignals:
    signals: list[Signal]
    more: bool
    """Whether further results match; narrow the period to read them."""


class Signals:
    """Signals, sessions, segments and aggregates.

    With `after`, a read first waits for database commits: "now", or a position for each change source.
    `max_age` and `report` are as for a `View`.
    """

    def __init__(self, connection: Connection, exact_numbers: bool = False) -> None:
        self._connection = connection
        self._exact_numbers = exact_numbers

    def send(self, topic: str, events: Iterable[Mapping[str, Any]]) -> None:
        """Writes any number of events. A datetime becomes milliseconds since 1970, and a Decimal a number.

        It does not retry, because only events with ids are deduplicated. After an error, some may be stored.
        """
        texts = map(dumps, many("events", events))
        # Selects a dispatcher that responds, before anything can be stored.
        self._connection.read("access.v1.AccessService/WhoAmI", access.WhoAmIRequest(), access.WhoAmIResponse)
        for chunk in _chunks(texts):
            request = signals.SendEventsRequest(topic=topic, events=chunk)
            try:
                self._connection.attempt(
                    _SERVICE + "SendEvents", request, signals.SendEventsResponse, self._connection.timeout
                )
            except UnavailableError as error:
                raise IndeterminateError(f"some events may be stored: {error}", error.reason) from error

    def query(
        self,
        name: str,
        user: str | int | Decimal,
        *,
        start: datetime | None = None,
        stop: datetime | None = None,
        latest: int = 0,
        where: str = "",
        after: After | None = None,
        max_age: timedelta | None = None,
        report: ResultReport | None = None,
    ) -> UserSignals:
        """Reads up to 1,000 results, oldest first, or the `latest` ones, newest first. `where` is CEL."""
        check = ResultCheck(max_age, report)
        request = signals.QueryRequest(
            names=[name],
            # A user from a decimal column is stored with the column's decimal places.
            users=list(dict.fromkeys([group_key(user), to_bytes(user).decode()])),
            from_ms=to_millis(start) if start else None,
            to_ms=to_millis(stop) if stop else None,
            latest=latest,
            filter=where,
        )
        response = read_after(
            self._connection, name, after, _SERVICE + "Query", request, signals.QueryResponse
        )
        check.accept(response)
        for warning in response.warnings:
            _log.warning("%s", warning)
        found = next((each for each in response.results if each.results), response.results[0])
        return UserSignals(
            [
                Signal(from_millis(each.time_ms), each.id, loads(each.value, self._exact_numbers))
                for each in found.results
            ],
            found.more,
        )

    def values(
        self,
        aggregate: str,
        keys: Iterable[str | int | Decimal],
        *,
        after: After | None = None,
        max_age: timedelta | None = None,
        report: ResultReport | None = None,
    ) -> list[dict[str, Any]]:
        """Reads an aggregate's current values for any number of keys, in their order."""
        check = ResultCheck(max_age, report)
        rows = []
        for chunk in _chunks(group_key(key) for key in many("keys", keys)):
            request = signals.GetValuesRequest(names=[aggregate], keys=chunk)
            response = read_after(
                self._connection, aggregate, after, _SERVICE + "GetValues", request, signals.GetValuesResponse
            )
            check.accept(response)
            for each in response.results:
                if each.stale:
                    _log.warning("The windows of %s for %r end before this call", aggregate, each.key)
                rows.append(loads(each.values, self._exact_numbers))
        return rows


def _chunks(texts: Iterable[str]) -> Iterator[list[str]]:
    chunk: list[str] = []
    size = 0
    for text in texts:
        chunk.append(text)
        size += len(text)
        if len(chunk) == _MAX_ITEMS or size >= _MAX_BYTES:
            yield chunk
            chunk, size = [], 0
    if chunk:
        yield chunk

"""Streams of changes that resume after a failure."""

import logging
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal

import grpc

from ._connection import Connection, backoff
from ._errors import PermissionDeniedError, UnavailableError
from ._json import loads
from ._values import from_millis
from .changes.v1 import changes_pb2 as changes
from .views.v1 import views_pb2 as views

Start = Literal["earliest", "latest"]

_log = logging.getLogger("byssus")


@dataclass(frozen=True)
class Change:
    kind: str
    """WRITTEN, DELETED, TRUNCATED or SNAPSHOT_ENDED."""
    table: str
    key: Any
    before: Any
    after: Any
    time: datetime
    is_event: bool
    """False if a snapshot or a rebuild only repeats a row."""
    raw: changes.Change
    """All fields, including the offsets that a copy needs at SNAPSHOT_ENDED."""


@dataclass(frozen=True)
class Batch:
    changes: list[Change]
    cursor: str
    """Store it after the changes are processed, and pass it to `subscribe` to continue."""


class Subscription(Iterator[Batch]):
    """Endless batches. Once it has started, it reconnects for as long as that takes.

    One thread may iterate over it, and any thread may close it.
    """

    def __init__(
        self,
        connection: Connection,
        method: str,
        request: changes.SubscribeRequest | views.WatchDocumentsRequest,
        exact_numbers: bool = False,
    ) -> None:
        self._connection = connection
        self._method = f"/byssus.{method}"
        self._request = request
        self._exact_numbers = exact_numbers
        self._closed = threading.Event()
        self._channel: Any = None
        self._call: Any = None
        # Fixes the starting point now, so that the caller's next write is included.
        self._first: changes.SubscribeResponse | None = connection.retry(self._open)
        if not self._first.changes:
            request.cursor = self._first.cursor

    @property
    def cursor(self) -> str:
        """The position after the batches so far. With `start="latest"`, store it before the first one."""
        return self._request.cursor

    def __enter__(self) -> "Subscription":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def close(self) -> None:
        self._closed.set()
        if (call := self._call) and not self._connection.inherited:
            call.cancel()

    def __next__(self) -> Batch:
        self._connection.require_own_process()
        failures = 0
        while not (self._closed.is_set() or self._connection.closed):
            was_open = self._call is not None
            try:
                response = self._first or (
                    self._receive() if was_open else self._open(self._connection.timeout)
                )
            except PermissionDeniedError:
                # The stream's token may have expired, and the next call gets a new one.
                if not was_open:
                    raise
                continue
            except UnavailableError as error:
                failures += 1
                if not self._closed.wait(backoff(failures, error)) and failures.bit_count() == 1:
                    _log.warning("The subscription is reconnecting: %s", error)
                continue
            self._first, failures = None, 0
            for warning in response.warnings:
                _log.warning("%s", warning)
            self._request.cursor = response.cursor
            if response.changes:
                return Batch(
                    [_change(each, self._exact_numbers) for each in response.changes], response.cursor
                )
        self.close()
        raise StopIteration

    def _open(self, timeout: float) -> changes.SubscribeResponse:
        self._channel, headers = self._connection.pick()
        self._call = self._channel.unary_stream(self._method)(
            self._request.SerializeToString(), metadata=headers
        )
        timer = threading.Timer(timeout, self._call.cancel)
        timer.start()
        try:
            return self._receive()
        finally:
            timer.cancel()

    def _receive(self) -> changes.SubscribeResponse:
        try:
            return changes.SubscribeResponse.FromString(next(self._call))
        except grpc.RpcError as failure:
            self._call = None
            raise self._connection.failed(self._channel, failure) from None
        except StopIteration:
            self._call = None
            raise UnavailableError("the dispatcher ended the stream", "SHUTTING_DOWN") from None


def _change(raw: changes.Change, exact_numbers: bool) -> Change:
    key, before, after = (loads(text or "null", exact_numbers) for text in (raw.key, raw.before, raw.after))
    is_event = not (raw.snapshot or raw.replayed or raw.kind == changes.SNAPSHOT_ENDED)
    return Change(
        changes.ChangeKind.Name(raw.kind),
        raw.table,
        key,
        before,
        after,
        from_millis(raw.commit_ms),
        is_event,
        raw,
    )

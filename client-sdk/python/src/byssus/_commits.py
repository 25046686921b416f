"""Reads that first wait for database commits."""

import time
from collections.abc import Mapping
from typing import Any, Literal

from ._connection import Connection, M
from ._errors import ByssusError, UnavailableError
from .changes.v1 import changes_pb2 as changes
from .kv.v1 import kv_pb2 as kv
from .views.v1 import views_pb2 as views

After = Literal["now"] | Mapping[str, str]


def read_after(
    connection: Connection, namespace: str, after: After | None, method: str, request: Any, kind: type[M]
) -> M:
    """Waits and reads within one timeout. Changes `request` to read the awaited generation linearizably."""
    if after is None:
        return connection.read(method, request, kind)
    wait = changes.AwaitCommitRequest(namespace=namespace)
    if isinstance(after, Mapping):
        wait.commits.extend(changes.SourceCommit(source=name, position=at) for name, at in after.items())
    elif after != "now":
        raise ValueError(f"after must be 'now' or {{source: position}}, got {after!r}")

    def attempt(timeout: float) -> M:
        deadline = time.monotonic() + timeout
        reached, _ = connection.attempt(
            "changes.v1.ChangeService/AwaitCommit", wait, changes.AwaitCommitResponse, timeout
        )
        if isinstance(request, views.QueryRequest):
            request.namespace_id, request.linearizable = reached.namespace_id, True
        else:
            request.options.namespace_id, request.options.consistency = reached.namespace_id, kv.LINEARIZABLE
        try:
            return connection.attempt(method, request, kind, deadline - time.monotonic())[0]
        except ByssusError as error:
            if error.reason == "NAMESPACE_CHANGED":
                raise UnavailableError(str(error), error.reason) from None
            raise

    return connection.retry(attempt, waits=True)

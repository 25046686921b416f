"""The exceptions, and their conversion from gRPC."""

import grpc
from google.rpc import error_details_pb2, status_pb2

NO_RESPONSE = "NO_RESPONSE"


class ByssusError(Exception):
    """A call failed. `reason` is a stable name from the manual's list of errors, or NO_RESPONSE."""

    def __init__(self, message: str, reason: str = "") -> None:
        super().__init__(message)
        self.reason = reason


class InvalidRequestError(ByssusError, ValueError):
    """A field is invalid or exceeds a limit."""


class NotFoundError(ByssusError):
    """The namespace or definition does not exist, or does not serve yet."""


class PermissionDeniedError(ByssusError):
    """The token is missing or invalid, or lacks a permission."""


class SessionLostError(ByssusError):
    """The log was restored, so earlier writes may be lost."""


class ConflictError(ByssusError):
    """A write had no effect because of the record's state, such as a condition that does not hold."""


class StaleResultError(ByssusError):
    """A result is held until an operator acts (RESULT_HELD), or is older than `max_age` (RESULT_TOO_OLD)."""

    condition: str | None = None
    """The code of the result's condition, such as COLUMN_MISSING."""


class UnavailableError(ByssusError):
    """The call was not served in time. A write had no effect."""

    retry_after = 0.0
    """The pause in seconds that the cluster has asked for."""


class IndeterminateError(ByssusError):
    """A write may have taken effect, or may still do so."""

    idempotency_key: str | None = None
    """With this key, the write can be repeated for an hour after its first attempt."""


_BY_REASON: dict[str, type[ByssusError]] = {
    "INVALID_REQUEST": InvalidRequestError,
    "NAMESPACE_NOT_FOUND": NotFoundError,
    "DEFINITION_NOT_FOUND": NotFoundError,
    "UNAUTHENTICATED": PermissionDeniedError,
    "PERMISSION_DENIED": PermissionDeniedError,
    "SESSION_LOST": SessionLostError,
    "DEADLINE_PASSED": UnavailableError,
}

_WITHOUT_DETAILS = {
    grpc.StatusCode.UNIMPLEMENTED: "NOT_SUPPORTED",
    grpc.StatusCode.UNAUTHENTICATED: "UNAUTHENTICATED",
    grpc.StatusCode.PERMISSION_DENIED: "PERMISSION_DENIED",
    grpc.StatusCode.RESOURCE_EXHAUSTED: "INVALID_REQUEST",  # The message is too large.
}


def from_grpc(failure: grpc.RpcError) -> ByssusError:
    """Returns an UnavailableError exactly if another attempt may succeed."""
    status = status_pb2.Status.FromString(
        dict(failure.trailing_metadata() or ()).get("grpc-status-details-bin", b"")
    )
    info, retry = error_details_pb2.ErrorInfo(), error_details_pb2.RetryInfo()
    for detail in status.details:
        detail.Unpack(info)
        detail.Unpack(retry)
    reason = info.reason or _WITHOUT_DETAILS.get(failure.code(), NO_RESPONSE)
    if reason == NO_RESPONSE:
        return UnavailableError(f"no response ({_advice(failure.details())}): {failure.details()}", reason)
    if reason in ("RESULT_HELD", "RESULT_TOO_OLD"):
        stale = StaleResultError(failure.details(), reason)
        stale.condition = info.metadata.get("condition")
        return stale
    if not retry.HasField("retry_delay"):
        return _BY_REASON.get(reason, ByssusError)(failure.details(), reason)
    error = UnavailableError(failure.details(), reason)
    error.retry_after = retry.retry_delay.ToMilliseconds() / 1000
    return error


def _advice(details: str | None) -> str:
    if "HTTP proxy" in (details or ""):
        return "the proxy in grpc_proxy, https_proxy or http_proxy refused; add the host to no_proxy"
    if "http2 header with status" in (details or ""):
        return "a proxy or web server responded instead of a dispatcher; check its rules and its log"
    return "check the endpoint, and ca_file if the cluster uses TLS"


def may_be_written(error: ByssusError) -> bool:
    return error.reason in (NO_RESPONSE, "INDETERMINATE", "DEADLINE_PASSED", "INTERNAL_FAULT")

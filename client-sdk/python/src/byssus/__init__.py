"""Client for Byssus. Start with `Client`."""

from ._client import Client
from ._conditions import ResultCondition, ResultReport
from ._error_values import ErrorValue, UnknownValueError
from ._errors import (
    ByssusError,
    ConflictError,
    IndeterminateError,
    InvalidRequestError,
    NotFoundError,
    PermissionDeniedError,
    SessionLostError,
    StaleResultError,
    UnavailableError,
)
from ._json import dumps
from ._records import Consistency, Key, Namespace, Record
from ._signals import Signal, Signals, UserSignals
from ._subscriptions import Batch, Change, Subscription
from ._views import Document, Page, View

__all__ = [
    "Batch",
    "ByssusError",
    "Change",
    "Client",
    "ConflictError",
    "Consistency",
    "Document",
    "ErrorValue",
    "IndeterminateError",
    "InvalidRequestError",
    "Key",
    "Namespace",
    "NotFoundError",
    "Page",
    "PermissionDeniedError",
    "Record",
    "ResultCondition",
    "ResultReport",
    "SessionLostError",
    "Signal",
    "Signals",
    "StaleResultError",
    "Subscription",
    "UnavailableError",
    "UnknownValueError",
    "UserSignals",
    "View",
    "dumps",
]

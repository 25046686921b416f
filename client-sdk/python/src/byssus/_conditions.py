"""The age and the condition of a definition's results."""

import logging
import time
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from ._errors import StaleResultError
from .kv.v1 import condition_pb2

_MILLISECOND = timedelta(milliseconds=1)
_WARNING_INTERVAL_SECONDS = 60

# From the least to the most severe. The code of a later release is UNKNOWN.
_CODES = (
    "UNKNOWN",
    "BEHIND",
    "REREADING",
    "INCOMPLETE",
    "NEW_COLUMN",
    "INPUT_LOST",
    "COLUMN_MISSING",
    "TABLE_NOT_CAPTURED",
    "TABLE_MISSING",
    "TABLE_WITHHELD",
    "PAUSED",
    "FROZEN",
    "HIDDEN_VALUES",
)
_NAMES = {number: name for name, number in condition_pb2.ResultCondition.Code.items() if name in _CODES}

_log = logging.getLogger("byssus")
_warned: dict[str, float] = {}


@dataclass(frozen=True)
class ResultCondition:
    """Why a result is not current or not complete. `code` is a stable name, such as COLUMN_MISSING."""

    code: str
    reason: str

    def __str__(self) -> str:
        return f"{self.code}: {self.reason}"


class ResultReport:
    """Collects the age and the condition of reads, including reads that find nothing. For one thread.

    Pass a new one as `report`. A read without one logs a condition, at most once a minute for each code.
    """

    def __init__(self) -> None:
        self.age: timedelta | None = None
        """The reads include every commit and event older than this; None if that is unknown."""
        self.condition: ResultCondition | None = None
        """The most severe condition of the reads; None if all were current and complete."""
        self._unknown = False

    def _add(self, age: timedelta | None, condition: ResultCondition | None) -> None:
        self._unknown |= age is None
        self.age = None if age is None or self._unknown else max(age, self.age or age)
        conditions = [each for each in (self.condition, condition) if each]
        self.condition = max(conditions, key=lambda each: _CODES.index(each.code), default=None)


@dataclass(frozen=True)
class ResultCheck:
    """Applies the `max_age` and the `report` of one read to its responses."""

    max_age: timedelta | None
    report: ResultReport | None

    def __post_init__(self) -> None:
        if not isinstance(self.max_age, timedelta | None):
            raise TypeError(f"max_age must be a timedelta, got {self.max_age!r}")
        if self.max_age is not None and self.max_age <= timedelta():
            raise ValueError(f"max_age must be positive, got {self.max_age}")

    def accept(self, read: Any) -> None:
        """Takes a message with the fields result_age_ms and result_condition."""
        age = read.result_age_ms * _MILLISECOND if read.HasField("result_age_ms") else None
        condition = None
        if read.HasField("result_condition"):
            sent = read.result_condition
            condition = ResultCondition(_NAMES.get(sent.code, "UNKNOWN"), sent.reason)
        if self.max_age is not None and (age is None or age > self.max_age):
            raise _too_old(age, self.max_age, condition)
        if self.report is not None:
            self.report._add(age, condition)
        elif condition and time.monotonic() >= _warned.get(condition.code, 0):
            _warned[condition.code] = time.monotonic() + _WARNING_INTERVAL_SECONDS
            _log.warning("%s", condition)


def _too_old(age: timedelta | None, limit: timedelta, cause: ResultCondition | None) -> StaleResultError:
    state = "the result's age is unknown" if age is None else f"the result is {age // _MILLISECOND} ms old"
    message = f"{state}, but the read allows at most {limit // _MILLISECOND} ms"
    error = StaleResultError(f"{message}: {cause}" if cause else message, "RESULT_TOO_OLD")
    error.condition = cause.code if cause else None
    return error

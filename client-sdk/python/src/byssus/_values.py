"""Conversions of keys, values and times."""

from collections.abc import Iterable
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from numbers import Integral
from typing import TypeVar

from ._errors import InvalidRequestError

Text = str | bytes | int | Decimal
T = TypeVar("T")

_EPOCH = datetime.fromtimestamp(0, timezone.utc)
_MILLISECOND = timedelta(milliseconds=1)
_MAX_MILLIS = (datetime.max.replace(tzinfo=timezone.utc) - _EPOCH) // _MILLISECOND
_MAX_PLAIN_EXPONENT = 500


def to_bytes(text: Text) -> bytes:
    if isinstance(text, bytes):
        return text
    if isinstance(text, str):
        return text.encode()
    if isinstance(text, int | Integral) and not isinstance(text, bool):
        return b"%d" % text
    if isinstance(text, Decimal):
        return decimal_text(text).encode()
    raise TypeError(
        f"expected str, bytes, int or Decimal, got {type(text).__name__}; byssus.dumps converts other values"
    )


def decimal_text(number: Decimal) -> str:
    """Avoids an exponent, with which the cluster would read the number as floating-point."""
    return f"{number:f}" if abs(number.adjusted()) <= _MAX_PLAIN_EXPONENT else str(number)


def group_key(key: str | int | Decimal) -> str:
    """A user id or a group key. The cluster stores a number of an event without trailing zeros."""
    text = to_bytes(key).decode()
    if isinstance(key, Decimal) and key.is_zero():
        return "0"
    if isinstance(key, Decimal) and "." in text and "E" not in text:
        return text.rstrip("0").rstrip(".")
    return text


def many(name: str, items: Iterable[T]) -> Iterable[T]:
    """Refuses a single item that would be iterated by mistake."""
    if isinstance(items, str | bytes | dict):
        raise TypeError(f"{name} must be a list, got one {type(items).__name__}")
    return items


def from_millis(millis: int) -> datetime:
    """Times after the year 9999 are returned as its end."""
    return _EPOCH + min(millis, _MAX_MILLIS) * _MILLISECOND


def to_millis(time: datetime) -> int:
    if time.utcoffset() is None:
        raise InvalidRequestError(
            f"the time {time} needs a time zone, such as timezone.utc", "INVALID_REQUEST"
        )
    return (time - _EPOCH) // _MILLISECOND

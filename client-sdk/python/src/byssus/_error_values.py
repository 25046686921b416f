"""Values that Byssus could not compute."""

from typing import Any, NoReturn

from ._errors import ByssusError

FIELD = "byssus_error"


class UnknownValueError(ByssusError):
    """An `ErrorValue` was used as a value. `reason` is its code."""


class ErrorValue(dict[str, Any]):
    """Replaces an unknown value. Use as a number, or a read of an unknown field, raises UnknownValueError."""

    @property
    def code(self) -> str:
        """The kind of cause, such as TOO_LARGE or EVALUATION_FAILED."""
        error = self[FIELD]
        return str(error.get("code") if isinstance(error, dict) else error)

    @property
    def message(self) -> str:
        error = self[FIELD]
        return str(error.get("message") if isinstance(error, dict) else "the row could not be stored")

    def _fail(self, *operands: object) -> NoReturn:
        raise UnknownValueError(f"the value is unknown ({self.code}): {self.message}", self.code)

    def get(self, key: str, default: Any = None, /) -> Any:
        return self[key]

    __missing__ = __int__ = __float__ = __round__ = __neg__ = __abs__ = _fail
    __add__ = __radd__ = __sub__ = __rsub__ = __mul__ = __rmul__ = __truediv__ = __rtruediv__ = _fail
    __lt__ = __le__ = __gt__ = __ge__ = _fail


def parse_object(fields: dict[str, Any]) -> dict[str, Any]:
    return ErrorValue(fields) if isinstance(fields.get(FIELD), dict | str) else fields

"""JSON whose numbers keep their digits."""

import json
import re
import uuid
from collections.abc import Mapping
from datetime import datetime
from decimal import Decimal
from typing import Any

from ._error_values import FIELD, parse_object
from ._values import decimal_text, to_millis

# The json module cannot write a Decimal as a number, so it writes a marked string, which is then unquoted.
_MARK = uuid.uuid4().hex
_MARKED = re.compile(f'"{_MARK}([^"]+)"')


def loads(text: str | bytes, exact_numbers: bool) -> Any:
    has_errors = FIELD in text if isinstance(text, str) else FIELD.encode() in text
    return json.loads(
        text, parse_float=Decimal if exact_numbers else None, object_hook=parse_object if has_errors else None
    )


def dumps(value: Any) -> str:
    """Like `json.dumps`, but a Decimal is a number with all its digits, and a datetime is milliseconds.

    Raises ValueError for NaN and the infinities, which JSON cannot represent.
    """
    return _MARKED.sub(r"\1", json.dumps(value, allow_nan=False, default=_convert))


def _convert(value: Any) -> Any:
    if isinstance(value, Decimal):
        if not value.is_finite():
            raise ValueError(f"JSON has no number {value}; convert it to text")
        return _MARK + decimal_text(value)
    if isinstance(value, datetime):
        return to_millis(value)
    if isinstance(value, Mapping):
        return dict(value)
    raise TypeError(f"JSON cannot contain a {type(value).__name__}; convert it to text or a number")

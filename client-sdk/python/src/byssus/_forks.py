"""Detects a fork after which gRPC would hang.

A fork copies gRPC's state, but not its threads. gRPC's own fork handlers start new ones, but whether
they run depends on its version, its build and its settings. This module therefore observes the threads,
which is possible only on Linux. See decision 0083.
"""

import contextlib
import os
import time
from pathlib import Path

from ._errors import ByssusError

_THREADS = Path("/proc/self/task")
_GRPC_THREADS = ("event_engine", "grpc_global_tim", "lifeguard")
STOP_SECONDS = 1.0
"""How long after the closing of a client a fork waits for gRPC's threads to end."""

_stop_deadline = 0.0
_parent_ran_grpc = False
_broken = False


def require_working_grpc() -> None:
    if _broken:
        raise ByssusError(
            "gRPC cannot work in this process, which was forked while gRPC was running in its parent; "
            "close the parent's clients before it forks, or use multiprocessing's start method 'spawn'"
        )


def channel_closed() -> None:
    """gRPC stops its threads in the background if this was the last channel of the process."""
    global _stop_deadline
    _stop_deadline = time.monotonic() + STOP_SECONDS


def _thread_names() -> list[str]:
    names = []
    with contextlib.suppress(OSError):  # /proc is not available.
        for thread in _THREADS.iterdir():
            with contextlib.suppress(OSError):  # The thread has ended.
                names.append((thread / "comm").read_text(errors="replace").strip())
    return names


def _runs_grpc() -> bool:
    return any(name in _GRPC_THREADS for name in _thread_names())


def _before_fork() -> None:
    global _parent_ran_grpc
    while (running := _runs_grpc()) and time.monotonic() < _stop_deadline:
        time.sleep(0.005)
    _parent_ran_grpc = running


def _after_fork_in_child() -> None:
    global _broken
    # New threads set their names later, so they are only counted.
    _broken |= _parent_ran_grpc and len(_thread_names()) == 1


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork, after_in_child=_after_fork_in_child)

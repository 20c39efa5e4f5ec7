"""Waits for a condition in another process."""
from __future__ import annotations

import time
from typing import Callable, TypeVar

Found = TypeVar('Found')


def poll(look: Callable[[], Found], seconds: float, pause_seconds: float = 0.1, fits: Callable[[Found], object] = bool) -> Found:
    """What look() returns as soon as that fits, or else after these seconds."""
    deadline = time.monotonic() + seconds
    while not fits(found := look()) and time.monotonic() < deadline:
        time.sleep(pause_seconds)
    return found

"""Timestamps in the format of Kubernetes' `metav1.Time`."""

from __future__ import annotations

from datetime import datetime


def format_timestamp(when: datetime) -> str:
    """Format a UTC time as RFC 3339, in whole seconds."""
    return when.strftime("%Y-%m-%dT%H:%M:%SZ")


def compute_remaining(seconds: float, start: datetime, now: datetime) -> float:
    """Return how much is left of a period whose start the control plane recorded.

    The control plane's clock may be ahead of ours. A start that lies a whole period or more in the
    future is ignored, so that a wrong clock cannot cause a long wait.
    """
    age = (now - start).total_seconds()
    return seconds - age if abs(age) < seconds else 0.0

"""Timestamps in the format of Kubernetes' `metav1.Time`."""

from __future__ import annotations

from datetime import datetime


def format_timestamp(when: datetime) -> str:
    """Format a UTC time as RFC 3339, in whole seconds."""
    return when.strftime("%Y-%m-%dT%H:%M:%SZ")


def compute_remaining(seconds: float, start: datetime, now: datetime) -> float:
    """Return the remaining seconds of a delay that began at a timestamp from the control plane.

    The result tolerates clock skew. It is 0 if `start` is `seconds` or more in the future, so that
    a wrong clock cannot cause a long wait.
    """
    age = (now - start).total_seconds()
    return seconds - age if abs(age) < seconds else 0.0

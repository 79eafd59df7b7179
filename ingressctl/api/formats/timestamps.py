"""Timestamps in the format of Kubernetes' `metav1.Time`."""

from __future__ import annotations

from datetime import datetime


def format_timestamp(when: datetime) -> str:
    """Format a UTC time as RFC 3339, in whole seconds."""
    return when.strftime("%Y-%m-%dT%H:%M:%SZ")

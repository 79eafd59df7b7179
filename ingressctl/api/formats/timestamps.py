"""Timestamps in the format of Kubernetes' `metav1.Time`."""

from datetime import datetime


def format_timestamp(when: datetime) -> str:
    """Format a UTC time as RFC 3339, in whole seconds."""
    return when.strftime("%Y-%m-%dT%H:%M:%SZ")


def format_log_time(when: datetime) -> str:
    """Format a UTC time as RFC 3339, in milliseconds."""
    return when.strftime("%Y-%m-%dT%H:%M:%S.") + f"{when.microsecond // 1000:03d}Z"


def parse_timestamp(text: object) -> datetime | None:
    """Parse an RFC 3339 time. Return None if it is missing or malformed."""
    try:
        when = datetime.fromisoformat(str(text))
    except ValueError:
        return None
    return when if when.tzinfo else None

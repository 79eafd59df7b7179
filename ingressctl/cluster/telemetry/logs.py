"""Structured logging: JSON lines in a cluster, key=value on a terminal.

Messages are constant strings. Pass variable data as ``extra={"keys": {...}}``.
"""

import json
import logging
import sys
from datetime import UTC, datetime
from typing import Any, Literal

import orjson

from ingressctl.api.formats.messages import terminal_text
from ingressctl.api.formats.timestamps import format_log_time

LogFormat = Literal["json", "text"]

LIBRARIES = ("aiohttp", "asyncio", "kubernetes")
"""Library loggers, limited to WARNING and above because lower levels may leak credentials."""


def configure(log_format: LogFormat, level: str) -> None:
    """Log to stderr at `level` (debug, info, warning or error) and above."""
    handler = logging.StreamHandler(sys.stderr)
    handler.setFormatter(_JsonFormatter() if log_format == "json" else _TextFormatter())
    handler.addFilter(lambda record: not _is_closed_connection(record))
    levels = {"ingressctl": level.upper(), **dict.fromkeys(LIBRARIES, "WARNING")}
    for name, min_level in levels.items():
        logger = logging.getLogger(name)
        logger.handlers[:] = [handler]
        logger.propagate = False
        logger.setLevel(min_level)


def _is_closed_connection(record: logging.LogRecord) -> bool:
    """Return whether a log record is uvloop's traceback for a closed TLS connection.

    uvloop logs one if the connection still has data to send. asyncio logs no other lost connection,
    and the request that used it reports its own error.
    """
    error = record.exc_info[1] if record.exc_info else None
    is_closed = isinstance(error, RuntimeError) and str(error).endswith("the handler is closed")
    return is_closed and record.getMessage().startswith("Fatal error on SSL protocol")


class _JsonFormatter(logging.Formatter):
    def format(self, record: logging.LogRecord) -> str:
        """Format the record as one line of JSON."""
        line = orjson.dumps(
            {
                "ts": _format_time(record),
                "level": record.levelname.lower(),
                "logger": record.name,
                "msg": record.getMessage(),
                **_collect_fields(record, self),
            },
            default=str,
        )
        return terminal_text.escape_serialized(line.decode())


class _TextFormatter(logging.Formatter):
    def format(self, record: logging.LogRecord) -> str:
        """Format the record as time, level, message and key=value pairs."""
        pairs = " ".join(
            f"{key}={_format_value(value)}" for key, value in _collect_fields(record, self).items()
        )
        return terminal_text.escape_line(
            f"{_format_time(record)} {record.levelname:<7} {record.getMessage()} {pairs}".rstrip()
        )


def _format_time(record: logging.LogRecord) -> str:
    return format_log_time(datetime.fromtimestamp(record.created, UTC))


def _collect_fields(record: logging.LogRecord, formatter: logging.Formatter) -> dict[str, Any]:
    keys: dict[str, Any] = dict(getattr(record, "keys", {}))
    if record.exc_info:
        keys["trace"] = formatter.formatException(record.exc_info)
    return keys


def _format_value(value: Any) -> str:
    text = value if isinstance(value, str) else json.dumps(value, default=str)
    return json.dumps(text) if not text or any(c in text for c in ' "=\n') else text

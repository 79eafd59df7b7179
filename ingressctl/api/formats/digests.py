"""Identify a JSON value, whatever the order of its keys."""

import hashlib

import msgspec


def hash_value(value: object) -> str:
    """Return 16 hex digits. They are stored in clusters, so they must never change."""
    return hashlib.sha256(msgspec.json.encode(value, order="sorted")).hexdigest()[:16]

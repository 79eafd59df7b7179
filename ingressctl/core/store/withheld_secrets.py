"""The form in which the controller caches a Secret that nothing uses."""

from ingressctl.api.access.credentials import CACHED_DATA
from ingressctl.api.refs import Raw

_MARKER = "withheld"
"""A field that no API server returns, so a Secret's author cannot set it."""

_PUBLIC_KEY = "ca.crt"
_KEPT_METADATA = frozenset({"name", "namespace", "uid", "resourceVersion", "labels"})


def reduce_to_metadata(secret: Raw) -> Raw:
    """Drop the data, and the annotations, in which ``kubectl apply`` stores a copy of it."""
    metadata = {key: value for key, value in secret["metadata"].items() if key in _KEPT_METADATA}
    return {"apiVersion": secret["apiVersion"], "kind": secret["kind"], "metadata": metadata}


def set_data_aside(secret: Raw) -> Raw:
    """Move the data to where only access policies look, so that no TLS setting can copy it."""
    data = secret.get("data") or secret.get(CACHED_DATA)  # the cache stores a Secret again
    return {**reduce_to_metadata(secret), **({CACHED_DATA: data} if data else {})}


def withhold(secret: Raw) -> Raw:
    """Keep only the CA certificate of a Secret's data, and mark it if that drops anything."""
    data = secret.get("data") or {}
    if data.keys() <= {_PUBLIC_KEY} and CACHED_DATA not in secret:
        return secret
    public = {"data": {_PUBLIC_KEY: data[_PUBLIC_KEY]}} if _PUBLIC_KEY in data else {}
    return {**reduce_to_metadata(secret), **public, _MARKER: True}


def is_withheld(secret: Raw | None) -> bool:
    """Return whether a Secret must be read from the API server before it can be used."""
    return secret is not None and _MARKER in secret

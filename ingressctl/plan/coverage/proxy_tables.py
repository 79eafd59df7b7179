"""Recognize the ConfigMap of a tunnel or reverse proxy that sends requests to models."""

import json
import re
from collections.abc import Iterator
from typing import Any

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, labels_of, ref_of
from ingressctl.plan.manifests import folder_filter, values

_PROXY = re.compile(
    r"kourier|local-gateway|ingress-?gateway|proxy_pass|grpc_pass|reverse_proxy|socket_address"
    r"|^ *(?:upstream|backend) +\S+ *\{?$|^ *(?:- +)?(?:hostname|loadBalancer):",
    re.MULTILINE,
)
"""Signs of a proxy's configuration, such as nginx's ``proxy_pass`` or a tunnel's ``hostname:``."""
_HOST = re.compile(r"(?<![\w.-])([a-z0-9-]+)(?:\.([a-z0-9-]+))?(?=[.:/;\"'\s]|$)")
"""Captures the first two labels of a host, as in ``iris-predictor.lab.svc:80``."""


def list_entries(config_map: Raw | None) -> list[str]:
    """Return the rules in a proxy's configuration. A file that is not YAML is a single rule."""
    entries: list[str] = []
    if config_map is None or _has_routing_settings(config_map):
        return entries
    for text in get_mapping(config_map, "data").values():
        if isinstance(text, str) and _PROXY.search(text):
            entries += list(_iter_items(values.parse_mapping(text.encode()))) or [text]
    return entries


def _has_routing_settings(config_map: Raw) -> bool:
    """Return whether a ConfigMap is KServe's, Knative's or ingressctl's, and so not a proxy's."""
    is_own = labels_of(config_map).get("app.kubernetes.io/managed-by") == "ingressctl"
    return is_own or folder_filter.is_routing_config(ref_of(config_map).name)


def iter_hosts(entry: str) -> Iterator[tuple[str, str]]:
    """Yield the name and the namespace, or "", of whatever may be a Service's host."""
    for found in _HOST.finditer(entry):
        yield found[1], found[2] or ""


def _iter_items(value: Any) -> Iterator[str]:
    """Yield the items of the outermost lists, and the other fields."""
    if isinstance(value, dict):
        for item in value.values():
            yield from _iter_items(item)
    else:
        for item in value if isinstance(value, list) else [value]:
            yield json.dumps(item, sort_keys=True)

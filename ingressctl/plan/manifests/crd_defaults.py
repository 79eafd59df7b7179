"""Recognize the values that the CRDs of Gateway API, Envoy Gateway and Istio add to a manifest.

Helm 3 owns these defaults like the chart's fields, and a dump may not name any owner. Without the
tables, a default would look like a field that the next apply removes. A test compares them with the
CRDs. Fields are listed by name alone, because one that has no default elsewhere is required there.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.core.drift.server_defaults import Defaults

_GATEWAY_GROUP = "gateway.networking.k8s.io"
_SAME_NAMESPACE = {"from": "Same"}
_ANY_PATH = {"type": "PathPrefix", "value": "/"}

_GATEWAY_API: Defaults = {
    "allowedRoutes": ({"namespaces": _SAME_NAMESPACE},),
    "attempts": (1,),
    "denominator": (100,),
    "from": ("Same", "None"),
    "group": ("", _GATEWAY_GROUP),
    "kind": ("Gateway", "Secret", "Service"),
    "lifetimeType": ("Session",),
    "matches": ([{"path": _ANY_PATH}],),
    "maxAge": (5,),
    "mode": ("AllowValidOnly", "Terminate"),
    "namespaces": (_SAME_NAMESPACE, {"from": "None"}),
    "path": (_ANY_PATH, "/"),
    "rules": ([{"matches": [{"path": _ANY_PATH}]}],),
    "statusCode": (302,),
    "type": ("Cookie", "Exact", "IPAddress", "PathPrefix"),
    "value": ("/",),
    "weight": (1,),
}
_ENVOY_GATEWAY: Defaults = {
    **dict.fromkeys(("alwaysEjectOneEndpoint", "splitExternalLocalOriginErrors"), (False,)),
    **dict.fromkeys(("doNotClose", "loadGlobally", "terminalFilter"), (False,)),
    **dict.fromkeys(("failOpen", "invert", "keepResponseHeaders"), (False,)),
    **dict.fromkeys(("optional", "readOnly"), (False,)),
    **dict.fromkeys(("consecutive5XxErrors", "consecutiveLocalOriginFailures"), (5,)),
    **dict.fromkeys(("maxConnections", "maxPendingRequests"), (1024,)),
    **dict.fromkeys(("maxParallelRequests", "maxParallelRetries"), (1024,)),
    **dict.fromkeys(("healthyThreshold", "maxAcceptPerSocketEvent", "weight"), (1,)),
    **dict.fromkeys(("denominator", "percentage"), (100,)),
    **dict.fromkeys(("name", "service"), ("",)),
    "action": ("Add",),
    "baseEjectionTime": ("30s",),
    "cacheDuration": ("300s",),
    "externalTrafficPolicy": ("Local",),
    "from": ("Same",),
    "fsType": ("ext4", "xfs"),
    "group": ("", _GATEWAY_GROUP),
    "interval": ("3s",),
    "iscsiInterface": ("default",),
    "keyring": ("/etc/ceph/keyring",),
    "kind": ("Secret", "Service"),
    "level": ({"default": "warn"},),
    "logging": ({"level": {"default": "warn"}},),
    "maxEjectionPercent": (10,),
    "mode": ("BufferAndLimit",),
    "numRetries": (2,),
    "pool": ("rbd",),
    "port": (4317,),
    "protocol": ("Auto", "TCP"),
    "refreshToken": (True,),
    "statusCode": (302,),
    "storageMode": ("ThinProvisioned",),
    "tableSize": (65537,),
    "timeout": ("1s",),
    "type": (
        *("AlwaysOn", "Exact", "Inline", "Literal", "LoadBalancer", "Local"),
        *("OpenTelemetry", "PathPrefix", "Replace", "Value"),
    ),
    "unhealthyThreshold": (3,),
    "user": ("admin",),
    "validationType": ("Strict",),
    "value": ("/",),
    "valueType": ("String",),
    "vmSharingScope": ("Policy",),
}
BY_GROUP: Mapping[str, Defaults] = {
    _GATEWAY_GROUP: _GATEWAY_API,
    "gateway.envoyproxy.io": _ENVOY_GATEWAY,
    "networking.istio.io": {},
    "security.istio.io": {},
}
"""The API groups of which every default is known."""


def is_default(name: str, value: Any, defaults: Defaults) -> bool:
    """Return whether the API server gives an omitted field this value."""
    return value is None or value in defaults.get(name, ())


def has_extra_values(stored: Any, written: Any, defaults: Defaults) -> bool:
    """Return whether a stored value has a field that is neither written nor a default."""
    if isinstance(stored, dict) and isinstance(written, dict):
        return any(
            not is_default(name, value, defaults)
            if written.get(name) is None
            else has_extra_values(value, written[name], defaults)
            for name, value in stored.items()
        )
    if isinstance(stored, list) and isinstance(written, list):
        pairs = zip(stored, written, strict=False)
        return any(has_extra_values(*pair, defaults) for pair in pairs)
    return False

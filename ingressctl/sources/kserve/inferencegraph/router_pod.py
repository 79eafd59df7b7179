"""Build the router's pod spec for both deployment modes."""

import json
from collections.abc import Mapping
from typing import Any

from ingressctl.api import dns
from ingressctl.api.calls import GRAPH_FILE, GRAPH_FLAG
from ingressctl.api.containers import HEADERS_VARIABLE
from ingressctl.api.formats import quantities
from ingressctl.api.formats.mappings import get_mapping, omit_empty
from ingressctl.api.kserve.config.configmaps import RouterConfig
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import router_headers
from ingressctl.sources.kserve.inferencegraph import graph_json
from ingressctl.sources.kserve.inferencegraph.scope import GRAPH_LABEL, GraphScope

PORT = 8080
GRAPH_DIR = "/etc/ingressctl/graph"
_VOLUME = "graph"

_PROBE = {
    "httpGet": {"path": "/readyz", "port": PORT, "scheme": "HTTP"},
    "initialDelaySeconds": 5,
    "timeoutSeconds": 2,
    "periodSeconds": 5,
    "successThreshold": 1,
    "failureThreshold": 3,
}
_SECURITY = {
    "privileged": False,
    "runAsNonRoot": True,
    "readOnlyRootFilesystem": True,
    "allowPrivilegeEscalation": False,
    "capabilities": {"drop": ["ALL"]},
}


def build_container(scope: GraphScope, stored: Raw | None) -> dict[str, Any]:
    """Return the router container, without a name as in a Knative Service."""
    router = scope.router
    result: dict[str, Any] = {"image": router.image}
    if router.command:
        result["command"] = list(router.command)
    result["args"] = _build_args(scope, stored)
    headers = format_propagated_headers(scope.graph.raw, scope.router, scope.reader)
    if headers is not None:  # the API server omits an empty value
        result["env"] = [{"name": HEADERS_VARIABLE, **({"value": headers} if headers else {})}]
    if scope.mounts_graph:
        result["volumeMounts"] = [{"name": _VOLUME, "mountPath": GRAPH_DIR, "readOnly": True}]
    return {
        **result,
        "resources": _resolve_resources(scope),
        "readinessProbe": _PROBE,
        "securityContext": _build_security_context(scope, stored),
    }


def _build_security_context(scope: GraphScope, stored: Raw | None) -> Raw:
    """Build the security context of the router's container.

    An existing router gets the seccomp profile with its next image, to avoid a restart.
    """
    pod = (((stored or {}).get("spec") or {}).get("template") or {}).get("spec") or {}
    is_deferred = any(
        item.get("image") == scope.router.image
        and "seccompProfile" not in get_mapping(item, "securityContext")
        for item in pod.get("containers") or ()
    )
    if is_deferred or not scope.reader.is_enabled(Switch.RESTRICTED_POD_SECURITY):
        return _SECURITY
    return {**_SECURITY, "seccompProfile": {"type": "RuntimeDefault"}}


def build_pod_spec(scope: GraphScope, router: Raw) -> dict[str, Any]:
    """Return the pod spec for the router container.

    nodeName is omitted in Knative mode, because Knative silently drops it.
    """
    graph = scope.graph.spec
    result: dict[str, Any] = {"containers": [router], "automountServiceAccountToken": False}
    result |= omit_empty(
        affinity=graph.affinity,
        tolerations=graph.tolerations,
        nodeSelector=graph.nodeSelector,
        nodeName=graph.nodeName if scope.is_standard else "",
        serviceAccountName=graph.serviceAccountName,
        imagePullSecrets=[{"name": name} for name in scope.router.imagePullSecrets],
    )
    if scope.mounts_graph:
        result["volumes"] = [{"name": _VOLUME, "configMap": {"name": get_configmap_name(scope)}}]
    return result


def get_configmap_name(scope: GraphScope) -> str:
    """Return the name of the ConfigMap that contains the graph."""
    return dns.cut(f"{scope.graph.name}-graph", dns.SUBDOMAIN_LIMIT)


def build_configmap(scope: GraphScope, annotations: Mapping[str, str]) -> Raw:
    """Return the ConfigMap from which the router loads and reloads the graph."""
    labels = {GRAPH_LABEL: scope.graph.name}
    frame = scope.build_skeleton(
        "v1", CONFIG_MAP[1], labels, annotations, get_configmap_name(scope)
    )
    spec = replace(scope.spec, tagFilters=scope.tags.filters)
    return {**frame, "data": {GRAPH_FILE: graph_json.serialize(spec, None)}}


def _build_args(scope: GraphScope, stored: Raw | None) -> list[str]:
    if not scope.mounts_graph:
        return [GRAPH_FLAG, graph_json.serialize(scope.spec, stored)]
    args = ["--graph-file", f"{GRAPH_DIR}/{GRAPH_FILE}"]
    compat = scope.reader.settings.compat.text
    return args if compat == "better" else [*args, "--compat", compat]


def format_propagated_headers(graph: Raw, router: RouterConfig, reader: Reader) -> str | None:
    """Return the value of PROPAGATE_HEADERS, or None to omit the variable.

    It has the configured patterns, and the tag headers of the services that the graph reaches.
    Compatibility switches fix two KServe problems. Empty patterns are dropped, because they would
    forward every header. The list is JSON-encoded if a pattern contains a comma.
    """
    names = router.headers.propagate
    if added := router_headers.list_added_headers(graph, reader):
        names = (*(names or ()), *added)
    if names is None:
        return None
    if reader.is_enabled(Switch.ROUTER_EMPTY_HEADER_LIST):
        names = tuple(name for name in names if name)
        if not names:
            return None
    if reader.is_enabled(Switch.ROUTER_EXACT_HEADER_MATCH) and any("," in name for name in names):
        return json.dumps(names, separators=(",", ":"), ensure_ascii=False)
    return ",".join(names)


def _resolve_resources(scope: GraphScope) -> dict[str, Any]:
    """Return the graph's resources or else the configured ones, without merging them."""
    own = scope.graph.spec.resources
    if own:
        return quantities.canonicalize_resources(own)
    router = scope.router
    return quantities.canonicalize_resources(
        {
            "limits": {"cpu": router.cpuLimit, "memory": router.memoryLimit},
            "requests": {"cpu": router.cpuRequest, "memory": router.memoryRequest},
        }
    )

"""Write the command that points a caller at a service's alias, where the controller cannot."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterator
from urllib.parse import urlsplit

from ingressctl.api.formats import urls
from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import domain_templates, service_urls
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.workloads.callers import Caller

_FLAG = "--predictor_host"


def describe(caller: Caller, service: InferenceService, reader: Reader) -> tuple[str, str]:
    """Return the edit in words, for a manifest, and as a command."""
    alias = in_cluster.get_route_name(service)
    if caller.is_component:
        host = f"{alias}.{service.namespace}"
        words, patch = f"set {_FLAG} to {host}", _patch_component(caller, service, host)
    elif caller.kind == "graph":
        host = domain_templates.format_internal_host(service, alias, reader)
        words = f"give its steps a serviceUrl at {host}"
        patch = list(_patch_steps(caller, service, host, reader))
    else:
        words = f"set spec.ref to Service {alias}"
        if not in_cluster.has_alias(service, reader):  # it would switch to a route that is new
            words = f"apply the canary at 0% to create the alias, and then {words}"
        target = {"apiVersion": "v1", "kind": "Service", "name": alias}
        patch = [{"op": "add", "path": "/spec/ref", "value": target}]
    ref, text = caller.ref, json.dumps(patch, separators=(",", ":"))
    command = ("patch", ref.kind.lower(), ref.name, "-n", ref.namespace, "--type=json", "-p", text)
    return words, f"kubectl {shlex.join(command)}"


def _patch_component(caller: Caller, service: InferenceService, host: str) -> list[Raw]:
    """KServe adds no flag of its own if an argument starts with it, and the last one counts."""
    containers = get_list(get_mapping(service.raw, "spec", caller.kind), "containers")
    container: Raw = next(iter(containers), {})
    is_in_command = caller.host and _FLAG not in str(container.get("args"))
    field = "command" if is_in_command else "args"
    path = f"/spec/{caller.kind}/containers/0/{field}"
    args = list(map(str, get_list(container, field)))
    if not args:
        return [{"op": "add", "path": path, "value": [f"{_FLAG}={host}"]}]
    if not caller.host:
        return [{"op": "add", "path": f"{path}/-", "value": f"{_FLAG}={host}"}]
    index = max(index for index, arg in enumerate(args) if _FLAG in arg)
    if args[index].endswith(_FLAG):
        return [{"op": "replace", "path": f"{path}/{index + 1}", "value": host}]
    before, _, after = args[index].rpartition(_FLAG)
    _, space, rest = after.lstrip("= ").partition(" ")
    value = f"{before}{_FLAG}={host}{space}{rest}"
    return [{"op": "replace", "path": f"{path}/{index}", "value": value}]


def _patch_steps(
    caller: Caller, service: InferenceService, host: str, reader: Reader
) -> Iterator[Raw]:
    """A step may have only one of serviceName and serviceUrl."""
    for name, node in get_mapping(reader.get(caller.ref), "spec", "nodes").items():
        escaped = name.replace("~", "~0").replace("/", "~1")
        for index, step in enumerate(get_list(node, "steps")):
            path, url = f"/spec/nodes/{escaped}/steps/{index}", str(step.get("serviceUrl") or "")
            if caller.host and url and urls.get_host(url) == caller.host:
                value = urlsplit(url)._replace(scheme="http", netloc=host).geturl()
                yield {"op": "replace", "path": f"{path}/serviceUrl", "value": value}
            elif not (caller.host or url) and step.get("serviceName") == service.name:
                value = f"http://{host}{_find_path(service, reader)}"
                yield {"op": "remove", "path": f"{path}/serviceName"}
                yield {"op": "add", "path": f"{path}/serviceUrl", "value": value}


def _find_path(service: InferenceService, reader: Reader) -> str:
    try:
        return service_urls.resolve_path(service.raw, reader)
    except service_urls.TargetError:  # the graph reports it
        return ""

"""Write the command that points a caller at a service's alias, or back at its predictor."""

import json
import re
import shlex
from collections.abc import Iterator
from functools import reduce
from operator import getitem
from typing import Any
from urllib.parse import urlsplit

from ingressctl.api import calls, containers
from ingressctl.api.calls import Call
from ingressctl.api.containers import PREDICTOR_HOST
from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import domain_templates, service_urls
from ingressctl.sources.kserve.inferenceservice import service_ports
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster, stored_alias

_SETTING = re.compile(rf"""{PREDICTOR_HOST}[= ]+(?:"[^"]*"|'[^']*'|[^\s;&]+)""")


def describe(caller: Call, service: InferenceService, reader: Reader) -> tuple[str, str]:
    """Return the edit that moves a caller to the alias: in words, and as a command."""
    alias = in_cluster.get_route_name(service)
    words, command = _describe(caller, service, alias, "", reader)
    if caller.kind == "mapping" and not stored_alias.find(service, reader):
        # It would switch to a route that is new.
        step = "apply the canary at 0%"
        if reader.settings.has_only_rollouts:
            step = f'annotate the service with {in_cluster.ANNOTATION}: "true"'
        words = f"{step} to create the alias, and then {words}"
    settings = reader.settings
    if not (settings.beside_kserve or "workloads" in settings.write):  # the set-up may be a guess
        words += " (only where ingressctl's controller runs)"
    return words, command


def describe_return(caller: Call, service: InferenceService, reader: Reader) -> tuple[str, str]:
    """Return the edit that moves a caller of the alias to the predictor's own Service."""
    port = _format_port(caller.port, service, reader)
    return _describe(caller, service, service.object_name("predictor"), port, reader)


def format_predictor_host(service: InferenceService, reader: Reader) -> str:
    """Return the host at which any pod reaches the stable predictor without a gateway."""
    port = _format_port(0, service, reader)
    return f"{service.object_name('predictor')}.{service.namespace}{port}"


def _format_port(called: int, service: InferenceService, reader: Reader) -> str:
    """Return the predictor's ":PORT" for a caller of the alias's port, or "" for port 80."""
    if called not in (0, service_ports.COMMON_PORT):
        return f":{called}"
    stored = reader.get(Ref(*SERVICE, service.namespace, service.object_name("predictor")))
    port = service_ports.find_headless_port(stored or {})
    return f":{port}" if port else ""


def _describe(
    caller: Call, service: InferenceService, name: str, port: str, reader: Reader
) -> tuple[str, str]:
    """Return the edit that points a caller at the Service `name`."""
    if caller.is_component:
        host = f"{name}.{service.namespace}{port}"
        obj = service.raw if caller.ref == service.ref else reader.get_manifest(caller.ref)
        words, patch = f"set {PREDICTOR_HOST} to {host}", _patch_component(caller, obj or {}, host)
    elif caller.kind == "graph":
        host = domain_templates.format_internal_host(service, name, reader) + port
        words = f"give its steps a serviceUrl at {host}"
        patch = list(_patch_steps(caller, service, host, reader))
    else:
        words = f"set spec.ref to Service {name}"
        target = {"apiVersion": "v1", "kind": "Service", "name": name}
        patch = [{"op": "add", "path": "/spec/ref", "value": target}]
    ref, text = caller.ref, json.dumps(patch, separators=(",", ":"))
    command = ("patch", ref.kind.lower(), ref.name, "-n", ref.namespace, "--type=json", "-p", text)
    return words, f"kubectl {shlex.join(command)}"


def _patch_component(caller: Call, obj: Raw, host: str) -> list[Raw]:
    """Replace the flag where it takes effect, or else add it to `args`, where KServe looks."""
    container: Raw = next(iter(get_list(get_mapping(obj, "spec", caller.kind), "containers")), {})
    path, setting = f"/spec/{caller.kind}/containers/0", f"{PREDICTOR_HOST}={host}"
    for field in ("args", "command") if caller.host else ():
        words = list(map(str, get_list(container, field)))
        for index, word in reversed(list(enumerate(words))):
            at, value = index, _SETTING.sub(setting, word)
            if word == PREDICTOR_HOST:
                at, value = index + 1, host
            edited = {**container, field: [*words[:at], value, *words[at + 1 :]]}
            if containers.read_predictor_host(edited) == host:
                return [{"op": "replace", "path": f"{path}/{field}/{at}", "value": value}]
    if get_list(container, "args"):
        return [{"op": "add", "path": f"{path}/args/-", "value": setting}]
    return [{"op": "add", "path": f"{path}/args", "value": [setting]}]


def _patch_steps(
    caller: Call, service: InferenceService, host: str, reader: Reader
) -> Iterator[Raw]:
    """Point each step that makes the call at the host. A step has either a name or a URL."""
    graph: Any = reader.get_manifest(caller.ref)
    for call in calls.list_calls(graph) if graph else ():
        if (call.target, call.host) != (caller.target, caller.host):
            continue
        path = "".join(f"/{str(key).replace('~', '~0').replace('/', '~1')}" for key in call.field)
        if call.host:
            url = urlsplit(reduce(getitem, call.field, graph)["serviceUrl"])
            value = url._replace(scheme="http", netloc=host).geturl()
            yield {"op": "replace", "path": f"{path}/serviceUrl", "value": value}
        else:
            value = f"http://{host}{_find_path(service, reader)}"
            yield {"op": "remove", "path": f"{path}/serviceName"}
            yield {"op": "add", "path": f"{path}/serviceUrl", "value": value}


def _find_path(service: InferenceService, reader: Reader) -> str:
    try:
        return service_urls.resolve_path(service.raw, reader)
    except service_urls.TargetError:  # the graph reports it
        return ""

"""Build the readiness probe that a Standard-mode server gets if it has none.

| Rule                              | The probe's port                                            |
|-----------------------------------|-------------------------------------------------------------|
| `declared`                        | The container's first port, or else 8080                    |
| `first-argument`, `last-argument` | That value of `--http_port`, or else as `declared`          |
| `served`                          | As `declared`. But `last-argument` for a server behind a    |
|                                   | collocated transformer, if it declares no port              |

ingressctl uses `served`, so that a pod is ready only if the port that gets its requests is open.
"""

from collections.abc import Iterator
from typing import Any

from ingressctl.api.formats.mappings import get_list
from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.podspec import pods
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.inferenceservice.workloads.builders.services import CONTAINER_PORT

_FLAG = "--http_port"
_MAX_PORT = 65535


def add_default(container: Raw, workload: Workload) -> Raw:
    """Return the container with a readiness probe, if it is a server without one."""
    if not _needs_probe(container):
        return container
    probe: dict[str, Any] = {
        "tcpSocket": {"port": _select_port(container, workload)},
        "timeoutSeconds": 1,
        "periodSeconds": 10,
        "successThreshold": 1,
        "failureThreshold": 3,
    }
    return {**container, "readinessProbe": probe}


def check(workload: Workload) -> Iterator[Finding]:
    """Report each probe that follows an argument which a later one overrides."""
    if workload.pod_format.probe != "first-argument":
        return
    for container in filter(_needs_probe, workload.pod.containers):
        ports = _list_argument_ports(container)
        if ports and ports[0] and ports[-1] and ports[0] != ports[-1]:
            yield Finding.of(
                codes.PROBE_FOLLOWS_FIRST_ARGUMENT,
                workload.service.ref,
                path=f"spec.{workload.component}",
                name=workload.name,
                probed=ports[0],
                listening=ports[-1],
            )


def _needs_probe(container: Raw) -> bool:
    is_server = container.get("name") in (pods.MAIN, pods.COLLOCATED)
    return is_server and "readinessProbe" not in container


def _select_port(container: Raw, workload: Workload) -> Any:
    rule, ports = workload.pod_format.probe, container.get("ports")
    declared = ports[0]["containerPort"] if ports else CONTAINER_PORT
    if rule == "declared":
        return declared
    if rule == "served":
        exposed = pods.find_exposed_container(workload.pod.containers)
        if ports or container.get("name") == exposed.get("name"):
            return declared
    arguments = _list_argument_ports(container) or [None]
    return arguments[0 if rule == "first-argument" else -1] or declared


def _list_argument_ports(container: Raw) -> list[int | None]:
    """Return each value of --http_port, or None for one that is not a port."""
    args = list(map(str, get_list(container, "args")))
    values = []
    for index, arg in enumerate(args):
        if arg == _FLAG:
            values += args[index + 1 : index + 2]
        elif arg.startswith(f"{_FLAG}="):
            values.append(arg.removeprefix(f"{_FLAG}="))
    return list(map(_parse_port, values))


def _parse_port(text: str) -> int | None:
    is_number = text.isascii() and text.isdigit() and len(text) <= len(str(_MAX_PORT))
    return int(text) if is_number and int(text) <= _MAX_PORT else None

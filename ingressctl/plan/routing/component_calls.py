"""Find the call with which a transformer or an explainer passes a request on to the predictor.

No route describes that call. The component makes a new request to its `--predictor_host`, without
the client's headers, unless a transformer declares that it forwards the tag header.
"""

from collections.abc import Mapping
from contextlib import suppress

from ingressctl.api import calls, service_hosts
from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import (
    OPTIONAL_COMPONENTS,
    InferenceService,
)
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core.calls import backends
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Service, Target
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Request
from ingressctl.plan.routing import cluster_dns
from ingressctl.plan.routing.gateway_topology import MESH, GatewayTopology
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.tags import transformers


class Call(Record):
    """The call that a component of a service makes for each request."""

    service: Ref
    component: str
    host: str
    """The value of --predictor_host, which may have a port."""
    may_use_mesh: bool
    tag_header: str = ""
    """The tag header in lower case, if the component copies it into the call."""


def find(backend: Target, reader: Reader) -> Call | None:
    """Return the call that a final backend makes, or None if it answers by itself."""
    found = backends.identify(backend.ref, reader) if isinstance(backend, Service) else None
    obj = reader.get(found.owner) if found and found.component in OPTIONAL_COMPONENTS else None
    service = inferenceservices.parse_lenient(obj) if obj else None
    return find_for_component(service, found.component, reader) if found and service else None


def find_for_component(service: InferenceService, component: str, reader: Reader) -> Call | None:
    """Return a component's call, or None if the service lacks it or ModelMesh has the model."""
    call = next((item for item in calls.list_calls(service.raw) if item.kind == component), None)
    if call is None or service.recorded_mode == "ModelMesh":
        return None
    host = f"{call.host}:{call.port}" if call.port else call.host
    is_forwarding = component == "transformer" and transformers.is_declared(service)
    return Call(
        service.ref,
        component,
        host or _get_default_host(service, component, reader),
        may_use_mesh=_has_proxy(service, component, reader),
        tag_header=read_tag_header(service.annotations).lower() if is_forwarding else "",
    )


def _has_proxy(service: InferenceService, component: str, reader: Reader) -> bool:
    with suppress(ConfigError):  # has its own finding
        return in_cluster.has_proxy(service, component, reader)
    return False


def _get_default_host(service: InferenceService, component: str, reader: Reader) -> str:
    """Return the host that the writer of the workloads fills in."""
    name = service.object_name("predictor")
    is_knative = reader.exists(Ref(*KNATIVE_SERVICE, service.namespace, name))
    if "workloads" in reader.settings.write and not is_knative:
        with suppress(ConfigError):  # has its own finding
            name = in_cluster.resolve_service_name(service, component, name, reader)
    return f"{name}.{service.namespace}"


def build_request(
    call: Call, path: str, topology: GatewayTopology, received: Mapping[str, str] | None = None
) -> Request:
    """Return the call as it arrives at the gateway that its host resolves to, or at the mesh.

    `received` has the headers of the request that the component got.
    """
    tag = received and received.get(call.tag_header)
    request = Request("POST", call.host, path, {call.tag_header: tag} if tag else {})
    name, colon, port = call.host.partition(":")
    resolved = name if "." in name else f"{name}.{call.service.namespace}"
    ref = service_hosts.parse_local(resolved, topology.reader.settings.cluster_domain)
    if ref is None:  # any gateway may serve it
        return request
    # The resolver completes a bare name, but a gateway still gets it in the Host header.
    if gateway := topology.find_gateway(Service(ref.namespace, ref.name)):
        return replace(request, entry=gateway)
    number = int(port) if port.isdecimal() else cluster_dns.HTTP_PORT
    return replace(request, host=resolved + colon + port, entry=MESH, port=number)

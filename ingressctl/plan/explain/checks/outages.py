"""Find what keeps a request from its backend's pods although a route forwards it."""

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import NETWORK_POLICY
from ingressctl.core.model import Service
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import network_policies
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.routing.policy_index import Pods, Port
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import knative_services
from ingressctl.plan.explain.walker import Edge, Step
from ingressctl.plan.routing import activator_path, component_calls, connection_ends, pod_templates
from ingressctl.plan.routing.gateway_topology import MESH, GatewayTopology
from ingressctl.providers.gateway_api import implementations
from ingressctl.providers.istio import mesh

_TUNNEL_PORT = Port(15008, "")
_HTTP_PORTS = (80, 8080)
"""The ports in the addresses that KServe publishes for a headless Service."""


class Outage(Record):
    """Why connections to a Service fail, or may fail unless `is_certain`."""

    service: Ref
    reason: str
    finding: Finding
    is_certain: bool = True
    is_any_client: bool = False
    """Whether it only depends on who the in-cluster clients are."""


class Outages:
    """Finds the outages of one snapshot, once for each gateway and backend."""

    def __init__(self, topology: GatewayTopology) -> None:
        self._topology, self._reader = topology, topology.reader
        self._has_policies = self._reader.has_any(NETWORK_POLICY)
        self._clients: dict[tuple[str, str], connection_ends.Client] = {}
        self._found: dict[tuple[str, str, Service, int], Outage | None] = {}

    def find(self, step: Step, edge: Edge) -> Outage | None:
        """Return the outage of an edge's final backend, if it has one."""
        target, port = edge.split.target, edge.split.port
        if not (step.is_direct or self._has_policies) or not isinstance(target, Service):
            return None
        service = target.ref
        if step.is_direct and (refused := _check_headless(service, port, self._reader)):
            return refused
        if not self._has_policies:
            return None
        if (key := (step.table.provider, step.request.entry, target, port)) not in self._found:
            client = self._find_client(step)
            reached = _check_path(client, service, port, self._reader)
            self._found[key] = _select_worst(reached, self._check_call(target))
        return self._found[key]

    def find_at_gateway(self, step: Step) -> Outage | None:
        """Return a possible outage if policies isolate a gateway, whose clients are unknown."""
        if not self._has_policies:
            return None
        client = self._find_client(step)
        pods = replace(client.pods, has_all_labels=True)  # only a policy that names them counts
        verdict = network_policies.evaluate(Pods(), pods, Port(), self._reader)
        if verdict.is_admitted:
            return None
        names, source = " and ".join(map(str, verdict.policies)), "its clients"
        finding = Finding.of(
            codes.NETWORK_POLICY_MAY_BLOCK,
            *verdict.policies,
            policy=names,
            client=source,
            backend=client.name,
        )
        reason = f"{names} may block connections to {client.name}"
        return Outage(verdict.policies[0], reason, finding, is_certain=False)

    def _check_call(self, backend: Service) -> Outage | None:
        """Return the outage of a transformer's or an explainer's call to its predictor."""
        reader, call = self._reader, component_calls.find(backend, self._reader)
        if call is None or knative_services.find_revision_owner(backend.ref, reader.snapshot):
            return None
        request = component_calls.build_request(call, "/", self._topology)
        called = service_hosts.resolve(request.bare_host, backend.namespace)
        # A call that passes a gateway is traced by itself, with the gateway as the client.
        if request.entry != MESH or called is None:
            return None
        alias = get_text(reader.get(called), "spec", "externalName")
        called = service_hosts.resolve(alias, called.namespace) or called
        if not reader.exists(called):
            return None
        pods, _ = connection_ends.list_servers(backend.ref, 0, reader)[0]
        client = connection_ends.Client(f"the {call.component}", pods)
        return _check_connection(client, called, request.port or _HTTP_PORTS[0], reader)

    def _find_client(self, step: Step) -> connection_ends.Client:
        provider, entry, reader = step.table.provider, step.request.entry, self._reader
        if (provider, entry) not in self._clients:
            client = connection_ends.find_gateway(provider, entry, self._topology)
            route_api = find_traits(provider, reader).route_api
            is_istio = route_api == "VirtualService" or implementations.is_istio(entry, reader)
            if is_istio and client is not connection_ends.ANY_CLIENT:
                client = replace(client, is_istio_gateway=True)
            self._clients[provider, entry] = client
        return self._clients[provider, entry]


def _check_headless(service: Ref, port: int, reader: Reader) -> Outage | None:
    """Return the outage if a URL's port is not one on which a headless Service's pods listen.

    Clients connect to those pods directly, so the Service maps no port.
    """
    stored = reader.get(service) or {}
    if not is_headless(stored):
        return None
    mapped = {
        get_mapping(item).get("port"): pod_port.number
        for item in get_list(stored.get("spec"), "ports")
        for _, pod_port in connection_ends.list_servers(service, item.get("port"), reader)
    }
    selector = pod_templates.get_selector(stored)
    templates = connection_ends.find_templates(selector, service.namespace, reader)
    declared = {item.get("containerPort") for template in templates for item in template.ports}
    target = mapped.get(port) if port in mapped else next(filter(None, mapped.values()), 0)
    if not target or port in {*mapped.values(), *declared}:
        return None
    reason = f"{service} is headless, so port {port} is not mapped to the pods' {target}"
    remedy = f"use port {target} in the URL"
    if port in mapped:
        remedy += ", or give the Service a cluster IP"
    finding = Finding.of(codes.PORT_NOT_SERVED, service, problem=reason, remedy=remedy)
    # A server may have a second, undeclared port, such as one for gRPC.
    is_certain = port in mapped or port in _HTTP_PORTS
    return Outage(service, reason, finding.lower_if(not is_certain), is_certain)


def _check_path(
    client: connection_ends.Client, service: Ref, port: int, reader: Reader
) -> Outage | None:
    direct = _check_connection(client, service, port, reader)
    if not knative_services.find_revision_owner(service, reader.snapshot):
        return direct
    # Knative switches between both paths with the load. It starts with the activator's.
    buffered = _check_connection(connection_ends.find_activator(reader), service, port, reader)
    if activator_path.is_always_in_path(service, reader):
        return buffered
    is_bypassed = (
        activator_path.is_in_path(service.namespace, service.name, reader.snapshot) is False
    )
    current, other = (direct, buffered) if is_bypassed else (buffered, direct)
    return _select_worst(current, other and replace(other, is_certain=False))


def _select_worst(*outages: Outage | None) -> Outage | None:
    return min(filter(None, outages), key=lambda item: not item.is_certain, default=None)


def _is_tunneled(client: connection_ends.Client, server: Pods, reader: Reader) -> bool:
    """Return whether a client in the mesh reaches ambient pods, which it does through HBONE."""
    if mesh.get_mode(mesh.Pods(server.namespace, server.labels), reader) != "ambient":
        return False
    mode = mesh.get_mode(mesh.Pods(client.pods.namespace, client.pods.labels), reader)
    return client.is_istio_gateway or mode in ("ambient", "sidecar")


def _check_connection(
    client: connection_ends.Client, service: Ref, port: int, reader: Reader
) -> Outage | None:
    return check_servers(
        client, connection_ends.list_servers(service, port, reader), service, reader
    )


def check_servers(
    client: connection_ends.Client,
    targets: list[connection_ends.Server],
    service: Ref,
    reader: Reader,
) -> Outage | None:
    """Evaluate the NetworkPolicies between a client and the pods that a Service leads to."""
    servers = [
        (pods, _TUNNEL_PORT if _is_tunneled(client, pods, reader) else pod_port)
        for pods, pod_port in targets
    ]
    verdicts = [network_policies.evaluate(client.pods, *server, reader) for server in servers]
    if all(verdict.is_admitted for verdict in verdicts):
        return None
    is_any_client = client is connection_ends.ANY_CLIENT
    if is_any_client:  # it may be in the mesh, and then reaches ambient pods through the tunnel
        meshed = replace(client, is_istio_gateway=True)
        tunnels = (pods for pods, _ in targets if _is_tunneled(meshed, pods, reader))
        verdicts += (
            network_policies.evaluate(client.pods, pods, _TUNNEL_PORT, reader) for pods in tunnels
        )
    policies = tuple(dict.fromkeys(ref for verdict in verdicts for ref in verdict.policies))
    is_likely = all(verdict.is_admitted is False for verdict in verdicts)

    # If the client's namespace is only assumed, it must be blocked from any namespace.
    is_certain = is_likely
    if is_likely and client.is_assumed:
        anywhere = Pods("", client.pods.labels)
        others = (network_policies.evaluate(anywhere, *server, reader) for server in servers)
        is_certain = all(verdict.is_admitted is False for verdict in others)

    name, names = client.name, " and ".join(map(str, policies))
    if client.pods.namespace:
        qualifier = "usually " if client.is_assumed else ""
        name += f" ({qualifier}in namespace {client.pods.namespace})"
    if any(pod_port == _TUNNEL_PORT for _, pod_port in servers):
        name += f" on ambient mode's port {_TUNNEL_PORT.number}"
    reason = f"{names} {'blocks' if is_certain else 'may block'} connections from {name}"
    code = codes.NETWORK_POLICY_BLOCKS if is_certain else codes.NETWORK_POLICY_MAY_BLOCK
    # Revisions are numbered, and a new one must not make an old finding look new.
    owner = knative_services.find_revision_owner(service, reader.snapshot)
    backend = (
        f"Knative Service {service.namespace}/{owner['metadata']['name']}" if owner else service
    )
    finding = Finding.of(code, *policies, policy=names, client=name, backend=str(backend))
    return Outage(service, reason, finding.lower_if(not is_likely), is_certain, is_any_client)

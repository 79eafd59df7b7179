"""Follow a request through the gateways, Services and pods as they are at this moment.

Transformers and routers are busy, so each pod keeps its connections open. They stay where the alias
led when they were opened, until that peer is gone or ends them.
"""

from collections import defaultdict
from dataclasses import dataclass
from typing import NamedTuple
from weakref import WeakSet

from ingressctl.api.comparison.responses import Response
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.refs import Ref, is_alias, labels_of
from ingressctl.core import waits
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.model import External
from ingressctl.core.results.alias_probes import PROBE_HEADER
from ingressctl.core.results.probes import ProbeResult
from ingressctl.core.route_format import parse_service
from ingressctl.core.table import Request
from tests.simulator.installations import ADDED_CLASS, ADDED_GATEWAY, STAFF_GATEWAY
from tests.simulator.pods import NEVER

PREDICT = "/v1/models/m:predict"
MAX_HOPS = 12
CLOSED_PORT = 502
TAG_HEADER = "knative-serving-tag"
FORWARDING = "forwarding"
"""A transformer whose version starts like this copies the tag header. The others drop it."""


class Answer(NamedTuple):
    """What a share of the requests gets. `text` is the model's version, or the cause of failure."""

    share: float
    status: int
    text: str
    deployment: Ref | None = None
    caller: Ref | None = None
    """The last router, transformer or explainer on the way."""
    missed: str = ""
    """The version for which a request failed because it had no pod."""


class _Message(NamedTuple):
    """A share of the requests on its way."""

    host: str
    path: str
    headers: dict
    has_key: bool
    share: float = 1.0
    hops: int = 0

    def fail(self, status, text, missed=""):
        return [Answer(self.share, status, text, missed=missed)]


@dataclass(eq=False)
class Connection:
    """A client's connection to a host. `peer` is the Service behind it, if the host is an alias."""

    host: str
    service: Ref
    peer: Ref | None = None
    opened_at: float = 0


def _group_alike(serving):
    """Group the pods that run the same program over the same connections."""
    alike = defaultdict(list)
    for pods in serving:
        peers = tuple(connection.peer for connection in pods.connections.values())
        alike[pods.program, pods.deployment, peers].append(pods)
    return alike


class Network:
    def __init__(self, cluster):
        self._cluster, self._api, self._pods = cluster, cluster.api, cluster.pods
        self._listeners = cluster.installation.listeners
        self._by_service = {listener.service: listener for listener in self._listeners}
        self._by_address = {listener.address: listener for listener in self._listeners}
        self._probe_timing = type(cluster.timing)(0)
        self.denials = {}
        """The status with which a policy denies all requests, by the Service of its gateway."""
        self.unreachable = set()
        """The names of Services whose pods have died, which no status shows yet."""
        self.is_controller_isolated = False
        """Whether an egress policy drops the controller's requests to gateways and models."""
        self.dns_seconds = 0
        """For how long DNS caches keep an alias's previous target."""
        self.stopped = set()
        """The Services of gateways that have no pods."""
        self.ends_connections = False
        """Whether the gateways limit the age of a connection, as the built-in one always does."""
        self.probed = []
        """The version that answered each of the aliases' probes, through a gateway or directly."""
        self._targets, self._connections = defaultdict(list), WeakSet()
        self._api.watchers.append(self._watch)

    def connect(self, host, namespace=""):
        """Open a connection, as a client with keep-alive or a gRPC channel does."""
        connection = Connection(host, parse_service(host, namespace))
        self._connections.add(connection)
        self._reconnect(connection)
        return connection

    def send_on(self, connection, headers=()):
        """Return the answers to a request on an open connection."""
        return self._call(connection, _Message(connection.host, PREDICT, dict(headers), False))

    def stop_gateway(self, service):
        """Take a gateway's pods away, which closes the connections to it."""
        self.stopped.add(service)
        for connection in self._connections:
            self._reconnect(connection)

    def _watch(self, ref, obj, is_deleted):
        if ref.group_kind == SERVICE:
            is_named = is_alias(obj) and not is_deleted
            target = parse_service(obj["spec"]["externalName"], "") if is_named else None
            self._targets[ref].append((self._cluster.loop.time(), target))
            for connection in self._connections:
                self._reconnect(connection)

    def _reconnect(self, connection):
        """Give a connection whose peer is gone the one that DNS returns, and return that."""
        if self._accepts(connection.peer) and not self._is_ended(connection):
            return connection.peer
        history = self._targets.get(connection.service) or [(0, None)]
        expired = self._cluster.loop.time() - self.dns_seconds
        peer = next((target for time, target in reversed(history) if time <= expired), None)
        peer = peer or history[-1][1]
        connection.peer = peer if self._accepts(peer) else None
        connection.opened_at = self._cluster.loop.time()
        return peer

    def _is_ended(self, connection):
        listener = self._by_service.get(connection.peer)
        is_old = self._cluster.loop.time() - connection.opened_at > waits.CONNECTION_SECONDS
        return is_old and listener is not None and (listener.is_envoy or self.ends_connections)

    def _accepts(self, ref):
        service = self._api.objects.get(ref)
        if service is None or is_alias(service) or ref in self.stopped:
            return False
        return ref in self._by_service or bool(self._pods.list_serving(service))

    def _call(self, connection, message):
        return self._enter_service(self._reconnect(connection) or connection.service, 80, message)

    def send(self, host, path=PREDICT, headers=(), *, has_key=True, gateway=""):
        """Return the answers to a request. One for an in-cluster host comes from a pod."""
        message = _Message(host, path, dict(headers), has_key)
        if host.endswith(".svc.cluster.local"):
            return self._enter_service(parse_service(host, ""), 80, message)
        named = (listener for listener in self._listeners if listener.entry == gateway)
        return self._enter_gateway(next(named, self._listeners[0]), message)

    def list_loaded_hosts(self):
        cluster = self._cluster
        gateways = filter(None, (cluster.gateway, cluster.added_gateway, cluster.envoy))
        return sorted({host for gateway in gateways for host in gateway.list_loaded()})

    def send_anonymous(self, host):
        """Return the answers of every public gateway, even to a request for an in-cluster host."""
        public = (item for item in self._listeners if item.entry in (STAFF_GATEWAY, ADDED_GATEWAY))
        message = _Message(host, PREDICT, {}, has_key=False)
        return [
            answer
            for listener in (self._listeners[0], *public)
            for answer in self._enter_gateway(listener, message)
        ]

    async def send_probe(self, probe):
        """Answer one of Knative's probes, whose version the gateway's route puts in a header."""
        if probe.component:
            return ProbeResult(True)
        headers = {name.lower(): value for name, value in probe.headers}
        headers[ingresses.HASH_HEADER.lower()] = ingresses.HASH_OVERRIDE
        message = _Message(probe.host, probe.path, headers, has_key=False)
        answers = self._enter_gateway(self._by_address[probe.address], message)
        answer = self._cluster.timing.choose(answers)
        if answer.status == 401 and probe.accepts_denial:
            return ProbeResult(True)
        is_passed = answer.status == 200 and answer.text in (probe.version, "")
        return ProbeResult(is_passed, "" if is_passed else f"answered {answer.status}")

    async def send_alias_probe(self, probe):
        """Answer the controller's request through the local gateway, and its direct ones."""
        calls = [(f"{probe.gateway}:80", probe.host), *((item, item) for item in probe.backends)]
        responses = []
        for address, host in calls:
            name, _, port = address.partition(":")
            message = _Message(host, probe.path, {PROBE_HEADER: "true"}, has_key=False)
            answers = self._enter_service(parse_service(name, ""), int(port), message)
            answer = self._probe_timing.choose(answers)
            self.probed += [answer.text] if answer.deployment else []
            is_refused = parse_service(name, "") in self.stopped
            responses.append(
                Response(0, failure="refused") if is_refused else Response(answer.status)
            )
        if self.is_controller_isolated:
            return [Response(0, failure="connection timed out", is_timeout=True)] * len(calls)
        return responses

    def _enter_gateway(self, listener, message):
        if listener.service in self.stopped:
            return message.fail(503, f"{listener.entry} has no pod")
        if status := self.denials.get(listener.service):
            return message.fail(status, f"a policy of {listener.entry} denies the request")
        gateway = self._cluster.envoy if listener.is_envoy else self._cluster.gateway
        if listener.is_added:
            gateway = self._cluster.added_gateway
        entry = listener.entry
        if entry == ADDED_GATEWAY and self._cluster.installation.added == "ingress":
            entry = ADDED_CLASS
        request = Request("POST", message.host, message.path, message.headers, entry)
        hop = gateway.find_table(message.host).find_hop(request)
        if hop is None:
            return message.fail(404, f"{listener.entry} has no route for {message.host}")
        access = hop.rule.access
        if access and access.requires_credentials and not message.has_key:
            return message.fail(401, "no key")
        if hop.rule.status or message.hops > MAX_HOPS:
            text = hop.rule.direct_text or f"from {hop.rule.source}"
            return message.fail(hop.rule.status or 508, text)
        answers = []
        for index, (split, share) in enumerate(hop.rule.shares()):
            sent = hop.for_backend(index)
            headers = {**sent.headers, **{name.lower(): text for name, text in split.headers}}
            forwarded = message._replace(
                host=headers.pop("host", sent.host),
                path=sent.path,
                headers=headers,
                share=message.share * share,
                hops=message.hops + 1,
            )
            answers += self._forward(split, forwarded) if share else ()
        return answers

    def _forward(self, split, message):
        target = split.target
        if not isinstance(target, External):
            return self._enter_service(Ref(*SERVICE, target.namespace, target.name), 80, message)
        for listener in self._listeners:
            if listener.is_envoy and listener.entry == target.entry:  # it stays inside Envoy
                return self._enter_gateway(listener, message)
        return self._enter_service(parse_service(target.host, ""), split.port, message)

    def _enter_service(self, ref, port, message):
        if ref in self._by_service:
            return self._enter_gateway(self._by_service[ref], message)
        service = self._api.objects.get(ref)
        if service is None:
            return message.fail(503, f"{ref} does not exist")
        if is_alias(service):
            target = parse_service(service["spec"]["externalName"], "")
            if message.hops > MAX_HOPS or not service["spec"]["externalName"].endswith(".local"):
                return message.fail(503, f"{ref} does not lead to a gateway")
            return self._enter_service(target, port, message._replace(hops=message.hops + 1))
        if revision := labels_of(service).get(keys.REVISION):
            return self._enter_activator(ref.namespace, revision, message)
        serving = [] if ref.name in self.unreachable else self._pods.list_serving(service)
        targets = [item["targetPort"] for item in service["spec"]["ports"] if item["port"] == port]
        if targets and isinstance(targets[0], str):  # a pod without the named port is no endpoint
            serving = [pods for pods in serving if pods.program.port_name == targets[0]]
        if not (serving and targets):
            selected = (pods for pods in self._pods.list_all() if pods.is_selected(service))
            version = next((pods.program.version for pods in selected), "")
            return message.fail(503, f"{ref} has no ready pod", version)
        answers = []
        for (program, deployment, _), group in _group_alike(serving).items():
            part = message._replace(share=message.share * len(group) / len(serving))
            if targets[0] in (program.port, program.port_name):
                answers += self._run(program, deployment, part, group[0])
            else:
                answers += part.fail(CLOSED_PORT, f"{ref} leads to the closed port {targets[0]}")
        return answers

    def _enter_activator(self, namespace, revision, message):
        """The activator holds a request until the revision has a pod."""
        ref = Ref(*DEPLOYMENT, namespace, f"{revision}-deployment")
        deployment = self._api.objects.get(ref)
        if deployment is None:
            return message.fail(503, f"{ref} does not exist")
        program = self._pods.get_revision_program(deployment)
        if ingresses.HASH_HEADER.lower() in message.headers:  # it answers probes itself
            return self._run(program, ref, message)
        if self._pods.start_seconds.get(program.version) == NEVER:
            return message.fail(504, f"{revision} never starts", program.version)
        if not self._pods.can_activate(ref):
            return message.fail(504, f"{revision} gets no ready pod", program.version)
        ready = (pods for pods in self._pods.list_all() if pods.deployment == ref and pods.is_ready)
        return self._run(program, ref, message, next(ready, None) if program.calls else None)

    def _run(self, program, deployment, message, pods=None):
        if (echoed := message.headers.get(ingresses.HASH_HEADER.lower())) is not None:
            is_revision = deployment.name.endswith("-deployment")
            return [Answer(message.share, 200, echoed if is_revision else "")]
        if not program.calls:
            return [Answer(message.share, 200, program.version, deployment)]
        for item in program.tag_filters:
            if item.refuses(message.headers.get(item.header.lower(), "")):
                return message.fail(400, item.error)
        answers = []
        copied = (TAG_HEADER,) if program.version.startswith(FORWARDING) else program.forwarded
        headers = {name: text for name, text in message.headers.items() if name in copied}
        for host in program.calls:
            call = _Message(host, PREDICT, headers, False, message.share, message.hops + 1)
            connection = pods and pods.connections.get(host)
            answers += self._call(connection or self.connect(host, deployment.namespace), call)
        return [answer._replace(caller=answer.caller or deployment) for answer in answers]

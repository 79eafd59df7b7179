"""A model of the scheduler, the kubelet, and the Deployment, quota and endpoints controllers.

Old pods stay until the new ones that have room are ready.
"""

import json
import math
from dataclasses import dataclass, field, replace
from itertools import count, pairwise
from urllib.parse import urlsplit

from ingressctl import __version__
from ingressctl.api import containers
from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.knative import keys
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.refs import (
    Ref,
    annotations_of,
    controller_ref,
    is_alias,
    labels_of,
    owner_of,
    ref_of,
)
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT, HPA, POD, SERVICE
from tests.kingress.builders import NAMESPACE, build
from tests.simulator import pod_objects
from tests.simulator.installations import ACTIVATOR_ADDRESS

MANAGER = "kube-controller-manager"
NEVER = math.inf
PROGRESS_DEADLINE_SECONDS = 600
BACKOFF_SECONDS = 10
MAX_REPORTED_DOWNLOADS = 5
DEFAULT_PORT = 8080
KUBELET_SYNC_SECONDS = 90
"""The kubelet refreshes a pod's mounted ConfigMap this late, unless an annotation changes."""
RELOAD_SECONDS = 1.5
EARLIER_ROUTER = "router:0.14.0"
"""The image of a router that ignores tag filters."""


@dataclass(frozen=True)
class Program:
    """What a pod runs. It listens on `port`, and forwards each request to the hosts in `calls`."""

    version: str
    port: int
    port_name: str
    calls: tuple[str, ...]
    forwarded: tuple[str, ...] = ()
    """The headers that a router copies into its calls."""
    tag_filters: tuple[inferencegraphs.TagFilter, ...] = ()


@dataclass(eq=False)
class Pod:
    deployment: Ref
    template: dict
    program: Program
    name: str
    address: str
    is_ready: bool = False
    is_loading: bool = False
    is_evicted: bool = False
    lacks: str = "quota"
    """What the pod needs before it can run: "quota" to be created, then a "node", then nothing.

    A webhook can keep it at the first stage, and a scheduling gate at the second.
    """
    is_gated: bool = False
    is_downloading: bool = False
    """Whether its storage initializer fails, and is restarted."""
    restarts: int = 0
    started_at: str = ""
    changed_at: str = ""
    """When the pod last gained or lost its readiness."""
    connections: dict = field(default_factory=dict)
    """The connection that the process keeps open to each host that it calls."""

    @property
    def ref(self):
        return Ref("", "Pod", self.deployment.namespace, self.name)

    @property
    def is_crashed(self):
        return not (self.is_ready or self.is_loading or self.lacks)

    def is_selected(self, service):
        selector = service["spec"].get("selector")
        is_near = ref_of(service).namespace == self.deployment.namespace
        return bool(selector) and is_near and selector.items() <= labels_of(self.template).items()


class Pods:
    """Runs the Deployments. `start_seconds` has the time that each version takes to start."""

    def __init__(self, cluster):
        self.start_seconds, self.default_start_seconds = {}, 0
        self.stop_seconds, self.terminating = 0, []
        """Deleted pods that still take up room. Only the controller's stale sidecar calls them."""
        self.draining = []
        """Deleted routers and transformers, which still make calls for their last requests."""
        self.starting = set()
        """The pods that will become ready without further changes."""
        self.image_suffixes = {}
        """What an image adds to the version of the pods that run it."""
        self.demand = {}
        """The pods that each Deployment's load takes, as its HPA sees it."""
        self.refused, self.gated, self.without_nodes = set(), set(), set()
        """The versions whose new pods a webhook refuses, a queue holds, or no node type fits."""
        self.missing_models = set()
        """The versions whose download fails."""
        self.has_neighbor = False
        """Whether another team takes all room that is freed."""
        self._quota = self._nodes = math.inf
        self._cluster, self._api, self._loop = cluster, cluster.api, cluster.loop
        self._sets, self._numbers = {}, count(1)
        self._stalled, self._uids, self._timers = set(), {}, {}
        self._completed = set()
        """The pods whose update has finished. A Deployment has no deadline for a later outage."""
        self._available = set()
        """The Deployments that have been complete, with or without pods."""
        self._api.watchers.append(self._watch)

    @property
    def are_all_ready(self):
        return all(pods.is_ready for pods in self.list_all())

    @property
    def is_quota_full(self):
        return self.count_created() >= self._quota

    @property
    def room(self):
        return min(self._quota, self._nodes)

    def list_all(self, version=None):
        every = (pods for found in self._sets.values() for pods in found)
        return [pods for pods in every if version in (None, pods.program.version)]

    def count_created(self):
        return sum(pods.lacks != "quota" for pods in self.list_all()) + len(self.terminating)

    def limit(self, *, quota=math.inf, nodes=math.inf):
        """Set how many pods a ResourceQuota allows, and how many fit on the nodes."""
        self._quota, self._nodes = quota, nodes
        self._share_room()

    def add_nodes(self, count):
        self.limit(quota=self._quota, nodes=self._nodes + count)

    def list_unschedulable(self):
        return [pods for pods in self.list_all() if pods.lacks == "node" and not pods.is_gated]

    def crash(self, version, limit=None):
        """Kill a version's containers. The kubelet restarts them."""
        for pods in self.list_all(version)[:limit]:
            if not (pods.lacks or pods.is_crashed):
                self._kill(pods, BACKOFF_SECONDS, self._restart)

    def break_version(self, version):
        """Crash a version, which then never becomes ready again."""
        self.start_seconds[version] = NEVER
        self.crash(version)

    def evict(self, version, limit=None):
        """Kill a version's pods as a drain does. Others replace them."""
        for pods in self.list_all(version)[:limit]:
            if not pods.lacks:
                pods.is_evicted = True
                self._kill(pods, 2, self._replace)

    def can_activate(self, ref):
        """Return whether a request that waits for a Deployment's pod would get one in time."""
        if ref not in self._sets:
            return not self.is_quota_full and self._has_free_node()
        template = self._sets[ref][-1].template
        current = (pods for pods in self._sets[ref] if pods.template == template)
        return any(pods.is_ready or (pods.is_loading and not pods.restarts) for pods in current)

    def list_serving(self, service):
        """Return the pods that get a Service's requests."""
        draining = (pods for pods in self.draining if pods.is_selected(service))
        return [*self._list_ready(service), *draining]

    def _list_ready(self, service):
        return [pods for pods in self.list_all() if pods.is_ready and pods.is_selected(service)]

    def count_replicas(self, ref):
        """Return a Deployment's size."""
        scaler = self._api.objects.get(Ref(*HPA, ref.namespace, ref.name)) or {"spec": {}}
        size = max(scaler["spec"].get("minReplicas", 1), self.demand.get(ref, 0))
        size = min(size, scaler["spec"].get("maxReplicas", size))
        return self._api.objects[ref]["spec"].get("replicas", size)

    def set_demand(self, ref, count):
        if self.demand.get(ref, 0) != count:
            self.demand[ref] = count
            self._sync_deployment(ref)

    def get_revision_program(self, deployment):
        """Return what a revision's pod runs, or would run if the activator started one."""
        running = self._sets.get(ref_of(deployment))
        return running[-1].program if running else self._read_program(deployment)

    def sync_all(self):
        """Start the pods of Deployments that were loaded with a status."""
        for deployment in self._api.list_kind(DEPLOYMENT):
            self._sync_deployment(ref_of(deployment))

    def finish_starting(self):
        """Make every pod ready, even one that would never start."""
        for pods in self.list_all():
            self._loop.call_soon(self._become_ready, pods)

    def _read_program(self, deployment):
        pod = deployment["spec"]["template"]["spec"]
        container = pod["containers"][0]
        env = {item["name"]: item.get("value") for item in container.get("env") or ()}
        port = (container.get("ports") or [{"containerPort": DEFAULT_PORT}])[0]
        flags = dict(pairwise(container.get("args") or ()))
        calls = list(filter(None, [containers.read_predictor_host(container).partition(":")[0]]))
        mounted = self._read_graph(ref_of(deployment).namespace, pod)
        if "--graph-file" in flags:
            calls = _list_called_hosts(mounted) if mounted else []
        elif "--graph-json" in flags:
            calls = _list_called_hosts(flags["--graph-json"])
        image = container["image"].removesuffix(f":{__version__}")
        version = (env.get("VERSION") or image) + env.get("SUFFIX", "")
        version += self.image_suffixes.get(container["image"], "")
        is_router = "--graph-file" in flags or "--graph-json" in flags
        forwarded = (env.get("PROPAGATE_HEADERS") or "").lower().split(",") if is_router else ()
        ports = port["containerPort"], port.get("name", "")
        return Program(version, *ports, tuple(calls), tuple(forwarded), _read_filters(mounted, pod))

    def _read_graph(self, namespace, pod):
        """Return the graph that a pod mounts, or ""."""
        if "--graph-file" not in (pod["containers"][0].get("args") or ()):
            return ""
        (name,) = (item["configMap"]["name"] for item in pod["volumes"] if "configMap" in item)
        mounted = self._api.objects.get(Ref("", "ConfigMap", namespace, name))
        return mounted["data"]["graph.json"] if mounted else ""

    def _reload_filters(self, pods):
        spec = pods.template["spec"]
        mounted = self._read_graph(pods.deployment.namespace, spec)
        if mounted and (filters := _read_filters(mounted, spec)) != pods.program.tag_filters:
            pods.program = replace(pods.program, tag_filters=filters)
            self._cluster.record_change()

    def _watch(self, ref, obj, is_deleted):
        delay = self._cluster.timing.draw_watch
        if ref.group_kind == DEPLOYMENT:
            is_observed = obj.get("status", {}).get("observedGeneration")
            if is_deleted or is_observed != obj["metadata"]["generation"]:
                self._loop.call_later(delay(), self._sync_deployment, ref)
        elif ref.group_kind == HPA:
            deployment = Ref(*DEPLOYMENT, ref.namespace, obj["spec"]["scaleTargetRef"]["name"])
            self._loop.call_later(delay(), self._sync_deployment, deployment)
        elif ref.group_kind == SERVICE and controller_ref(obj) and not is_deleted:
            self._loop.call_later(delay(), self._sync_endpoints, ref)
        elif ref.group_kind == CONFIG_MAP and controller_ref(obj):
            for pods in self.list_all():
                self._loop.call_later(KUBELET_SYNC_SECONDS, self._reload_filters, pods)
        elif ref.group_kind == POD and annotations_of(obj):
            for pods in (*self.list_all(), *self.draining):
                if pods.ref == ref:
                    self._loop.call_later(RELOAD_SECONDS, self._reload_filters, pods)

    def _sync_deployment(self, ref):
        deployment = self._api.objects.get(ref)
        before = self._sets.pop(ref, [])
        uid = deployment and deployment["metadata"]["uid"]
        if self._uids.get(ref) != uid:  # a recreated Deployment does not inherit the pods
            for pods in before:
                self._stop(pods)
            before, self._uids[ref] = [], uid
        if deployment is None or not self.count_replicas(ref):
            kept = []
        else:
            template, size = deployment["spec"]["template"], self.count_replicas(ref)
            current = [pods for pods in before if pods.template == template]
            current = sorted(current, key=lambda pods: (not pods.is_ready, bool(pods.lacks)))[:size]
            current += (self._create(deployment) for _ in range(size - len(current)))
            old = [pods for pods in before if pods.template != template and pods in self._completed]
            if _has_no_surge(deployment):
                old = old[: max(size - 1 - sum(pods.is_ready for pods in current), 0)]
                current = current[: size - len(old)]
            is_updated = current[0].is_ready and all(
                pods.is_ready or pods.lacks for pods in current
            )
            is_updated = is_updated and len(current) == size
            # Old pods go only as far as `maxUnavailable` allows, which is 25% by default.
            allowed = _get_rolling_update(deployment).get("maxUnavailable")
            is_explicit = isinstance(allowed, int) and allowed > 0
            missing = size - (allowed if is_explicit else size // 4)
            missing -= sum(pods.is_ready for pods in current)
            staying = max(missing, 0) if is_updated or is_explicit else size
            self._sets[ref] = kept = [*old[:staying], *current]
            for pods in current:
                self._place(pods)
        for pods in before:
            if pods not in kept:
                self._stop(pods)
        if deployment is not None:
            self._report(deployment, kept)
            self._publish(deployment, kept)
        self._share_room()
        self._cluster.record_change()

    def _create(self, deployment):
        ref, number = ref_of(deployment), next(self._numbers)
        address = f"10.1.{number // 250}.{number % 250 + 1}"
        program = self._read_program(deployment)
        template = deployment["spec"]["template"]
        pods = Pod(ref, template, program, f"{ref.name}-{number}", address)
        self._loop.call_later(PROGRESS_DEADLINE_SECONDS, self._stall, pods)
        return pods

    def _has_free_node(self):
        return sum(not pods.lacks for pods in self.list_all()) + len(self.terminating) < self._nodes

    def _place(self, pods):
        """Take a pod as far as there is room for it, and return whether that changed anything."""
        before, version = (pods.lacks, pods.is_gated), pods.program.version
        if pods.lacks == "quota" and not (self.is_quota_full or version in self.refused):
            pods.lacks = "node"
        pods.is_gated = pods.lacks == "node" and version in self.gated
        can_run = not (pods.is_gated or version in self.without_nodes)
        if pods.lacks == "node" and can_run and self._has_free_node():
            pods.lacks, pods.changed_at = "", format_timestamp(self._api.now())
            self._load(pods)
        return (pods.lacks, pods.is_gated) != before

    def _share_room(self):
        for pods in filter(self._place, self.list_all()):
            self._loop.call_soon(self._sync_deployment, pods.deployment)
        quota = build("v1", "ResourceQuota", "team", NAMESPACE)
        if self._quota == math.inf:
            self._api.remove(ref_of(quota))
        else:
            hard, used = {"pods": str(self._quota)}, {"pods": str(self.count_created())}
            self._api.put({**quota, "status": {"hard": hard, "used": used}}, MANAGER)

    def _load(self, pods):
        pods.is_loading, pods.started_at = True, format_timestamp(self._api.now())
        seconds = self.start_seconds.get(pods.program.version, self.default_start_seconds)
        pods.is_downloading = pods.program.version in self.missing_models
        if pods.is_downloading:
            self._schedule(pods, min(BACKOFF_SECONDS * 2**pods.restarts, 300), self._retry_download)
        if seconds == NEVER or pods.is_downloading:
            self.starting.discard(pods)
        else:
            self._schedule(pods, seconds + self._cluster.timing.draw_start(), self._become_ready)

    def _schedule(self, pods, seconds, action):
        """Replace what happens to a pod next."""
        self._cancel(pods)
        self.starting.add(pods)
        self._timers[pods] = self._loop.call_later(seconds, action, pods)

    def _cancel(self, pods):
        self.starting.discard(pods)
        if timer := self._timers.pop(pods, None):
            timer.cancel()

    def _kill(self, pods, seconds, recover):
        if pods.is_ready:
            pods.changed_at = format_timestamp(self._api.now())
        pods.is_ready = pods.is_loading = False
        self._schedule(pods, seconds, recover)
        self._sync_deployment(pods.deployment)

    def _restart(self, pods):
        pods.restarts += 1
        self._load(pods)
        self._sync_deployment(pods.deployment)

    def _retry_download(self, pods):
        if pods.restarts < MAX_REPORTED_DOWNLOADS:
            self._restart(pods)

    def _replace(self, pods):
        self._sets[pods.deployment].remove(pods)
        self._stop(pods)
        self._share_room()  # a pod that is already Pending gets the node
        self._sync_deployment(pods.deployment)
        if pods in self._completed:
            self._completed.update(self._sets.get(pods.deployment, ()))
            self._sync_deployment(pods.deployment)

    def _stall(self, pods):
        is_first = pods.deployment not in self._available and keys.REVISION in labels_of(
            pods.template
        )
        is_late = is_first or pods not in self.starting  # Knative's deadline also covers a load
        if pods in self.list_all() and is_late and pods not in self._completed:
            self._stalled.add(pods)
            self._sync_deployment(pods.deployment)

    def _become_ready(self, pods):
        self.starting.discard(pods)
        if pods in self._sets.get(pods.deployment, ()):
            if not pods.program.calls:  # a router waits for its ConfigMap, which may come later
                deployment = self._api.objects.get(pods.deployment)
                if deployment and deployment["spec"]["template"] == pods.template:
                    pods.program = self._read_program(deployment)
            self._reload_filters(pods)
            pods.is_ready, pods.is_loading = True, False
            connect = self._cluster.network.connect
            namespace = pods.deployment.namespace
            pods.connections = {host: connect(host, namespace) for host in pods.program.calls}
            pods.changed_at = format_timestamp(self._api.now())
            self._completed.add(pods)
            self._sync_deployment(pods.deployment)

    def _stop(self, pods):
        self._cancel(pods)
        if self.has_neighbor and not pods.lacks:
            self._quota, self._nodes = self._quota - 1, self._nodes - 1
        if pods.is_ready and self.stop_seconds:
            self._terminate_slowly(pods)
        else:
            self._api.remove(pods.ref)
        if pods.is_ready and pods.program.calls:
            self.draining.append(pods)
            self._loop.call_later(self._cluster.timing.draw_drain(), self._finish_draining, pods)

    def _terminate_slowly(self, pods):
        def store(*finalizers):
            metadata = self._api.objects.get(pods.ref, {}).get("metadata", {})
            deletion = {key: metadata[key] for key in metadata.keys() & {"deletionTimestamp"}}
            self._api.put(pod_objects.build_pod(pods, finalizers=list(finalizers), **deletion))
            self._api.remove(pods.ref)

        store("example.com/pre-stop")
        self.terminating.append(pods)
        self._loop.call_later(self.stop_seconds, self.terminating.remove, pods)
        self._loop.call_later(self.stop_seconds, store)
        self._loop.call_later(self.stop_seconds + 0.01, self._share_room)

    def _finish_draining(self, pods):
        self.draining.remove(pods)
        self._cluster.record_change()

    def _report(self, deployment, sets):
        size = self.count_replicas(ref_of(deployment))
        ready = sum(pods.is_ready for pods in sets)
        created = [pods for pods in sets if pods.lacks != "quota"]
        current = [pods for pods in sets if pods.template == deployment["spec"]["template"]]
        if not sets or (current == sets and not self._completed.isdisjoint(current)):
            progress = {"status": "True", "reason": "NewReplicaSetAvailable"}
            self._available.add(ref_of(deployment))
        elif self._stalled.issuperset(current):
            progress = {"status": "False", "reason": "ProgressDeadlineExceeded", "message": "late"}
        else:
            progress = {"status": "True", "reason": "ReplicaSetUpdated"}
        is_refused = len(created) < len(sets)
        status = {
            "observedGeneration": deployment["metadata"]["generation"],
            "replicas": len(created),
            "updatedReplicas": sum(pods in current for pods in created),
            "readyReplicas": ready,
            "availableReplicas": ready,
            "unavailableReplicas": len(sets) - ready,
            "conditions": [
                self._stamp(deployment, {"type": "Available", "status": str(ready >= size)}),
                self._stamp(deployment, {"type": "Progressing", **progress}),
            ],
        }
        if is_refused:
            is_denied = current[0].program.version in self.refused
            message = pod_objects.DENIED if is_denied else pod_objects.OVER_QUOTA
            failure = {"status": "True", "reason": "FailedCreate", "message": message}
            status["conditions"].append({"type": "ReplicaFailure", **failure})
        self._api.set_status(deployment, status, MANAGER)
        revision = labels_of(deployment).get(keys.REVISION, "")
        if scaler := self._api.objects.get(Ref(*HPA, ref_of(deployment).namespace, revision)):
            counts = {"currentReplicas": len(created), "desiredReplicas": size}
            if scaler.get("status") != counts:
                self._api.set_status(scaler, counts, MANAGER)

    def _stamp(self, deployment, condition):
        stored = deployment.get("status", {}).get("conditions") or ()
        same = (item for item in stored if condition.items() <= item.items())
        return next(same, {**condition, "lastUpdateTime": format_timestamp(self._api.now())})

    def _publish(self, deployment, sets):
        """Store the Pods and their endpoints."""
        ref, revision = ref_of(deployment), labels_of(deployment).get(keys.REVISION)
        for pods in (pods for pods in sets if pods.lacks != "quota"):
            status = pod_objects.build_status(pods)
            if status != self._api.objects.get(pods.ref, {}).get("status"):
                self._api.put({**pod_objects.build_pod(pods), "status": status}, "kubelet")
        name = f"{revision}-private" if revision else ref.name
        self._sync_endpoints(Ref(*SERVICE, ref.namespace, name))

    def _sync_endpoints(self, ref):
        service = self._api.objects.get(ref)
        if service is None or is_alias(service):
            return
        ready = [pods.address for pods in self._list_ready(service)]
        meta = {"ownerReferences": [owner_of(service).reference()]}
        ports = [{"name": "http", "port": 8012, "protocol": "TCP"}]
        if keys.REVISION in labels_of(service) and service["spec"].get("selector"):
            subsets = [{"addresses": [{"ip": address}], "ports": ports} for address in ready]
            meta["labels"] = labels_of(service)
            obj = build("v1", "Endpoints", ref.name, ref.namespace, meta=meta, subsets=subsets)
        else:
            addresses = [ACTIVATOR_ADDRESS] if keys.REVISION in labels_of(service) else ready
            meta["labels"] = {"kubernetes.io/service-name": ref.name}
            fields = {"endpoints": [{"addresses": [item]} for item in addresses], "ports": ports}
            kind = ("discovery.k8s.io/v1", "EndpointSlice")
            obj = build(*kind, ref.name, ref.namespace, meta=meta, addressType="IPv4", **fields)
        self._api.put(obj, MANAGER)


def _has_no_surge(deployment):
    return _get_rolling_update(deployment).get("maxSurge") == 0


def _get_rolling_update(deployment):
    return deployment["spec"].get("strategy", {}).get("rollingUpdate", {})


def _read_filters(graph, pod):
    if not graph or pod["containers"][0]["image"] == EARLIER_ROUTER:
        return ()
    return inferencegraphs.parse_spec(json.loads(graph)).tagFilters


def _list_called_hosts(graph):
    nodes = json.loads(graph)["nodes"].values()
    return [urlsplit(step["serviceUrl"]).hostname for node in nodes for step in node["steps"]]

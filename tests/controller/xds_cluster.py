"""An API server with fake workloads, and controllers whose xDS resources can be compared."""

import asyncio
import base64
import contextlib
import json
from dataclasses import replace
from itertools import count

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import ref_of
from ingressctl.cluster.controller import last_valid_store
from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions
from ingressctl.core.settings import Settings
from ingressctl.core.status import route_record
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.options import DEFAULTS
from ingressctl.proxy.xds.fleet import EnvoyFleet, FleetOptions
from ingressctl.reconcile.resources import rbac
from tests.apiserver import builders
from tests.apiserver.replica import build_config, eventually, running_replica, wait_until_stable
from tests.controller.objects import ROUTER
from tests.kingress.builders import build

KSERVICE = "services.serving.knative.dev"
KINGRESS = "ingresses.networking.internal.knative.dev"
CRASH, LOADING = "crash", "loading"
"""Images whose pods never become ready."""

SETTINGS = Settings(
    write=frozenset({"routes", "workloads"}),
    provider="envoy",
    ingress_classes=frozenset({ingresses.expand_class("kourier")}),
)


def config(**ingress):
    obj = builders.config(**ingress)
    obj["data"]["router"] = json.dumps({"image": "router:1", **ROUTER})
    return obj


def component(image="stub", **fields):
    return {**builders.service("any", image=image)["spec"]["predictor"], **fields}


def endpoint_slice(name, *, ready=True):
    return build(
        "discovery.k8s.io/v1",
        "EndpointSlice",
        name,
        meta={"labels": {"kubernetes.io/service-name": name}},
        addressType="IPv4",
        endpoints=[{"addresses": ["127.0.0.1"], "conditions": {"ready": ready}}],
        ports=[{"name": "http", "port": 8080}],
    )


class Replica:
    """One controller process."""

    def __init__(self, settings, xds_port=0, gateway_port=8080, https_port=8443):
        options = replace(DEFAULTS, https_port=https_port, internal_port=0)
        self.fleet = EnvoyFleet(
            FleetOptions(
                f"127.0.0.1:{xds_port}",
                gateway_port,
                "127.0.0.1",
                settle=0,
                reconnect_grace=0,
                options=options,
                settings=settings,
            )
        )
        self.stack = contextlib.AsyncExitStack()

    @property
    def resources(self):
        """What a new Envoy would receive."""
        return dict(self.fleet._resources.resources)

    @property
    def public_hosts(self):
        bindings = self.fleet._resources.bindings
        return {key.host for key in bindings if key.listener == names.PUBLIC}


class XdsCluster:
    """Workloads become ready unless their image is `CRASH` or `LOADING`."""

    def __init__(self, server, kubeconfig, settings=SETTINGS):
        self.server, self.kubeconfig, self.settings = server, kubeconfig, settings
        self.settle_seconds = 0
        self.replica = None
        self._replicas = []
        self._numbers = count()

    async def __aenter__(self):
        self.server.put(config())
        self._workloads = asyncio.create_task(self._run_workloads())
        return self

    async def __aexit__(self, *_):
        self._workloads.cancel()
        for replica in self._replicas:
            await replica.stack.aclose()
        with contextlib.suppress(asyncio.CancelledError):
            await self._workloads

    async def start(self, **ports):
        """Start a controller beside the running one, and wait until it serves proxies."""
        replica = Replica(self.settings, **ports)
        self._replicas.append(replica)
        given = build_config("envoy", settings=self.settings, knative=True, lease_namespace="ns")
        options = replace(given.options, settle=self.settle_seconds, guard=GuardOptions(minimum=2))
        given = replace(given, options=options, identity=f"replica-{next(self._numbers)}")
        await replica.stack.enter_async_context(
            running_replica(self.kubeconfig, given, replica.fleet)
        )
        await eventually("initial xDS sync", replica.fleet._complete.is_set)
        self.replica = self.replica or replica
        return replica

    async def stop(self):
        await self.replica.stack.aclose()
        self.replica = None

    async def replace_controller(self):
        """Roll out a new controller, which must serve what the old one serves."""
        await self.wait_until_stored()
        old, new = self.replica, await self.start()
        try:
            await eventually("same xDS resources", lambda: old.resources == new.resources)
        except AssertionError as error:
            different = {key for key, _ in old.resources.items() ^ new.resources.items()}
            raise AssertionError(
                f"the controllers disagree on {sorted(key[1] for key in different)}"
            ) from error
        await self.stop()
        self.replica = new

    async def wait_until_stored(self):
        """Wait until the leader has stored its last valid configuration and certificates."""

        def is_stored():
            secret = self.server.get("Secret", rbac.LAST_VALID, "ns") or {"data": {}}
            stored = {key: base64.b64decode(text) for key, text in secret["data"].items()}
            active = self.replica.fleet._world.get(ref_of(config()))["data"]
            return (
                stored.get(last_valid_store.GATEWAY_KEY) == self.replica.fleet.dump_last_valid()
                and json.loads(stored[last_valid_store.CONFIG_KEY]) == active
            )

        await self.settle()
        await eventually("last valid inputs are stored", is_stored)

    async def settle(self, seconds=0.15):
        await wait_until_stable(lambda: self.server.work, for_seconds=seconds)

    async def wait_for_hosts(self, *hosts):
        await eventually(f"serving {hosts}", lambda: self.replica.public_hosts == set(hosts))

    def remove_records(self):
        """Leave the cluster as a release without route records did."""
        for obj in self.server.objects.everything():
            if route_record.get_text(obj) is not None:
                self._patch_status(obj, {"annotations": {route_record.ANNOTATION: None}})

    async def _run_workloads(self):
        while True:
            changed = self.server.objects.changed
            for obj in self.server.objects.select(("apps", "deployments"), ""):
                self._report(obj, _build_deployment_status(obj))
            for obj in self.server.objects.select(("serving.knative.dev", "services"), ""):
                self._report(obj, _build_knative_status(obj))
            await changed.wait()
            await asyncio.sleep(0.005)

    def _report(self, obj, status):
        status = {**status, "observedGeneration": obj["metadata"]["generation"]}
        if not status.items() <= (obj.get("status") or {}).items():
            self._patch_status(obj, status)

    def _patch_status(self, obj, status):
        kind, meta = {"Service": KSERVICE, "Ingress": KINGRESS}, obj["metadata"]
        self.server.patch(
            kind.get(obj["kind"], obj["kind"]),
            meta["name"],
            {"status": status},
            namespace=meta["namespace"],
            subresource="status",
            manager="robot",
        )


def _get_image(workload):
    return workload["spec"]["template"]["spec"]["containers"][0]["image"]


def _build_deployment_status(deployment):
    image = _get_image(deployment)
    if image not in (CRASH, LOADING):
        return builders.AVAILABLE["status"]
    progressing = {"type": "Progressing", "status": "True", "reason": "ReplicaSetUpdated"}
    if image == CRASH:
        progressing |= {"status": "False", "reason": "ProgressDeadlineExceeded", "message": "late"}
    conditions = [{"type": "Available", "status": "False"}, progressing]
    return {"conditions": conditions, "replicas": 2, "updatedReplicas": 1}


def _build_knative_status(service):
    """A failed update leaves the URL and the last ready revision in place."""
    meta = service["metadata"]
    ready = {CRASH: "False", LOADING: "Unknown"}.get(_get_image(service), "True")
    kinds = ("Ready", "RoutesReady", "ConfigurationsReady")
    revision, host = (
        f"{meta['name']}-{meta['generation']:05d}",
        f"{meta['name']}.{meta['namespace']}",
    )
    is_local = "networking.knative.dev/visibility" in meta.get("labels", {})
    status = {
        "url": f"http://{host}.{'svc.cluster.local' if is_local else 'example.com'}",
        "address": {"url": f"http://{host}.svc.cluster.local"},
        "latestCreatedRevisionName": revision,
        "conditions": [{"type": kind, "status": ready} for kind in kinds],
    }
    if ready == "True":
        status["latestReadyRevisionName"] = revision
        status["traffic"] = [{"revisionName": revision, "latestRevision": True, "percent": 100}]
    return status

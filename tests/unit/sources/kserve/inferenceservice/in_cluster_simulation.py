"""A simulated service with five replicas and a 20% canary, seen from inside the cluster."""

from urllib.parse import urlsplit

from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Ref
from ingressctl.cli import plugins
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.core.table import Request
from ingressctl.plan.checks import runner
from ingressctl.plan.explain import tracer
from ingressctl.plan.simulate import engine
from ingressctl.providers.envoy import snapshot
from ingressctl.providers.envoy.routing import table_reader
from ingressctl.sources.kserve.inferenceservice.alias.in_cluster import ANNOTATION
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass
from tests.envoy.traces import ends
from tests.unit.plan.simulate.simulation import MODEL, Simulation, canaries, service
from tests.unit.sources.kserve.inferencegraph.builders import NOW

GATEWAY = "ingressctl-gateway-internal.ingressctl.svc.cluster.local"
STABLE, CANARY = "iris-predictor:80", "iris-c0-predictor:80"
SPLIT = {STABLE: 0.8, CANARY: 0.2}


class InCluster(Simulation):
    def __init__(self, provider, *, split=None, private=True, compat="better", **spec):
        obj = service(**{"predictor": {**MODEL, "minReplicas": 5}, "canary": canaries(20), **spec})
        if split:
            obj["metadata"]["annotations"][ANNOTATION] = split
        if private:
            obj["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
        super().__init__(
            obj, provider, compat, localGateway="gateways/local", localGatewayService=GATEWAY
        )

    def add(self, obj):
        self.snapshot = self.snapshot.overlay([obj])
        self.reconcile()

    def label_namespace(self, labels):
        metadata = {"name": "team-a", "labels": labels}
        self.add({"apiVersion": "v1", "kind": "Namespace", "metadata": metadata})

    @property
    def bypass(self):
        return conditions.get_condition(self.status, conditions.CANARY_BYPASSED)

    def annotate(self, value, key=ANNOTATION):
        self.patch({"metadata": {"annotations": {key: value}}})

    @property
    def may_shrink(self):
        """Whether the predictor may give pods to a canary that lacks room."""
        reader = Reader(self.snapshot, self.settings, providers=plugins.load_providers())
        return not split_bypass.is_bypassed(InferenceService(self.snapshot.get(self.ref)), reader)

    @property
    def replicas(self):
        ref = Ref("autoscaling", "HorizontalPodAutoscaler", "team-a", "iris-predictor")
        return self.specs[ref]["minReplicas"]

    @property
    def findings(self):
        result = engine.run(
            self.snapshot, self.settings, now=NOW, providers=plugins.load_providers()
        )
        found = runner.collect_findings(result, base=self.snapshot, settings=self.settings)
        return {finding.code: finding for finding in found}

    def shares(self, url=None, headers=None):
        """Return what `explain --via mesh` predicts, by default for status.address."""
        parts = urlsplit(url or self.status["address"]["url"])
        request = Request(
            "GET", parts.netloc, parts.path or "/", headers or {}, port=parts.port or 0
        )
        tables = (table_reader.read_resources(snapshot.build_resources(self.xds)),)
        answer = tracer.explain(
            request, self.snapshot, self.settings, via="mesh", carried=tables if self.xds else ()
        )
        (attempt,) = answer.attempts
        return {
            branch.backend.replace(".team-a.svc.cluster.local", ""): branch.share
            for branch, _ in ends(attempt)
        }

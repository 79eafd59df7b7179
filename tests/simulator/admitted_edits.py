"""Build services, and apply them to a simulated cluster through the webhook."""

import json
import re
from contextlib import contextmanager

from ingressctl.api.annotations.keys import ALLOW_EDIT
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.core import findings
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.admission import decisions
from tests.kingress.builders import NAMESPACE, build
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import PREREQUISITES, SERVICE


def build_model(version, *ports, **fields):
    model = {"modelFormat": {"name": "plain"}, "storageUri": f"pvc://models/{version}"}
    model["env"] = [{"name": "VERSION", "value": version}]
    if ports:
        model["ports"] = [{"containerPort": number, "name": name} for name, number in ports]
    return {"model": model, **fields}


def build_canary(version, percent, *ports, name="next"):
    return [{"trafficPercent": percent, "predictor": build_model(version, *ports, name=name)}]


def build_service(predictor, plan=None, mode="Standard", **spec):
    obj = build("serving.kserve.io/v1beta1", "InferenceService", "m", NAMESPACE)
    annotations = {MODE_ANNOTATION: mode, PLAN_ANNOTATION: plan and json.dumps(plan)}
    patch = {"metadata": {"annotations": annotations}, "spec": {"predictor": predictor, **spec}}
    return apply_merge_patch(obj, patch)


def allow(obj, value):
    return apply_merge_patch(obj, {"metadata": {"annotations": {ALLOW_EDIT: value}}})


class Team:
    """Applies manifests through the webhook."""

    def __init__(self, cluster):
        self.cluster = cluster

    @property
    def reader(self):
        installation = self.cluster.installation
        providers = installation.providers
        return Reader(self.cluster.snapshot, installation.settings, providers=providers)

    @property
    def stored(self):
        return self.cluster.api.objects[SERVICE]

    def decide(self, obj, *, is_deployer=False):
        old = self.cluster.get(obj)
        return decisions.review_object(obj, old, self.reader, is_deployer=is_deployer)

    def review(self, obj, *, is_deployer=False):
        """Return the text of the refusals, or ""."""
        errors = self.decide(obj, is_deployer=is_deployer).errors
        texts = (f"{findings.format_message(e)}: {findings.format_help(e)}" for e in errors)
        return "\n".join(texts)

    def deploy(self, *manifests):
        for obj in manifests:
            assert not self.review(obj)
            self.cluster.apply(obj)
            self.cluster.settle()

    def force(self, obj):
        """Apply a refused edit with the annotation that its refusal names, and return that form."""
        allowed = allow(obj, find_consent(self.review(obj)))
        assert not self.review(allowed)
        self.cluster.apply(allowed)
        return allowed


def find_consent(text):
    return re.search(r"edit-[0-9a-f]{10}", text)[0]


@contextmanager
def start(*manifests, is_beside=False):
    with (
        KServeCluster("istio") if is_beside else Cluster(installations.BY_NAME["istio"]) as cluster
    ):
        cluster.apply(*PREREQUISITES)
        team = Team(cluster)
        team.deploy(*manifests)
        yield team

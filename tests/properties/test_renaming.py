"""Renaming a namespace, a service, a predictor or a canary changes no verdict.

Each seed draws a set-up, callers and an edit. It is judged once with plain names, and once with
names that look like each other, like a component or like a tag.
"""

import json
import random
import re
from collections import Counter
from dataclasses import dataclass

import pytest
import yaml

from ingressctl.api.kserve.config.configmaps import KSERVE_DEFAULTS
from tests import builders
from tests.cli.cli_runner import run

SEEDS = [*range(12), *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(12, 72))]
WORDS = ("predictor", "transformer", "explainer", "incluster", "default", "latest", "prev", "m")
TEMPLATES = ("{{ .Name }}-{{ .Namespace }}", "{{ .Namespace }}-{{ .Name }}")
EDITS = ("add", "raise", "remove", "promote", "hide", "isolate")
TARGETS = ("name", "predictor", "canary", "alias", "nested")
HEADER = "Knative-Serving-Tag"


@dataclass(frozen=True)
class Names:
    service: str = "iris"
    namespace: str = "demo"
    other_namespace: str = "apps"
    predictor: str = "red"
    canary: str = "blue"


def draw_names(rng):
    predictor, canary, third = rng.sample(WORDS, 3)
    return Names(
        service=rng.choice(("m", f"m-{third}", f"{third}-m")),
        namespace=rng.choice((canary, predictor, f"{canary}-m", "stable")),
        other_namespace=f"{third}-apps",
        predictor=predictor,
        canary=rng.choice((canary, f"{canary}-{predictor}", f"{canary}-00001")),
    )


class Scenario:
    def __init__(self, seed, names):
        rng, self.names = random.Random(seed), names
        self.setup, self.template = rng.choice(("ingressctl", "beside")), rng.choice(TEMPLATES)
        self.edit, self.target = EDITS[seed % len(EDITS)], rng.choice(TARGETS)
        self.transformer = rng.choice(("none", "default", "predictor", "alias"))
        self.is_named, is_remote = rng.random() < 0.6, rng.random() < 0.5
        is_remote &= self.target != "name"
        self.graph_namespace = names.other_namespace if is_remote else names.namespace

    def format_host(self, name, namespace):
        label = self.template.replace("{{ .Name }}", name).replace("{{ .Namespace }}", namespace)
        return f"{label}.example.com"

    def format_address(self, target):
        names = self.names
        variant = {"canary": f"-{names.canary}"}.get(target, f"-{names.predictor}" * self.is_named)
        suffix = "-incluster" if target == "alias" else f"{variant}-predictor"
        return f"{names.service}{suffix}.{names.namespace}"

    def build(self, *, is_edited):
        edit = self.edit if is_edited else ""
        template = self.template + ".{{ .IngressDomain }}"
        config = builders.config("Standard", domainTemplate=template)
        config["data"]["router"] = json.dumps(KSERVE_DEFAULTS["router"])
        objects = [builders.runtime(), config, self._build_service(edit), *self._build_graphs()]
        return [*objects, self._build_policy()] if edit == "isolate" else objects

    def _build_service(self, edit):
        names = self.names
        stable = _build_model(1, names.predictor if self.is_named else "")
        canary = _build_model(2, names.canary)
        spec = {"predictor": canary if edit == "promote" else stable}
        if edit == "add" or (self.edit != "add" and edit not in ("remove", "promote")):
            spec["canary"] = [
                {"trafficPercent": 60 if edit == "raise" else 20, "predictor": canary}
            ]
        if self.transformer != "none":
            address = self.format_address(self.transformer)
            args = [] if self.transformer == "default" else [f"--predictor_host={address}"]
            spec["transformer"] = {"containers": [{"name": "main", "image": "t:1", "args": args}]}
        obj = _build_object("v1beta1", "InferenceService", names.service, names.namespace, spec)
        obj["metadata"]["annotations"] = {"serving.kserve.io/enable-tag-routing": "true"}
        if edit == "hide":
            obj["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
        return obj

    def _build_graphs(self):
        step = {"serviceUrl": f"http://{self.format_address(self.target)}/v1/models/x:predict"}
        steps = {"chain": {"serviceName": self.names.service} if self.target == "name" else step}
        if self.target == "nested":
            steps = {
                "inner": step,
                "chain": {"serviceUrl": f"http://inner.{self.graph_namespace}/"},
            }
        for name, item in steps.items():
            spec = {"nodes": {"root": {"routerType": "Sequence", "steps": [item]}}}
            yield _build_object("v1alpha1", "InferenceGraph", name, self.graph_namespace, spec)

    def _build_policy(self):
        gateways = {"matchLabels": {"kubernetes.io/metadata.name": "istio-system"}}
        spec = {
            "podSelector": {"matchLabels": {"component": "predictor"}},
            "ingress": [{"from": [{"namespaceSelector": gateways}]}],
        }
        policy = _build_object("", "NetworkPolicy", "gateways", self.names.namespace, spec)
        return {**policy, "apiVersion": "networking.k8s.io/v1"}


def _build_model(version, name):
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": f"gs://models/{version}"}
    return {"model": model, **({"name": name} if name else {})}


def _build_object(version, kind, name, namespace, spec):
    metadata = {"name": name, "namespace": namespace}
    return {
        "apiVersion": f"serving.kserve.io/{version}",
        "kind": kind,
        "metadata": metadata,
        "spec": spec,
    }


def judge(scenario, folder):
    """Return the findings of the edit, and what answers the canary's tag at each host."""
    for name in ("old", "new"):
        objects = scenario.build(is_edited=name == "new")
        (folder / f"{name}.yaml").write_text(yaml.safe_dump_all(json.loads(json.dumps(objects))))
    flags = ("-f", folder / "new.yaml", "--against", folder / "old.yaml")
    flags += ("--setup", scenario.setup, "--provider", "istio")
    checked = run("check", *flags, "-ojson")
    report = json.loads(checked.out)
    findings = Counter((item["code"], item["level"]) for item in report["introduced"])
    names, answers = scenario.names, []
    for name, namespace in ((names.service, names.namespace), ("chain", scenario.graph_namespace)):
        url = f"http://{scenario.format_host(name, namespace)}/"
        traced = run("explain", url, "-H", f"{HEADER}: {names.canary}", *flags).out
        answers.append(sorted(re.findall(r"returns +\d+|\d+ %|gs://models/\d|no route", traced)))
    assert all(answers) or scenario.edit == "hide"
    return checked.code, findings, answers


@pytest.mark.parametrize("seed", SEEDS)
def test_other_names_change_no_verdict(seed, tmp_path):
    names = draw_names(random.Random(-seed))
    assert judge(Scenario(seed, names), tmp_path) == judge(Scenario(seed, Names()), tmp_path), names

"""Simulating only what a change can affect gives the result of simulating everything."""

import copy
import difflib
import json
import os
import random
import subprocess
from collections import Counter
from pathlib import Path

import pytest
import yaml

from ingressctl.cli.commands import check
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.manifests.overlay import BaseSimulation
from ingressctl.plan.simulate import engine
from ingressctl.plan.traffic import unaffected_services
from ingressctl.plan.traffic.checks import url_traces
from tests import builders, tiers
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.cli.traffic_reports import DOMAIN, PRIVATE, service, virtual_service

SEEDS = range(int(os.environ.get("INGRESSCTL_FUZZ") or 18))
MODE = "serving.kserve.io/deploymentMode"
# In the Standard mode, a-b in ns and a in b-ns have the same host. a-predictor collides with a.
NAMES = [("a", "ns"), ("a-b", "ns"), ("a", "b-ns"), ("a-predictor", "ns"), ("c", "ns"), ("d", "x")]
ANNOTATIONS = (
    {},
    {},
    {"serving.kserve.io/enable-tag-routing": "true"},
    {"serving.kserve.io/stop": "true"},
    {"ingressctl.dev/models": "chat"},
)


def build(api_version, kind, name, **spec):
    metadata = {"name": name, "namespace": "ns"}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, "spec": spec}


def build_service(rng, name, namespace, mode):
    split = {"canary": 10} if mode == "Standard" else {"canaryTrafficPercent": 10}
    obj = service(
        name,
        labels=rng.choice((None, None, PRIVATE)),
        uri=rng.choice(("gs://m/1", "gs://m/2")),
        **rng.choice(({}, {}, {"timeout": 5}, split)),
    )
    obj["metadata"] |= {
        "namespace": namespace,
        "annotations": {MODE: mode, **rng.choice(ANNOTATIONS)},
    }
    return obj


def build_other(rng, kind):
    target = rng.choice(("a", "c"))
    if kind == "InferenceGraph":
        root = {"routerType": "Sequence", "steps": [{"serviceName": target}]}
        return build("serving.kserve.io/v1alpha1", kind, "g", nodes={"root": root})
    if kind == "Service":
        template = {"spec": {"containers": [{"image": target}]}}
        return build("serving.knative.dev/v1", kind, "hello", template=template)
    if kind == "DomainMapping":
        name = rng.choice(("hello", "a-predictor", "c-predictor"))
        ref = {"apiVersion": "serving.knative.dev/v1", "kind": "Service", "name": name}
        return build("serving.knative.dev/v1beta1", kind, "c-ns.example.com", ref=ref)
    gateway = "knative-serving/knative-ingress-gateway"
    host = rng.choice(("x.org", "a-ns.example.com", "*"))
    name = rng.choice(("shop", "c"))
    return virtual_service(name, host, gateway=gateway, backend=f"{target}-predictor")


def build_config(rng):
    options = ({}, {"pathTemplate": "/m/{{ .Namespace }}/{{ .Name }}"}, {"modelHost": "llm.org"})
    return builders.config("Standard", enableGatewayApi=rng.random() < 0.5, **rng.choice(options))


def generate(rng):
    """Return the objects before and after one or two edits."""
    makers = [lambda: build_config(rng)]
    for name, namespace in rng.sample(NAMES, 4):
        mode = rng.choice(("Standard", "Knative"))
        makers.append(lambda n=name, s=namespace, m=mode: build_service(rng, n, s, m))
    kinds = rng.sample(("InferenceGraph", "Service", "DomainMapping", "VirtualService"), 2)
    makers += (lambda kind=kind: build_other(rng, kind) for kind in kinds)
    before = [make() for make in makers]
    after = copy.deepcopy(before)
    for index in rng.sample(range(len(makers)), rng.choice((1, 1, 2))):
        action = rng.choice(("edit", "edit", "add", "delete")) if index else "edit"
        before[index] = None if action == "add" else before[index]
        after[index] = None if action == "delete" else makers[index]()
    fixed = [builders.runtime(), builders.autoscaler(), DOMAIN]
    return [[*fixed, *filter(None, objects)] for objects in (before, after)]


def write(path, objects):
    Path(path).parent.mkdir(exist_ok=True)
    Path(path).write_text(yaml.dump_all(objects, Dumper=yaml.CSafeDumper))


def prepare_baseline(kind, before, flags):
    if kind == "git":
        write("new/all.yaml", before)
        identity = ("-c", "user.name=Test", "-c", "user.email=test@example.com")
        for words in (("init", "-q"), ("add", "."), (*identity, "commit", "-qm", "Deploy")):
            subprocess.run(("git", *words), check=True)
        return "git:HEAD"
    write("old/all.yaml", before)
    if kind == "dump":
        deployed = run("preview", "-f", "old", "--against", "none", "-oyaml", "--show-all", *flags)
        exported = [obj for obj in yaml.load_all(deployed.out, yaml.CSafeLoader) if obj]
        for obj in exported:
            obj.setdefault("status", {"observedGeneration": 1})
        write("old/all.yaml", exported or before)
    return "old"


def list_lines(result):
    is_json = result.out.startswith("{")
    out = json.dumps(json.loads(result.out), indent=1, sort_keys=True) if is_json else result.out
    return [*(out + result.err).splitlines(), str(result.code)]


@pytest.mark.parametrize("seed", tiers.sample(SEEDS))
def test_results_equal_those_of_the_full_simulation(seed, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    rng = random.Random(seed)
    before, after = generate(rng)
    flags = [
        *rng.choice(((), (), ("--provider", "istio"), ("--provider", "envoy"))),
        *rng.choice((("--no-knative-serving",), ("--knative-serving",))),
        *rng.choice(((), ("--write", "routes,workloads"))),
    ]
    against = prepare_baseline(("directory", "git", "dump")[seed % 3], before, flags)
    write("new/all.yaml", after)
    flags += ["-f", "new", "--against", against, *rng.choice(((), ("--prune",)))]
    commands = (("preview",), ("preview", "-o", "json"), ("check", "-o", "json"))
    scoped = [run(*command, *flags) for command in commands]
    monkeypatch.setattr(BaseSimulation, "has_settings", lambda *_: False)
    monkeypatch.setattr(url_traces, "_build_url_filter", lambda *_: lambda _: True)
    monkeypatch.setattr(unaffected_services, "find", lambda *_: set())
    monkeypatch.setattr(engine.ChangeSet, "compare_answers", lambda *_: None)
    monkeypatch.setattr(check, "is_harmful", lambda _: True)
    for command, result in zip(commands, scoped, strict=True):
        full = run(*command, *flags)
        lines = map(list_lines, (full, result))
        assert not (diff := "\n".join(difflib.unified_diff(*lines))), f"{command} {flags}\n{diff}"
        assert "internal error" not in result.err


@pytest.fixture
def calls(monkeypatch):
    counts = Counter()

    def count(owner, name):
        function = getattr(owner, name)

        def counted(*args, **kwargs):
            counts[name] += 1
            return function(*args, **kwargs)

        monkeypatch.setattr(owner, name, counted)

    count(engine, "run")
    count(engine, "reconcile_one")
    count(Tracer, "trace")
    return counts


@pytest.mark.parametrize("command", tiers.sample(["preview", "check"]))
@pytest.mark.parametrize(
    ("mode", "flags"),
    tiers.sample([("Standard", ()), ("Knative", ()), ("Knative", ("--knative-serving",))]),
)
def test_an_unrelated_service_is_simulated_once(calls, command, mode, flags, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    fixed = [builders.config(mode), builders.runtime(), builders.autoscaler(), DOMAIN]

    def measure(size, *words):
        others = [service(f"m{index}") for index in range(size)]
        write("old/all.yaml", [*fixed, service(), *others])
        write("new/all.yaml", [*fixed, service(timeout=5), *others])
        calls.clear()
        assert run(*words, "-f", "new", *flags).code < 2
        return Counter(calls)

    def measure_growth(*words):
        return measure(6, *words) - measure(2, *words)

    once = measure_growth("render")
    words = (command, "--fail-on", "error", "--against")  # check then tries no other set-ups
    growth = measure_growth(*words, "old")
    assert growth["reconcile_one"] == once["reconcile_one"] > 0
    assert calls["run"] <= 5  # one of them only gives the edited service its next revision
    # check counts the findings that stay, so it traces each URL, but only once.
    traces = measure_growth(*words, "none")["trace"] if command == "check" else 0
    assert growth["trace"] == traces


def test_a_graphs_new_status_does_not_reconcile_its_services_again(calls, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    root = {"routerType": "Sequence", "steps": [{"serviceName": "a"}]}
    graph = build("serving.kserve.io/v1alpha1", "InferenceGraph", "g", nodes={"root": root})
    write("new/all.yaml", [builders.runtime(), service("a"), graph])
    assert run("render", "-f", "new", "--against", "none").code == 0
    assert calls["reconcile_one"] == 1 + 3  # only the graph waits for statuses, also its own

"""Adding an unrelated object or file never changes a finding, a route or a trace.

Each repro is a repository with a known answer. The additions go into the namespaces that it uses.
"""

import json
import random
import re
import shutil

import pytest
import yaml

from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.cli.manifests import service
from tests.cli.repository.files import flux, ksvc, obj, write
from tests.repros.folders import INPUTS

STRANGER = "zz"
"""Every added object has this in its name, so that its own results can be told apart."""
_HOST_COUNT = re.compile(r"\n*\d+ hosts? (is|are) served, but none is similar\nhelp: .*")
"""This hint counts the added hosts too, and is omitted if there are no hosts."""
_EXPORTS = (
    "rollout-waits-for-pods",
    "route-failure-condition-ignored",
    "status-with-listener-name-ignored",
    "vendor-route-condition-ignored",
)
KNOWN_EFFECTS = {
    **dict.fromkeys(_EXPORTS, "manifests make an export a change, so every set-up is checked"),
    "host-clash-beside-database": "with the first model, every set-up is checked",
    "standard-model-told-to-rewrite-host": "a Knative Service makes the local gateway's 404 known",
}
FILES = {
    "vocab.json": '{"kind": 2, "spec": 3, "metadata": 4, "apiVersion": 5}',
    "devfile.yaml": "apiVersion: 1.0.0\nmetadata: {name: zz}\ncomponents: []",
    "skaffold.yaml": "apiVersion: skaffold/v4\nkind: Config\nbuild: {}",
    ".gitlab-ci.yml": "test:\n  script: !reference [.setup, script]",
    ".drone.yml": "kind: pipeline\nname: zz\nsteps: []",
    ".github/workflows/ci.yaml": "on: push\njobs: {a: {steps: [run: '${{ x }}']}}",
    "tsconfig.json": "{\n  // a comment\n}",
    "main.jsonnet": "{kind: 'Service'}",
    "playbook.yml": "- k8s:\n    definition: {kind: Service, apiVersion: v1}",
    "chart/Chart.yaml": "apiVersion: v2\nname: zz",
    "chart/values.yaml": "kind: Deployment\nmetadata: {}",
    "chart/templates/a.yaml": "{{- if x }}\nkind: Service\n{{- end }}",
    "jinja.yaml": "apiVersion: v1\nkind: Service\nmetadata:\n  name: {{ name }}",
    "secret.sops.yaml": "apiVersion: v1\nkind: Secret\ndata: ENC[AES256_GCM,x]\nsops: {mac: x}",
    "volume.yaml": "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: zz}\n"
    "spec:\n  replicas: ${COUNT}",
    "base/kustomization.yaml": "namespace: zz\nresources: []",
    "component/kustomization.yaml": "kind: Component\npatches: [path: patch.yaml]",
    "binary.json": b"\0\1\2",
    "empty.yaml": "",
}


def list_objects(namespace):
    ports = {"selector": {"app": "zz"}, "ports": [{"port": 5432}]}
    runtime = {
        "supportedModelFormats": [{"name": "zz"}],
        "containers": [{"name": "a", "image": "a"}],
    }
    pinned = [{"revisionName": "zz-old-00001", "percent": 100}]
    return [
        obj("v1", "Service", "zz-db", namespace, spec=ports),
        obj("v1", "Secret", "zz-db", namespace, stringData={"password": "x"}),
        obj("v1", "ConfigMap", "zz-db", namespace, data={"run.sh": "echo ${HOME}"}),
        obj("apps/v1", "Deployment", "zz-db", namespace, spec={"replicas": 1}),
        obj("batch/v1", "CronJob", "zz-backup", namespace, spec={}),
        obj("v1", "Namespace", "zz"),
        obj("serving.kserve.io/v1alpha1", "ClusterServingRuntime", "zz", spec=runtime),
        obj("inference.llmkube.dev/v1alpha1", "InferenceService", "zz", namespace, spec={}),
        obj("example.org/v1", "Gateway", "zz", namespace, spec=[1]),
        obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "zz", "zz", spec={}),
        flux("zz", "./elsewhere", targetNamespace="zz"),
        ksvc("zz-web", "zz"),
        ksvc("zz-old", "zz", traffic=pinned),
        service("zz-model", "zz", mode="Knative"),
    ]


def ask(*command):
    done = run(*command, "-f", ".", "-R", "--against", "none", "-q")
    assert done.out or done.code == 2, done.err
    return done.out or re.sub(rf"(?m)^.*\b{STRANGER}\b.*\n", "", done.err)


def list_own(text, key):
    """Drop the results of the added objects, and the notes on gateways that those bring along."""
    items = json.loads(text)[key] if text.startswith("{") else [text]
    return [item for item in items if not re.search(rf"\b{STRANGER}\b|IC5002", json.dumps(item))]


def collect_answers(urls):
    return {
        "findings": list_own(ask("check", "-o", "json"), "findings"),
        "routes": list_own(ask("get", "routes", "-A", "-o", "json"), "items"),
        **{url: _HOST_COUNT.sub("", ask("explain", url)) for url in urls},
    }


@pytest.mark.parametrize("path", tiers.sample(INPUTS, 2), ids=lambda path: path.parent.name)
def test_unrelated_additions_change_nothing(path, tmp_path, monkeypatch, request):
    if cause := KNOWN_EFFECTS.get(path.parent.name):
        request.applymarker(pytest.mark.xfail(reason=cause, raises=AssertionError, strict=True))
    monkeypatch.chdir(tmp_path)
    shutil.copytree(
        path.parent, ".", ignore=shutil.ignore_patterns("case.yaml"), dirs_exist_ok=True
    )
    arguments = yaml.safe_load(path.with_name("case.yaml").read_text())["args"]
    listed = run("get", "routes", "-A", "-f", ".", "-R", "--against", "none", "-q").out
    hosts = re.findall(r"[\w.-]+\.(?:com|org|test)\b", listed)
    urls = [word for word in map(str, arguments) if "://" in word] or [
        f"http://{host}/" for host in hosts[:1]
    ]
    before = collect_answers(urls)
    chance = random.Random(path.parent.name)
    namespaces = sorted(set(re.findall(r"namespace: ([a-z][\w-]*)", path.read_text()))) or [
        "default"
    ]
    objects = {json.dumps(item): item for name in namespaces for item in list_objects(name)}
    chosen = chance.sample(list(objects.values()), len(objects) * 3 // 4)
    write({f"{chance.choice('az')}/{index}.yaml": item for index, item in enumerate(chosen)})
    write({f"other/{name}": text for name, text in FILES.items()})
    assert collect_answers(urls) == before


@pytest.mark.slow
@pytest.mark.parametrize(
    "versions",
    [
        (service(mode="Knative"), service(mode="Knative", uri="s3://m/2", canaryTrafficPercent=20)),
        (service(), service(uri="s3://m/2")),
        tuple(
            ksvc("oak", "lab", traffic=[{"revisionName": name, "percent": 100}])
            for name in ("oak-00001", "oak-00002")
        ),
        (
            ksvc("oak", "lab"),
            ksvc("oak", "lab", traffic=[{"latestRevision": True, "percent": 100, "tag": "a"}]),
        ),
    ],
)
def test_unrelated_additions_leave_the_traffic_report_alone(versions, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    reports = []
    for additions in ((), list_objects("lab")):
        for folder, version in zip(("old", "new"), versions, strict=True):
            write({f"{folder}/all.yaml": (version, *additions)})
        done = run("preview", "-f", "new", "--against", "old", "-o", "traffic-json")
        reports.append(json.loads(done.out)["groups"])
    assert reports[0]
    assert reports[1] == reports[0]

"""A change to input that cannot be rendered is reported if a model may be in it."""

from pathlib import Path

import pytest

from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.coverage import repository
from tests.cli.coverage.repository import GATE, list_unchecked
from tests.cli.repository.files import commit, flux, ksvc, obj, write

MODEL = (
    "apiVersion: serving.kserve.io/v1beta1\nkind: InferenceService\nmetadata:\n  name: {{ x }}\n"
)
ROUTE = "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nparentRefs: [name: public]\n"


def chart(name, template, values="size: 1", **fields):
    return {
        f"charts/{name}/Chart.yaml": {"apiVersion": "v2", "name": name, "version": "1", **fields},
        f"charts/{name}/values.yaml": values,
        f"charts/{name}/templates/_helpers.tpl": "{{/* 1 */}}",
        f"charts/{name}/templates/main.yaml": template,
    }


def release(name, values, version="1", source="HelmRepository"):
    template = {"chart": name, "version": version, "sourceRef": {"kind": source, "name": "charts"}}
    spec = {"chart": {"spec": template}, "values": values}
    return obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "main", "apps", spec=spec)


def application(**source):
    spec = {"source": source, "destination": {"namespace": "lab"}}
    return obj("argoproj.io/v1alpha1", "Application", "main", "argocd", spec=spec)


def edit(path):
    Path(path).write_text(Path(path).read_text().replace("1", "2"))


OAK = chart("oak", MODEL)
SHOP = chart("shop", ROUTE + "name: {{ .Values.name }}", "model: http://elm-predictor.lab\nsize: 1")
LIBRARY = [{"name": "shop", "repository": "file://../shop"}]
VALUES = {"valueFiles": ["/envs/prod.yaml"]}
REMOTE = "https://example.invalid/{}/install?ref=v1"


@pytest.mark.parametrize(
    ("files", "path"),
    tiers.sample(
        [
            (OAK, "charts/oak/values.yaml"),
            (OAK, "charts/oak/templates/_helpers.tpl"),
            (
                SHOP | chart("oak", MODEL, dependencies=LIBRARY),
                "charts/shop/templates/_helpers.tpl",
            ),
            (chart("front", ROUTE + "name: {{ .Values.m }}-predictor"), "charts/front/values.yaml"),
            (
                chart("edge", "kind: Gateway\n{{ x }}", "name: public\na: 1"),
                "charts/edge/values.yaml",
            ),
            (
                OAK
                | {
                    "app.yaml": application(path="charts/oak", helm=VALUES),
                    "envs/prod.yaml": "a: 1",
                },
                "envs/prod.yaml",
            ),
            (OAK | {"a.yaml": release("./charts/oak", {"a": 1}, "", "GitRepository")}, "a.yaml"),
            ({"a.yaml": release("serve", {"inferenceService": {"name": "m1"}}, "")}, "a.yaml"),
            ({"a.yaml": release("istiod", {})}, "a.yaml"),
            ({"a.yaml": release("kserve", {})}, "a.yaml"),
            ({"a.yaml": flux("kserve", "./kserve/v1", sourceRef={"name": "upstream"})}, "a.yaml"),
            (
                {"k/kustomization.yaml": {"resources": [REMOTE.format("kserve")]}},
                "k/kustomization.yaml",
            ),
            (
                {"env/main.jsonnet": MODEL + "import '../lib/p.libsonnet'", "lib/p.libsonnet": "1"},
                None,
            ),
            ({"roles/model.yaml.j2": MODEL + "size: 1"}, "roles/model.yaml.j2"),
            (
                {"app.yaml": application(path="m", targetRevision="r1"), "m/a.yaml": ksvc()},
                "app.yaml",
            ),
        ]
    ),
)
def test_a_change_that_may_affect_a_model_is_not_checked(files, path):
    repository.start(files)
    assert run("check", *GATE).code == 0
    path = path or "lib/p.libsonnet"
    text = Path(path).read_text()
    head, _, tail = text.rpartition("1")
    Path(path).write_text(f"{head}2{tail}")
    (message,) = list_unchecked()
    assert f"change to {path} is" in message


@pytest.mark.parametrize(
    ("files", "path"),
    tiers.sample(
        [
            (OAK | SHOP, "charts/shop/values.yaml"),
            (OAK, "charts/oak/Chart.yaml"),
            (chart("oak", MODEL, "# 1\nsize: 3"), "charts/oak/values.yaml"),
            ({"a.yaml": release("postgresql", {"url": "http://elm-predictor.lab/1"})}, "a.yaml"),
            ({"a.yaml": release("traefik", {})}, "a.yaml"),
            (
                {"k/kustomization.yaml": {"resources": [REMOTE.format("redis")]}},
                "k/kustomization.yaml",
            ),
            ({"infra/main.tf": "size = 1"}, "infra/main.tf"),
        ],
        2,
    ),
)
def test_other_changes_stay_silent(files, path):
    repository.start(files)
    edit(path)
    done = run("check", *GATE)
    assert (done.code, "not checked" in done.out) == (0, False), done.out


def test_the_values_of_kserves_chart_that_are_read_are_evaluated():
    values = {"kserve": {"controller": {"gateway": {"domain": "a1.test"}}}}
    repository.start({"a.yaml": release("kserve", values, "v")})
    Path("a.yaml").write_text(Path("a.yaml").read_text().replace("a1.test", "a2.test"))
    assert not [text for text in list_unchecked() if "Helm" in text]


@pytest.mark.slow
def test_adding_and_deleting_a_chart_can_be_suppressed_by_its_name():
    repository.start()
    write(OAK)
    assert "the chart oak" in list_unchecked()[0]
    assert list_unchecked("--ignore", "IC1701=Chart/oak") == []
    commit()
    for name in OAK:
        Path(name).unlink()
    assert "the chart oak" in list_unchecked()[0]


@pytest.mark.parametrize("against", tiers.sample(["none", "git:HEAD"]))
def test_a_broken_sample_does_not_refuse_the_repository(against):
    repository.start()
    write({"docs/route.yaml": obj("networking.istio.io/v1", "VirtualService", "NAME", "YOUR_NS")})
    done = run("check", "-f", ".", "-R", "--against", against)
    assert (done.code, "nothing deploys it" in done.err) == (0, True)


@pytest.mark.slow
def test_an_edit_of_an_overridden_duplicate_is_not_silent():
    repository.start({"a/oak.yaml": ksvc(namespace="lab"), "b/oak.yaml": ksvc(namespace="lab")})
    assert run("check", *GATE).code == 0
    write({"a/oak.yaml": ksvc(namespace="lab", traffic=[])})
    assert run("check", *GATE).code == 1


@pytest.mark.parametrize(("key", "code"), [("ingressDomain", 1), ("shopDomain", 0)])
def test_a_values_file_with_routing_settings_is_not_checked(key, code):
    write({"oak.yaml": ksvc(), "platform/prod.yaml": f"ingress:\n  {key}: a.test\n"})
    commit()
    write({"platform/prod.yaml": f"ingress:\n  {key}: b.test\n"})
    assert run("check", *GATE).code == code

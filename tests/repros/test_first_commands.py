"""Vary the repros about a newcomer's first commands, and about which findings are listed."""

import json

import pytest

from ingressctl.core.model import External, Service
from ingressctl.providers.envoy import names
from tests.cli import cli_runner
from tests.cli.conftest import alone  # noqa: F401
from tests.cli.repository.files import write
from tests.repros.commands import run
from tests.repros.folders import REPROS

KNATIVE, STANDARD = "empty-render-lacks-cause", "set-lacks-full-key"
PORTS, RETRIES = "forwarded-port-called-refused", "retry-advice-never-clears"
LABEL, RUNTIME = "app-label-overwritten", "runtime-advice-does-not-work"
HOST = "-H Host:iris.ml.example.com"
POST = "explain http://iris.ml.example.com/ -X POST --setup kserve"
SET = "render --set inferenceservice-config.ingress"
CANARY = {"    model:": "    canaryTrafficPercent: 10\n    model:"}
PRIVATE = {"spec:": "  labels: {networking.kserve.io/visibility: cluster-local}\nspec:"}
SELECTOR, HEADLESS = "app-label-overwritten-b", "headless-wrong-port-answers"
FRACTION, FORMAT = "fraction-blamed-on-quotes", "huggingface-format-forced-to-v2"
TAGGER = "explain --setup kserve http://tagger-predictor.nlp.svc.cluster.local"
TWO_PORTS = {"8000}]": "8000, name: http}, {containerPort: 8080, name: admin}]"}
ONLY_V2 = {"[v1]": "[v2]", "autoSelect: false": "autoSelect: true", "      runtime: own-llm\n": ""}
STOPPED = {"spec:": "  annotations: {serving.kserve.io/stop: 'true'}\nspec:"}
BROKEN_ROUTE = """
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: shop, namespace: default}
spec: {hosts: [shop.test], http: [{rout: []}]}
"""
CASES = [
    (PORTS, {}, f"explain 10.0.0.1:31380 {HOST}", "iris-predictor-00001", "refused"),
    (PORTS, {}, f"explain http://[::1]:8081/ {HOST}", "gateway's port 80", "404"),
    (PORTS, {"number: 80,": "number: 90,"}, f"explain localhost:1 {HOST}", "port 90", "refused"),
    (PORTS, {}, f"explain localhost:80 {HOST}", "iris-predictor-00001", "forwarded to the"),
    (PORTS, {}, "explain localhost:8080", "Host: iris.ml.example.com", "refused"),
    (PORTS, {}, "explain iris.ml.example.com:8080", "refused", "forwarded to the"),
    (RETRIES, {"attempts: 0": "attempts: 5"}, POST, "up to 5 times", "up to 2"),
    (RETRIES, {"attempts: 0": "{}", "name: istio,": "name: istio-1-27,"}, POST, "00001", "IC3311"),
    (RETRIES, {"attempts: 0": "[unclosed"}, POST, "up to 2 times", "unexpected"),
    (RETRIES, {"istio-system": "ml"}, POST, "up to 2 times", "unexpected"),
    (KNATIVE, CANARY, "render", "applied by Knative's own route", "no route"),
    (KNATIVE, STOPPED, "render", "serving.kserve.io/stop stops it", "kind:"),
    (KNATIVE, {}, "render --assume observed", "--assume ready", "kind:"),
    (KNATIVE, {}, f"{SET}.disableIstioVirtualHost=true", "leaves the routes to Knative", "kind:"),
    (KNATIVE, {}, f"{SET}.ingressClassName=nginx", "Knative mode does not use", "error"),
    (KNATIVE, {}, f"{SET}.localGateway=", "ingress.localGateway is not set", "changes none"),
    (KNATIVE, {}, f"{SET}.ingressGateway=", "ingress.ingressGateway is not set", "changes none"),
    (STANDARD, {}, f"{SET}.ingressClassName=nginx", "ClassName: nginx", "changes none"),
    (STANDARD, {}, f"{SET}.disableIngressCreation=true", "disableIngressCreation is", "kind:"),
    (
        STANDARD,
        {},
        f"{SET}.kserveIngressGateway= --provider gateway_api",
        "kserveIngressGateway",
        "none of",
    ),
    (STANDARD, PRIVATE, "render", "it is cluster-local", "kind:"),
    (STANDARD, {}, "render --set config-domain.data.a.org=", "IC1310", "error"),
    (STANDARD, {}, "render --set urlscheme=https", "config.ingress.urlScheme", "kind:"),
    (STANDARD, {}, "render --set domain-template=a", "config-network.data.domain-", "kind:"),
    (LABEL, {"Standard": "Knative"}, "check", "IC3302", "IC3618"),
    (LABEL, {"app:": "team:"}, "check", "0 errors", "IC3618"),
    (LABEL, {"app:": "component:", "Standard": "Knative"}, "check", "IC3618", "0 warnings"),
    (SELECTOR, {"app: search": "component: search"}, "check", "the label component", "0 warnings"),
    (SELECTOR, {"app: search": "team: search"}, "check", "0 errors", "IC3618"),
    (HEADLESS, {}, f"{TAGGER}:8000/", "100 %", "IC3606"),
    (HEADLESS, {}, f"{TAGGER}:9000/", "info [IC3606]", "warning [IC3606]"),
    (HEADLESS, TWO_PORTS, f"{TAGGER}:8080/", "100 %", "IC3606"),
    (FRACTION, {"0.1": "'10'"}, "render", "whole number without quotes", "unit"),
    (FRACTION, {"0.1": "10%"}, "render", "whole number without a unit", "quote"),
    (FRACTION, {"0.1": "[10]"}, "render", "whole number", "quote"),
    (FRACTION, {"0.1": "true"}, "render", "whole number", "quote"),
    (FORMAT, ONLY_V2, "get isvc -o yaml", "RuntimeName: ", "IC3001"),
    (RUNTIME, {"mlflow": "unheard"}, "check", "install a runtime", "--assume"),
    (RUNTIME, {"mlflow": "sklearn\n        version: '9'"}, "check", "Format.version", "--assume"),
]


def read(name, file="input.yaml"):
    return (REPROS[name] / file).read_text()


@pytest.mark.parametrize(("folder", "edits", "command", "present", "absent"), CASES)
def test_variant(folder, edits, command, present, absent):
    result = run(folder, edits, command)
    assert present in result.out + result.err
    assert absent not in result.out + result.err


@pytest.mark.parametrize("setup", ["kserve", "rollouts", "beside", "routes", "ingressctl"])
@pytest.mark.parametrize("field", ["", "canaryTrafficPercent: 20"])
def test_a_rejected_revision_gets_no_traffic(setup, field):
    name = "rejected-revision-gets-traffic"
    edited = read(name).replace("iris/1", f"iris/2\n    {field}")
    edited = edited.replace("networking.knative.dev/visibility", "autoscaling.knative.dev/window")
    flags = ("--against", REPROS[name] / "deployed.yaml", "--setup", setup, "-o", "human")
    result = cli_runner.run("preview", "-f", "-", *flags, stdin=edited.encode())
    assert "IC3608" in result.err
    assert "00002" not in result.out
    assert "new pods" not in result.out


@pytest.mark.parametrize(
    "target", [Service("external", "a"), External("a"), External("a.b"), External("a", "b/c")]
)
def test_the_namespace_external_is_no_host(target):
    upstream = names.Upstream(target, 80, h2=False)
    assert names.parse_upstream(upstream.name) == upstream


@pytest.mark.parametrize(
    ("folder", "flags", "expected"),
    [
        ("vendor", (), ["IC1503"]),
        ("vendor", ("--show-all",), []),
        ("vendor", ("--root", "model.yaml"), []),
        ("apps", (), []),
        ("apps", ("--root", "model.yaml"), []),
    ],
)
def test_unused_samples_are_counted_and_their_copies_are_not(
    folder, flags, expected, tmp_path, monkeypatch
):
    monkeypatch.chdir(tmp_path)
    text = read("unrelated-duplicates-flood", "repo/third_party/mesh/samples/step-1.yaml")
    write({f"{folder}/{n}.yaml": text.replace("bookshop", f"shop{n % 2}") for n in range(6)})
    write({"model.yaml": read(KNATIVE), f"{folder}/route.yaml": BROKEN_ROUTE})
    output = cli_runner.run("check", "-f", ".", "-R", "--against", "none", *flags).out
    assert [word.strip("[]") for word in output.split() if word.startswith("[IC15")] == expected
    assert ("--root" in output) == bool(expected)


def test_a_model_among_samples_is_still_checked(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write({"examples/a.yaml": read(RUNTIME)})
    assert "error [IC3001]" in cli_runner.run("check", "-f", ".", "-R", "--against", "none").out


@pytest.mark.parametrize(
    ("flags", "expected"),
    [
        (("--against", "all.yaml"), {"demo", "other", "kserve"}),
        (("--against", "all.yaml", "-n", "demo"), {"demo", "kserve"}),
        (("--against", "none", "-f", "all.yaml", "-n", "demo"), {"demo", "other", "kserve"}),
    ],
)
def test_a_namespace_narrows_only_a_check_without_files(flags, expected, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    config = read("route-without-gateway-passes").replace("ingressDomain", "ingresDomain")
    models = (read(RUNTIME), read(RUNTIME).replace("demo", "other"))
    write({"all.yaml": "---\n".join((config, *models))})
    found = json.loads(cli_runner.run("check", *flags, "-o", "json").out)["findings"]
    assert {item["objects"][0]["namespace"] for item in found} == expected


def test_a_help_line_names_the_command_that_prints_its_page():
    command = run(KNATIVE, PRIVATE, "check --provider gateway_api").out.split("`")[1].split()
    assert command == ["ingressctl", "explain", "docs/gateways/index.md"]
    assert cli_runner.run(*command[1:]).out.startswith("# ")


def test_a_misspelled_page_gets_a_suggestion():
    result = cli_runner.run("explain", "docs/guide/tls.md#a")
    assert result.code == 2
    assert "`ingressctl explain docs/guides/tls.md`" in result.err


@pytest.mark.parametrize("command", ["describe iris", "wait isvc/iris --timeout 0"])
@pytest.mark.parametrize("is_latest", [True, False])
@pytest.mark.parametrize("has_pods", [True, False])
def test_a_failed_download_is_blamed_only_on_its_model(command, is_latest, has_pods, tmp_path):
    text = read("cause-is-an-earlier-models").replace("ingressctl.dev/", "example.org/")
    if is_latest:
        text = text.replace(
            "RevisionName: iris-predictor-00004", "RevisionName: iris-predictor-00003"
        )
    kept = (part for part in text.split("---\n") if has_pods or "\nkind: Pod\n" not in part)
    (dump := tmp_path / "dump.yaml").write_text("---\n".join(kept))
    result = cli_runner.run(*command.split(), "-n", "anever", "--against", dump)
    assert result.code != 2, result.err
    assert ("ModelLoadFailed" in result.out + result.err) == is_latest

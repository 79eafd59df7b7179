"""If `check` finds a broken or ignored setting, every command that shows its effect says so."""

import json

import pytest
import yaml

from ingressctl.api.annotations import mistakes, registry, upstream_keys
from ingressctl.finding_codes import codes
from tests import tiers
from tests.advice import situations
from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.cli.objects import MODEL, POD, build

ONLY_CHECK = {
    # They compare two states.
    *("IC3501", "IC3502", "IC3510", "IC7252", "IC7290", "IC7291", "IC7292"),
    *("IC7402", "IC7403", "IC8010"),
    # They need the routes or the trace of every URL. `explain` reports them on a request's path.
    *("IC3601", "IC7170"),
    # It is about the verdict of `check`.
    codes.VERDICT_DEPENDS_ON_SETUP,
    # It is the effect of another finding, or of a status.
    codes.SERVICE_NOT_READY,
}
"""The problems of a service or a ConfigMap that are not about one of its settings."""
NETWORK, KSERVE = "config-network.data", "inferenceservice-config"
BROKEN_TEMPLATE = f"{NETWORK}.domain-template={{{{.Name}}}}.{{{{.IngressDomain}}}}"


def build_service(fields=(), **metadata):
    spec = {"predictor": {**MODEL, **dict(fields)}}
    return inference_service(spec, name="oak", namespace="lab", **metadata)


def build_config(name, data):
    return {**build("v1", "ConfigMap", name, None, namespace="knative-serving"), "data": data}


def write_flags(folder, written, stored=()):
    flags = []
    for flag, objects in (("-f", written), ("--against", stored)):
        if objects:
            (path := folder / f"{flag.strip('-')}.yaml").write_text(yaml.safe_dump_all(objects))
            flags += (flag, path)
    return flags if stored else [*flags, "--against", "none"]


def run_queries(service, flags):
    """Return the result of each command, by its name."""
    name, namespace = service["metadata"]["name"], service["metadata"].get("namespace", "default")
    commands = (
        ("render",),
        ("get", "isvc"),
        ("describe", f"isvc/{name}", "-n", namespace),
        ("explain", f"http://{name}.{namespace}.example.com/"),
        ("graph", f"isvc/{name}", "-n", namespace),
    )
    return {words[0]: run(*words, *flags) for words in commands}


def list_silent(results, code):
    return [name for name, result in results.items() if f"[{code}]" not in result.out + result.err]


@pytest.mark.parametrize("situation", tiers.sample(situations.list_examples(), 12), ids=str)
def test_the_examples_of_the_findings(situation, tmp_path):
    inputs = situation.load()
    services = (
        [obj for obj in inputs.written if obj["kind"] == "InferenceService"] if inputs else []
    )
    if len(services) != 1 or {"--setup", "--prune"} & {*inputs.flags}:  # render has no set-up
        return
    flags = (*write_flags(tmp_path, inputs.written, inputs.stored), *inputs.flags)
    checked = run("check", *flags, "-o", "json")
    report = json.loads(checked.out or "{}")
    expected = {
        finding["code"]
        for finding in report.get("findings") or report.get("introduced") or ()
        if finding["level"] != "info" and finding["code"] not in ONLY_CHECK
        if finding["objects"][0]["kind"] in ("InferenceService", "ConfigMap")
    }
    results = run_queries(services[0], flags) if expected else {}
    assert {code: list_silent(results, code) for code in expected} == {
        code: [] for code in expected
    }


@pytest.mark.parametrize(
    ("service", "setting", "code"),
    [
        (build_service(), BROKEN_TEMPLATE, "IC1102"),
        (build_service(), BROKEN_TEMPLATE, "IC2070"),
        (build_service(), f"{NETWORK}.tag-template={{{{.Tga}}}}", "IC1102"),
        (build_service(), "config-autoscaler.data.stable-window=soon", "IC1102"),
        (build_service(), f"{KSERVE}.ingress.domainTemplate={{{{.Name}}}}.a.org", "IC1310"),
        (build_service(), f"{KSERVE}.ingress.ingressDomain=a.org", "IC1310"),
        (build_service({"timeout": 9000}), f"{NETWORK}.http-protocol=Enabled", "IC3210"),
        (build_service(labels={"serving.kserve.io/stop": "true"}), f"{NETWORK}.a=b", "IC1160"),
    ],
)
def test_each_command_reports_a_setting_once(service, setting, code, tmp_path):
    flags = (*write_flags(tmp_path, [service]), "--set", setting)
    results = run_queries(service, flags) | {
        name: run(name, *flags) for name in ("check", "preview")
    }
    counts = {name: (done.out + done.err).count(f"[{code}]") for name, done in results.items()}
    assert counts == dict.fromkeys(results, 1)


@pytest.mark.parametrize("words", ["render", "render --compare istio,gateway_api", "get isvc"])
def test_a_service_without_a_route_fails_in_both_modes(words, tmp_path):
    flags = (*words.split(), *write_flags(tmp_path, [build_service()]), "--set")
    standard = (f"{KSERVE}.deploy.defaultDeploymentMode=Standard", "--set")
    assert run(*flags, BROKEN_TEMPLATE).code == 2
    assert run(*flags, *standard, f"{KSERVE}.ingress.domainTemplate={{{{.Nam}}}}").code == 2


def test_describe_names_the_template_as_the_cause(tmp_path):
    flags = (*write_flags(tmp_path, [build_service()]), "--set", BROKEN_TEMPLATE)
    assert "IC2070" in run("describe", "oak", *flags).out.splitlines()[0]


def test_a_broken_setting_of_the_baseline_is_reported_but_fails_nothing(tmp_path):
    service, config = build_service(), build_config("config-autoscaler", {"stable-window": "soon"})
    results = run_queries(service, write_flags(tmp_path, [service], [config]))
    results["no input"] = run("get", "isvc", *write_flags(tmp_path, [], [config, service]))
    assert not list_silent(results, "IC1102")
    assert {result.code for result in results.values()} == {0}


def test_describe_leaves_out_the_settings_of_other_services(tmp_path):
    other = build_service({"timeout": 9000})
    other["metadata"]["name"] = "elm"
    done = run("describe", "oak", *write_flags(tmp_path, [build_service(), other]))
    assert "IC3210" not in done.out + done.err


def list_help(obj):
    stdin = yaml.safe_dump(obj).encode()
    report = json.loads(run("check", "-f", "-", "--against", "none", "-o", "json", stdin=stdin).out)
    return {item["path"]: item["help"] for item in report["findings"] if item["path"]}


def test_each_annotation_among_the_labels_is_reported():
    for key in {*upstream_keys.KEYS, *registry.BY_KEY} - {"serving.kserve.io/inferenceservice"}:
        found = mistakes.find(build_service(labels={key: "true"}))
        assert [mistake.path for mistake in found] == [f'metadata.labels["{key}"]']


@pytest.mark.parametrize(
    ("obj", "expected"),
    [
        (
            build_service({"labels": {"autoscaling.knative.dev/target": "5"}}),
            ["move it to spec.predictor.annotations"],
        ),
        (
            build_service(annotations={"istio.io/dataplane-mode": "ambient"}),
            ["move it to metadata.labels"],
        ),
        (
            build_service(labels={"serving.kserve.io/sotp": "true"}),
            ["did you mean serving.kserve.io/stop, in metadata.annotations?"],
        ),
        (
            build_service(
                labels={"serving.kserve.io/stop": "false"},
                annotations={"serving.kserve.io/stop": "false"},
            ),
            [],
        ),
        (
            build(
                "serving.knative.dev/v1",
                "Service",
                "oak",
                {"template": {"spec": POD}},
                labels={"serving.knative.dev/rollout-duration": "60s"},
            ),
            ["move it to metadata.annotations"],
        ),
    ],
)
def test_the_help_names_the_right_field(obj, expected):
    assert list(list_help(obj).values()) == expected

"""How the commands report authentication, and that none of them prints a key."""

import base64
import json
from dataclasses import replace

import pytest

from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import route_record
from ingressctl.plan.simulate import engine
from tests import tiers
from tests.access import builders
from tests.access.builders import KEYS
from tests.cli.cli_runner import run
from tests.cli.manifests import write

URL = "http://iris-team-a.example.com/v1"
FLAGS = ("--provider", "envoy", "--write", "routes,workloads", "--assume", "ready")
ENABLE_AUTH = {"security.opendatahub.io/enable-auth": "true"}


@pytest.fixture
def invoke(tmp_path):
    def invoke(command, *manifests, against="none"):
        write(tmp_path / "input.yaml", *builders.configure(), *manifests)
        result = run(*command, "-f", tmp_path / "input.yaml", "--against", against, *FLAGS)
        assert "key-of-" not in result.out + result.err
        assert base64.b64encode(b"key-of-alice").decode() not in result.out + result.err
        return result

    return invoke


@pytest.mark.parametrize(
    ("mode", "url"),
    tiers.sample(
        [
            ("Standard", URL),
            ("Knative", "http://iris.team-a.example.com/"),
            ("Knative", "http://iris-predictor.team-a.example.com/"),
        ]
    ),
)
def test_explain_shows_the_denial_or_the_client(invoke, mode, url):
    inside = {"ingressctl.dev/protect-in-cluster": "true"}
    manifests = (builders.service(annotations=KEYS | inside, mode=mode), builders.secret())
    assert "returns  401: no credentials" in invoke(("explain", url), *manifests).out
    wrong = invoke(("explain", url, "-H", "x-api-key: key-of-eve", "-o", "json"), *manifests)
    assert json.loads(wrong.out)["attempts"][0]["status"] == 401
    valid = ("explain", url, "-H", "Authorization: Bearer key-of-alice")
    text = invoke(valid, *manifests).out
    assert "client   alice" in text
    assert "401" not in text
    attempt = json.loads(invoke((*valid, "-o", "json"), *manifests).out)["attempts"][0]
    assert attempt["backends"][0]["headers"]["x-ingressctl-client"] == "alice"
    assert "not verified: Secret keys is not in the input" in invoke(valid, manifests[0]).out


def test_explain_names_a_wrong_scheme_instead_of_blaming_the_key(invoke):
    command = ("explain", URL, "-H", "Authorization: bearer key-of-alice")
    assert "401: write Bearer once" in invoke(command, builders.service(), builders.secret()).out


def test_a_misspelled_access_annotation_is_not_reported_as_ignored(invoke):
    result = invoke(("check",), builders.service(annotations={"ingressctl.dev/api-key": "keys"}))
    assert "did you mean ingressctl.dev/api-keys?" in result.out + result.err
    assert "is ignored" not in result.out + result.err


def test_explain_runs_a_graph_only_for_an_accepted_client(invoke):
    command = ("explain", "http://chain-team-a.example.com/", "-d", "{}", "--trace", "-o", "json")
    manifests = (builders.graph("chain"), builders.secret())
    denied = invoke(command, *manifests)
    assert "walks" not in json.loads(denied.out)
    assert "has no InferenceGraph" not in denied.err
    accepted = invoke((*command, "-H", "Authorization: Bearer key-of-bob"), *manifests)
    assert json.loads(accepted.out)["walks"]


def test_explain_and_get_routes_use_the_routes_that_a_live_service_has_recorded(api, tmp_path):
    service = builders.service()
    world = Snapshot.of([*builders.configure(), service])
    steps = engine.run(
        world, replace(builders.EVERYTHING, provider="envoy"), now=builders.NOW
    ).steps
    routes = tuple(route for step in steps for route in step.output.routes)
    status = route_record.with_text({}, route_record.build_update(service, routes))
    api.manifests += [*builders.configure(), builders.secret(), {**service, "status": status}]
    cluster = ("--kubeconfig", api.kubeconfig(tmp_path / "config"), *FLAGS)
    assert "client   bob" in run("explain", URL, "-H", "x-api-key: key-of-bob", *cluster).out
    assert "iris-team-a.example.com" in run("get", "routes", "-A", *cluster).out

    private = builders.service(labels={"networking.kserve.io/visibility": "cluster-local"})
    changed = ("-f", write(tmp_path / "iris.yaml", private), *cluster)
    assert "iris-team-a.example.com" not in run("get", "routes", "-A", *changed).out


def test_explain_reads_the_secret_from_a_cluster(api, tmp_path):
    api.manifests += [*builders.configure(), builders.secret()]
    write(tmp_path / "iris.yaml", builders.service())
    cluster = ("-f", tmp_path / "iris.yaml", "--kubeconfig", api.kubeconfig(tmp_path / "config"))
    result = run("explain", URL, "-H", "x-api-key: key-of-bob", *cluster, *FLAGS)
    assert "client   bob" in result.out


def test_a_secret_that_only_the_stored_object_names_is_read(api, tmp_path):
    stored, written = builders.service(), builders.service(annotations={})
    last_applied = {"kubectl.kubernetes.io/last-applied-configuration": json.dumps(written)}
    stored["metadata"]["annotations"] |= last_applied
    stored["metadata"]["uid"] = "iris"
    other = builders.service(annotations={"ingressctl.dev/api-keys": "other"})
    other["metadata"]["name"] = "other"
    api.manifests += [*builders.configure(), builders.secret(), stored, other]
    write(tmp_path / "iris.yaml", written)
    cluster = ("-f", tmp_path / "iris.yaml", "--kubeconfig", api.kubeconfig(tmp_path / "config"))
    result = run("explain", URL, "-H", "x-api-key: key-of-bob", *cluster, *FLAGS)
    assert "client   bob" in result.out


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_preview_warns_when_a_url_loses_its_authentication(invoke, tmp_path, mode):
    base = tmp_path / "base"
    write(base / "all.yaml", *builders.configure(), builders.service(mode=mode), builders.secret())
    command = ("preview", "-o", "traffic")
    opened = invoke(command, builders.service(annotations={}, mode=mode), against=base)
    assert "Loses authentication" in opened.out
    assert "IC8010" in opened.err
    changed = invoke(command, builders.service(annotations=builders.jwt(), mode=mode), against=base)
    assert "API key -> JWT" in changed.out
    assert "IC8010" not in changed.err


def test_preview_suggests_a_request_for_a_protected_service(invoke):
    assert "POST http://iris-team-a.example.com/" in invoke(("preview",), builders.service()).out


def test_the_route_map_marks_protected_hosts(invoke):
    page = invoke(("preview", "-o", "html"), builders.service(), builders.secret())
    assert "protected: API key" in page.out


@pytest.mark.parametrize("command", [("render",), ("preview",), ("check",), ("up", "--dump")])
def test_keys_are_not_printed(tmp_path, command):
    write(tmp_path / "input.yaml", *builders.configure(), builders.service(), builders.secret())
    flags = () if "up" in command else ("--against", "none", *FLAGS)
    result = run(*command, "-f", tmp_path / "input.yaml", *flags)
    assert result.code in (0, 1), result.err
    assert "key-of-" not in result.out + result.err
    assert "up" not in command or '"client": "alice"' in result.out or "client: alice" in result.out


def test_enable_auth_is_an_error_unless_the_service_is_protected(invoke, tmp_path):
    ignored = invoke(("check",), builders.service(annotations=ENABLE_AUTH))
    assert (ignored.code, "enable-auth has no effect" in ignored.out) == (1, True)
    offline = ("check", "-f", tmp_path / "input.yaml", "--against", "none", "--setup")
    assert "IC8006" in run(*offline, "beside").out
    assert "IC8006" not in run(*offline, "beside", "--config-namespace", "opendatahub").out
    protected = invoke(("check",), builders.service(annotations=ENABLE_AUTH | KEYS))
    assert (protected.code, "IC8006" in protected.out) == (0, False)


@pytest.mark.parametrize(
    ("code", "manifest"),
    tiers.sample(
        [
            ("IC6010", builders.graph("chain", {}, step={"serviceName": "iris"})),
            (
                "IC6010",
                builders.graph("chain", {}, step={"serviceUrl": "http://iris-predictor.team-a"}),
            ),
            ("IC8009", builders.service("b", KEYS | {"ingressctl.dev/protect-in-cluster": "true"})),
            ("IC8011", builders.service("b", {}, predictor=builders.POD | {"annotations": KEYS})),
        ],
        2,
    ),
)
def test_check_reports_ways_around_the_policy(invoke, code, manifest):
    assert code in invoke(("check",), builders.service(), manifest).out
    assert code not in invoke(("check",), builders.service(), builders.graph("chain")).out

"""What the commands say about `pathTemplate` on Gateway API, with KServe alone."""

import pytest

from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.installation import kserve_release
from tests.cli.cli_runner import run
from tests.predictions.releases import config, kserve_deployment, service, simulate, stored, write

GATEWAY = {"enableGatewayApi": True, "kserveIngressGateway": "kserve/edge"}
PATHS = config(pathTemplate="/{{ .Namespace }}/{{ .Name }}", **GATEWAY)


def name(text):
    obj = service()
    return {**obj, "metadata": {**obj["metadata"], "name": text}}


@pytest.fixture
def predict(tmp_path):
    def predict(release, objects, *args, base=None):
        against = write(tmp_path / "base.json", base) if base else "none"
        flags = ("--kserve-release", release) if release else ()
        files = ("-f", write(tmp_path / "input.json", objects), "--against", against)
        result = run(*args, *files, "--setup", "kserve", *flags)
        return " ".join((result.out + result.err).split())

    return predict


def test_up_to_0_21_the_paths_fail_and_the_services_conflict(predict):
    output = predict("0.21", [PATHS, name("elm"), name("oak")], "check")
    assert "[IC4302]" in output
    assert "[IC2201]" in output
    assert "upgrade KServe to 0.22" in output
    assert "change the host or match" not in output


def test_from_0_22_they_do_not(predict):
    output = predict("0.22", [PATHS, name("elm"), name("oak")], "check")
    assert "IC4302" not in output
    assert "IC2201" not in output


@pytest.mark.parametrize(("release", "winner"), [("0.21", "elm"), ("0.22", "oak")])
def test_explain_follows_the_catch_all_of_another_service(predict, release, winner):
    url = "http://example.com/a/oak/v1/models/oak:predict"
    output = predict(release, [PATHS, name("elm"), name("oak")], "explain", url)
    assert f"100 % {winner}-predictor" in output


def test_0_22_rejects_the_root_path(predict):
    output = predict("0.22", [config(pathTemplate="/", **GATEWAY), service()], "check")
    assert "a path other than /" in output


def test_the_upgrade_shows_the_new_route(predict):
    before, after = ([PATHS, service(), kserve_deployment(tag)] for tag in ("0.21.0", "0.22.0"))
    output = predict("", after, "preview", base=before)
    assert "m-path" in output


@pytest.mark.parametrize(
    ("release", "is_controlled", "code"),
    [("0.21", True, "IC7454"), ("0.22", True, "IC5101"), ("0.22", False, "IC7454")],
)
def test_0_22_spares_the_route_of_another_controller(predict, release, is_controlled, code):
    owner = {"apiVersion": "v1", "kind": "ConfigMap", "name": "x", "uid": "x", "controller": True}
    metadata = {"name": "m", "namespace": "a", "uid": "r"}
    route = {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": metadata | {"ownerReferences": [owner] if is_controlled else []},
        "spec": {"hostnames": ["x.test"], "parentRefs": [{"name": "edge", "namespace": "kserve"}]},
    }
    assert f"[{code}]" in predict(release, [service()], "check", base=[PATHS, route])


def test_a_stored_path_route_reveals_the_release():
    objects = simulate("0.22", PATHS, stored(service())).values()
    assert kserve_release.infer(Snapshot.of(objects)).version == "0.22"


def test_paths_that_cannot_work_fail_the_setting_but_not_each_new_service(predict):
    first = predict("0.21", [PATHS, name("elm")], "check")
    assert "caused by IC4302" in first
    added = predict("0.21", [PATHS, name("elm"), name("oak")], "check", base=[PATHS, name("elm")])
    assert "info [IC4302]" in added

"""Knative's release decides what is refused, and whether an upgrade is checked."""

import pytest

from tests.cli.cli_runner import run
from tests.cli.repository.files import ALL, commit, ksvc, obj, write
from tests.cli.repository.knative_releases import controller

GATE = ("check", *ALL, "--against", "git:HEAD", "--prune", "--setup", "kserve")
OFFLINE = (*ALL, "--against", "none", "--setup", "kserve")
DIRECT = "domainmapping-direct-route-traffic"


def app(annotations=None, **container):
    service = ksvc(namespace="lab")
    template = service["spec"]["template"]
    template["metadata"] = {"annotations": annotations or {}}
    template["spec"]["containers"][0].update(container)
    return service


def run_for_output(*args):
    result = run(*args)
    return result.code, result.out + result.err


@pytest.mark.parametrize(
    ("old", "new", "is_checked"),
    [
        (controller("1.21.1"), controller("1.24.2"), True),
        (controller("1.24.2"), controller("1.24.9"), True),
        (controller("1.24.2"), controller("1.99.0"), False),
        (controller("1.13.1"), controller("1.12.0"), False),
        (controller("1.24.2"), controller("1.24.2", image="other"), False),
        (controller("1.99.0"), controller("1.99.0", registry="mirror.example.com"), True),
    ],
)
def test_an_upgrade_is_checked_if_its_release_is_known(old, new, is_checked):
    write({"knative.yaml": old, "oak.yaml": app()})
    commit()
    write({"knative.yaml": new})
    code, output = run_for_output(*GATE)
    assert (code == 0, "it installs Knative Serving" not in output) == (is_checked, is_checked)


def test_running_an_unknown_release_blocks_no_other_edit():
    write({"knative.yaml": controller("1.99.0"), "oak.yaml": app(warmth=1)})
    commit()
    write({"oak.yaml": app(image="example.com/oak:2", warmth=1)})
    assert run(*GATE).code == 0


@pytest.mark.parametrize(
    ("service", "field"),
    [
        (app({"serving.knative.dev/progress-deadline": "0s"}), "progress-deadline"),
        (app({"autoscaling.knative.dev/target": "Inf"}), "target"),
        (app({"autoscaling.knative.dev/panicWindowPercentage": "NaN"}), "panicWindowPercentage"),
        (app(startupProbe={"periodSeconds": 1}), "startupProbe"),
    ],
)
@pytest.mark.parametrize(("version", "is_refused"), [("1.22.1", False), ("1.24.2", True)])
def test_a_later_rule_refuses_only_on_a_release_that_has_it(service, field, version, is_refused):
    write({"knative.yaml": controller(version), "oak.yaml": service})
    code, output = run_for_output("check", *OFFLINE)
    assert field in output
    assert (code != 0, "and later refuse" not in output) == (is_refused, is_refused)


@pytest.mark.parametrize(("version", "is_direct"), [("1.23.2", False), ("1.24.2", True)])
def test_a_flag_needs_the_release_that_added_it(version, is_direct):
    flags = obj("v1", "ConfigMap", "config-features", "knative-serving", data={DIRECT: "enabled"})
    target = {"apiVersion": "serving.knative.dev/v1", "kind": "Service", "name": "oak"}
    api = "serving.knative.dev/v1beta1"
    mapping = obj(api, "DomainMapping", "oak.example.org", "lab", spec={"ref": target})
    write({"knative.yaml": controller(version), "flags.yaml": flags})
    write({"oak.yaml": app(), "mapping.yaml": mapping})
    _, trace = run_for_output("explain", "http://oak.example.org/", *OFFLINE)
    assert "oak-00001" in trace
    assert ("knative-local-gateway" not in trace) == is_direct
    _, findings = run_for_output("check", *OFFLINE)
    assert (f"does not have the flag {DIRECT}" not in findings) == is_direct


def test_an_edit_of_an_annotation_that_no_release_declares_is_not_checked():
    write({"oak.yaml": app()})
    commit()
    write({"oak.yaml": app({"serving.knative.dev/shadow-traffic": "on"})})
    assert "IC1701" in run(*GATE).out

"""`check` and `preview` predict the verdict of Knative's webhook on manifests."""

import copy

import pytest
import yaml

from ingressctl.reconcile.admission import registration
from ingressctl.sources import registry
from ingressctl.sources.knative.admission import offline
from tests.cli.cli_runner import run
from tests.cli.knative_manifests import build, config, review, service

POD = "spec.template.spec"
APP = f"{POD}.containers[0]"


def rejected_paths(obj, *others, old=None):
    return [finding.path for finding in review(obj, *others, old=old).rejections]


def store(obj):
    stored = copy.deepcopy(review(obj).stored)
    stored["metadata"] |= {"uid": "1", "annotations": {"serving.knative.dev/creator": "admin"}}
    return stored


@pytest.fixture
def write(tmp_path):
    def write_file(*objects):
        path = tmp_path / "web.yaml"
        path.write_text(yaml.safe_dump_all(objects, sort_keys=False))
        return path

    return write_file


@pytest.mark.parametrize("command", ["check", "preview"])
def test_an_error_names_the_file_line_field_and_remedy(write, command):
    path = write(service({"ports": [{"containerPort": 8012}]}))
    line = path.read_text().splitlines().index("        - containerPort: 8012") + 1
    done = run(command, "-f", str(path), "--against", "none")
    output = done.out + done.err
    assert done.code != 0
    assert f"web.yaml:{line}" in output
    assert f"{APP}.ports[0].containerPort" in output
    assert "use another port" in output


@pytest.mark.parametrize(
    ("obj", "path"),
    [
        (service({"image": "Shop/Web"}), f"{APP}.image"),
        (service({"env": [{"name": "PORT", "value": "1"}]}), f"{APP}.env[0].name"),
        (service({"ports": [{"name": "grpc", "containerPort": 81}]}), f"{APP}.ports[0].name"),
        (
            service({"readinessProbe": {"timeoutSeconds": 2}}),
            f"{APP}.readinessProbe.timeoutSeconds",
        ),
        (service({"securityContext": {"privileged": True}}), f"{APP}.securityContext.privileged"),
        (
            service({"volumeMounts": [{"name": "a", "mountPath": "/a"}]}),
            f"{APP}.volumeMounts[0].name",
        ),
        (service({"env": "PORT"}), f"{APP}.env"),
        (service(volumes=[{"name": "a", "emptyDir": {}}]), f"{POD}.volumes[0].name"),
        (service(timeoutSecond=5), f"{POD}.timeoutSecond"),
        (service(template={"name": "other-1"}), "spec.template.metadata.name"),
        (
            service(template={"annotations": {"autoscaling.knative.dev/min-scale": "few"}}),
            'spec.template.metadata.annotations["autoscaling.knative.dev/min-scale"]',
        ),
        (build("Service", spec={"traffic": [{"percent": 60}]}), "spec.traffic"),
        (build("Route", spec={"traffic": [{"percent": 100}]}), "spec.traffic[0]"),
        (build("Configuration"), f"{POD}.containers"),
        (build("Revision"), "spec.containers"),
        (
            build("DomainMapping", "a.example.com", {"ref": {"kind": "Service", "name": "web"}}),
            "spec.ref.apiVersion",
        ),
    ],
)
def test_invalid_fields_are_rejected(obj, path):
    assert rejected_paths(obj) == [path]


@pytest.mark.parametrize(
    ("obj", "name", "permissive"),
    [
        (
            service(nodeSelector={"gpu": "yes"}),
            "config-features",
            {"kubernetes.podspec-nodeselector": "Enabled"},
        ),
        (service(timeoutSeconds=900), "config-defaults", {"max-revision-timeout-seconds": "900"}),
        (
            service(template={"annotations": {"autoscaling.knative.dev/initial-scale": "0"}}),
            "config-autoscaler",
            {"allow-zero-initial-scale": "true"},
        ),
    ],
)
def test_only_a_config_map_in_the_input_imposes_limits(obj, name, permissive):
    assert rejected_paths(obj) == []
    assert rejected_paths(obj, config(name, permissive)) == []
    assert len(rejected_paths(obj, config(name, {}))) == 1


def test_a_stored_object_is_validated_only_when_it_changes():
    old, strict = store(service(nodeSelector={"gpu": "yes"})), config("config-features", {})
    assert rejected_paths(old, strict, old=old) == []
    changed = service(nodeSelector={"gpu": "no"})
    assert rejected_paths(changed, strict, old=old) == [f"{POD}.nodeSelector"]


def test_a_named_revision_can_be_applied_again_but_not_changed():
    manifest = service({"resources": {"limits": {"cpu": 0.5}}}, {"name": "web-1"})
    old = store(service({"resources": {"limits": {"cpu": "500m"}}}, {"name": "web-1"}))
    assert rejected_paths(manifest, old=old) == []
    changed = service({"image": "web:2"}, {"name": "web-1"})
    assert rejected_paths(changed, old=old) == ["spec.template.metadata.name"]


def test_defaults_come_from_config_defaults_and_leave_the_input_unchanged():
    data = {"revision-cpu-request": "250m", "container-name-template": "{{.Name}}"}
    manifest = service()
    stored = review(manifest, config("config-defaults", data)).stored
    container = stored["spec"]["template"]["spec"]["containers"][0]
    assert (container["name"], container["resources"]) == ("web", {"requests": {"cpu": "250m"}})
    assert manifest == service()


@pytest.mark.parametrize(
    ("name", "key", "value"),
    [
        ("config-defaults", "revision-timeout-seconds", "601"),
        ("config-autoscaler", "stable-window", "soon"),
        ("config-network", "domain-template", "{{.Domain}}/{{.Name}}"),
    ],
)
def test_an_invalid_config_map_is_reported(write, name, key, value):
    done = run("check", "-f", str(write(config(name, {key: value}))), "--against", "none")
    assert f"fix key {key} of ConfigMap knative-serving/{name}" in done.out


def test_a_route_to_a_failed_revision_is_reported(write):
    failed = build("Revision", "web-1", uid="1")
    failed["status"] = {"conditions": [{"type": "Ready", "status": "False"}]}
    route = build("Route", spec={"traffic": [{"revisionName": "web-1", "percent": 100}]})
    path = write(build("Configuration", uid="2"), failed, route)
    output = run("check", "-f", str(path), "--against", "none").out
    assert "IC2508" in output
    assert 'Revision "web-1" failed to become ready' in output


def test_the_webhook_does_not_intercept_knative_kinds():
    assert not set(offline.KINDS) & set(registration.list_admitted_kinds(registry.SOURCES))

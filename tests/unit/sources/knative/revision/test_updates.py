"""Which changes restart a Revision's pods, and what an update preserves."""

import pytest

from ingressctl.api.knative import deployment_config
from ingressctl.extensions.serving.resources import DEPLOYMENT, POD_AUTOSCALER, REVISION
from ingressctl.sources.knative.revision.deployment import INPUTS_LABEL
from tests.unit.sources.knative.revision.cluster import WORKLOAD, Cluster, build_spec, deploy

MIN_SCALE = "autoscaling.knative.dev/min-scale"
CLASS = "autoscaling.knative.dev/class"
RESTARTED = {"kubectl.kubernetes.io/restartedAt": "noon"}


def take_over():
    """Return a cluster whose Deployment an older Knative rendered, and that template."""
    cluster = deploy()
    containers = [
        {"name": "model", "image": "dev.local/iris@sha256:1"},
        {"name": "queue-proxy", "image": "queue:old", "env": [{"name": "METRICS_DOMAIN"}]},
    ]
    pod = {"containers": containers, "affinity": None}
    spec = {"replicas": 7, "template": {"metadata": {"annotations": RESTARTED}, "spec": pod}}
    cluster.apply(DEPLOYMENT, WORKLOAD, metadata={"labels": {INPUTS_LABEL: None}}, spec=spec)
    assert cluster.template["spec"]["containers"] == containers
    return cluster, cluster.template


def test_unrelated_changes_keep_a_template_of_another_version():
    cluster, template = take_over()
    cluster.configure("deployment", {"progress-deadline": "20m", "_example": "new"})
    cluster.configure("logging", {"loglevel.controller": "debug"})
    cluster.apply(
        REVISION, metadata={"annotations": {MIN_SCALE: "2", "serving.knative.dev/no-gc": "true"}}
    )
    assert cluster.template == template
    assert cluster.get(DEPLOYMENT, WORKLOAD)["spec"]["progressDeadlineSeconds"] == 1200


def test_a_new_default_restarts_nothing(monkeypatch):
    cluster = deploy()
    template = cluster.template
    monkeypatch.setattr(deployment_config, "DEFAULT_IMAGE", "queue:next")
    cluster.apply(REVISION)
    assert cluster.template == template


def test_a_chart_that_stops_setting_its_former_image_restarts_nothing():
    cluster = deploy()
    cluster.configure("deployment", {"queue-sidecar-image": deployment_config.FORMER_CHART_IMAGE})
    template = cluster.template
    cluster.configure("deployment", {"queue-sidecar-image": None})
    cluster.apply(REVISION)
    assert cluster.template == template
    assert deploy().sidecar["image"] == deployment_config.DEFAULT_IMAGE
    cluster.configure("deployment", {"queue-sidecar-image": deployment_config.DEFAULT_IMAGE})
    assert cluster.sidecar["image"] == deployment_config.DEFAULT_IMAGE


def test_a_rollback_that_sets_the_former_image_again_finds_the_same_hash():
    cluster = deploy()
    deployment = cluster.get(DEPLOYMENT, WORKLOAD)
    cluster.configure("deployment", {"queue-sidecar-image": deployment_config.FORMER_CHART_IMAGE})
    assert cluster.get(DEPLOYMENT, WORKLOAD) == deployment


def test_the_hash_of_the_inputs_never_changes():
    cluster = deploy({"team": "ml"})
    cluster.configure("deployment", {"queueSidecarImage": "queue:1"})
    assert (
        cluster.get(DEPLOYMENT, WORKLOAD)["metadata"]["labels"][INPUTS_LABEL] == "38af755817eaab5c"
    )


def test_a_new_sidecar_image_rolls_out_with_the_same_replicas_and_digest():
    cluster, _ = take_over()
    cluster.apply(REVISION, status={"containerStatuses": None})
    cluster.configure("deployment", {"queue-sidecar-image": "queue:new"})
    images = [container["image"] for container in cluster.template["spec"]["containers"]]
    assert images == ["dev.local/iris@sha256:1", "queue:new"]
    assert cluster.get(DEPLOYMENT, WORKLOAD)["spec"]["replicas"] == 7
    assert RESTARTED.items() <= cluster.template["metadata"]["annotations"].items()


def test_a_sidecar_image_that_changed_before_the_take_over_rolls_out():
    cluster = deploy()
    cluster.configure("deployment", {"queue-sidecar-image": "queue:new"})
    old = {"spec": {"containers": [{"name": "queue-proxy", "image": "queue:old"}]}}
    cluster.apply(
        DEPLOYMENT, WORKLOAD, metadata={"labels": {INPUTS_LABEL: None}}, spec={"template": old}
    )
    assert cluster.sidecar["image"] == "queue:new"


def test_removing_a_setting_rolls_out():
    cluster = deploy()
    cluster.configure("deployment", {"queue-sidecar-memory-limit": "1Gi"})
    assert cluster.sidecar["resources"]["limits"] == {"memory": "1Gi"}
    cluster.configure("deployment", {"queue-sidecar-memory-limit": None})
    assert "limits" not in cluster.sidecar["resources"]


def test_autoscaling_annotations_follow_the_revision_but_the_class_stays():
    cluster = deploy({MIN_SCALE: "2", "autoscaling.knative.dev/initialScale": "3"})
    assert cluster.get(DEPLOYMENT, WORKLOAD)["spec"]["replicas"] == 3
    cluster.configure("autoscaler", {"pod-autoscaler-class": "hpa.autoscaling.knative.dev"})
    cluster.apply(REVISION, metadata={"annotations": None})
    annotations = cluster.get(POD_AUTOSCALER)["metadata"]["annotations"]
    assert annotations == {CLASS: "kpa.autoscaling.knative.dev"}


@pytest.mark.parametrize(
    ("name", "key", "value"),
    [
        ("deployment", "progress-deadline", "1.5s"),
        ("deployment", "digest-resolution-timeout", "0s"),
        ("deployment", "queue-sidecar-cpu-limit", "fast"),
        ("deployment", "runtime-class-name", "[kata]"),
        ("deployment", "default-affinity-type", "near"),
        ("logging", "loglevel.queueproxy", "loud"),
        ("observability", "tracing-protocol", "grpc"),
        ("observability", "tracing-sampling-rate", "2"),
        ("network", "system-internal-tls", "Enabled"),
    ],
)
def test_an_invalid_setting_is_reported_and_changes_nothing(name, key, value):
    cluster, empty = deploy(), Cluster()
    deployment = cluster.get(DEPLOYMENT, WORKLOAD)
    cluster.configure(name, {key: value})
    status, _, message = cluster.get_condition("ConfigurationValid")
    assert status == "False"
    assert f"config-{name}" in message
    assert key in message
    assert cluster.get(DEPLOYMENT, WORKLOAD) == deployment

    empty.configure(name, {key: value})
    empty.apply(REVISION, spec=build_spec())
    assert empty.get_condition("Ready") == ("False", "InvalidConfiguration", message)
    empty.configure(name, {key: None})
    assert empty.get_condition("Ready") == ("Unknown", "Deploying", "")


def test_a_deployment_of_another_owner_is_left_alone():
    cluster = Cluster()
    cluster.apply(DEPLOYMENT, WORKLOAD, spec={"replicas": 2})
    cluster.apply(REVISION, spec=build_spec())
    assert cluster.get_condition("Ready")[:2] == ("False", "NotOwned")
    assert cluster.get(DEPLOYMENT, WORKLOAD)["spec"] == {"replicas": 2}
    assert cluster.get(POD_AUTOSCALER) is None

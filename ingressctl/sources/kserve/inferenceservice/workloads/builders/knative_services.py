"""Build a component's Knative Service."""

from typing import Any

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.knative import autoscaling
from ingressctl.api.kserve.inferenceservices import CLUSTER_LOCAL, KNATIVE_VISIBILITY, Component
from ingressctl.api.refs import Raw
from ingressctl.sources.kserve.common import metadata
from ingressctl.sources.kserve.common.configuration import KServeConfig
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.inferenceservice.workloads.builders.knative_traffic import Target

API_VERSION = "serving.knative.dev/v1"
SERVICE_ANNOTATIONS = (
    "serving.knative.dev/rollout-duration",
    "serving.knative.openshift.io/enablePassthrough",
)
"""Annotations that belong on the Service. Knative ignores them on the template."""

AUTOSCALING = "autoscaling.knative.dev/"
DEFAULT_CLASS = "kpa.autoscaling.knative.dev"


def build_service(
    workload: Workload,
    typed: Component,
    table: list[Target],
    *,
    config: KServeConfig,
    private: bool,
) -> Raw:
    """Return the Knative Service. `private` adds Knative's cluster-local label."""
    visibility_label = {KNATIVE_VISIBILITY: CLUSTER_LOCAL} if private else {}
    managed = {
        key: text for key, text in workload.annotations.items() if key in SERVICE_ANNOTATIONS
    }
    template: dict[str, Any] = {
        "metadata": {
            "annotations": _build_template_annotations(workload, typed),
            "labels": metadata.drop_disallowed(workload.labels, config.disallowed_labels),
        },
        "spec": {**_build_request_limits(typed), **workload.pod.build_spec()},
    }
    return {
        **workload.build_skeleton(
            API_VERSION, "Service", {**workload.labels, **visibility_label}, managed
        ),
        "spec": {"template": template, "traffic": table},
    }


def _build_request_limits(typed: Component) -> dict[str, int]:
    limits = {
        "timeoutSeconds": typed.timeout,
        "responseStartTimeoutSeconds": typed.timeout,
        "containerConcurrency": typed.containerConcurrency,
    }
    return {key: value for key, value in limits.items() if value is not None}


def _build_template_annotations(workload: Workload, typed: Component) -> dict[str, str]:
    own = omit_keys(workload.annotations, *SERVICE_ANNOTATIONS)
    own.setdefault(f"{AUTOSCALING}class", DEFAULT_CLASS)
    return {**own, **autoscaling.build_annotations(typed)}

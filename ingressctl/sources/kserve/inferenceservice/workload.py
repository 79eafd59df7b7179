"""A component's name, metadata and pod, independent of the deployment mode.

Labels and annotations are merged from the runtime, the service and the component, with later ones
winning. Disallowed annotations are removed before merging.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import metadata
from ingressctl.sources.kserve.inferenceservice.pod_formats import PodFormat
from ingressctl.sources.kserve.inferenceservice.podspec import webhook_annotations
from ingressctl.sources.kserve.inferenceservice.podspec.pods import ComponentPod
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.pods import names

ISVC_LABEL = names.SERVICE_LABEL
COMPONENT_LABEL = "component"


class Workload(Value, frozen=True):
    """A component or canary, with its `raw` spec and merged labels and annotations."""

    service: InferenceService
    component: str
    name: str
    raw: Raw
    pod: ComponentPod
    labels: Mapping[str, str]
    annotations: Mapping[str, str]
    replicas: int | None
    pod_format: PodFormat

    @property
    def has_agent(self) -> bool:
        """Whether the agent sidecar (logger or batcher) proxies requests to the server."""
        return self.raw.get("logger") is not None or self.raw.get("batcher") is not None

    @property
    def metrics(self) -> tuple[Raw, ...]:
        """The component's autoScaling.metrics."""
        return tuple((self.raw.get("autoScaling") or {}).get("metrics") or ())

    @property
    def scaling_behavior(self) -> Raw:
        """The component's autoScaling.behavior."""
        found: Raw = (self.raw.get("autoScaling") or {}).get("behavior") or {}
        return found

    @property
    def app(self) -> str:
        """The value of the `app` label that selects the pods."""
        return f"isvc.{self.name}"

    def build_autoscaler_skeleton(self, api_version: str, kind: str) -> dict[str, Any]:
        """Return the skeleton of an autoscaler, labelled like the Deployment."""
        return self.build_skeleton(
            api_version, kind, {**self.labels, "app": self.app}, self.annotations
        )

    def build_skeleton(
        self,
        api_version: str,
        kind: str,
        labels: Mapping[str, str],
        annotations: Mapping[str, str],
    ) -> dict[str, Any]:
        """Return apiVersion, kind and metadata for one of the workload's objects."""
        meta = self.service.owner.build_child_metadata(
            self.name, labels=labels, annotations=annotations
        )
        return {"apiVersion": api_version, "kind": kind, "metadata": meta}

    def get_stored_template(self, reader: Reader, *, standard: bool) -> Raw:
        """Return the pod template of the existing Deployment or Knative Service, or {}."""
        stored = reader.get(self.build_ref(*(DEPLOYMENT if standard else KNATIVE_SERVICE)))
        return ((stored or {}).get("spec") or {}).get("template") or {}

    def build_ref(self, group: str, kind: str) -> Ref:
        """Return the Ref of the workload's object of this kind."""
        return Ref(group, kind, self.service.namespace, self.name)


def build_workload(
    scope: ServiceScope,
    component: str,
    raw: Raw,
    pod: ComponentPod,
    *,
    name: str,
    added_labels: Mapping[str, str],
    replicas: int | None,
) -> Workload:
    """Return a component's workload. `added_labels` come from the server type."""
    service, pod_format = scope.service, scope.pod_format
    if pod_format.omitted_fields:
        pod = replace(pod, fields=omit_keys(pod.fields, *pod_format.omitted_fields))
    labels = {
        **pod.labels,
        **service.labels,
        **added_labels,
        **(raw.get("labels") or {}),
        ISVC_LABEL: service.name,
        COMPONENT_LABEL: component,
    }
    disallowed = scope.config.disallowed_annotations
    annotations = {
        **metadata.drop_disallowed(pod.annotations, disallowed),
        **metadata.drop_disallowed(service.annotations, disallowed),
        **webhook_annotations.build_annotations(service.name, component, raw),
        **metadata.drop_disallowed(raw.get("annotations") or {}, disallowed),
    }
    return Workload(service, component, name, raw, pod, labels, annotations, replicas, pod_format)

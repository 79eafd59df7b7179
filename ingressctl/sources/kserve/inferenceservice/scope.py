"""The inputs shared by all steps of an InferenceService's components phase."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Kind, Raw, Ref
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import configuration
from ingressctl.sources.kserve.common.configuration import KServeConfig
from ingressctl.sources.kserve.inferenceservice import pod_formats
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft

RECONCILER_REASONS = frozenset({"Stopped", "ReconcileFailed"})
"""Condition reasons that come from the reconciler, not from an observed workload."""


class ServiceScope(Value, frozen=True):
    """The service, its configuration and mode, the status draft and the reader."""

    service: InferenceService
    config: KServeConfig
    mode: str
    draft: StatusDraft
    reader: Reader
    now: datetime | None = None
    """The time of the reconcile, for a rollout. Admission and checks have none."""
    former_format: pod_formats.PodFormat | None = None
    """The format to build the pods in, while a stored template is compared with it."""

    @property
    def pod_format(self) -> pod_formats.PodFormat:
        """The details in which the pod templates depend on their controller."""
        return self.former_format or pod_formats.select(self.reader)

    @property
    def is_standard(self) -> bool:
        """Whether components run as Deployments instead of Knative Services."""
        return self.mode == "Standard"

    @property
    def has_config(self) -> bool:
        """Whether KServe's ConfigMap is known. Files often lack it, and get its defaults."""
        namespace = self.reader.settings.config_namespace
        return self.reader.exists(Ref(*CONFIG_MAP, namespace, configuration.NAME))

    def load_ingress(self) -> IngressConfig:
        """Return the `ingress` configuration. Raises ConfigError."""
        return configuration.load_ingress(self.reader)

    def get_component_spec(self, name: str) -> Raw:
        """Return a component's raw spec."""
        found: Raw = (self.service.raw.get("spec") or {}).get(name) or {}
        return found

    def get_component_status(self, name: str) -> Mapping[str, Any]:
        """Return a component's status from the draft."""
        return self.draft.get_component(name)

    def build_ref(self, kind: Kind, name: str) -> Ref:
        """Return the Ref of an object in the service's namespace."""
        return Ref(*kind, self.service.namespace, name)

    def get_deployment(self, name: str) -> Raw:
        """Return a stored Deployment of the service's namespace, or an empty mapping."""
        return self.reader.get(self.build_ref(DEPLOYMENT, name)) or {}

    @property
    def assumes_ready(self) -> bool:
        """Whether workloads without a status count as ready."""
        return self.reader.assumes_ready(self.service.ref)

    @property
    def is_following_kserve(self) -> bool:
        """Whether this is a controller that watches the workloads while KServe writes them."""
        return self.reader.settings.controller.follows_workloads and self.reader.snapshot.is_live

    def has_observed_condition(self, kind: str) -> bool:
        """Return whether the stored status has this condition from an observed workload."""
        return not self.is_fresh and any(
            item.get("type") == kind and item.get("reason") not in RECONCILER_REASONS
            for item in self.service.status.get("conditions") or ()
        )

    @property
    def stored_canaries(self) -> Mapping[str, bool]:
        """The readiness of each canary in the stored status, by name."""
        canaries = self.service.status.get("canaryStatuses") or ()
        return {str(item.get("name")): bool(item.get("ready")) for item in canaries}

    @property
    def is_fresh(self) -> bool:
        """Whether the service exists only in files, so that its status is simulated."""
        return self.service.ref in self.reader.settings.fresh

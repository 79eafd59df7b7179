"""A read-only view of a Revision, with the metadata that its children inherit."""

from collections.abc import Mapping, Sequence

from ingressctl.api import backups
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import keys
from ingressctl.api.knative.names import build_deployment_name
from ingressctl.api.refs import Raw, annotations_of, labels_of, ref_of, uid_of

AUTOSCALING_GROUP = "autoscaling.knative.dev"

_DEFAULT_PORT = 8080
_OWN_LABELS = frozenset({keys.ROUTE, keys.ROUTING_STATE})
_OWN_ANNOTATIONS = frozenset(
    {"serving.knative.dev/lastPinned", keys.NO_GC, keys.ROUTING_STATE_MODIFIED, keys.ROUTES}
)
"""Metadata that changes with routing, and would restart the pods if they inherited it."""


class Revision:
    """The fields of a Revision that its children are built from.

    `uid` is the one in the selector of its `deployment`. A selector is immutable, so it keeps the
    UID from before a restore.
    """

    def __init__(self, obj: Raw, deployment: Raw | None = None) -> None:
        self.obj, self._deployment = obj, deployment
        _, _, self.namespace, self.name = ref_of(obj)
        selector = get_mapping(deployment, "spec", "selector", "matchLabels")
        self.uid = str(selector.get(keys.REVISION_UID) or uid_of(obj))
        self.labels, self.annotations = labels_of(obj), annotations_of(obj)
        self.spec: Raw = obj.get("spec") or {}
        self.containers: Sequence[Raw] = self.spec.get("containers") or ()
        self.init_containers: Sequence[Raw] = self.spec.get("initContainers") or ()
        with_ports = [container for container in self.containers if container.get("ports")]
        self.serving_container: Raw = next(iter(with_ports or self.containers), {})
        port = (self.serving_container.get("ports") or [{}])[0]
        self.port: int = port.get("containerPort") or _DEFAULT_PORT
        self.protocol = "h2c" if port.get("name") == "h2c" else "http1"

    @property
    def images(self) -> Mapping[str, str]:
        """The image of each container and init container, by name."""
        containers = (*self.containers, *self.init_containers)
        return {item.get("name") or "": item.get("image") or "" for item in containers}

    @property
    def deployment_name(self) -> str:
        """The name of the Revision's Deployment."""
        return build_deployment_name(self.name)

    @property
    def child_labels(self) -> Mapping[str, str]:
        """The labels of the Deployment, its pods and the PodAutoscaler."""
        inherited = {key: value for key, value in self.labels.items() if key not in _OWN_LABELS}
        identity = {keys.REVISION: self.name, keys.REVISION_UID: self.uid}
        return {"app": self.name, **backups.keep_labels(inherited, self._deployment), **identity}

    @property
    def autoscaler_annotations(self) -> Mapping[str, str]:
        """The annotations of the PodAutoscaler."""
        return {key: text for key, text in self.annotations.items() if key not in _OWN_ANNOTATIONS}

    @property
    def pod_annotations(self) -> Mapping[str, str]:
        """The annotations of the Deployment and its pods."""
        inherited = self.autoscaler_annotations.items()
        return {key: text for key, text in inherited if not key.startswith(AUTOSCALING_GROUP)}

    def is_opted_in(self, feature: str) -> bool:
        """Return whether the annotation ``features.knative.dev/FEATURE`` enables a feature."""
        return self.annotations.get(f"features.knative.dev/{feature}", "").lower() == "enabled"

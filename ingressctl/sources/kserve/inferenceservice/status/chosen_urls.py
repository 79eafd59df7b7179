"""Report the public URLs of a Knative-mode component that is limited to chosen gateways.

Its Knative Service is cluster-local, so Knative reports in-cluster URLs. The InferenceService's own
route serves the hosts that Knative would have published, and derives them from this status.
"""

from contextlib import suppress
from urllib.parse import urlsplit

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.inferenceservices import GATEWAYS_ANNOTATION
from ingressctl.api.refs import Raw, annotations_of, labels_of, ref_of
from ingressctl.core import naming
from ingressctl.core.routing import knative_hosts
from ingressctl.core.source import cluster_local
from ingressctl.core.status import private_tags
from ingressctl.sources.kserve.common import gateway_choice
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope


def publish(scope: ServiceScope, component: str, desired: Raw) -> None:
    """Replace the component's URLs with the public ones. Raises ConfigError."""
    status, reader = scope.get_component_status(component), scope.reader
    if not status.get("url") or "workloads" not in reader.settings.write:
        return
    is_chosen = gateway_choice.replaces_knative_hosts(scope.service.raw, reader)
    with suppress(naming.InvalidNameError):  # the component stays cluster-local
        if not (is_chosen or _is_returning_to_knative(scope, component, desired)):
            return
        public = {**status, "url": _render_url(desired, "", scope) or status["url"]}
        if targets := status.get("traffic"):
            public["traffic"] = [_with_url(target, desired, scope) for target in targets]
        scope.draft.set_component(component, public)


def _with_url(target: Raw, desired: Raw, scope: ServiceScope) -> Raw:
    url = _render_url(desired, target["tag"], scope) if target.get("tag") else ""
    is_served = target.get("url") or scope.assumes_ready  # an assumed status has no tag URLs
    return {**target, "url": url} if url and is_served else target


def _render_url(desired: Raw, tag: str, scope: ServiceScope) -> str:
    """Return the URL that Knative would publish, or "" if it would stay cluster-local."""
    ref, labels, reader = ref_of(desired), labels_of(desired), scope.reader
    if not knative_hosts.is_known_to_be_public(labels, reader=reader):
        return ""
    # A user makes a single host private by labeling its placeholder Service.
    name = knative_hosts.render_tagged_name(ref.name, tag, reader=reader)
    if private_tags.is_private(scope.service.raw, name, reader):
        return ""
    host = knative_hosts.render_object_host(desired, reader, tag)
    return f"{scope.load_ingress().urlScheme}://{host}"


def _is_returning_to_knative(scope: ServiceScope, component: str, desired: Raw) -> bool:
    """Return whether a choice was just removed, and Knative has yet to publish the host again."""
    reported = urlsplit(str(scope.get_component_status(component)["url"])).hostname or ""
    if not service_hosts.is_qualified(reported, scope.reader.settings.cluster_domain):
        return False
    stored = scope.reader.get(ref_of(desired)) or {}
    had_choice = GATEWAYS_ANNOTATION in annotations_of(get_mapping(stored.get("spec"), "template"))
    if cluster_local.has_knative_local_label(stored) and not had_choice:
        return False
    previous = get_mapping(get_mapping(scope.service.status, "components"), component).get("url")
    return bool(previous) and previous == _render_url(desired, "", scope)

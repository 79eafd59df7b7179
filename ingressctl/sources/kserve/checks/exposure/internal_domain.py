"""Detect services that are cluster-local only because of Knative's default domain.

Since Knative 1.8, the domain is cluster-internal unless config-domain sets another. The URL in the
status is used if there is one; otherwise it is computed from the ConfigMap.
"""

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import (
    InferenceService,
)
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import privacy_signs
from ingressctl.core.source.cluster_local import has_any_local_label
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice import component_hosts


def check_service(service: InferenceService, reader: Reader) -> Finding | None:
    """Return a finding if a Knative-mode service is internal because of its domain."""
    entry_labels = dict(service.components)[service.entry].labels or {}
    if has_any_local_label(service.labels) or has_any_local_label(entry_labels):
        return None
    if privacy_signs.find_unenforced_privacy_setting(
        service.raw, reader
    ):  # it has a finding of its own
        return None
    domain = f"svc.{reader.settings.cluster_domain}"
    url = get_text(service.status, "components", service.entry, "url")
    url = url or _predict_url(service, reader)
    if not url.rstrip("/").endswith(f".{domain}"):
        return None
    config_ref = Ref("", "ConfigMap", reader.settings.knative_namespace, "config-domain")
    refs = (service.ref,) if reader.get(config_ref) is None else (service.ref, config_ref)
    return Finding.of(codes.DOMAIN_IS_CLUSTER_LOCAL, *refs, domain=domain, url=url)


def _predict_url(service: InferenceService, reader: Reader) -> str:
    """Return the URL that Knative will assign, or "" if it cannot be computed."""
    try:
        host = component_hosts.render_knative_host(service, service.entry, reader)
    except naming.InvalidNameError, configmaps.ConfigError:
        return ""
    return f"http://{host}"

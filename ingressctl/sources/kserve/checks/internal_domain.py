"""Detect services that are cluster-local only because of Knative's default domain.

Since Knative 1.8, the domain is cluster-internal unless config-domain sets another. The URL in the
status is used if there is one; otherwise it is computed from the ConfigMap.
"""

from __future__ import annotations

from ingressctl.api.kserve import configmaps
from ingressctl.api.kserve.inferenceservices import (
    InferenceService,
)
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.finding_codes import codes
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import has_any_local_label


def check_service(service: InferenceService, reader: Reader) -> Finding | None:
    """Return a finding if a Knative-mode service is internal because of its domain."""
    entry_labels = dict(service.components)[service.entry].labels or {}
    if has_any_local_label(service.labels) or has_any_local_label(entry_labels):
        return None
    domain = f"svc.{reader.settings.cluster_domain}"
    url = _get_status_url(service) or _predict_url(service, reader)
    if not url.rstrip("/").endswith(f".{domain}"):
        return None
    config_ref = Ref("", "ConfigMap", reader.settings.knative_namespace, "config-domain")
    refs = (service.ref,) if reader.get(config_ref) is None else (service.ref, config_ref)
    return Finding.of(codes.DOMAIN_IS_CLUSTER_LOCAL, *refs, domain=domain, url=url)


def _get_status_url(service: InferenceService) -> str:
    components = service.status.get("components") or {}
    return str((components.get(service.entry) or {}).get("url") or "")


def _predict_url(service: InferenceService, reader: Reader) -> str:
    """Return the URL that Knative will assign, or "" if it cannot be computed."""
    name = service.object_name(service.entry)
    try:
        host = knative_hosts.render_host(
            name,
            service.namespace,
            labels=service.labels,
            annotations=service.annotations,
            reader=reader,
        )
    except (naming.InvalidNameError, configmaps.ConfigError):
        return ""
    return f"http://{host}"

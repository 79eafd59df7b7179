"""Serve KIngresses of Kourier's ingress class from the Envoy gateway."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.formats import certificates
from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, KIngress
from ingressctl.api.refs import Kind
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import SECRET
from ingressctl.core.kingress import lookups
from ingressctl.core.kingress.adapter import (
    Access,
    HasPassed,
    LoadBalancer,
    Pending,
    Probe,
    Translation,
    TranslationError,
    read_config,
)
from ingressctl.core.results.outcome import Finding
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.providers.envoy.knative import backends, config, gateways, routing, trust
from ingressctl.providers.envoy.options import DEFAULTS
from ingressctl.providers.envoy.upstream.service_discovery import ENDPOINT_SLICE


class KourierAdapter:
    """The envoy provider's `Adapter`. It writes no objects."""

    ingress_class = gateways.INGRESS_CLASS
    access = Access()
    rejects_conflicts = True

    def translate(self, ingress: KIngress, *, reads: Reader, has_passed: HasPassed) -> Translation:
        """Return the route, or keep the previous one until the new backends have endpoints."""
        findings = reads.derived((config.NAME, reads.settings.knative_namespace), _check_config)
        _check_secrets(ingress, reads)
        if pending := _wait_for_backends(ingress, reads):
            return Translation(pending=pending, keeps_stale=True, findings=findings)
        return Translation(
            routes=(routing.build_route(ingress, reads),),
            public=LoadBalancer(gateways.get_public(reads.settings).host),
            private=LoadBalancer(gateways.get_local(reads.settings).host),
            probes=tuple(probe for probe in _build_probes(ingress, reads) if probe.hosts),
            findings=findings,
        )

    def finalize(self, ingress: KIngress, *, reads: Reader) -> SharedChanges:
        """Return no changes. The xDS server drops the routes of a deleted KIngress."""
        return SharedChanges()


def _check_config(reads: Reader) -> tuple[Finding, ...]:
    """Return the findings for config-kourier. Raises ConfigError."""
    data, namespace = read_config(config.NAME, reads), reads.settings.knative_namespace
    config.apply(DEFAULTS, data, namespace)
    return tuple(config.find_ignored(data, namespace))


def _check_secrets(ingress: KIngress, reads: Reader) -> None:
    """Raise TranslationError if a certificate problem prevents any change to the routes."""
    if not _is_known(SECRET, ingress, reads):
        return
    if lookups.has_internal_tls(reads) and not trust.read_bundle(reads):
        raise TranslationError(
            "TrustBundleNotFound",
            "failed to build trust-chain for system-internal-tls: put a valid CA in ca.crt of "
            f"Secret {reads.settings.knative_namespace}/{trust.SECRET_NAME}, or in a ConfigMap "
            f"with the label {trust.BUNDLE_LABEL}=true",
        )
    for entry in () if reads.is_enabled(Switch.KOURIER_ISOLATE_BAD_SECRET) else ingress.tls:
        secret = reads.get(entry.secret)
        if secret is None:
            raise TranslationError("SecretNotFound", f"{entry.secret} does not exist")
        try:
            certificates.parse_secret(secret)
        except certificates.CertificateError as error:
            name = f"{entry.secret_namespace}/{entry.secret_name}"
            raise TranslationError("SecretInvalid", f"invalid secret {name}: {error}") from None


def _wait_for_backends(ingress: KIngress, reads: Reader) -> Pending | None:
    if not _is_known(ENDPOINT_SLICE, ingress, reads):
        return None
    service = next(backends.find_unavailable(ingress, reads), None)
    if service is None:
        return None
    if not reads.is_enabled(Switch.KOURIER_KEEP_SERVING):
        return Pending(is_configured=True)
    return Pending("EndpointsNotReady", f"{service} has no ready endpoint", is_configured=True)


def _is_known(kind: Kind, ingress: KIngress, reads: Reader) -> bool:
    """Return whether an object of this kind that is missing from the snapshot does not exist."""
    return lookups.is_listed(kind, reads) and not reads.assumes_ready(ingress.owner.ref)


def _build_probes(ingress: KIngress, reads: Reader) -> Iterator[Probe]:
    """Probe a host over HTTPS if it has a certificate, which verifies its route as well."""
    names = {name.lower() for entry in ingress.tls for name in entry.hosts}
    redirects = routing.is_redirected(ingress, reads)
    for visibility, gateway in (
        (EXTERNAL, gateways.get_public(reads.settings)),
        (CLUSTER_LOCAL, gateways.get_local(reads.settings)),
    ):
        hosts = ingress.list_hosts(visibility)
        secure = tuple(
            one for one in hosts if "*" not in one and certificates.is_covered(one, names)
        )
        plain = tuple(host for host in hosts if host not in secure)
        yield Probe(secure, gateway.service, 443, "https")
        yield Probe(plain, gateway.service, accepts_redirect=redirects and visibility == EXTERNAL)

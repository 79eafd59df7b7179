"""Serve KIngresses of Kourier's ingress class from the built-in gateway."""

from collections.abc import Iterator

from ingressctl.api.formats.network import certificates
from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, KIngress
from ingressctl.api.refs import Kind
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import ENDPOINT_SLICE, SECRET
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import Finding
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import lookups
from ingressctl.extensions.kingress.adapter import (
    Access,
    HasPassed,
    LoadBalancer,
    Pending,
    Probe,
    Translation,
    TranslationError,
    read_config,
)
from ingressctl.providers.envoy.knative import backends, config, gateways, routing, trust
from ingressctl.providers.envoy.options import DEFAULTS


class KourierAdapter:
    """The envoy provider's `Adapter`. It writes no objects."""

    ingress_class = gateways.INGRESS_CLASS
    access = Access()
    rejects_conflicts = True

    def translate(self, ingress: KIngress, *, reader: Reader, has_passed: HasPassed) -> Translation:
        """Return the route, or keep the previous one until the new backends have endpoints."""
        findings = reader.derived((config.NAME, reader.settings.knative_namespace), _check_config)
        _check_secrets(ingress, reader)
        if pending := _wait_for_backends(ingress, reader):
            return Translation(pending=pending, keeps_stale=True, findings=findings)
        return Translation(
            routes=(routing.build_route(ingress, reader),),
            public=LoadBalancer(gateways.get_public(reader.settings).host),
            private=LoadBalancer(gateways.get_local(reader.settings).host),
            probes=tuple(probe for probe in _build_probes(ingress, reader) if probe.hosts),
            findings=findings,
        )

    def build_route(self, ingress: KIngress, *, reader: Reader) -> Route:
        """Return the route, including its probe rules. Raises TranslationError."""
        return routing.build_route(ingress, reader)

    def finalize(self, ingress: KIngress, *, reader: Reader) -> SharedChanges:
        """Return no changes. The xDS server drops the routes of a deleted KIngress."""
        return SharedChanges()


def _check_config(reader: Reader) -> tuple[Finding, ...]:
    """Return the findings for config-kourier. Raises ConfigError."""
    data, namespace = read_config(config.NAME, reader), reader.settings.knative_namespace
    config.apply(DEFAULTS, data, namespace)
    return tuple(config.find_ignored(data, namespace))


def _check_secrets(ingress: KIngress, reader: Reader) -> None:
    """Raise TranslationError if a certificate problem prevents any change to the routes."""
    if not _is_known(SECRET, ingress, reader):
        return
    if lookups.has_internal_tls(reader) and not trust.read_bundle(reader):
        raise TranslationError(
            "TrustBundleNotFound",
            "failed to build trust-chain for system-internal-tls: put a valid CA in ca.crt of "
            f"Secret {reader.settings.knative_namespace}/{trust.SECRET_NAME}, or in a ConfigMap "
            f"with the label {trust.BUNDLE_LABEL}=true",
        )
    for entry in () if reader.is_enabled(Switch.KOURIER_ISOLATE_BAD_SECRET) else ingress.tls:
        secret = reader.get(entry.secret)
        if secret is None:
            raise TranslationError("SecretNotFound", f"{entry.secret} does not exist")
        try:
            certificates.parse_secret(secret)
        except certificates.CertificateError as error:
            name = f"{entry.secret_namespace}/{entry.secret_name}"
            raise TranslationError("SecretInvalid", f"invalid secret {name}: {error}") from None


def _wait_for_backends(ingress: KIngress, reader: Reader) -> Pending | None:
    if not _is_known(ENDPOINT_SLICE, ingress, reader):
        return None
    service = next(backends.find_unavailable(ingress, reader), None)
    if service is None:
        return None
    if not reader.is_enabled(Switch.KOURIER_KEEP_SERVING):
        return Pending(is_configured=True)
    return Pending("EndpointsNotReady", f"{service} has no ready endpoint", is_configured=True)


def _is_known(kind: Kind, ingress: KIngress, reader: Reader) -> bool:
    """Return whether an object of this kind that is missing from the snapshot does not exist."""
    return presence.is_listed(kind, reader) and not reader.assumes_ready(ingress.owner.ref)


def _build_probes(ingress: KIngress, reader: Reader) -> Iterator[Probe]:
    """Probe a host over HTTPS if it has a certificate, which verifies its route as well."""
    names = {name.lower() for entry in ingress.tls for name in entry.hosts}
    redirects = routing.is_redirected(ingress, reader)
    for visibility, gateway in (
        (EXTERNAL, gateways.get_public(reader.settings)),
        (CLUSTER_LOCAL, gateways.get_local(reader.settings)),
    ):
        hosts = ingress.list_hosts(visibility)
        secure = tuple(
            host for host in hosts if "*" not in host and certificates.is_covered(host, names)
        )
        plain = tuple(host for host in hosts if host not in secure)
        yield Probe(secure, gateway.service, 443, "https")
        yield Probe(plain, gateway.service, accepts_redirect=redirects and visibility == EXTERNAL)

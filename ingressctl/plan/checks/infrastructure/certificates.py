"""Check that a certificate covers every public host that is served over HTTPS.

A certificate's names come from its Secret, or from the cert-manager Certificate that will create
the Secret. If the snapshot has neither, the certificate is assumed to cover its listener's hosts.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from datetime import timedelta
from functools import cache, cached_property

from ingressctl.api import dns
from ingressctl.api.formats.network import certificates
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import TLS_ANNOTATION
from ingressctl.api.refs import (
    Raw,
    Ref,
    annotations_of,
    format_annotation_path,
    labels_of,
    ref_of,
)
from ingressctl.core import naming
from ingressctl.core.kinds import CERT_MANAGER_CERTIFICATE, KNATIVE_SERVICE, SECRET
from ingressctl.core.model import GatewayRef, Route
from ingressctl.core.provider import get_traits
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.routing import knative_hosts, self_signed_names
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.core.table import host_matches
from ingressctl.finding_codes import codes
from ingressctl.plan.checks.infrastructure import tls_listeners
from ingressctl.plan.checks.infrastructure.tls_listeners import TlsListener
from ingressctl.reconcile.resources import cache_filter

EXPIRY_WARNING = timedelta(days=14)
"""The chart's alert IngressctlCertificateExpiring has the same threshold."""


def check(context: CheckContext) -> Iterator[Finding]:
    """Report hosts without a certificate, and unusable Secrets even if no route needs them yet."""
    coverage = _Coverage(context)
    for owner, result in context.steps.items():
        for gateway, hosts in coverage.find_uncovered(result.outcome).items():
            yield Finding.of(
                codes.HOST_WITHOUT_CERTIFICATE,
                owner,
                gateway=gateway,
                hosts=", ".join(hosts),
                uncovered=tuple(hosts),
            )
        yield from coverage.check_automatic_tls(owner, result.outcome)
        yield from _check_annotation(owner, context.snapshot.get(owner) or {})
    for secret in tls_listeners.iter_configured_secrets(context.snapshot, context.settings):
        coverage.get_names(secret)
    yield from coverage.findings


def _check_annotation(owner: Ref, obj: Raw) -> Iterator[Finding]:
    name = annotations_of(obj).get(TLS_ANNOTATION)
    if name and dns.subdomain_fault(name):
        text = f"{name[:100]!r} is not the name of a Secret in namespace {owner.namespace}"
        yield Finding.of(
            codes.UNUSABLE_TLS_SECRET, owner, path=format_annotation_path(TLS_ANNOTATION), text=text
        )


class _Coverage:
    """Matches hosts against certificates, reading each gateway and Secret once."""

    def __init__(self, context: CheckContext) -> None:
        self._context = context
        self._list_listeners = cache(self._read_listeners)
        self.get_names = cache(self._read_names)
        """Return a Secret's names. The first call records a finding if it is unusable."""
        self.findings: list[Finding] = []

    def find_uncovered(self, outcome: Outcome) -> Mapping[str, list[str]]:
        """Return one owner's hosts that lack a certificate, by gateway."""
        uncovered: dict[str, set[str]] = {}
        for route in outcome.routes:
            for entry, hosts in _list_public_hosts(route).items():
                listeners = self._list_listeners(outcome.provider, entry)
                if listeners is None or not _expects_https(route, listeners, outcome):
                    continue
                if route is outcome.routes[0]:
                    hosts.extend(_list_knative_hosts(outcome, self._context.reader))
                missing = (host for host in hosts if not self._is_covered(host, outcome, listeners))
                uncovered.setdefault(entry.name or "default", set()).update(missing)
        return {gateway: sorted(hosts) for gateway, hosts in uncovered.items() if hosts}

    def check_automatic_tls(self, owner: Ref, outcome: Outcome) -> Iterator[Finding]:
        """Report the hosts that stay in plain text although Knative issues certificates."""
        if not _has_automatic_tls(outcome, self._context.reader):
            return
        for route in outcome.routes:
            for entry, hosts in _list_public_hosts(route).items():
                listeners = self._list_listeners(outcome.provider, entry)
                # `find_uncovered` checks the hosts for which HTTPS is configured.
                if hosts and not _expects_https(route, listeners or (), outcome):
                    yield Finding.of(
                        codes.AUTOMATIC_TLS_MISSES_HOST,
                        owner,
                        hosts=", ".join(dict.fromkeys(hosts)),
                        gateway=entry.name or "default",
                    ).lower_if(listeners is None)

    def _read_listeners(self, name: str, entry: GatewayRef) -> tuple[TlsListener, ...] | None:
        """Return a gateway's HTTPS listeners, or None if the gateway is not in the snapshot."""
        snapshot, provider = self._context.snapshot, self._context.reader.providers.get(name)
        if provider is not None and not provider.kinds:
            secrets = tls_listeners.list_gateway_certificates(snapshot, self._context.settings)
            return (TlsListener(("*",), secrets),) if secrets else ()
        kinds = get_traits(provider).gateway_kinds
        if not kinds:
            return ()
        namespace, _, gateway_name = entry.name.rpartition("/")
        gateway = snapshot.get(Ref(*kinds[0], namespace, gateway_name))
        return None if gateway is None else tls_listeners.list_listeners(gateway, snapshot)

    def _is_covered(self, host: str, outcome: Outcome, listeners: Iterable[TlsListener]) -> bool:
        # The first route of an Ingress has the certificate for all of them.
        for route in outcome.routes:
            if tls := next((item for item in route.tls if host in item.hosts), None):
                secret = Ref(*SECRET, tls.namespace or route.ref.namespace, tls.secret)
                return self._may_cover(secret, host)
        listener = _select_listener(host, listeners)
        if listener and listener.problem and listener.problem not in self.findings:
            self.findings.append(listener.problem)
        return listener is not None and (
            not listener.secrets or any(self._may_cover(ref, host) for ref in listener.secrets)
        )

    def _may_cover(self, secret: Ref, host: str) -> bool:
        names = self.get_names(secret)
        return names is None or certificates.is_covered(host, names)

    def _read_names(self, ref: Ref) -> tuple[str, ...] | None:
        """Return the names in a certificate, or None if they are unknown."""
        secret = self._context.snapshot.get(ref)
        if ref in self._requested_names:
            with suppress(certificates.CertificateError):  # cert-manager may yet have to issue it
                self._check_expiry(ref, certificates.parse_secret(secret or {}))
            return self._requested_names[ref]
        if secret is None:
            if SECRET in self._context.settings.listed:
                self._report_unusable(ref, "it does not exist")
            return None
        try:
            certificate = certificates.parse_secret(secret)
        except certificates.CertificateError as error:
            self._report_unusable(ref, str(error))
            return None
        self._check_expiry(ref, certificate)
        if self_signed_names.HOSTS_ANNOTATION in annotations_of(secret):
            return self._predict_self_signed(ref, certificate)
        return certificate.dns_names

    def _predict_self_signed(self, ref: Ref, stored: certificates.Certificate) -> tuple[str, ...]:
        """Return the names that the controller's own certificate has under the new settings."""
        reader = self._context.reader
        config = cache_filter.get_config_map_ref(reader.settings)
        ingress = reader.config(config.namespace, config.name, "ingress")
        try:
            names = self_signed_names.list_names(ingress) if ingress else ()
        except ConfigError:  # reported by another check
            return stored.dns_names
        added = ", ".join(name for name in names if not stored.covers(name))
        if not added:
            return stored.dns_names
        self.findings.append(
            Finding.of(codes.SELF_SIGNED_CERTIFICATE_IS_REPLACED, ref, config, names=added)
        )
        return names

    def _report_unusable(self, secret: Ref, text: str) -> None:
        self.findings.append(Finding.of(codes.UNUSABLE_TLS_SECRET, secret, text=text))

    def _check_expiry(self, ref: Ref, certificate: certificates.Certificate) -> None:
        now, date = self._context.simulation.now, f"{certificate.not_after:%Y-%m-%d}"
        if now and certificate.not_after < now:
            self._report_unusable(ref, f"its certificate expired on {date}")
        elif now and certificate.not_after < now + EXPIRY_WARNING:
            self.findings.append(Finding.of(codes.CERTIFICATE_EXPIRES_SOON, ref, date=date))

    @cached_property
    def _requested_names(self) -> Mapping[Ref, tuple[str, ...]]:
        """The names that cert-manager Certificates request, by Secret."""
        requested = {}
        for obj in self._context.snapshot.list(CERT_MANAGER_CERTIFICATE):
            spec = get_spec(obj)
            if isinstance(spec, dict) and isinstance(spec.get("dnsNames"), list):
                secret = Ref(*SECRET, ref_of(obj).namespace, str(spec.get("secretName")))
                requested[secret] = tuple(str(name).lower() for name in spec["dnsNames"])
        return requested


def _list_public_hosts(route: Route) -> Mapping[GatewayRef, list[str]]:
    hosts: dict[GatewayRef, list[str]] = {}
    for group in route.groups:
        names = [host.name for host in group.hosts if host.reach == "public" and host.name != "*"]
        for entry in group.entries:
            if entry.reach == "public" and not group.dead:
                hosts.setdefault(entry, []).extend(names)
    return hosts


def _expects_https(route: Route, listeners: tuple[TlsListener, ...], outcome: Outcome) -> bool:
    """Return whether the gateway is meant to terminate TLS for a route.

    An https URL alone is no evidence, because a load balancer in front may terminate TLS.
    """
    return bool(
        route.tls or route.https_redirect or (listeners and "url" in (outcome.status or ()))
    )


def _has_automatic_tls(outcome: Outcome, reader: Reader) -> bool:
    """Return whether Knative requests certificates for the Services that an owner generates."""
    if all(child.ref.group_kind != KNATIVE_SERVICE for child in outcome.children):
        return False
    try:
        return knative_hosts.load_network_config(reader).tls
    except ConfigError:  # reported by another check
        return False


def _select_listener(host: str, listeners: Iterable[TlsListener]) -> TlsListener | None:
    """Return the listener that SNI selects: an exact name first, then the longest wildcard."""
    matches = [
        ((pattern == host, len(pattern)), listener)
        for listener in listeners
        for pattern in listener.hosts
        if host_matches(pattern, host)
    ]
    return max(matches, key=lambda match: match[0])[1] if matches else None


def _list_knative_hosts(outcome: Outcome, reader: Reader) -> list[str]:
    """Return the component and tag hosts that Knative serves, unless it issues certificates."""
    services = [child.body for child in outcome.children if child.ref.group_kind == KNATIVE_SERVICE]
    try:
        if not services or knative_hosts.load_network_config(reader).tls:
            return []
        return [host for service in services for host in _iter_service_hosts(service, reader)]
    except ConfigError, naming.InvalidNameError:  # reported by other checks
        return []


def _iter_service_hosts(service: Raw, reader: Reader) -> Iterator[str]:
    if knative_hosts.is_local(labels_of(service), reader=reader):
        return
    for tag in {"", *(target.get("tag", "") for target in get_spec(service).get("traffic") or ())}:
        yield knative_hosts.render_object_host(service, reader, tag)

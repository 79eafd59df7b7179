"""The adapter that replaces net-contour."""

from collections.abc import Iterable, Iterator, Sequence

from ingressctl.api.knative import ingresses, names
from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.refs import Raw, labels_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.kinds import HTTP_PROXY
from ingressctl.core.results.outcome import Finding
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.extensions.kingress import children, routes
from ingressctl.extensions.kingress.adapter import (
    Access,
    HasPassed,
    LoadBalancer,
    Pending,
    Probe,
    Translation,
    TranslationError,
)
from ingressctl.extensions.second_hop import envoy_hop, hop_usage
from ingressctl.finding_codes import codes
from ingressctl.providers.contour import config, forwarding, status
from ingressctl.providers.contour.knative import backends, endpoint_probe, labels, proxies

HOSTS_KEY = "hosts"
"""The key of the probes for the KIngress's own hosts."""
LISTENER_KEY = "https"
"""The key of an additional HTTPS probe, so that a listener which never opens keeps no child."""
ENDPOINTS_KEY = "endpoints"
"""A key without probes. It has passed only in a simulation, which needs no child KIngress."""

_WAITING = "Waiting for Envoys to receive Endpoints data."


class ContourAdapter:
    """Serves KIngresses with HTTPProxies."""

    ingress_class = ingresses.expand_class("contour")
    access = Access(
        owned=(HTTP_PROXY, ingresses.KIND),
        owner_label=ingresses.CONTOUR_PARENT_LABEL,
        name_unlabeled_child=names.build_endpoint_probe_name,
    )
    rejects_conflicts = False

    def translate(self, ingress: KIngress, *, reader: Reader, has_passed: HasPassed) -> Translation:
        """Translate a valid KIngress. Raises TranslationError or ConfigError."""
        settings = config.load(reader)
        stored = children.list_stored(ingress, HTTP_PROXY, reader)
        current = [
            proxy
            for proxy in stored
            if labels_of(proxy).get(labels.GENERATION) == str(ingress.generation)
        ]
        is_warm = (
            current
            or labels.is_endpoint_probe(ingress)
            or _moves_to_hop(ingress, reader)
            or (
                has_passed(ENDPOINTS_KEY, ingress.hash) and not _is_stuck(ingress, settings, reader)
            )
        )
        if not is_warm and (waiting := _wait_for_endpoints(ingress, stored, settings, reader)):
            return waiting
        _require_services(ingress, reader)
        hosts = proxies.list_hosts(ingress, settings, reader)
        is_served = (ingress.is_ready and current) or has_passed(HOSTS_KEY, ingress.hash)
        kept = () if is_served else children.list_stored(ingress, ingresses.KIND, reader)
        built = proxies.build_all(ingress, hosts, stored, reader)
        roots, shared = forwarding.delegate(built, reader)
        return Translation(
            objects=(*roots, *(children.retain(ingress, proxy) for proxy in kept)),
            shared=shared,
            public=_find_load_balancer(settings.public, reader),
            private=_find_load_balancer(settings.local, reader),
            probes=tuple(_iter_probes(ingress, hosts, reader)),
            pending=_find_rejection(current, reader),
            findings=tuple(_report_unserved(ingress, hosts)),
        )

    def finalize(self, ingress: KIngress, *, reader: Reader) -> SharedChanges:
        """Return no changes, because the KIngress owns all its objects."""
        return SharedChanges()


def _moves_to_hop(ingress: KIngress, reader: Reader) -> bool:
    """Return whether public hosts are moving to the second hop.

    This cannot wait for the child KIngress, because unprotected HTTPProxies are deleted meanwhile.
    """
    hop = envoy_hop.load(reader)
    return (
        hop is not None
        and hop.public in map(routes.get_service_ref, ingress.iter_splits())
        and hop_usage.is_bypassed(ingress.owner, hop, reader)
    )


def _is_stuck(ingress: KIngress, settings: config.ContourConfig, reader: Reader) -> bool:
    """Return whether the stored child can never become Ready, so no simulation may assume it."""
    child = reader.get(endpoint_probe.get_ref(ingress))
    return child is not None and endpoint_probe.is_rejected(child, settings)


def _wait_for_endpoints(
    ingress: KIngress, stored: Sequence[Raw], settings: config.ContourConfig, reader: Reader
) -> Translation | None:
    """Return the child KIngress alone until it is Ready, and then None."""
    desired = endpoint_probe.build(ingress, stored, settings, reader)
    if desired is None:
        return None
    is_rejected = endpoint_probe.is_rejected(desired, settings)
    if is_rejected and reader.is_enabled(Switch.CONTOUR_SKIP_REJECTED_PROBE):
        return None  # without authorization, the child's hosts would expose the backends
    child = reader.get(endpoint_probe.get_ref(ingress)) or {}
    is_current = ingress.owner.controls(child) and child.get("spec") == desired["spec"]
    if is_current and ingresses.is_ready(child):
        return None
    message = _WAITING
    if is_current and reader.is_enabled(Switch.KINGRESS_CONDITIONS):
        cause = conditions.get_condition(child.get("status") or {}, "Ready").get("message")
        message += f" KIngress {child['metadata']['name']}: {cause}" if cause else ""
    pending = Pending("EndpointsNotReady", message, is_configured=bool(stored))
    return Translation(objects=(desired,), pending=pending, keeps_stale=True)


def _require_services(ingress: KIngress, reader: Reader) -> None:
    """Raise TranslationError if a backend's Service is missing.

    Its protocol is unknown without the Service.
    """
    paths = (path for rule in ingress.rules for path in rule.paths)
    splits = (split for path in paths for split in backends.iter_own_splits(path, reader))
    names = sorted({split.service_name for split in splits})
    if missing := backends.list_missing(names, ingress.namespace, reader):
        message = f'service "{missing[0]}" not found in namespace {ingress.namespace}'
        raise TranslationError("ServiceNotFound", message)


def _find_load_balancer(installation: config.Installation, reader: Reader) -> LoadBalancer:
    service = installation.service
    address = ((reader.get(service) or {}).get("spec") or {}).get("clusterIP") or ""
    host = naming.internal_host(service.name, service.namespace, reader.settings.cluster_domain)
    return LoadBalancer(host, "" if address == "None" else address)


def _iter_probes(
    ingress: KIngress, hosts: Iterable[proxies.ServedHost], reader: Reader
) -> Iterator[Probe]:
    """Yield the HTTP and HTTPS probes for each host.

    HTTPS with external authorization would reject a probe, so the redirect to it counts as success.
    """
    listed = {host.lower() for rule in ingress.rules for host in rule.hosts}
    awaits_listener = reader.is_enabled(Switch.KINGRESS_CONDITIONS)
    certified = ingress.list_certified_hosts() if awaits_listener else ()
    for host in (host for host in hosts if host.name in listed):
        names, service = (host.name,), host.installation.service
        is_redirected = "tls" in host.virtual_host and not host.permits_http
        accepts_https = "tls" in host.virtual_host and "authorization" not in host.virtual_host
        if not (is_redirected and accepts_https):
            yield Probe(names, service, key=HOSTS_KEY, accepts_redirect=is_redirected)
        if accepts_https and (is_redirected or host.name in certified):
            yield Probe(
                names, service, 443, "https", key=HOSTS_KEY if is_redirected else LISTENER_KEY
            )


def _find_rejection(current: Iterable[Raw], reader: Reader) -> Pending | None:
    """Return Contour's reason for rejecting an HTTPProxy. Probes would only show a 404."""
    if not reader.is_enabled(Switch.KINGRESS_CONDITIONS):
        return None
    verdicts = map(status.check_readiness, filter(status.is_reported, current))
    rejected = next((verdict for verdict in verdicts if verdict.ready is False), None)
    return Pending(rejected.reason, rejected.message, is_configured=True) if rejected else None


def _report_unserved(ingress: KIngress, hosts: Iterable[proxies.ServedHost]) -> Iterator[Finding]:
    owner = ingress.owner.ref
    if any("*" in (rule.hosts or ("*",)) for rule in ingress.rules):
        what, remedy = "a rule for every host", "list the hosts in spec.rules[].hosts"
        yield Finding.of(
            codes.UNSUPPORTED_FEATURE, owner, provider="contour", what=what, remedy=remedy
        )
    for host in hosts:
        if "authorization" in host.virtual_host and "tls" not in host.virtual_host:
            yield Finding.of(codes.AUTHORIZATION_WITHOUT_TLS, owner, host=host.name)

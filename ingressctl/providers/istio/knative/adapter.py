"""The adapter that replaces net-istio."""

from collections.abc import Iterable, Iterator

from ingressctl.api.knative import ingresses
from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, KIngress
from ingressctl.api.knative.istio_config import ConfiguredGateway, IstioConfig
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import ISTIO_GATEWAY, SECRET, VIRTUAL_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.results.shared_objects import SharedChanges, SharedObject
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import children
from ingressctl.extensions.kingress.adapter import Access, HasPassed, LoadBalancer, Translation
from ingressctl.finding_codes import codes
from ingressctl.providers.istio.knative import (
    cleanup,
    config,
    probes,
    tls_gateways,
    virtual_services,
)
from ingressctl.providers.istio.knative.virtual_services import GatewayNames


class IstioAdapter:
    """Serves KIngresses with VirtualServices, and with Gateways for TLS and redirects."""

    ingress_class = ingresses.expand_class("istio")
    access = Access(
        owned=(VIRTUAL_SERVICE, ISTIO_GATEWAY),
        shared=(ISTIO_GATEWAY, SECRET),
        edited=(ISTIO_GATEWAY,),
    )
    rejects_conflicts = False

    def translate(self, ingress: KIngress, *, reader: Reader, has_passed: HasPassed) -> Translation:
        """Translate a valid KIngress. Raises TranslationError or ConfigError."""
        selected = config.load(reader).select(ingress.labels)
        public = tls_gateways.build_public(ingress, selected, reader)
        local = tls_gateways.build_local(ingress, selected, reader)
        names = _bind(ingress, selected, public, local)
        owned = [*public.owned, *local.owned]
        unbound = probes.find_unbound_host(ingress, selected.external, public.gateways, reader)
        checks = (
            *probes.list_probes(ingress, EXTERNAL, selected.external, public.gateways, reader),
            *probes.list_probes(ingress, CLUSTER_LOCAL, selected.local, local.gateways, reader),
        )
        return Translation(
            objects=(
                *owned,
                *_keep_stale_gateways(ingress, selected, owned, reader),
                *virtual_services.build_all(ingress, names, reader),
            ),
            shared=_collect_shared(ingress, selected, public, local, reader),
            public=_get_load_balancer(selected.external),
            private=_get_load_balancer(selected.local),
            probes=tuple(dict.fromkeys(checks)),
            pending=unbound if reader.is_enabled(Switch.KINGRESS_CONDITIONS) else None,
            findings=(*_report_exposed_hosts(ingress, names, reader), *_report_wildcards(ingress)),
        )

    def finalize(self, ingress: KIngress, *, reader: Reader) -> SharedChanges:
        """Delete the KIngress's Secret copies, and its servers in the configured Gateways."""
        try:
            configured = config.load(reader)
        except ConfigError:  # a typo in the ConfigMap must not block deletions
            configured = config.parse({}, reader.settings)
        return SharedChanges(
            edits=tuple(cleanup.remove_legacy_servers(ingress, configured, reader)),
            obsolete=cleanup.find_all_copies(ingress, configured, reader),
        )


def _bind(
    ingress: KIngress,
    selected: IstioConfig,
    public: tls_gateways.TlsGateways,
    local: tls_gateways.TlsGateways,
) -> GatewayNames:
    external = () if tls_gateways.replaces_public_gateways(ingress) else selected.external
    return {
        EXTERNAL: _list_names(external, public.gateways),
        CLUSTER_LOCAL: _list_names(selected.local, local.gateways),
    }


def _list_names(configured: Iterable[ConfiguredGateway], created: Iterable[Raw]) -> list[str]:
    names = {f"{ref.namespace}/{ref.name}" for ref in map(ref_of, created)}
    return sorted(names.union(gateway.name for gateway in configured))


def _keep_stale_gateways(
    ingress: KIngress, selected: IstioConfig, desired: Iterable[Raw], reader: Reader
) -> Iterator[Raw]:
    """Yield the Gateways that net-istio would leave in place although they are not needed."""
    if selected.is_mesh_only or reader.is_enabled(Switch.ISTIO_PRUNE_GATEWAYS):
        return
    needed = set(map(ref_of, desired))
    for stored in children.list_stored(ingress, ISTIO_GATEWAY, reader):
        if ref_of(stored) not in needed:
            yield tls_gateways.build_owned_gateway(
                ingress, ref_of(stored).name, stored.get("spec") or {}
            )


def _collect_shared(
    ingress: KIngress,
    selected: IstioConfig,
    public: tls_gateways.TlsGateways,
    local: tls_gateways.TlsGateways,
    reader: Reader,
) -> SharedChanges:
    if selected.is_mesh_only:
        return SharedChanges(obsolete=cleanup.find_all_copies(ingress, selected, reader))
    copies = public.copies | local.copies
    return SharedChanges(
        objects=(*copies.values(), *map(SharedObject, public.wildcards)),
        obsolete=cleanup.find_replaced_copies(ingress, selected, copies, reader),
    )


def _get_load_balancer(gateways: tuple[ConfiguredGateway, ...]) -> LoadBalancer:
    """Return the first gateway's address, because Knative Serving accepts only one."""
    return LoadBalancer(gateways[0].host) if gateways else LoadBalancer()


def _report_exposed_hosts(ingress: KIngress, names: GatewayNames, reader: Reader) -> list[Finding]:
    """Report a cluster-local rule without gateways, which Istio applies to the public ones."""
    switch = Switch.ISTIO_SKIP_UNBOUND_RULES
    if names[CLUSTER_LOCAL] or reader.is_enabled(switch):
        return []
    hosts = ingress.list_hosts(CLUSTER_LOCAL)
    if not (hosts and names[EXTERNAL] and ingress.list_hosts(EXTERNAL)):
        return []
    return [
        Finding.of(
            codes.LOCAL_HOST_EXPOSED_BY_PROVIDER,
            ingress.owner.ref,
            host=hosts[-1],
            remedy=remedies.offer(
                reader.settings.controller,
                "add a local gateway to config-istio",
                remedies.TURN_ON_SWITCH.fill(name="istio-skip-unbound-rules"),
            ),
            difference=switch,
        )
    ]


def _report_wildcards(ingress: KIngress) -> Iterator[Finding]:
    """Report the hosts that no authority prefix can match. A rule without hosts means any."""
    for host in (host for rule in ingress.rules for host in rule.hosts or ("*",) if "*" in host):
        yield Finding.of(
            codes.UNSUPPORTED_FEATURE,
            ingress.owner.ref,
            path="spec.rules",
            provider="istio",
            what=f"wildcard host {host} of a KIngress",
            remedy="list each host in the rule",
        )

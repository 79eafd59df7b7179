"""Combine the listeners and ReferenceGrants that serve a KIngress over HTTPS."""

from collections.abc import Sequence

from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, KIngress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import REFERENCE_GRANT, SECRET
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.core.results.shared_objects import SharedChanges, SharedObject
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import children
from ingressctl.extensions.kingress.adapter import Translation, TranslationError
from ingressctl.finding_codes import codes
from ingressctl.providers.gateway_api.knative import grants, listeners


def translate(ingress: KIngress, gateway: Ref, reader: Reader) -> Translation:
    """Return the grants and the edit of the Gateway.

    The Gateway is read only if needed, because its status changes with every route.
    """
    desired = listeners.build(ingress, reader)
    is_synced = reader.is_enabled(Switch.GATEWAY_API_SYNC_LISTENERS)
    owned = children.list_stored(ingress, REFERENCE_GRANT, reader)
    labeled = grants.list_labeled(ingress, reader)
    stored = reader.get(gateway) if desired or (is_synced and (owned or labeled)) else None
    in_use = listeners.list_own(ingress, stored, reader) if stored and is_synced else ()
    needed = _build_grants(ingress, gateway, in_use, reader)
    stale = () if is_synced else (obj for obj in owned if ref_of(obj) not in needed)
    local = (grant for ref, grant in needed.items() if ref.namespace == ingress.namespace)
    foreign = (grant for ref, grant in needed.items() if ref.namespace != ingress.namespace)
    translation = Translation(
        objects=(*local, *(children.retain(ingress, obj) for obj in stale)),
        shared=SharedChanges(
            objects=tuple(SharedObject(grant, tuple(labels_of(grant))) for grant in foreign),
            obsolete=tuple(ref for ref in map(ref_of, labeled) if ref not in needed),
        ),
        findings=_report_local_tls(ingress),
    )
    if stored is None:
        is_missing = desired and not _is_assumed(gateway, ingress, reader)
        return replace(translation, error=_report_missing(gateway) if is_missing else None)
    try:
        edited, findings = listeners.replace_own(ingress, stored, desired, reader)
    except TranslationError as error:
        return replace(translation, error=error)
    shared = replace(translation.shared, edits=(edited,))
    return replace(translation, shared=shared, findings=(*translation.findings, *findings))


def finalize(ingress: KIngress, gateways: Sequence[Raw], reader: Reader) -> SharedChanges:
    """Remove the KIngress's listeners from the Gateways, and its grants in other namespaces."""
    used = (gateway for gateway in gateways if listeners.list_own(ingress, gateway, reader))
    return SharedChanges(
        edits=tuple(listeners.replace_own(ingress, gateway, (), reader)[0] for gateway in used),
        obsolete=tuple(map(ref_of, grants.list_labeled(ingress, reader))),
    )


def _build_grants(
    ingress: KIngress, gateway: Ref, in_use: Sequence[Raw], reader: Reader
) -> dict[Ref, Raw]:
    """Build the ReferenceGrants for the KIngress's TLS Secrets, and for those still in use.

    A grant outlives the last listener that uses it, so that replacing a Secret leaves no gap.
    """
    secrets = [entry.secret for entry in ingress.select_tls(EXTERNAL)]
    secrets += (
        Ref(*SECRET, str(item.get("namespace")), str(item.get("name")))
        for listener in in_use
        for item in (listener.get("tls") or {}).get("certificateRefs") or ()
    )
    built = (grants.build(ingress, secret, gateway, reader) for secret in secrets)
    return {ref_of(grant): grant for grant in built}


def _is_assumed(gateway: Ref, ingress: KIngress, reader: Reader) -> bool:
    """Return whether to assume that a Gateway exists although the input lacks it.

    Files that have no Gateway of that namespace do not show that this one is missing.
    """
    return not presence.is_missing(gateway, reader) and reader.assumes_ready(ingress.owner.ref)


def _report_missing(gateway: Ref) -> TranslationError:
    cause = f'gateway.{gateway.group} "{gateway.name}" not found'
    return TranslationError("GatewayDoesNotExist", f"{gateway} does not exist: {cause}")


def _report_local_tls(ingress: KIngress) -> tuple[Finding, ...]:
    if not ingress.select_tls(CLUSTER_LOCAL):
        return ()
    finding = Finding.of(
        codes.UNSUPPORTED_FEATURE,
        ingress.owner.ref,
        provider="gateway_api",
        what="TLS for cluster-local hosts",
        remedy="disable cluster-local-domain-tls in config-network",
    )
    return (finding,)

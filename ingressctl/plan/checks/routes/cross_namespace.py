"""Check the references to other namespaces that the target namespace has to permit.

`backend_refs` covers the backends of HTTPRoutes and GRPCRoutes.
"""

from collections.abc import Iterator

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import GATEWAY, HTTP_PROXY, HTTP_ROUTE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import overlay
from ingressctl.providers.gateway_api import backends, certificate_refs, listeners

_GROUP = HTTP_ROUTE[0]
_DELEGATION = (HTTP_PROXY[0], "TLSCertificateDelegation")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report missing ReferenceGrants and TLSCertificateDelegations."""
    for source, target, is_known in _list_ungranted(context):
        yield report_missing_grant(source, target, is_known=is_known)
    for ref, obj in context.list_objects(HTTP_PROXY):
        # Delegations are not read from a cluster, whose status reports a missing one.
        if not (overlay.is_live(obj) or context.settings.listed or ref in context.owners):
            yield from _check_delegation(ref, obj, context)


def report_missing_grant(source: Ref, target: Ref, *, is_known: bool) -> Finding:
    """Return the finding for a reference without a grant. If the input may lack it, it is minor."""
    text = backends.describe_missing_grant(source, target)
    return Finding.of(
        codes.REFERENCE_NOT_PERMITTED,
        source,
        text=text if is_known else f"in the input, {text}",
        permit="ReferenceGrant",
        namespace=target.namespace,
    ).lower_if(not is_known)


def _list_ungranted(context: CheckContext) -> Iterator[tuple[Ref, Ref, bool]]:
    """Yield each reference without a grant, and whether the grant is known to be missing."""
    for kind in (GATEWAY, *listeners.LISTENER_SETS):
        for ref, obj in context.list_objects(kind):
            denied = certificate_refs.list_denied(obj, context.reader)
            yield from ((ref, target, True) for target in denied)
    for name in ("HTTPRoute", "GRPCRoute", "TCPRoute", "TLSRoute", "UDPRoute"):
        for ref, obj in context.list_objects((_GROUP, name)):
            unchecked = _list_unchecked_backends(obj)
            # A provider reports the grants that its own routes need.
            rules = [] if ref in context.owners else _select([obj], "spec", "rules")
            for backend in (*unchecked, *_select(rules, "backendRefs")) if ref.namespace else ():
                target = backends.to_ref(backend, ref)
                if backends.may_refer(ref, target, context.reader):
                    continue
                is_known = backends.is_denied(ref, target, context.reader)
                if backend in unchecked or not is_known:  # route tables report the others
                    yield ref, target, is_known


def _list_unchecked_backends(route: Raw) -> list[Raw]:
    """Return the backends that route tables omit: those of filters, and of stream routes."""
    rules = _select([route], "spec", "rules")
    if route["kind"] not in ("HTTPRoute", "GRPCRoute"):
        return _select(rules, "backendRefs")
    filters = _select([*rules, *_select(rules, "backendRefs")], "filters")
    return _select(
        [*_select(filters, "requestMirror"), *_select(filters, "externalAuth")], "backendRef"
    )


def _check_delegation(ref: Ref, obj: Raw, context: CheckContext) -> Iterator[Finding]:
    secret = ((get_spec(obj).get("virtualhost") or {}).get("tls") or {}).get("secretName")
    namespace, _, name = str(secret or "").rpartition("/")
    if namespace in ("", ref.namespace):
        return
    for item in _select(list(context.snapshot.list(_DELEGATION, namespace)), "spec", "delegations"):
        targets = item.get("targetNamespaces")
        is_target = isinstance(targets, list) and ("*" in targets or ref.namespace in targets)
        if is_target and item.get("secretName") == name:
            return
    text = (
        f"no {_DELEGATION[1]} in namespace {namespace} delegates Secret {name} to {ref.namespace}"
    )
    yield Finding.of(
        codes.REFERENCE_NOT_PERMITTED, ref, text=text, permit=_DELEGATION[1], namespace=namespace
    )


def _select(holders: list[Raw], *keys: str) -> list[Raw]:
    """Return the mappings at a path, through any lists. Values of other types are skipped."""
    for key in keys:
        values = (holder.get(key) for holder in holders)
        items = (
            item for value in values for item in (value if isinstance(value, list) else [value])
        )
        holders = [item for item in items if isinstance(item, dict)]
    return holders

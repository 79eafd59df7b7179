"""Let HTTPRoutes of the public Gateway forward to the cluster-local Gateway.

InferenceServices and DomainMappings rewrite the Host and take this route. The local Gateway's
Service is in another namespace, so each of their namespaces needs a ReferenceGrant. The grant also
lets any HTTPRoute of that namespace publish cluster-local hosts, so it is written only if the
administrator sets `reference-grants` in config-gateway.
"""

from collections.abc import Iterator, Sequence

from ingressctl.api.knative import ingresses
from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.kserve import route_labels
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.refs import Raw, Ref, is_alias, is_terminating, labels_of, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import REFERENCE_GRANT, SERVICE
from ingressctl.core.results.shared_objects import SharedChanges, SharedObject
from ingressctl.core.route_format import parse_service
from ingressctl.core.routing import alias_service, service_protocols
from ingressctl.core.snapshot import Reader
from ingressctl.providers.gateway_api import backends
from ingressctl.providers.gateway_api.https_redirect import HTTP_PORT
from ingressctl.providers.gateway_api.inactive_rules import is_probe
from ingressctl.providers.gateway_api.knative import config, route_grants
from ingressctl.providers.gateway_api.knative.route_grants import GRANTEE_LABEL
from ingressctl.providers.gateway_api.overflow import MAX_RULES

_GRPC = {"type": "RegularExpression", "name": "content-type", "value": "^application/grpc.*"}


def sync_grant(ingress: KIngress, reader: Reader) -> SharedChanges:
    """Return the grant that the KIngresses of a namespace share, and remove outdated ones."""
    service, namespace = config.find_granted_service(reader), ingress.namespace
    grant = None
    if service and service.namespace != namespace:
        grant = backends.build_grant(namespace, service, {GRANTEE_LABEL: namespace})
    current = ref_of(grant) if grant else None
    outdated = [ref for ref in _list_grants(namespace, reader) if ref != current]
    if service:  # routes leave the previous local gateway only after this one serves
        outdated = [ref for ref in outdated if not _is_still_needed(ref, namespace, reader)]
    is_needed = _needs_grant(ingress.labels, ingress.rules)
    return SharedChanges(
        objects=(SharedObject(grant, (GRANTEE_LABEL,)),) if grant and is_needed else (),
        obsolete=tuple(outdated),
    )


def list_unused_grants(deleted: KIngress, reader: Reader) -> tuple[Ref, ...]:
    """Return the namespace's grants if no remaining KIngress needs them."""
    grants = _list_grants(deleted.namespace, reader)
    is_in_use = grants and any(
        not is_terminating(obj) and _needs_grant(labels_of(obj), ingresses.parse_rules(obj))
        for obj in reader.list(ingresses.KIND, deleted.namespace)
    )
    return () if is_in_use else grants


def bypass_aliases(desired: Sequence[Raw], namespace: str, reader: Reader) -> list[Raw]:
    """Replace ExternalName aliases of the local Gateway, which most gateways refuse.

    A rule that forwards only to the local Gateway gets a copy for gRPC, if that has its own port.
    """
    service = config.find_granted_service(reader) if any(map(_rewrites_host, desired)) else None
    if service is None:
        return list(desired)
    direct = [_bypass_in_rule(rule, namespace, service, reader) for rule in desired]
    port = service_protocols.find_second_h2_port(reader.get(service), HTTP_PORT)
    for_grpc = _iter_grpc_rules(direct, service, port) if port else ()
    return [*direct, *for_grpc][: max(MAX_RULES, len(direct))]


def _is_still_needed(grant: Ref, namespace: str, reader: Reader) -> bool:
    targets = route_grants.list_move_targets(reader)
    if any(ref_of(backends.build_grant(namespace, target)) == grant for target in targets):
        return True
    return route_grants.is_used(reader.get(grant) or {}, namespace, reader)


def _needs_grant(labels: Raw, ingress_rules: Sequence[ingresses.Rule]) -> bool:
    """Return whether a KIngress's routes need the ReferenceGrant for the local Gateway.

    The KIngress of a component stands in for its InferenceService, which has no finalizer.
    """
    paths = (path for rule in ingress_rules for path in rule.paths)
    return route_labels.SERVICE_LABEL in labels or any(path.rewrite_host for path in paths)


def _list_grants(namespace: str, reader: Reader) -> tuple[Ref, ...]:
    return tuple(map(ref_of, reader.list(REFERENCE_GRANT, None, {GRANTEE_LABEL: namespace})))


def _rewrites_host(rule: Raw) -> bool:
    return any(item["type"] == "URLRewrite" for item in rule.get("filters") or ())


def _bypass_in_rule(rule: Raw, namespace: str, service: Ref, reader: Reader) -> Raw:
    host = naming.internal_host(service.name, service.namespace, reader.settings.cluster_domain)

    def bypass(backend: Raw) -> Raw:
        stored = reader.get(Ref(*SERVICE, namespace, backend["name"])) or {}
        target = str(stored["spec"].get("externalName")).rstrip(".") if is_alias(stored) else ""
        alias, named = Ref(*SERVICE, namespace, backend["name"]), parse_service(target, "")
        if alias.name.endswith(ALIAS_SUFFIX) and alias_service.is_direct(alias, named):
            return {**backend, "name": named.name}
        if target != host:
            return backend
        return {**backend, "name": service.name, "namespace": service.namespace, "port": HTTP_PORT}

    if not _rewrites_host(rule):
        return rule
    return {**rule, "backendRefs": [bypass(backend) for backend in rule["backendRefs"]]}


def _iter_grpc_rules(direct: Sequence[Raw], service: Ref, port: int) -> Iterator[Raw]:
    for rule in direct:
        targets = {(ref.get("namespace"), ref["name"]) for ref in rule.get("backendRefs") or ()}
        if targets == {(service.namespace, service.name)} and not is_probe(rule):
            matches = [
                {**match, "headers": [*match.get("headers", ()), _GRPC]}
                for match in rule["matches"]
            ]
            moved = [{**ref, "port": port} for ref in rule["backendRefs"]]
            yield {**rule, "matches": matches, "backendRefs": moved}

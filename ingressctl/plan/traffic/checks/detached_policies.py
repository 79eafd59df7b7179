"""Report SecurityPolicies that attach to nothing, which leaves their routes open."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import GATEWAY, HTTP_ROUTE, KNATIVE_SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes
from ingressctl.providers.gateway_api.envoy_gateway import policies

_SECTIONS = {"Gateway": "listeners", "HTTPRoute": "rules", "GRPCRoute": "rules"}


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each target of an access policy that is known not to exist."""
    for ref, policy in context.list_objects(policies.SECURITY):
        for problem in _list_problems(policy, context.reader):
            yield Finding.of(codes.SECURITY_POLICY_DETACHED, ref, policy=str(ref), problem=problem)


def _list_problems(policy: Raw, reader: Reader) -> Iterator[str]:
    if not policies.is_access_control(policy):
        return
    spec, namespace = get_mapping(policy, "spec"), ref_of(policy).namespace
    # Knative's HTTPRoutes, which are named after their hosts, may be absent from files.
    has_hidden_routes = reader.has_any(KNATIVE_SERVICE, namespace)
    for target in (spec.get("targetRef"), *get_list(spec, "targetRefs")):
        kind, name, section = (get_text(target, key) for key in ("kind", "name", "sectionName"))
        if kind not in _SECTIONS or (has_hidden_routes and "." in name):
            continue
        ref = Ref(GATEWAY[0], kind, namespace, name)
        if (obj := reader.get(ref)) is None:
            has_namesake = any(ref_of(obj).name == name for obj in reader.list(ref.group_kind))
            if has_namesake or presence.is_missing(ref, reader):
                yield f"targets {ref}, which does not exist"
        elif section and section not in (
            get_text(item, "name") for item in get_list(obj.get("spec"), _SECTIONS[kind])
        ):
            yield f"targets section {section}, which {ref} does not have"
    selectors = [get_mapping(item) for item in get_list(spec, "targetSelectors")]
    is_local = all(
        selector.get("kind") == HTTP_ROUTE[1] and not selector.get("namespaces")
        for selector in selectors
    )
    routes = reader.list(HTTP_ROUTE, namespace) if selectors and is_local else ()
    is_known = routes and not (
        has_hidden_routes or presence.may_be_installed(namespace, reader.snapshot)
    )
    if is_known and not any(
        policies.is_selected(policy, policies.Target(route), reader) for route in routes
    ):
        yield f"selects none of the HTTPRoutes in namespace {namespace}"

"""Apply a source's `Visibility` to the owner's routes and children.

Sources build no public route for what is private, but what they keep may predate the label.
`exposure` does the same for stored route objects.
"""

from collections.abc import Iterable, Set

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import CLUSTER_LOCAL, KNATIVE_VISIBILITY
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, owner_of, ref_of, version_of
from ingressctl.core import findings
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import HostGroup, RewriteHost, Route, Rule
from ingressctl.core.results.outcome import Child, Event, Finding, Outcome, Patch
from ingressctl.core.route_format import is_tag_match, leads_to_any
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local
from ingressctl.core.source.visibility import PUBLIC, WITHHELD_REASON, Visibility
from ingressctl.core.status import conditions, stored_routes
from ingressctl.reconcile.served.state import Served

_PRIVATE = {"metadata": {"labels": {KNATIVE_VISIBILITY: CLUSTER_LOCAL}}}


def restrict(served: Served, reader: Reader) -> Served:
    """Remove what is public although the owner keeps it private.

    Retained xDS routes lose their public hosts even if `--compat` prunes nothing, because they
    cannot be deleted by hand.
    """
    obj, source, outcome = served.obj, served.source, served.outcome
    find_visibility = source and source.restrictions.find_visibility
    visibility = find_visibility(obj, reader) if find_visibility else PUBLIC

    outcome = _add_withdrawals(outcome, visibility.withdrawals, reader)
    if visibility.private_children:
        outcome = _label_children(obj, outcome, visibility.private_children, reader)
    if visibility.is_private:
        outcome = replace(outcome, keep=replace(outcome.keep, remove_public=True))
    if visibility.is_private and visibility.reason:
        outcome = _report(outcome, visibility.reason)
    served = replace(served, outcome=outcome, visibility=visibility)

    if served.outcome.keep.remove_public or cluster_local.is_marked_private(obj):
        served = served.map_retained(Route.drop_public_groups)
    if visibility.has_private_parts:
        served = served.map_routes(lambda route: _restrict_route(route, visibility))
    return served


def make_private(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Label all the owner's Knative Services cluster-local, whether desired or only stored."""
    refs = (*map(ref_of, reader.owned(owner_of(obj))), *(child.ref for child in outcome.children))
    services = {ref for ref in refs if ref.group_kind == KNATIVE_SERVICE}
    return _label_children(obj, outcome, services, reader)


def _report(outcome: Outcome, reason: Finding) -> Outcome:
    """Report why an object without the label is private. It stays Ready, since pods can call it."""
    text = findings.format_with_help(reason)
    outcome = replace(outcome, findings=(*outcome.findings, reason))
    if findings.get_level(reason) != "error":  # an error has the Event `VisibilityIgnored`
        outcome = replace(
            outcome, events=(*outcome.events, Event("Warning", WITHHELD_REASON, text))
        )
    status, kind = outcome.status, outcome.ready_condition
    if status is None or conditions.get_status(status, kind) != "True":
        return outcome
    explained = [
        {**item, "reason": WITHHELD_REASON, "message": text} if item["type"] == kind else item
        for item in status["conditions"]
    ]
    return replace(outcome, status={**status, "conditions": explained})


def _label_children(obj: Raw, outcome: Outcome, refs: Set[Ref], reader: Reader) -> Outcome:
    """Give stored children the label with a patch of its own, and keep it in their updates.

    An update may be denied for its spec, or wait for a pause to end. A deletion may be deferred.
    """
    children = tuple(
        _label_child(child, reader) if child.ref in refs else child for child in outcome.children
    )
    patches = (
        Patch(ref_of(stored), _PRIVATE, version=version_of(stored))
        for stored in filter(None, map(reader.get, sorted(refs)))
        if owner_of(obj).controls(stored) and not cluster_local.has_knative_local_label(stored)
    )
    return _add_withdrawals(replace(outcome, children=children), patches, reader)


def _label_child(child: Child, reader: Reader) -> Child:
    interim = child.interim
    if interim is not None and interim != reader.get(child.ref):
        interim = apply_merge_patch(interim, _PRIVATE)
    return replace(child, body=apply_merge_patch(child.body, _PRIVATE), interim=interim)


def _add_withdrawals(outcome: Outcome, patches: Iterable[Patch], reader: Reader) -> Outcome:
    """Add patches that end public access.

    The controller sends all `withdrawals`. A simulation, in which no write fails, applies only
    `patches`, so those omit the children that are rewritten anyway.
    """
    new = [patch for patch in patches if patch not in outcome.withdrawals]
    if not new:
        return outcome
    written = {*outcome.deletes, *(child.ref for child in outcome.children)}
    written.update(patch.ref for patch in outcome.patches)
    needed = (
        patch for patch in new if patch.ref not in written or is_paused(reader.get(patch.ref))
    )
    return replace(
        outcome, withdrawals=(*outcome.withdrawals, *new), patches=(*outcome.patches, *needed)
    )


def _restrict_route(route: Route, visibility: Visibility) -> Route:
    groups = (_restrict_group(group, visibility) for group in route.groups)
    return route.with_groups(tuple(group for group in groups if group.hosts))


def _restrict_group(group: HostGroup, visibility: Visibility) -> HostGroup:
    hosts, rules = group.hosts, group.rules
    if group.has_public_entry:
        hosts = tuple(host for host in hosts if not visibility.is_host_private(host.name))
    if group.has_public_entry and visibility.private_backends:
        rules = tuple(rule for rule in rules if not _has_private_backend(rule, visibility))
        hosts = hosts if rules else ()
    if group.has_public_entry or visibility.has_forwarded_requests:
        rules = tuple(rule for rule in rules if not _selects_private_tag(rule, visibility))
    return replace(group, hosts=hosts, rules=rules)


def _has_private_backend(rule: Rule, visibility: Visibility) -> bool:
    return leads_to_any(stored_routes.iter_rule_backends(rule, (), ""), visibility.private_backends)


def _selects_private_tag(rule: Rule, visibility: Visibility) -> bool:
    rewrite = rule.filter(RewriteHost)
    if not visibility.may_lead_to_private_tag(rewrite.host if rewrite else ""):
        return False
    tags = visibility.private_tags
    headers = (header for match in rule.matches for header in match.headers)
    return any(is_tag_match(header.name, header.value, tags) for header in headers)

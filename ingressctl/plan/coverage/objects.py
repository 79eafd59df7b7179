"""Find the changes to objects that neither the checks nor the traffic report evaluate."""

from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.knative import releases as knative_releases
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import SUSPEND
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, controller_of, labels_of, ref_of
from ingressctl.core.kinds import (
    AUTHORIZATION_POLICY,
    CONFIG_MAP,
    DESTINATION_RULE,
    HTTP_ROUTE,
    INFERENCE_GRAPH,
    INFERENCE_SERVICE,
    LLM_CONFIG,
    LLM_INFERENCE_SERVICE,
    REQUEST_AUTHENTICATION,
    VIRTUAL_SERVICE,
)
from ingressctl.core.results.outcome import Origin
from ingressctl.core.route_format import parse_service
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.coverage import (
    field_rules,
    leaves,
    newer_fields,
    proxy_tables,
    references,
    selectors,
)
from ingressctl.plan.coverage.field_rules import FieldRules, Treatment
from ingressctl.plan.coverage.gaps import Cause, Gap
from ingressctl.plan.coverage.leaves import Leaf
from ingressctl.plan.coverage.references import Reference
from ingressctl.plan.coverage.relations import RelatedObjects, can_route, is_model
from ingressctl.plan.installation import controllers
from ingressctl.plan.manifests import folder_filter, last_applied
from ingressctl.plan.manifests.field_owners import FieldOwners
from ingressctl.providers.istio.workloads import ROOT_NAMESPACE

_REVIEW = "review its effect on requests yourself, then accept the change"
UNREAD_KIND = Cause("ingressctl does not evaluate the kind {details}", _REVIEW)
UNREAD_FIELDS = Cause("ingressctl does not evaluate {details}", _REVIEW)
UNKNOWN_TARGET = Cause(
    "it refers to {details}, which the files do not define",
    "check the name, and pass that object with another -f",
)
DETACHED = Cause(
    "{details} still refers to a deleted object, and the effect is not evaluated",
    "update the reference, or keep the object",
)
UNKNOWN_ROUTES = Cause(
    "it may affect {details}, whose routes cannot be predicted",
    "follow the advice of IC8202 for that service",
)
FAILING = Cause(
    "the routes of {details} cannot be predicted, because of an error that it already had",
    "correct that error first; --show-all lists it",
)
SHADOWED = Cause(
    "another definition of {details} is used in its place",
    "delete one of the definitions, or declare the roots that are deployed",
)
SELECTION = Cause("it changes the labels by which {details} selects objects", _REVIEW)
PROXY_TABLE = Cause("it changes how a proxy's configuration routes to {details}", _REVIEW)
NAMESPACE_DELETED = Cause(
    "deleting a Namespace also deletes the objects in it", "keep it, or delete those objects too"
)
CONTROLLER_SETTINGS = Cause(
    "it changes the controller's {details}, which the prediction does not follow",
    "preview again with the new flags, or with the CLI of the new image, then accept the change",
)
UNKNOWN_RELEASE = Cause(
    "it installs KServe {details}, which this release of ingressctl does not know",
    "upgrade ingressctl, or read KServe's release notes and accept the change",
)
UNKNOWN_KNATIVE = Cause(
    "it installs Knative Serving {details}, which this release of ingressctl does not know",
    "upgrade ingressctl, or read Knative's release notes and accept the change",
)
MESH_MEMBERSHIP = Cause(
    "it changes how pods join the mesh, and with that whether {details} is enforced",
    "keep the sidecars, or protect the models in another way; then accept the change",
)
RUNTIME_DELETED = Cause(
    "it deletes the runtime of {details}, and the files show no other",
    "keep the runtime; if something else installs one, accept the change",
)
NOT_PRUNED = Cause(
    "the input lacks {details}, but --prune deletes only services from a directory",
    "compare with --against git:REF, which covers every kind",
)
NOT_COMPARED = Cause(
    "{details} cannot be read from the cluster, so it is unknown whether it changes",
    "compare with --against git:REF, or request the permission to list it",
    is_minor=True,
)

_RESOLVED_KINDS = ("Gateway", "GatewayClass", "IngressClass", "Secret", "Service")
_INSTALLER_KINDS = ("KnativeServing", "Subscription")
_DISPLAYED_DEPTH = 4


class ObjectChange(Record):
    """Two versions of an object that a user wrote. One is None if it is created or deleted."""

    ref: Ref
    before: Raw | None
    after: Raw | None
    origin: Origin | None
    has_server_fields: bool = False
    """Whether `before` is from a cluster and `after` is not, so that it lacks the defaults."""


@dataclass(frozen=True)
class Accounting:
    """Classifies changes. `before` and `after` include the generated objects."""

    before: Snapshot
    after: Snapshot
    lost: Container[Ref] = ()
    """The owners whose lost URLs are reported, so that their deletion needs no second warning."""
    is_complete: bool = False
    """Whether the snapshots come from a cluster, so that an absent object is missing."""
    is_unknown: Callable[[Raw], bool] = lambda _: False
    """Returns whether the routes that another controller writes for a service are unknown."""
    is_picker_rule: Callable[[Raw, Snapshot], bool] = lambda *_: False
    """Returns whether a DestinationRule is that of an endpoint picker in a snapshot."""
    is_absent_field: Callable[[Raw, str], bool] = lambda *_: False
    """Returns whether the cluster's release is known to lack a field that ingressctl lacks too."""
    is_routed: Callable[[str], bool] = lambda _: True
    """Returns whether a route, stored or predicted, has a host before or after the change."""
    failing: Container[Ref] = ()
    """The objects that fail to reconcile before the change, and that it does not repair."""
    may_be_openshift_ai: bool = True
    """Whether a controller that is not simulated may publish a graph that is labeled exposed."""
    has_kserve: bool = True
    """Whether KServe writes the workloads, and not ingressctl."""

    @cached_property
    def related(self) -> RelatedObjects:
        """The related objects. An ordinary edit of a model does not need them."""
        changed = (obj for obj in self.after if obj is not self.before.get(ref_of(obj)))
        return RelatedObjects((*self.before, *changed))

    def iter_gaps(self, change: ObjectChange) -> Iterator[Gap]:
        """Yield what is not checked about one change."""
        obj = change.after or change.before
        if obj is None or change.before == change.after or not can_route(change.ref):
            return
        finders: Mapping[Cause, Callable[[ObjectChange], Sequence[str]]] = {
            UNREAD_FIELDS if get_rules(change.ref) else UNREAD_KIND: self._list_unread,
            UNKNOWN_TARGET: self._list_unknown_targets,
            DETACHED: self._list_detached,
            UNKNOWN_ROUTES: self._list_unpredicted,
            FAILING: self._list_failing,
            MESH_MEMBERSHIP: self._list_dependent_policies,
            NAMESPACE_DELETED: self._list_namespace_members,
        }
        origins = (change.origin,) if change.origin else ()
        # These causes count only for a related object. That test is slow, so it comes last.
        for cause, find in finders.items():
            if (details := find(change)) and self.related.has(change.ref):
                yield Gap(change.ref, cause, origins, tuple(details))
        # These have their own test of whether a model is affected.
        if names := controllers.list_routing_changes(change.before or obj, obj):
            yield Gap(change.ref, CONTROLLER_SETTINGS, origins, tuple(names))
        if release := knative_releases.find_unknown_upgrade(change.before or obj, obj):
            yield Gap(change.ref, UNKNOWN_KNATIVE, origins, (release,))
        if names := self._list_proxied_models(change):
            yield Gap(change.ref, PROXY_TABLE, origins, tuple(names))
        for policy in self._list_reselecting(change):
            yield Gap(policy, SELECTION, origins, (str(policy),))

    def iter_shadowed_gaps(self, change: ObjectChange) -> Iterator[Gap]:
        """Yield the edit of a definition that another one overrides, if it could have mattered."""
        is_routing = folder_filter.defines_routing(change.after or {})
        if may_change_routes(change) and (is_routing or self.related.has(change.ref)):
            origins = (change.origin,) if change.origin else ()
            yield Gap(change.ref, SHADOWED, origins, (str(change.ref),))

    def _list_failing(self, change: ObjectChange) -> list[str]:
        """Name the object if it fails to reconcile, and its edit or deletion may change routes."""
        if change.after is None:
            is_unreported = change.ref in self.failing and change.ref not in self.lost
            return [str(change.ref)] if is_unreported else []
        is_edit = bool(change.before and change.after) and change.ref in self.failing
        return [str(change.ref)] if is_edit and may_change_routes(change) else []

    def _list_proxied_models(self, change: ObjectChange) -> list[str]:
        """Name the models whose rules in a proxy are edited, and the private ones that gain one."""
        if change.ref.group_kind != CONFIG_MAP:
            return []
        old, new = map(proxy_tables.list_entries, (change.before, change.after))
        names = []
        removed = [entry for entry in old if entry not in new]
        added = [entry for entry in new if entry not in old]
        for entry in (*removed, *added):
            for name, namespace in proxy_tables.iter_hosts(entry):
                model = self.related.find_model(name, namespace or change.ref.namespace)
                obj = model and self.after.get(model)
                if obj and (entry in old or "cluster-local" in labels_of(obj).values()):
                    names.append(str(model))
        return names

    def _list_reselecting(self, change: ObjectChange) -> list[Ref]:
        """Return the unevaluated policies for which a label edit changes what they apply to."""
        if not (change.before and change.after):
            return []
        edits = selectors.list_label_edits(change.before, change.after)
        if not edits:
            return []
        found = []
        for policy in self._policies:
            ref = ref_of(policy)
            if ref == change.ref or not _can_select(ref, change.ref):
                continue
            if any(selectors.is_selection_changed(policy, edit.old, edit.new) for edit in edits):
                found.append(ref)
        # Finding the related objects reads the whole snapshot, so it comes last.
        return found if found and self.related.has(change.ref) else []

    @cached_property
    def _policies(self) -> list[Raw]:
        """The objects that may select others, and that have settings which nothing evaluates."""
        found = []
        for obj in self.after:
            ref = ref_of(obj)
            if ref.group in ("", "apps") or not can_route(ref) or controller_of(obj):
                continue
            rules = get_rules(ref)
            if rules is None or (ref.kind.endswith("Policy") and _has_unchecked_spec(obj, rules)):
                found.append(obj)
        return found

    def _list_unread(self, change: ObjectChange) -> list[str]:
        """Name the changed fields that nothing evaluates, or the kind if nothing reads it."""
        if self._needs_no_review(change):
            return []
        rules, kind = get_rules(change.ref), change.ref.kind
        if change.ref.group_kind == DESTINATION_RULE and self._concerns_only_picker(change):
            rules = field_rules.PICKER_RULE
        if rules is None:
            return [kind] if _is_unread_kind_changed(change) else []
        found = self._drop_harmless_fields(_list_unchecked(change, rules), change)
        newer = newer_fields.list_changed(change.before, change.after, self.is_absent_field)
        return [*(f"{format_field(leaf)} of {kind}" for leaf in found), *newer]

    def _needs_no_review(self, change: ObjectChange) -> bool:
        """Return whether another finding reports a change, or it cannot affect a model."""
        kind = change.ref.kind
        # Other findings report these deletions.
        if change.after is None and (change.ref in self.lost or kind in ("Namespace", "Secret")):
            return True
        # Installing the platform cannot harm models that do not exist yet.
        if change.before is None and kind in _INSTALLER_KINDS and not self.related.has_models:
            return True
        return change.ref.group_kind == AUTHORIZATION_POLICY and self._guards_other_hosts(change)

    def _drop_harmless_fields(self, found: list[Leaf], change: ObjectChange) -> list[Leaf]:
        """Drop a new model's usual annotations, and what only another controller may act on."""
        if not self.has_kserve:
            found = [leaf for leaf in found if leaf.path != ("spec", SUSPEND)]
        if change.before is None and is_model(change.ref):
            found = [leaf for leaf in found if not self._is_usual_annotation(leaf, change.ref)]
        if change.ref.group_kind == INFERENCE_GRAPH and not self.may_be_openshift_ai:
            found = [leaf for leaf in found if not field_rules.is_exposed_label(leaf)]
        return found

    def _guards_other_hosts(self, change: ObjectChange) -> bool:
        """Return whether a policy only denies requests for hosts that cannot lead to a model.

        An ALLOW policy also denies whatever it does not name.
        """
        specs = [get_mapping(obj, "spec") for obj in (change.before, change.after) if obj]
        if any(spec.get("action") not in ("DENY", "CUSTOM") for spec in specs):
            return False
        rules = [rule for spec in specs for rule in get_list(spec, "rules")]
        targets = [target for rule in rules for target in get_list(rule, "to") or [{}]]
        named = [get_list(get_mapping(target, "operation"), "hosts") for target in targets]
        hosts = {str(host).lower().partition(":")[0] for found in named for host in found}
        return all(named) and all(
            self._is_other_host(host) or self._is_closed_host(host) for host in hosts
        )

    def _is_closed_host(self, host: str) -> bool:
        """Return whether a host is named after a model, as in ``iris-lab.``, and has no route."""
        models = map(ref_of, self.after.list(INFERENCE_SERVICE))
        names = tuple(f"{ref.name}{mark}{ref.namespace}." for ref in models for mark in "-.")
        return host.startswith(names) and "*" not in host and not self.is_routed(host)

    def _is_other_host(self, host: str) -> bool:
        """Return whether the files show a host's routes, and none of them leads to a model."""
        routes = [
            ref_of(obj)
            for snapshot in (self.before, self.after)
            for kind, field in ((VIRTUAL_SERVICE, "hosts"), (HTTP_ROUTE, "hostnames"))
            for obj in snapshot.list(kind)
            if host in get_list(obj.get("spec"), field)
        ]
        return "*" not in host and bool(routes) and not any(map(self.related.has, routes))

    def _is_usual_annotation(self, leaf: Leaf, model: Ref) -> bool:
        """Return whether an existing model has the annotation, so that a new one is alike."""
        if "annotations" not in leaf.path:
            return False
        others = self.before.list(model.group_kind)
        return any(
            leaf.setting == item.setting for obj in others for item in leaves.list_leaves(obj)
        )

    def _concerns_only_picker(self, change: ObjectChange) -> bool:
        """Return whether a DestinationRule applies only to an endpoint picker.

        If its host is edited, both versions must, because the old host loses the settings.
        """
        old, new = change.before, change.after
        if old and new and get_text(old, "spec", "host") != get_text(new, "spec", "host"):
            return self.is_picker_rule(old, self.before) and self.is_picker_rule(new, self.after)
        return self.is_picker_rule(new or old or {}, self.after if new else self.before)

    def _list_dependent_policies(self, change: ObjectChange) -> list[str]:
        """Name the Istio policies whose pods may gain or lose the proxy that enforces them."""
        if not (change.before and change.after):
            return []
        versions = map(leaves.list_leaves, (change.before, change.after))
        old, new = map(field_rules.read_mesh_settings, versions)
        if old == new:
            return []
        namespace = change.ref.namespace or change.ref.name  # the object may be a Namespace
        names = []
        for kind in (AUTHORIZATION_POLICY, REQUEST_AUTHENTICATION):
            for policy in self.after.list(kind):
                ref = ref_of(policy)
                is_mesh_wide = ref.namespace == ROOT_NAMESPACE and not _has_selector(policy)
                if ref.namespace == namespace or is_mesh_wide:
                    names.append(str(ref))
        return names

    def _list_unknown_targets(self, change: ObjectChange) -> list[str]:
        """Name what an edit newly refers to. An absent object is otherwise assumed to exist."""
        rules = get_rules(change.ref)
        has_targets = rules and (rules.is_route or rules.names_targets)
        if self.is_complete or not (change.before and change.after and has_targets):
            return []
        # Only a reference that replaces another of its kind can break what worked.
        old, new = map(references.list_references, (change.before, change.after))
        replaced = {item.kind for item in old if item not in new}
        names = [
            str(item)
            for item in new
            if item not in old
            and item.kind in replaced.intersection(_RESOLVED_KINDS)
            and not self._is_defined(item)
        ]
        selector = references.get_selector(change.after)
        if selector == references.get_selector(change.before):
            return names
        if not (selector and self._has_pods(selector)):
            names.append("the pods that it selects")
        return names

    def _is_defined(self, reference: Reference) -> bool:
        """Return whether the input has, or will generate, the object that a reference names."""
        if reference.kind == "Service" and self.related.is_generated(reference):
            return True
        return any(
            reference.matches(ref_of(obj))
            or (reference.kind == "Secret" and _is_issued(reference.name, obj))
            or _is_alias_target(reference, obj)
            for obj in self.after
        )

    def _has_pods(self, selector: Mapping[str, str]) -> bool:
        found = (get_mapping(obj, "spec", "template", "metadata", "labels") for obj in self.after)
        return any(selector.items() <= labels.items() for labels in found)

    def _list_detached(self, change: ObjectChange) -> list[str]:
        """Name what still refers to a deleted object, unless another check reports it."""
        if change.after is not None or change.ref in self.lost:
            return []
        return [
            str(referrer)
            for referrer, reference in self._references
            if reference.matches(change.ref)
            and not _is_reported_elsewhere(referrer, reference, change.ref)
            and self.related.has(referrer)
        ]

    def _list_unpredicted(self, change: ObjectChange) -> list[str]:
        """Name the services with unknown routes that a change may affect.

        Their own warning exists before and after the change, so it does not fail a gate.
        """
        if not (change.before and _changes_llm_input(change)):
            return []
        snapshot = self.before if change.after is None else self.after
        return [
            str(ref_of(service))
            for service in snapshot.list(LLM_INFERENCE_SERVICE)
            if _may_use(service, change.ref) and self.is_unknown(service)
        ]

    def _list_namespace_members(self, change: ObjectChange) -> list[str]:
        """Name the objects that remain in the files of a deleted Namespace."""
        if change.ref.kind != "Namespace" or change.after is not None:
            return []
        members = (ref_of(obj) for obj in self.after if not controller_of(obj))
        return [str(ref) for ref in members if ref.namespace == change.ref.name]

    @cached_property
    def _references(self) -> list[tuple[Ref, Reference]]:
        return [
            (ref, item)
            for obj in self.after
            if can_route(ref := ref_of(obj))
            for item in references.list_references(obj)
        ]


def get_rules(ref: Ref) -> FieldRules | None:
    """Return the rules for an object's fields, or None if nothing evaluates its kind."""
    if ref.group_kind == CONFIG_MAP:
        is_read = folder_filter.is_routing_config(ref.name)
        return field_rules.ROUTING_CONFIG if is_read else FieldRules()
    return field_rules.RULES.get(ref.group_kind)


def _is_unread_kind_changed(change: ObjectChange) -> bool:
    """Return whether an object of a kind without field rules is created, deleted or edited."""
    if change.before is None or change.after is None or _list_unchecked(change, FieldRules()):
        return True
    old, new = map(leaves.get_content, (change.before, change.after))
    return old != new and not change.has_server_fields


def _list_unchecked(change: ObjectChange, rules: FieldRules) -> list[Leaf]:
    """Return the changed leaves that are neither evaluated nor harmless."""
    before, after = change.before, change.after
    old, new = leaves.list_leaves(before), leaves.list_leaves(after)
    added, removed = leaves.subtract(new, old), leaves.subtract(old, new)
    if before and change.has_server_fields:
        removed = drop_server_fields(removed, before, new)

    # 1. The unchecked fields that change, and the additive ones that a remaining object loses.
    found = _select_treated(added, rules, "unchecked")
    if after:
        found += _select_treated(removed, rules, "unchecked", "additive")
    else:
        found += _select_treated(removed, rules, "unchecked")

    # 2. All unchecked fields, if they now apply to other requests. That happens when a match moves
    # to another rule or position, or when the object attaches to something else.
    unchecked = _select_treated(new, rules, "unchecked")
    removed_settings = {leaf.setting for leaf in removed}
    moved = [leaf for leaf in added if leaf.setting in removed_settings]
    reordered = leaves.list_reordered(old, new)
    is_rematched = any(map(field_rules.is_match, (*reordered, *moved)))
    if is_rematched or any(field_rules.is_attachment(leaf, rules) for leaf in (*added, *removed)):
        found += unchecked

    # 3. The unchecked fields whose values only change their order.
    paths = {leaf.path for leaf in unchecked}
    return found + [leaf for leaf in reordered if leaf.path in paths]


def _can_select(policy: Ref, target: Ref) -> bool:
    """Return whether a policy's namespace lets it select an object. Any may select a Namespace."""
    return not target.namespace or policy.namespace in ("", ROOT_NAMESPACE, target.namespace)


def _is_reported_elsewhere(referrer: Ref, reference: Reference, deleted: Ref) -> bool:
    """Return whether another check reports a reference to a deleted object."""
    if reference.role == "backend":
        return True
    if reference.role == "target":
        return referrer.kind == "SecurityPolicy"
    return deleted.kind in ("Gateway", "Secret")


def _changes_llm_input(change: ObjectChange) -> bool:
    """Return whether a change affects something from which KServe builds an LLM's routes."""
    ref, before, after = change.ref, change.before or {}, change.after or {}
    if ref.group_kind in (LLM_CONFIG, LLM_INFERENCE_SERVICE):
        rules = field_rules.RULES[ref.group_kind]
        old = _select_treated(leaves.list_leaves(change.before), rules, "evaluated")
        new = _select_treated(leaves.list_leaves(change.after), rules, "evaluated")
        return set(old) != set(new)
    if ref.kind not in ("Gateway", "HTTPRoute") and ref.name != configmaps.NAME:
        return False
    if before.get("spec") != after.get("spec"):
        return True
    return get_mapping(before, "data").get("ingress") != get_mapping(after, "data").get("ingress")


def _select_treated(found: Sequence[Leaf], rules: FieldRules, *treatments: Treatment) -> list[Leaf]:
    """Return the leaves that have one of the treatments."""
    return [leaf for leaf in found if field_rules.classify(leaf, rules) in treatments]


def _has_unchecked_spec(obj: Raw, rules: FieldRules) -> bool:
    found = (leaf for leaf in leaves.list_leaves(obj) if leaf.path[0] == "spec")
    return any(field_rules.classify(leaf, rules) == "unchecked" for leaf in found)


def may_change_routes(change: ObjectChange) -> bool:
    """Return whether an edit goes beyond the inert fields, and beyond what a model's pods run."""
    rules = get_rules(change.ref)
    changed = leaves.list_changed(change.before, change.after)
    old, new = map(leaves.get_content, (change.before, change.after))
    if old != new and (rules is None or not changed):  # the order of a list has no leaf
        return True
    return any(
        field_rules.classify(leaf, rules or FieldRules()) != "inert"
        and not (is_model(change.ref) and field_rules.is_pod_setting(leaf))
        for leaf in changed
    )


def _has_selector(policy: Raw) -> bool:
    return any(
        get_mapping(policy, "spec").get(key) for key in ("selector", "targetRef", "targetRefs")
    )


def drop_server_fields(removed: list[Leaf], live: Raw, written: list[Leaf]) -> list[Leaf]:
    """Leave out what a manifest lacks only because the cluster has added it."""
    applied = last_applied.read_applied(live) or {}
    if "spec" in applied:
        paths = {leaf.path for leaf in leaves.list_leaves({"metadata": {}, **applied})}
        return [leaf for leaf in removed if leaf.path in paths]
    # Without a record of the last apply, a scalar beside the written fields may be a default.
    parents = {leaf.path[:depth] for leaf in written for depth in range(len(leaf.path) + 1)}
    has_record = applied or FieldOwners(live).managers
    kept = []
    for leaf in removed:
        if leaf.path[0] == "metadata":
            if has_record:  # otherwise, any controller may have added the label or annotation
                kept.append(leaf)
        elif leaf.path[:-1] not in parents:
            kept.append(leaf)
    return kept


def _may_use(service: Raw, ref: Ref) -> bool:
    """Return whether an LLMInferenceService with unknown configs may use an object.

    Those configs may name any Gateway, unless the service names its own.
    """
    if ref.group_kind == LLM_INFERENCE_SERVICE:
        return ref == ref_of(service)
    if ref.kind not in ("Gateway", "HTTPRoute"):
        return True
    named = [item for item in references.list_references(service) if item.role == "dependency"]
    if any(item.matches(ref) for item in named):
        return True
    has_gateway = bool(get_mapping(service, "spec", "router", "gateway").get("refs"))
    return ref.kind == "Gateway" and not has_gateway


def _is_alias_target(reference: Reference, obj: Raw) -> bool:
    """Return whether a generated alias leads to the Service, as it does to the chart's gateway."""
    host = get_text(obj, "spec", "externalName") if controller_of(obj) else ""
    return bool(host) and reference.matches(parse_service(host, ""))


def _is_issued(secret: str, obj: Raw) -> bool:
    """Return whether an object is the cert-manager Certificate that creates a Secret."""
    return obj["kind"] == "Certificate" and get_text(obj, "spec", "secretName") == secret


def format_field(leaf: Leaf) -> str:
    """Name a field without its value, which may be a secret."""
    if key := field_rules.get_metadata_key(leaf):
        return f"the {leaf.path[-2].removesuffix('s')} {key}"
    if leaf.path[0] == "spec":
        return ".".join(leaf.path[:_DISPLAYED_DEPTH])
    return leaf.path[0]

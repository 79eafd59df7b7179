"""Translate a Knative Service's traffic block into a route to its revisions.

This reproduces what Knative's Route controller and networking layer would serve, so that `explain`
and the local proxy can reach a revision without Knative. An up-to-date status.traffic takes
precedence over spec.traffic, and is the only place where gradual rollouts appear.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import partial

from ingressctl.api.refs import (
    Raw,
    Ref,
    annotations_of,
    controller_of,
    group_of,
    labels_of,
    owner_of,
    ref_of,
)
from ingressctl.core import knative_hosts
from ingressctl.core.model import (
    ANY,
    MESH,
    Entry,
    Group,
    HeaderMatch,
    Host,
    Match,
    Retries,
    Role,
    Route,
    Rule,
    Service,
    SetHeaders,
    Split,
)
from ingressctl.core.world import Kind, Reads
from ingressctl.sources.knative import gateways, resolution
from ingressctl.sources.knative.resolution import TrafficTarget

KNATIVE_SERVICE: Kind = ("serving.knative.dev", "Service")
REVISION = resolution.REVISION
ROUTE_LABEL = "serving.knative.dev/route"
TAG_HEADER = "Knative-Serving-Tag"
HTTP1_PORT, H2C_PORT = 80, 81


def build_route(obj: Raw, *, reads: Reads) -> Route | None:
    """Return the route of a Knative Service, or None if it has no revision yet.

    Raises NameFault or ConfigError.
    """
    by_name = group_by_tag(resolve_targets(obj, reads=reads))
    if not by_name:
        return None
    ref = ref_of(obj)
    groups = tuple(
        group
        for tag in sorted(by_name)
        for group in _build_groups(obj, tag, _build_rules(obj, tag, by_name, reads), reads)
    )
    name = get_route_name(ref)
    return Route(Ref(ref.group, ref.kind, ref.namespace, name), owner_of(obj), groups)


def get_route_name(service: Ref) -> str:
    """Return the name that net-istio gives the Service's ingress VirtualService."""
    return f"{service.name}-ingress"


def resolve_targets(obj: Raw, *, reads: Reads) -> tuple[TrafficTarget, ...]:
    """Resolve a Service's traffic targets to revisions, skipping those that have none."""
    status, meta = obj.get("status") or {}, obj.get("metadata") or {}
    served = status.get("traffic") or ()
    is_current = status.get("observedGeneration") == meta.get("generation", object())
    desired = (obj.get("spec") or {}).get("traffic") or [{"latestRevision": True, "percent": 100}]
    entries = (
        {**entry, "configurationName": ref_of(obj).name}
        for entry in (served if is_current and served else desired)
    )
    return resolution.resolve(entries, partial(_predict_child, obj, reads)).targets


def _predict_child(service: Raw, reads: Reads, kind: Kind, name: str) -> Raw:
    """Stand in for a Service's Configuration or Revision, which snapshots rarely include."""
    if kind == resolution.CONFIGURATION:
        return {
            "status": {"latestReadyRevisionName": get_latest_ready_revision(service, reads=reads)}
        }
    stored = reads.get(Ref(*kind, ref_of(service).namespace, name)) or {}
    template = (service.get("spec") or {}).get("template") or {}
    return {
        "spec": stored.get("spec") or template.get("spec"),
        "status": {"conditions": [{"type": "Ready", "status": "True"}]},
    }


def get_latest_ready_revision(obj: Raw, *, reads: Reads) -> str:
    """Return the latest ready revision from status, or a predicted one if assumed ready."""
    name = str((obj.get("status") or {}).get("latestReadyRevisionName") or "")
    if name or not any(reads.assumes_ready(ref) for ref in _iter_self_and_owner(obj)):
        return name
    return _predict_latest_revision(obj)


def _iter_self_and_owner(obj: Raw) -> Iterator[Ref]:
    yield ref_of(obj)
    owner = controller_of(obj)
    if owner is not None:
        group = group_of(str(owner.get("apiVersion") or ""))
        namespace = ref_of(obj).namespace
        yield Ref(group, str(owner.get("kind") or ""), namespace, str(owner.get("name") or ""))


def _predict_latest_revision(obj: Raw) -> str:
    """Return ``NAME-00001``, or the revision after the highest pinned one.

    A canary splits traffic between the latest and a pinned revision, so the two must differ.
    """
    name = ref_of(obj).name
    pinned = (
        str(entry.get("revisionName") or "")
        for entry in (obj.get("spec") or {}).get("traffic") or ()
    )
    numbers = (text.removeprefix(f"{name}-") for text in pinned if text.startswith(f"{name}-"))
    before = max((int(number) for number in numbers if number.isdecimal()), default=0)
    return f"{name}-{before + 1:05d}"


def group_by_tag(table: Iterable[TrafficTarget]) -> Mapping[str, tuple[TrafficTarget, ...]]:
    """Group targets by tag, with all of them also listed under "".

    Targets for the same revision are merged. A group with one revision sends it 100%.
    """
    lists: dict[str, list[TrafficTarget]] = {}
    for target in table:
        lists.setdefault("", []).append(target)
        if target.tag:
            lists.setdefault(target.tag, []).append(target)
    return {name: _merge_by_revision(found) for name, found in lists.items()}


def _merge_by_revision(found: Iterable[TrafficTarget]) -> tuple[TrafficTarget, ...]:
    kept = resolution.merge(found, key=lambda target: target.revision)
    return (replace(kept[0], percent=100),) if len(kept) == 1 else kept


def _build_rules(
    obj: Raw, tag: str, by_name: Mapping[str, tuple[TrafficTarget, ...]], reads: Reads
) -> tuple[Rule, ...]:
    """Return the rules for one tag's hosts, including tag header rules if enabled."""
    if not _is_tag_header_routing_enabled(reads):
        return (_build_rule(obj, "traffic", by_name[tag], "tag" if tag else "revision"),)
    if tag:
        header_filter = SetHeaders(((TAG_HEADER, tag),))
        return (_build_rule(obj, "traffic", by_name[tag], "tag", header_filter=header_filter),)
    header_filter = SetHeaders((("Knative-Serving-Default-Route", "true"),))
    return (
        *(
            _build_rule(
                obj,
                f"tag-{name}",
                by_name[name],
                "tag",
                matches=(Match(headers=(HeaderMatch(TAG_HEADER, "exact", name),)),),
            )
            for name in sorted(by_name)
            if name
        ),
        _build_rule(obj, "traffic", by_name[""], "revision", header_filter=header_filter),
    )


def _build_rule(
    obj: Raw,
    name: str,
    found: tuple[TrafficTarget, ...],
    role: Role,
    *,
    matches: tuple[Match, ...] = ANY,
    header_filter: SetHeaders | None = None,
) -> Rule:
    ref = ref_of(obj)
    return Rule(
        name=name,
        matches=matches,
        splits=tuple(
            _build_split(ref.namespace, target, role) for target in found if target.percent
        ),
        filters=(header_filter,) if header_filter else (),
        retries=Retries(0),
        reason=f"traffic of {ref}",
        tag=found[0].tag if role == "tag" else "",
    )


def _build_split(namespace: str, target: TrafficTarget, role: Role) -> Split:
    return Split(
        Service(namespace, target.revision),
        H2C_PORT if target.is_h2c else HTTP1_PORT,
        target.percent,
        (
            ("Knative-Serving-Revision", target.revision),
            ("Knative-Serving-Namespace", namespace),
        ),
        role,
    )


def _is_tag_header_routing_enabled(reads: Reads) -> bool:
    namespace = reads.settings.knative_namespace
    text = reads.config(namespace, "config-features", "tag-header-based-routing") or ""
    return text.lower() == "enabled"


def _build_groups(obj: Raw, tag: str, rules: tuple[Rule, ...], reads: Reads) -> tuple[Group, ...]:
    """Return the cluster-local group and, unless the tag is private, the public group."""
    ref, known = ref_of(obj), gateways.find(reads)
    full, *short = knative_hosts.list_local_hosts(ref.name, ref.namespace, reads=reads, tag=tag)
    local_hosts = (
        Host(full, "exact", "local", "internal"),
        *(Host(name, "short", "local", "internal") for name in short),
    )
    local = tuple(Entry("gateway", name, reach="local") for name, _ in known.local)
    group = Group(local_hosts, (*local, MESH), rules)
    if is_private(obj, tag, reads=reads):
        return (group,)
    host = knative_hosts.render_host(
        ref.name,
        ref.namespace,
        labels=labels_of(obj),
        annotations=annotations_of(obj),
        reads=reads,
        tag=tag,
    )
    public = tuple(Entry("gateway", name) for name, _ in known.public)
    public_group = Group((Host(host, origin="tag" if tag else "template"),), public, rules)
    return (group, public_group)


def is_private(obj: Raw, tag: str, *, reads: Reads) -> bool:
    """Return whether the Knative Service or its placeholder Service is cluster-local.

    Raises NameFault or ConfigError.
    """
    if knative_hosts.is_local(labels_of(obj), reads=reads):
        return True
    ref = ref_of(obj)
    name = knative_hosts.render_tagged_name(ref.name, tag, reads=reads)
    placeholder = labels_of(reads.get(Ref("", "Service", ref.namespace, name)) or {})
    return placeholder.get(ROUTE_LABEL) == ref.name and bool(
        placeholder.get(knative_hosts.VISIBILITY)
    )

"""Collect an object's root cause, owner chain, traffic splits, URLs and managers.

An object from a cluster is described as it is, and is reconciled once only to collect findings. An
object that exists only in manifests is described as it would be after reconciling.
"""

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime
from typing import Any
from urllib.parse import urlsplit

from ingressctl.api.formats.messages import field_paths
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.inferenceservices import KIND as INFERENCE_SERVICE
from ingressctl.api.kserve.inferenceservices import WORKERS_PATH
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import (
    Kind,
    Raw,
    Ref,
    annotations_of,
    display_kind,
    kind_of,
    ref_of,
    uid_of,
)
from ingressctl.core import findings as table
from ingressctl.core import naming
from ingressctl.core.control_annotations import PAUSED
from ingressctl.core.kinds import DEPLOYMENT, GATEWAY, INGRESS_CLASS, ISTIO_GATEWAY
from ingressctl.core.missing_objects import presence
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding, ReconcileFailure
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source import cluster_local
from ingressctl.core.status import route_record, route_status
from ingressctl.core.table import Table, host_matches
from ingressctl.extensions.serving.resources import DOMAIN_MAPPING, KSERVICE
from ingressctl.finding_codes import codes, symptoms
from ingressctl.plan.checks import runner, unreadable
from ingressctl.plan.describe import (
    installation_outages,
    load_failures,
    owner_chain,
    pending_edits,
    ready_state,
    revision_scales,
    rollout_state,
    route_rows,
    tag_routes,
    traffic_splits,
    update_failures,
)
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.describe.ready_state import ReadyState
from ingressctl.plan.describe.revision_scales import RevisionScale
from ingressctl.plan.describe.route_rows import RouteRow
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.plan.describe.traffic_splits import TrafficSplit
from ingressctl.plan.manifests import overlay, ownership
from ingressctl.plan.routing import predicted_routes, proxy_routes
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.simulate import engine, unreadable_inputs
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.guard import approval
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.resources import kind_names

DOMAIN_NOT_CLAIMED = "DomainAlreadyClaimed"
"""Knative gives this reason, and blames another DomainMapping, even if there is no claim at all."""
_SPEC_ERRORS = (codes.KNATIVE_REJECTS_COMPONENT, codes.NO_USABLE_RUNTIME)


class RootCause(Record):
    """The object that blocks readiness, its reason and message, and a suggested fix."""

    ref: Ref
    reason: str
    message: str
    help: str = ""

    @staticmethod
    def from_finding(finding: Finding, default: Ref) -> RootCause:
        """Convert a finding. `default` is used if it names no object."""
        ref = finding.refs[0] if finding.refs else default
        message = field_paths.prefix_message(finding.path, table.format_message(finding))
        return RootCause(ref, finding.code, message, table.format_help(finding))

    @staticmethod
    def from_error(error: ReconcileFailure, ref: Ref) -> RootCause:
        """Convert a reconcile error."""
        message = field_paths.prefix_message(error.path, error.message)
        return RootCause(ref, "", message, error.remedy)

    def format_for(self, ref: Ref) -> str:
        """Format the cause in a message about `ref`, without naming that object again."""
        return self.detail if self.ref == ref else self.text

    @property
    def text(self) -> str:
        """The cause as ``Kind namespace/name: Reason: message``."""
        return ": ".join(part for part in (str(self.ref), self.detail) if part)

    @property
    def detail(self) -> str:
        """The cause as ``Reason: message``, or "" if both are empty."""
        return ": ".join(part for part in (self.reason, self.message) if part)


class ObjectUrl(Record):
    """A URL of the object. `note` gives its purpose and is empty for the main URL."""

    text: str
    note: str = ""
    is_routed: bool = True


class FieldManager(Record):
    """An entry of `managedFields`. `subresource` is empty for the main resource."""

    name: str
    subresource: str
    operation: str
    time: str


class Description(Record):
    """Everything that `describe` reports about one object."""

    obj: Raw
    node: OwnerNode
    owners: tuple[OwnerNode, ...]
    cause: RootCause | None
    urls: tuple[ObjectUrl, ...]
    splits: tuple[TrafficSplit, ...]
    rows: tuple[RouteRow, ...]
    findings: tuple[Finding, ...]
    managers: tuple[FieldManager, ...]
    paused: str
    step: ReconcileResult | None
    snapshot: Snapshot
    tags: tuple[TagRoute, ...] = ()
    bypasses: tuple[str, ...] = ()
    """The requests to which a Standard-mode canary's share does not apply."""
    rollout: Progress | None = None
    scales: tuple[RevisionScale, ...] = ()
    pending_workloads: tuple[Ref, ...] = ()
    """The workloads that lack an edit of the spec."""
    outage: str = ""
    """The outage of the controller or the gateway that the stored status does not reflect."""
    is_serving_in_doubt: bool = False
    """Whether that outage can fail requests."""

    @property
    def ref(self) -> Ref:
        """The object's identity."""
        return self.node.ref

    def is_outdated(self, child: Ref) -> bool:
        """Return whether the controller has yet to apply the current spec to a child."""
        return self.step is not None and child in map(ref_of, self.step.changes.changed)

    def find_spec_error(self) -> RootCause | None:
        """Return why the latest spec cannot be applied. The status may describe an earlier one."""
        for finding in self.findings:
            is_error = table.get_level(finding) == "error" and finding.refs[:1] == (self.ref,)
            if is_error and finding.code in _SPEC_ERRORS and self._is_certain(finding):
                return RootCause.from_finding(finding, self.ref)
        return None

    def list_failed_calls(self) -> list[Finding]:
        """Return the object's calls of a wrong host. It is Ready, although its requests fail."""
        own = (item for item in self.findings if item.refs[:1] == (self.ref,))
        return [item for item in own if item.code in symptoms.FAILED_CALL and not item.is_minor]

    def find_failed_workload(self) -> RootCause | None:
        """Return the failure of a canary, an update or an explainer, which Ready ignores."""
        failed = (child for child in self.node.children if ready_state.has_failed(child.obj or {}))
        return next((_to_cause(owner_chain.find_root_cause(item) or item) for item in failed), None)

    def _is_certain(self, finding: Finding) -> bool:
        """Return whether the snapshot is complete enough to trust a finding.

        A dump may have been taken without the runtimes.
        """
        has_runtimes = any(map(self.snapshot.has_any, unreadable_inputs.RUNTIME_KINDS))
        return has_runtimes or finding.code != codes.NO_USABLE_RUNTIME

    def list_update_failures(self) -> Iterator[RootCause]:
        """Yield why the pods of the current spec fail while older pods remain."""
        for deployment, failed in update_failures.list_failures(self.node, self.splits):
            if not self.is_outdated(deployment.ref):
                yield _to_cause(failed)

    def list_canary_crashes(self) -> Iterator[RootCause]:
        """Yield the crashing pods of unready canaries that the spec or a plan sends traffic to."""
        planned = self.rollout.canary if self.rollout else None
        awaited = {
            Ref(*DEPLOYMENT, self.ref.namespace, share.backend)
            for split in self.splits
            for share in split.shares
            if share.role == "canary"
            and share.state.is_unready
            and (share.desired or share.variant == planned)
        }
        for child in self.node.children:
            is_current = child.ref in awaited and not self.is_outdated(child.ref)
            if is_current and (pod := update_failures.find_crash(child)):
                yield _to_cause(pod)


class _RootState(Record, kw_only=True):
    """The top owner of a described object, after it was reconciled."""

    root: Raw
    reader: Reader
    """Reads the objects as they are shown."""
    simulation: engine.Simulation
    result: ReconcileResult | None
    is_live: bool
    """Whether it is shown as a cluster stores it."""
    written: Snapshot | None
    """The inputs of the command's prediction, if the simulation is a part of that."""


def describe(
    obj: Raw,
    snapshot: Snapshot,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    extra_tables: tuple[Table, ...] = (),
    forbidden: frozenset[Kind] = frozenset(),
    predicted: engine.Simulation | None = None,
    written: Snapshot | None = None,
) -> Description:
    """Describe an object in a snapshot.

    `forbidden` lists the kinds that the user may not read. Their absence is not an error.
    If the snapshot is a prediction, `predicted` is its simulation and `written` has its inputs.
    """
    stored = Reader(snapshot, settings, providers=providers)
    state = _reconcile_root(obj, stored, now, predicted, written)
    reader, shown, result = state.reader, state.reader.snapshot, state.result
    obj = shown.get(ref_of(obj)) or obj

    node = owner_chain.build_tree(obj, shown, missing=_list_missing_children(state))
    reported = _collect_findings(node, state, state.written or snapshot)
    if result and unreadable.lacks_runtime(result, forbidden):
        reported = tuple(item for item in reported if item.code != codes.NO_USABLE_RUNTIME)

    # List the routes, including the xDS routes, which no object holds.
    tables = _select_proxy_tables(state, snapshot, given=extra_tables)
    rows = _list_routes(node, reader, tables)
    tags = tag_routes.find(state.simulation, reader, now=now, only=(node.ref,))
    urls = tuple(dict.fromkeys(_list_urls(obj, rows)))
    if route_status.is_kserve_kind(obj) and _should_verify_urls(state, forbidden):
        by_host = HostTables(reader, tables)
        urls = tuple(_mark_unrouted(url, by_host) for url in urls)

    # Find the traffic shares, and the edits that have not reached them yet.
    progress = rollout_state.get_progress(obj, result, reader)
    untagged = (row for row in rows if all(tag.header or tag.host != row.host for tag in tags))
    splits = traffic_splits.find(_predict_traffic(node, reader), untagged, reader, progress)
    node = traffic_splits.mark_starting_canaries(node, splits)
    pending = pending_edits.list_outdated(node, reader, now)

    # Find out why the object is not Ready, or why its stored status may be outdated.
    is_partial = bool(forbidden - kind_names.DETAIL_KINDS)
    own_result = result if ref_of(state.root) == node.ref else None
    outage = installation_outages.Outage("", can_fail_requests=False)
    if state.is_live or uid_of(state.root):
        outage = installation_outages.find(node.ref.namespace, snapshot, uses_gateway=bool(tables))
    cause = _find_cause(node, splits, reported, own_result, is_partial=is_partial)
    if down := next((item for item in reported if item.code == codes.STABLE_MODEL_DOWN), None):
        cause = replace(
            cause or RootCause.from_finding(down, node.ref), help=table.format_help(down)
        )
    return Description(
        obj=obj,
        node=node,
        owners=tuple(_list_owner_nodes(obj, shown)),
        cause=cause,
        urls=urls,
        splits=splits,
        rows=rows,
        findings=reported,
        managers=tuple(_list_managers(obj)),
        paused=annotations_of(obj).get(PAUSED, ""),
        step=result,
        snapshot=shown,
        tags=tags,
        bypasses=tuple(traffic_splits.explain_bypasses(obj, reader)),
        rollout=progress,
        scales=revision_scales.find(node, shown),
        pending_workloads=tuple(pending),
        outage=outage.text,
        is_serving_in_doubt=outage.can_fail_requests,
    )


def _reconcile_root(
    obj: Raw,
    stored: Reader,
    now: datetime,
    predicted: engine.Simulation | None,
    written: Snapshot | None,
) -> _RootState:
    """Reconcile an object's top owner, unless the prediction has done so."""
    snapshot, settings = stored.snapshot, stored.settings
    # A KIngress is reconciled by itself, although it has an owner.
    root = obj if kind_of(obj) == ingresses.KIND else owner_chain.find_root(obj, snapshot)
    ref = ref_of(root)
    if predicted and any(step.ref == ref for step in predicted.steps):
        is_live = False
        related = {ref, *ownership.iter_descendants([ref], snapshot)}
        steps = tuple(step for step in predicted.steps if step.ref in related)
        simulation = replace(predicted, steps=steps)
    else:
        is_live, written = overlay.is_live(root), None
        simulation = engine.run(
            snapshot,
            settings,
            now=now,
            providers=stored.providers,
            only=frozenset((ref,)),
            passes=1 if is_live else engine.MAX_PASSES,
        )
    result = next((step for step in simulation.steps if step.ref == ref), None)

    # Show a live object as it is stored, and one from a file as the controller would leave it.
    shown = snapshot if is_live else simulation.snapshot
    if is_live and settings.controller.shares_status and result and result.status:
        shown = shown.overlay((route_status.mark_pending(root, result.status),))
    return _RootState(
        root=shown.get(ref) or root,
        reader=Reader(shown, settings, providers=stored.providers),
        simulation=simulation,
        result=result,
        is_live=is_live,
        written=written,
    )


def _list_missing_children(state: _RootState) -> tuple[Raw, ...]:
    """Return the children that were never created, if they may explain an unready owner."""
    if state.is_live and state.result and ready_state.get_state(state.root).is_unready:
        return state.result.changes.created
    return ()


def _should_verify_urls(state: _RootState, forbidden: frozenset[Kind]) -> bool:
    """Return whether a reported URL may lack a route, and the user can read the routes."""
    # ingressctl's controller reports a URL only once it is routed. But like KServe, it gives the
    # components of a private service public URLs.
    routes = state.reader.settings.controller.routes
    is_own_status = bool(uid_of(state.root)) and routes.reports_only_routed_urls
    is_private = cluster_local.is_marked_private(state.root) or cluster_local.is_enforced(
        state.root, state.reader
    )
    if is_own_status and not is_private:
        return False
    if presence.is_bare_export(ref_of(state.root), state.reader):
        return False
    return forbidden.isdisjoint(registry.list_routing_kinds(state.reader.providers))


def _predict_traffic(node: OwnerNode, reader: Reader) -> OwnerNode:
    """Give the Knative Services that no cluster has seen the split that their routes have."""
    if node.obj and node.ref.group_kind == KSERVICE.identity and not overlay.is_live(node.obj):
        return replace(node, obj=predicted_routes.add_traffic_status(node.obj, reader))
    return replace(node, children=tuple(_predict_traffic(item, reader) for item in node.children))


def _select_proxy_tables(
    state: _RootState, snapshot: Snapshot, *, given: tuple[Table, ...]
) -> tuple[Table, ...]:
    """Return the xDS routes: those of the prediction, the recorded ones, or computed ones."""
    root, result = state.root, state.result
    settings, providers = state.reader.settings, state.reader.providers
    if state.written is not None:
        return given
    if state.is_live and (recorded := route_record.read(root)):
        stored = engine.Simulation(snapshot, (), 0, snapshot)
        return proxy_routes.build_tables(
            stored, settings, providers, recorded={ref_of(root): recorded}
        )
    # Compute the routes only if the controller would serve them.
    if result is None or (given and not result.output.routes):
        return given
    if not rollout_state.is_acknowledged(root, result, settings):
        return given
    return proxy_routes.build_tables(state.simulation, settings, providers)


def _list_owner_nodes(obj: Raw, snapshot: Snapshot) -> Iterator[OwnerNode]:
    """Yield the owners, starting with the direct one."""
    for ref in owner_chain.list_owners(obj, snapshot):
        owner = snapshot.get(ref)
        unread = ReadyState("", "NotThere", "the object does not exist or cannot be read")
        yield OwnerNode(ref, owner, ready_state.get_state(owner) if owner is not None else unread)


def _collect_findings(
    node: OwnerNode, state: _RootState, snapshot: Snapshot
) -> tuple[Finding, ...]:
    """Return the findings for the object and its descendants, except shared gateways."""
    root, simulation, settings = state.root, state.simulation, state.reader.settings
    concerned = frozenset(item.ref for item in node.walk() if not _is_shared(item.ref, node))
    reported = tuple(finding for step in simulation.steps for finding in step.findings)
    if ref_of(root) == node.ref:
        reported += admission_review.find_rejections(root, snapshot=snapshot, settings=settings)
        reported += _find_template_mistakes(root, snapshot, settings)
    else:
        reported = tuple(item for item in reported if any(ref in concerned for ref in item.refs))
    checked = runner.check_objects(concerned, simulation, base=snapshot, settings=settings)
    checked += tuple(predicted_routes.find_failures(concerned, state.reader))
    holds = approval.report_holds(snapshot, settings)
    return tuple(sorted(dict.fromkeys((*reported, *checked, *holds)), key=runner.get_sort_key))


def _find_template_mistakes(
    obj: Raw, snapshot: Snapshot, settings: Settings
) -> tuple[Finding, ...]:
    """Return the warnings that creating a Knative object prints. A stored one is not reviewed."""
    if ref_of(obj).group != KSERVICE.group:
        return ()
    manifest = {**obj, "metadata": {**obj["metadata"], "uid": ""}, "status": {}}
    return admission_review.review(
        manifest, old=None, snapshot=snapshot, settings=settings
    ).warnings


def _is_shared(ref: Ref, node: OwnerNode) -> bool:
    """Return whether `ref` is a gateway or class, other than the described object."""
    shared = (ISTIO_GATEWAY, GATEWAY, INGRESS_CLASS)
    return ref != node.ref and ref.group_kind in shared


def _list_routes(
    node: OwnerNode, reader: Reader, extra_tables: tuple[Table, ...]
) -> tuple[RouteRow, ...]:
    """Return the routes of the object and its descendants."""
    descendants = frozenset(item.ref for item in node.walk())
    kinds = registry.list_routing_kinds(reader.providers)
    if not extra_tables and not any(ref.group_kind in kinds for ref in descendants):
        return ()
    tables = route_rows.build_tables(reader, extra_tables)
    return route_rows.list_rows(tables, reader, include=lambda ref: ref in descendants)


def _is_unreported_outage(finding: Finding, node: OwnerNode) -> bool:
    """Return whether a finding shows that an object cannot serve, although its status is Ready.

    A revision is healthy without an activator. A manifest's workers are assumed to start.
    """
    if finding.code == codes.RELEASE_LACKS_FEATURE and finding.path == WORKERS_PATH:
        return not uid_of(node.obj or {})
    return finding.code == codes.NO_ACTIVATOR_RUNNING


def _find_cause(
    node: OwnerNode,
    splits: Iterable[TrafficSplit],
    reported: tuple[Finding, ...],
    result: ReconcileResult | None,
    *,
    is_partial: bool,
) -> RootCause | None:
    """Return the root cause if the object is not ready.

    A model that failed to load takes precedence, then a failed descendant, then a reconcile or
    check error, then a canary or a pending object.
    """
    found = owner_chain.find_root_cause(node)
    if found is None and (node.state.status == "True" or result is None):
        outage = next((item for item in reported if _is_unreported_outage(item, node)), None)
        return None if outage is None else RootCause.from_finding(outage, node.ref)
    if load_failure := load_failures.find_load_failure(node):
        hint = _suggest_next_step(found) if found else ""
        return RootCause(node.ref, load_failure.reason, load_failure.message, hint)
    claim = next((item for item in reported if item.code == codes.DOMAIN_NOT_CLAIMED), None)
    if claim is not None and node.state.reason == DOMAIN_NOT_CLAIMED:
        return RootCause.from_finding(claim, node.ref)
    required = owner_chain.find_root_cause(traffic_splits.omit_canaries(node, splits))
    if required is not None and required.state.status == "False" and required.ref != node.ref:
        return _to_cause(required)
    if found is not None and is_partial:
        return _to_cause(found)
    for error in result.errors if result else ():
        return RootCause.from_error(error, node.ref)
    first_error = next((item for item in reported if table.get_level(item) == "error"), None)
    if first_error is not None:
        return RootCause.from_finding(first_error, node.ref)
    return _to_cause(found) if found is not None else None


def _to_cause(node: OwnerNode) -> RootCause:
    return RootCause(
        node.ref, node.state.reason, node.state.message.strip(), _suggest_next_step(node)
    )


def _suggest_next_step(node: OwnerNode) -> str:
    """Suggest how to investigate further, or return ""."""
    ref = node.ref
    if ref.kind == "Pod":
        if node.state.reason in ("CrashLoopBackOff", "Error", "OOMKilled"):
            return f"kubectl -n {ref.namespace} logs {ref.name} --all-containers --previous"
        return f"kubectl -n {ref.namespace} describe pod {ref.name}"
    if node.obj is None:
        return "the ingressctl controller creates it; run ingressctl check and read its logs"
    if node.state == ready_state.NO_STATUS:
        kind_name = display_kind(ref.group, ref.kind)
        return f"check that the {kind_name} controller is running and read its logs"
    if ref.kind in ("Deployment", "ReplicaSet", "Revision"):
        return f"kubectl -n {ref.namespace} get events --sort-by=.lastTimestamp"
    return ""


def _list_urls(obj: Raw, rows: Iterable[RouteRow]) -> Iterator[ObjectUrl]:
    status = route_status.decode(obj).get("status") or {}
    ref = ref_of(obj)
    if status.get("url"):
        yield ObjectUrl(str(status["url"]))
    internal_url = (status.get("address") or {}).get("url")
    # The address of a DomainMapping is its public URL.
    if internal_url and ref.group_kind != DOMAIN_MAPPING.identity:
        yield ObjectUrl(str(internal_url), "in the cluster")
    components = status.get("components") if ref.group_kind == INFERENCE_SERVICE else None
    tables: list[tuple[str, Mapping[str, Any]]] = [("", status)]
    for name, component in (components or {}).items():
        if component.get("url") and not _has_no_dns_name(str(component["url"])):
            yield ObjectUrl(str(component["url"]), name)
        tables.append((f"{name} ", component))
    for name, holder in tables:
        for entry in holder.get("traffic") or ():
            if entry.get("tag") and entry.get("url"):
                yield ObjectUrl(str(entry["url"]), f"{name}#{entry['tag']}")
    if ref.group_kind == ingresses.KIND:
        yield from _list_ingress_urls(obj)
    elif not status.get("url") and ref.group_kind != INFERENCE_SERVICE:
        yield from (ObjectUrl(f"http://{row.host}") for row in rows if row.source == ref)


def _mark_unrouted(url: ObjectUrl, tables: HostTables) -> ObjectUrl:
    """Mark a public URL without a route, such as the one that KServe reports for a graph."""
    host = urlsplit(url.text).hostname or ""
    found = tables.get_for_host(host)
    is_unpredictable = any(item.unknown for item in tables.knative.predictions.values())
    is_local = naming.is_in_cluster(host, tables.reader.settings.cluster_domain)
    if is_local or is_unpredictable or any(item.unknown for item in found):
        return url
    patterns = (pattern for item in found for served in item.hosts for pattern in served.hosts)
    return replace(url, is_routed=any(host_matches(pattern, host) for pattern in patterns))


def _has_no_dns_name(url: str) -> bool:
    """Return whether a cluster-local URL has a host that the cluster's DNS cannot resolve.

    With a private ingressDomain, KServe reports hosts such as NAME-NAMESPACE.svc.DOMAIN.
    """
    name, is_local, _ = url.partition("://")[2].partition(".svc.")
    return bool(is_local) and "." not in name


def _list_ingress_urls(obj: Raw) -> Iterator[ObjectUrl]:
    """Yield the public URLs of a KIngress, then the longest host of each cluster-local rule."""
    try:
        ingress = ingresses.parse(obj)
    except ingresses.IngressTypeError:
        return
    secure = {host for entry in ingress.tls for host in entry.hosts}
    for rule in sorted(ingress.rules, key=lambda rule: rule.is_local):
        for host in sorted(rule.hosts, key=len)[-1:] if rule.is_local else rule.hosts:
            url = f"{'https' if host in secure else 'http'}://{host}"
            yield ObjectUrl(url, "in the cluster" if rule.is_local else "")


def _list_managers(obj: Raw) -> Iterator[FieldManager]:
    """Yield the latest entry for each field manager and subresource."""
    latest: dict[tuple[str, str], FieldManager] = {}
    for item in (obj.get("metadata") or {}).get("managedFields") or ():
        name, subresource = str(item.get("manager") or ""), str(item.get("subresource") or "")
        writer = FieldManager(
            name, subresource, str(item.get("operation") or ""), str(item.get("time") or "")
        )
        before = latest.get((name, subresource))
        if before is None or before.time < writer.time:
            latest[name, subresource] = writer
    yield from sorted(latest.values(), key=lambda item: (item.subresource, item.time, item.name))

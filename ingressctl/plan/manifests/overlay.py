"""Overlay manifests on a base snapshot, as if they had been applied.

A manifest is merged with an object from a cluster, and replaces one from a file. The UID, creation
time, owners and status come from the base unless the manifest sets them. Objects without a
namespace get the default one.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from typing import Any

from ingressctl.api.admission import canary_fields
from ingressctl.api.formats.mappings import list_items, omit_keys, select_keys
from ingressctl.api.knative import config_mistakes
from ingressctl.api.kserve import route_labels
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, kind_of, owner_of, ref_of
from ingressctl.api.schemas import statuses
from ingressctl.core.kinds import (
    ARGO_APPLICATION,
    ARGO_APPLICATION_SET,
    CERT_MANAGER_CERTIFICATE,
    CONFIG_MAP,
    FLUX_KUSTOMIZATION,
    KNATIVE_SERVING,
    LLM_INFERENCE_SERVICE,
    SECRET,
)
from ingressctl.core.results.outcome import Finding, Origin
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status.route_status import is_kserve_kind
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import apply_notices, ignored_fields, ownership, three_way_merge
from ingressctl.plan.manifests.loader import Diagnostic, Document
from ingressctl.reconcile.admission.admission_review import ReviewResult
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.resources import kinds
from ingressctl.sources import registry

SET_FLAG_ORIGIN = Origin("--set")
"""The origin of a ConfigMap changed by --set, which does not count as a duplicate."""

_DEPLOYERS = (FLUX_KUSTOMIZATION, ARGO_APPLICATION, ARGO_APPLICATION_SET)
_CHECKED_KINDS = (CERT_MANAGER_CERTIFICATE, KNATIVE_SERVING)
_POLICY_SUFFIXES = ("Filter", "Middleware", "Plugin", "Policy")
_MAX_KIND_NOTICES = 3
"""More ignored kinds than this, as in a rendered chart, share one notice."""
_IGNORED_KINDS = "ignored kinds"

_INCIDENTAL_KINDS = frozenset(
    {"Deployment", "HorizontalPodAutoscaler", "Namespace", "OpenTelemetryCollector", "ScaledObject"}
)
"""Known kinds that repositories repeat, and that rarely decide a route."""

REPLACED_METADATA = ("labels", "annotations")
"""Metadata fields that a manifest replaces even if it omits them."""


class InputObject(Record):
    """An object from a manifest, merged with its previous version in the base."""

    ref: Ref
    obj: Raw
    origin: Origin
    before: Raw | None
    manifest: Raw | None = None
    """The object as it is written, if `obj` is its merge with an object from a cluster."""

    @property
    def has_incomplete_canary(self) -> bool:
        """Whether the cluster may reject the manifest even if the merge would change nothing."""
        return self.manifest is not None and bool(canary_fields.list_missing(self.manifest))

    def build_request(self) -> Raw:
        """Return the object that applying the manifest sends to the webhooks."""
        if self.before is None or self.manifest is None:
            return self.obj
        merge = three_way_merge.ThreeWayMerge(self.before, self.manifest, is_request=True)
        return {**self.obj, **select_keys(merge.run(), "spec")}


class BaseSimulation(Record):
    """The simulation of a base of manifests, which spares unaffected objects a second one."""

    start: Snapshot
    end: Snapshot
    reviews: Mapping[Ref, ReviewResult]
    steps: tuple[ReconcileResult, ...]
    settings: Settings
    now: datetime

    def has_settings(self, settings: Settings) -> bool:
        """Return whether it ran with these settings, apart from those that describe the change."""
        own = self.settings
        return own == replace(
            settings,
            fresh=own.fresh,
            exported=own.exported,
            pruned=own.pruned,
            reverted=own.reverted,
            withdrawn=own.withdrawn,
            completes_rollouts=own.completes_rollouts,
        )


class Overlay(Record):
    """A base snapshot, the input objects, and the snapshot that results from both."""

    base: Snapshot
    snapshot: Snapshot
    inputs: tuple[InputObject, ...]
    notices: tuple[Diagnostic, ...]
    duplicates: tuple[Finding, ...]
    deleted: frozenset[Ref] = frozenset()
    """The base objects that are pruned, including their dependents."""
    outdated: frozenset[Ref] = frozenset()
    """Simulated workloads in the base that their owners, if they are inputs, generate again."""
    simulated: frozenset[Ref] = frozenset()
    """The objects whose status comes from a simulation of the base."""
    unread: frozenset[Ref] = frozenset()
    """The inputs that were not looked up in the cluster, so they cannot be compared."""
    borrowed: Mapping[Ref, Raw] = {}
    """The inputs that a directory base lacks, and that its routes were generated with."""
    assumed: frozenset[Ref] = frozenset()
    """The base objects that only stand for a command-line flag."""
    generated: frozenset[Ref] = frozenset()
    """The base objects that a simulation created, and that no file defines."""
    base_simulation: BaseSimulation | None = None
    verdicts: Mapping[Ref, ReviewResult] = {}
    """The API server's results for the inputs that were sent to it in a dry run."""
    base_platform: Mapping[str, Any] = {}
    """The base's values of the `Settings` that the change replaces, such as KServe's release."""

    def to_base_settings(self, settings: Settings) -> Settings:
        """Convert the settings after the change to those under which the base runs."""
        return replace(settings, **self.base_platform) if self.base_platform else settings

    def get_deployed(self, obj: Raw) -> Raw | None:
        """Return a manifest of the base with the defaults of its admission, if it was simulated."""
        review = self.base_simulation and self.base_simulation.reviews.get(ref_of(obj))
        if not review:
            return None
        return {**review.stored, "status": obj["status"]} if "status" in obj else review.stored

    def with_inputs(self, inputs: Iterable[InputObject]) -> Overlay:
        """Return the overlay of other input objects on the same base."""
        inputs, without = tuple(inputs), set(self.deleted)
        for item in inputs if self.outdated else ():
            without |= self.outdated.intersection(ownership.iter_descendants([item.ref], self.base))
        objects = [item.obj for item in inputs]
        is_changed = objects or without
        snapshot = self.base.apply_change(objects, without=without) if is_changed else self.base
        return replace(self, snapshot=snapshot, inputs=inputs)

    def revert(self) -> Overlay:
        """Return the overlay whose inputs are the base's own versions of these inputs."""
        inputs = (
            replace(item, obj=item.before, manifest=None) for item in self.inputs if item.before
        )
        reverted = replace(self, deleted=frozenset(), duplicates=(), base_platform={})
        return reverted.with_inputs(inputs)

    def add_base_defaults(self) -> Snapshot:
        """Return the result, in which the base's other services have the defaults of admission."""
        reviewed = self.base_simulation.reviews.keys() if self.base_simulation else set()
        others = map(self.snapshot.get, sorted(reviewed - {item.ref for item in self.inputs}))
        deployed = [self.get_deployed(obj) or obj for obj in others if obj and is_kserve_kind(obj)]
        return self.snapshot.overlay(deployed) if deployed else self.snapshot

    @property
    def origins(self) -> dict[Ref, Origin]:
        """The file and line of each input object."""
        return {item.ref: item.origin for item in self.inputs}

    @property
    def fresh(self) -> frozenset[Ref]:
        """The objects whose workloads are assumed to be ready.

        They exist only in manifests, or are Ready exports without any of their objects.
        """
        created = (item.obj for item in self.inputs if item.before is None)
        ready = (obj for obj in created if _is_model(obj) and get_readiness(obj) == "True")
        return self.simulated.union(
            (ref_of(obj) for obj in self.snapshot if not is_live(obj)),
            (ref_of(obj) for obj in ready if not self.snapshot.owned(owner_of(obj))),
        )

    @property
    def exported(self) -> frozenset[Ref]:
        """The services and graphs whose status a cluster has written."""
        models = (obj for obj in self.snapshot if _is_model(obj) and obj.get("status"))
        return frozenset(map(ref_of, models)) - self.simulated


def _is_model(obj: Raw) -> bool:
    return kind_of(obj) in (*route_labels.BY_KIND, LLM_INFERENCE_SERVICE)


def get_readiness(obj: Raw) -> str:
    """Return the status of an object's Ready condition, or "" if it has none."""
    conditions = list_items(obj.get("status"), "conditions")
    return next((str(item.get("status")) for item in conditions if item.get("type") == "Ready"), "")


def is_live(obj: Raw) -> bool:
    """Return whether the object came from a cluster, meaning it has a UID or a status."""
    return bool(obj.get("status") or (obj.get("metadata") or {}).get("uid"))


def build(base: Snapshot, documents: Iterable[Document], *, namespace: str) -> Overlay:
    """Overlay `documents` on `base`, in `namespace` unless they name one."""
    return merge(base, default_namespaces(documents, namespace))


def merge(base: Snapshot, namespaced: tuple[Document, ...]) -> Overlay:
    """Overlay the documents that `default_namespaces` returned. The last of duplicates wins."""
    notices = tuple(report_unknown_kinds(namespaced))
    inputs: dict[Ref, InputObject] = {}
    duplicates: list[Finding] = []
    for document in namespaced:
        ref = ref_of(document.obj)
        if ref in inputs and document.origin != SET_FLAG_ORIGIN and _affects_routing(document.obj):
            duplicates.append(_report_duplicate(ref, document.origin, inputs[ref].origin))
        before = base.get(ref)
        applied, ignored = _keep_ignored_fields(document, before)
        notices += ignored
        item = InputObject(ref, merge_object(before, applied.obj), document.origin, before)
        if before and three_way_merge.is_needed(before, applied.obj):
            item = replace(item, manifest=applied.obj)
            notices += tuple(apply_notices.report(before, applied, item.obj))
        inputs[ref] = item
    snapshot = base.apply_change(item.obj for item in inputs.values()) if inputs else base
    return Overlay(base, snapshot, tuple(inputs.values()), notices, tuple(duplicates))


def _keep_ignored_fields(
    document: Document, before: Raw | None
) -> tuple[Document, tuple[Diagnostic, ...]]:
    """Return a document as its deployer applies it, and a notice for each edit that is ignored."""
    if before is None or not document.ignore_rules:
        return document, ()
    obj, notices = document.obj, []
    for pointer in ignored_fields.list_pointers(document.ignore_rules, obj):
        written, obj = obj, ignored_fields.restore(obj, before, pointer)
        if obj != written:
            text = f"{ref_of(before)}: its deployer ignores {pointer}, which keeps its stored value"
            remedy = "remove that path from spec.ignore or ignoreDifferences to apply it"
            notices.append(Diagnostic(text, remedy, document.origin))
    return replace(document, obj=obj), tuple(notices)


def find_old_duplicates(overlaid: Overlay, before: Sequence[Document]) -> Iterator[Finding]:
    """Yield the input's duplicates that the base has as often."""
    old = Counter(ref_of(item.obj) for item in before) if overlaid.duplicates else Counter()
    for finding in overlaid.duplicates:
        old[finding.refs[0]] -= 1
        if old[finding.refs[0]] > 0:
            yield finding


def delete(overlaid: Overlay, refs: Iterable[Ref]) -> Overlay:
    """Remove base objects from the result, with the dependents that would be garbage collected."""
    roots = frozenset(refs)
    deleted = roots.union(ownership.iter_descendants(roots, overlaid.base))
    deleted -= {item.ref for item in overlaid.inputs}
    return replace(overlaid, deleted=deleted).with_inputs(overlaid.inputs)


def merge_object(base: Raw | None, obj: Raw) -> Raw:
    """Merge a manifest with the status and server-managed metadata of its base."""
    if base is None:
        return obj
    if three_way_merge.is_needed(base, obj):
        obj = three_way_merge.ThreeWayMerge(base, obj).run()
    kept = omit_keys(base.get("metadata") or {}, *REPLACED_METADATA)
    result = {**obj, "metadata": {**kept, **(obj.get("metadata") or {})}}
    if not obj.get("status") and base.get("status"):
        result["status"] = base["status"]
    return result


def default_namespaces(documents: Iterable[Document], namespace: str) -> tuple[Document, ...]:
    """Fill in missing namespaces. As with kubectl, that needs no notice."""
    sanitized = (replace(item, obj=statuses.sanitize(item.obj)) for item in documents)
    return tuple(_fill_namespace(document, namespace) for document in sanitized)


def _fill_namespace(document: Document, namespace: str) -> Document:
    obj, ref = document.obj, ref_of(document.obj)
    if ref.namespace or not kinds.is_namespaced(ref.group_kind):
        return document
    return replace(document, obj={**obj, "metadata": {**obj["metadata"], "namespace": namespace}})


def _summarize_names(documents: list[Document]) -> str:
    first = ref_of(documents[0].obj)
    rest = len(documents) - 1
    if not rest:
        return f"{first.kind} {first.name}"
    return f"{first.kind} {first.name} and {rest} more object{'s' if rest > 1 else ''}"


def report_unknown_kinds(documents: Iterable[Document]) -> Iterable[Diagnostic]:
    """Yield the notices for the objects whose kinds nothing reads."""
    unknown: dict[tuple[str, str], list[Document]] = {}
    for document in documents:
        ref = ref_of(document.obj)
        is_used = ref.group_kind in registry.ADMISSION or ref.group_kind in _CHECKED_KINDS
        is_followed = document.is_in_repository and ref.group_kind in _DEPLOYERS
        if not (kinds.is_known(ref.group_kind) or is_used or is_followed):
            unknown.setdefault((ref.group, ref.kind), []).append(document)
    ignored = {
        identity: found
        for identity, found in unknown.items()
        # checks.inputs reports the others in more detail.
        if not (kinds.suggest_kind(*identity) or identity in kinds.ROUTELESS)
    }
    for identity in [key for key in ignored if key[1].endswith(_POLICY_SUFFIXES)]:
        found = ignored.pop(identity)  # it may well affect requests
        text = f"{_summarize_names(found)}: kind {identity[1]} ({identity[0]}) is not evaluated"
        yield Diagnostic(text, "", found[0].origin, topic="/".join(identity))
    if len(ignored) > _MAX_KIND_NOTICES:
        found = [document for group in ignored.values() for document in group]
        names = ", ".join(kind for _, kind in ignored)
        text = f"{len(found)} objects are not evaluated: {names}"
        yield Diagnostic(text, "", found[0].origin, is_routine=True, topic=_IGNORED_KINDS)
        return
    for (group, kind), found in ignored.items():
        kind_name = f"{kind} ({group})" if group else kind
        text = f"{_summarize_names(found)}: kind {kind_name} is not evaluated"
        yield Diagnostic(text, "", found[0].origin, is_routine=True, topic=_IGNORED_KINDS)


def _affects_routing(obj: Raw) -> bool:
    """Return whether it matters for routes which of an object's definitions is used."""
    ref = ref_of(obj)
    if ref.group_kind == CONFIG_MAP:
        return ref.name == configmaps.NAME or ref.name in config_mistakes.CONFIG_MAPS
    if ref.group_kind == SECRET:
        return obj.get("type") == "kubernetes.io/tls"
    return kinds.is_known(ref.group_kind) and ref.kind not in _INCIDENTAL_KINDS


def _report_duplicate(ref: Ref, later: Origin, earlier: Origin) -> Finding:
    return replace(Finding.of(codes.DUPLICATE_OBJECT, ref, earlier=str(earlier)), origin=later)

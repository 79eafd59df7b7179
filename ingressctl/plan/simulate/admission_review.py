"""Run admission on one object in the context of a snapshot.

An object with a UID already exists, so it is validated as an update of itself and rules about
changes do not fire. Any other object is validated as a create.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ingressctl.api import admission
from ingressctl.api.admission import Refusal
from ingressctl.api.kserve import configmaps, inferencegraphs
from ingressctl.api.kserve.inferenceservices import KIND
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.schemas import shapes
from ingressctl.core.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.world import Kind, World
from ingressctl.plan import kinds
from ingressctl.sources.kserve.common import configuration

RUNTIMES: tuple[Kind, ...] = (
    ("serving.kserve.io", "ServingRuntime"),
    ("serving.kserve.io", "ClusterServingRuntime"),
)
ADMITTED_KINDS = frozenset({KIND, inferencegraphs.KIND, *RUNTIMES})
REJECTION_CODES = frozenset({"IC1122", "IC1301", "IC1302"})
"""Finding codes that mean the API server would reject the object."""


DEFAULT_CONFIG = {"security": '{"autoMountServiceAccountToken": true}'}
"""The defaults from KServe's stock ConfigMap that admission uses if there is no ConfigMap."""


@dataclass(frozen=True, slots=True)
class ReviewResult:
    """The defaulted object, the errors that reject it, and non-blocking warnings."""

    stored: Raw
    rejections: tuple[Finding, ...] = ()
    warnings: tuple[Finding, ...] = ()


def find_rejections(obj: Raw, *, world: World, settings: Settings) -> tuple[Finding, ...]:
    """Return the admission errors for an object, or () if it is admitted."""
    return _review_as_is(obj, world, settings).rejections


def collect_findings(obj: Raw, *, world: World, settings: Settings) -> tuple[Finding, ...]:
    """Return the admission errors and warnings for an object."""
    result = _review_as_is(obj, world, settings)
    return (*result.rejections, *result.warnings)


def _review_as_is(obj: Raw, world: World, settings: Settings) -> ReviewResult:
    exists = bool((obj.get("metadata") or {}).get("uid"))
    return review(obj, old=obj if exists else None, world=world, settings=settings)


def review(obj: Raw, *, old: Raw | None, world: World, settings: Settings) -> ReviewResult:
    """Default and validate an object as an update of `old`, or as a create.

    An invalid ConfigMap rejects nothing here because it is reported separately.
    """
    ref = ref_of(obj)
    unserved = _check_api_version(obj, ref)
    if unserved:
        return ReviewResult(obj, unserved)
    if (ref.group, ref.kind) not in ADMITTED_KINDS:
        return ReviewResult(obj)
    try:
        admitted = admission.admit(
            obj,
            old=old,
            operation="create" if old is None else "update",
            config=_read_config(world, settings),
            differs=settings.compat.differs,
            peers=_list_peers(ref, world),
        )
    except configmaps.ConfigError:
        return ReviewResult(obj)
    return ReviewResult(
        admitted.stored,
        _to_findings("IC1302", ref, admitted.refusals) or _check_field_types(obj, ref),
        _to_findings("IC6001", ref, admitted.warnings),
    )


def _to_findings(code: str, ref: Ref, refusals: tuple[Refusal, ...]) -> tuple[Finding, ...]:
    return tuple(
        Finding.of(
            code,
            ref,
            path=refusal.path,
            difference=refusal.difference,
            text=refusal.message,
            remedy=refusal.remedy,
        )
        for refusal in refusals
    )


def _check_field_types(obj: Raw, ref: Ref) -> tuple[Finding, ...]:
    """Report malformed fields that pass admission but make the controller skip the object."""
    error = shapes.find_type_error(obj)
    return () if error is None else (Finding.of("IC1301", ref, path=error.path, text=error.text),)


def _check_api_version(obj: Raw, ref: Ref) -> tuple[Finding, ...]:
    """Report an unserved API version, which the API server rejects before admission."""
    version = str(obj["apiVersion"]).rpartition("/")[2]
    served = kinds.suggest_versions(ref.group, ref.kind, version)
    if not served:
        return ()
    right = f"{ref.group}/{served[0]}"
    return (
        Finding.of("IC1122", ref, path="apiVersion", kind=ref.kind, written=version, right=right),
    )


def _read_config(world: World, settings: Settings) -> dict[str, str]:
    ref = Ref("", "ConfigMap", settings.config_namespace, configuration.NAME)
    obj = world.get(ref)
    if obj is None:
        return dict(DEFAULT_CONFIG)
    data = obj.get("data") or {}
    return {str(key): str(value) for key, value in data.items()}


def _list_peers(ref: Ref, world: World) -> Iterator[Raw]:
    """Return the other objects that validation needs.

    A graph is checked against other graphs for cycles. Runtimes and InferenceServices are checked
    against the serving runtimes.
    """
    graph = inferencegraphs.KIND
    kinds_of_peers = (graph,) if (ref.group, ref.kind) == graph else RUNTIMES
    return (obj for kind in kinds_of_peers for obj in world.list(kind) if ref_of(obj) != ref)

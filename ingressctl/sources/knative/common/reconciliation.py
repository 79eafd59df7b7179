"""The state and steps that all of Knative Serving's reconcilers have in common."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from ingressctl.api.formats.go import go_values
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.refs import Raw, Ref, annotations_of, owner_of
from ingressctl.core.kinds import Resource
from ingressctl.core.results.outcome import Child, Event, Finding, Outcome, Patch, ReconcileFailure
from ingressctl.core.results.shared_objects import Finalizers, SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.sources.knative.common.condition_set import READY, ConditionSet


class NotOwnedError(Exception):
    """An object with a child's name exists and has another controller."""

    def __init__(self, ref: Ref) -> None:
        super().__init__(f'There is an existing {ref.kind} "{ref.name}" that we do not own.')
        self.ref = ref


class Reconciliation:
    """One reconcile of one object. `dependents` are the conditions that determine Ready."""

    def __init__(
        self, obj: Raw, dependents: tuple[str, ...], reader: Reader, now: datetime
    ) -> None:
        self.obj, self.reader, self.now = obj, reader, now
        self.owner = owner_of(obj)
        self.name, self.namespace = self.owner.ref.name, self.owner.ref.namespace
        self.spec: Raw = obj.get("spec") or {}
        self.status: dict[str, Any] = dict(obj.get("status") or {})
        self.conditions = ConditionSet(dependents, self.status.get("conditions") or ())
        if not is_observed(obj):
            message = "unsuccessfully observed a new generation"
            self.conditions.set(READY, "Unknown", "NewObservedGenFailure", message)
        self.children: list[Child] = []
        self.obsolete: list[Ref] = []
        self.blocked: list[Ref] = []
        self.patches: list[Patch] = []
        self.events: list[Event] = []
        self.findings: list[Finding] = []
        self.errors: list[ReconcileFailure] = []
        self.shared = SharedChanges()
        self.finalizers = Finalizers()
        self._delay: float | None = None

    @property
    def assumes_ready(self) -> bool:
        """Whether a simulation assumes that the object's children become ready."""
        return self.reader.assumes_ready(self.owner.ref)

    def get(self, resource: Resource, name: str) -> Raw | None:
        """Return an object of the same namespace, or None."""
        return self.reader.get(Ref(*resource.identity, self.namespace, name))

    def get_child(self, resource: Resource, name: str) -> Raw | None:
        """Return a child, or None if it does not exist. Raises NotOwnedError."""
        child = self.get(resource, name)
        if child is not None and not self.owner.controls(child):
            self.blocked.append(Ref(*resource.identity, self.namespace, name))
            raise NotOwnedError(self.blocked[-1])
        return child

    def add_child(
        self,
        resource: Resource,
        name: str,
        labels: Mapping[str, str],
        annotations: Mapping[str, str],
        *,
        is_pinned: bool = False,
        **fields: object,
    ) -> Raw:
        """Declare a desired child with the given top-level `fields`, and return it."""
        metadata = self.owner.build_child_metadata(name, labels=labels, annotations=annotations)
        version = resource.api_version(resource.versions[0])
        body = {"apiVersion": version, "kind": resource.kind, "metadata": metadata, **fields}
        ref = Ref(*resource.identity, self.namespace, name)
        self.children.append(Child(ref, body, "serving", is_pinned=is_pinned))
        return body

    def copy_ready(self, kind: str, child: Raw) -> None:
        """Set a condition from the child's Ready condition, if the child has one."""
        self.conditions.copy(kind, conditions.get_condition(child.get("status") or {}, READY))

    def announce(self, reason: str, message: str, *, topic: str = "") -> None:
        """Record a Normal Event, unless the API server rejects a write of this reconcile."""
        self.events.append(Event("Normal", reason, message, topic, announces_write=True))

    def requeue_after(self, seconds: float) -> None:
        """Reconcile again within this time."""
        self._delay = seconds if self._delay is None else min(seconds, self._delay)

    def finish(self) -> Outcome:
        """Return the outcome. Existing children are deleted only if they are `obsolete`."""
        status = {**self.status, "conditions": self.conditions.dump()}
        if generation := self.obj["metadata"].get("generation"):
            status["observedGeneration"] = generation
        return Outcome(
            children=tuple(self.children),
            deletes=tuple(self.obsolete),
            patches=tuple(self.patches),
            objects=(),
            status=status,
            events=tuple(self.events),
            findings=tuple(self.findings),
            errors=tuple(self.errors),
            requeue_after=self._delay,
            shared=self.shared,
            finalizers=self.finalizers,
            blocked=tuple(self.blocked),
        )


def read_config_map(name: str, reader: Reader) -> Mapping[str, str]:
    """Return the data of one of Knative's ConfigMaps. A missing ConfigMap has none."""
    config_map = reader.get(Ref("", "ConfigMap", reader.settings.knative_namespace, name))
    return (config_map or {}).get("data") or {}


def get_annotation(obj: Raw, spellings: tuple[str, ...]) -> str:
    """Return the value of the first of several equivalent annotations that is present."""
    annotations = annotations_of(obj)
    return next((annotations[key] for key in spellings if key in annotations), "")


def get_annotated_seconds(obj: Raw, spellings: tuple[str, ...]) -> int:
    """Return the whole seconds in a duration annotation, or 0 if it is missing or malformed."""
    try:
        return int(go_values.parse_duration(get_annotation(obj, spellings)))
    except ValueError:
        return 0


def get_readiness(obj: Raw) -> str:
    """Return "True" or "False" if the current spec is ready or has failed, else "Unknown"."""
    ready = conditions.get_status(obj.get("status") or {}, READY)
    return ready if ready and is_observed(obj) else "Unknown"

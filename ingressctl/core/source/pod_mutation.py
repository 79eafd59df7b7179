"""The interface between the pod webhook and a source that completes its pods."""

from collections.abc import Mapping
from typing import Protocol

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import Resource
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.permissions import Feature

PODS: Feature = "pods"
"""The feature of an installation that serves the pod webhook."""

Fetched = Mapping[Ref, Raw | None]
"""Objects that were read on demand for one pod. None means that the object does not exist."""


class PodMutation(Record):
    """The result of mutating a pod.

    If `needs` is not empty, the result is incomplete: the caller must fetch those objects and call
    the mutator again. Otherwise `refusal` explains why the pod cannot run, or `pod` is the pod to
    create after writing `applies`, the objects that it mounts.
    """

    pod: Raw
    needs: tuple[Ref, ...] = ()
    refusal: str = ""
    applies: tuple[Raw, ...] = ()


class MutatePod(Protocol):
    """A pure, idempotent function that completes a pod when it is created."""

    def __call__(
        self, pod: Raw, *, snapshot: Snapshot, settings: Settings, fetched: Fetched
    ) -> PodMutation:
        """Mutate a copy of `pod`, whose metadata.namespace must be set."""
        ...


class PodMutator(Record, kw_only=True):
    """A source's pod mutation, which applies only to pods that have `label`."""

    label: str
    mutate: MutatePod
    fetches: tuple[Resource, ...] = ()
    """The resources that `needs` and `applies` may refer to. They are never watched or cached."""

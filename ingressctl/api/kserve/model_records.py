"""The record of the models that a service's rollout plan has accepted and rejected.

A model is named by the hash in `Progress.model`. Each list ends with its most recent entry.
"""

from collections.abc import Iterable, Mapping
from functools import reduce

import msgspec

from ingressctl.api.kserve import rollout_migrations
from ingressctl.api.kserve.rollouts import MODELS_ANNOTATION, Progress, split_digest
from ingressctl.api.records import replace

MAX_ENTRIES = 10
RECALLED = "this model was rolled back before: "
_MAX_REASON_LENGTH = 200


class Rejection(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """A model that was rolled back in one of the plan's attempts."""

    model: str
    attempt: int
    reason: str
    own_spec: str = ""
    """The service's own part of the model, unless the rollout was about its runtime."""

    def covers(self, progress: Progress) -> bool:
        """Return whether it applies to a model, even one that another runtime has made of it.

        A tag that was moved under an unchanged runtime makes a new model.
        """
        if self.attempt != progress.attempt:
            return False
        if progress.model and split_digest(self.model)[0] == split_digest(progress.model)[0]:
            return self.model == progress.model
        return bool(self.own_spec) and self.own_spec == progress.own_spec


def build_rejection(progress: Progress) -> Rejection | None:
    """Return the verdict of a rollout. A model that never started was not judged."""
    if progress.phase != "RolledBack" or progress.unstarted_spec:
        return None
    own_spec = "" if progress.changed_runtime else progress.own_spec
    reason = progress.message.removeprefix(RECALLED)[:_MAX_REASON_LENGTH]
    return Rejection(progress.model, progress.attempt, reason, own_spec)


class ModelRecord(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """The models that a service's rollouts have accepted and rejected."""

    accepted: tuple[str, ...] = ()
    rejected: tuple[Rejection, ...] = ()
    skips: tuple[str, ...] = ()
    """The values of the plan's `skip` that have been used."""
    accepted_spec: str = ""
    """The `Progress.own_spec` of the last rollout that was accepted."""
    aborted: Progress | None = None
    """The rollout that an abort has ended, while the spec has its model at 0% and no plan."""
    unplanned: str | None = None
    """From an abort until the plan returns, the predictor's model, or "" in Knative mode."""

    def complete(self, stable: str, canaries: Iterable[str]) -> ModelRecord:
        """Return the record with the part of its migration that needs the manifest's models."""
        accepted, models = rollout_migrations.complete_identities(
            self.accepted, [entry.model for entry in self.rejected], stable, canaries
        )
        entries = zip(self.rejected, models, strict=True)
        rejected = tuple(replace(entry, model=model) for entry, model in entries)
        return replace(self, accepted=tuple(accepted), rejected=rejected)

    def add_digest(self, model: str) -> ModelRecord:
        """Give this model's digest to its entries that were stored without one."""
        spec, _ = split_digest(model)
        entries = (
            replace(item, model=model) if item.model == spec else item for item in self.rejected
        )
        rejected = {(entry.model, entry.attempt): entry for entry in entries}
        accepted = tuple(dict.fromkeys(model if item == spec else item for item in self.accepted))
        return replace(self, accepted=accepted, rejected=tuple(rejected.values()))

    def assume_digest(self, model: str, progress: Progress | None) -> str:
        """Return the last known identity of a model whose image tags are not resolved yet."""
        if model in self.accepted:
            return model
        rejected = (entry.model for entry in reversed(self.rejected))
        known = (progress.model if progress else "", *reversed(self.accepted), *rejected)
        return next((other for other in known if split_digest(other)[0] == model), model)

    def accept_all(self, models: Iterable[str]) -> ModelRecord:
        """Return the record in which these models are accepted, in this order."""
        return reduce(ModelRecord.accept, models, self)

    def accept(self, model: str) -> ModelRecord:
        """Return the record with this model as the most recently accepted one."""
        accepted = (*(other for other in self.accepted if other != model), model)
        rejected = tuple(
            entry
            for entry in self.rejected
            if model not in (entry.model, split_digest(entry.model)[0])
        )
        return replace(self, accepted=accepted[-MAX_ENTRIES:], rejected=rejected)

    def reject(self, progress: Progress) -> ModelRecord:
        """Return the record with a rollback, which also ends an earlier acceptance of its model."""
        if progress.model not in self.accepted:
            return self.add_result(progress)
        accepted = tuple(other for other in self.accepted if other != progress.model)
        is_spec_rejected = progress.own_spec == self.accepted_spec and not progress.changed_runtime
        accepted_spec = "" if is_spec_rejected else self.accepted_spec
        return replace(self, accepted=accepted, accepted_spec=accepted_spec).add_result(progress)

    def use_skip(self, skip: str) -> ModelRecord:
        """Return the record in which this value of `skip` accepts no further model."""
        return replace(self, skips=(*self.skips, skip)[-MAX_ENTRIES:])

    def add_result(self, progress: Progress | None) -> ModelRecord:
        """Return the record with the result of a rollout, if it has one."""
        if progress is None or not progress.model or progress.shortcut == "Unchecked":
            return self
        if progress.is_complete:
            rejected = tuple(
                entry
                for entry in self.rejected
                if not progress.own_spec or entry.own_spec != progress.own_spec
            )
            accepted_spec = progress.own_spec or self.accepted_spec
            return replace(self, rejected=rejected, accepted_spec=accepted_spec).accept(
                progress.model
            )
        entry, known = build_rejection(progress), self.find_rejection(progress)
        if entry and known and not known.own_spec:
            completed = replace(known, own_spec=entry.own_spec)
            return replace(
                self, rejected=tuple(completed if item is known else item for item in self.rejected)
            )
        if entry is None or known:
            return self
        return replace(self, rejected=(*self.rejected, entry)[-MAX_ENTRIES:])

    def find_rejection(self, progress: Progress) -> Rejection | None:
        """Return the rejection of a rollout's model in the same attempt, or None."""
        return next((entry for entry in self.rejected if entry.covers(progress)), None)

    def encode(self) -> str:
        """Return the value of the annotation."""
        return msgspec.json.encode(self).decode()


def parse(annotations: Mapping[str, object]) -> ModelRecord | None:
    """Return the record in some annotations, or None if it is missing or malformed."""
    try:
        text = rollout_migrations.migrate_record(str(annotations[MODELS_ANNOTATION]))
        return msgspec.json.decode(text, type=ModelRecord)
    except KeyError, ValueError, TypeError, RecursionError:
        return None

"""Policies for comparing a source's reconcile result with the cluster and writing it."""

from enum import Enum, auto
from typing import Literal

from ingressctl.api.records import replace
from ingressctl.core.values import Value


class Translator(Enum):
    """The code that turns a source's routes into the objects of a gateway."""

    PROVIDER = auto()
    """The pipeline calls a provider. Writes and deletions then wait for the gateway to settle."""
    SOURCE = auto()
    """The source returns `Outcome.objects` itself, and verifies them with probes instead."""


class WritePolicy(Value, frozen=True):
    """The rules that the pipeline, the write planner and the controller apply to one kind."""

    translator: Translator = Translator.PROVIDER
    child_updates: Literal["apply", "merge-patch"] = "apply"
    """Server-side apply, or a merge patch that also removes the fields of other managers."""
    stops_on_deletion: bool = False
    """Whether the children of a terminating owner are no longer created or updated."""
    requires_all_inputs: bool = False
    """Whether an input that cannot be listed blocks every write but `Outcome.withdrawals`."""
    has_own_status: bool = False
    """Whether the status always comes from a reconcile, and never from `Child.assumed`."""
    is_foreign: bool = False
    """Whether another controller owns the object, so that not even its status is written."""
    serves_routes: bool = True
    """Whether objects count in the route metrics, and proxies wait for them at startup."""

    def for_fallback(self) -> WritePolicy:
        """Return the policy for an object whose source crashed or could not run.

        The source has translated nothing, so the pipeline must find the stored routes of every
        provider itself, in case they have to be closed. Another controller's routes are left alone.
        """
        return self if self.is_foreign else replace(self, translator=Translator.PROVIDER)


ROUTED = WritePolicy()
"""A provider translates the routes, and backends outlive the routes that use them."""

TRANSLATED = WritePolicy(translator=Translator.SOURCE)
"""The source calls a provider's adapter and probes the gateways."""

FOREIGN = WritePolicy(translator=Translator.SOURCE, is_foreign=True)
"""Another controller writes the routes and the status. The source only adds xDS routes."""

MANAGED = WritePolicy(
    translator=Translator.SOURCE,
    child_updates="merge-patch",
    stops_on_deletion=True,
    requires_all_inputs=True,
    has_own_status=True,
    serves_routes=False,
)
"""The source replaces another project's controller and takes over that controller's children."""

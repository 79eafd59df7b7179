"""Settings that come from the command line, not from the cluster."""

from collections.abc import Callable
from functools import cached_property
from typing import Literal

from ingressctl.api.formats.selectors import EVERYTHING, Selector
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of
from ingressctl.core.compat.differences import BETTER, KSERVE, Compat
from ingressctl.core.controllers.controller import Controller, Setup, describe

Assume = Literal["ready", "observed"]
Part = Literal["routes", "workloads", "rollouts", "serving"]
"""A part that a controller manages. "serving" is Knative Serving's objects, and "rollouts" the
split between the revisions of a service that KServe runs."""


class Settings(Record, dict=True):
    """The options that affect reconciliation. Hashable, so usable as a cache key.

    `provider` overrides the configured provider in both deployment modes. `absent` lists the
    (group, kind) pairs whose CRD is not installed. `fresh` lists objects whose children no cluster
    has reported on; they and their children are assumed ready regardless of `assume`. `selector`
    limits which owners the controller reconciles.
    """

    compat: Compat = BETTER
    config_namespace: str = "kserve"
    knative_namespace: str = "knative-serving"
    cluster_domain: str = "cluster.local"
    provider: str = ""
    assume: Assume = "observed"
    write: frozenset[Part] = frozenset({"routes"})
    beside_kserve: bool = False
    absent: frozenset[tuple[str, str]] = frozenset()
    fresh: frozenset[Ref] = frozenset()
    selector: Selector = EVERYTHING
    gateway_service: str = "ingressctl/ingressctl-gateway"
    gateway_internal_service: str = "ingressctl/ingressctl-gateway-internal"
    """The Services (``namespace/name``) of the built-in gateway, which KIngresses advertise."""
    ignore_http_option: bool = False
    """Whether the built-in gateway serves plain HTTP for KIngresses that ask for a redirect."""
    listed: frozenset[tuple[str, str]] = frozenset()
    """Kinds listed cluster-wide, so that an object missing from the snapshot does not exist."""
    ingress_classes: frozenset[str] | None = None
    """The Knative ingress classes to serve, or None for every class that has a provider."""
    activator_service: str = "knative-serving/activator-service"
    """The Service (``namespace/name``) whose pods hold requests for revisions without capacity."""
    has_serving_config: bool = False
    """Whether the snapshot has all ConfigMaps of a cluster where ingressctl replaces Serving."""
    watched_namespaces: frozenset[str] | None = None
    """The namespaces that a controller watches; empty means all. None outside of a controller."""
    predicted: frozenset[Ref] = frozenset()
    """The objects that a simulation of Serving leaves out. Their routes are predicted instead."""
    stands_in_for_knative: bool = False
    """Whether Serving is only simulated, and nothing shows that ingressctl serves its hosts."""
    pruned: frozenset[Ref] = frozenset()
    """The objects that a previewed change deletes."""
    reverted: frozenset[Ref] = frozenset()
    """The services that a change returns to a recent version of theirs in Git."""
    withdrawn: frozenset[Ref] = frozenset()
    """The services whose edited models return to such a version, although the rest may not."""
    completes_rollouts: bool = False
    """Whether a preview assumes that the pods which a change starts become ready."""
    has_second_hop: bool = False
    """Whether other gateways forward to `gateway_service`; see `extensions.second_hop`."""
    has_gateway_sidecar: bool = False
    """Whether the built-in gateway's requests pass an Istio sidecar, which applies mesh routes."""
    has_guard: bool = True
    """Whether the controller holds a change of settings that would remove a host."""
    has_llm_services: bool = False
    """Whether the controller watches LLMInferenceServices, to publish them at the model host."""
    has_sleep_hooks: bool = True
    """Whether the API server accepts a preStop hook that sleeps, as it does since 1.30."""
    kserve_alone: bool = False
    """Whether the CLI predicts KServe's controller, because the cluster runs no ingressctl."""
    kserve_release: str = ""
    """The version of KServe's controller, such as ``0.15.2``. "" means `releases.STABLE`."""
    has_known_kserve: bool = False
    """Whether KServe runs in a release that ingressctl knows, and does not merely assume."""
    previous_kserve_release: str | None = None
    """The version before the change that is simulated, if that change replaces it."""
    forbidden: frozenset[tuple[str, str]] = frozenset()
    """The kinds that the user of a command may not read."""
    lacks_prometheus: bool = False
    """Whether this process is a controller that has no server to query for rollout gates."""
    has_released_plans: bool = False
    """Whether `release-rollouts` has left the revisions to KServe, and no replica has run since."""
    lacks_aliases: bool = False
    """Whether the CLI has found a release that leaves the routes to KServe and adds no aliases."""
    kept_private: frozenset[Ref] = frozenset()
    """The services and graphs that the mass-change guard keeps closed after an upgrade."""
    kept_private_parts: frozenset[Ref] = frozenset()
    """The Knative Services that it keeps closed, and the services whose explainer it does."""
    rollout_gateways: tuple[str, ...] = ()
    """The Services (``namespace/name``) of Istio's or Kourier's gateways, if not the usual ones."""
    exported: frozenset[Ref] = frozenset()
    """The services and graphs that files have with a status, which a cluster has written."""

    @property
    def setup(self) -> Setup:
        """The combination of controllers that runs the cluster."""
        if self.kserve_alone:
            return "kserve"
        return "beside" if self.beside_kserve else "ingressctl"

    @cached_property
    def controller(self) -> Controller:
        """The capabilities of the controllers that write the routes and the workloads."""
        has_rollouts = "rollouts" in self.write and not self.has_released_plans
        return describe(self.setup, self.kserve_release, has_rollouts=has_rollouts)

    @cached_property
    def is_enabled(self) -> Callable[[str], bool]:
        """The function that tests a compatibility switch, given KServe's release."""
        return self.compat.bind_release(self.kserve_release)

    @property
    def has_only_rollouts(self) -> bool:
        """Whether the reconcilers run rollout plans, and build no workloads and only aliases."""
        return self.write == {"rollouts"}

    @property
    def written_parts(self) -> frozenset[Part]:
        """The parts whose objects are written. With only rollouts, the routes are the aliases."""
        return self.write | {"routes"} if self.has_only_rollouts else self.write

    @cached_property
    def of_alias_writer(self) -> Settings | None:
        """In a prediction of KServe's routes, the settings of the release that adds aliases."""
        if not (self.kserve_alone and "rollouts" in self.write) or self.lacks_aliases:
            return None
        return replace(self.with_setup("beside"), write=frozenset({"rollouts"}), compat=BETTER)

    @property
    def manages_workloads(self) -> bool:
        """Whether the reconcilers write the workloads, and no second controller does."""
        return "workloads" in self.write and not self.controller.follows_workloads

    def with_setup(self, setup: Setup) -> Settings:
        """Return the settings of a set-up. KServe alone has none of ingressctl's features."""
        settings = replace(self, kserve_alone=setup == "kserve", beside_kserve=setup == "beside")
        if setup == "beside":
            return replace(settings, write=self.write - {"workloads"})
        write: frozenset[Part] = self.write - {"rollouts"} or frozenset({"routes"})
        if setup == "ingressctl":
            return replace(settings, write=write | {"workloads"})
        settings = replace(settings, write=write - {"workloads"})
        return replace(
            settings, compat=KSERVE, provider="", has_second_hop=False, has_llm_services=False
        )

    def with_rollouts(self) -> Settings:
        """Return settings under which plans also steer the revisions that KServe creates."""
        return replace(self, write=self.write | {"rollouts"})

    def with_workloads(self) -> Settings:
        """Return settings under which one reconcile builds both the routes and the workloads."""
        return replace(self, write=self.write | {"workloads"}, beside_kserve=False)

    @property
    def replaces_serving(self) -> bool:
        """Whether ingressctl runs in place of Knative Serving's controllers."""
        return "serving" in self.write

    def is_predicted(self, obj: Raw) -> bool:
        """Return whether a simulation of Serving leaves out an object or its owner."""
        return bool(self.predicted) and not self.predicted.isdisjoint(
            (ref_of(obj), controller_ref(obj))
        )

"""The capabilities of the controllers that write a cluster's routes and workloads.

Code asks `Settings.controller` for a capability, and never for the name of the set-up. What
depends on KServe's release is a `Feature` of the table in `api.kserve.releases`.
"""

from functools import lru_cache
from typing import Literal

from ingressctl.api.kserve import releases
from ingressctl.api.kserve.releases import NO_FEATURES, Feature, Features, Release
from ingressctl.api.records import Record, replace

Setup = Literal["kserve", "beside", "ingressctl"]
"""A cluster's controllers: KServe alone, ingressctl beside KServe, or ingressctl alone."""


class RouteWriter(Record, kw_only=True):
    """The capabilities of the controller that writes the routes."""

    reads_extensions: bool
    """Whether it reads the annotations and configuration keys that ingressctl adds to KServe's."""
    has_providers: bool
    """Whether it has providers, the built-in gateway and compatibility switches."""
    routes_standard_tags: bool
    """Whether a Standard-mode canary can be addressed by its tag."""
    routes_standard_graphs: bool
    """Whether the URL of a Standard-mode graph gets a route."""
    splits_in_cluster_calls: bool
    """Whether it can apply a canary's weight to callers inside the cluster."""
    updates_graph_routers: bool
    """Whether a graph's router is updated when the address of one of its services changes."""
    respects_owners: bool
    """Whether it leaves a route object alone that has the name of its own, but another owner."""
    reports_only_routed_urls: bool
    """Whether a URL appears in the status only once it has a route."""
    has_exact_simulation: bool
    """Whether the CLI runs its code. If not, stored routes are better evidence than our model."""
    needs_release_config: bool
    """Whether it stops working on a configuration that the installed KServe release rejects."""


class WorkloadWriter(Record, kw_only=True):
    """The capabilities of the controller that writes the workloads and the status."""

    obeys_flags: bool
    """Whether ingressctl's flags, such as --compat, apply to it. If not, it is simulated apart."""
    varies_by_release: bool
    """Whether its behavior depends on the installed release of KServe."""
    requires_webhook: bool
    """Whether it always has an admission webhook, so that no invalid spec is stored."""
    enforces_access: bool
    """Whether it keeps a protected service from being served without authentication."""
    restores_private_tags: bool
    """Whether it can list a tag in the status after hiding it from Knative's public routes."""
    adopts_annotated_status: bool
    """Whether it takes over the status that ingressctl reported in annotations beside KServe."""
    watches_graph_services: bool
    """Whether it reconciles a graph when one of the graph's services changes."""
    hands_over_traffic: bool
    """Whether it keeps an old backend, and its share of traffic, until the new one is ready."""
    closes_private_hosts: bool
    """Whether either visibility label closes all hosts of the Knative Services that it writes."""
    deletes_removed_components: bool
    """Whether it deletes the objects of a transformer or explainer that leaves the spec."""
    waits_for_graph_routers: bool
    """Whether a graph is Ready only once its router has a ready pod."""
    keeps_plan_off_pods: bool
    """Whether it leaves a rollout plan's annotation out of the pods by default."""


class Controller(Record, kw_only=True):
    """The writers of a cluster's routes and workloads, which may be one program or two."""

    routes: RouteWriter
    workloads: WorkloadWriter

    follows_workloads: bool = False
    """Whether the route writer must watch the workloads, because the other program writes them."""
    shares_status: bool = False
    """Whether the route writer reports in annotations, because the other program has the status."""
    shares_admission: bool = False
    """Whether the other program's webhooks also default and validate the services."""
    overrides_disabled_routing: bool = False
    """Whether the keys that disable routing address only the other program."""
    drives_revisions: bool = False
    """Whether rollout plans steer the revisions that KServe creates in Knative mode."""
    release: Release | None = None
    """The release whose CRDs, webhooks and runtimes are installed, if KServe runs."""
    lacking: Features = NO_FEATURES
    """The features that are missing because an older release of KServe writes their part."""

    @property
    def completes_canaries(self) -> bool:
        """Whether ingressctl's webhook adds the fields that KServe's CRD requires of a canary."""
        return self.shares_admission or self.drives_revisions

    def has(self, feature: Feature) -> bool:
        """Return whether the writer of a feature's part has that feature."""
        return not self.lacking or feature not in self.lacking


_INGRESSCTL_ROUTES = RouteWriter(
    reads_extensions=True,
    has_providers=True,
    routes_standard_tags=True,
    routes_standard_graphs=True,
    splits_in_cluster_calls=True,
    updates_graph_routers=True,
    respects_owners=True,
    reports_only_routed_urls=True,
    has_exact_simulation=True,
    needs_release_config=False,
)
_KSERVE_ROUTES = RouteWriter(
    reads_extensions=False,
    has_providers=False,
    routes_standard_tags=False,
    routes_standard_graphs=False,
    splits_in_cluster_calls=False,
    updates_graph_routers=False,
    respects_owners=False,
    reports_only_routed_urls=False,
    has_exact_simulation=False,
    needs_release_config=True,
)
_INGRESSCTL_WORKLOADS = WorkloadWriter(
    obeys_flags=True,
    varies_by_release=False,
    requires_webhook=False,
    enforces_access=True,
    restores_private_tags=True,
    adopts_annotated_status=True,
    watches_graph_services=True,
    hands_over_traffic=True,
    closes_private_hosts=True,
    deletes_removed_components=True,
    waits_for_graph_routers=True,
    keeps_plan_off_pods=True,
)
_KSERVE_WORKLOADS = WorkloadWriter(
    obeys_flags=False,
    varies_by_release=True,
    requires_webhook=True,
    enforces_access=False,
    restores_private_tags=False,
    adopts_annotated_status=False,
    watches_graph_services=False,
    hands_over_traffic=False,
    closes_private_hosts=False,
    deletes_removed_components=False,
    waits_for_graph_routers=False,
    keeps_plan_off_pods=False,
)

_BY_SETUP: dict[Setup, Controller] = {
    "kserve": Controller(routes=_KSERVE_ROUTES, workloads=_KSERVE_WORKLOADS),
    "beside": Controller(
        routes=_INGRESSCTL_ROUTES,
        workloads=_KSERVE_WORKLOADS,
        follows_workloads=True,
        shares_status=True,
        shares_admission=True,
        overrides_disabled_routing=True,
    ),
    "ingressctl": Controller(routes=_INGRESSCTL_ROUTES, workloads=_INGRESSCTL_WORKLOADS),
}


@lru_cache(maxsize=32)
def describe(setup: Setup, kserve_release: str, *, has_rollouts: bool = False) -> Controller:
    """Return the controller of a set-up with a version of KServe. Raises ValueError."""
    controller = _BY_SETUP[setup]
    is_kserve = {
        "routes": controller.routes is _KSERVE_ROUTES,
        "workloads": controller.workloads is _KSERVE_WORKLOADS,
    }
    release = releases.find(kserve_release)
    return replace(
        controller,
        drives_revisions=has_rollouts and is_kserve["workloads"],
        release=release if is_kserve["workloads"] else None,
        lacking=frozenset(feature for feature in release.lacking if is_kserve[feature.part]),
    )

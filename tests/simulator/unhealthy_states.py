"""Simulated clusters in which a component is unready, rejected or deleted, for each set-up."""

from dataclasses import replace
from functools import cache
from typing import NamedTuple

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.core.compat.differences import KSERVE
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import PREREQUISITES, SERVICE, Desired, Model
from tests.simulator.pods import NEVER, PROGRESS_DEADLINE_SECONDS

BROKEN = "broken"
SETUPS = ("kserve", "beside", "ingressctl")
MODES = ("Knative", "Standard")
EDITS = {
    "healthy": [{}],
    "first-model-crashes": [{"stable": Model(BROKEN)}],
    "new-model-crashes": [{}, {"stable": Model(BROKEN)}],
    "canary-crashes": [{}, {"canary": Model(BROKEN, "blue"), "percent": 10}],
    "new-transformer-crashes": [{}, {"transformer": BROKEN}],
    "new-explainer-crashes": [{}, {"explainer": BROKEN}],
    "private-while-crashing": [{}, {"stable": Model(BROKEN), "is_private": True}],
    "first-spec-has-no-runtime": [{"obstacle": "no-runtime"}],
    "new-spec-has-no-runtime": [{}, {"stable": Model("v2"), "obstacle": "no-runtime"}],
    "transformer-removed": [{"transformer": "t1"}, {}],
    "removed-while-crashing": [{"transformer": "t1"}, {"stable": Model(BROKEN)}],
    "paused": [{}, {"obstacle": "pause"}],
    "stopped": [{}, {"is_stopped": True}],
    "stable-deleted": [{}, {"canary": Model("v2", "blue"), "percent": 10}],
}
"""The manifests that are applied in turn, as changes to a plain service."""


class State(NamedTuple):
    setup: str
    mode: str
    name: str

    def __str__(self):
        return "-".join(self)


class Outcome(NamedTuple):
    """The stored objects, and the shares of the service's URL by status code."""

    objects: list
    host: str
    statuses: dict


STATES = [State(setup, mode, name) for setup in SETUPS for mode in MODES for name in EDITS]


@cache
def run(state):
    """Apply the edits, and wait until every pod that does not start has missed its deadline."""
    with _build_cluster(state) as cluster:
        cluster.pods.start_seconds[BROKEN] = NEVER
        cluster.apply(*PREREQUISITES)
        for changes in EDITS[state.name]:
            desired = Desired(state.mode, state.mode, **changes)
            cluster.apply(desired.build()[SERVICE])
            cluster.settle()
        cluster.run(PROGRESS_DEADLINE_SECONDS + 1)
        cluster.settle()
        if state.name == "stable-deleted":
            _delete_stable(cluster, state.mode)
        host, statuses = desired.format_host(SERVICE.name), {}
        for answer in cluster.network.send(host):
            statuses[answer.status] = statuses.get(answer.status, 0) + answer.share
        return Outcome(_dump(cluster, state), host, statuses)


def _build_cluster(state):
    gateway = "istio" if state.mode == "Knative" else "gateway_api"
    if state.setup == "beside":
        return KServeCluster(gateway)
    installation = installations.BY_NAME[gateway]
    if state.setup == "ingressctl":
        return Cluster(installation)
    # Under --compat kserve, the controller writes what KServe and Knative would.
    installation = replace(installation, changes={"compat": KSERVE})
    config = installation.build_domain_config(enableGatewayApi=gateway == "gateway_api")
    return Cluster(installation, objects=(*installation.build_objects(), *config))


def _delete_stable(cluster, mode):
    """Knative does not recreate an earlier Revision. A Service is missed only for a moment."""
    kind, name = ("Service", "m-predictor")
    if mode == "Knative":
        kind, name = ("Revision", "m-predictor-00001")
    (ref,) = (ref for ref in cluster.api.objects if (ref.kind, ref.name) == (kind, name))
    cluster.api.remove(ref)
    cluster.settle()


def _dump(cluster, state):
    """As kubectl does, omit the field managers. KServe stores no annotations in a status."""
    objects = []
    for ref, obj in cluster.api.objects.items():
        patch = {"metadata": {"managedFields": None}}
        if state.setup == "kserve" and ref == SERVICE:
            patch["status"] = {"annotations": None}
        objects.append(apply_merge_patch(obj, patch))
    return objects

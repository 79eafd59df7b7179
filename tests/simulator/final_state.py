"""Check a cluster after its faults have ended and all its versions can start."""

from dataclasses import replace

from ingressctl.api.knative import keys
from ingressctl.api.refs import controller_ref, labels_of, ref_of
from ingressctl.core import waits
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests.simulator.invariants import ViolationError
from tests.simulator.manifests import PLAN_WEIGHTS

LONGEST_WAIT_SECONDS = waits.MOUNT_SECONDS + 10
"""The controller waits longest for routers to load a mounted graph."""


def check(cluster, desired, invariants):
    """Raise ViolationError unless the cluster is at rest, serves the manifests and is tidy."""
    cluster.run(LONGEST_WAIT_SECONDS)
    cluster.settle()
    _check_restart(cluster)
    _check_requests(desired, invariants, is_unsplit=cluster.installation.settings.beside_kserve)
    if not cluster.installation.settings.beside_kserve:  # KServe leaves objects behind
        _check_leftovers(cluster, desired)
    _check_preview(cluster)


def _check_restart(cluster):
    """A new controller reconciles everything, so this also finds a missing requeue."""
    count, routes = len(cluster.api.writes), cluster.envoy.loaded
    cluster.crash()
    cluster.run(1)
    cluster.start()
    cluster.settle()
    if writes := cluster.api.writes[count:]:
        raise ViolationError("at rest", f"a restart causes {writes[0]}")
    if cluster.envoy.loaded.keys() != routes.keys():
        raise ViolationError("at rest", "a restart changes the xDS routes")


def _check_requests(desired, invariants, is_unsplit):
    if desired.is_deleted:
        return
    for failure in filter(None, map(invariants.find_failure, desired.list_calls())):
        raise ViolationError("final", failure)
    for ref, manifest in desired.build().items():
        if manifest and not invariants.is_ready(ref):
            raise ViolationError("final", f"{ref} is not Ready")
    for call in desired.list_own_calls() if desired.is_private else ():
        if invariants.count_shares(call):
            raise ViolationError("final", f"{call} is answered for a private service")
    _check_shares(desired, invariants, is_unsplit)


def _check_shares(desired, invariants, is_unsplit):
    host = desired.format_host(f"{desired.names.name}-predictor")
    call = next((call for call in desired.list_calls() if call.host == host), None)
    if call is None:
        return
    shares = invariants.count_shares(call)
    version = (desired.canary or desired.stable).version
    expected = {desired.max_percent if desired.canary else 100}
    if desired.mode == "Knative":  # the rolled-out revision may run the canary's version too
        expected.add(100)
    elif desired.has_plan and desired.transformer and is_unsplit:  # the rollout waits at its step
        expected.update(weight for weight in (0, *PLAN_WEIGHTS) if weight <= desired.max_percent)
    if round(shares[version]) not in expected:
        raise ViolationError("final", f"the shares are {dict(shares)}")


def _check_leftovers(cluster, desired):
    """Apart from earlier revisions and the alias, the objects are those of a new installation."""
    installation = cluster.installation
    config = (*installation.build_objects(), *installation.build_domain_config(desired.domain))
    manifests = (*desired.names.build_prerequisites(), *filter(None, desired.build().values()))
    fresh = _simulate(Snapshot.of((*config, *manifests)), cluster, assume="ready")
    namespace = desired.names.namespace
    extra = _list_children(cluster.snapshot, namespace) - _list_children(fresh.snapshot, namespace)
    extra = {ref for ref in extra if ref.name != f"{desired.names.name}-incluster"}  # it stays
    if desired.canary:
        extra = {ref for ref in extra if "prev" not in ref.name.split("-")}
    if extra and not desired.is_deleted:
        raise ViolationError("leftover", str(min(extra)))


def _list_children(snapshot, namespace):
    return {
        ref_of(obj)
        for obj in snapshot
        if ref_of(obj).namespace == namespace and controller_ref(obj)
        if obj["kind"] not in ("Revision", "EndpointSlice") and keys.REVISION not in labels_of(obj)
    }


def _check_preview(cluster):
    """A preview of the stored manifests predicts no change to the stored objects."""
    before = cluster.snapshot
    after = _simulate(before, cluster).snapshot
    for ref in sorted({*map(ref_of, before), *map(ref_of, after)}):
        old, new = ((snapshot.get(ref) or {}).get("spec") for snapshot in (before, after))
        if old != new:
            raise ViolationError("preview", f"it predicts a change of {ref}")


def _simulate(snapshot, cluster, **changes):
    installation = cluster.installation
    settings = replace(installation.settings, watched_namespaces=None, **changes)
    return engine.run(snapshot, settings, now=cluster.api.now(), providers=installation.providers)

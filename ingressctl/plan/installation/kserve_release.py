"""Find out which release of KServe a cluster runs, from its Deployment or its writes.

This is one source among several, which `cli.inputs.platforms` combines. The release comes from the
first of these that shows one:

1. The flag `--kserve-release`. `0.15` means its last patch, and `master` the newest known release.
2. The project file. The command warns if the cluster's Deployment contradicts it.
3. The same flag of an installed ingressctl, or else the image tag of the container `manager` in
   KServe's Deployment.
4. The files: KServe's chart in a HelmRelease, a HelmChart, an Application or a kustomization,
   KServe's Deployment, or a remote base such as `.../releases/download/v0.16.0/kserve.yaml`. A
   range counts if it allows one minor version, as `~0.16.0` does.
5. The stored services. ingressctl assumes the newest release that could have written them. Signs of
   a newer release outweigh those of an older one, since an object can predate an upgrade.
6. Otherwise, ingressctl assumes the newest stable release.

If nothing else says who runs the cluster, a stated release selects KServe alone, or ingressctl
beside KServe if a flag such as `--provider` is passed too. So do files that install KServe.
"""

from collections.abc import Iterator
from itertools import islice

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import inferenceservices, kserve_controller, modes, releases
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, annotations_of, kind_of, owner_of, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import DEPLOYMENT, HTTP_ROUTE
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import route_status
from ingressctl.plan.manifests import overlay

MAX_SAMPLES = 200
"""The most services that are read for signs of a release."""

_CRD = Ref(
    "apiextensions.k8s.io", "CustomResourceDefinition", "", "inferenceservices.serving.kserve.io"
)

_Sign = tuple[Feature, bool]
"""A feature, and whether the controller has it."""


class FoundRelease(Record):
    """A version of KServe, and what revealed it."""

    version: str
    source: str = ""
    is_assumed: bool = False
    """Whether other releases would fit as well."""


ASSUMED = FoundRelease(releases.STABLE.name, is_assumed=True)


def read_running(snapshot: Snapshot) -> FoundRelease | None:
    """Return the release of the controller's Deployment in a cluster or its dump."""
    for obj in snapshot.list(DEPLOYMENT, None, kserve_controller.LABELS):
        if overlay.is_live(obj) and (version := kserve_controller.read_version(obj)):
            return FoundRelease(version, str(ref_of(obj)))
    return None


def infer(snapshot: Snapshot) -> FoundRelease | None:
    """Return the newest release that fits the stored objects, or None if the stable one does.

    An object can predate an upgrade, so a sign of a feature outweighs any sign of its absence.
    """
    live = filter(overlay.is_live, snapshot.list(inferenceservices.KIND))
    services = list(islice(live, MAX_SAMPLES))
    signs = {sign for obj in services for sign in _read_service(obj, snapshot)}
    if any(_has_path_route_from_kserve(obj, snapshot) for obj in services):
        signs.add((Feature.PATH_ROUTE, True))
    signs.update(_read_crd(snapshot.get(_CRD)))
    present = {feature for feature, is_present in signs if is_present}
    fitting = [row for row in releases.RELEASES if present.isdisjoint(row.lacking)]
    for feature in (feature for feature, is_present in signs if not is_present):
        fitting = [row for row in fitting if feature in row.lacking] or fitting
    if releases.STABLE in fitting:
        return None
    return FoundRelease(fitting[-1].name, "the stored objects", is_assumed=True)


def _read_service(obj: Raw, snapshot: Snapshot) -> Iterator[_Sign]:
    annotations, status = annotations_of(obj), get_mapping(obj, "status")
    annotated = annotations.get(inferenceservices.MODE_ANNOTATION)
    recorded = modes.read_spelling(status)
    has_runtime = inferenceservices.get_recorded_runtime(status, "") is not None
    if "modelFormat" in annotations:
        yield Feature.FORMAT_ANNOTATION, True
    if has_runtime:
        yield Feature.RUNTIME_WATCH, True
    if recorded in modes.NEW_BY_OLD:
        yield Feature.RECORDED_MODE, True
        yield Feature.NORMALIZED_MODE, False
        if get_mapping(obj, "spec", "predictor", "model") and not has_runtime:
            yield Feature.RUNTIME_WATCH, False
    elif recorded in modes.OLD_BY_NEW:
        yield Feature.NEW_MODE_NAMES, True
        if annotated in modes.NEW_BY_OLD:
            yield Feature.MODE_REWRITE, False
    elif not recorded and status.get("url") and annotated not in modes.NAMES:
        yield Feature.RECORDED_MODE, False
    if status.get("canaryStatuses"):
        yield Feature.CANARY_FIELDS, True
        yield from _read_splits(obj, snapshot)


def _has_path_route_from_kserve(service: Raw, snapshot: Snapshot) -> bool:
    """Return whether a service has an HTTPRoute NAME-path, and no trace of ingressctl."""
    ref = ref_of(service)
    route = snapshot.get(Ref(*HTTP_ROUTE, ref.namespace, f"{ref.name}-path")) or {}
    if not owner_of(service).controls(route) or route_status.is_published(service):
        return False
    return not managed_fields.has_manager(route, managed_fields.get_manager_name(ref.kind))


def _read_splits(service: Raw, snapshot: Snapshot) -> Iterator[_Sign]:
    """Yield whether KServe's HTTPRoutes split the traffic of a ready canary.

    A route that ingressctl has written, or left behind, is no evidence of KServe's release.
    """
    own = managed_fields.get_manager_name(inferenceservices.KIND[1])
    rules = [
        rule
        for obj in snapshot.owned(owner_of(service))
        if kind_of(obj) == HTTP_ROUTE and not managed_fields.has_manager(obj, own)
        for rule in list_items(obj.get("spec"), "rules")
    ]
    canaries = list_items(service.get("status"), "canaryStatuses")
    if any(len(list_items(rule, "backendRefs")) > 1 for rule in rules):
        yield Feature.CANARY_WEIGHTS, True
    elif rules and any(item.get("ready") and item.get("trafficPercent") for item in canaries):
        yield Feature.CANARY_WEIGHTS, False


def _read_crd(crd: Raw | None) -> Iterator[_Sign]:
    """Yield whether each version of the CRD has `spec.canary`.

    KServe's minimal CRD lists no fields, so it gives no evidence.
    """
    for version in list_items(get_mapping(crd, "spec"), "versions"):
        spec = get_mapping(version, "schema", "openAPIV3Schema", "properties", "spec")
        if fields := get_mapping(spec, "properties"):
            yield Feature.CANARY_FIELDS, "canary" in fields

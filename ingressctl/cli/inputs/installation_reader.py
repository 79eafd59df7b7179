"""Read from a cluster how ingressctl is installed in it."""

from contextlib import suppress
from typing import TYPE_CHECKING

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader, config_location, denials
from ingressctl.cli.inputs.cluster_reader import BaseSnapshot
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT, ENDPOINT_SLICE, Resource
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Kind, Snapshot
from ingressctl.core.source.installation import (
    Access,
    Installation,
    InstalledController,
    get_service_ref,
)
from ingressctl.core.source.permissions import SERVING, WORKLOADS
from ingressctl.plan.checks.infrastructure.installation import CRD, SERVICE_CRD, can_block_models
from ingressctl.plan.installation import access, controllers, setup_detection
from ingressctl.reconcile.resources import kinds

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from ingressctl.cluster.client.lister import ListResult
    from ingressctl.core.provider import Provider

CRDS = Resource(*CRD, "customresourcedefinitions", ("v1",), namespaced=False)
WEBHOOK_CONFIGURATIONS = tuple(
    Resource("admissionregistration.k8s.io", kind, f"{kind.lower()}s", ("v1",), namespaced=False)
    for kind in ("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration")
)


def use_controller_config(
    baseline: BaseSnapshot,
    settings: Settings,
    base: options.BaselineFlags,
    printer: Printer,
    watched: Collection[str] = (),
) -> tuple[BaseSnapshot, Settings]:
    """Switch to the ConfigMaps of the controller for the `watched` namespaces.

    Raises CommandError.
    """
    # A controller that leaves the services' routes to KServe does not configure them.
    installed = () if settings.kserve_alone else controllers.find(baseline.snapshot)
    namespaces = {item.config_namespace for item in controllers.select(installed, watched)}
    if not namespaces and (kserve := setup_detection.find_kserve(baseline.snapshot)):
        namespaces = {ref_of(kserve).namespace}  # KServe reads its own namespace
    namespace = settings.config_namespace
    if namespaces and namespace not in namespaces:
        namespace = min(namespaces)
    config_location.report_choice(namespace, namespaces, printer)
    if namespace == settings.config_namespace:
        return baseline, settings
    if len(namespaces) == 1:
        printer.setup_line.add(f"using the configuration in namespace {namespace}")
    result = _list((kinds.BY_IDENTITY[CONFIG_MAP],), base, namespace)
    denials.report(result.refused, printer)
    unused = map(ref_of, baseline.snapshot.list(CONFIG_MAP, settings.config_namespace))
    forbidden = baseline.forbidden | {item.resource.identity for item in result.refused}
    snapshot = baseline.snapshot.overlay(result.objects, without=unused)
    return (
        replace(baseline, snapshot=snapshot, forbidden=forbidden),
        replace(settings, config_namespace=namespace),
    )


def read(
    snapshot: Snapshot,
    base: options.BaselineFlags,
    *,
    settings: Settings,
    providers: Iterable[Provider],
    forbidden: frozenset[Kind],
) -> Installation:
    """Inspect the installation, recording what the user may not find out. Raises CommandError."""
    from ingressctl.cluster.client.connection import ClusterAccessError
    from ingressctl.cluster.client.lister import ListRequest

    found = controllers.find(snapshot)
    unchecked: dict[str, str] = {}
    if not found and DEPLOYMENT not in settings.listed:
        unchecked["the controller"] = "no permission to list deployments in all namespaces"
    denied: dict[Ref, tuple[Access, ...]] = {}
    try:
        denied = {item.ref: _find_denied(item, base, providers) for item in found}
    except ClusterAccessError as error:
        unchecked["the controller's permissions"] = str(error)
    webhooks = None
    if found or "workloads" in settings.write:
        result = _list(WEBHOOK_CONFIGURATIONS, base)
        webhooks = None if result.refused else result.objects
        if result.refused:
            unchecked["the admission webhooks"] = "no permission to list webhook configurations"
    leases: tuple[Raw, ...] = ()
    if SERVING in settings.write or any(SERVING in item.features for item in found):
        result = _list((kinds.LEASES,), base, settings.knative_namespace)
        leases = result.objects
        if result.refused:
            unchecked["Knative's own controller"] = "no permission to list its leases"
    crd = None
    if any(WORKLOADS in item.features for item in found):
        request = ListRequest(CRDS, field_selector=f"metadata.name={SERVICE_CRD}")
        result = cluster_reader.list_objects((request,), base)
        crd = next(iter(result.objects), None)
        if result.refused:
            unchecked["the CRDs"] = "no permission to list them"
    endpoints = _list_webhook_endpoints(webhooks or (), base)
    has_config = CONFIG_MAP not in forbidden
    return Installation(
        found,
        denied,
        webhooks,
        has_config,
        unchecked,
        leases,
        endpoints,
        forbidden,
        service_crd=crd,
    )


def _find_denied(
    controller: InstalledController, base: options.BaselineFlags, providers: Iterable[Provider]
) -> tuple[Access, ...]:
    from ingressctl.cluster.client import access_review

    installed = (item for item in providers if item.name in controller.providers)
    return access_review.find_denied(
        access.list_required(controller, installed),
        cluster_reader.to_kubeconfig_selection(base),
        namespace=controller.ref.namespace,
        account=controller.service_account,
        seconds=cluster_reader.parse_duration(base.request_timeout),
    )


def _list_webhook_endpoints(
    configurations: Iterable[Raw], base: options.BaselineFlags
) -> tuple[Raw, ...] | None:
    webhooks = (webhook for obj in configurations for webhook in obj.get("webhooks") or ())
    services = filter(None, map(get_service_ref, filter(can_block_models, webhooks)))
    if not (namespaces := sorted({ref.namespace for ref in services})):
        return None
    result = _list((kinds.BY_IDENTITY[ENDPOINT_SLICE],), base, *namespaces)
    return None if result.refused else result.objects


def _list(
    resources: Iterable[Resource], base: options.BaselineFlags, *namespaces: str
) -> ListResult:
    from ingressctl.cluster.client.lister import ListRequest

    return cluster_reader.list_objects((ListRequest(item, namespaces) for item in resources), base)


def read_crd(snapshot: Snapshot, cluster: options.BaselineFlags | None, kind: Kind) -> Raw | None:
    """Return the CRD of a kind from the files, or else from the cluster if it can be read there."""
    resource = kinds.BY_IDENTITY.get(kind)
    if resource is None or "." not in resource.group:
        return None
    name = f"{resource.plural}.{resource.group}"
    supplied = snapshot.get(Ref(*CRD, "", name))
    if supplied is None and cluster is not None:
        from ingressctl.cluster.client.lister import ListRequest

        request = ListRequest(CRDS, field_selector=f"metadata.name={name}")
        with suppress(CommandError):
            return next(iter(cluster_reader.list_objects((request,), cluster).objects), None)
    return supplied

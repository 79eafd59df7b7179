"""Check that a cluster has the CRDs, controller, permissions and webhooks that routing needs."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.rollouts import read_plan
from ingressctl.api.model_host import lists_models
from ingressctl.api.refs import Raw, Ref, controller_of, labels_of, ref_of
from ingressctl.core import backend_metrics
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_INGRESS, LLM_INFERENCE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Kind
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.core.source.installation import (
    Access,
    Installation,
    InstalledController,
    get_service_ref,
    list_selected_labels,
)
from ingressctl.core.source.permissions import KINGRESS, LLM_SERVICES, SERVING, WORKLOADS
from ingressctl.extensions.model_host import membership
from ingressctl.finding_codes import codes
from ingressctl.plan.installation import controllers, knative_leases
from ingressctl.reconcile.resources import kind_names, kinds, rbac
from ingressctl.sources import registry

CRD: Kind = ("apiextensions.k8s.io", "CustomResourceDefinition")
SERVICE_CRD = "inferenceservices.serving.kserve.io"
UPDATE_CRDS = (
    "update the CRDs: run kubectl apply --server-side --force-conflicts -f crds/ "
    "in a checkout of ingressctl"
)
_SERVICE_NAME = "kubernetes.io/service-name"
OWN_CRDS = "run kubectl apply --server-side -f crds/ in a checkout of ingressctl"
SERVING_CRDS = (
    "run kubectl apply --server-side --field-manager=ingressctl -f crds/knative/ "
    "in a checkout of ingressctl"
)


def check(context: CheckContext) -> Iterator[Finding]:
    """Report a missing or broken installation. Does nothing without a cluster."""
    installation = context.installation
    if installation is None:
        return
    yield from _check_crds(installation, context)
    yield from _check_crd_fields(installation.service_crd or {})
    yield from _check_webhook_services(installation, context)
    yield from _check_watched(installation, context)
    yield from _check_llm_services(installation, context)
    yield from _check_prometheus(installation, context)
    for controller in installation.controllers:
        yield from _check_available(controller.ref, context)
        yield from _check_permissions(controller, installation.denied.get(controller.ref, ()))
        yield from _check_envoy_gateway(controller, context)
    now = context.simulation.now
    if now and (conflict := knative_leases.find_conflict(installation.knative_leases, now)):
        yield conflict
    for aspect, reason in installation.unchecked.items():
        yield Finding.of(codes.INSTALLATION_NOT_FULLY_CHECKED, aspect=aspect, reason=reason)


def _check_crds(installation: Installation, context: CheckContext) -> Iterator[Finding]:
    for kind in context.settings.absent.intersection(_list_needed_kinds(installation, context)):
        name = kind_names.format_plural(kinds.BY_IDENTITY[kind])
        remedy = _suggest_crds(kind[0], installation)
        yield Finding.of(codes.CRD_NOT_INSTALLED, Ref(*CRD, "", name), kind=kind[1], remedy=remedy)


def _check_crd_fields(crd: Raw) -> Iterator[Finding]:
    """Report a CRD that an older KServe has left behind."""
    for version in list_items(crd.get("spec"), "versions"):
        spec = get_mapping(version, "schema", "openAPIV3Schema", "properties", "spec")
        is_strict = spec.get("properties") and not spec.get("x-kubernetes-preserve-unknown-fields")
        if version.get("storage") and is_strict and "canary" not in spec["properties"]:
            yield Finding.of(codes.CRD_OUTDATED, ref_of(crd), remedy=UPDATE_CRDS)


def _suggest_crds(group: str, installation: Installation) -> str:
    if group == kinds.KSERVE:
        return OWN_CRDS
    is_serving = any(SERVING in controller.features for controller in installation.controllers)
    if is_serving and group.endswith(".knative.dev"):
        return SERVING_CRDS
    return f"install the project that defines {group}"


def _list_needed_kinds(installation: Installation, context: CheckContext) -> Iterator[Kind]:
    """Yield the kinds of the generated objects, and those that the controllers require."""
    yield from (ref.group_kind for ref in context.owners)
    if not installation.controllers and not context.steps:
        yield kinds.INFERENCE_SERVICE
    for controller in installation.controllers:
        if provider := context.reader.providers.get(controller.provider):
            yield from provider.kinds
        if KINGRESS in controller.features:
            yield KNATIVE_INGRESS
        if SERVING in controller.features:
            yield from (KNATIVE_INGRESS, *registry.SERVING_KINDS)
        for source in registry.PRIMARY:
            resource = source.resource
            is_required = resource.group == kinds.KSERVE and not source.feature
            if is_required and controller.is_enabled(resource.kind.lower()):
                yield from (item.identity for item in (resource, *source.inputs.related))


def _check_watched(installation: Installation, context: CheckContext) -> Iterator[Finding]:
    """Report objects in namespaces that no controller watches.

    Objects with a status are skipped, and so are installations beside KServe, because another
    controller may reconcile those.
    """
    found = installation.controllers
    if not found or not all(
        controller.namespaces and WORKLOADS in controller.features for controller in found
    ):
        return
    watched = {"", *(namespace for controller in found for namespace in controller.namespaces)}
    for ref in context.steps:
        obj = None if ref.group_kind in registry.SIMULATED else context.base.get(ref)
        if obj and ref.namespace not in watched and not (obj.get("status") or controller_of(obj)):
            yield Finding.of(codes.NAMESPACE_NOT_WATCHED, ref, namespace=ref.namespace)


def _check_llm_services(installation: Installation, context: CheckContext) -> Iterator[Finding]:
    """Report LLMInferenceServices that list models, if no controller watches that kind.

    A simulation would publish them anyway.
    """
    found = installation.controllers
    if found and not any(LLM_SERVICES in controller.features for controller in found):
        for _, obj in context.list_objects(LLM_INFERENCE_SERVICE):
            if lists_models(obj):
                text = "the controller does not watch LLMInferenceServices"
                remedy = "set the chart value llmServices.enabled"
                yield membership.report_unpublished(obj, text, remedy)


def _check_prometheus(installation: Installation, context: CheckContext) -> Iterator[Finding]:
    """Report the gates of rollout plans whose controller has no Prometheus to query."""
    for ref, step in context.steps.items():
        found = [
            controller
            for controller in installation.controllers
            if not controller.namespaces or ref.namespace in controller.namespaces
        ]
        if (
            ref.group_kind != kinds.INFERENCE_SERVICE
            or not found
            or any(controller.has_prometheus for controller in found)
            or any(item.code == codes.ROLLOUT_PLAN_IGNORED for item in step.outcome.findings)
            or context.settings.lacks_prometheus  # the reconciler reports it then
        ):
            continue
        if plan := read_plan(context.base.get(ref) or {}):
            yield from backend_metrics.report_missing_prometheus(ref, plan)


def _check_available(ref: Ref, context: CheckContext) -> Iterator[Finding]:
    status = (context.base.get(ref) or {}).get("status") or {}
    if not status.get("availableReplicas"):
        yield Finding.of(codes.COMPONENT_NOT_AVAILABLE, ref, name=ref.name, namespace=ref.namespace)


def _check_permissions(
    controller: InstalledController, denied: tuple[Access, ...]
) -> Iterator[Finding]:
    verbs: dict[Access, list[str]] = {}
    for access in denied:
        verbs.setdefault(access._replace(verb=""), []).append(access.verb)
    for target, missing in verbs.items():
        yield Finding.of(
            codes.CONTROLLER_LACKS_PERMISSION,
            controller.ref,
            account=controller.service_account,
            verbs=", ".join(missing),
            target=_format_target(target),
        )


def _format_target(access: Access) -> str:
    resource, slash, subresource = access.resource.partition("/")
    text = ".".join(filter(None, (resource, access.group))) + slash + subresource
    where = f"in namespace {access.namespace}" if access.namespace else "cluster-wide"
    return " ".join(filter(None, (text, access.name, where)))


def _check_envoy_gateway(
    controller: InstalledController, context: CheckContext
) -> Iterator[Finding]:
    if rbac.XDS not in controller.features:
        return
    namespace, labels = controller.ref.namespace, controllers.build_labels("gateway")
    deployments = context.base.list(DEPLOYMENT, namespace, labels)
    if not deployments:
        yield Finding.of(codes.ENVOY_GATEWAY_NOT_DEPLOYED, controller.ref)
    for obj in deployments:
        yield from _check_available(ref_of(obj), context)
    for obj in context.base.list(SERVICE, namespace, labels):
        balancer = (obj.get("status") or {}).get("loadBalancer") or {}
        if get_spec(obj).get("type") == "LoadBalancer" and not balancer.get("ingress"):
            yield Finding.of(
                codes.GATEWAY_HAS_NO_EXTERNAL_ADDRESS,
                ref_of(obj),
                name=ref_of(obj).name,
                namespace=namespace,
            )


def _check_webhook_services(installation: Installation, context: CheckContext) -> Iterator[Finding]:
    """Report webhooks for model serving that block writes because nothing answers them."""
    if SERVICE not in context.settings.listed:
        return
    for obj in installation.webhook_configurations or ():
        for webhook in filter(can_block_models, obj.get("webhooks") or ()):
            if (ref := get_service_ref(webhook)) is None:
                continue
            service, name = context.base.get(ref), f"{ref.namespace}/{ref.name}"
            if not service:
                yield Finding.of(codes.WEBHOOK_WITHOUT_SERVICE, ref_of(obj), service=name)
            elif _lacks_backend(service, installation.webhook_endpoints, context):
                remedy = _suggest_for_stopped(webhook, context)
                yield Finding.of(
                    codes.WEBHOOK_WITHOUT_BACKEND, ref_of(obj), service=name, remedy=remedy
                )


def _suggest_for_stopped(webhook: Raw, context: CheckContext) -> str:
    """Return the remedy for a webhook without pods. Deleting ingressctl's can release a model."""
    if not str(webhook.get("name")).endswith(".ingressctl.dev"):
        return (
            "start the webhook's pods, or delete the webhook configuration if ingressctl "
            "replaces it"
        )
    if context.settings.controller.drives_revisions:
        return (
            "start the controller, or if it cannot start, run ingressctl release-rollouts --outage"
        )
    return "start the controller"


def _lacks_backend(service: Raw, slices: tuple[Raw, ...] | None, context: CheckContext) -> bool:
    """Return whether a Service has no ready endpoint.

    Without EndpointSlices, the Deployments that it selects are used instead.
    """
    ref, selector = ref_of(service), get_spec(service).get("selector")
    if not selector:
        return False
    available = [
        (obj.get("status") or {}).get("availableReplicas")
        for obj in context.base.list(DEPLOYMENT, ref.namespace)
        if selector.items() <= labels_of(get_spec(obj).get("template") or {}).items()
    ]
    if slices is None or any(available):
        return bool(available) and not any(available)
    return not any(
        (endpoint.get("conditions") or {}).get("ready") is not False
        for obj in slices
        if (ref_of(obj).namespace, labels_of(obj).get(_SERVICE_NAME)) == ref[2:]
        for endpoint in obj.get("endpoints") or ()
    )


def can_block_models(webhook: Raw) -> bool:
    """Return whether a failure of the webhook rejects model pods or KServe's kinds."""
    groups = (group for rule in webhook.get("rules") or () for group in rule.get("apiGroups") or ())
    labels = list_selected_labels(webhook)
    return webhook.get("failurePolicy") != "Ignore" and (
        kinds.KSERVE in groups or any(label.startswith(f"{kinds.KSERVE}/") for label in labels)
    )

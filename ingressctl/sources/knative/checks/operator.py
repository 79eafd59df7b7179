"""Check that the Knative operator installs the network layer that the ingress class selects."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVING
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import knative_gateways
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes

_LAYERS = ("contour", "istio", "kourier")
"""The network layers that every release of the operator can install."""


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each KnativeServing that installs only other network layers."""
    for ref, serving in context.list_objects(KNATIVE_SERVING):
        ingress_class = knative_gateways.read_default_class(context.reader)
        layer, installed = ingress_class.partition(".")[0], _list_installed(serving)
        if layer not in _LAYERS or not installed or layer in installed:
            continue
        if not _is_served_otherwise(ingress_class, layer, context):
            yield Finding.of(
                codes.NETWORK_LAYER_NOT_INSTALLED,
                ref,
                path="spec.ingress",
                layer=layer,
                installed=" and ".join(installed),
                other=installed[0],
            )


def _list_installed(serving: Raw) -> list[str]:
    """Return the network layers, or none if something other than `spec.ingress` decides them."""
    spec = get_mapping(serving, "spec")
    is_openshift = any(
        key.startswith("serverless.openshift.io/") for key in annotations_of(serving)
    )
    if is_openshift or spec.get("manifests") or spec.get("additionalManifests"):
        return []
    if spec.get("ingress") is None:
        return ["istio"]
    layers = get_mapping(spec, "ingress")
    return [name for name in layers if get_mapping(layers, name).get("enabled") is True]


def _is_served_otherwise(ingress_class: str, layer: str, context: CheckContext) -> bool:
    if ingress_class in (context.settings.ingress_classes or ()):
        return True
    deployments = context.snapshot.list(DEPLOYMENT)
    return any(ref_of(obj).name == f"net-{layer}-controller" for obj in deployments)

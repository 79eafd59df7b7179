"""Look up the Secrets and gateway Services that a KIngress's Gateways are built from.

When manifests are previewed without a cluster, these objects are usually not in the input. They are
then assumed to exist, with the selector of Istio's default gateway.
"""

from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress.adapter import TranslationError

_DEFAULT_SELECTOR = {"istio": "ingressgateway"}


def get_secret(ref: Ref, ingress: KIngress, reader: Reader) -> Raw:
    """Return a TLS Secret, which has no content if it is assumed. Raises TranslationError."""
    secret = reader.get(ref) or _assume(ref, ingress, reader)
    if secret is None:
        raise TranslationError(
            "SecretNotFound",
            f"unable to get the original secret {ref.namespace}/{ref.name}; "
            "create it or correct spec.tls",
        )
    return secret


def get_gateway_service(ref: Ref, ingress: KIngress, reader: Reader) -> Raw:
    """Return a Service that selects a gateway's pods. Raises TranslationError."""
    service = reader.get(ref) or _assume(ref, ingress, reader, spec={"selector": _DEFAULT_SELECTOR})
    if service is None or not (service.get("spec") or {}).get("selector"):
        problem = "does not exist" if service is None else "has no selector"
        raise TranslationError(
            "GatewayServiceInvalid",
            f"{ref} {problem}; config-istio must name the Service of the gateway's pods",
        )
    return service


def _assume(ref: Ref, ingress: KIngress, reader: Reader, **fields: Raw) -> Raw | None:
    if ref.group_kind in reader.settings.listed or not reader.assumes_ready(ingress.owner.ref):
        return None
    metadata = {"name": ref.name, "namespace": ref.namespace}
    return {"apiVersion": "v1", "kind": ref.kind, "metadata": metadata, **fields}

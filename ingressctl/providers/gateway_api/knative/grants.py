"""The ReferenceGrants that let the public Gateway read the TLS Secrets of a KIngress."""

from ingressctl.api.knative import names
from ingressctl.api.knative.ingresses import INGRESS_LABEL, KIngress
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import GATEWAY, REFERENCE_GRANT
from ingressctl.core.snapshot import Reader

NAMESPACE_LABEL = "ingressctl.dev/ingress-namespace"
MARKS = (INGRESS_LABEL, NAMESPACE_LABEL)
"""The labels that identify the KIngress of a grant in another namespace."""


def build(ingress: KIngress, secret: Ref, gateway: Ref, reader: Reader) -> Raw:
    """Return the grant for a Secret, in the Secret's namespace."""
    suffix = f"-{secret.name}-{gateway.namespace}"
    metadata = ingress.owner.build_child_metadata(names.build_child_name(ingress.name, suffix))
    if secret.namespace != ingress.namespace and reader.is_enabled(Switch.GATEWAY_API_LABEL_GRANTS):
        name = names.build_child_name(f"{ingress.namespace}.{ingress.name}", suffix)
        metadata = {"name": name, "labels": _build_marks(ingress)}
    return {
        "apiVersion": f"{REFERENCE_GRANT[0]}/v1beta1",
        "kind": REFERENCE_GRANT[1],
        "metadata": {**metadata, "namespace": secret.namespace},
        "spec": {
            "from": [{"group": GATEWAY[0], "kind": GATEWAY[1], "namespace": gateway.namespace}],
            "to": [{"group": "", "kind": "Secret", "name": secret.name}],
        },
    }


def list_labeled(ingress: KIngress, reader: Reader) -> tuple[Raw, ...]:
    """Return the KIngress's grants in other namespaces."""
    return reader.list(REFERENCE_GRANT, None, _build_marks(ingress))


def _build_marks(ingress: KIngress) -> dict[str, str]:
    return dict(zip(MARKS, (ingress.name, ingress.namespace), strict=True))

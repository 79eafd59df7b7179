"""Find the certificates that a Gateway or ListenerSet may not use for lack of a ReferenceGrant."""

from collections.abc import Iterator

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.snapshot import Reader
from ingressctl.providers.gateway_api import backends

_FIELDS = ("certificateRefs", "caCertificateRefs", "clientCertificateRef")


def list_denied(obj: Raw, reader: Reader) -> Iterator[Ref]:
    """Yield the denied certificates of all listeners, client validation and backend TLS."""
    owner = ref_of(obj)
    targets = _iter_targets(obj.get("spec"), owner)
    return (target for target in targets if not backends.may_refer(owner, target, reader))


def check_listener(listener: Raw, owner: Ref, reader: Reader) -> str:
    """Return why a listener is certain to have no certificate, or ""."""
    tls = listener.get("tls") or {}
    targets = list(_iter_targets({"certificateRefs": tls.get("certificateRefs")}, owner))
    if not targets or any(
        backends.may_refer(owner, target, reader)
        or not backends.knows_grants(target.namespace, reader)
        for target in targets
    ):
        return ""
    return f"has no certificate: {backends.describe_missing_grant(owner, targets[0])}"


def _iter_targets(value: object, owner: Ref, field: str = "") -> Iterator[Ref]:
    """Yield the certificate references at any depth. These fields have no checked shape."""
    if isinstance(value, list):
        for item in value:
            yield from _iter_targets(item, owner, field)
    elif isinstance(value, dict) and field in _FIELDS:
        group, kind = str(value.get("group") or ""), str(value.get("kind") or "Secret")
        namespace = str(value.get("namespace") or owner.namespace)
        yield Ref("" if group == "core" else group, kind, namespace, str(value.get("name")))
    elif isinstance(value, dict):
        for key, item in value.items():
            yield from _iter_targets(item, owner, key)

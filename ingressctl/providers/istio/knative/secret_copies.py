"""Copy TLS Secrets to the namespaces of the gateways, the only place where Istio reads them."""

import zlib
from collections.abc import Iterable, Iterator
from typing import Any

from ingressctl.api.dns import LABEL_LIMIT
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.kinds import SECRET
from ingressctl.core.results.shared_objects import SharedObject
from ingressctl.core.snapshot import Reader

ORIGIN_NAME = "networking.internal.knative.dev/originSecretName"
ORIGIN_NAMESPACE = "networking.internal.knative.dev/originSecretNamespace"
CERTIFICATE_UID = "networking.internal.knative.dev/certificate-uid"

_CONTENT = ("type", "data", "stringData")


def build(secret: Raw, target: Ref) -> SharedObject:
    """Return a copy. It has no owner reference, since those cannot cross namespaces."""
    origin = ref_of(secret)
    labels = _build_origin_labels(origin)
    metadata: dict[str, Any] = {
        "name": target.name,
        "namespace": target.namespace,
        "labels": {**labels, CERTIFICATE_UID: labels_of(secret).get(CERTIFICATE_UID, "")},
    }
    if labels[ORIGIN_NAME] != origin.name:
        metadata["annotations"] = {ORIGIN_NAME: origin.name}
    content = {field: secret[field] for field in _CONTENT if field in secret}
    body = {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, **content}
    return SharedObject(body, marks=tuple(labels))


def has_content(secret: Raw) -> bool:
    """Return whether there is anything to copy."""
    return any(secret.get(field) for field in _CONTENT)


def find(origins: Iterable[Ref], namespaces: Iterable[str], reader: Reader) -> Iterator[Ref]:
    """Yield all copies of the Secrets in these namespaces, whichever KIngress uses them."""
    selectors = [_build_origin_labels(origin) for origin in origins]
    for namespace in namespaces:
        for labels in selectors:
            yield from map(ref_of, reader.list(SECRET, namespace, labels))


def is_copy(ref: Ref, reader: Reader) -> bool:
    """Return whether a Secret exists and was copied from another."""
    return ORIGIN_NAME in labels_of(reader.get(ref) or {})


def _build_origin_labels(origin: Ref) -> dict[str, str]:
    name = origin.name
    if len(name) > LABEL_LIMIT:
        checksum = f"-{zlib.adler32(name.encode())}"
        name = name[: LABEL_LIMIT - len(checksum)] + checksum
    return {ORIGIN_NAME: name, ORIGIN_NAMESPACE: origin.namespace}

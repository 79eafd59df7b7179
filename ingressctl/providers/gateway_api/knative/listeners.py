"""Add and remove the HTTPS listeners of a KIngress on the public Gateway, which it shares."""

import hashlib
from collections.abc import Sequence

from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, KIngress
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress.adapter import TranslationError
from ingressctl.finding_codes import codes
from ingressctl.providers.gateway_api.https_redirect import HTTPS_PORT
from ingressctl.providers.gateway_api.route_attachment import NAMESPACE_NAME

MAX_LISTENERS = 64


def build(ingress: KIngress, reader: Reader) -> list[Raw]:
    """Return a listener for each TLS host. The last has the name that net-gateway-api uses."""
    entries = ingress.select_tls(EXTERNAL)
    pairs = [(host.lower(), entry.secret) for entry in entries for host in entry.hosts]
    if not pairs:
        return []
    name, last = _get_base_name(ingress, reader), pairs[-1]
    others = dict(pairs) if reader.is_enabled(Switch.GATEWAY_API_SYNC_LISTENERS) else {}
    local = set(ingress.list_hosts(CLUSTER_LOCAL)).difference(ingress.list_hosts(EXTERNAL))
    listeners = [
        _build_listener(f"{name}-{_digest(host)}", host, secret, ingress.namespace)
        for host, secret in others.items()
        if host != last[0] and host not in local
    ]
    return [*listeners, _build_listener(name, *last, ingress.namespace)]


def list_own(ingress: KIngress, gateway: Raw, reader: Reader) -> list[Raw]:
    """Return the Gateway's listeners that belong to the KIngress."""
    name = _get_base_name(ingress, reader)
    return [item for item in _list(gateway) if f"{item.get('name')}-".startswith(f"{name}-")]


def replace_own(
    ingress: KIngress, gateway: Raw, desired: Sequence[Raw], reader: Reader
) -> tuple[Raw, tuple[Finding, ...]]:
    """Return the Gateway with the KIngress's listeners replaced in place. Raises TranslationError.

    A host that another listener already has is left to it, since the API server rejects duplicates.
    """
    own = list_own(ingress, gateway, reader)
    taken = {_get_address(item): item.get("name") for item in _list(gateway) if item not in own}
    pending = {item["name"]: item for item in desired if _get_address(item) not in taken}
    updated = [
        pending.pop(item.get("name"), None) if item in own else item for item in _list(gateway)
    ]
    merged = [*filter(None, updated), *pending.values()]
    if len(merged) > MAX_LISTENERS:
        raise TranslationError(
            "TooManyListeners",
            f"{ref_of(gateway)} would have {len(merged)} listeners, but the limit is "
            f"{MAX_LISTENERS}; use a wildcard listener instead of a certificate for each host",
        )
    findings = tuple(
        Finding.of(
            codes.HOST_HAS_ANOTHER_HTTPS_LISTENER,
            ingress.owner.ref,
            ref_of(gateway),
            host=item["hostname"],
            listener=other,
        )
        for item in desired
        if (other := taken.get(_get_address(item)))
    )
    return {**gateway, "spec": {**(gateway.get("spec") or {}), "listeners": merged}}, findings


def _list(gateway: Raw) -> Sequence[Raw]:
    return (gateway.get("spec") or {}).get("listeners") or ()


def _get_address(listener: Raw) -> tuple[object, ...]:
    return listener.get("port"), listener.get("protocol"), listener.get("hostname")


def _get_base_name(ingress: KIngress, reader: Reader) -> str:
    """Return the prefix of a KIngress's listener names, from its UID or a hash of its name.

    A KIngress that exists only in a file has no UID.
    """
    if ingress.owner.uid or not reader.is_enabled(Switch.GATEWAY_API_SYNC_LISTENERS):
        return f"kni-{ingress.owner.uid}"
    return f"kni-{_digest(f'{ingress.namespace}/{ingress.name}')}"


def _digest(text: str) -> str:
    return hashlib.blake2b(text.encode(), digest_size=6).hexdigest()


def _build_listener(name: str, host: str, secret: Ref, namespace: str) -> Raw:
    certificate = {
        "group": "",
        "kind": "Secret",
        "name": secret.name,
        "namespace": secret.namespace,
    }
    selector = {"matchLabels": {NAMESPACE_NAME: namespace}}
    return {
        "name": name,
        "hostname": host,
        "port": HTTPS_PORT,
        "protocol": "HTTPS",
        "tls": {"mode": "Terminate", "certificateRefs": [certificate]},
        "allowedRoutes": {"namespaces": {"from": "Selector", "selector": selector}},
    }

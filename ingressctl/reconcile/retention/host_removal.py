"""Find and remove hosts in stored route objects without changing their backends."""

from __future__ import annotations

import re
from collections.abc import Set

import orjson

from ingressctl.api.refs import Raw
from ingressctl.core.drift import managed_fields
from ingressctl.reconcile.diff import sync_and_prune

_HOSTNAME = re.compile(r"(?<![\w-])[\w-]+(?:\.[\w-]+)+")


def find_hosts(route: Raw, prefix: str, cluster_domain: str) -> list[str]:
    """Return the route's public hosts that start with `prefix`, in order.

    Kinds of template providers may have hosts anywhere, such as in a Traefik match expression.
    """
    names = sync_and_prune.list_hosts(route) or _HOSTNAME.findall(
        orjson.dumps(route.get("spec")).decode()
    )
    public = sync_and_prune.list_public_hosts({"spec": {"hosts": names}}, cluster_domain)
    return [name for name in dict.fromkeys(names) if name in public and name.startswith(prefix)]


def remove_hosts(route: Raw, removed: Set[str], remaining: str) -> Raw:
    """Return an apply body for the route without these hosts. `remaining` is a host that stays."""
    spec = route["spec"]
    if route["kind"] == "HTTPRoute":
        spec = _filter_list(spec, "hostnames", removed)
    elif route["kind"] == "VirtualService":
        spec = _edit_virtual_service(spec, removed)
    elif route["kind"] == "Ingress":
        spec = _edit_ingress(spec, removed)
    else:
        spec = _substitute_hosts(spec, removed, remaining)
    kind = {key: route[key] for key in ("apiVersion", "kind")}
    return {**kind, "metadata": _owned_metadata(route), "spec": spec}


def _filter_list(parent: Raw, field: str, removed: Set[str]) -> Raw:
    return {**parent, field: [name for name in parent.get(field) or () if name not in removed]}


def _edit_virtual_service(spec: Raw, removed: Set[str]) -> Raw:
    rules = []
    for rule in spec.get("http") or ():
        if not rule.get("match"):
            rules.append(rule)
        elif matches := [item for item in rule["match"] if removed.isdisjoint(_authorities(item))]:
            rules.append({**rule, "match": matches})
    return {**_filter_list(spec, "hosts", removed), "http": rules}


def _authorities(match: Raw) -> list[str]:
    pattern = (match.get("authority") or {}).get("regex") or ""
    return _HOSTNAME.findall(pattern.replace("\\", ""))


def _edit_ingress(spec: Raw, removed: Set[str]) -> Raw:
    edited = {key: value for key, value in spec.items() if key != "tls"}
    edited["rules"] = [rule for rule in spec.get("rules") or () if rule.get("host") not in removed]
    entries = (_filter_list(entry, "hosts", removed) for entry in spec.get("tls") or ())
    tls = [entry for entry in entries if entry["hosts"]]
    return {**edited, "tls": tls} if tls else edited


def _substitute_hosts(spec: Raw, removed: Set[str], remaining: str) -> Raw:
    """In an unknown syntax, cutting a host out could widen a match. Repeating another cannot."""
    text = orjson.dumps(spec).decode()
    text = _HOSTNAME.sub(lambda host: remaining if host[0] in removed else host[0], text)
    return dict(orjson.loads(text))


def _owned_metadata(route: Raw) -> Raw:
    """Server-side apply deletes owned labels and annotations that the body omits."""
    stored = route["metadata"]
    metadata = {key: stored.get(key) for key in ("name", "namespace", "ownerReferences")}
    for field in managed_fields.MERGED:
        owned = managed_fields.get_owned_keys(route, field)
        if values := {key: text for key, text in (stored.get(field) or {}).items() if key in owned}:
            metadata[field] = values
    return metadata

"""Resolve the target of a DomainMapping to a Service in its own namespace."""

import re
from typing import NamedTuple

from ingressctl.api.knative import serving_config
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.core import naming, waits
from ingressctl.core.kinds import KNATIVE_ROUTE, KNATIVE_SERVICE, SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_status
from ingressctl.sources.knative.common import running_release
from ingressctl.sources.knative.common.reconciliation import read_config_map

_URL = re.compile(r"(?:[^:/]+://)?(?P<host>[^/?#]*)(?P<path>[^?#]*)")


class ResolveError(Exception):
    """The reference does not lead to a Service that the DomainMapping may use."""


class StartingTargetError(ResolveError):
    """The target is healthy, and only has no address yet."""


class Backend(NamedTuple):
    """The Service that receives the requests, and the Host header that it expects."""

    service: str
    host: str


def resolve(mapping: Raw, reader: Reader) -> Backend:
    """Return the backend for `spec.ref`. Raises ResolveError."""
    url, suffix = _find_url(mapping, reader), f".svc.{reader.settings.cluster_domain}"
    parts = _URL.match(url)
    host, path = parts.groups() if parts else ("", "")
    labels = host.removesuffix(suffix).split(".")
    if path not in ("", "/"):
        raise ResolveError(f'resolved URI "{url}" contains a path')
    if not host.endswith(suffix) or len(labels) != 2:
        raise ResolveError(
            f'resolved URI "{url}" must be of the form {{name}}.{{namespace}}{suffix}'
        )
    if labels[1] != ref_of(mapping).namespace:
        raise ResolveError(f'resolved URI "{url}" must be in same namespace as DomainMapping')
    return Backend(labels[0], host)


def get_target(mapping: Raw) -> Ref:
    """Return the object that `spec.ref` names."""
    fields = (mapping.get("spec") or {}).get("ref") or {}
    namespace, name = fields.get("namespace") or ref_of(mapping).namespace, fields.get("name") or ""
    return Ref(*kind_of(fields), namespace, name)


def is_direct(mapping: Raw, reader: Reader) -> bool:
    """Return whether a DomainMapping copies its target's paths instead of rewriting the Host."""
    if get_target(mapping).group_kind not in (KNATIVE_SERVICE, KNATIVE_ROUTE):
        return False
    data = read_config_map(serving_config.FEATURES, reader)
    version = running_release.find(reader, reader.settings)
    features = serving_config.Features(running_release.drop_later_flags(data, version))
    return features.is_enabled("domainmapping-direct-route-traffic")


def _find_url(mapping: Raw, reader: Reader) -> str:
    group, kind, namespace, name = ref = get_target(mapping)
    target = reader.get(ref)
    if target is None:
        resource = f"{kind.lower()}s.{group}".rstrip(".")
        raise ResolveError(
            f'failed to get object {namespace}/{name}: {resource} "{name}" not found'
        )
    if (group, kind) == SERVICE:
        return f"http://{naming.internal_host(name, namespace, reader.settings.cluster_domain)}"
    if reader.settings.controller.shares_status:  # KServe publishes an address before it has pods
        target = route_status.decode(target)
    if url := ((target.get("status") or {}).get("address") or {}).get("url"):
        return str(url)
    error = StartingTargetError if waits.is_target_starting(target, reader) else ResolveError
    raise error(f"address not set for {kind} {namespace}/{name}")

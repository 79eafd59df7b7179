"""Decide which Certificates a Route needs."""

import zlib
from collections.abc import Mapping, Sequence

from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw, labels_of, ref_of
from ingressctl.core.passes import tenancy
from ingressctl.core.routing import knative_hosts
from ingressctl.extensions.serving.resources import CERTIFICATE
from ingressctl.sources.knative.common import certificates
from ingressctl.sources.knative.common.certificates import (
    CLUSTER_LOCAL,
    EXTERNAL,
    TYPE_LABEL,
    Certificate,
)
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.route.hosts import Hosts

_WILDCARD_LABEL = "networking.knative.dev/wildcardDomain"


def declare(state: Reconciliation, tag_hosts: Mapping[str, Hosts]) -> list[Certificate]:
    """Add the Certificates as children, and set their condition. Raises NotOwnedError."""
    is_enabled = certificates.is_enabled(state)
    found = _declare_public(state, tag_hosts) if is_enabled else []
    if knative_hosts.load_network_config(state.reader).local_tls:
        found += _declare_local(state, tag_hosts)
    if found:
        certificates.report(state, found)
    elif is_enabled:
        certificates.report_disabled(state, "TLS is not enabled for cluster-local")
    else:
        certificates.report_disabled(state)
    return found


def _declare_public(state: Reconciliation, tag_hosts: Mapping[str, Hosts]) -> list[Certificate]:
    domain = knative_hosts.select_domain(labels_of(state.obj), reader=state.reader)
    wildcards = state.reader.list(CERTIFICATE.identity, state.namespace, {_WILDCARD_LABEL: domain})
    labels = {keys.ROUTE: state.name, TYPE_LABEL: EXTERNAL}
    found = []
    for host, tag in sorted((names.public, tag) for tag, names in tag_hosts.items()):
        if not _needs_certificate(state, host):
            continue
        pattern = f"*.{host.partition('.')[2]}"
        if wildcard := next(
            (wildcard for wildcard in wildcards if pattern in _list_names(wildcard)), None
        ):
            found.append(certificates.inspect(state, wildcard, [host]))
        else:
            found.append(certificates.declare(state, _get_name(state, tag), [host], domain, labels))
    _delete_unused(state, EXTERNAL, found)
    return found


def _declare_local(state: Reconciliation, tag_hosts: Mapping[str, Hosts]) -> list[Certificate]:
    domain = f"svc.{state.reader.settings.cluster_domain}"
    labels = {keys.ROUTE: state.name, TYPE_LABEL: CLUSTER_LOCAL}
    found = [
        certificates.declare(state, f"{_get_name(state, tag)}-local", names.local, domain, labels)
        for tag, names in tag_hosts.items()
    ]
    _delete_unused(state, CLUSTER_LOCAL, found)
    return found


def _needs_certificate(state: Reconciliation, host: str) -> bool:
    """Return whether a host is public and allowed by the tenant policy.

    A tenant must not obtain a certificate for a host that its policy denies.
    """
    return (
        bool(host)
        and not host.endswith(f".{state.reader.settings.cluster_domain}")
        and tenancy.check_host(host, state.owner.ref, state.reader) is None
    )


def _get_name(state: Reconciliation, tag: str) -> str:
    name = f"route-{state.owner.uid or state.name}"  # a Route in a simulation may have no UID
    return f"{name}-{zlib.adler32(tag.encode())}" if tag else name


def _delete_unused(state: Reconciliation, kind: str, used: Sequence[Certificate]) -> None:
    names = {certificate.name for certificate in used}
    hosts = {host for certificate in used for host in certificate.hosts}
    state.obsolete += (
        ref
        for obj in state.reader.owned(state.owner)
        if (ref := ref_of(obj)).group_kind == CERTIFICATE.identity
        and labels_of(obj).get(TYPE_LABEL) == kind
        and ref.name not in names
        and hosts.isdisjoint(_list_names(obj))
    )


def _list_names(certificate: Raw) -> Sequence[str]:
    return (certificate.get("spec") or {}).get("dnsNames") or ()

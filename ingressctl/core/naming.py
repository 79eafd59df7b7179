"""Render and validate domain and path templates, and build cluster-local names."""

import re
from collections.abc import Collection, Mapping
from functools import lru_cache
from urllib.parse import quote

from ingressctl.api import dns, service_hosts
from ingressctl.api.formats.go import gotemplate
from ingressctl.api.kserve.config.template_fields import DOMAIN_MAPS, DOMAIN_STRINGS, PATH_STRINGS


class InvalidNameError(ValueError):
    """A name, host or template is invalid. The message is shown to users."""


class HostTooLongError(InvalidNameError):
    """A host, or one of its labels, is longer than DNS allows."""


class PathFault(InvalidNameError):
    """A pathTemplate does not render a valid path."""


def build_host_error(host: str, message: str) -> InvalidNameError:
    """Return the error for an invalid host."""
    is_long = len(host) > dns.SUBDOMAIN_LIMIT or max(map(len, host.split("."))) > dns.LABEL_LIMIT
    return HostTooLongError(message) if is_long else InvalidNameError(message)


def suggest_fix(error: InvalidNameError) -> str:
    """Return how to correct a host that KServe's domainTemplate renders."""
    if isinstance(error, HostTooLongError):
        return "shorten the name or namespace, or change domainTemplate"
    return (
        "correct ingressDomain or domainTemplate, or a label or annotation that the template reads"
    )


def render_host(
    template: str,
    *,
    name: str,
    namespace: str,
    domain: str,
    annotations: Mapping[str, str],
    labels: Mapping[str, str],
    name_missing_keys: bool,
) -> str:
    """Render a domainTemplate and check that the result is an FQDN. Raises InvalidNameError.

    With `name_missing_keys`, the error names the missing label or annotation instead of reporting
    ``<no value>`` as invalid.
    """
    if not _has_metadata_references(template):
        return _render_host_cached(template, name, namespace, domain)
    values: dict[str, gotemplate.Value] = {
        "Name": name,
        "Namespace": namespace,
        "IngressDomain": domain,
        "Annotations": annotations,
        "Labels": labels,
    }
    return _render_host(template, values, name_missing_keys=name_missing_keys)


@lru_cache(maxsize=256)
def _has_metadata_references(template: str) -> bool:
    return "Labels" in template or "Annotations" in template


@lru_cache(maxsize=131_072)
def _render_host_cached(template: str, name: str, namespace: str, domain: str) -> str:
    """Render a template without labels or annotations. Each host is needed repeatedly."""
    values: dict[str, gotemplate.Value] = {
        "Name": name,
        "Namespace": namespace,
        "IngressDomain": domain,
        "Annotations": {},
        "Labels": {},
    }
    return _render_host(template, values, name_missing_keys=False)


def _render_host(
    template: str, values: Mapping[str, gotemplate.Value], *, name_missing_keys: bool
) -> str:
    try:
        host = gotemplate.parse(template, DOMAIN_STRINGS, DOMAIN_MAPS).render(values)
    except gotemplate.TemplateError as error:
        raise InvalidNameError(f"error rendering the domain template: {error}") from None
    problem = dns.fqdn_fault(host)
    if not problem:
        return host

    if name_missing_keys and (missing := gotemplate.find_missing_keys(template, values)):
        raise InvalidNameError(
            f"domainTemplate {template!r} needs {', '.join(missing)}, "
            f"which {values['Name']} lacks: set it or change the template"
        )
    domain, origin = str(values["IngressDomain"]), f"domainTemplate {template!r}"
    if domain and domain in host and dns.subdomain_fault(domain.removesuffix(".")):
        origin = f"ingressDomain {domain!r}"
    raise build_host_error(host, f'invalid domain name "{host}" from {origin}: {problem}')


def render_path(template: str, *, name: str, namespace: str) -> str:
    """Render a pathTemplate and validate the result. Raises PathFault."""
    try:
        text = gotemplate.parse(template, PATH_STRINGS).render(
            {"Name": name, "Namespace": namespace}
        )
    except gotemplate.TemplateError as error:
        raise PathFault(f"error rendering the url template: {error}") from None
    if re.match(r"[a-zA-Z][-+.a-zA-Z0-9]*://", text):
        raise PathFault(
            f"invalid url path {text!r} - contains either a scheme or a host: "
            "pathTemplate must render a path that starts with /"
        )
    if not text.startswith("/") or re.search(r"[\x00-\x20\x7f]", text):
        raise PathFault(f"invalid url {text!r}: pathTemplate must render a path that starts with /")
    if text.startswith("//"):
        raise PathFault(f"invalid url path {text!r} - contains either a scheme or a host")
    return re.split(r"[?#]", text, maxsplit=1)[0]


def normalize_path(path: str) -> str:
    """Return a path as clients send it: without dot segments, and in percent-encoded ASCII."""
    segments: list[str] = []
    for segment in path.split("/")[1:]:
        if segment == "..":
            del segments[-1:]
        elif segment != ".":
            segments.append(segment)
    plain = "/" + "/".join(segments)
    return re.sub(r"[^\x00-\x7f]+", lambda found: quote(found[0], errors="replace"), plain)


def internal_host(name: str, namespace: str, cluster_domain: str) -> str:
    """Return ``<service>.<namespace>.svc.<cluster domain>``."""
    return f"{name}.{namespace}.svc.{cluster_domain}"


def is_service_host(host: str) -> bool:
    """Return whether a host has the form ``name.namespace.svc``, in any cluster domain."""
    return host.split(".")[2:3] == ["svc"]


def is_in_cluster(host: str, cluster_domain: str) -> bool:
    """Return whether a host ends in ``.svc``, with or without the cluster's domain."""
    return host.rstrip(".").endswith((".svc", f".svc.{cluster_domain}"))


def select_public(hosts: Collection[str], cluster_domain: str) -> set[str]:
    """Return the hosts, except the in-cluster names among them and their short forms."""
    internal = (host for host in hosts if service_hosts.is_qualified(host, cluster_domain))
    return set(hosts).difference(*(with_short_forms(host, cluster_domain) for host in internal))


def with_short_forms(host: str, cluster_domain: str) -> tuple[str, ...]:
    """Return the host and, if it is cluster-local, ``name.ns.svc`` and ``name.ns``."""
    short = host.removesuffix(f".svc.{cluster_domain}")
    return (host,) if short == host else (host, f"{short}.svc", short)

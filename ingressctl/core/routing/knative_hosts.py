"""Render Knative's domain and tag templates into the hosts of a Route.

This predicts a component's URL before Knative reports it. Labels and annotations are those of the
Knative Service, whose visibility label selects a public or cluster-local host.
"""

from collections.abc import Mapping
from contextlib import suppress

from ingressctl.api import dns
from ingressctl.api.formats.go import gotemplate
from ingressctl.api.knative import network_config
from ingressctl.api.knative.network_config import (
    HOST_MAPS,
    HOST_STRINGS,
    TAG_STRINGS,
    Domain,
    NetworkConfig,
)
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core import naming
from ingressctl.core.snapshot import Reader

VISIBILITY = "networking.knative.dev/visibility"
CLUSTER_LOCAL = "cluster-local"
ASSUMED_DOMAIN = "example.com"


def select_domain(labels: Mapping[str, str], *, reader: Reader) -> str:
    """Return the domain for these labels, or the cluster domain if cluster-local.

    The most specific selector wins, and ties are broken by domain name. Without config-domain,
    KServe's default domain is assumed, except for a cluster where ingressctl replaces Serving.
    Raises ConfigError.
    """
    if labels.get(VISIBILITY) == CLUSTER_LOCAL:
        return f"svc.{reader.settings.cluster_domain}"
    if is_domain_assumed(reader):
        return ASSUMED_DOMAIN
    matching = [entry for entry in list_domains(reader) if set(entry.selector) <= labels.items()]
    return min(matching, key=lambda entry: (-len(entry.selector), entry.name)).name


def is_domain_assumed(reader: Reader) -> bool:
    """Return whether the snapshot lacks a config-domain that the cluster may have."""
    return _get_configmap("config-domain", reader) is None and not _is_serving_cluster(reader)


def list_domains(reader: Reader) -> tuple[Domain, ...]:
    """Return config-domain's entries. The default is the cluster domain. Raises ConfigError."""
    known = _list_written_domains(reader)
    if all(entry.selector for entry in known):
        return (*known, Domain(f"svc.{reader.settings.cluster_domain}"))
    return known


def _list_written_domains(reader: Reader) -> tuple[Domain, ...]:
    return tuple(
        # `svc.cluster.local` asks for private hosts, whatever the cluster domain is.
        Domain(
            dns.move_to_cluster_domain(entry.name, reader.settings.cluster_domain), entry.selector
        )
        for entry in network_config.parse_domains(read_config_pairs("config-domain", reader))
    )


def is_local(labels: Mapping[str, str], *, reader: Reader) -> bool:
    """Return whether a Route with these labels is cluster-local. Raises ConfigError."""
    return select_domain(labels, reader=reader) == f"svc.{reader.settings.cluster_domain}"


def is_local_on_request(labels: Mapping[str, str], *, reader: Reader) -> bool:
    """Return whether config-domain names the cluster's domain, and these labels get it.

    Knative's default domain is local too, but does not count: a missing or emptied ConfigMap is no
    request for privacy. Neither is an invalid one, under which Knative keeps its routes.
    """
    local = f"svc.{reader.settings.cluster_domain}"
    with suppress(ConfigError):
        is_named = any(entry.name == local for entry in _list_written_domains(reader))
        return is_named and is_local(labels, reader=reader)
    return False


def is_known_to_be_public(labels: Mapping[str, str], *, reader: Reader) -> bool:
    """Return whether Knative's domain for these labels is known to be public.

    Unlike `is_local`, a controller assumes no domain if config-domain is missing. Raises
    ConfigError.
    """
    is_controller = reader.snapshot.probes is not None
    if is_controller and _get_configmap("config-domain", reader) is None:
        return False
    return not is_local(labels, reader=reader)


def render_tagged_name(name: str, tag: str, *, reader: Reader) -> str:
    """Render tag-template, or return `name` if there is no tag. Raises InvalidNameError."""
    if not tag:
        return name
    template = load_network_config(reader).tag_template
    try:
        return gotemplate.parse(template, TAG_STRINGS).render({"Name": name, "Tag": tag})
    except gotemplate.TemplateError as error:
        raise naming.InvalidNameError(f"error rendering tag-template: {error}") from None


def render_host(
    name: str,
    namespace: str,
    *,
    labels: Mapping[str, str],
    annotations: Mapping[str, str],
    reader: Reader,
    tag: str = "",
) -> str:
    """Return the validated host of a Route or of one of its tags.

    Raises InvalidNameError for an invalid host and ConfigError for an invalid config-domain.
    """
    host = render_unvalidated_host(
        name, namespace, labels=labels, annotations=annotations, reader=reader, tag=tag
    )
    problem = dns.fqdn_fault(host)
    if problem:
        raise naming.build_host_error(
            host, f'invalid domain name "{host}" from domain-template: {problem}'
        )
    return host


def render_unvalidated_host(
    name: str,
    namespace: str,
    *,
    labels: Mapping[str, str],
    annotations: Mapping[str, str],
    reader: Reader,
    tag: str = "",
) -> str:
    """Render the host without DNS validation. Raises InvalidNameError or ConfigError."""
    base = select_domain(labels, reader=reader)
    local = labels.get(VISIBILITY) == CLUSTER_LOCAL
    template = (
        network_config.DOMAIN_TEMPLATE if local else load_network_config(reader).domain_template
    )
    return _render(
        template,
        {
            "Name": render_tagged_name(name, tag, reader=reader),
            "Namespace": namespace,
            "Domain": base,
            "Annotations": annotations,
            "Labels": labels,
        },
    )


def render_object_host(obj: Raw, reader: Reader, tag: str = "", *, validate: bool = True) -> str:
    """Render the host of a Knative Service or Route from its metadata."""
    ref, labels, annotations = ref_of(obj), labels_of(obj), annotations_of(obj)
    render = render_host if validate else render_unvalidated_host
    return render(
        ref.name, ref.namespace, labels=labels, annotations=annotations, reader=reader, tag=tag
    )


def list_local_hosts(
    name: str, namespace: str, *, reader: Reader, tag: str = ""
) -> tuple[str, str, str]:
    """Return the cluster-local hosts: the FQDN, ``name.ns.svc`` and ``name.ns``."""
    short = f"{render_tagged_name(name, tag, reader=reader)}.{namespace}"
    return (f"{short}.svc.{reader.settings.cluster_domain}", f"{short}.svc", short)


def load_network_config(reader: Reader) -> NetworkConfig:
    """Return the parsed config-network, or the defaults if it does not exist."""
    return network_config.parse_network(read_config_pairs("config-network", reader))


def load_valid_network_config(reader: Reader) -> NetworkConfig:
    """Return the parsed config-network. Raises ConfigError if it is invalid."""
    return network_config.parse_valid_network(read_config_pairs("config-network", reader))


def read_config_pairs(name: str, reader: Reader) -> network_config.Pairs:
    """Return the data of one of Knative's ConfigMaps, in a form that can key a cache."""
    return network_config.to_pairs((_get_configmap(name, reader) or {}).get("data"))


def _is_serving_cluster(reader: Reader) -> bool:
    """Return whether ingressctl is the cluster's Knative Serving, or previews such a cluster.

    Deleting config-domain must not publish every Route, and previews must predict that.
    """
    is_controller = reader.settings.replaces_serving and reader.snapshot.is_live
    return is_controller or reader.settings.has_serving_config


def _render(template: str, values: Mapping[str, gotemplate.Value]) -> str:
    try:
        return gotemplate.parse(template, HOST_STRINGS, HOST_MAPS).render(values)
    except gotemplate.TemplateError as error:
        raise naming.InvalidNameError(f"error rendering domain-template: {error}") from None


def _get_configmap(name: str, reader: Reader) -> Raw | None:
    return reader.get(Ref("", "ConfigMap", reader.settings.knative_namespace, name))

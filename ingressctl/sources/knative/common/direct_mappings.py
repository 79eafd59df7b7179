"""Find the Route behind the KIngress of a direct DomainMapping.

A DomainMapping normally rewrites the Host, and forwards to its target's cluster-local address. With
Knative's flag `domainmapping-direct-route-traffic` it is direct: its KIngress copies the paths of
that address, and no longer names the target. The copy must still get the target's protections.
"""

from collections.abc import Iterable

from ingressctl.api.knative import ingresses, keys
from ingressctl.api.knative.ingresses import Path
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.kinds import SERVICE
from ingressctl.core.snapshot import Reader


def list_copied_routes(ingress: Raw, reader: Reader) -> list[Raw]:
    """Return the KIngresses of the Routes whose paths a DomainMapping's KIngress may have copied.

    The backends identify the Route, because a network layer does not watch DomainMappings. A copy
    lags behind its Route. Until it catches up, every Route of the same Configurations counts, or
    else every Route of the namespace.
    """
    if keys.DOMAIN_MAPPING_NAMESPACE not in labels_of(ingress):
        return []
    copied = _list_main_paths(ingress)
    if not copied or any(path.rewrite_host for path in copied):
        return []
    namespace = ref_of(ingress).namespace
    routes = [obj for obj in reader.list(ingresses.KIND, namespace) if keys.ROUTE in labels_of(obj)]
    backends = _list_backends(copied)
    if identical := [obj for obj in routes if _list_backends(_list_main_paths(obj)) == backends]:
        return identical
    configurations = _list_configurations(ingress, reader)
    return [obj for obj in routes if configurations & _list_configurations(obj, reader)] or routes


def _list_main_paths(ingress: Raw) -> list[Path]:
    """Return the paths of the first rule, which has the untagged host, without ACME challenges."""
    first = ingresses.parse_rules(ingress)[:1]
    return [path for rule in first for path in rule.paths if not path.path]


def _list_backends(paths: Iterable[Path]) -> set[str]:
    return {split.service_name for path in paths for split in path.splits}


def _list_configurations(ingress: Raw, reader: Reader) -> set[str]:
    """Return the Configuration of each backend, or the backend's own name if that is unknown."""
    namespace = ref_of(ingress).namespace
    return {
        labels_of(reader.get(Ref(*SERVICE, namespace, name)) or {}).get(keys.CONFIGURATION, name)
        for name in _list_backends(_list_main_paths(ingress))
    }

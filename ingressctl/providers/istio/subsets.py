"""Resolve the subsets of a rule's backends against DestinationRules."""

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import DESTINATION_RULE
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import NO_BACKEND, InvalidBackend, TableRule, patterns
from ingressctl.finding_codes import codes
from ingressctl.providers.istio import gateways


def resolve(rule: TableRule, reader: Reader, findings: dict[Finding, None]) -> TableRule:
    """Mark the backends whose host has DestinationRules, none of which defines the subset."""
    refused: dict[WeightedBackend, InvalidBackend] = {}
    for split in rule.splits:
        target, subset = split.target, split.subset
        if not subset:
            continue
        if isinstance(target, Service):
            host = naming.internal_host(
                target.name, target.namespace, reader.settings.cluster_domain
            )
            has_service = reader.exists(target.ref)
        else:
            host, has_service = target.host, False
        defined = _list_definitions(host, reader)
        if any(subset in names for names in defined):
            continue
        if defined or has_service:
            finding = Finding.of(codes.SUBSET_NOT_DEFINED, rule.source, subset=subset, host=host)
            findings[finding] = None
        if defined:
            refused[split] = InvalidBackend(split, NO_BACKEND, f"subset {subset} is not defined")
    if not refused:
        return rule
    valid = tuple(split for split in rule.splits if split not in refused)
    return replace(rule, splits=valid, refused=tuple(refused.values()))


def list_labels(subset: str, host: str, reader: Reader) -> list[Raw]:
    """Return the labels of each definition of a host's subset."""
    return [item[subset] for item in _list_definitions(host, reader) if subset in item]


def _list_definitions(host: str, reader: Reader) -> list[dict[str, Raw]]:
    """Return the labels by subset, for each DestinationRule host that matches a host."""
    index = reader.derived((__name__, reader.settings.cluster_domain), _index_subsets)
    return [index[pattern] for pattern in patterns(host) if pattern in index]


def _index_subsets(reader: Reader) -> dict[str, dict[str, Raw]]:
    index: dict[str, dict[str, Raw]] = {}
    for obj in reader.list(DESTINATION_RULE):
        if not isinstance(spec := obj.get("spec"), dict):
            continue
        host = gateways.qualify_host(str(spec.get("host")), ref_of(obj).namespace, reader)
        labels = index.setdefault(host, {})
        for item in list_items(spec, "subsets"):
            labels.setdefault(str(item.get("name")), get_mapping(item, "labels"))
    return index

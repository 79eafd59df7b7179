"""Generate Markdown tables for the documentation from tables in the code."""

from collections.abc import Iterable, Mapping
from typing import get_args

from ingressctl.api.annotations import registry
from ingressctl.core.compat import differences
from ingressctl.core.compat.difference_tables import graphs, kingress, routes, serving, workloads
from ingressctl.core.provider import HEADER_EDITS, Capability, Provider, get_traits
from ingressctl.core.source.permissions import READ, ROUTES, WRITES, PolicyRule
from ingressctl.extensions.kingress.adapter_registry import get_adapter
from ingressctl.reconcile.resources import rbac

CAPABILITIES: Mapping[str, str] = {
    "weights": "canary weights",
    "path-rewrite": "path template (prefix stripped)",
    "exact-path": "exact paths (`:explain` of one model)",
    "regex-path": "regex paths (`:explain` of any model)",
    "regex-rewrite": "regex rewrites",
    "header-match": "header matches (gRPC alongside REST, tag header)",
    "response-headers": "response headers (variant name, sticky cookie)",
    "refusals": "error responses (a tag that cannot be served)",
    "cors": "CORS",
    "https-redirect": "redirect to HTTPS",
    "mirror": "shadow traffic",
    "method-match": "method matches",
    "grpc": "gRPC to the backend",
    "set-headers": "setting request headers",
    "host-rewrite": "Host rewrite",
    "timeout": "per-rule timeout",
    "retries-off": "disabling retries",
    "wildcard-host": "wildcard hosts",
    "external-target": "targets in other namespaces",
    "local-entry": "Knative mode: the service's own in-cluster host",
    "mesh": "Knative mode: that host in mesh sidecars",
}
"""A description of each provider capability, most commonly needed first."""

_UNUSED_CAPABILITIES = HEADER_EDITS | {"split-headers"}
"""Providers may declare these, but no manifest can ask for them."""


def format_annotations() -> str:
    """Return the table of annotations, for a page in docs/reference."""
    rows = [
        (
            f"`{annotation.key}`",
            _format_kinds(annotation),
            f"`{annotation.example}`",
            f"[{annotation.description}](../{annotation.page})",
        )
        for annotation in registry.ANNOTATIONS
    ]
    return format_table(("Annotation", "Kinds", "Example", "Effect"), rows)


def _format_kinds(annotation: registry.Annotation) -> str:
    if annotation.kinds == registry.ROUTED:
        return "All with routes"
    return ", ".join(map(registry.format_kind, annotation.kinds)) or "Any"


def format_switches() -> str:
    """Return an index of the compatibility switches, which `version --differences` describes."""
    topics = {
        "Routes and status": routes.DIFFERENCES,
        "Admission, runtimes, workloads and pods": workloads.DIFFERENCES,
        "InferenceGraphs and their router": graphs.DIFFERENCES,
        "Knative's network layer": kingress.DIFFERENCES,
        "Knative Serving": serving.DIFFERENCES,
    }
    rows = [
        (topic, ", ".join(sorted(f"`{switch.name}`" for switch in switches)))
        for topic, switches in topics.items()
    ]
    return format_table(("Topic", "Switches"), rows)


def format_fixed_differences() -> str:
    """Return the table of differences that apply under every `--compat` setting."""
    rows = [(f"`{row.name}`", row.reference, row.better, row.why) for row in differences.ALWAYS]
    return format_table(("Switch", "KServe or Knative", "ingressctl", "Reason"), rows)


def format_providers(providers: Mapping[str, Provider]) -> str:
    """Return the table of provider capabilities. Using a missing one reports IC4001."""
    names = sorted(providers)
    rows = [
        (text, *("yes" if key in providers[name].capabilities else "-" for name in names))
        for key, text in CAPABILITIES.items()
    ]
    features = [_describe_features(providers[name]) for name in names]
    rows += [(text, *(feature[text] for feature in features)) for text in features[0]]
    return format_table(("", *(f"`{name}`" for name in names)), rows)


def _describe_features(provider: Provider) -> dict[str, str]:
    """Return the features that follow from a provider's traits and its Knative adapter."""
    traits = get_traits(provider)
    splits = {"mesh": "with a local gateway or a mesh", "gateway": "yes", "": "-"}
    hop = "with a second hop" if traits.forwards_to_hop else "-"
    return {
        "Knative's routes, including cluster-local ones": "yes" if get_adapter(provider) else "-",
        "canary split for in-cluster calls": splits[traits.in_cluster_split],
        "API keys, JWTs, rate limits, model host": "yes" if traits.enforces_access else hop,
    }


SCOPES: Mapping[rbac.RoleScope, str] = {
    "everywhere": "watched namespaces",
    "config": "namespace of KServe's configuration",
    "knative": "`knative-serving`",
    "own": "the controller's namespace",
    "tls": "namespaces of the gateway's certificates",
    "activator": "namespace of the activator",
    "gateway": "namespace of the built-in gateway",
}

_AMBIGUOUS_PLURALS = ("gateways", "inferencepools", "ingresses", "routes", "services")


def format_roles(providers: Mapping[str, Provider]) -> str:
    """Return the table of the chart's roles and their permissions."""
    rows = [
        (
            f"`{role.name}`",
            SCOPES[role.scope],
            ", ".join(features),
            *format_permissions(rules),
        )
        for role in rbac.list_roles(providers.values())
        for features, rules in _group_by_features(role).items()
    ]
    return format_table(("role", "scope", "only with", "reads", "writes"), rows)


def _group_by_features(role: rbac.Role) -> dict[tuple[str, ...], list[PolicyRule]]:
    """Group rules by the features that they need, apart from not being a dry run."""
    groups: dict[tuple[str, ...], list[PolicyRule]] = {}
    for rule in role.rules:
        features = {*role.when, *rule.when} - {WRITES, ROUTES}
        groups.setdefault(tuple(sorted(features)), []).append(rule)
    return groups


def format_permissions(rules: Iterable[PolicyRule]) -> tuple[str, str]:
    """Return the reads and the writes. A resource without verbs has get, list and watch."""
    verbs: dict[str, dict[str, None]] = {}
    for rule in rules:
        verbs.setdefault(_format_resource(rule), {}).update(dict.fromkeys(rule.verbs))
    reads, writes = [], []
    for name, granted in verbs.items():
        if reading := tuple(verb for verb in READ if verb in granted):
            reads.append(name if reading == READ else f"{name}: {', '.join(reading)}")
        if writing := [verb for verb in granted if verb not in READ]:
            writes.append(f"{name}: {', '.join(writing)}")
    return "; ".join(reads), "; ".join(writes)


def _format_resource(rule: PolicyRule) -> str:
    """Format a resource, adding its group if another group has one of the same name."""
    plural, slash, subresource = rule.resource.partition("/")
    group = f".{rule.group}" if rule.group and plural in _AMBIGUOUS_PLURALS else ""
    names_suffix = f" `{'`, `'.join(rule.names)}`" if rule.names else ""
    return f"{plural}{group}{slash}{subresource}{names_suffix}"


def format_table(headers: tuple[str, ...], rows: Iterable[Iterable[str]]) -> str:
    """Format a Markdown table, escaping pipes in cells."""
    lines = [_format_row(headers), _format_row("---" for _ in headers)]
    return "\n".join([*lines, *(_format_row(row) for row in rows)]) + "\n"


def _format_row(cells: Iterable[str]) -> str:
    escaped = (cell.replace("|", "\\|").replace("<", "&lt;") for cell in cells)
    return f"| {' | '.join(escaped)} |"


def find_undescribed() -> frozenset[str]:
    """Return the capabilities that are missing from `CAPABILITIES`."""
    return frozenset(get_args(Capability)) - _UNUSED_CAPABILITIES - set(CAPABILITIES)

"""Add Envoy Gateway's defaults and policies to the rules and listeners of a route table."""

from collections.abc import Iterator, Sequence

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.gateway_features import ENVOY_GATEWAY
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import GATEWAY
from ingressctl.core.matching.normalization import Normalization
from ingressctl.core.model import HeaderMatch
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.core.table import TableRule
from ingressctl.providers.gateway_api import implementations
from ingressctl.providers.gateway_api.envoy_gateway import policies
from ingressctl.providers.gateway_api.envoy_gateway.policies import Target
from ingressctl.providers.gateway_api.route_attachment import Attachment

DEFAULT_TIMEOUT_ORIGIN = f"the default of {ENVOY_GATEWAY.title}"

_EVALUATED = frozenset({"timeout", "path", "clientIPDetection"})
_ANY_ORIGIN = (HeaderMatch("origin", "present"),)


def is_serving(entry: str, reader: Reader) -> bool:
    """Return whether Envoy Gateway serves a Gateway, by its class or else by the settings."""
    by_class = implementations.load_class(entry, reader).implementation.name
    return (by_class or implementations.find_configured_name(entry, reader)) == ENVOY_GATEWAY.name


def adapt_rule(rule: TableRule, route: Raw, attached: Attachment, reader: Reader) -> TableRule:
    """Return the rule with its effective timeout, and a note for the policies that apply."""
    targets = policies.list_rule_targets(route, rule.name, attached, reader)
    notes = filter(None, (rule.note, *_describe_policies(targets, reader)))
    timeout, origin = (rule.timeout, "") if rule.timeout else _find_timeout(targets, reader)
    return replace(
        rule,
        timeout=timeout,
        timeout_origin=origin,
        note=", ".join(notes),
        cors_origins=rule.cors_origins and _ANY_ORIGIN,  # it forwards no preflight request
    )


def read_normalization(attached: Attachment, reader: Reader) -> Normalization:
    """Return how a listener treats slashes and underscores."""
    targets = policies.list_listener_targets(attached, reader)
    default = Normalization(Ref(*GATEWAY, *attached.entry.partition("/")[::2]))
    policy = next(iter(policies.find(policies.CLIENT_TRAFFIC, targets, reader)), None)
    if policy is None:
        return default
    path, headers = (get_mapping(get_spec(policy), key) for key in ("path", "headers"))
    return Normalization(
        ref_of(policy),
        not path.get("disableMergeSlashes"),
        path.get("escapedSlashesAction") or default.escaped_slashes,
        headers.get("withUnderscoresAction") or default.underscores,
    )


def _find_timeout(targets: Sequence[Target], reader: Reader) -> tuple[str, str]:
    for policy in policies.find(policies.BACKEND_TRAFFIC, targets, reader):
        timeouts = get_mapping(get_spec(policy), "timeout", "http")
        if timeout := timeouts.get("requestTimeout"):
            return timeout, f"set by {ref_of(policy)}"
    return ENVOY_GATEWAY.default_timeout, DEFAULT_TIMEOUT_ORIGIN


def _describe_policies(targets: Sequence[Target], reader: Reader) -> Iterator[str]:
    for kind in policies.KINDS:
        for policy in policies.find(kind, targets, reader):
            if features := [
                feature for feature in policies.list_features(policy) if feature not in _EVALUATED
            ]:
                yield f"{ref_of(policy)} ({', '.join(features)})"

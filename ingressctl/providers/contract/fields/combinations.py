"""The features that are added to whole specimens, to find one that displaces another."""

from collections.abc import Callable, Mapping
from typing import Any

from ingressctl.api.records import replace
from ingressctl.core import model
from ingressctl.providers.contract.fields import specimens
from ingressctl.providers.contract.fields.specimens import build_pairs, build_rule

_CONDITION = model.HeaderMatch("X-All", "exact", "Yes")
_WILDCARD = model.Host("*.wild.example.com", "wildcard")


def _add_local_group(route: model.Route) -> tuple[model.HostGroup, ...]:
    [group] = route.groups
    return (group, replace(specimens.build_group("inner", "local", "a"), rules=group.rules))


def _add_filter(added: model.Filter) -> Callable[[model.Rule], object]:
    return lambda rule: rule.filters if rule.filter(type(added)) else (*rule.filters, added)


def _split(percent: int) -> Callable[[model.Rule], object]:
    canary = replace(build_rule("next").splits[0], weight=percent, role="canary")
    return lambda rule: (replace(rule.splits[0], weight=100 - percent), canary)


SPECIMENS = (specimens.MATCHES, specimens.REWRITES, specimens.EXTERNAL)

STAGES: tuple[Mapping[str, Callable[[Any], object]], ...] = (
    {
        "Rule.filters": _add_filter(model.SetHeaders(build_pairs("all", "a"))),
        "Rule.splits": _split(25),
        "Rule.timeout": lambda _: "75s",
        "Rule.retries": lambda _: model.Retries(0),
        "Rule.mirrors": lambda _: (replace(build_rule("copy").splits[0], weight=40),),
        "WeightedBackend.headers": lambda _: build_pairs("sent", "z"),
        "WeightedBackend.response_headers": lambda _: build_pairs("back", "z"),
        "WeightedBackend.cookie": lambda _: "v=Any",
        "HostGroup.hosts": lambda _: specimens.ONE_GATEWAY[0].groups[0].hosts,
        "Route.groups": _add_local_group,
        "Route.tls": lambda route: specimens.add_certificates(route).tls,
        "Route.labels": lambda _: build_pairs("label", "a"),
        "Route.annotations": lambda _: build_pairs("note", "a"),
        "Route.alias": lambda _: specimens.ROUTE[0].alias,
        "Route.cors": lambda _: specimens.CORS[0].cors,
    },
    {
        "Route.https_redirect": lambda _: True,
        "Rule.filters": _add_filter(model.RewriteHost("all.internal")),
        "Rule.timeout": lambda _: model.NO_TIMEOUT,
        "Rule.splits": _split(0),
    },
    {
        "Match.headers": lambda match: (*match.headers, _CONDITION),
        "Match.method": lambda match: match.method or "PUT",
        "HostGroup.hosts": lambda group: (_WILDCARD,) if group.is_exposed else group.hosts,
    },
)
"""Each function gets the item that has the field. The routes are checked after each stage."""

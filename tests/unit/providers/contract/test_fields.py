"""Every field of the route model is varied, and a mistake in one fails that field's case."""

from typing import get_args, get_type_hints

import pytest

from ingressctl.api.records import replace
from ingressctl.core.model import Route
from ingressctl.core.values import Value
from ingressctl.providers import contract, envoy, istio
from ingressctl.providers.contract.field_check import FieldCheck
from ingressctl.providers.contract.fields import catalog
from tests.unit.providers.contract import example, minimal_plugin
from tests.unit.providers.contract.faulty_plugins import Plugin, change_splits

CASES = {case.name: case for case in contract.CASES}
EXAMPLE = example.load()


def collect_fields(hint, found, role=""):
    """Add the fields that a value of this type can contain, or the type if it has a reason."""
    for argument in get_args(hint):
        collect_fields(argument, found, role)
    if not (isinstance(hint, type) and issubclass(hint, Value)):
        return
    kind = role or hint.__name__
    if kind in catalog.UNVARIED:
        found.add(kind)
        return
    for name, inner in get_type_hints(hint).items():
        if f"{kind}.{name}" not in found:
            found.add(f"{kind}.{name}")
            collect_fields(inner, found, "Mirror" if name == "mirrors" else "")


def test_every_field_has_either_values_or_a_reason():
    collect_fields(Route, fields := set())
    assert sorted([*catalog.FIELDS, *catalog.UNVARIED]) == sorted(fields)


@pytest.mark.parametrize("field", catalog.FIELDS)
def test_the_values_of_every_field_reach_a_provider(field):
    checks = (FieldCheck(module.provider) for module in (istio, envoy))
    assert any(next(check.iter_changes(field), None) for check in checks)


@pytest.mark.parametrize("case", contract.CASES, ids=str)
@pytest.mark.parametrize("provider", [EXAMPLE, minimal_plugin.provider], ids=["example", "minimal"])
def test_a_correct_plugin_passes(provider, case):
    contract.verify(provider, case)


FRAME = '"Mapping", route, name=name)'
COPY = "__import__('msgspec').structs.replace"


@pytest.mark.parametrize(
    ("case", "old", "new"),
    [
        (
            "WeightedBackend.port",
            "_build_backend(split) for",
            "_build_backend(split) | {'port': rule.splits[0].port} for",
        ),
        ("WeightedBackend.weight", "else split.weight", "else split.weight // 5 * 5"),
        ("Rule.splits", "in rule.splits]", "in rule.splits[:4]]"),
        ("Service.namespace", "target.namespace", "'models'"),
        ("Service.name", "target.name}", "target.name[:62]}"),
        ("External.host", "target.host", "'local.gateways.svc.cluster.local'"),
        ("HostGroup.entries", "in group.entries]", "in group.entries[:1]]"),
        (
            "HostGroup.entries",
            "[entry.name for entry in group.entries]",
            "[*{e.reach: e.name for e in group.entries}.values()]",
        ),
        ("GatewayRef.name", "[entry.name for", "[entry.name.split('/')[-1] for"),
        ("Host.origin", "in group.hosts]", "in group.hosts if host.origin != 'former']"),
        ("HostGroup.rules", "in group.rules]", "in group.rules[:10]]"),
        ("Rule.timeout", "if rule.timeout:", "if rule.timeout not in ('', '0s'):"),
        ("Rule.timeout", "= rule.timeout", "= rule.timeout.rstrip('ms') + 's'"),
        ("Rule.timeout", "if rule.timeout:", "if rule.timeout and len(rule.splits) == 1:"),
        ("Route.tls", "if certificates:", "if False:"),
        ("Route.tls", "in route.tls", "in route.tls[:1]"),
        ("Route.tls", "if host in hosts", "if host == hosts[0]"),
        ("Tls.secret", "tls.secret", "route.tls[0].secret"),
        ("Tls.hosts", "for host in tls.hosts", "for host in hosts if {*hosts} & {*tls.hosts}"),
        ("Host.kind", "if host in hosts", "if host in hosts and '*' not in host"),
        ("Route.alias", '"externalName": route.alias', '"externalName": route.alias[:14]'),
        ("Route.groups", "if route.alias:", "if route.alias and route.groups:"),
        ("Route.labels", FRAME, FRAME.replace("route", f"{COPY}(route, labels=())")),
        (
            "Route.annotations",
            FRAME,
            FRAME.replace("route", f"{COPY}(route, labels=route.annotations)"),
        ),
        ("Route.ref", "name=name)", "name=name[:63])"),
        ("SetHeaders.headers", "dict(changes.headers)", "{k: v for k, v in changes.headers if v}"),
        (
            "SetHeaders.headers",
            "dict(changes.headers)",
            "{k: v.lower() for k, v in changes.headers}",
        ),
        ("HeaderMatch.value", '"value": header.value', '"value": header.value.lower()'),
        ("Match.headers", "in match.headers\n", "in match.headers[:2]\n"),
        ("Match.method", "if match.method:", "if match.method and not match.headers:"),
        ("Match.method", "if match.method:", "if match.method not in ('', 'POST'):"),
        ("PathMatch.value", "path.value}}", "path.value.lower()}}"),
        ("PathMatch.value", "path.value}}", "path.value.rstrip('/') or '/'}}"),
        ("RewritePath.pattern", "path.pattern", "rule.matches[0].path.value"),
        (
            "RewritePath.value",
            'path.value, "pattern"',
            '"/" if path.kind == "prefix" else path.value, "pattern"',
        ),
        ("one host", "example.org/v1", "example.org/v2"),
        ("one host", "(emissions)", "({item.owner.ref.name: item for item in emissions}.values())"),
    ],
)
def test_a_mistake_in_the_example_fails(tmp_path, case, old, new):
    example.copy(tmp_path, old, new)
    with pytest.raises(contract.ContractError):
        contract.verify(example.load(tmp_path), CASES[case])


def change_cors(change):
    return Plugin(
        routes=lambda routes: (
            replace(item, cors=item.cors and change(item.cors)) for item in routes
        )
    )


def change_backend(change):
    return Plugin(rule=change_splits(lambda splits: (change(item, splits) for item in splits)))


def swap_values(split, _):
    headers = dict(split.headers)
    return replace(split, headers=tuple(zip(headers, reversed(headers.values()), strict=True)))


@pytest.mark.parametrize(
    ("case", "provider", "message"),
    [
        (
            "WeightedBackend.cookie",
            change_backend(lambda split, splits: replace(split, cookie=splits[0].cookie)),
            "gives v=Blue.* to toonec",
        ),
        (
            "WeightedBackend.headers",
            change_backend(
                lambda split, _: replace(split, headers=(), response_headers=split.headers)
            ),
            "is the wrong field for x-newb",
        ),
        ("WeightedBackend.headers", change_backend(swap_values), "gives Valuebnew to x-newa"),
        (
            "Cors.headers",
            change_cors(lambda cors: replace(cors, headers=(), expose_headers=cors.headers)),
            "exposeHeaders.* is the wrong field",
        ),
        (
            "Cors.credentials",
            change_cors(lambda cors: replace(cors, credentials=not cors.credentials)),
            "opposite value",
        ),
        ("Cors.max_age", change_cors(lambda cors: replace(cors, max_age=600)), "does not change"),
        (
            "Cors.origins",
            change_cors(lambda cors: replace(cors, origins=cors.origins[:1])),
            "OPTIONS",
        ),
        (
            "Mirror.weight",
            Plugin(
                rule=lambda rule: replace(
                    rule,
                    mirrors=tuple(
                        replace(item, weight=item.weight or 100) for item in rule.mirrors
                    ),
                )
            ),
            r"mirrors\[0\].weight = 0",
        ),
    ],
)
def test_a_misplaced_value_is_named(case, provider, message):
    with pytest.raises(contract.ContractError, match=message):
        contract.verify(provider, CASES[case])

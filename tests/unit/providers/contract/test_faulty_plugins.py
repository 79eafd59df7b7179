"""The contract fails plugins whose defects show only when features occur together.

Each plugin is a bundled provider with one mistake, in the routes that it translates, in its
objects or in its templates.
"""

import shutil
from pathlib import Path

import pytest

from ingressctl.api.records import replace
from ingressctl.cli import plugins
from ingressctl.core.model import RewriteHost, RewritePath, SetHeaders
from ingressctl.core.provider import concat_outputs
from ingressctl.providers import contract
from tests.unit.providers.contract.faulty_plugins import Plugin, change_splits

TEMPLATES = Path(__file__).parents[4] / "templates/providers"
COMBINED = [case for case in contract.CASES if case.is_combined]


class MergesOnlyTheLast(Plugin):
    def merge(self, emissions):
        return concat_outputs(list(emissions)[-1:])


def publish_short_names(routes):
    for route in routes:
        short = tuple(host for host in route.hosts() if host.kind == "short")
        *others, last = route.groups
        if last.has_public_entry:
            last = replace(last, hosts=(*last.hosts, *short))
        yield route.with_groups((*others, last))


def publish_if_nothing_is_public(routes):
    for route in routes:
        if not route.is_exposed:
            gateway = contract.cases.PUBLIC
            groups = (replace(group, entries=(*group.entries, gateway)) for group in route.groups)
            yield route.with_groups(tuple(groups))
        else:
            yield route


def keep_two_groups(routes):
    return (route.with_groups(route.groups[:2]) for route in routes)


def drop_short_names(group):
    return replace(group, hosts=tuple(host for host in group.hosts if host.kind != "short"))


def put_catch_all_first(group):
    if len(group.rules) < 3:
        return group
    return replace(group, rules=(group.rules[-1], *group.rules[:-1]))


def share_first_timeout(group):
    rules = (replace(rule, timeout=group.rules[0].timeout) for rule in group.rules)
    return replace(group, rules=tuple(rules))


def lose_filter(lost, beside):
    def change(rule):
        if not rule.filter(beside):
            return rule
        return replace(rule, filters=tuple(f for f in rule.filters if not isinstance(f, lost)))

    return change


def keep_first_set_header(rule):
    filters = (
        replace(item, headers=item.headers[:1]) if isinstance(item, SetHeaders) else item
        for item in rule.filters
    )
    return replace(rule, filters=tuple(filters))


def change_matches(change):
    return lambda rule: replace(rule, matches=tuple(map(change, rule.matches)))


def merge_equal_weights(splits):
    return {split.weight: split for split in splits}.values()


def use_http_port_in_a_split(splits):
    return (splits[0], *(replace(split, port=80) for split in splits[1:]))


def keep_first_cookie(splits):
    return (splits[0], *(replace(split, cookie="") for split in splits[1:]))


def shuffle_hosts(obj):
    obj["spec"]["hosts"] = list(set(obj["spec"]["hosts"]))


def shuffle_gateways(obj):
    obj["spec"]["gateways"] = list(set(obj["spec"]["gateways"]))


def join_shuffled_hosts(obj):
    obj["metadata"]["annotations"] = {"hosts": ",".join(set(obj["spec"]["hosts"]))}


def name_after_owner(obj):
    obj["metadata"]["name"] = obj["metadata"]["ownerReferences"][0]["name"]


PLUGINS = {
    "publishes the short in-cluster names": (
        Plugin(routes=publish_short_names),
        "private host iris.models is served at a public gateway",
    ),
    "publishes a service that has no public host": (
        Plugin(routes=publish_if_nothing_is_public),
        "is served at a public gateway",
    ),
    "drops the short names": (
        Plugin(group=drop_short_names),
        "//iris-incluster.models.svc/.* got a 404",
    ),
    "loses the Host rewrite beside headers": (
        Plugin(rule=lose_filter(RewriteHost, beside=SetHeaders)),
        "expected {'host': 'iris-",
    ),
    "loses the Host rewrite, and reports another loss": (
        Plugin(rule=lose_filter(RewriteHost, beside=SetHeaders), lacks={"local-entry"}),
        "expected {'host': 'iris-",
    ),
    "loses the path rewrite beside a Host rewrite": (
        Plugin(rule=lose_filter(RewritePath, beside=RewriteHost)),
        "expected {'path': '/v1/",
    ),
    "sets only the first header": (Plugin(rule=keep_first_set_header), "kserve-isvc-namespace"),
    "emits the first route": (Plugin(routes=lambda routes: routes[:1]), "got a 404"),
    "emits two groups": (Plugin(routes=keep_two_groups), "got a 404"),
    "emits two hosts": (Plugin(group=lambda g: replace(g, hosts=g.hosts[:2])), "example.net"),
    "emits the first gateway": (
        Plugin(group=lambda g: replace(g, entries=g.entries[:1])),
        "at the mesh gateway",
    ),
    "emits the first match": (
        Plugin(rule=lambda rule: replace(rule, matches=rule.matches[:1])),
        "/v2/models/iris/explain",
    ),
    "emits two backends": (Plugin(rule=change_splits(lambda s: s[:2])), "iris-green-predictor"),
    "emits the first mirror": (
        Plugin(rule=lambda rule: replace(rule, mirrors=rule.mirrors[:1])),
        "expected {'mirrors'",
    ),
    "tests the first header": (
        Plugin(rule=change_matches(lambda m: replace(m, headers=m.headers[:1]))),
        "application/grpc",
    ),
    "ignores the path beside a header": (
        Plugin(rule=change_matches(lambda m: replace(m, path=None) if m.headers else m)),
        ":predict.*knative-serving-tag.* got {'backends': {'iris-explainer",
    ),
    "reorders rules": (Plugin(group=put_catch_all_first), "knative-serving-tag"),
    "has one timeout for a host": (Plugin(group=share_first_timeout), "expected {'timeout': 90"),
    "indexes backends by weight": (Plugin(rule=change_splits(merge_equal_weights)), "expected"),
    "sends a canary's gRPC to its HTTP port": (
        Plugin(rule=change_splits(use_http_port_in_a_split)),
        "iris-blue-predictor.models:9000",
    ),
    "sets the first cookie": (
        Plugin(rule=change_splits(keep_first_cookie)),
        "no object contains variant=",
    ),
    "orders hosts by set()": (Plugin(obj=shuffle_hosts), r"order of objects\[\d\].spec.hosts"),
    "orders gateways by set()": (Plugin(obj=shuffle_gateways), "order of .*gateways"),
    "joins a set()": (Plugin(obj=join_shuffled_hosts), "order of .*annotations.hosts"),
    "names each object after the service": (Plugin(obj=name_after_owner), "emitted twice"),
    "gives every object one name": (
        Plugin(obj=lambda obj: obj["metadata"].update(name="routes")),
        "also emitted for another service",
    ),
    "merges only the last owner": (MergesOnlyTheLast(), "got a 404"),
}


def verify_all(provider, cases=COMBINED):
    for case in cases:
        contract.verify(provider, case)


def test_the_plugin_passes_without_a_defect():
    verify_all(Plugin())
    verify_all(Plugin(lacks={"local-entry"}))


@pytest.mark.parametrize("defect", PLUGINS)
def test_a_faulty_plugin_fails(defect):
    provider, message = PLUGINS[defect]
    with pytest.raises(contract.ContractError, match=message):
        verify_all(provider)


def edit_traefik(folder, file, old, new):
    shutil.copytree(TEMPLATES / "traefik", folder, dirs_exist_ok=True)
    text = (folder / file).read_text()
    assert old in text
    (folder / file).write_text(text.replace(old, new, 1))
    return plugins.load_providers(folder)["traefik"]


@pytest.mark.parametrize(
    ("file", "old", "new", "message"),
    [
        (
            "read.yaml.j2",
            "match=item.match",
            "match=item.mtch.text",
            r"read failed for IngressRoute .*: read.yaml.j2:\d+: .* has no attribute 'mtch'",
        ),
        (
            "read.yaml.j2",
            "prefix: {{ rule.prefix }}",
            "prefixes: {{ rule.prefix }}",
            "read failed for IngressRoute .*read.yaml.j2, prefixes: ",
        ),
        (
            "ingressroute.yaml.j2",
            "split.service",
            "split.name",
            "emit failed: .*ingressroute.yaml.j2:37: .* has no attribute 'name'",
        ),
        (
            "ingressroute.yaml.j2",
            "    services:",
            "   services:",
            r"ingressroute.yaml.j2: the output is not valid YAML at its line \d+: did not find",
        ),
    ],
)
def test_a_failure_names_the_error_of_the_template(tmp_path, file, old, new, message):
    with pytest.raises(contract.ContractError, match=message):
        verify_all(edit_traefik(tmp_path, file, old, new), contract.CASES[:1])

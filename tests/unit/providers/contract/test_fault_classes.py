"""The contract fails one representative of each class of mistakes that no single field shows."""

import pytest

from ingressctl.providers import contract
from tests.unit.providers.contract import example

CASES = {case.name: case for case in contract.CASES}
NO_STATUS = "return Readiness(True)  # a Mapping has no status"
READINESS = """
        from ingressctl.api.refs import ref_of
        for desired in self.emit((route,), reads=reads).objects:
            if kind_of(desired) != MAPPING.identity:
                continue
            obj = reads.get(ref_of(desired))
            if obj is None: return Readiness(None)
            conditions = obj.get("status", {}).get("conditions", ())
            found = [item for item in conditions if item["type"] == "Accepted"]
            if not found: return Readiness(None)
            if found[0]["observedGeneration"] < obj["metadata"]["generation"]:
                return Readiness(None)
            if found[0]["status"] != "True":
                return Readiness(False)
        return Readiness(True)
"""


def verify_edit(folder, case, old, new):
    example.copy(folder, old, new)
    contract.verify(example.load(folder), CASES[case])


@pytest.mark.parametrize(
    ("case", "items", "key"),
    [
        ("WeightedBackend.port", "rule.splits", "item.target"),
        ("Rule.splits", "rule.splits", "(item.target, item.port)"),
        ("Service.namespace", "rule.splits", "(item.target.name, item.port)"),
        ("Match.method", "rule.matches", "(item.path, item.headers)"),
        ("PathMatch.kind", "rule.matches", "(item.path and item.path.value, item.headers)"),
        ("HeaderMatch.value", "rule.matches", "(item.path, *(h.name for h in item.headers))"),
        ("GatewayRef.name", "group.entries", "item.name.split('/')[1]"),
        ("Host.name", "group.hosts", "item.name.split('.')[0]"),
        ("HostGroup.rules", "group.rules", "(item.splits, item.filters, item.timeout)"),
        ("HostGroup.rules", "group.rules", "(item.matches[0].path, item.matches[0].headers)"),
        ("Route.groups", "route.groups", "item.hosts"),
        ("Route.groups", "route.groups", "(item.rules, item.entries)"),
        ("Tls.secret", "route.tls", "item.secret"),
    ],
)
def test_merging_items_by_a_part_of_their_fields_fails(tmp_path, case, items, key):
    with pytest.raises(contract.ContractError):
        verify_edit(tmp_path, case, items, f"{{{key}: item for item in {items}}}.values()")


@pytest.mark.parametrize(
    ("case", "old", "new", "message"),
    [
        ("readiness", "Readiness(True)", "Readiness(None)", "no route can become ready"),
        ("calls", "findings=findings", "findings=findings[:1]", "only one gets a finding"),
        (
            "calls",
            "route.ref.name, reach, group.suffix",
            "f'{route.ref.name}-{group.suffix}'.strip('-'), reach",
            "name ends in it",
        ),
        (
            "HostGroup.rules",
            "group.rules",
            "sorted(group.rules, key=lambda rule: rule.matches == model.ANY)",
            "expected",
        ),
        ("host names", "target.host", "'local.gateways.svc.cluster.local'", "names cluster.local"),
        (
            "host names",
            "in group.hosts]",
            "in group.hosts if host.reach == 'public' or host.name.endswith('.local')]",
            "depends on the cluster domain",
        ),
        ("host names", '"host": host', '"host": host.removeprefix("*.")', "also written as"),
        ("host names", "tuple(rules))", "tuple(rules), one_label=True)", "does not match a.b."),
        ("Route.owner", "+= rules", "= rules", "got a 404"),
        ("Route.ref", "route.ref.name", "route.ref.name[:50]", "emitted twice"),
        ("Tls.secret", "tls.secret", "tls.secret + '-tls'", "part of a longer name"),
        (
            "all features together",
            "if rule.timeout:",
            "if rule.timeout and not rule.matches[0].method:",
            "timeout",
        ),
        (
            "all features together",
            "if certificates:",
            "if len(group.rules) == 1:",
            "no object contains",
        ),
        ("calls", 'rule.get("timeout"', 'rule.pop("timeout"', "read changed the objects"),
        ("calls", "sorted(mappings, key=ref_of)", "mappings", "the order in which read"),
        ("calls", "kind_of(obj) == MAPPING.identity", "obj['kind'] == 'Mapping'", "API group"),
        ("calls", "ref_of(mapping)", "ref_of(mapping)._replace(name='a')", "source of a rule"),
        ("calls", "(emissions)", "(item for item in emissions if item.objects)", "lost a finding"),
    ],
)
def test_a_mistake_is_named(tmp_path, case, old, new, message):
    with pytest.raises(contract.ContractError, match=message):
        verify_edit(tmp_path, case, old, new)


def test_correct_readiness_passes(tmp_path):
    verify_edit(tmp_path, "readiness", NO_STATUS, READINESS)


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        (".objects:", ".objects[:1]:", "iris.local.two is rejected"),
        ("] < obj", "] > obj", "is outdated"),
        ("is None: return Readiness(None)", "is None: continue", "is missing"),
        ("found: return Readiness(None)", "found: continue", "is without a status"),
        (' if item["type"] == "Accepted"', "", "is rejected"),
        ('!= "True"', '== "False"', "is pending"),
        ('!= "True"', '== "True"', "a rejected route is ready"),
        ("self.emit((route,), reads=reads).objects", "reads.list(MAPPING.identity)", "not ready"),
    ],
)
def test_a_mistake_in_readiness_is_named(tmp_path, old, new, message):
    with pytest.raises(contract.ContractError, match=message):
        verify_edit(tmp_path, "readiness", NO_STATUS, READINESS.replace(old, new))

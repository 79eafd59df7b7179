"""The page on RBAC lists every permission that the chart grants."""

import re
from collections import defaultdict

import pytest
import yaml

from e2e.bed import prerequisites
from ingressctl.core.source.permissions import READ
from tools.docs import chart_roles

PAGE = chart_roles.PAGE.read_text("utf-8")
RIGHTS = yaml.safe_load((chart_roles.CHART / "rights.yaml").read_text("utf-8"))


@pytest.fixture
def grants():
    if not chart_roles.find_helm():
        report = pytest.fail if prerequisites.is_failure() else pytest.skip
        report("helm is missing; make test installs it with micromamba")
    return chart_roles.list_grants()


def read_page():
    """Return the role, resource and verb of each permission in the page's tables."""
    listed = set()
    for role, reads, writes in re.findall(r"^\| `([\w-]+)` \|.*\| (.*) \| (.*) \|$", PAGE, re.M):
        for item in filter(None, (*reads.split("; "), *writes.split("; "))):
            target, _, verbs = item.partition(": ")
            resource = target.split()[0]
            listed |= {(role, resource, verb) for verb in (verbs.split(", ") if verbs else READ)}
    return listed


def iter_granted(grants):
    """Yield the rendered permissions, and those of rights.yaml that need other features."""
    for _, role, rule in grants:
        yield from ((role, rule.group, rule.resource, verb) for verb in rule.verbs)
    for role in RIGHTS["roles"]:
        for rule in (rule for block in role["blocks"] for rule in block["rules"]):
            [group], [resource] = rule["apiGroups"], rule["resources"]
            yield from ((role["name"], group, resource, verb) for verb in rule["verbs"])


def test_the_page_and_the_chart_have_the_same_permissions(grants):
    granted, groups = set(iter_granted(grants)), defaultdict(set)
    for _, group, resource, _ in granted:
        groups[resource.partition("/")[0]].add(group)

    def qualify(group, resource):
        """A name needs its API group if several groups have it."""
        plural, slash, subresource = resource.partition("/")
        is_ambiguous = group and len(groups[plural]) > 1
        return f"{plural}.{group}{slash}{subresource}" if is_ambiguous else resource

    expected = {(role, qualify(group, resource), verb) for role, group, resource, verb in granted}
    assert read_page() == expected, "run make docs; describe a new role in chart_roles.ROLES"


def test_the_rendered_table_is_current(grants):
    assert chart_roles.BLOCK.search(PAGE)[0] == chart_roles.format_roles(), "run make docs"


def test_every_template_with_a_role_is_rendered(grants):
    pattern = re.compile(r'include "ingressctl\.role"|^kind: (Cluster)?Role$', re.MULTILINE)
    templates = chart_roles.CHART.glob("templates/**/*.yaml")
    with_roles = (path for path in templates if pattern.search(path.read_text("utf-8")))
    expected = {str(path.relative_to(chart_roles.CHART)) for path in with_roles}
    assert {grant.template for grant in grants} == expected

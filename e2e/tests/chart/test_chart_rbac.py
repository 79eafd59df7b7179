"""The chart grants exactly the permissions in the RBAC table, in each namespace."""

import itertools
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml

from e2e import charts
from e2e.bed.bed import Bed
from ingressctl.plan.installation import access, controllers

PARTS = ()
"""Nothing here is of a kind that CRDs bring."""


@pytest.fixture(autouse=True, scope="module")
def _helm_is_here() -> None:
    charts.require_helm()


@pytest.fixture(scope="module")
def cluster(bed: Bed) -> Bed:
    charts.make_namespaces(bed)
    return bed


Held = frozenset[tuple[str, str, str, str]]
"""Group, resource, verb and name of what an account may do ("" for every name)."""


def may(cluster: Bed, values: Mapping[str, Any], namespace: str) -> Held:
    """Return the permissions that the release's ServiceAccount has beyond those of any account."""
    objects = charts.render(values)
    kinds = ("Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding")
    roles = yaml.safe_dump_all(obj for obj in objects if obj["kind"] in kinds)
    account = cluster.account(charts.NAMESPACE, "ingressctl")
    nobody = cluster.account("elsewhere", "nobody")
    cluster.apply(roles)
    try:
        return rules(cluster, account, namespace) - rules(cluster, nobody, namespace)
    finally:
        cluster.kubectl("delete", "-f", "-", stdin=roles)


def rules(cluster: Bed, account: Path, namespace: str) -> Held:
    review = {
        "apiVersion": "authorization.k8s.io/v1",
        "kind": "SelfSubjectRulesReview",
        "spec": {"namespace": namespace},
    }
    text = cluster.kubectl_as(account)(
        "create", "--validate=false", "-f=-", "-o=json", stdin=json.dumps(review)
    )
    return frozenset(
        found
        for rule in json.loads(text)["status"]["resourceRules"]
        for found in itertools.product(
            rule["apiGroups"], rule["resources"], rule["verbs"], rule.get("resourceNames") or [""]
        )
    )


def table(values: Mapping[str, Any], namespace: str) -> Held:
    """Return what `check` requires of the controller, given only its Deployment."""
    deployment = charts.find_object(charts.render(values), "Deployment", "ingressctl")
    required = access.list_required(controllers.parse(deployment), charts.PROVIDERS.values())
    return frozenset(
        (item.group, item.resource, item.verb, item.name)
        for item in required
        if item.namespace in ("", namespace)
    )


@pytest.mark.parametrize(
    ("name", "namespace"),
    [
        ("shipped", "team-a"),
        ("shipped", charts.NAMESPACE),
        ("shipped", "kserve"),
        ("envoy", charts.NAMESPACE),
        ("standalone", charts.NAMESPACE),
        ("standalone", "team-a"),
        ("knative", "team-a"),
        ("scale-to-zero", "team-a"),
        ("scale-to-zero", "knative-serving"),
        ("namespaced serving", charts.NAMESPACE),
        ("workloads", "team-a"),
        ("workloads without knative", "knative-serving"),
        ("rollouts", "team-a"),
        ("routes and rollouts", "team-a"),
        ("dry run", "team-a"),
        ("alone", charts.NAMESPACE),
        ("namespaced", "team-b"),
        ("namespaced", "elsewhere"),
        ("within namespaces only", "team-a"),
        ("within namespaces only", "elsewhere"),
        ("namespaced", "knative-serving"),
    ],
)
def test_service_account_permissions_match_the_rbac_table(
    cluster: Bed, name: str, namespace: str
) -> None:
    """The API server's own authorizer is queried with the ServiceAccount's token."""
    held = may(cluster, charts.SETS[name], namespace)
    # The role for the release's own webhook configurations is not in the table.
    own = {rule for rule in held if rule[0] == "admissionregistration.k8s.io" and rule[3]}
    assert held - own == table(charts.SETS[name], namespace)

"""The production values let no namespace use another one's hosts."""

import itertools
import json
from pathlib import Path

import yaml

from ingressctl.api.kserve.config import configmaps

VALUES = Path(__file__).parents[2] / "templates/chart/values/production.yaml"
NAMESPACES = [
    "-".join(words)
    for size in range(1, 5)
    for words in itertools.product(("team", "a"), repeat=size)
]


def test_each_host_is_allowed_for_at_most_one_namespace():
    ingress = yaml.safe_load(VALUES.read_text())["configuration"]["ingress"]
    policies = configmaps.parse_tenants(json.dumps(ingress))

    def is_allowed(host, namespace):
        policy = next(policy for policy in policies if policy.is_for_namespace(namespace))
        return policy.is_host_allowed(f"{host}.{ingress['ingressDomain']}", namespace)

    assert is_allowed("iris-team-a", "team-a")
    for owner in NAMESPACES:
        assert sum(is_allowed(f"iris-{owner}", namespace) for namespace in NAMESPACES) <= 1

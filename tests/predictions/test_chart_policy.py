"""The chart's own NetworkPolicy does not make the move to the second hop an unknown change."""

import pytest
import yaml

from tests import builders
from tests.cli.traffic_reports import report, service

GATEWAY = """
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ingressctl-gateway
  namespace: ingressctl
  labels: &labels {app.kubernetes.io/name: ingressctl, app.kubernetes.io/component: gateway}
spec:
  podSelector: {matchLabels: *labels}
  ingress: [{ports: [{port: http}]}]
---
apiVersion: v1
kind: Service
metadata: {name: ingressctl-gateway, namespace: ingressctl}
spec:
  selector: {app.kubernetes.io/name: ingressctl, app.kubernetes.io/component: gateway}
  ports: [{name: http, port: 80, targetPort: http}, {name: http2, port: 81, targetPort: http}]
"""


@pytest.mark.parametrize("peers", [[], [{"podSelector": {}}]])
def test_the_policy_counts_only_if_it_limits_its_clients(tmp_path, peers):
    policy, gateway = yaml.safe_load_all(GATEWAY)
    policy["spec"]["ingress"][0]["from"] = peers
    protected = builders.annotate(service(), {"ingressctl.dev/api-keys": "keys"})
    hop = "ingressctl/ingressctl-gateway"
    _, codes = report(tmp_path, [policy, gateway, service()], [protected], secondHop=hop)
    assert ("IC3503" in codes) == bool(peers)

"""`up` reports the features that the configured provider would lose."""

import json
from typing import Any

import pytest

from ingressctl.core import findings
from ingressctl.core.results.outcome import Origin
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.loader import Document
from ingressctl.proxy.local.backend_manager import LoadedInput
from ingressctl.proxy.local.up import UpOptions, UpRunner
from ingressctl.reconcile import registry
from tests.builders import inference_service


def service(**predictor: Any) -> dict[str, Any]:
    """A service that counts as ready."""
    containers = [{"name": "kserve-container", "image": "m"}]
    return inference_service(
        {"predictor": {"containers": containers, **predictor}}, name="m", namespace="ns"
    )


def configuration(**ingress: Any) -> dict[str, Any]:
    given = {"ingressGateway": "a/b", "kserveIngressGateway": "a/c", **ingress}
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
        "data": {
            "ingress": json.dumps(given),
            "deploy": '{"defaultDeploymentMode": "Standard"}',
        },
    }


def lost(*objects: dict[str, Any]) -> tuple[str, ...]:
    documents = [Document(obj, Origin("m.yaml", 1)) for obj in objects]
    laid = overlay.build(Snapshot({}), documents, namespace="default")
    read = LoadedInput(laid, Settings(assume="ready"), registry.load_providers())
    up = UpRunner(
        UpOptions(load=lambda: read),
        lambda _: None,
        lambda _: None,
        lambda finding: [findings.format_message(finding)],
    )
    return up.describe_losses(up.load_routes())


def test_features_lost_by_the_configured_provider_are_listed() -> None:
    first, *others = lost(service(timeout=30), configuration())
    assert first == ("serving with Envoy; the configured provider ingress would lose:")
    assert any("cannot express" in line and "timeout 30s" in line for line in others)


@pytest.mark.parametrize(
    "chosen", [{"enableGatewayApi": True}, {"provider": {"Standard": "envoy"}}]
)
def test_lossless_provider_prints_no_notice(chosen: dict[str, Any]) -> None:
    assert lost(service(timeout=30), configuration(**chosen)) == ()


def test_keys_that_the_configured_provider_cannot_enforce_are_listed() -> None:
    protected = service()
    protected["metadata"]["annotations"] = {"ingressctl.dev/api-keys": "keys"}
    first, *others = lost(protected, configuration(provider={"Standard": "istio"}))
    assert "istio would lose" in first
    assert any("no public route is published" in line for line in others)

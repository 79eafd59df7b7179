"""The flags and the installation check for replacing Knative Serving."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from ingressctl.cli.server_flags import controller_selection
from ingressctl.core import findings
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.installation import Installation
from ingressctl.plan.checks import runner
from ingressctl.plan.simulate import engine
from ingressctl.sources import registry
from tests.cli.cli_runner import run
from tests.serving.cluster import SETTINGS, lease


@pytest.mark.parametrize(
    ("flag", "message"),
    [
        ("--no-knative", "conflicts with --no-knative"),
        ("--selector=team=a", "conflicts with --selector"),
        ("--provider=envoy", "add --knative-ingress-class kourier"),
        ("--activator-service=activator", "use NAMESPACE/NAME"),
        ("--allowed-registries=ghcr.io,https://quay.io", "a host without a scheme"),
    ],
)
def test_invalid_flags(tmp_path, flag, message):
    result = run("run", "--knative-serving", flag, f"--kubeconfig={tmp_path / 'missing'}")
    assert result.code == 2
    assert message in result.err


def test_serving_can_be_the_only_controller():
    text = "-inferenceservice,-inferencegraph"
    assert (
        set(controller_selection.select_sources(text, SETTINGS, knative=True))
        == registry.SERVING_KINDS
    )


def test_without_serving_only_the_envoy_provider_routes_knative_services():
    def select(provider):
        settings = replace(SETTINGS, write=frozenset({"routes"}), provider=provider)
        return controller_selection.select_sources("", settings, knative=True).keys()

    assert select("envoy") & registry.SERVING_KINDS == {KNATIVE_SERVICE}
    assert not select("istio") & registry.SERVING_KINDS


@pytest.mark.parametrize(
    ("name", "fields", "is_reported"),
    [
        ("autoscaler-bucket-00-of-01", {}, True),
        ("hpaautoscaler.knative.dev.serving.pkg.reconciler.autoscaling.hpa.00-of-01", {}, True),
        ("autoscaler-bucket-00-of-01", {"age": 61}, False),
        ("autoscaler-bucket-00-of-01", {"holder": ""}, False),
        ("net-istio-controller.knative.dev.net-istio.pkg.reconciler.ingress.00-of-01", {}, False),
    ],
)
def test_check_reports_knatives_own_pods(name, fields, is_reported):
    world, held, now = Snapshot({}), lease(name, **fields), datetime.now(UTC)
    simulation = engine.run(world, Settings(), now=now)
    installed = Installation(knative_leases=(held,))
    found = runner.collect_findings(
        simulation, base=world, settings=Settings(), installed=installed
    )
    messages = [findings.format_message(item) for item in found if item.code == "IC1980"]
    assert any("(controller-abc)" in message for message in messages) == is_reported

"""On Envoy Gateway, installed as the manual says, every caller gets a canary's share."""

import pytest

from e2e import callers, terminal
from e2e.addons import chart, envoy_gateway, knative
from e2e.bed import bed as beds
from e2e.terminal import Terminal

PARTS = (beds.CONTROLLERS,)
PAGE = terminal.ROOT / "docs" / "gateways" / "envoy-gateway.md"
FLAGS = "--set replicas=1,knativeServing.activator.replicas=1,tls.enabled=false"
LOCAL_SERVICE = f"ingressctl-ingressctl-local.{envoy_gateway.NAMESPACE}"


@pytest.fixture(scope="module")
def shell(bed, pods):
    shell = Terminal(bed)
    envoy_gateway.install(bed)
    script, _ = terminal.read_commands("Install", PAGE)
    shell.run(script.replace("--create-namespace", f"--create-namespace {FLAGS}"))
    envoy_gateway.expose(bed, "ingressctl")
    knative.wait_for_webhook(bed)
    yield shell
    chart.check_controllers(bed)


async def test_every_caller_gets_the_share(bed, pods, shell):
    team = callers.Callers(bed, pods, shell, "share", local_service=LOCAL_SERVICE)
    async with team.serve():
        await team.add_canaries(30)
        await callers.promote_and_remove(team)


async def test_a_later_policy_fails_no_request(bed, pods, shell):
    team = callers.Callers(bed, pods, shell, "policy", local_service=LOCAL_SERVICE)
    async with team.serve():
        await team.add_canaries(30)
        await team.check_share(30)
        await team.check_fallback()

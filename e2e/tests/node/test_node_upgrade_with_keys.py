"""The documented upgrade and a rollback, under load, keep protected models served and closed."""

import contextlib

import pytest

from e2e import charts, terminal
from e2e.addons import manifests
from e2e.bed import poll, releases
from e2e.load.traffic import Traffic
from e2e.node import upgrades, workloads
from ingressctl import __version__

KEY = "key-of-alice"
HEADERS = {"x-api-key": KEY}


@pytest.fixture(scope="module")
def shell(node):
    flags = "--set 'gateway.secretNamespaces={default}'"
    shell = upgrades.install(node, releases.WITH_KEYS, name="ingressctl", flags=flags)
    node.kubectl("create", "secret", "generic", "keys", f"--from-literal=alice={KEY}")
    upgrades.deploy_models(node, {"ingressctl.dev/api-keys": "keys"})
    poll.until(
        "the key is accepted",
        lambda: all(workloads.post(host, headers=HEADERS) for host in upgrades.HOSTS * 10),
        seconds=60,
        interval=0.5,
    )
    return shell


@contextlib.contextmanager
def expect_only_keys_to_pass(node):
    """Require that requests with the key succeed and that all others get 401."""
    anonymous = [Traffic(manifests.LOAD_BALANCER, host, ["v1"], rate=10) for host in upgrades.HOSTS]
    with upgrades.send_traffic(*anonymous), upgrades.expect_no_disruption(node, HEADERS):
        yield
    for stream in anonymous:
        assert stream.answered == 0
        assert {failure.text.split()[0] for failure in stream.failures} == {"401"}


def read_version(node):
    command = ("deployment/ingressctl", "--", "ingressctl", "--version")
    return node.kubectl("exec", "-n", charts.NAMESPACE, *command).split()[-1]


def test_the_documented_upgrade(node, shell):
    with expect_only_keys_to_pass(node):
        shell.run(terminal.read_commands("Update the CRDs")[0])
        shell.run(terminal.read_commands("Upgrade the release")[0])
    assert read_version(node) == __version__
    workloads.check_pods(node)
    assert shell.check() == []


def test_a_rollback(node, shell):
    with expect_only_keys_to_pass(node):
        shell.run("helm rollback ingressctl -n ingressctl")
    assert read_version(node) == "0.1.0"
    workloads.check_pods(node)

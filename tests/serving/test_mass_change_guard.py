"""The mass-change guard holds the hosts of Knative's Routes too."""

import re

import pytest

from ingressctl.api.knative import ingresses
from ingressctl.reconcile.guard.approval import APPROVAL
from ingressctl.reconcile.resources import rbac
from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.serving.cluster import KINGRESS, KSERVICE, config_map, kservice

pytestmark = pytest.mark.virtual_clock


NAMES = [f"m{number}" for number in range(5)]


def list_domains(server):
    """Return the domain of each service's public host, or "" if it has none."""
    rules = (ingresses.parse_rules(server.get(KINGRESS, name)) for name in NAMES)
    hosts = ("".join(rule.hosts[0] for rule in item if not rule.is_local) for item in rules)
    return [host.partition(".team-a.")[2] for host in hosts]


@pytest.mark.slow
async def test_domain_typo_is_held_across_a_restart_until_it_is_approved(cluster, caplog):
    server, private = cluster.server, {"networking.knative.dev/visibility": "cluster-local"}
    server.put(builders.config())

    async def wait_for_hold():
        found = await eventually("hold", lambda: re.search(rf"{APPROVAL}=(\w+)", caplog.text))
        await cluster.settle()
        return found[1]

    async with cluster.run():
        for name in NAMES:
            await cluster.deploy(kservice(name))
        await eventually("baseline", lambda: server.get("ConfigMap", rbac.BASELINE, "kserve"))
        server.put(config_map("config-domain", {"exmaple.com": ""}))
        await wait_for_hold()
        assert "5 of 5 services, for example m0.team-a.example.com" in caplog.text
        assert list_domains(server) == ["example.com"] * 5
        server.patch(KSERVICE, "m0", {"metadata": {"labels": private}})
        await eventually("m0 is private", lambda: not list_domains(server)[0])
    caplog.clear()
    async with cluster.run():
        change_id = await wait_for_hold()
        await cluster.deploy(kservice("m1", version="2"))
        assert server.get(KSERVICE, "m1")["status"]["url"] == "http://m1.team-a.example.com"
        assert list_domains(server)[1:] == ["example.com"] * 4
        server.put(
            builders.config()
            | {"metadata": builders.config()["metadata"] | {"annotations": {APPROVAL: change_id}}}
        )
        await eventually("moved", lambda: list_domains(server) == ["", *["exmaple.com"] * 4])

"""Only the leader writes, and its writes end before another replica can lead."""

import asyncio
import time
from dataclasses import replace
from pathlib import Path

import pytest

from ingressctl.cluster.controller.leader_election import LeaseTiming
from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from ingressctl.reconcile.resources import rbac
from tests import tiers
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import (
    FAST,
    TERMS,
    build_config,
    eventually,
    running_replica,
    wait_until_stable,
)
from tests.apiserver.server import ApiServer, too_many_requests
from tests.controller.objects import service as foreign_service
from tests.controller.steps import PRIVATE, list_kind, wait_until_ready

pytestmark = pytest.mark.virtual_clock

SLOW = replace(TERMS, duration=2.0, deadline=1.0)


def holder(server: ApiServer) -> str:
    lease = server.get("Lease", rbac.LEASE, "kserve")
    return str(lease["spec"]["holderIdentity"]) if lease else ""


async def led(server: ApiServer) -> None:
    await eventually("leader", lambda: server.counts["create", "leases"])
    await wait_until_stable(lambda: server.work)


@pytest.mark.slow
async def test_no_write_arrives_after_the_lease_is_lost(
    server: ApiServer, kubeconfig: Path
) -> None:
    """The last write must arrive before another replica could acquire the Lease."""
    async with (
        fake_controllers.run(server),
        running_replica(kubeconfig, build_config(lease_timing=SLOW)),
    ):
        server.put(builders.service("iris"))
        await eventually("route", lambda: server.get("HTTPRoute", "iris"))
        server.forbidden.add(("*", "leases"))
        cut = asyncio.get_running_loop().time()
        end = time.monotonic() + SLOW.duration * 2
        number = 0
        while time.monotonic() < end:
            number += 1
            server.put(builders.service(f"s-{number}"))
            await asyncio.sleep(0.05)
    late = [asked for asked in server.written if asked.at > cut + SLOW.duration]
    early = [asked for asked in server.written if cut < asked.at]
    assert early, "it went on writing while the lease held"
    assert late == []


async def test_pending_write_is_cancelled_before_the_lease_expires(
    server: ApiServer, kubeconfig: Path
) -> None:
    """A hanging write must not arrive after another replica has become the leader."""
    async with running_replica(kubeconfig, build_config(lease_timing=SLOW, request_seconds=60.0)):
        await led(server)
        server.pause()
        server.put(builders.service("iris"))
        await eventually("write on its way", lambda: server.waiting("patch", "services"))
        began = time.monotonic()
        await eventually("let go", lambda: not server.waiting("patch", "services"))
        assert time.monotonic() - began < SLOW.duration
        server.resume()
        await eventually("made up for", lambda: server.get("Service", "iris-predictor"))


async def test_writes_resume_after_the_lease_is_regained(
    server: ApiServer, kubeconfig: Path
) -> None:
    async with running_replica(kubeconfig, build_config(lease_timing=TERMS)):
        await led(server)
        server.forbidden.add(("*", "leases"))
        await asyncio.sleep(TERMS.deadline * 1.2)
        server.put(builders.service("iris"))
        await wait_until_stable(lambda: server.work)
        assert server.get("Deployment", "iris-predictor") is None
        server.forbidden.clear()
        await eventually("deployment", lambda: server.get("Deployment", "iris-predictor"))


async def test_two_replicas_never_write_at_a_time(
    server: ApiServer, kubeconfig: Path, tmp_path: Path
) -> None:
    other = server.kubeconfig(tmp_path / "other", token="other")
    async with (
        fake_controllers.run(server),
        running_replica(kubeconfig, build_config(identity="a")) as first,
    ):
        await led(server)
        async with running_replica(other, build_config(identity="b")):
            for number in range(10):
                server.put(builders.service(f"s-{number}"))
                await asyncio.sleep(0.02)
                if number == 5:
                    await eventually("the first has written", lambda: server.written)
                    first.cancel()
                    await asyncio.wait([first])
                    assert holder(server) in ("", "b")
            await eventually(
                "all",
                lambda: all(
                    server.get("Deployment", f"s-{number}-predictor") for number in range(10)
                ),
            )
            await wait_until_stable(lambda: server.work)
    writers = [asked.user for asked in server.written]
    assert writers == sorted(writers, key=["secret", "other"].index)
    assert set(writers) == {"secret", "other"}


async def test_a_dry_run_writes_nothing(server: ApiServer, kubeconfig: Path) -> None:
    taken = builders.service("taken")
    foreign = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "taken-predictor", "namespace": "team-a"},
        "spec": {"ports": [{"port": 1}]},
    }
    server.put(builders.service("iris"), foreign, taken)
    for elect in (True, False):
        given = build_config(options=ControllerOptions(dry_run=True), elect=elect)
        async with running_replica(kubeconfig, given):
            await eventually("lists", lambda: server.counts["watch", "httproutes"])
            await wait_until_stable(lambda: server.work)
    verbs = {asked.verb for asked in server.log}
    assert verbs <= {"get", "list", "watch", "discover"}


async def test_the_lease_is_given_up_although_a_late_renewal_comes_between(
    server: ApiServer, kubeconfig: Path
) -> None:
    def renewed(verb: str, plural: str) -> None:
        if (verb, plural) == ("update", "leases"):
            server.faults.clear()
            late = {"spec": {"renewTime": "2030-01-01T00:00:00.000000Z"}}
            server.patch("Lease", rbac.LEASE, late, namespace="kserve")

    async with running_replica(kubeconfig, build_config(lease_timing=replace(TERMS, period=60.0))):
        await led(server)
        server.faults.append(renewed)
    assert server.refused("update", "leases") == 1
    assert holder(server) == ""


@pytest.mark.parametrize(
    "refused", tiers.sample([(), ("watch",), ("watch", "list")], unpack=False), ids=str
)
async def test_a_new_leader_catches_up_before_it_writes(
    server: ApiServer, kubeconfig: Path, tmp_path: Path, caplog, refused
) -> None:
    """Its watch has stalled, so its cache does not show that the service is now private."""
    other = server.kubeconfig(tmp_path / "other", token="other")
    server.put(builders.service("iris"))
    server.forbidden.add(("*", "leases"))
    timing = replace(FAST, idle_timeout=90.0, catch_up_timeout=0.2)
    failing = {(verb, "inferenceservices") for verb in refused}
    async with fake_controllers.run(server), running_replica(other, build_config(timing=timing)):
        await eventually("watch", lambda: server.counts["watch", "inferenceservices"])
        async with running_replica(
            kubeconfig, build_config(elect=False, timing=replace(FAST, idle_timeout=0.3))
        ):
            await wait_until_ready(server)
            server.watches.stall(("serving.kserve.io", "inferenceservices"))
            server.put(builders.service("iris", labels=PRIVATE))
            await eventually("private", lambda: not server.get("HTTPRoute", "iris"))
        server.log.clear()
        server.put(builders.service("rose", labels=PRIVATE))
        server.faults.append(lambda *asked: too_many_requests() if asked in failing else None)
        server.forbidden.clear()
        if "list" in refused:
            await eventually("warned", lambda: caplog.text.count("does not write until") > 1)
            assert not server.written
            failing.clear()
        await eventually("handed over", lambda: server.get("Deployment", "rose-predictor"))
    assert not server.counts["patch", "httproutes"]


async def test_initial_leader_opens_each_watch_once(server: ApiServer, kubeconfig: Path) -> None:
    async with running_replica(kubeconfig, build_config(lease_timing=LeaseTiming())):
        await led(server)
    assert server.counts["watch", "services"] == 1


async def test_a_kind_that_was_never_readable_does_not_block_a_new_leader(
    server: ApiServer, kubeconfig: Path
) -> None:
    server.put(builders.service("iris"))
    server.forbidden |= {("*", "leases"), ("*", "inferencegraphs")}
    async with running_replica(kubeconfig):
        await eventually("follows", lambda: server.refused("list", "inferencegraphs"))
        server.forbidden.remove(("*", "leases"))
        await eventually("written", lambda: server.get("Deployment", "iris-predictor"))


async def test_new_leader_emits_events_missed_without_a_leader(
    server: ApiServer, kubeconfig: Path
) -> None:
    def is_logged(words: str) -> bool:
        return any(words in event["note"] for event in list_kind(server, "Event"))

    broken = builders.config()
    broken["data"]["ingress"] = "{not json"
    server.put(builders.service("iris"), foreign_service("iris-predictor"))
    server.forbidden.add(("*", "leases"))
    async with running_replica(kubeconfig):
        await eventually("listed", lambda: server.counts["watch", "configmaps"] > 1)
        server.put(broken)
        await wait_until_stable(lambda: server.work)
        server.forbidden.clear()
        await eventually("the configuration", lambda: is_logged("keeping the last valid"))
        await eventually("the finding", lambda: is_logged("the route is not created"))

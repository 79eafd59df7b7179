"""The traffic report of `preview`."""

import os
import pty
import subprocess
import sys
from types import SimpleNamespace

import pytest
import yaml

from ingressctl.api.refs import ref_of
from ingressctl.cli.output import progress
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.traffic.checks import routine_changes
from ingressctl.plan.traffic.model import TrafficChange
from tests import builders
from tests.cli.cli_runner import run
from tests.cli.traffic_reports import DOMAIN, PRIVATE, preview, report, service, virtual_service

SETUPS = [
    *(
        ("Standard", provider)
        for provider in ("gateway_api", "istio", "ingress", "envoy", "traefik")
    ),
    *(("Knative", provider) for provider in ("istio", "envoy")),
]


@pytest.mark.parametrize(("mode", "provider"), SETUPS)
@pytest.mark.parametrize(
    ("before", "after", "kinds", "codes"),
    [
        ([service()], service(), set(), set()),
        ([], service(), {"new"}, set()),
        ([service()], service(labels=PRIVATE), {"lost"}, {"IC3501"}),
        ([service(labels=PRIVATE)], service(), {"public"}, {"IC3502"}),
    ],
    ids=["same", "new", "hidden", "exposed"],
)
def test_every_provider(tmp_path, mode, provider, before, after, kinds, codes):
    groups, found = report(tmp_path, before, [after], "--provider", provider, mode=mode)
    assert (groups.keys() - ({"restart", "backend"} if codes else set()), found) == (kinds, codes)


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_only_a_new_pod_template_restarts_pods(tmp_path, mode):
    before, after = [service(), service("b")], [service(uri="gs://m/2"), service("b")]
    groups, codes = report(tmp_path, before, after, mode=mode)
    assert groups["restart"].startswith("InferenceService ns/iris: ")
    assert not codes


@pytest.mark.parametrize(("mode", "provider"), SETUPS)
def test_a_pruned_service_is_lost(tmp_path, mode, provider):
    before, after = [service(), service("b")], [service("b")]
    groups, _ = report(tmp_path, before, after, "--prune", "--provider", provider, mode=mode)
    assert list(groups) == ["lost"]
    assert groups["lost"].startswith("InferenceService ns/iris: ")


def test_a_knative_canary_shifts_weights_at_the_second_hop(tmp_path):
    after = service(uri="gs://m/2", canaryTrafficPercent=10)
    groups, _ = report(tmp_path, [service()], [after], mode="Knative")
    assert "iris-predictor-00002.ns:80 0% -> 10%" in groups["weight"]


def test_a_commit_is_compared_with_its_own_configuration(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    path, kept = (
        tmp_path / "all.yaml",
        [builders.config("Knative"), builders.autoscaler(), service()],
    )
    path.write_text(yaml.dump_all([*kept, service("left-out")]))
    for words in ("init -q", "add .", "-c user.name=a -c user.email=a@example.com commit -qm a"):
        subprocess.run(["git", *words.split()], check=True)
    command = ("preview", "-f", path, "--against", "git:HEAD", "-o", "traffic")
    path.write_text(yaml.dump_all(kept))
    assert "No traffic changes." in run(*command).out
    path.write_text(yaml.dump_all([*kept, {**DOMAIN, "data": {"example.org": ""}}]))
    assert "http://iris-predictor.ns.example.org/*" in run(*command).out


def test_an_unreadable_route_can_be_repaired(tmp_path):
    route = {
        "apiVersion": "traefik.io/v1alpha1",
        "kind": "IngressRoute",
        "metadata": {"name": "a", "namespace": "ns"},
    }
    before, after = ({**route, "spec": {"routes": routes}} for routes in (5, []))
    assert report(tmp_path, [before], [after], "--provider", "traefik") == ({}, {"IC3503"})


def test_equal_changes_are_grouped(tmp_path):
    before = [service(f"m{index}", canary=10) for index in range(3)]
    after = [service(f"m{index}", canary=30, timeout=5) for index in range(3)]
    assert report(tmp_path, before, after)[0] == {
        "weight": "3 services: NAME-blue-predictor.NAMESPACE:80 10% -> 30%, "
        "NAME-predictor.NAMESPACE:80 90% -> 70%",
        "timeout": "3 services: 60s -> 5s",
    }


def test_a_domain_typo_is_one_warning(tmp_path):
    before = [service(f"m{index}") for index in range(8)]
    after = [builders.config("Standard", ingressDomain="exmple.com")]
    result = preview(tmp_path, before, after)
    assert result.out.count("stops answering") == 16
    assert "  8 services: 16 URLs" in preview(tmp_path, before, after, "-o", "traffic").out
    assert result.err.count("[IC3501]") == 1
    assert "IC3501" not in preview(tmp_path, before, after, "--ignore", "IC3501").err


def test_a_provider_migration_loses_only_the_old_address(tmp_path):
    groups, codes = report(
        tmp_path, [service()], [builders.config("Standard")], enableGatewayApi=False
    )
    assert groups["gateway"].endswith("-> kserve/kserve-ingress-gateway")
    assert codes == {"IC3510"}


def test_one_path_of_a_shared_host_is_lost(tmp_path):
    others = [service(f"iris{index}") for index in range(17)]
    before, after = [service(), *others], [service(labels=PRIVATE), *others]
    result = preview(
        tmp_path, before, after, "-o", "traffic", pathTemplate="/{{.Namespace}}/{{.Name}}"
    )
    assert "http://example.com/ns/iris/*" in result.out
    assert "iris1" not in result.out


def test_an_exact_host_shadows_another_owners_wildcard(tmp_path):
    before, after = virtual_service("a", "*.x.org"), virtual_service("b", "b.x.org", prefix="/b")
    groups, _ = report(tmp_path, [before], [after])
    assert groups["shadowed"] == "VirtualService ns/a: by VirtualService ns/b"
    assert groups["lost"] == "VirtualService ns/a: some requests only"


def test_a_foreign_route_exposes_a_private_service(tmp_path):
    route = virtual_service("a", "x.org", backend="iris-predictor")
    assert report(tmp_path, [service(labels=PRIVATE)], [route])[1] == {"IC3502"}
    assert not report(tmp_path, [service()], [route])[1]


def test_progress_appears_on_a_terminal(monkeypatch):
    monkeypatch.setattr(progress, "DELAY_SECONDS", 0)
    monkeypatch.setenv("TERM", "xterm")
    reader, writer = pty.openpty()
    with open(reader, "rb"), open(writer, "w") as terminal, monkeypatch.context() as patch:
        patch.setattr(sys, "stderr", terminal)
        with progress.Progress("Comparing", quiet=False):
            shown = b""
            while b"..." not in shown:
                shown += os.read(reader, 1000)
        assert b"Comparing..." in shown
        assert sys.stderr is terminal


def test_no_progress_in_a_pipe(tmp_path, monkeypatch):
    monkeypatch.setattr(progress, "DELAY_SECONDS", 0)
    assert "\x1b" not in preview(tmp_path, [], [service()]).err


@pytest.mark.parametrize(("percent", "is_routine"), [(None, True), (100, True), (10, False)])
def test_losing_the_prev_host_is_routine_only_if_the_canary_ends(percent, is_routine):
    old, new = service(canaryTrafficPercent=10), service(canaryTrafficPercent=percent)
    readers = (Reader(Snapshot.of([obj]), Settings(), providers={}) for obj in (old, new))
    before, after = (SimpleNamespace(reader=reader) for reader in readers)
    lost = TrafficChange("lost", ref_of(old), "", host="prev-iris-predictor.ns.example.com")
    assert routine_changes.is_routine(lost, before, after) == is_routine


def test_adding_keys_keeps_the_timeout_at_the_second_hop(tmp_path):
    protected = service()
    protected["metadata"]["annotations"] = {"ingressctl.dev/api-keys": "keys"}
    flags = ("--provider", "istio", "-o", "human")
    out = preview(tmp_path, [service()], [protected], *flags, secondHop="ingressctl/hop").out
    assert "access none -> API key" in out
    assert "timeout 60s" not in out

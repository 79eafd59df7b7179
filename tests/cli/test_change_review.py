"""Review a change to a repository with `check` and `preview`."""

import json
import re
import subprocess

import pytest
import yaml

from tests import builders, tiers
from tests.cli.cli_runner import run
from tests.cli.traffic_reports import PRIVATE, preview, report, service, virtual_service

GATEWAY = yaml.safe_load("""
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: public, namespace: ns}
spec: {servers: [{port: {number: 80, name: http, protocol: HTTP}, hosts: ["*"]}]}
""")
SUBSETS = yaml.safe_load("""
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: shop, namespace: ns}
spec: {host: shop, subsets: [{name: v1}, {name: v2}]}
""")


def split(**weights):
    obj = virtual_service("shop", "x.org")
    route = [
        {"destination": {"host": "shop", "subset": subset}, "weight": weight}
        for subset, weight in weights.items()
    ]
    obj["spec"]["http"] = [{"route": route}]
    return obj


def http_route(*hosts):
    match = {"path": {"type": "PathPrefix", "value": "/v1"}}
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": {"name": "grab", "namespace": "ns"},
        "spec": {
            "parentRefs": [{"name": "kserve-ingress-gateway", "namespace": "kserve"}],
            "hostnames": list(hosts),
            "rules": [{"matches": [match], "backendRefs": [{"name": "other", "port": 80}]}],
        },
    }


@pytest.fixture
def review(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    path, common = tmp_path / "all.yaml", [builders.config("Standard"), builders.runtime()]

    def compare(before, after, command):
        path.write_text(yaml.dump_all(common + before))
        for words in ("init -q", "add .", "-c user.name=a -c user.email=a@x.org commit -qm a"):
            subprocess.run(["git", *words.split()], check=True)
        path.write_text(yaml.dump_all(common + after))
        return run(*command.split(), "-f", path, "--against", "git:HEAD")

    return compare


@pytest.mark.parametrize(
    ("before", "after", "codes"),
    tiers.sample(
        [
            ([service()], [service(timeout=5)], set()),
            ([service()], [], {"IC3501"}),
            ([service(labels=PRIVATE)], [service()], {"IC3502"}),
            ([GATEWAY], [GATEWAY, virtual_service("a", "x.org", gateway="other/x")], set()),
            ([GATEWAY], [GATEWAY, virtual_service("a", "x.org", gateway="ns/x")], {"IC5001"}),
            ([GATEWAY, split(v1=100)], [split(v1=100)], {"IC5001"}),
            ([service()], [service(), http_route("iris-ns.example.com")], {"IC2205"}),
            ([service()], [service(), http_route("iris-ns.example.com", "x.org")], set()),
        ],
        3,
    ),
)
def test_check_gates_a_change(review, before, after, codes):
    result = review(before, after, "check --prune --fail-on warning -o json")
    found = {item["code"] for item in json.loads(result.out)["introduced"]}
    assert found & {"IC2204", "IC2205", "IC3501", "IC3502", "IC5001"} == codes
    assert result.code == 1 or not codes


def test_another_gateway_shadows_nothing(tmp_path):
    groups, _ = report(tmp_path, [virtual_service("a", "x.org")], [http_route("x.org")])
    assert list(groups) == ["gateway"]


def test_only_a_growing_share_of_errors_is_lost(tmp_path):
    working, broken = [SUBSETS, split(v1=90, v2=10)], [SUBSETS, split(v1=90, v3=10)]
    groups, codes = report(tmp_path, working, broken)
    assert (groups["lost"], codes) == ("VirtualService ns/shop: some requests only", {"IC3501"})
    assert not report(tmp_path, broken, working)[1]
    assert "(some requests only) will stop" in preview(tmp_path, working, broken).err


def test_comment_counts_omitted_services(review):
    assert "kept 1 service" in review([service()], [], "preview -o github -q").out


def test_a_comment_names_owners_and_separates_help(review):
    out = review([service("a"), service("b")], [], "preview -o github --prune").out
    assert "(InferenceService ns/a, InferenceService ns/b)" in out
    assert "will stop answering `\n  - ` help: " in out


def test_human_output_shows_only_the_changed_weights(review):
    before, after = [service(), split(v1=90, v2=10)], [service(), split(v1=50, v2=50)]
    out = review(before, after, "preview -o human").out
    assert re.search(r"v1\S* +90% -> 50%\n.*v2\S* +10% -> 50%\n", out)
    assert "sample requests" not in out

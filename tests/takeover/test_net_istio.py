"""Previewing the KIngresses of a cluster that net-istio serves shows no change."""

import json

import pytest

from tests import tls
from tests.cli.cli_runner import run
from tests.takeover.net_istio import CLUSTER, load


def preview(path, *flags):
    return run("preview", "-f", path, "--against", CLUSTER, *flags)


def test_nothing_changes_under_kserve():
    result = preview(CLUSTER / "ingresses.yaml", "--compat=kserve")
    assert result.code == 0, result.err
    assert result.out.startswith("0 to create, 0 to change, 0 to remove;")


def test_a_rotated_certificate_changes_only_its_copies_and_stays_secret(tmp_path):
    hosts = ("shop.example.org", "plain-tls.example.org")
    secret = tls.Authority().issue_secret("shop", "shop-tls", *hosts)
    path = tmp_path / "secret.json"
    path.write_text(json.dumps(secret))
    result = preview(path)
    assert "0 to create, 3 to change, 0 to remove" in result.out
    assert secret["data"]["tls.key"][40:80] not in result.out + result.err


@pytest.mark.slow
def test_a_changed_kingress_is_noticed(tmp_path):
    ingress = next(obj for obj in load("ingresses") if obj["metadata"]["name"] == "redirected")
    ingress["spec"]["httpOption"] = "Enabled"
    path = tmp_path / "ingress.json"
    path.write_text(json.dumps(ingress))
    result = preview(path)
    assert result.code == 1
    assert "redirected-3797421420" in result.out

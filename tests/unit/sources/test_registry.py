"""One registry entry is enough to add a kind to the commands and to RBAC."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

HOST = "shop.example.com"


def run(*args, stdin=""):
    return subprocess.run(
        [sys.executable, "-m", "tests.unit.sources.toy_source", *args],
        input=stdin,
        cwd=Path(__file__).parents[3],
        env={**os.environ, "KUBECONFIG": os.devnull},
        capture_output=True,
        text=True,
        check=False,
    )


def run_offline(*args, status=0, **hosts):
    manifests = yaml.safe_dump_all(
        {
            "apiVersion": "example.com/v1",
            "kind": "Website",
            "metadata": {"name": name},
            "spec": {"host": host},
        }
        for name, host in hosts.items()
    )
    result = run(*args, "-f", "-", "--against", "none", stdin=manifests)
    assert result.returncode == status, result.stderr
    return result.stdout


@pytest.mark.slow
def test_render_routes_the_owner_of_a_host():
    (route,) = yaml.safe_load_all(run_offline("render", first=HOST, second=HOST))
    assert route["kind"] == "VirtualService"
    assert (route["metadata"]["namespace"], route["metadata"]["name"]) == ("default", "first")
    assert route["spec"]["hosts"] == [HOST]


@pytest.mark.slow
def test_describe_resolves_the_short_name_and_shows_children():
    output = run_offline("describe", "site/shop", shop=HOST)
    assert f"http://{HOST}" in output
    assert "VirtualService" in output


def test_get_prints_the_columns():
    titles, row = map(str.split, run_offline("get", "websites", shop=HOST).splitlines())
    assert titles == ["NAME", "HOST", "READY", "AGE"]
    assert row[:2] == ["shop", HOST]


def test_check_runs_admission_and_checks():
    output = run_offline("check", "-o", "json", status=1, bare="shop", reserved="shop.invalid")
    assert "the host has no domain" in output
    assert "the domain is reserved" in output


def test_the_kind_is_granted_and_watched():
    permissions = json.loads(run("permissions").stdout)
    assert permissions["verbs"] == {
        "websites": ["get", "list", "watch"],
        "websites/status": ["patch"],
        "websites/finalizers": ["update"],
    }
    assert "websites" in permissions["watched"]

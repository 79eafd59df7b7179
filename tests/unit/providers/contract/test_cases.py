"""Every built-in and template provider meets the contract."""

import os
import subprocess
import sys
from typing import get_args

import pytest

from ingressctl.cli import plugins
from ingressctl.core.provider import Capability
from ingressctl.core.table import TableMatch, mismatch
from ingressctl.providers import contract
from tools.contract import recorder

PROVIDERS = plugins.load_providers()
PRINT_OUTPUTS = """
import json
from ingressctl.cli import plugins
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.contract import CASES, environment, verification
for provider in plugins.load_providers().values():
    for case in CASES:
        output = verification.emit(provider, case.routes, Snapshot.of(environment.OBJECTS))
        print(provider.name, case, json.dumps(provider.merge([output]).objects, sort_keys=True))
"""


def is_long(case):
    return case.field or case.check == "all features together"


@pytest.mark.parametrize(
    "case",
    [
        pytest.param(case, marks=pytest.mark.slow if is_long(case) else ())
        for case in contract.CASES
    ],
    ids=str,
)
@pytest.mark.parametrize("provider", PROVIDERS)
def test_contract(provider, case):
    contract.verify(PROVIDERS[provider], case)


def test_every_capability_has_a_case():
    assert {name for case in contract.CASES for name in case.needs} == set(get_args(Capability))


def test_the_recorded_routes_are_those_of_the_manifests():
    is_current = recorder.OUTPUT.read_text("utf-8") == recorder.record_all()
    assert is_current, "run `python -m tools.contract`"


@pytest.mark.parametrize("case", [case for case in contract.CASES if case.is_combined], ids=str)
def test_every_recorded_match_has_a_request(case):
    for group in (group for route in case.routes for group in route.groups):
        hosts = {host.name for host in group.hosts}
        requests = [probe.request for probe in case.probes if probe.request.host in hosts]
        for match in (match for rule in group.rules for match in rule.matches):
            assert any(not mismatch(TableMatch(match), request) for request in requests), match


@pytest.mark.slow
def test_another_process_emits_the_same_objects():
    """The order of a set differs between processes, so each restart would rewrite the routes."""
    command = [sys.executable, "-c", PRINT_OUTPUTS]
    first, second = (
        subprocess.check_output(command, env=os.environ | {"PYTHONHASHSEED": seed}).splitlines()
        for seed in ("1", "2")
    )
    assert len(first) == len(PROVIDERS) * len(contract.CASES)
    assert first == second

"""A login at a service's main host makes each new way around it a harm, and no other edit."""

from dataclasses import replace

import pytest

from tests.cli.conftest import alone  # noqa: F401
from tests.simulator import installations
from tests.simulator.gate import measurement
from tests.simulator.gate.repository import HOSTS, MATCHES, Repository, Rule
from tests.simulator.manifests import NAMES, Desired, Model

MAIN = Desired("Standard", "")
OTHER = Desired("Standard", "", Model("w1"), names=NAMES._replace(name="n"))
GUARDED = Repository(installations.ISTIO, MAIN, OTHER, logins=(MAIN.format_host("m"),))
BYPASSED = replace(GUARDED, rules=(Rule(HOSTS[0], MATCHES[0], "m-predictor"),))
BOTH_GUARDED = replace(BYPASSED, logins=(*GUARDED.logins, HOSTS[0]))


@pytest.mark.parametrize(
    ("before", "after", "is_new_leak"),
    [(GUARDED, BYPASSED, True), (GUARDED, BOTH_GUARDED, False), (BYPASSED, BOTH_GUARDED, False)],
)
def test_a_route_of_ones_own_needs_the_login_too(before, after, is_new_leak, tmp_path):
    done = measurement.check_commit(before, after, tmp_path, "ingressctl")
    assert ("[IC8041]" in done.out) == is_new_leak, done.out

"""The commands agree on an unready, rejected or deleted component, in each set-up."""

import pytest

from tests import tiers
from tests.cli.conftest import alone  # noqa: F401
from tests.predictions import releases
from tests.repros.folders import REPROS
from tests.simulator import agreement, unhealthy_states
from tests.simulator.manifests import SERVICE, Desired


@pytest.mark.parametrize("state", tiers.sample(unhealthy_states.STATES, 4, unpack=False), ids=str)
def test_the_commands_agree_with_the_requests(state, tmp_path):
    outcome = unhealthy_states.run(state)
    dump = releases.write(tmp_path / "dump.json", outcome.objects)
    reports = agreement.ask(SERVICE, outcome.host, "--against", dump, "--setup", state.setup)
    agreement.check(reports, SERVICE, outcome.statuses.get(200, 0))


@pytest.mark.parametrize("setup", ["routes", *unhealthy_states.SETUPS])
def test_the_commands_agree_on_a_component_that_knative_would_reject(setup):
    manifest = REPROS["describe-calls-rejected-service-ready"] / "input.yaml"
    service = SERVICE._replace(namespace="ml", name="churn")
    flags = ("-f", manifest, "--against", "none", "--setup", setup)
    reports = agreement.ask(service, "churn.ml.example.com", *flags)
    agreement.check(reports, service, served=0)
    assert reports.describe["ready"] == "False"


FIXED = [state for state in unhealthy_states.STATES if state.name == "first-model-crashes"]


@pytest.mark.parametrize("state", tiers.sample(FIXED, unpack=False), ids=str)
def test_a_fixed_model_is_predicted_to_answer(state, tmp_path):
    outcome = unhealthy_states.run(state)
    dump = releases.write(tmp_path / "dump.json", outcome.objects)
    fixed = releases.write(
        tmp_path / "fix.json", [Desired(state.mode, state.mode).build()[SERVICE]]
    )
    flags = ("-f", fixed, "--against", dump, "--setup", state.setup)
    agreement.check(agreement.ask(SERVICE, outcome.host, *flags), SERVICE, served=1)

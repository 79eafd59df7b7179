"""A service is named NAME, isvc/NAME or isvc NAME in every command that takes one."""

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.unit.plan.installation.objects import MODEL


def run_on(name, command):
    model = {**MODEL, "metadata": {**MODEL["metadata"], "name": name}}
    return run(*command.split(), "-f", "-", stdin=yaml.safe_dump(model).encode())


@pytest.mark.parametrize(
    "command", ["get {}", "describe {}", "graph {}", "wait {}", "canary {} status"]
)
def test_all_forms_give_the_same_output(command):
    expected = run_on("iris", command.format("isvc/iris"))
    assert (expected.code, "iris" in expected.out) == (0, True), expected.err
    for form in ("iris", "isvc iris", "-n team-a isvc -qn team-a iris"):
        assert run_on("iris", command.format(form)).out == expected.out, form


def test_a_service_may_be_named_like_a_kind():
    assert run_on("route", "canary route status").code == 0
    assert run_on("route", "describe isvc route").code == 0


def test_get_reports_a_word_that_is_neither_a_kind_nor_a_service():
    assert "unknown kind 'rose'" in run_on("iris", "get rose").err

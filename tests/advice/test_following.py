"""Following a remedy removes its finding, loses no URL, opens no host and is not taken back."""

import ast
import re
from pathlib import Path

import pytest

import ingressctl
from ingressctl.core import findings
from tests import tiers
from tests.advice import edits, following, observation, situations
from tests.cli.conftest import alone  # noqa: F401

OWN = [
    *situations.list_simulated(),
    *situations.list_variations(),
    *situations.list_repros(),
    *situations.list_examples(),
    *situations.list_unit_examples(),
]
RECORDED = situations.list_recordings()
NOT_DRAWN = {
    "IC1760": "it needs a repository",
    "IC5102": "only the controller reports it, during a restore",
    "IC5709": "it needs a cluster's webhook configurations",
    "IC5720": "it needs a cluster's webhook configurations",
    "IC6011": "only the recordings have a graph from before a takeover",
    "IC7101": "only the controller reports it; IC7105 has the same remedy",
    "IC7102": "only the controller reports it",
    "IC7151": "only the controller reports it, after an upgrade",
    "IC8015": "IC8006 has the same remedy, for the service that it names",
    "IC8053": "IC8007 has the same remedy",
    "reconcile/guard/approval.py": "it accepts the loss of hosts on purpose",
}
"""The remedies that no situation draws, with the reason, by finding code or source file."""


def list_harms(situation):
    trials = following.run(situation)
    return [f"{item.code}: {item.text}: {harm}" for item in trials for harm in item.harms]


@pytest.mark.parametrize("situation", tiers.sample([*OWN, *RECORDED], 8, unpack=False), ids=str)
def test_advice_does_no_harm(situation):
    assert list_harms(situation) == []


@pytest.mark.slow
def test_every_remedy_that_edits_an_object_is_followed():
    """A new remedy needs an example in its finding's text, or a repro."""
    trials = [trial for situation in OWN for trial in following.run(situation)]
    missed = {
        code
        for code, row in findings.TABLE.items()
        for text in edits.split(row.help)
        if edits.EDITING.search(text) and not following.is_excused(text)
        if not any(trial.code == code for trial in trials)
    }
    package = Path(ingressctl.__file__).parent
    for file in package.rglob("*.py"):
        for command in list_commands(file):
            if not any(command in trial.text for trial in trials):
                missed.add(str(file.relative_to(package)))
    assert sorted(missed - NOT_DRAWN.keys()) == []


def list_commands(file):
    """Return the literal start of each editing kubectl command in a module's messages."""
    source = file.read_text()
    nodes = list(ast.walk(ast.parse(source))) if "kubectl" in source else []
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    texts = (
        node.value for node in nodes if isinstance(node, ast.Constant) and node not in docstrings
    )
    pattern = r"kubectl (?:annotate|delete|label|patch)\b[^{]*"
    return [command for text in texts for command in re.findall(pattern, str(text))]


@pytest.mark.parametrize(
    ("help_text", "harm"),
    [
        ("once no client depends on it, run kubectl delete virtualservice m -n team-a", "it loses"),
        ("run kubectl label virtualservice m a/b=c", "a controller would rewrite"),
        ("annotate it with example.com/unread: yes", "the finding stays"),
        ("set ingress.urlScheme to http", "the finding stays"),
        ("use --assume observed", "the finding stays"),
        ("set ingress.urlScheme as you like", "it cannot be read"),
        ("patch the route", "it cannot be read"),
    ],
)
def test_harmful_advice_is_noticed(help_text, harm, monkeypatch):
    (crashing,) = (item for item in OWN if item.name == "kserve-Knative-new-model-crashes")
    parse = observation.Advice.parse

    def replace_help(item):
        return parse(item | {"help": help_text} if item["code"] == "IC5741" else item)

    monkeypatch.setattr(observation.Advice, "parse", replace_help)
    assert any(harm in text for text in list_harms(crashing._replace(name=help_text)))

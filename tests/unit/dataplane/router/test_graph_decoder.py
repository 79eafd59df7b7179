"""An invalid graph's error names the file, the line and the format."""

import pytest

from ingressctl.core.compat.differences import BETTER
from ingressctl.dataplane.router.runtime import graph_loader


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("nodes:\n  root:\n   routerType: Switch\n  steps: : x\n", "line 4: the graph is not YAML"),
        ("nodes: {}\n---\nnodes: {}\n", "line 3: unexpected second YAML document"),
        ("- nodes\n", "line 1: the graph must be a mapping"),
        ("# nothing\n", "the graph is empty"),
        ("{nodes: [}\n", "line 1: the graph is not YAML"),
        ("a: " + "[" * 20_000, "nesting"),
    ],
)
def test_yaml_error_names_the_file_and_line(text: str, words: str) -> None:
    with pytest.raises(graph_loader.InvalidGraphError) as refusal:
        graph_loader.parse(text.encode(), BETTER, name="graph.yaml")
    ((cause, remedy),) = refusal.value.problems
    assert cause.startswith("graph.yaml")
    assert words in cause
    assert "JSON" not in cause
    assert remedy


def test_json_error_names_the_file_and_line() -> None:
    with pytest.raises(graph_loader.InvalidGraphError) as refusal:
        graph_loader.parse(b'{"nodes":\n{"root" 1}}', BETTER, name="graph.json")
    ((cause, _),) = refusal.value.problems
    assert cause.startswith("graph.json, line 2: the graph is not JSON: ")
    with pytest.raises(graph_loader.InvalidGraphError, match="too deep"):
        graph_loader.parse(b"[" * 100_000, BETTER, name="graph.json")
    deep = b'{"nodes": {}, "affinity": {"a": %b}}' % (b"[" * 800 + b"]" * 800)
    with pytest.raises(graph_loader.InvalidGraphError):  # the cause depends on Python's version
        graph_loader.parse(deep, BETTER, name="graph.json")


def test_type_error_names_the_path_and_a_valid_form() -> None:
    text = b"nodes: {root: {routerType: Sequence, steps: [{serviceUrl: 'http://a/', retries: 2}]}}"
    with pytest.raises(graph_loader.InvalidGraphError) as refusal:
        graph_loader.parse(text + b"\ntimeout: 5s", BETTER, name="graph.yaml")
    causes, remedies = zip(*refusal.value.problems, strict=True)
    assert all(cause.startswith("the graph cannot be read: spec.") for cause in causes)
    assert "use retries: {attempts: 2}" in remedies
    assert "use whole seconds without a unit: timeout: 5" in remedies

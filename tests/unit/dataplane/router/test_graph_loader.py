"""Any invalid or unreadable graph file is rejected with a one-sentence error."""

import os
from pathlib import Path

import pytest

from ingressctl.core.compat.differences import BETTER, KSERVE
from ingressctl.dataplane.router.runtime import graph_loader


@pytest.mark.parametrize(
    "text",
    [
        b"nodes: &a {root: *a}",
        b"nodes: 2001-99-01",
        b"{a: " * 20_000,
        b"- " * 20_000,
        b"nodes: {root: {routerType: Splitter, steps: [{weight: %b}]}}" % (b"9" * 5000),
        b"nodes: {root: {routerType: Splitter, steps: [{serviceUrl: 'http://a/', weight: 0x%b}]}}"
        % (b"f" * 5000),
    ],
)
def test_malformed_input_raises_invalid_graph_error(text: bytes) -> None:
    with pytest.raises(graph_loader.InvalidGraphError):
        graph_loader.parse(text, BETTER, name="graph.yaml")


def test_unknown_router_type_loads_only_under_kserve() -> None:
    """KServe's minimal CRD accepts any router type, and the router must still start."""
    text = b'{"nodes": {"root": {"routerType": "Chain", "steps": [{"serviceUrl": "http://a/"}]}}}'
    assert graph_loader.parse(text, KSERVE, name="graph").spec.nodes["root"].routerType == "Chain"
    with pytest.raises(graph_loader.InvalidGraphError, match="Sequence"):
        graph_loader.parse(text, BETTER, name="graph")


def test_only_regular_files_of_some_size_are_read(tmp_path: Path) -> None:
    file = tmp_path / "graph.json"
    file.write_bytes(b" " * graph_loader.MAX_GRAPH_BYTES)
    assert len(graph_loader.GraphFile(file).read()) == graph_loader.MAX_GRAPH_BYTES
    file.write_bytes(b" " * (graph_loader.MAX_GRAPH_BYTES + 1))
    with pytest.raises(graph_loader.InvalidGraphError, match="larger than 4 MiB"):
        graph_loader.GraphFile(file).read()
    os.mkfifo(tmp_path / "pipe")
    for path in (tmp_path / "pipe", tmp_path, Path("/dev/zero")):
        with pytest.raises(graph_loader.InvalidGraphError, match="not a regular file"):
            graph_loader.GraphFile(path).read()


def test_a_file_that_is_replaced_while_it_is_opened_is_read_once(tmp_path, monkeypatch):
    file, newer = tmp_path / "graph.json", tmp_path / "newer.json"
    file.write_text("old")
    newer.write_text("new")

    def replace_and_open(path, flags):
        newer.replace(file)
        return os.open(path, flags)

    monkeypatch.setattr(graph_loader, "_open_nonblocking", replace_and_open)
    graph = graph_loader.GraphFile(file)
    assert graph.read() == b"new"
    assert not graph.has_changed()

"""A huge YAML document is skipped or refused before it is built."""

import pytest

from ingressctl.plan.manifests import yaml_size
from tests.cli.cli_runner import run

NAMESPACE = b"{apiVersion: v1, kind: Namespace, metadata: {name: a}}\n"


@pytest.mark.slow
def test_a_20_mb_list_is_skipped_in_a_folder_and_refused_by_name(tmp_path):
    (tmp_path / "data.yaml").write_bytes(b"- 1\n" * 5_000_000)
    (tmp_path / "namespace.yaml").write_bytes(NAMESPACE)
    assert run("check", "-f", tmp_path, "--against", "none").code == 0
    refused = run("check", "-f", tmp_path / "data.yaml", "--against", "none")
    assert refused.code == 2
    assert "more than 200,000 values" in refused.err


@pytest.mark.parametrize(
    "layout", [b"apiVersion: v1\nkind: List\nitems:\n%s", b"items:\n%sapiVersion: v1\nkind: List\n"]
)
def test_a_list_of_objects_has_the_higher_limit(monkeypatch, layout):
    monkeypatch.setattr(yaml_size, "MAX_DATA_VALUES", 1000)
    monkeypatch.setattr(yaml_size, "MAX_NODES", 20_000)
    item = b"- " + NAMESPACE
    assert yaml_size.find_excess(layout % (item * 2000)) is None
    assert "20,000 keys and values" in yaml_size.find_excess(layout % (item * 3000)).problem

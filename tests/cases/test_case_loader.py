"""The selection of cases from the repository, INGRESSCTL_CASES and --cases."""

import pytest
import yaml

from tests.cases import case_loader, runner, summary

UPSTREAM = {"name": "copied", "source": "org/repo: pkg/hosts_test.go, TestHosts"}
DERIVED = {"name": "derived", "source": "org/repo: pkg/hosts.go, latestHost"}


@pytest.fixture(autouse=True)
def _unset_variable(monkeypatch):
    monkeypatch.delenv("INGRESSCTL_CASES", raising=False)


def write_suite(folder, *cases, suite="isvc-status"):
    (folder / suite).mkdir()
    (folder / suite / "cases.yaml").write_text(yaml.safe_dump(cases))


def list_ids(folder=None):
    return [run.id for run in case_loader.load_runs(folder)]


def test_repository_has_no_case_from_an_upstream_test_file():
    entries = case_loader.read_cases()
    assert entries
    assert [entry.name for entry in entries if not entry.case.get("source")] == []
    assert [entry.name for entry in entries if case_loader.is_upstream(entry.case)] == []


def test_every_suite_runs_without_upstream_cases():
    assert {run.suite for run in case_loader.load_runs()} == set(case_loader.SUITES)


@pytest.mark.parametrize("source", ["a.go, f; b_test.go, TestF", "python/test_graph.py test_x"])
def test_go_and_python_test_files_count_as_upstream(source):
    assert case_loader.is_upstream({"source": source})


def test_variable_adds_only_upstream_cases_of_supported_suites(tmp_path, monkeypatch):
    own = list_ids()
    write_suite(tmp_path, UPSTREAM, DERIVED)
    write_suite(tmp_path, UPSTREAM, suite="unsupported")
    monkeypatch.setenv("INGRESSCTL_CASES", str(tmp_path))
    assert list_ids() == [*own, "isvc-status/copied[kserve]"]
    assert next(summary.describe([None])).startswith("Included: 1 ")
    assert list_ids(tmp_path) == ["isvc-status/copied[kserve]", "isvc-status/derived[kserve]"]


@pytest.mark.parametrize(("name", "error"), [("typo", "no such directory"), ("", "no upstream")])
def test_missing_or_empty_folder_is_an_error(tmp_path, monkeypatch, name, error):
    monkeypatch.setenv("INGRESSCTL_CASES", str(tmp_path / name))
    with pytest.raises(case_loader.CaseFolderError, match=f"INGRESSCTL_CASES=.*{error}"):
        list_ids()


def test_empty_variable_leaves_upstream_cases_out(monkeypatch):
    monkeypatch.setenv("INGRESSCTL_CASES", "")
    assert next(summary.describe([None])).startswith("Left out: the cases derived from upstream")


def test_unknown_key_fails_only_its_case(tmp_path):
    write_suite(tmp_path, {**UPSTREAM, "colour": "red"}, DERIVED)
    invalid, valid = case_loader.load_runs(tmp_path)
    valid.validate_keys()
    with pytest.raises(ValueError, match=r"unknown keys \['colour'\]"):
        runner.evaluate(invalid)

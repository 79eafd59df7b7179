"""`make bench` fails on a regression, and only prints a missed goal."""

import json
from pathlib import Path

import pytest

from benchmarks import __main__ as bench
from benchmarks import limits, output
from benchmarks.catalog import BENCHMARKS
from e2e.bed import releases


@pytest.mark.parametrize(
    ("limit", "value", "released", "expected"),
    [
        ("", 9, None, True),
        ("0", 0, None, True),
        ("0", 1, None, False),
        ("< 2", 2, None, False),
        ("<= 2", 2, None, True),
        (">= 2", 1.9, None, False),
        (limits.AS_RELEASED, 11, 10, True),
        (limits.AS_RELEASED, 12, 10, False),
        (limits.AS_RELEASED, 1, None, False),
        (limits.AT_LEAST_AS_RELEASED, 9, 10, True),
        (limits.AT_LEAST_AS_RELEASED, 8, 10, False),
    ],
)
def test_a_limit_is_met_or_missed(limit, value, released, expected):
    assert limits.is_met(limit, value, released) == expected


def test_every_limit_in_the_catalog_can_be_missed():
    for limit in {row[-1] for benchmark in BENCHMARKS for row in benchmark.rows} - {""}:
        assert not all(limits.is_met(limit, value, 1) for value in (-1, 1e9)), limit


def test_a_regression_against_the_release_fails_the_command(monkeypatch, capsys):
    monkeypatch.setattr(releases, "ensure_checkout", Path)

    def run_with(cpu):
        def run(_, checkout):
            return {"cpu": cpu if checkout == releases.ROOT else 1, "mb": 100}

        bench.main(["render-istio"], run)

    run_with(1.1)
    assert capsys.readouterr().out.startswith("CPython 3.")
    with pytest.raises(SystemExit, match="regression: render-istio: 10,000 InferenceServices"):
        run_with(1.2)


@pytest.mark.parametrize(
    ("limit", "values", "released", "expected"),
    [
        (limits.AS_RELEASED, [20, 11, 20], [10, 10, 10], False),
        (limits.TAIL_AS_RELEASED, [20, 11, 20], [10, 10, 10], True),
        (limits.TAIL_AS_RELEASED, [12, 24, 12], [10, 20, 10], False),
        (limits.TAIL_AS_RELEASED, [1, 1, 1], [], False),
    ],
)
def test_a_tail_latency_misses_only_in_every_pair_of_runs(limit, values, released, expected):
    assert bench.ResultRow("p99", values, "ms", limit, released).is_met == expected


@pytest.mark.parametrize(
    ("goal", "values", "released", "expected"),
    [
        ("<= 1", [0.9], [0.5], ""),
        ("<= 1", [1.6], [1.5], bench.MISSED_GOAL),
        ("<= 1", [1.8], [1.5], bench.REGRESSION),
        ("<= 1", [1.6], [], bench.REGRESSION),
        (">= 1", [0.85], [0.9], bench.MISSED_GOAL),
        (">= 1", [0.7], [0.9], bench.REGRESSION),
        (limits.TAIL_AS_RELEASED, [25, 19, 25], [10, 10, 10], bench.MISSED_GOAL),
        (limits.TAIL_AS_RELEASED, [25, 21, 25], [10, 10, 10], bench.REGRESSION),
    ],
)
def test_a_missed_goal_is_compared_with_the_release(goal, values, released, expected):
    assert bench.ResultRow("", values, "", goal, released, is_goal=True).verdict == expected


def test_a_missed_limit_that_is_no_goal_is_always_a_regression():
    assert bench.ResultRow("failures", [1], "", "0", [1]).verdict == bench.REGRESSION


def test_a_missed_goal_is_printed_and_fails_only_if_the_release_was_better(monkeypatch, capsys):
    monkeypatch.setattr(releases, "ensure_checkout", Path)

    def run_with(released_ms):
        def run(benchmark, checkout):
            value = 0.8 if checkout == releases.ROOT else released_ms
            return {key: value for key, *_ in benchmark.rows}

        bench.main(["models-cpu"], run)

    run_with(0.8)
    assert "missed goal: models-cpu: model host, 32 KB" in capsys.readouterr().out
    with pytest.raises(SystemExit, match="regression: models-cpu: model host, 32 KB"):
        run_with(0.6)


def test_a_ratio_to_the_release_needs_no_run_of_the_release(capsys):
    def run_with(ratio):
        def run(benchmark, checkout):
            assert checkout == releases.ROOT
            return {key: ratio for key, *_ in benchmark.rows}

        bench.main(["knative-services"], run)

    run_with(0.9)
    assert "<= 1.1" in capsys.readouterr().out
    with pytest.raises(SystemExit, match="regression: knative-services"):
        run_with(1.2)


def test_a_benchmark_that_runs_the_release_is_not_run_by_the_release(monkeypatch):
    """The release's copy would need a still older one, and its folder has no Git history."""
    monkeypatch.setattr(releases, "ensure_checkout", Path)

    def run(benchmark, checkout):
        assert checkout == releases.ROOT, benchmark.name
        return {key: 1 for key, *_ in benchmark.rows}

    for benchmark in BENCHMARKS:
        if any(key.endswith(limits.TO_RELEASE) for key, *_ in benchmark.rows):
            assert list(bench.collect_rows(benchmark, run))


def test_each_benchmark_belongs_to_one_target():
    selected = [*bench.select([]), *bench.select(["--long"])]
    assert sorted(item.name for item in selected) == sorted(item.name for item in BENCHMARKS)


def test_the_default_benchmarks_measure_the_readmes_figures():
    keys = {key for benchmark in bench.select([]) for key, *_ in benchmark.rows}
    assert keys >= {"one", "loading_ratio", "warm_rps_ratio", "limited_rps_ratio"}


def test_every_goal_names_a_figure_with_a_limit():
    for benchmark in BENCHMARKS:
        limited = {key for key, *_, limit in benchmark.rows if limit}
        assert limited.issuperset(benchmark.goals), benchmark.name


def test_only_the_figures_are_on_stdout(capsys):
    output.print_figures(lambda: print("building an image") or {"seconds": 1})
    assert json.loads(capsys.readouterr().out) == {"seconds": 1}

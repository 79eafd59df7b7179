"""`make bench` fails if a figure misses its limit."""

from pathlib import Path

import pytest

from benchmarks import __main__ as bench
from benchmarks import limits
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

    def run_with(cpu_ms):
        def run(_, checkout):
            return {"cpu_ms": cpu_ms if checkout == releases.ROOT else 1, "cpu_ratio": 1}

        bench.main(["resync"], run)

    run_with(1.1)
    assert capsys.readouterr().out.startswith("CPython 3.")
    with pytest.raises(SystemExit, match="missed: resync: reconcile of a service"):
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

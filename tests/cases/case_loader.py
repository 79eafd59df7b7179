"""Load case files and choose the compatibility modes in which each case runs.

An unmarked case runs under `kserve`. A marked case runs under `kserve` plus the switches it covers,
and under `better`. A `compat: defect` case records an upstream bug: its expectations apply under
`kserve` only, and the corrected ones are in tests/cases/better/SUITE/NAME.yaml.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from ingressctl.core import differences

SUITES_FOLDER = Path(__file__).parent / "suites"
BETTER = Path(__file__).parent / "better"
INTERFERING = Path(__file__).parent / "interfering.yaml"
NEEDING = Path(__file__).parent / "needing.yaml"

SUITES = (
    "kserve-ingress",
    "runtime-selection",
    "ksvc-traffic",
    "isvc-status",
    "isvc-validation",
    "graph-validation",
    "graph-render",
    "workload-render",
    "graph-router",
    "field",
)
"""The supported suites. Cases of other suites are reported as not run."""

SINGLE_STAGE_SUITES = frozenset({"graph-validation", "graph-render"})
"""Suites whose only stage has the name of the suite."""

FIELD_NEEDS = frozenset({"envoy", "workloads", "graph"})
CLUSTER_NEEDS = frozenset({"run", "apiserver"})
"""Field cases with one of these requirements run in e2e."""
CLUSTER_MET = CLUSTER_NEEDS | FIELD_NEEDS | {"istiod", "bench"}

KEYS = frozenset(
    (
        "name source shows stage notes input expected status error stored updates assert "
        "operation absent_crds compat better difference shipped created_apart part report "
        "parity needs level accepted event statusAbsent retry cluster router conditions"
    ).split()
)

EXPECTATION_KEYS = (
    "expected",
    "status",
    "error",
    "stored",
    "assert",
    "event",
    "statusAbsent",
    "retry",
)

ON_CLUSTER: set[str] = set()
UNJUDGED: set[str] = set()
NOT_MET: set[str] = set()


@dataclass(frozen=True)
class CaseRun:
    """One case in one compatibility mode. `group` names its file within the suite."""

    suite: str
    group: str
    case: dict[str, Any]
    compat: str
    expect: dict[str, Any]

    @property
    def id(self) -> str:
        name = str(self.case["name"]).replace(" ", "-")
        return f"{self.suite}/{name}[{self.compat}]"


def load_runs(folder: Path) -> Iterator[CaseRun]:
    """Yield the runs that need neither a cluster nor a long-lived process."""
    for suite, group, case in _read_cases(folder):
        needs = set(case.get("needs") or ())
        if suite in SUITES and _is_long(case):
            ON_CLUSTER.add(f"{suite}/{case['name']}")
        elif suite in SUITES and needs <= FIELD_NEEDS:
            yield from _expand_case(suite, group, case)
        elif suite in SUITES and _needs_cluster(needs):
            ON_CLUSTER.add(f"{suite}/{case['name']}")
        else:
            NOT_MET.add(f"{suite}/{case['name']}")


def _is_long(case: dict[str, Any]) -> bool:
    """Return whether the case tests shutdown or idle state of a router process."""
    return re.search(r"^  (stop|rest):", case.get("assert") or "", re.MULTILINE) is not None


def load_long_runs(folder: Path) -> Iterator[CaseRun]:
    """Yield the slow field cases that need a router process."""
    for suite, group, case in _read_cases(folder):
        if suite == "field" and _is_long(case):
            yield from _expand_case(suite, group, case)


def load_cluster_runs(folder: Path) -> Iterator[CaseRun]:
    """Yield the field cases that need the controller and an API server."""
    for suite, group, case in _read_cases(folder):
        if suite == "field" and _needs_cluster(set(case.get("needs") or ())):
            yield from _expand_case(suite, group, case)


def _needs_cluster(needs: set[str]) -> bool:
    return bool(needs & CLUSTER_NEEDS) and needs <= CLUSTER_MET


def _read_cases(folder: Path) -> Iterator[tuple[str, str, dict[str, Any]]]:
    for path in sorted(folder.glob("*/*.yaml")):
        if path.name == "shipped-runtimes.yaml":
            continue
        for case in yaml.load(path.read_text(), yaml.CSafeLoader):
            yield path.parent.name, path.stem, case


def _expand_case(suite: str, group: str, case: dict[str, Any]) -> Iterator[CaseRun]:
    unknown = set(case) - KEYS
    if unknown:
        raise ValueError(f"{suite}/{case['name']}: unknown keys {sorted(unknown)}")
    if suite in SINGLE_STAGE_SUITES:
        case["stage"] = suite
    expectations = {key: case[key] for key in EXPECTATION_KEYS if key in case}
    ids = _list_switches(suite, case)
    if case.get("compat") == "defect":
        if not _crashes_upstream_router(case):
            yield CaseRun(suite, group, case, "kserve", expectations)
        own = _load_corrected_expectation(suite, case["name"])
        if own is None:
            UNJUDGED.add(f"{suite}/{case['name']}")
            return
        yield CaseRun(suite, group, case, _format_compat(ids), own)
        yield from _iter_better_runs(suite, group, case, own)
    elif case.get("parity") == "stricter-than-upstream":
        yield CaseRun(suite, group, case, _format_compat(ids), expectations)
        yield from _iter_better_runs(suite, group, case, expectations)
    else:
        yield CaseRun(
            suite, group, case, _format_compat(_list_required_switches(suite, case)), expectations
        )


def _crashes_upstream_router(case: dict[str, Any]) -> bool:
    """Return whether the case crashes KServe's router, which no mode reproduces."""
    return "exits" in case.get("router", ())


def _iter_better_runs(
    suite: str, group: str, case: dict[str, Any], expectations: dict[str, Any]
) -> Iterator[CaseRun]:
    interfering = yaml.safe_load(INTERFERING.read_text()) or {}
    if f"{suite}/{case['name']}" not in interfering:
        yield CaseRun(suite, group, case, "better", expectations)


def _list_switches(suite: str, case: dict[str, Any]) -> list[str]:
    named = case.get("difference") or [case.get("report")]
    known = [switch_id for switch_id in named if switch_id and differences.is_known(switch_id)]
    wider = _read_required_switches(f"{suite} {case.get('report')}")
    return list(dict.fromkeys((*known, *wider, *_list_required_switches(suite, case))))


def _list_required_switches(suite: str, case: dict[str, Any]) -> list[str]:
    """Return the extra switches that needing.yaml lists for a case."""
    return [*_read_required_switches(suite), *_read_required_switches(f"{suite}/{case['name']}")]


def _read_required_switches(key: str) -> list[str]:
    needing = yaml.safe_load(NEEDING.read_text())
    return [reason.partition(":")[0] for reason in needing.get(key, ())]


def _format_compat(ids: list[str]) -> str:
    return ",".join(["kserve", *(f"+{switch_id}" for switch_id in ids)])


def _load_corrected_expectation(suite: str, name: str) -> dict[str, Any] | None:
    path = BETTER / suite / f"{name}.yaml"
    if not path.exists():
        return None
    own: dict[str, Any] = yaml.safe_load(path.read_text())
    if not own.pop("reason", ""):
        raise ValueError(f"{path}: an expectation needs its reason")
    return own

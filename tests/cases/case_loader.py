"""Load case files and choose the compatibility modes in which each case runs.

An unmarked case runs under `kserve`. A marked case runs under `kserve` plus the switches it covers,
and under `better` with and without `label-routes`. A `compat: defect` case records an upstream bug:
its expectations apply under `kserve` only, and the corrected ones are in
tests/cases/better/SUITE/NAME.yaml.

Cases derived from upstream test files are not in the repository. INGRESSCTL_CASES=DIR adds them.
"""

import functools
import os
import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from ingressctl.api.switches import Switch
from ingressctl.core.compat import differences

SUITES_FOLDER = Path(__file__).parent / "suites"
BETTER = Path(__file__).parent / "better"
BETTER_COMPAT = "better,-label-routes"
"""The mode in which the expected objects apply as written, without the route label."""
DEFAULT_COMPAT = "better"
INTERFERING = Path(__file__).parent / "interfering.yaml"
NEEDING = Path(__file__).parent / "needing.yaml"
LEFT_OUT = Path(__file__).parent / "left_out.yaml"

SWITCH_IDS = {switch.label: switch.value for switch in Switch}
"""Test IDs use switch IDs, which are short and never change."""

UPSTREAM_VARIABLE = "INGRESSCTL_CASES"
UPSTREAM_TEST_FILE = re.compile(r"_test\.(go|py)\b|\btest_\w+\.py\b|\btest/e2e/|\btestdata/")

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
    "kingress-istio",
    "kingress-gateway-api",
    "kingress-contour",
    "kingress-kourier",
    "autoscaler",
    "aggregation",
    "breaker",
    "pa-validation",
    "knative-validation",
    "knative-domains",
    "knative-traffic",
    "knative-route",
    "knative-sks",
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
        "parity needs level accepted event statusAbsent retry cluster router conditions "
        "kind config series expect pod hand_edits unsettled"
    ).split()
)

EXPECTATION_KEYS = (
    "expected",
    "pod",
    "status",
    "error",
    "stored",
    "assert",
    "event",
    "statusAbsent",
    "retry",
)


class CaseFolderError(Exception):
    """A folder of cases is missing or contains no usable case."""


class CaseEntry(NamedTuple):
    """A case with its suite and the name of its file."""

    suite: str
    group: str
    case: dict[str, Any]

    @property
    def name(self) -> str:
        return f"{self.suite}/{self.case['name']}"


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

    def validate_keys(self) -> None:
        """Raise ValueError if the case has a key that no runner checks."""
        if unknown := set(self.case) - KEYS:
            raise ValueError(f"{self.id}: unknown keys {sorted(unknown)}")


def is_upstream(case: dict[str, Any]) -> bool:
    """Return whether the `source` of a case names an upstream test file."""
    return UPSTREAM_TEST_FILE.search(str(case.get("source"))) is not None


def get_upstream_folder() -> Path | None:
    """Return the folder that INGRESSCTL_CASES names, or None if it is unset or empty."""
    value = os.environ.get(UPSTREAM_VARIABLE)
    if value and not Path(value).is_dir():
        raise CaseFolderError(
            f"{UPSTREAM_VARIABLE}={value}: no such directory. Correct the path or unset it."
        )
    return Path(value) if value else None


def read_cases(folder: Path | None = None) -> list[CaseEntry]:
    """Return the cases of `folder`, or by default of the repository and INGRESSCTL_CASES."""
    if folder is not None:
        return list(_read_folder(folder))
    return [*_read_folder(SUITES_FOLDER), *read_upstream_cases()]


def read_upstream_cases() -> list[CaseEntry]:
    """Return the upstream-derived cases of the supported suites in INGRESSCTL_CASES."""
    folder = get_upstream_folder()
    if folder is None:
        return []
    entries = [
        entry
        for suite in SUITES
        for entry in _read_folder(folder, suite)
        if is_upstream(entry.case)
    ]
    if not entries:
        raise CaseFolderError(
            f"{UPSTREAM_VARIABLE}={folder}: no upstream-derived case found in SUITE/*.yaml."
        )
    return entries


def load_runs(folder: Path | None = None) -> Iterator[CaseRun]:
    """Yield the runs that need neither a cluster nor a long-lived process."""
    return _expand_cases(folder, "local")


def load_long_runs(folder: Path | None = None) -> Iterator[CaseRun]:
    """Yield the slow field cases that need a router process."""
    return _expand_cases(folder, "process")


def load_cluster_runs(folder: Path | None = None) -> Iterator[CaseRun]:
    """Yield the field cases that need the controller and an API server."""
    return _expand_cases(folder, "cluster")


def select_runner(entry: CaseEntry) -> str | None:
    """Return `local`, `process` or `cluster`, or None if no runner supports the case."""
    if entry.suite not in SUITES or get_exclusion_reason(entry):
        return None
    if re.search(r"^  (stop|rest):", entry.case.get("assert") or "", re.MULTILINE):
        return "process"
    needs = set(entry.case.get("needs") or ())
    if needs <= FIELD_NEEDS | {"kingress", "knative"}:
        return "local"
    return "cluster" if needs & CLUSTER_NEEDS and needs <= CLUSTER_MET else None


def get_exclusion_reason(entry: CaseEntry) -> str:
    """Return why left_out.yaml excludes the case, or ""."""
    return str(_read_yaml(LEFT_OUT).get(entry.name, ""))


def is_uncorrected(entry: CaseEntry) -> bool:
    """Return whether the case records an upstream bug but has no corrected expectation."""
    return (
        entry.case.get("compat") == "defect"
        and _load_corrected_expectation(entry.suite, entry.case["name"]) is None
    )


@functools.cache
def _read_yaml(path: Path) -> Any:
    """Parse a file once per process. Callers must not modify the result."""
    return yaml.load(path.read_text(), yaml.CSafeLoader)


def _read_folder(folder: Path, suite: str = "*") -> Iterator[CaseEntry]:
    if not folder.is_dir():
        raise CaseFolderError(f"{folder}: no such directory")
    for path in sorted(folder.glob(f"{suite}/*.yaml")):
        if path.name != "shipped-runtimes.yaml":
            yield from (CaseEntry(path.parent.name, path.stem, case) for case in _read_yaml(path))


def _expand_cases(folder: Path | None, runner: str) -> Iterator[CaseRun]:
    for entry in read_cases(folder):
        if select_runner(entry) == runner:
            for run in _expand_case(*entry):
                yield run
                if run.compat == BETTER_COMPAT and runner == "local":
                    yield replace(run, compat=DEFAULT_COMPAT)


def _expand_case(suite: str, group: str, case: dict[str, Any]) -> Iterator[CaseRun]:
    if suite in SINGLE_STAGE_SUITES:
        case = {**case, "stage": suite}
    expectations = {key: case[key] for key in EXPECTATION_KEYS if key in case}
    ids = _list_switches(suite, case)
    if case.get("compat") == "defect":
        if not _crashes_upstream_router(case):
            yield CaseRun(suite, group, case, _format_upstream_compat(ids), expectations)
        own = _load_corrected_expectation(suite, case["name"])
        if own is None:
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
    if f"{suite}/{case['name']}" not in _read_yaml(INTERFERING):
        yield CaseRun(suite, group, case, BETTER_COMPAT, expectations)


def _list_switches(suite: str, case: dict[str, Any]) -> list[str]:
    named = case.get("difference") or [case.get("report")]
    known = [switch_id for switch_id in named if switch_id and differences.is_known(switch_id)]
    wider = _read_required_switches(f"{suite} {case.get('report')}")
    return list(dict.fromkeys((*known, *wider, *_list_required_switches(suite, case))))


def _list_required_switches(suite: str, case: dict[str, Any]) -> list[str]:
    """Return the extra switches that needing.yaml lists for a case."""
    return [*_read_required_switches(suite), *_read_required_switches(f"{suite}/{case['name']}")]


def _read_required_switches(key: str) -> list[str]:
    needing = _read_yaml(NEEDING)
    names = [reason.partition(":")[0] for reason in needing.get(key, ())]
    return [SWITCH_IDS.get(name, name) for name in names]


def _format_upstream_compat(ids: list[str]) -> str:
    """Return the mode that reproduces a defect, although KServe may have fixed it since."""
    adopted = {key for row in differences.TABLE if row.adopted for key in row.ids}
    return ",".join(["kserve", *(f"-{switch_id}" for switch_id in ids if switch_id in adopted)])


def _format_compat(ids: list[str]) -> str:
    return ",".join(["kserve", *(f"+{switch_id}" for switch_id in ids)])


def _load_corrected_expectation(suite: str, name: str) -> dict[str, Any] | None:
    path = BETTER / suite / f"{name}.yaml"
    if not path.exists():
        return None
    own: dict[str, Any] = dict(_read_yaml(path))
    if not own.pop("reason", ""):
        raise ValueError(f"{path}: add a `reason` that explains the corrected expectation")
    return own

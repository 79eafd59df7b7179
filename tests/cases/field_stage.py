"""Run a field case, which reproduces a user report, and evaluate its assert block.

An unknown key, operator or measure fails the case, as does a key that needs infrastructure which
this runner lacks.
"""

import copy
import functools
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from typing import Any

import orjson
import yaml

from ingressctl.api.refs import Raw
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions
from tests.cases import (
    checks,
    comparison,
    field_state,
    graph_stage,
    input_errors,
    preview_checks,
    stages,
    traffic,
)
from tests.cases.case_loader import CaseRun
from tests.cases.field_state import State
from tests.cases.kingress import field as kingress_field
from tests.cases.knative import field as knative_field
from tests.cases.knative.field import Excerpt
from tests.cases.router import field as router_field

BLOCK = re.compile(r"```yaml\n(?P<body>.*?)```", re.DOTALL)
KEYS = frozenset(
    "checks preview traffic router queueProxy error variants steps start providers copies runs "
    "probes manual".split()
)
UNSUPPORTED_KEYS = frozenset("queueProxy probes".split())
"""Keys used only by cases that need more infrastructure than Envoy."""
PROVIDERS = {
    "istio": "istio",
    "httproute": "gateway_api",
    "httpproxy": "contour",
    "xds": "envoy",
}
WORKLOADS = re.compile(r"select: '?\"?(KService|Deployment|HorizontalPodAutoscaler|ScaledObject)")
KNATIVE_STATUS = "apiVersion: serving.knative.dev/v1\nkind: Service"
ROOT = Path(__file__).parents[2]
QUICK_RENDERS = 4
"""The most processes that a determinism check starts, unless INGRESSCTL_SOAK=1."""


def parse_assert_block(text: str | None) -> dict[str, Any]:
    """Parse the YAML block of an assert text. Raise ValueError for an unknown key."""
    found = BLOCK.search(text or "")
    block: dict[str, Any] = yaml.load(found["body"], yaml.CSafeLoader) if found else {}
    unknown = (set(block) - KEYS) | (set(block) & UNSUPPORTED_KEYS)
    if unknown:
        raise ValueError(f"the assert block has unsupported keys: {sorted(unknown)}")
    return block


def evaluate(run: CaseRun) -> list[str]:
    """Run the case with each of its providers and return the failures."""
    text = run.expect.get("assert")
    block = parse_assert_block(text)
    chosen = block.get("providers") or [""]
    failures: list[str] = []
    for alias in chosen:
        settings = replace(stages.settings_of(run), provider=PROVIDERS[alias] if alias else "")
        failures += [
            f"{alias}: {failure}" if alias else failure
            for failure in _evaluate_provider(run, block, settings)
        ]
    return failures


def _evaluate_provider(run: CaseRun, block: Mapping[str, Any], settings: Settings) -> list[str]:
    asserts = WORKLOADS.search(run.expect.get("assert") or "") is not None
    needs = run.case.get("needs") or ()
    workloads = asserts or "workloads" in needs or "error" in run.expect  # any step may fail
    settle = functools.partial(field_state.converge, workloads=workloads)
    world = Snapshot.of(load_input(run, block))
    excerpt = (
        Excerpt(knative_field.select_observed(world), knative_field.omits_claims(run.case))
        if "knative" in needs
        else None
    )
    if "kingress" in needs:
        world = kingress_field.prepare(world, settings)
        settings = settings if excerpt else replace(settings, assume="ready")
    state = settle("input", world, settings, excerpt)
    failures = _check_initial_state(run, block, state)
    failures += _check_state(block, state)
    for entry in block.get("variants") or ():
        changed = field_state.apply_changes(world, entry, keep_status=False)
        overridden = field_state.override_settings(settings, entry)
        variant = settle(entry["name"], changed, overridden, excerpt and excerpt.after(entry))
        failures += [
            f"{entry['name']}: {failure}"
            for failure in (*_check_converged(variant), *_check_state(entry, variant))
        ]
    failures += _run_steps(block, state, settle)
    if "router" in block:
        failures += router_field.evaluate(block["router"], state, settings.compat)
    if "runs" in block:
        knative = excerpt and {"omitsClaims": excerpt.omits_claims, "provider": settings.provider}
        failures += check_determinism(
            load_input(run, block), run.compat, int(block["runs"]), knative
        )
    return failures


def load_input(run: CaseRun, block: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the objects of a case, with copies expanded, in shuffled order."""
    objects = comparison.parse_documents(run.case["input"])
    if "copies" in block:
        objects = list(_expand_copies(objects, block["copies"]))
    if "knative" in (run.case.get("needs") or ()):
        objects += knative_field.list_omitted_configurations(objects)
    return stages.shuffle_objects(graph_stage.adopt(objects), run)


def _expand_copies(objects: Iterable[Raw], copies: Mapping[str, Any]) -> Iterator[dict[str, Any]]:
    """Yield `count` numbered copies of each object that contains the text `of`."""
    pattern, count = str(copies["of"]), int(copies["count"])
    letters = pattern.rstrip("0123456789")
    digits = len(pattern) - len(letters)
    for obj in objects:
        text = orjson.dumps(obj).decode()
        if pattern not in text:
            yield copy.deepcopy(dict(obj))
            continue
        for number in range(count):
            yield orjson.loads(text.replace(pattern, f"{letters}{number:0{digits}d}"))


def _run_steps(block: Mapping[str, Any], state: State, settle: Any) -> list[str]:
    failures: list[str] = []
    if block.get("start", "input") == "empty":
        maps = [obj for obj in state.before if obj.get("kind") == "ConfigMap"]
        excerpt = state.excerpt and replace(state.excerpt, observed=frozenset())
        state = settle("empty", Snapshot.of(maps), state.settings, excerpt)
    elif block.get("start", "input") != "input":
        failures.append(f"start: {block['start']!r} is neither input nor empty")
    for number, entry in enumerate(block.get("steps") or ()):
        title = entry.get("name") or f"step {number}"
        excerpt = state.excerpt and state.excerpt.after(entry)
        if not excerpt and KNATIVE_STATUS in (entry.get("observe") or ""):
            # Knative can report only on a Service that the controller has written.
            settle = functools.partial(settle, computes_status=True)
            edit = {"apply": entry.get("apply")}
            edited = field_state.apply_changes(state.after, edit, keep_status=True)
            state = settle(title, edited, state.settings)
        world = field_state.apply_changes(state.after, entry, keep_status=True)
        state = settle(title, world, field_state.override_settings(state.settings, entry), excerpt)
        for _ in range(int(entry.get("reconcile") or 0)):
            again = settle(title, state.after, state.settings, excerpt)
            state.writes += again.writes
            state.after = again.after
        failures += [
            f"{title}: {failure}"
            for failure in (*_check_converged(state), *_check_state(entry, state))
        ]
    return failures


def _check_converged(state: State) -> list[str]:
    return [f"error: {error}" for error in state.faults if error == field_state.NOT_CONVERGED]


def _check_initial_state(run: CaseRun, block: Mapping[str, Any], state: State) -> list[str]:
    """Check `expected`, `status` and `error`, which apply to the initial input only."""
    failures = _check_errors(run, block, state)
    if run.expect.get("expected") is not None:
        expected = comparison.parse_documents(run.expect["expected"])
        actual = (
            knative_field.select_compared(state.after, expected)
            if state.excerpt
            else stages.routing_objects(state.after)
        )
        labeled = comparison.add_route_labels(run.compat, expected, state.after)
        failures += comparison.compare_objects(actual, labeled)
    if run.expect.get("status"):
        expectation = yaml.load(run.expect["status"], yaml.CSafeLoader)
        subject = state.after.get(state.list_subjects(field_state.ISVC, field_state.GRAPH)[0]) or {}
        failures += comparison.check_subset(subject.get("status") or {}, expectation, "status")
    return failures


def _check_errors(run: CaseRun, block: Mapping[str, Any], state: State) -> list[str]:
    error = run.expect.get("error")
    mentions = list((block.get("error") or {}).get("mentions") or ())
    unknown = set(block.get("error") or {}) - {"mentions"}
    if unknown:
        return [f"error: unknown keys {sorted(unknown)}"]
    if error is None:
        expected = _list_asserted_errors(run, state)
        return [f"unexpected error: {error}" for error in state.faults if error not in expected]
    expectation = (error if isinstance(error, dict) else yaml.safe_load(error))["match"]
    failures: list[str] = []
    for title, texts in input_errors.collect_errors(state).items():
        failures += [
            f"{title}: no error contains {text!r}; got {texts}"
            for text in (expectation, *mentions)
            if not any(text in found for found in texts)
        ]
    return failures


def _list_asserted_errors(run: CaseRun, state: State) -> list[str]:
    """Return the errors of Routes and DomainMappings whose failure reason the case asserts."""
    asserted = f"{run.expect.get('status')} {run.expect.get('assert')}"
    return [
        error.message
        for step in state.cascade.steps
        if step.ref[:2] in knative_field.ROUTING_KINDS
        and (reason := conditions.get_reason(step.status or {}, "Ready"))
        and reason in asserted
        for error in step.errors
    ]


def _check_state(entry: Mapping[str, Any], state: State) -> list[str]:
    """Evaluate the `checks`, `preview` and `traffic` assertions for one state."""
    context = checks.CheckContext(
        objects=tuple(state.after),
        generated=state.generated,
        measure=state.measure,
        admitted=lambda obj: "; ".join(input_errors.list_rejections(obj, state)),
        xds=lambda version: preview_checks.list_xds_resources(state, version),
        router_configs=lambda: graph_stage.router_configs(state.cascade),
        providers=frozenset(_iter_used_providers(state)),
    )
    failures = [
        failure
        for check in entry.get("checks") or ()
        for failure in checks.evaluate(check, context)
    ]
    if "preview" in entry:
        failures += preview_checks.evaluate(entry["preview"], state)
    if "traffic" in entry:
        failures += traffic.evaluate(
            entry["traffic"], state.after, state.settings, carried=state.list_proxy_tables()
        )
    return failures


def _iter_used_providers(state: State) -> Iterator[str]:
    names = {step.outcome.provider for step in state.cascade.steps}
    if state.excerpt:
        names.add(state.settings.provider)  # its checks must fail if no KIngress reaches it
    return (alias for alias, name in PROVIDERS.items() if name in names)


def check_determinism(
    objects: list[dict[str, Any]], compat: str, count: int, knative: Mapping[str, Any] | None = None
) -> list[str]:
    """Require identical output from `count` processes with different hash seeds."""
    if os.environ.get("INGRESSCTL_SOAK") != "1":
        count = min(count, QUICK_RENDERS)
    payload = orjson.dumps({"objects": objects, "compat": compat, "knative": knative})
    with ThreadPoolExecutor(2) as pool:
        outputs = set(pool.map(lambda seed: _render(payload, seed), range(count)))
    return [] if len(outputs) == 1 else [f"{len(outputs)} different outputs in {count} runs"]


def _render(payload: bytes, seed: int) -> bytes:
    """Render the objects in a subprocess with the given hash seed."""
    return subprocess.run(
        [sys.executable, "-m", "tests.cases.field_render"],
        input=payload,
        stdout=subprocess.PIPE,
        env={**os.environ, "PYTHONHASHSEED": str(seed)},
        cwd=ROOT,
        check=True,
        timeout=60,
    ).stdout

"""Load a kingress-* case, run it through an adapter or the whole source, and compare the result.

The module of each suite defines `LEFT_OUT`, which maps name patterns to the reason why those cases
do not run, and `evaluate(case)`, which returns the failures.
"""

import importlib
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial
from typing import Any
from unittest import mock

import pytest
import yaml

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of
from ingressctl.api.schemas.acceptance import generated
from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.extensions.kingress import adapter as adapters
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.extensions.kingress.adapter import HasPassed, Probe, Translation
from ingressctl.reconcile import pipeline, registry
from ingressctl.reconcile.resources import kinds
from ingressctl.reconcile.writes import planner
from ingressctl.sources.knative.ingress import reconcile as source
from ingressctl.sources.knative.ingress.readiness import Readiness
from tests.cases import comparison
from tests.cases.case_loader import CaseRun

PROVIDERS = {
    "kingress-istio": "istio",
    "kingress-gateway-api": "gateway_api",
    "kingress-contour": "contour",
    "kingress-kourier": "envoy",
}
NOW = datetime(2026, 1, 1, tzinfo=UTC)
CASE_API = "cases/v1"
UNSTORABLE = {
    "probing-updated-ingress-while-endpoint-probing-in-progress": "port, which is 0",
    **dict.fromkeys(("tls-already-configured", "tls-happy-tls", "tls-no-gateway"), "LONG-UID-HERE"),
}
"""Cases whose input only upstream's fake client stores, with the error that it causes."""


@dataclass
class Case:
    """`ingress` is the object under test. `extras` are the specs of the cases/v1 inputs."""

    run: CaseRun
    name: str
    objects: list[dict[str, Any]]
    ingress: dict[str, Any]
    extras: dict[str, Any]
    expected: list[dict[str, Any]]
    expected_extras: dict[str, Any]
    settings: Settings

    @classmethod
    def load(cls, run: CaseRun) -> Case:
        objects, extras = _split(run.case["input"])
        expected, expected_extras = _split(run.expect.get("expected"))
        config_maps = (
            obj for obj in objects if obj["metadata"].get("name", "").startswith("config-")
        )
        namespace = next((ref_of(obj).namespace for obj in config_maps), "knative-testing")
        settings = Settings(Compat.parse(run.compat), knative_namespace=namespace)
        name = run.case["name"]
        return cls(run, name, objects, objects[-1], extras, expected, expected_extras, settings)

    @property
    def adapter(self) -> adapters.Adapter:
        return adapter_registry.get_adapter(registry.load_providers()[PROVIDERS[self.run.suite]])

    def reads(self) -> Reader:
        return Reader(Snapshot.of(self.objects), self.settings, providers=registry.load_providers())


class InjectedGateways:
    """Gateways with fixed probe results. `probes` records what the adapter asked for."""

    def __init__(self, passed: bool | HasPassed) -> None:
        self.has_passed = passed if callable(passed) else lambda *_: passed
        self.probes: tuple[Probe, ...] = ()

    def check(self, ingress, probes, reads) -> Readiness:
        self.probes = probes
        return Readiness(
            all(self.has_passed(probe.key, probe.version or ingress.hash) for probe in probes)
        )


def evaluate(run: CaseRun) -> list[str]:
    """Run a case with the module of its suite."""
    name = run.suite.removeprefix("kingress-").replace("-", "_")
    module = importlib.import_module(f"tests.cases.kingress.{name}")
    for pattern, reason in module.LEFT_OUT.items():
        if re.fullmatch(pattern, run.case["name"]):
            pytest.skip(f"left out: {reason}")
    if run.case["name"] not in UNSTORABLE:
        return module.evaluate(Case.load(run))
    validate, cause = generated.find_rejection, UNSTORABLE[run.case["name"]]

    def find_other_rejection(objects):
        found = filter(None, (validate([obj]) for obj in objects))
        return next((rejection for rejection in found if cause not in rejection.message), None)

    with mock.patch.object(generated, "find_rejection", find_other_rejection):
        return module.evaluate(Case.load(run))


def translate(case: Case, passed: bool | HasPassed = True) -> Translation:
    """Run only the adapter, for cases whose KIngress has no class or is incomplete."""
    has_passed = InjectedGateways(passed).has_passed
    return case.adapter.translate(
        ingresses.parse(case.ingress), reader=case.reads(), has_passed=has_passed
    )


def reconcile(
    case: Case, passed: bool | HasPassed | InjectedGateways = True
) -> tuple[pipeline.ReconcileResult, planner.WritePlan]:
    """Run the source once and plan its writes, with only the suite's class enabled."""
    gateways = passed if isinstance(passed, InjectedGateways) else InjectedGateways(passed)
    name = PROVIDERS[case.run.suite]
    world, providers = Snapshot.of(case.objects), {name: registry.load_providers()[name]}
    run = partial(source.reconcile_with, gateways=gateways)
    result = pipeline.reconcile_one(
        case.ingress, run, world, case.settings, now=NOW, providers=providers
    )
    plan = planner.build_plan(
        case.ingress,
        result,
        world,
        case.settings,
        kinds=(),
        context=planner.ApplyContext(),
        now=NOW,
    )
    return result, plan


def check_reconcile(
    case: Case,
    passed: bool | HasPassed | InjectedGateways = True,
    *,
    ignore: Callable[[Ref], bool] = lambda _: False,
    reword: Callable[[str], str] = str,
) -> list[str]:
    """Compare one reconcile with the case's writes, status and error, in any order.

    `reword` translates an error into upstream's words.
    """
    result, plan = reconcile(case, passed)
    written = [apply.body for stage in plan.stages for apply in stage]
    written += [{**edit.stored, "spec": edit.spec} for edit in plan.edits]
    deletes = (case.expected_extras.get("Writes") or {}).get("deletes") or ()
    wanted = {(item["resource"], item.get("namespace", ""), item.get("name")) for item in deletes}
    deleted = {
        (kinds.BY_IDENTITY[item.ref[:2]].plural, item.ref.namespace, item.ref.name)
        for item in plan.deletes
        if not ignore(item.ref)
    }
    expected = (obj for obj in case.expected if not ignore(ref_of(obj)))
    return [
        *compare_objects(expected, (obj for obj in written if not ignore(ref_of(obj)))),
        *comparison.diff_values(sorted(deleted), sorted(wanted), "deletes"),
        *check_status(case, result.status),
        *check_error(case, "; ".join(reword(error.message) for error in result.errors)),
    ]


def check_status(case: Case, status: Raw | None) -> list[str]:
    expected = _parse(case.run.expect.get("status"))
    actual = case.ingress.get("status") or {} if status is None else status
    return comparison.check_subset(actual, expected, "status") if expected else []


def check_error(case: Case, message: str) -> list[str]:
    """Require an error with the expected text, or no error if the case expects none."""
    expected = _parse(case.run.expect.get("error"))
    if (expected["match"] in message) if expected else not message:
        return []
    return [f"error: is {message!r}, expected {expected['match'] if expected else None!r}"]


def compare_objects(expected: Iterable[Raw], actual: Iterable[Raw]) -> list[str]:
    """Require the same objects, including their controllers and the data of Secrets."""
    want, have = ({ref_of(obj): obj for obj in side} for side in (expected, actual))
    failures = comparison.compare_objects(have.values(), want.values())
    for ref in sorted(want.keys() & have.keys()):
        failures += (f"{ref}: {text}" for text in _compare_rest(have[ref], want[ref]))
    return failures


def _compare_rest(actual: Raw, expected: Raw) -> Iterator[str]:
    yield from comparison.diff_values(actual.get("data"), expected.get("data"), "data")
    if expected["kind"] != "Secret":  # upstream's fixtures have owners in other namespaces
        yield from comparison.diff_values(controller_ref(actual), controller_ref(expected), "owner")


def _split(text: str | None) -> tuple[list[dict[str, Any]], dict[str, Any]]:
    documents = comparison.parse_documents(text)
    extras = {obj["kind"]: obj.get("spec") for obj in documents if obj["apiVersion"] == CASE_API}
    return [obj for obj in documents if obj["apiVersion"] != CASE_API], extras


def _parse(value: Any) -> Any:
    return yaml.safe_load(value) if isinstance(value, str) else value

"""Oversized objects are refused by field, and stored ones fail without losing their routes.

benchmarks/oversized.py measures what they cost. INGRESSCTL_FUZZ_SEED selects other cases.
"""

import json
import os
from dataclasses import replace

import pytest

from ingressctl.api import limits
from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core import findings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions
from ingressctl.reconcile.admission import registration
from ingressctl.reconcile.registry import load_providers
from ingressctl.sources import registry
from ingressctl.sources.knative.common.backends import BackendSearch
from ingressctl.sources.knative.ingress import hosts
from tests import tiers
from tests.oversized import combinations, generator, readers
from tests.oversized.generator import SEEDS, put
from tests.oversized.steps import (
    MAX_STATUS_BYTES,
    NEIGHBOR,
    PROVIDER,
    assert_fails_and_keeps_everything,
    edit,
    get_step,
)

SEED = int(os.environ.get("INGRESSCTL_FUZZ_SEED", "0"))


def run_case(case):
    objects = case.build()
    violation, decision = limits.find_violation(objects[0]), readers.admit(objects)
    assert len(decision.errors) <= limits.MAX_FINDINGS + 1
    assert all(len(findings.format_message(error)) < 4096 for error in decision.errors)
    assert all(error.path for error in decision.errors)
    result = readers.check(readers.to_yaml(objects), PROVIDER)
    assert "unexpected" not in result.err
    if violation:
        assert [error.path for error in decision.errors] == [violation.path]
        assert result.code
    if readers.is_malformed(objects[0]):
        return
    if violation:
        assert "limit" in result.out + result.err
        assert_fails_and_keeps_everything(case.seed, objects, violation.path)
    else:
        _, simulation = edit(case.seed, objects)
        assert get_step(simulation, NEIGHBOR).output.objects
        for step in simulation.steps:
            assert len(json.dumps(step.status)) < MAX_STATUS_BYTES
            for condition in (step.status or {}).get("conditions", ()):
                assert len(condition.get("message", "")) <= limits.MAX_MESSAGE_LENGTH


@pytest.mark.parametrize("case", tiers.sample(generator.sample_cases(SEED, per_kind=2), 3), ids=str)
def test_a_sample_of_fields(case):
    run_case(case)


@pytest.mark.soak
@pytest.mark.parametrize("seed", SEEDS)
def test_every_field(seed, subtests):
    for case in generator.iter_cases(SEED, fills_per_string=1):
        if case.seed == seed:
            with subtests.test(str(case)):
                run_case(case)


def test_there_is_a_valid_seed_of_every_admitted_kind():
    admitted = {
        *registration.list_admitted_kinds(registry.SOURCES),
        *registry.SERVING_WEBHOOK.admission,
    }
    assert {ref_of(objects[0])[:2] for objects in SEEDS.values()} == admitted
    assert not any(readers.admit(objects).errors for objects in SEEDS.values())


@pytest.mark.parametrize("name", combinations.REFUSED)
def test_the_webhook_names_the_field(name):
    field, build = combinations.REFUSED[name]
    assert field in readers.admit(build()).errors[0].path


@pytest.mark.parametrize("name", ["doubling variable", "10,000 loops", "1,000 loops"])
def test_a_stored_template_fails_its_service(name):
    field, build = combinations.REFUSED[name]
    before, simulation = edit("InferenceService", build())
    step = get_step(simulation, ref_of(combinations.SERVICE))
    assert field in json.dumps(step.status)
    assert step.errors
    assert step.outcome.keep.everything
    assert {*map(ref_of, simulation.snapshot)} == {*map(ref_of, before)}


@pytest.mark.parametrize("seed", SEEDS)
def test_a_stored_object_of_any_kind_fails_and_keeps_its_children(seed):
    obj, *users = SEEDS[seed]
    many = {f"n{number}": "a" for number in range(limits.MAX_ITEMS)}
    annotations = obj["metadata"].get("annotations", {}) | many | {"last": "a"}
    oversized = put(obj, ("metadata", "annotations"), annotations)
    assert_fails_and_keeps_everything(seed, [oversized, *users], "metadata.annotations")


@pytest.mark.parametrize(
    ("path", "fill"),
    tiers.sample(
        [
            (("spec", "supportedModelFormats", 0, "name"), "letters"),
            (("spec", "protocolVersions", 0), "letters"),
            (("metadata", "labels"), "long-key"),
        ]
    ),
)
def test_a_runtime_is_named_even_if_it_no_longer_matches(path, fill):
    run_case(generator.Case("ServingRuntime", path, fill, is_within_limits=False))


def test_a_stored_object_can_be_relabeled_and_repaired_but_not_changed():
    [old] = combinations.with_args(*["a"] * (limits.MAX_ITEMS + 1))
    relabeled = readers.admit([put(old, ("metadata", "labels", "team"), "b")], old)
    assert (len(relabeled.errors), len(relabeled.existing)) == (0, 1)
    assert not readers.admit([combinations.SERVICE], old).errors
    assert readers.admit([put(old, (*combinations.ARGS, 0), "b")], old).errors


def test_errors_beyond_the_last_reported_one_do_not_pass_as_existing():
    pod = ("spec", "template", "spec")
    old = combinations.KSERVICE
    for number in range(limits.MAX_FINDINGS + 1):
        old = put(old, (*pod, f"unknown{number}"), "a")
    assert readers.admit([put(old, (*pod, "hostNetwork"), True)], old).errors


def test_large_objects_of_real_use_are_admitted():
    script, env = "x = 1\n" * 20_000, [{"name": f"A{n}", "value": "a"} for n in range(1000)]
    [obj] = combinations.with_args(script, *(f'{{{{index .Labels "k{n}"}}}}' for n in range(100)))
    obj = put(obj, ("spec", "predictor", "model", "env"), env)
    assert not readers.admit([obj]).errors
    assert not get_step(readers.reconcile([obj], PROVIDER), ref_of(obj)).errors


@pytest.mark.parametrize(
    ("limit", "build"),
    [
        (limits.MAX_ITEMS, lambda size: {"a": [0] * size}),
        (limits.MAX_KEY_LENGTH, lambda size: {"a" * size: 0}),
        (limits.MAX_KEY_LENGTH, lambda size: {"a": [{"name": "a" * size}]}),
        (limits.MAX_CHARACTERS, lambda size: {"a": "a" * (size - 1)}),
        (limits.MAX_DEPTH, lambda size: generator.nest(size - 1)),
        (limits.MAX_VALUES, lambda size: [[0] * 1999] * 4 + [[0] * (size - 8001)]),
    ],
)
def test_each_limit_is_exact(limit, build):
    assert limits.find_violation({"spec": build(limit)}) is None
    assert limits.find_violation({"spec": build(limit + 1)}).path.startswith("spec")


@pytest.mark.slow
def test_a_route_within_the_limits_has_a_kingress_within_them():
    steps = readers.reconcile(combinations.build_tags_with({}), PROVIDER).steps
    assert [step.errors for step in steps if step.ref.kind == "Ingress"] == [()]


@pytest.mark.parametrize(("count", "is_claimed"), [(2, True), (65, False)])
def test_an_oversized_kingress_claims_no_host(count, is_claimed):
    obj = combinations.build_kingress(count)
    reader = Reader(Snapshot.of([obj]), readers.SETTINGS, providers={})
    assert bool(hosts.list_claims(obj, reader)) == is_claimed


@pytest.mark.parametrize("is_ours", [True, False])
def test_an_oversized_kingress_leads_to_backends_only_in_a_foreign_class(is_ours):
    obj = combinations.build_kingress(65)
    classes = frozenset({ingresses.get_class(obj)} if is_ours else ())
    settings = replace(readers.SETTINGS, ingress_classes=classes)
    search = BackendSearch(obj, Reader(Snapshot.of([obj]), settings, providers=load_providers()))
    search.run(())
    assert (Ref("", "Service", "team-a", "backend") in search.reached) != is_ours


def test_a_status_does_not_quote_a_long_value_in_full():
    obj = put(SEEDS["Route"][0], ("spec", "traffic", 0, "configurationName"), "a" * 500_000)
    step = get_step(readers.reconcile([obj], PROVIDER), ref_of(obj))
    assert conditions.get_status(step.status, "Ready") == "False"
    assert len(json.dumps(step.status)) < 10_000


@pytest.mark.parametrize(
    ("seed", "path"),
    tiers.sample(
        [
            ("InferenceService", ("spec", "canary", 0, "predictor", "name")),
            ("KnativeMode", ("spec", "predictor", "initContainers", 0, "name")),
            ("Service", ("spec", "template", "metadata", "name")),
        ],
        2,
    ),
)
@pytest.mark.parametrize("is_within_limits", [True, False])
def test_a_long_name_does_not_fill_the_status(seed, path, is_within_limits):
    run_case(generator.Case(seed, path, "quotes", is_within_limits))


def test_a_graph_may_call_only_so_many_others():
    steps = [{"serviceUrl": "http://backend.team-a/" + "a" * 100}] * 1000
    inner = [combinations.build_graph(f"inner-{number}", steps) for number in range(3)]
    calls = [{"graphName": graph["metadata"]["name"]} for graph in inner]
    assert not readers.admit([combinations.build_graph("large", calls[:1]), *inner]).errors
    [error] = readers.admit([combinations.build_graph("large", calls), *inner]).errors
    assert error.path == "spec.nodes"


@pytest.mark.slow
def test_check_stops_reading_an_object_that_is_far_too_large():
    result = readers.check(readers.to_yaml(combinations.with_args(*["a"] * 300_000)), PROVIDER)
    assert result.code == 2
    assert "standard input:2: spec.predictor.model.args: the object has more than" in result.err

"""The contract fails a provider with each kind of defect, and says what is wrong."""

import itertools

import pytest

from ingressctl.api.records import replace
from ingressctl.core import emitting
from ingressctl.core.model import ANY
from ingressctl.providers import contract, ingress
from ingressctl.providers.contract import field_check

CASES = {case.name: case for case in contract.CASES}
COUNTER = itertools.count()


class Defective(type(ingress.provider)):
    """The Ingress provider, with a function that spoils its output."""

    def __init__(self, spoil):
        self._spoil = spoil

    def emit(self, routes, *, reads):
        def emit_route(route):
            return ingress.provider.emit((route,), reads=reads)

        return self._spoil(emit_route, routes[0])


def hide_losses(emit, route):
    return replace(emit(route), findings=())


def invent_loss(emit, route):
    return replace(emit(route), findings=(emitting.loss(route, "ingress", "something"),))


def publish_everything(emit, route):
    groups = (replace(group, entries=route.groups[-1].entries) for group in route.groups)
    return emit(route.with_groups(tuple(groups)))


def widen_first_rule(emit, route):
    [group] = route.groups
    widened = replace(group, rules=(replace(group.rules[0], matches=ANY),))
    return invent_loss(emit, route.with_groups((widened,)))


def number_each_output(emit, route):
    return emit(replace(route, annotations=(("serial", str(next(COUNTER))),)))


def omit_owner(emit, route):
    output = emit(route)
    del output.objects[0]["metadata"]["ownerReferences"]
    return output


def change_kind(emit, route):
    output = emit(route)
    output.objects[0]["kind"] = "Mapping"
    return output


def repeat_objects(emit, route):
    return replace(emit(route), objects=emit(route).objects * 2)


def emit_nothing(emit, route):
    return replace(emit(route), objects=())


def fail(emit, route):
    return replace(emit(route), failure="no template")


@pytest.mark.parametrize(
    ("defect", "case", "message"),
    [
        (hide_losses, "weights", "no finding reports the loss"),
        (invent_loss, "one host", "a loss is reported, although"),
        (publish_everything, "private host", "is served at a public gateway"),
        (widen_first_rule, "exact header", "canary.models:80 gets 100%"),
        (number_each_output, "one host", "another output for the same route"),
        (omit_owner, "one host", "owner reference"),
        (change_kind, "one host", "not among the provider's kinds"),
        (repeat_objects, "one host", "emitted twice"),
        (emit_nothing, "one host", "got a 404: read returns no rule for the host"),
        (fail, "one host", "emit failed: no template"),
    ],
)
def test_a_defect_is_named(defect, case, message):
    with pytest.raises(contract.ContractError, match=message):
        contract.verify(Defective(defect), CASES[case])


@pytest.mark.parametrize(
    "case", ["weights", "timeout", "mirror", "CORS", "response headers", "no retries"]
)
def test_a_capability_that_is_only_declared_fails(case):
    provider = Defective(hide_losses)
    provider.capabilities = frozenset(CASES[case].needs)
    with pytest.raises(contract.ContractError, match="expected"):
        contract.verify(provider, CASES[case])


def test_a_long_value_in_a_message_is_shortened_only_between_its_items():
    items = tuple(f"{index}".ljust(90, "x") for index in range(5))
    assert field_check._abbreviate(items) == f"({items[0]!r}, {items[1]!r}, and 3 more)"
    assert field_check._abbreviate("x" * 300) == repr("x" * 300)

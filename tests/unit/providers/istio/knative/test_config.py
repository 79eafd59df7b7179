"""config-istio in its list and legacy formats."""

import pytest

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.core.settings import Settings
from ingressctl.providers.istio.knative import config
from tests.unit.providers.istio.knative.builders import LOCAL, PUBLIC

ENTRY = "{namespace: edge, name: main, service: main.edge.svc.cluster.local}"


def select(data, **labels):
    selected = config.parse(data, Settings()).select(labels)
    return [item.name for item in selected.external], [item.name for item in selected.local]


def with_selector(name, selector):
    return f"{{namespace: edge, name: {name}, service: a.edge.svc, labelSelector: {selector}}}"


@pytest.mark.parametrize(
    ("data", "expected"),
    [
        ({"_example": "gateway.x: y", "external-gateways": " \n"}, ([PUBLIC], [LOCAL])),
        ({"external-gateways": f"[{ENTRY}]"}, (["edge/main"], [LOCAL])),
        ({"external-gateways": "[]", "local-gateways": "[]"}, ([], [])),
        (
            {"gateway.edge.b": "b.edge.svc.", "gateway.a": "a.edge.svc"},
            (["knative-serving/a", "edge/b"], [LOCAL]),
        ),
        ({"local-gateway.edge.in.side": "a.edge.svc"}, ([PUBLIC], ["edge/in.side"])),
    ],
)
def test_formats_and_defaults(data, expected):
    assert select(data) == expected


@pytest.mark.parametrize(
    ("labels", "expected"),
    [
        ({}, ["edge/main"]),
        ({"tier": "gold", "zone": "us"}, ["edge/gold"]),
        ({"tier": "gold", "zone": "eu"}, ["edge/gold", "edge/eu"]),
        ({"zone": "eu", "test": ""}, ["edge/main"]),
    ],
)
def test_every_matching_selector_applies_or_else_the_default(labels, expected):
    expressions = "[{key: zone, operator: In, values: [eu]}, {key: test, operator: DoesNotExist}]"
    gold = with_selector("gold", "{matchLabels: {tier: gold}}")
    eu = with_selector("eu", f"{{matchExpressions: {expressions}}}")
    assert select({"external-gateways": f"[{gold}, {ENTRY}, {eu}]"}, **labels)[0] == expected


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("[", "is not valid YAML"),
        (ENTRY, "Expected array"),
        ("[{name: a, namespace: b}]", "missing required field service"),
        ("[{name: '', namespace: b, service: a.b.svc}]", "namespace and name"),
        ("[{name: a, namespace: b, service: 'http://a.b'}]", r"\[0\] needs a service"),
        (f"[{ENTRY}, {ENTRY}]", "exactly one gateway without a labelSelector, not 2"),
        (f"[{with_selector('a', '{}')}]", "exactly one gateway without a labelSelector, not 0"),
        (f"[{with_selector('a', '{matchLabel: {a: b}}')}]", "unknown field matchLabel"),
        (f"[{with_selector('a', '{matchExpressions: [{key: a, operator: In}]}')}]", "need values"),
    ],
)
def test_an_invalid_list_names_the_key_and_the_problem(text, message):
    with pytest.raises(ConfigError, match=f"^config-istio: local-gateways.*{message}"):
        select({"local-gateways": text})


def test_the_formats_cannot_be_mixed():
    with pytest.raises(ConfigError, match=r"gateway\.a cannot be combined with local-gateways"):
        select({"local-gateways": "[]", "gateway.a": "a.edge.svc"})

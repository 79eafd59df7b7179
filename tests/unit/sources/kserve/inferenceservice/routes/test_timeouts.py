"""Route timeouts are values that the API server accepts."""

import re

import pytest

from ingressctl.api.formats.go import durations
from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from ingressctl.providers.envoy import snapshot
from ingressctl.providers.envoy.routing import table_reader
from tests import phases
from tests.unit.plan.checks.objects import config, service, standard
from tests.unit.sources.kserve.inferenceservice import builders

SOURCES = {("serving.kserve.io", "InferenceService"): phases.reconcile_routes}
GATEWAY_API = re.compile(r"^([0-9]{1,5}(h|m|s|ms)){1,4}$")
"""What the CRD of HTTPRoutes takes for a duration."""


def limit(seconds: int, compat: str) -> str:
    objects = (config(enableGatewayApi=True), service(), standard(predictor={"timeout": seconds}))
    settings = Settings(compat=Compat.parse(compat))
    done = engine.run(Snapshot.of(objects), settings, now=builders.NOW, sources=SOURCES)
    if failures := [step.output.failure for step in done.steps if step.output.failure]:
        return failures[0]
    (route, *_) = done.snapshot.list(("gateway.networking.k8s.io", "HTTPRoute"))
    return str(route["spec"]["rules"][0]["timeouts"]["request"])


@pytest.mark.parametrize(
    ("seconds", "written"),
    [
        (0, "0s"),
        (60, "60s"),
        (99_999, "99999s"),
        (100_000, "27h46m40s"),
        (108_000, "30h"),
        (359_999_999, "99999h59m59s"),
        (360_000_000, "99999h59m59s"),
        (2**63 - 1, "99999h59m59s"),
    ],
)
def test_any_number_of_seconds_can_be_written(seconds: int, written: str) -> None:
    assert durations.format_seconds(seconds) == written
    assert GATEWAY_API.match(written)
    if seconds < 360_000_000:
        assert (durations.parse_seconds(written) or 0) == seconds


def test_a_long_limit_is_one_that_an_api_server_takes() -> None:
    assert limit(300, "better") == "300s"
    assert limit(100_000, "better") == "27h46m40s"
    assert "invalid duration '100000s'" in limit(100_000, "kserve")


def test_a_negative_limit_that_is_stored_is_none() -> None:
    """KServe copies the negative value, and the API server rejects the whole route."""
    assert limit(-1, "better") == "0s"
    assert "invalid duration '-1s'" in limit(-1, "kserve")


@pytest.mark.parametrize(
    ("predictor", "ingress", "expected"),
    [
        ({}, {}, ("0s", "60s")),
        ({"timeout": 60}, {}, ("60s", "")),
        ({}, {"disableHTTPRouteTimeout": True}, ("0s", "")),
    ],
)
def test_the_default_on_envoy_limits_only_the_start_of_the_response(predictor, ingress, expected):
    objects = (config(enableGatewayApi=True, **ingress), service(), standard(predictor=predictor))
    done = engine.run(
        Snapshot.of(objects), Settings(provider="envoy"), now=builders.NOW, sources=SOURCES
    )
    routes = [route for step in done.steps for route in step.outcome.routes]
    table = table_reader.read_resources(snapshot.build_resources(routes))
    rules = [rule for host in table.hosts for rule in host.rules]
    assert {(rule.timeout, rule.start_timeout) for rule in rules} == {expected}

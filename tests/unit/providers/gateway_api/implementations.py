"""Simulate a service under the GatewayClass of a given implementation."""

from ingressctl.core import findings
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.checks import runner
from ingressctl.plan.simulate import engine
from ingressctl.plan.traffic.checks import url_traces
from tests.unit.plan.checks import objects
from tests.unit.providers.gateway_api.public_gateway import gateway
from tests.unit.sources.kserve.inferencegraph.builders import BOTH, NOW, config

STANDARD = gateway(("HTTP", 80, {"name": "http"}), ("HTTPS", 443, {"name": "https"}))


def build_class(controller, *features):
    status = {"supportedFeatures": [{"name": name} for name in features]}
    spec = {"controllerName": controller}
    return objects.obj(
        HTTP_ROUTE[0] + "/v1", "GatewayClass", "vendor", "", spec=spec, status=status
    )


def build_explainer():
    return {"containers": [{"name": "kserve-container", "image": "explainer"}]}


def simulate(*stored, **ingress):
    """Return the HTTPRoutes and the messages of the findings, by code."""
    domain = objects.config_map("config-domain", {"example.com": ""})
    world = Snapshot.of([*stored, domain, config(**objects.INGRESS | ingress)])
    settings = Settings(provider="gateway_api", assume="ready", write=BOTH)
    result = engine.run(world, settings, now=NOW)
    reported = {}
    found = runner.collect_findings(result, base=world, settings=settings)
    for item in (*found, *url_traces.find_failures(result, settings, found)):
        text = f"{findings.format_message(item)}; {findings.format_help(item)}"
        reported[item.code] = f"{reported.get(item.code, '')}{text}\n"
    return result.snapshot.list(HTTP_ROUTE), reported

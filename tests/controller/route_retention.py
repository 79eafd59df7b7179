"""Conditions that keep a controller from writing routes, and the routes that remain."""

from dataclasses import replace
from pathlib import Path
from typing import Any

from ingressctl.api.refs import ref_of
from ingressctl.cluster.controller.manager_config import ManagerConfig
from ingressctl.providers.template import provider as templates
from ingressctl.proxy.xds.fleet import EnvoyFleet, FleetOptions
from tests.apiserver import builders
from tests.apiserver.replica import build_config
from tests.controller.steps import FROZEN

TRAEFIK = Path(__file__).parents[2] / "templates" / "providers" / "traefik"
UNSERVED = {"containers": None, "model": {"modelFormat": {"name": "unknown"}}}
HINDRANCES: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
    "no runtime": ({}, UNSERVED),
    "wrong type": ({}, {"containers": [{"name": "kserve-container", "env": "x"}]}),
    "not to be updated": ({FROZEN: "true"}, {}),
}


def traefik(fault: str = "") -> ManagerConfig:
    files = tuple((file.name, fault + file.read_text()) for file in sorted(TRAEFIK.glob("*.j2")))
    definition = (TRAEFIK / "provider.yaml").read_text()
    provider = templates.load(
        templates.TemplateSet(folder=str(TRAEFIK), definition=definition, files=files)
    )
    settings = replace(build_config().settings, provider="traefik")
    return replace(build_config(settings=settings), providers={"traefik": provider})


def proxies() -> EnvoyFleet:
    return EnvoyFleet(FleetOptions("127.0.0.1:0", 8080, settle=0, reconnect_grace=0))


def public(served: EnvoyFleet) -> set[str]:
    routes = served._resources.get_routes(ref_of(builders.service("iris")))
    return {host.name for route in routes for host in route.hosts() if host.reach == "public"}

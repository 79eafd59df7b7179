"""The precedence among a service's own spec and its baseRefs."""

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.sources.kserve.llm_service import merging
from tests import llm_manifests as m


def select_gateway(name):
    return {"gateway": {"refs": [{"name": name}]}}


def merge_gateways(router):
    configs = [m.llm_config(name, router=select_gateway(name)) for name in ("first", "second")]
    service = m.llm_service(router=router, baseRefs=[{"name": "first"}, {"name": "second"}])
    reader = Reader(Snapshot.of([service, *configs]), Settings(), providers={})
    return [ref["name"] for ref in merging.merge(service, reader).router["gateway"]["refs"]]


def test_a_later_base_overrides_an_earlier_one():
    assert merge_gateways({}) == ["second"]


def test_the_own_spec_overrides_every_base():
    assert merge_gateways(select_gateway("own")) == ["own"]

"""The stored format of xDS routes."""

import base64
import os
import zlib

import pytest

from ingressctl.api.refs import owner_of
from ingressctl.core.model import (
    External,
    GatewayRef,
    Host,
    HostGroup,
    RewriteHost,
    Route,
    Rule,
    Service,
    WeightedBackend,
)
from ingressctl.core.status import route_record
from tests.apiserver import builders

IRIS = builders.service("iris", uid="uid-1")
RELEASED = b"""[{
  "ref": ["serving.kserve.io", "InferenceService", "team-a", "iris"],
  "owner": [["serving.kserve.io", "InferenceService", "team-a", "iris"], "uid-1", "v1", ""],
  "groups": [{
    "hosts": [{"name": "iris.example.com"}],
    "entries": [{"kind": "gateway"}],
    "rules": [{
      "name": "predict",
      "filters": [{"type": "RewriteHost", "host": "inner"}],
      "splits": [
        {"target": {"type": "Service", "namespace": "team-a", "name": "model"}, "port": 80},
        {"target": {"type": "External", "host": "next.test"}, "port": 81}
      ]
    }]
  }]
}]"""


def build_routes(namespace="team-a", host="iris.example.com"):
    splits = (
        WeightedBackend(Service(namespace, "model"), 80),
        WeightedBackend(External("next.test"), 81),
    )
    rule = Rule("predict", splits, filters=(RewriteHost("inner"),))
    owner = owner_of(IRIS)
    return (
        Route(owner.ref, owner, (HostGroup((Host(host),), (GatewayRef("gateway"),), (rule,)),)),
    )


def pack(data):
    return base64.b64encode(zlib.compress(data)).decode()


def with_record(text, obj=IRIS):
    return {**obj, "status": route_record.with_text({}, text)}


def test_stored_format_stays_readable():
    assert route_record.read(with_record(pack(RELEASED))) == build_routes()


def test_unchanged_routes_need_no_update():
    stored = with_record(route_record.build_update(IRIS, build_routes()))
    assert route_record.read(stored) == build_routes()
    assert route_record.build_update(stored, build_routes()) is None
    assert route_record.build_update(IRIS, ()) is None
    assert route_record.read(with_record(route_record.build_update(stored, ()))) == ()


@pytest.mark.parametrize(
    "text",
    ["?", "é", pack(b"{}"), pack(b"[" * 100_000), pack(b"[" + b" " * (8 << 20) + b"]")],
    ids=["not base64", "not ascii", "wrong type", "nested", "too large"],
)
def test_malformed_record_is_ignored(text):
    assert route_record.read(with_record(text)) is None


def test_record_of_another_object_or_namespace_is_ignored():
    text = route_record.build_update(IRIS, build_routes())
    assert route_record.read(with_record(text, builders.service("iris", uid="uid-2"))) is None
    assert route_record.read(with_record(text, builders.service("rose", uid="uid-1"))) is None
    foreign = route_record.build_update(IRIS, build_routes("team-b"))
    assert route_record.read(with_record(foreign)) is None


def test_routes_past_the_limit_replace_the_record():
    stored = with_record(route_record.build_update(IRIS, build_routes()))
    routes = build_routes(host=os.urandom(route_record.MAX_STORED_BYTES).hex())
    stored = with_record(route_record.build_update(stored, routes))
    assert route_record.read(stored) is None
    assert route_record.build_update(stored, routes) is None


def test_only_rules_may_wait_to_be_recorded():
    recorded = with_record(route_record.build_update(IRIS, build_routes()))
    assert route_record.differs_only_in_rules(recorded, build_routes(namespace="other"))
    assert not route_record.differs_only_in_rules(recorded, build_routes(host="new.example.com"))
    assert not route_record.differs_only_in_rules(recorded, ())
    assert not route_record.differs_only_in_rules(IRIS, build_routes())

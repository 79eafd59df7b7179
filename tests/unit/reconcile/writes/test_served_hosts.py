"""The hosts at which an object may have been served: those that it reports or claims."""

from typing import Any

import pytest

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Claim, Claimant, Reader
from ingressctl.core.store.object_store import ObjectStore
from ingressctl.reconcile.writes import served_hosts

KIND = ("serving.kserve.io", "InferenceService")


def service(
    name: str, url: Any = None, *, claims: str = "", created: str = "1", **more: Any
) -> Raw:
    status = {"url": url, **more}
    meta = {"name": name, "namespace": "ns", "creationTimestamp": created, "claims": claims}
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": meta,
        "status": status,
    }


def claimed(obj: Raw, _: Reader) -> tuple[Claim, ...]:
    meta = obj["metadata"]
    hosts = meta["claims"].split()
    return tuple(Claim(ref_of(obj), host, True, meta["creationTimestamp"]) for host in hosts)


def hosts(obj: Raw, *others: Raw) -> set[str]:
    store = ObjectStore(Settings(), (Claimant(KIND, claimed),))
    store.apply_changes([(ref_of(item), item) for item in (obj, *others)])
    store.schedule_claims()
    while store.pending_claims:
        store.refresh_claims()
    return set(served_hosts.list_hosts(obj, store, "cluster.local"))


def test_all_urls_of_a_status_count_at_any_depth() -> None:
    components = {
        "predictor": {
            "restUrl": "http://rest.example.com:8080",
            "grpcUrl": "grpc.example.com",
            "storageUrl": "s3://bucket/model",
            "traffic": [{"tag": "prev", "url": "https://prev.example.com."}],
        }
    }
    conditions = [{"type": "Ready", "message": "http://no.example.com"}]
    obj = service("a", "http://A.Example.com/v1", components=components, conditions=conditions)
    assert hosts(obj) == {"a.example.com", "rest.example.com", "prev.example.com"}


def test_a_host_inside_the_cluster_has_short_forms() -> None:
    obj = service("a", address={"url": "http://a.ns.svc.cluster.local"})
    assert hosts(obj) == {"a.ns.svc.cluster.local", "a.ns.svc", "a.ns"}


def test_claims_count_only_for_services_with_a_url() -> None:
    assert hosts(service("a", "http://a.b", claims="a.b a.c")) == {"a.b", "a.c"}
    assert hosts(service("a", claims="a.b a.c")) == set()


def test_host_claimed_by_another_service_is_excluded() -> None:
    other = service("b", claims="a.b c.d", created="0")
    assert hosts(service("a", "http://a.b", claims="a.b c.d x.y"), other) == {"x.y"}
    later = service("b", claims="a.b", created="2")
    assert hosts(service("a", "http://a.b", claims="a.b"), later) == {"a.b"}
    assert hosts(service("a", "http://a.b"), later) == set()


@pytest.mark.parametrize("status", [None, {}, {"url": 7}, {"url": "http://[x"}, {"url": "/path"}])
def test_status_without_a_valid_url_yields_no_hosts(status: object) -> None:
    assert hosts({**service("a", claims="a.b"), "status": status}) == set()

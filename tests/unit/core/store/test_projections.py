"""A read through a projection depends only on the projection's results."""

import pytest

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import SERVICE
from ingressctl.core.projections import Bound
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.core.store.object_store import ObjectStore

REF = Ref(*SERVICE, "ns", "a")


def build(labels=None, **spec):
    metadata = {"name": "a", "namespace": "ns", "labels": labels or {}}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}


def read_field(obj, name):
    return obj["spec"].get(name)


def list_requeued(old, new, **reads):
    store = ObjectStore(Settings())
    store.apply_changes([(REF, old)])
    for name, read in reads.items():
        reader = Reader(store, Settings(), providers={})
        read(reader)
        store.record_lookups(name, reader.lookups)
    return store.apply_changes([(REF, new)])


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (build(port=1), build(port=1, type="NodePort"), set()),
        (build(port=1), build(port=2), {"one", "all"}),
        (build(port=1), None, {"one", "all"}),
        (None, build(port=1), {"one", "all"}),
        (None, build(type="NodePort"), set()),
    ],
)
def test_a_change_requeues_only_the_readers_whose_result_differs(old, new, expected):
    port = Bound(read_field, "port")
    requeued = list_requeued(
        old,
        new,
        one=lambda reader: reader.project(REF, port),
        all=lambda reader: reader.project_all(SERVICE, None, port),
        whole=lambda reader: reader.get(REF),
    )
    assert requeued == {"whole", *expected}


def test_an_object_that_leaves_a_label_selector_requeues_although_its_projection_stays():
    def read(reader):
        return reader.project_all(SERVICE, "ns", Bound(read_field, "port"), {"app": "x"})

    assert list_requeued(build({"app": "x"}, port=1), build(port=1), read=read) == {"read"}


def test_a_projection_that_fails_requeues_its_reader():
    def read(reader):
        return reader.project(REF, Bound(read_field, "port"))

    assert list_requeued(build(port=1), {**build(), "spec": None}, read=read) == {"read"}

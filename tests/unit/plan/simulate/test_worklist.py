"""Which changes make a simulation with Knative Serving reconcile an object again."""

from types import SimpleNamespace

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core.lookups import ClaimsLookup, ObjectLookup
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import worklist

READER = {
    "apiVersion": "serving.knative.dev/v1",
    "kind": "Route",
    "metadata": {"name": "a", "namespace": "ml"},
}
READ = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "b", "namespace": "ml"}}


def is_requeued(lookup, edit, moved_hosts=()):
    """Reconcile an object that makes one lookup, and then edit the Service in another pass."""
    before = Snapshot.of([READER, READ])
    after = before.overlay([READ | edit])
    work = worklist.Worklist([ref_of(READER).group_kind], before, None, limit=5)
    assert work.take(before) == [READER]
    work.record_pass({ref_of(READER): SimpleNamespace(lookups=[lookup])}, set(), before, set)
    changed = {ref_of(READ)} | worklist.list_edited_manifests([ref_of(READ)], before, after)
    work.record_pass({}, changed, after, lambda: set(moved_hosts))
    return work.take(after) == [READER]


@pytest.mark.parametrize(
    ("what", "field", "expected"),
    [("get", "status", True), ("manifest", "spec", True), ("manifest", "status", False)],
)
def test_a_status_update_does_not_affect_the_reader_of_a_manifest(what, field, expected):
    assert is_requeued(ObjectLookup(what, ref_of(READ), True), {field: {"a": 1}}) == expected


@pytest.mark.parametrize(("moved", "expected"), [("a.test", True), ("b.test", False)])
def test_only_a_claim_on_the_same_host_affects_a_reader(moved, expected):
    assert is_requeued(ClaimsLookup("a.test"), {}, [moved]) == expected

"""A ReferenceGrant that the user may not read is unknown, and not missing."""

import pytest

from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.kinds import HTTP_ROUTE, REFERENCE_GRANT, SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.providers.gateway_api import backends
from tests.kingress.builders import service


@pytest.mark.parametrize(
    ("listed", "is_denied"), [({SERVICE, REFERENCE_GRANT}, True), ({SERVICE}, False), ((), True)]
)
def test_a_grant_is_missing_only_if_it_would_have_been_read(listed, is_denied):
    hop = service("hop", "ingressctl")
    reader = Reader(Snapshot.of([hop]), Settings(listed=frozenset(listed)), providers={})
    assert backends.is_denied(Ref(*HTTP_ROUTE, "team-a", "m"), ref_of(hop), reader) == is_denied

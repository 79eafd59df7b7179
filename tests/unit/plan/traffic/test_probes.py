"""The requests that are shown to a reader are those that a client would send."""

import pytest

from ingressctl.core.model import Match, PathMatch
from ingressctl.core.table import TableMatch
from ingressctl.plan.traffic import probes

MATCHES = tuple(
    TableMatch(Match(PathMatch("prefix", path)), "element")
    for path in ("/a/v1/chat", "/a", "/brother")
)


def test_the_paths_that_rules_name_come_first():
    paths = [request.path for request in probes.list_probes(MATCHES)]
    assert set(paths[:4]) == {"/", "/a/v1/chat", "/a", "/brother"}
    assert "/a/v1/chatother" in paths


@pytest.mark.parametrize(
    ("path", "shown"), [("/a/other", "/a/*"), ("/other", "/*"), ("/brother", "/brother")]
)
def test_an_invented_path_is_shown_as_a_prefix(path, shown):
    assert probes.format_path(path, MATCHES) == shown

"""No format of `preview` looks like approval while some changes were not checked."""

import pytest

from ingressctl.api.refs import Ref
from ingressctl.cli import unchecked
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from tests import tiers
from tests.cli.traffic_reports import preview, service

FORMATS = ("human", "diff", "summary", "traffic", "github", "html")
CODES = (codes.UNKNOWN_OBJECTS_CHANGED, codes.TRAFFIC_CHANGES_UNKNOWN)


@pytest.fixture(params=CODES)
def code(request, monkeypatch):
    finding = Finding.of(request.param, Ref("example.org", "Widget", "ns", "a"))
    monkeypatch.setattr(unchecked, "find", lambda *_: (finding,))
    return request.param


@pytest.mark.parametrize("output", tiers.sample(FORMATS, 3))
def test_every_format_warns(tmp_path, code, output):
    for after in (service(), service(minReplicas=2), service(canary=10)):
        out = preview(tmp_path, [service()], [after], "-o", output, "-q").out.lower()
        assert "some changes were not checked" in out
        assert "no traffic changes" not in out
        assert "no changes" not in out


def test_a_suppressed_finding_leaves_no_warning(tmp_path, code):
    out = preview(tmp_path, [service()], [service()], "-o", "traffic", "--ignore", code).out
    assert out.startswith("No traffic changes.")
    assert "not checked" not in out

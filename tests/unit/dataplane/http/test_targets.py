"""Targets of URLs: admission and the router agree on which of them can be called."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ingressctl.api.admission.graphs import steps
from ingressctl.api.formats.network import urls
from ingressctl.dataplane.http.client import targets

PIECES = st.sampled_from(
    [
        "http://",
        "a",
        "..",
        ".",
        "ü" * 63,
        "x" * 64,
        "\u3002",
        "\ud800",
        ":0",
        "%zz",
        "%41",
        ":80",
        "/ü",
        "[::1",
        "@",
    ]
)


@given(st.lists(PIECES, max_size=6).map("".join).map("http://".__add__))
def test_url_parses_if_and_only_if_admission_accepts_it(url: str) -> None:
    if steps.find_url_error(url):
        with pytest.raises(targets.InvalidTargetError, match="its URL cannot be called: it"):
            targets.parse_target(url)
    else:
        assert targets.parse_target(url).authority.isascii()


@pytest.mark.parametrize(
    ("url", "host", "port", "authority"),
    [
        ("http://Iris.team-a/x", "iris.team-a", 80, b"Iris.team-a"),
        ("https://user@h:8443", "h", 8443, b"h:8443"),
        ("http://[::1]:8080/", "::1", 8080, b"[::1]:8080"),
        ("http://user@bücher.example:8080/", "xn--bcher-kva.example", 8080, None),
        (f"http://{'ü' * 50}:8080/", f"xn--tda{'a' * 49}", 8080, None),
    ],
)
def test_host_is_normalized_for_dns(
    url: str, host: str, port: int, authority: bytes | None
) -> None:
    target = targets.parse_target(url)
    assert (target.host, target.port) == (host, port)
    assert target.authority == (authority or f"{host}:{port}".encode())


@pytest.mark.parametrize(
    "url",
    [
        "ftp://ann:secret@h/",
        "http://ann:secret@h:80:90/",
        "http://ann:secret/x@h/",
        "http://ann:%secret@h/",
        "http://ann:secret@/",
        "http://ann:[secret@h/",
    ],
)
def test_url_errors_redact_credentials(url: str) -> None:
    (refused,) = steps.validate_url(url, "spec.x", "step 0")
    assert "ecre" not in refused.message
    assert "***@" in refused.message
    with pytest.raises(targets.InvalidTargetError) as fault:
        targets.parse_target(url)
    assert "secr" not in str(fault.value)


def test_a_url_is_shown_without_its_login() -> None:
    assert urls.redact("http://ann:secret@h/v1/x@2?y=@") == "http://***@h/v1/x@2?y=@"
    assert urls.redact("http://h/v1/x@2") == "http://h/v1/x@2"


def test_invalid_redirect_location_is_rejected() -> None:
    assert targets.resolve_redirect("http://a/x", "/y") == "http://a/y"
    with pytest.raises(targets.InvalidTargetError, match="is not a URL"):
        targets.parse_target(targets.resolve_redirect("http://a/x", "http://[::1"))

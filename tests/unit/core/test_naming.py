"""Rendering domain and path templates, and recognizing in-cluster names."""

import pytest

from ingressctl.core import naming

DOMAIN = "corp.lan"


def render_host(template, **changes):
    values = {"name": "iris", "namespace": "demo", "domain": "example.com"}
    metadata = {"labels": {"team": "fraud"}, "annotations": {"zone": "eu"}}
    return naming.render_host(template, **values | metadata | {"name_missing_keys": True} | changes)


@pytest.mark.parametrize(
    ("part", "text"),
    [("x", "x"), ("{{ .Labels.team }}", "fraud"), ("{{ .Annotations.zone }}", "eu")],
)
def test_every_field_is_rendered_with_and_without_metadata(part, text):
    template = "{{ .Name }}.{{ .Namespace }}." + part + ".{{ .IngressDomain }}"
    assert render_host(template) == f"iris.demo.{text}.example.com"
    other = render_host(template, name="wine", namespace="prod", domain="a.test")
    assert other == f"wine.prod.{text}.a.test"


@pytest.mark.parametrize(
    ("template", "changes", "message"),
    [
        ("{{ .Nope }}.a.test", {}, "error rendering the domain template"),
        ("{{ .Labels.a }}.{{ .Annotations.b }}.test", {}, r"\.Labels\.a, .*\.b, which iris lacks"),
        (
            "{{ .Labels.a }}.a.test",
            {"name_missing_keys": False},
            "<no value>.* from domainTemplate",
        ),
        ("a.{{ .IngressDomain }}", {"domain": "Not_Valid"}, "from ingressDomain 'Not_Valid'"),
        ("A_.{{ .IngressDomain }}", {"domain": "a.test."}, "from domainTemplate"),
        ("A_.a.test", {"domain": "Not_Valid"}, "from domainTemplate"),
    ],
)
def test_an_invalid_host_names_the_setting_at_fault(template, changes, message):
    with pytest.raises(naming.InvalidNameError, match=message):
        render_host(template, **changes)


@pytest.mark.parametrize(
    ("host", "is_long"),
    [
        ("a." + "b" * 63, False),
        ("a." + "b" * 64, True),
        ("a." * 126 + "b", False),
        ("a." * 127, True),
    ],
    ids=["label at the limit", "long label", "host at the limit", "long host"],
)
def test_only_a_long_host_gets_the_advice_to_shorten_it(host, is_long):
    assert naming.suggest_fix(naming.build_host_error(host, "")).startswith("shorten") == is_long


@pytest.mark.parametrize("ending", ["", "?a=b#c", "#c"])
def test_a_path_loses_its_query_and_fragment(ending):
    template = "/{{ .Namespace }}/{{ .Name }}" + ending
    assert naming.render_path(template, name="iris", namespace="demo") == "/demo/iris"


@pytest.mark.parametrize(
    ("template", "message"),
    [
        ("https://a.test/b", "a scheme or a host"),
        ("//a.test/b", "a scheme or a host"),
        ("models", "starts with /"),
        ("/a b", "invalid url"),
        ("/a\x7f", "invalid url"),
        ("/{{ .Nope }}", "error rendering"),
    ],
)
def test_an_invalid_path_is_rejected(template, message):
    with pytest.raises(naming.PathFault, match=message):
        naming.render_path(template, name="iris", namespace="demo")


@pytest.mark.parametrize(
    ("host", "is_service", "is_in_cluster"),
    [
        ("iris.demo.svc.corp.lan", True, True),
        ("iris.demo.svc.corp.lan.", True, True),
        ("iris.demo.svc", True, True),
        ("iris.demo.svc.cluster.local", True, False),
        ("iris.demo.corp.lan", False, False),
        ("iris.svc.example.com", False, False),
        ("iris.demosvc", False, False),
    ],
)
def test_in_cluster_names(host, is_service, is_in_cluster):
    assert naming.is_service_host(host) == is_service
    assert naming.is_in_cluster(host, DOMAIN) == is_in_cluster


def test_a_short_name_is_private_only_beside_its_full_form():
    private = [f"{name}.demo{end}" for name in "ab" for end in ("", ".svc", f".svc.{DOMAIN}")]
    public = {"c.demo", f"a.{DOMAIN}", "a.demo.svc.cluster.local"}
    assert naming.select_public([*private, *public], DOMAIN) == public
    assert naming.with_short_forms("a.example.com", DOMAIN) == ("a.example.com",)

"""Traefik and OpenShift routes that users wrote are read, or are unknown by themselves."""

import json

import pytest
import yaml

from ingressctl.providers.template import expressions
from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.objects import build, edit
from tests.fuzz import object_mutations

WIKI = build("v1", "Service", "wiki", {"ports": [{"name": "main", "port": 8080}]})
OPENSHIFT = ("route.openshift.io/v1", "Route", "wiki")
TARGET = {"to": {"kind": "Service", "name": "wiki"}}


def traefik(match, name="wiki", **fields):
    rule = {"match": match, "services": [{"name": "wiki", "port": "main"}], **fields}
    return build("traefik.io/v1alpha1", "IngressRoute", name, {"routes": [rule]})


def call(command, *objects, against="none"):
    stdin = yaml.safe_dump_all([WIKI, *objects]).encode()
    return run(*command.split(), "-f", "-", "--against", against, stdin=stdin)


@pytest.mark.parametrize(
    ("route", "url", "expected"),
    [
        (traefik("Host(`a.test`) || Host(`b.test`)"), "b.test/", "wiki.lab.svc.cluster.local:8080"),
        (traefik('Host("a.test") && (Path("/x") || PathPrefix("/y"))'), "a.test/yes", ":8080"),
        (traefik("Host(`a.test`) && PathPrefix(`/y`)"), "a.test/no", "404"),
        (traefik("Host(`a.test`) && PathRegexp(`^/b|gif$`)"), "a.test/b.png", ":8080"),
        (traefik("Host(`a.test`) && ClientIP(`10.0.0.0/8`)"), "a.test/", "matcher ClientIP"),
        (traefik("Host(`a.test`) && !Path(`/x`)"), "a.test/", "unknown: "),
        (traefik("Host(`a.test`)", middlewares=[{"name": "sso"}]), "a.test/", "middleware sso"),
        (traefik("Host(`a.test`"), "a.test/", "IC3327"),
        (build(*OPENSHIFT, {**TARGET, "host": "a.test"}), "a.test/", "wiki.lab"),
        (
            build(*OPENSHIFT, {**TARGET, "host": "x.a.test", "wildcardPolicy": "Subdomain"}),
            "y.a.test/",
            "wiki.lab",
        ),
        (
            {**build(*OPENSHIFT, TARGET), "status": {"ingress": [{"host": "wiki.apps.test"}]}},
            "wiki.apps.test/",
            "wiki.lab",
        ),
    ],
)
def test_explain(route, url, expected):
    assert expected in call(f"explain http://{url}", route).out


def test_an_unreadable_route_is_unknown_by_itself():
    objects = (traefik("Host(`a.test`)"), traefik(7, "broken"))
    rows = call("get routes -A", *objects).out
    assert "a.test" in rows
    assert rows.count("<unknown>  ") >= 3
    done = call("check --fail-on warning", *objects)
    assert done.code == 0
    assert "info [IC3327] (IngressRoute lab/broken" in done.out


@pytest.mark.parametrize(
    ("before", "after", "codes"),
    [
        ([traefik(7)], [traefik(7)], set()),
        ([traefik("Host(`a.test`)")], [traefik(7)], {"IC3503"}),
        ([], [traefik("Host(`a.test`) && ClientIP(`10.0.0.0/8`)")], {"IC3503"}),
        ([traefik(7)], [traefik(7), traefik("Host(`a.test`)", "new")], {"IC3502"}),
        ([], [build(*OPENSHIFT, TARGET)], {"IC3502"}),
    ],
)
def test_only_a_changed_unknown_route_is_a_warning(before, after, codes, tmp_path):
    (tmp_path / "all.yaml").write_text(yaml.safe_dump_all([WIKI, *before]))
    found = json.loads(call("check -o json", *after, against=tmp_path).out)["introduced"]
    assert {item["code"] for item in found if item["level"] != "info"} == codes


def test_negation_is_moved_to_the_matchers():
    found = expressions.list_alternatives("A() && !(B(`) || x`) && !C())")
    assert [
        [(element["name"], element["args"], element["negated"]) for element in item]
        for item in found
    ] == [
        [("A", [], False), ("B", [") || x"], True)],
        [("A", [], False), ("C", [], False)],
    ]


@pytest.mark.parametrize(
    "text",
    ["", "A() B()", "(A()", "(" * 99, "A() ||" * 9999, " && ".join(["(A() || B())"] * 40)],
    ids=len,
)
def test_a_malformed_or_huge_expression_is_refused(text):
    with pytest.raises(ValueError, match="the expression"):
        expressions.list_alternatives(text)


@pytest.mark.parametrize("junk", tiers.sample([None, 7, "x", ["x"], {"a": 1}]), ids=repr)
@pytest.mark.parametrize(
    "route",
    [
        traefik("Host(`a.test`)", middlewares=[{"name": "a"}], priority=1),
        build(*OPENSHIFT, {**TARGET, "host": "a.test", "port": {"targetPort": 1}, "tls": {}}),
    ],
    ids=lambda route: route["kind"],
)
def test_a_field_of_the_wrong_type_stops_no_command(route, junk, tmp_path):
    paths = [path for path in object_mutations.paths(route) if path[0] == "spec" and path[1:]]
    broken = [
        edit(route, {path: junk, ("metadata", "name"): f"r{index}"})
        for index, path in enumerate(paths)
    ]
    (tmp_path / "all.yaml").write_text(yaml.safe_dump(route))
    for command in ("check", "preview", "get routes -A", "explain http://a.test/"):
        done = call(command, *broken, against=tmp_path)
        assert done.code in (0, 1), done.err

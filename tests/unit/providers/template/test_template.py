"""The bundled template providers express each route, or report what they cannot."""

import pytest

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.cli import templates
from ingressctl.core import findings
from ingressctl.core.model import Host, HostGroup, Match, PathMatch, Route
from ingressctl.core.provider_support import losses
from ingressctl.core.table import Hop, NoRoute, Request
from ingressctl.providers.template import provider as template
from ingressctl.providers.template.definition import ProviderDefinitionError, TemplateSet
from ingressctl.providers.template.provider import TemplateProvider
from tests.unit.providers import routes

SHIPPED = {given.folder: template.load(given) for given in templates.read_bundled()}
MINIMAL = "name: mine\nkinds: [{group: x.io, kind: Thing}]\n"


def messages(provider: TemplateProvider, route: Route) -> list[str]:
    emission = provider.emit((route,), reads=routes.reads())
    return [findings.format_message(finding) for finding in emission.findings]


def answer(provider: TemplateProvider, host: str, path: str) -> Hop | NoRoute:
    reads = routes.reads(routes.service("iris-predictor"), routes.service("iris-v2-predictor"))
    emission = provider.emit((routes.ROUTE,), reads=reads)
    return provider.read(emission.objects, reads=reads).match(Request("POST", host, path))


def backends(hop: Hop | NoRoute) -> dict[str, int | None]:
    assert isinstance(hop, Hop)
    return {f"{part.target.name}:{part.port}": part.weight for part in hop.rule.splits}  # type: ignore[union-attr]


def admit(observed: int | None = None) -> tuple[Raw, ...]:
    objects = SHIPPED["openshift"].emit((routes.ROUTE,), reads=routes.reads()).objects
    condition = {"type": "Admitted", "status": "True", "observedGeneration": observed}
    for obj in objects:
        obj["metadata"]["generation"] = 2
        obj["status"] = {"ingress": [{"conditions": [condition]}]}
    return objects


def test_an_openshift_route_selects_a_port_that_the_canary_has_too() -> None:
    """The router drops the endpoints whose port has neither that name nor that number."""
    services = [
        routes.service(name) | {"spec": {"ports": [{"name": name, "port": 80, "targetPort": 8080}]}}
        for name in ("iris-predictor", "iris-v2-predictor")
    ]
    output = SHIPPED["openshift"].emit((routes.ROUTE,), reads=routes.reads(*services))
    splits = [obj["spec"] for obj in output.objects if "alternateBackends" in obj["spec"]]
    assert {spec["port"]["targetPort"] for spec in splits} == {8080}
    assert not any(map(losses.has_lost_split, output.findings))


@pytest.mark.parametrize(("targets", "count"), [((8080, 9000), 1), ((8080,), 0), ((), 0)])
def test_openshift_reports_a_canary_that_is_known_to_use_another_port(targets, count) -> None:
    names = ("iris-predictor", "iris-v2-predictor")
    services = (
        routes.service(name, target=port) for name, port in zip(names, targets, strict=False)
    )
    output = SHIPPED["openshift"].emit((routes.ROUTE,), reads=routes.reads(*services))
    lost = map(findings.format_message, filter(losses.has_lost_split, output.findings))
    message = (
        "provider openshift cannot express a split between different ports, "
        "so port 80 of iris-v2-predictor gets no traffic"
    )
    assert list(lost) == count * [message]


@pytest.mark.parametrize(("observed", "ready"), [(1, None), (2, True), (None, True)])
def test_a_condition_for_an_earlier_generation_does_not_count(observed, ready) -> None:
    provider = SHIPPED["openshift"]
    assert provider.readiness(routes.ROUTE, reads=routes.reads(*admit(observed))).ready is ready


@pytest.mark.parametrize(("count", "missing"), [(0, "iris"), (2, "iris--path")])
def test_a_route_is_not_ready_while_an_object_is_missing(count, missing) -> None:
    provider, reads = SHIPPED["openshift"], routes.reads(*admit()[:count])
    verdict = provider.readiness(routes.ROUTE, reads=reads)
    assert (verdict.ready, verdict.reason) == (None, "RouteNotCreated")
    assert f"team-a/{missing} is not created" in verdict.message
    assert provider.readiness(routes.ROUTE, reads=reads.assuming_ready()).ready


@pytest.mark.parametrize(
    ("timeout", "written"),
    [("60s", "60s"), ("1m30s", "90000ms"), ("2.5s", "2500ms"), ("0s", "24d"), ("999h1s", "24d")],
)
def test_an_openshift_timeout_has_one_unit(timeout, written) -> None:
    group = replace(routes.ROUTE.groups[1], rules=(replace(routes.BELOW, timeout=timeout),))
    route = routes.ROUTE.with_groups((group,))
    [obj] = SHIPPED["openshift"].emit((route,), reads=routes.reads()).objects
    assert obj["metadata"]["annotations"]["haproxy.router.openshift.io/timeout"] == written


@pytest.mark.parametrize("name", SHIPPED)
def test_canary_weights_survive(name: str) -> None:
    hop = answer(SHIPPED[name], "iris-team-a.example.com", "/v1/models/iris:predict")
    assert backends(hop) == {"iris-predictor:80": 80, "iris-v2-predictor:80": 20}
    assert isinstance(hop, Hop)
    assert hop.headers["kserve-isvc-name"] == "iris"


@pytest.mark.parametrize("name", SHIPPED)
@pytest.mark.parametrize(
    ("path", "seen"),
    [
        ("/serving/team-a/iris/v1/models/iris:predict?a=b", "/v1/models/iris:predict?a=b"),
        ("/serving/team-a/iris", "/"),
        ("/serving/team-a/iris/", "/"),
    ],
)
def test_path_prefix_is_cut_off(name: str, path: str, seen: str) -> None:
    hop = answer(SHIPPED[name], "example.com", path)
    assert isinstance(hop, Hop)
    assert hop.path == seen


@pytest.mark.parametrize("name", SHIPPED)
@pytest.mark.parametrize("path", ["/serving/team-a/iris-2", "/serving/team-a/irisx/y", "/login"])
def test_neighbours_of_a_path_are_left_alone(name: str, path: str) -> None:
    assert isinstance(answer(SHIPPED[name], "example.com", path), NoRoute)


def test_traefik_routes_explain_by_expression() -> None:
    hop = answer(SHIPPED["traefik"], "iris.other.org", "/v1/models/m:explain")
    assert backends(hop) == {"iris-explainer:80": None}


def test_openshift_reports_unsupported_regex_matches() -> None:
    """Widening the match to a prefix would misroute predictions."""
    (message,) = messages(SHIPPED["openshift"], routes.ROUTE)
    assert message == (
        "provider openshift cannot express routing by the regex path "
        f"{routes.EXPLAIN.matches[0].path.value}, "
        "so the requests that need it are not routed to iris-explainer"
    )


def test_openshift_reports_unsupported_exact_paths() -> None:
    """OpenShift matches prefixes, so an exact path would capture other requests too."""
    exact = (Match(PathMatch("exact", "/v1/models/iris:explain")),)
    rule = replace(routes.EXPLAIN, matches=exact)
    group = replace(routes.ROUTE.groups[0], rules=(rule, routes.PREDICT))
    route = routes.ROUTE.with_groups((group,))
    (message,) = messages(SHIPPED["openshift"], route)
    assert message == (
        "provider openshift cannot express routing by the exact path /v1/models/iris:explain, "
        "so the requests that need it are not routed to iris-explainer"
    )


@pytest.mark.parametrize("name", SHIPPED)
def test_a_second_object_is_not_called_like_the_route_of_a_component(name: str) -> None:
    """The route `iris` has a rule `transformer`, and there is a route `iris-transformer`."""
    first = replace(routes.BELOW, name="first")
    second = replace(routes.PREDICT, name="transformer")
    group = replace(routes.ROUTE.groups[0], rules=(first, second))
    top = routes.ROUTE.with_groups((group,))
    other = replace(top, ref=replace_name("iris-transformer"))
    emission = SHIPPED[name].emit((top, other), reads=routes.reads())
    errors = [item for item in emission.findings if findings.get_level(item) == "error"]
    assert errors == []
    assert emission.objects


def test_openshift_names_the_port_of_the_pods() -> None:
    reads = routes.reads(routes.service("iris-predictor", target=9000))
    emission = SHIPPED["openshift"].emit((routes.ROUTE,), reads=reads)
    ports = {obj["spec"]["port"]["targetPort"] for obj in emission.objects}
    assert ports == {9000}


def test_traefik_reports_unsupported_timeouts() -> None:
    assert "provider traefik cannot express the timeout 30s" in messages(
        SHIPPED["traefik"], routes.ROUTE
    )


@pytest.mark.parametrize("name", SHIPPED)
def test_a_private_host_makes_no_object_of_a_public_gateway(name: str) -> None:
    local = replace(routes.GATEWAY[0], reach="local")
    host = Host("iris.team-a.svc.cluster.local", reach="local")
    private = routes.ROUTE.with_groups((HostGroup((host,), (local,), (routes.PREDICT,)),))
    emission = SHIPPED[name].emit((private,), reads=routes.reads())
    assert emission.objects == ()
    assert "in-cluster host iris.team-a.svc.cluster.local" in messages(SHIPPED[name], private)[0]


@pytest.mark.parametrize("name", SHIPPED)
def test_a_long_name_is_cut_to_the_limit_and_stays_unique(name: str) -> None:
    ref = replace_name("m" * 80)
    emission = SHIPPED[name].emit((replace(routes.ROUTE, ref=ref),), reads=routes.reads())
    names = [obj["metadata"]["name"] for obj in emission.objects]
    assert all(len(made) <= 63 for made in names)
    kinds = [(obj["kind"], obj["metadata"]["name"]) for obj in emission.objects]
    assert len(set(kinds)) == len(kinds)


def replace_name(name: str) -> routes.Ref:
    return routes.REF._replace(name=name)


BROKEN = {
    "no yaml": ("a: [", (), r"invalid YAML"),
    "no mapping": ("- a", (), r"provider\.yaml"),
    "unknown field": (MINIMAL + "colour: red\n", (), r"colour"),
    "unknown capability": (MINIMAL + "capabilities: [magic]\n", (), r"capabilities are .*weights"),
    "no kinds": ("name: mine\nkinds: []\n", (), r"kinds"),
    "no read template": (MINIMAL, (("a.yaml.j2", ""),), r"read\.yaml\.j2 is missing"),
    "nothing to render": (MINIMAL, (("read.yaml.j2", ""),), r"no template beside"),
}


@pytest.mark.parametrize(("text", "files", "pattern"), BROKEN.values(), ids=BROKEN.keys())
def test_broken_definition_is_refused_when_loaded(
    text: str, files: tuple[tuple[str, str], ...], pattern: str
) -> None:
    with pytest.raises(ProviderDefinitionError, match=pattern):
        template.load(TemplateSet("mine", text, files))


THING = "apiVersion: x.io/v1\nkind: Thing\nmetadata: {name: a, namespace: team-a}\n"
WRONG = {
    "foreign kind": (THING.replace("Thing", "Secret"), "not among the kinds"),
    "other namespace": (THING.replace("team-a", "kube-system"), "must be in the namespace"),
    "impossible name": (THING.replace("name: a,", "name: A_b,"), "is not a valid name"),
    "twice": (f"{THING}---\n{THING}", "rendered twice"),
    "no object": ("- a\n", "not an object"),
    "no yaml": ("a: [\n", "not valid YAML"),
}


@pytest.mark.parametrize(("text", "part"), WRONG.values(), ids=WRONG.keys())
def test_a_wrong_object_is_one_error_and_nothing_is_emitted(text: str, part: str) -> None:
    given = TemplateSet("mine", MINIMAL, (("a.yaml.j2", text), ("read.yaml.j2", "")))
    emission = template.load(given).emit((routes.ROUTE,), reads=routes.reads())
    errors = [item for item in emission.findings if findings.get_level(item) == "error"]
    assert emission.objects == ()
    assert len(errors) == 1
    assert part in findings.format_message(errors[0])
    assert "mine/a.yaml.j2" in findings.format_message(errors[0])

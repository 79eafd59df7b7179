"""KIngresses on the command line."""

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.kingress import builders
from tests.kingress.builders import kingress, local_rule, rule, split
from tests.tls import Authority

CLASSES = ("istio", "gateway-api", "contour", "kourier")
URL = "http://web.team-a.example.com/"


@pytest.fixture
def write(tmp_path):
    def write_folder(name, *objects):
        (tmp_path / name).mkdir()
        (tmp_path / name / "objects.yaml").write_text(yaml.safe_dump_all(objects))
        return str(tmp_path / name)

    return write_folder


def build_split(percent, ingress_class="istio", **spec):
    splits = [split("web-1", 100 - percent), split("web-2", percent)]
    rules = local_rule(splits=splits), rule("web.team-a.example.com", splits=splits)
    return kingress("web", *rules, ingress_class=ingress_class, **spec)


def build_stale_service():
    """Return a Knative Service whose status disagrees with its KIngress."""
    traffic = [{"revisionName": "web-0", "percent": 100}]
    service = builders.build("serving.knative.dev/v1", "Service", "web", spec={"traffic": traffic})
    domains = {"example.com": ""}
    return service, builders.build(
        "v1", "ConfigMap", "config-domain", "knative-serving", data=domains
    )


@pytest.mark.parametrize("ingress_class", CLASSES)
def test_explain_follows_the_kingress_instead_of_the_service(write, ingress_class):
    folder = write("base", build_split(30, ingress_class), *build_stale_service())
    output = run("explain", URL, "--against", folder).out
    assert "30 %  web-2" in output
    assert "web-0" not in output
    local = run("explain", "http://web.team-a.svc.cluster.local/", "--against", folder).out
    assert "Reachable only inside the cluster" in local


@pytest.mark.parametrize("ingress_class", CLASSES)
def test_preview_reports_the_traffic_change(write, ingress_class):
    base = write("base", build_split(10, ingress_class), *build_stale_service())
    changed = write("new", build_split(50, ingress_class))
    output = run("preview", "-f", changed, "--against", base, "-o", "traffic").out
    assert "web-2.team-a:80 10% -> 50%" in output
    assert "K-Network-Hash" not in output


def test_preview_shows_copied_secrets_without_their_data(write):
    secret = Authority().issue_secret("team-a", "web-tls", "web.team-a.example.com")
    obj = build_split(10, tls=builders.tls("web.team-a.example.com"))
    base = write("base", secret, *builders.istio_gateways())
    output = run("preview", "-f", write("new", obj), "--against", base).out
    assert "created Secret istio-system/web-" in output
    assert "created Gateway team-a/web-" in output
    assert secret["data"]["tls.key"][:60] not in output


@pytest.mark.parametrize("output_format", ["yaml", "json"])
def test_render_leaves_out_copied_secrets(write, output_format):
    secret = Authority().issue_secret("team-a", "web-tls", "web.team-a.example.com")
    obj = build_split(10, tls=builders.tls("web.team-a.example.com"))
    result = run("render", "-f", write("input", obj, secret), "-o", output_format)
    assert {item["kind"] for item in yaml.safe_load(result.out)["items"]} == {
        "Gateway",
        "VirtualService",
    }
    assert "Secret istio-system/web-" in result.err


@pytest.mark.parametrize("ingress_class", CLASSES)
def test_check_accepts_tls_and_a_redirect_without_the_gateway(write, ingress_class):
    tls = builders.tls("web.team-a.example.com")
    obj = build_split(10, ingress_class, tls=tls, httpOption="Redirected")
    source = "-f", write("input", obj), "--against", "none"
    assert "0 errors" in run("check", *source).out
    assert "False" not in run("get", "routes", "-A", *source).out


@pytest.mark.parametrize(("compat", "warns"), [("better", False), ("kserve", True)])
def test_explain_warns_only_about_retries_that_can_repeat_a_request(write, compat, warns):
    folder = write("input", build_split(10, "contour", httpOption="Enabled"))
    result = run("explain", URL, "-f", folder, "--against", "none", "--compat", compat)
    assert ("IC3311" in result.out + result.err) == warns


@pytest.mark.parametrize("ingress_class", ["istio", "gateway-api"])
def test_explain_and_up_follow_the_second_hop_of_a_domain_mapping(write, ingress_class):
    gateway = "knative-local-gateway.istio-system.svc.cluster.local"
    alias = builders.service("web", type="ExternalName", externalName=gateway)
    mapped = rule("shop.test", splits=[split("web")], rewriteHost="web.team-a.svc.cluster.local")
    mapping = kingress("shop.test", mapped, ingress_class=ingress_class)
    backends = builders.service("web-1"), builders.service("web-2")
    folder = write("input", build_split(10, ingress_class), mapping, alias, *backends)
    trace = run("explain", "http://shop.test/", "-f", folder, "--against", "none").out
    assert "10 %  web-2" in trace
    resources = run("up", "-f", folder, "--dump").out
    assert "shop.test" in resources
    assert gateway not in resources


def test_check_reports_invalid_specs_misspelled_fields_and_unknown_classes(write):
    typo = kingress("typo", {"visiblity": "ClusterLocal", **rule("typo.example.com")})
    objects = kingress("empty", {"hosts": ["a.b"]}), typo, kingress("other", ingress_class="kourir")
    output = run("check", "-f", write("input", *objects), "--against", "none").out
    assert output.count("spec.rules[0].http: is required") == 1
    assert "did you mean visibility?" in output
    assert "set the annotation to kourier.ingress.networking.knative.dev" in output


@pytest.mark.parametrize(
    ("url", "code"),
    [(URL, 0), ("http://other.test/", 0), ("http://bad.test/", 2), ("http://a.bad.example/", 2)],
)
def test_explain_fails_only_for_the_hosts_of_a_rejected_kingress(write, url, code):
    broken = kingress("bad", {"hosts": ["bad.test", "*.bad.example"]})
    result = run("explain", url, "-f", write("input", build_split(30), broken), "--against", "none")
    assert (result.code, "IC2501" in result.err) == (code, True)


def test_explain_fails_if_the_second_hop_is_rejected(write):
    gateway = "knative-local-gateway.istio-system.svc.cluster.local"
    alias = builders.service("web", type="ExternalName", externalName=gateway)
    target = "web.team-a.svc.cluster.local"
    mapping = kingress("shop.test", rule("shop.test", splits=[split("web")], rewriteHost=target))
    broken = kingress("web", {"hosts": [target], "visibility": "ClusterLocal"})
    folder = write("input", broken, mapping, alias, *builders.istio_gateways())
    assert run("explain", "http://shop.test/", "-f", folder, "--against", "none").code == 2


def test_get_routes_lists_a_local_host_once_and_never_at_the_public_gateway(write):
    def list_lines(*flags):
        output = run("get", "routes", "-f", folder, "--against", "none", *flags).out
        return [line.split() for line in output.splitlines() if line.startswith("web.team-a ")]

    folder = write("input", kingress())
    assert len(list_lines()) == 1
    entries = [line[-3] for line in list_lines("-o", "wide")]
    assert entries == ["knative-serving/knative-local-gateway", "mesh"]


def test_get_and_describe_show_hosts_and_splits(write):
    source = "-n", "team-a", "-f", write("input", build_split(30)), "--against", "none"
    assert "istio   web.team-a.example.com" in run("get", "kingress", "-o", "wide", *source).out
    assert "K-Network-Hash" not in run("get", "routes", *source).out
    assert "web-2 30% 30% Ready" in " ".join(run("describe", "kingress/web", *source).out.split())


@pytest.mark.parametrize(
    ("flags", "text"),
    [
        (("--knative-ingress-class", "nginx"), "unknown ingress class 'nginx'"),
        (("--knative-ingress-class", "istio", "--no-knative"), "conflicts with --no-knative"),
        (("--controllers", "kingress"), "there is no controller for 'kingress'"),
    ],
)
def test_run_rejects_flags_that_cannot_work(flags, text, tmp_path):
    assert text in run("run", *flags, "--kubeconfig", str(tmp_path / "missing")).err

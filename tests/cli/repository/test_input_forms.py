"""Manifests as editors and templating tools leave them, and objects that a chart may add."""

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.manifests import service
from tests.cli.repository.files import ALL, commit, domain, ksvc, list_hosts, obj, write

TEXT = yaml.safe_dump(ksvc(namespace="lab"))
RELEASE = obj(
    "helm.toolkit.fluxcd.io/v2", "HelmRelease", "wiki", "flux", spec={"targetNamespace": "lab"}
)
APPLICATION = obj(
    "argoproj.io/v1alpha1", "Application", "wiki", spec={"destination": {"namespace": "lab"}}
)
ROUTE = obj(
    "gateway.networking.k8s.io/v1",
    "HTTPRoute",
    "wiki",
    "lab",
    spec={
        "parentRefs": [{"name": "edge"}],
        "rules": [{"backendRefs": [{"name": "wiki", "port": 80}]}],
    },
)


def web_service(name, port=80):
    return obj("v1", "Service", name, "lab", spec={"ports": [{"port": port}]})


@pytest.mark.parametrize("codec", ["utf-16-le", "utf-16-be", "utf-8"])
@pytest.mark.parametrize("source", [ALL, ("-f", "oak.yaml")])
def test_a_byte_order_mark_selects_the_encoding(codec, source):
    write({"oak.yaml": f"\ufeff{TEXT}".replace("\n", "\r\n").encode(codec)})
    assert list_hosts(*source) == {"oak.lab.example.com"}


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("  name: oak", "\xa0\xa0name: oak"),
        ("  namespace:", "\xa0 namespace:"),
        ("kind: ", "kind:\xa0"),
        ("- image", "-\xa0image"),
        ("name: oak", "name: oak\xa0"),
    ],
)
def test_a_no_break_space_is_named_with_its_line(old, new):
    write({"oak.yaml": TEXT.replace(old, new), "elm.yaml": ksvc("elm")})
    line = TEXT[: TEXT.index(old)].count("\n") + 1
    done = run("check", *ALL)
    assert (done.code, f"oak.yaml:{line}: contains a no-break space" in done.err) == (2, True)


def test_a_no_break_space_in_text_is_kept():
    write({"oak.yaml": f"# a\xa0comment\n{TEXT}"})
    assert "no-break" not in run("check", *ALL).err


@pytest.mark.parametrize(
    "content",
    [
        ksvc(namespace="${VALUE}"),
        ksvc("${VALUE}"),
        ksvc(traffic=[{"percent": "${VALUE}"}]),
        (ksvc(), domain("${VALUE}")),
        "apiVersion: v1\nkind: Service\nmetadata: {name: ${VALUE}}",
    ],
)
@pytest.mark.parametrize("command", ["check", "preview", "render", "get routes"])
def test_an_unsubstituted_variable_is_named(content, command):
    write({"oak.yaml": content})
    done = run(*command.split(), *ALL)
    assert "the variable ${VALUE} is not substituted" in done.out + done.err


def test_an_alias_means_the_latest_anchor():
    write({"oak.yaml": "x: [&a elm, &a oak]\n" + TEXT.replace("name: oak", "name: *a")})
    assert list_hosts() == {"oak.lab.example.com"}


@pytest.mark.parametrize("installer", [RELEASE, APPLICATION])
def test_what_a_chart_may_install_is_unknown(installer):
    gateway = obj("gateway.networking.k8s.io/v1", "Gateway", "other", "lab", spec={})
    write({"wiki.yaml": (ROUTE, gateway, web_service("blog"))})
    assert all(code in run("check", *ALL).out for code in ("IC3307", "IC5001"))
    write({"chart.yaml": installer})
    assert run("check", *ALL, "--fail-on", "warning").code == 0


@pytest.mark.parametrize(("name", "is_reported"), [("wiki-db", False), ("wikki", True)])
def test_only_a_similar_service_shows_that_a_backend_is_missing(name, is_reported):
    write({"wiki.yaml": (ROUTE, web_service(name, 5432))})
    assert ("IC3307" in run("check", *ALL).out) == is_reported


def test_a_runtime_may_come_from_kserve_or_from_a_chart():
    spec = {
        "supportedModelFormats": [{"name": "vllm"}],
        "containers": [{"name": "a", "image": "a"}],
    }
    runtime = obj("serving.kserve.io/v1alpha1", "ClusterServingRuntime", "vllm", spec=spec)
    write({"models.yaml": (service(), runtime)})
    assert run("check", *ALL).code == 0
    custom = service("fir")
    custom["spec"]["predictor"]["model"]["runtime"] = "custom"
    write({"fir.yaml": custom})
    assert "IC3001" not in run("check", *ALL).out  # the only runtime is for another format
    runtime["spec"]["supportedModelFormats"].append({"name": "sklearn"})
    write({"models.yaml": (service(), runtime)})
    assert "IC3001" in run("check", *ALL).out
    write({"chart.yaml": RELEASE})
    assert run("check", *ALL, "--write", "routes,workloads").code == 0


def test_a_mapping_is_simulated_if_the_operator_creates_its_claim():
    network = {
        "autocreate-cluster-domain-claims": "true",
        "ingress-class": "kourier.ingress.networking.knative.dev",
    }
    serving = obj(
        "operator.knative.dev/v1beta1",
        "KnativeServing",
        "serving",
        spec={"config": {"network": network}},
    )
    target = {"apiVersion": "serving.knative.dev/v1", "kind": "Service", "name": "oak"}
    mapping = obj(
        "serving.knative.dev/v1beta1", "DomainMapping", "oak.test", "lab", spec={"ref": target}
    )
    write({"oak.yaml": (serving, ksvc(namespace="lab"), mapping)})
    assert "oak-00001.lab" in run("explain", "http://oak.test/", *ALL).out


def test_a_deleted_backend_is_missing_despite_a_chart():
    write({"wiki.yaml": (ROUTE, RELEASE, web_service("wiki"))})
    commit()
    write({"wiki.yaml": (ROUTE, RELEASE)})
    assert "IC3307" in run("check", *ALL, "--against", "git:HEAD", "--prune").out

"""A preview says that no traffic changes only about what it has compared."""

import json

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.traffic_reports import preview, service, virtual_service
from tools.settings import catalog, experiment

START = {"serviceName": "a"}
FIRST, SECOND = {"serviceName": "a", "condition": "x"}, {"serviceName": "b", "condition": "w"}


def graph(router_type, *steps):
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": "flow", "namespace": "ns"},
        "spec": {"nodes": {"root": {"routerType": router_type, "steps": list(steps)}}},
    }


def route(**fields):
    obj = virtual_service("api", "api.org")
    obj["spec"]["http"][0] |= fields
    return obj


@pytest.mark.parametrize("output", ["human", "traffic"])
@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (graph("Switch", FIRST), graph("Switch", FIRST | {"serviceName": "b"}), "gs://m/b"),
        (graph("Switch", FIRST), graph("Switch", FIRST | {"condition": "z"}), "if z"),
        (graph("Switch", FIRST, SECOND), graph("Switch", SECOND, FIRST), "other order of steps"),
        (
            graph("Sequence", START, SECOND),
            graph("Sequence", START, SECOND | {"data": "$response"}),
            "other data",
        ),
        (route(), route(retries={"attempts": 5}), "Not compared: spec.http.retries"),
        (route(), route(corsPolicy={"maxAge": "1h"}), "Not compared: spec.http.corsPolicy"),
    ],
)
def test_an_edit_is_shown_or_named(tmp_path, before, after, expected, output):
    models = [service(name, uri=f"gs://m/{name}") for name in "ab"]
    for name, obj in (("before", before), ("after", after)):
        (tmp_path / name).mkdir()
        (tmp_path / name / "all.yaml").write_text(yaml.safe_dump_all([*models, obj]))
    out = run(
        "preview", "-f", tmp_path / "after", "--against", tmp_path / "before", "-o", output
    ).out
    assert expected in out
    assert "No traffic changes" not in out


def build(api_version, kind, name, **spec):
    metadata = {"name": name, "namespace": "ns"}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, "spec": spec}


def build_backend(**port):
    return build("v1", "Service", "api", ports=[{"name": "http", "port": 80, **port}])


def build_secure_gateway(secret):
    server = {"port": {"number": 443, "name": "https", "protocol": "HTTPS"}, "hosts": ["*"]}
    server["tls"] = {"mode": "SIMPLE", "credentialName": secret}
    return build("networking.istio.io/v1", "Gateway", "secure", servers=[server])


STRICT = build("security.istio.io/v1", "PeerAuthentication", "all", mtls={"mode": "STRICT"})


@pytest.mark.parametrize(
    ("before", "after", "field"),
    [
        ([route()], [route(rewrite={"authority": "b.org"})], "spec.http.rewrite.authority"),
        ([build_backend()], [build_backend(targetPort=9)], "spec.ports.targetPort"),
        ([build_backend()], [build_backend(appProtocol="grpc")], "spec.ports.appProtocol"),
        ([build_secure_gateway("a")], [build_secure_gateway("b")], "spec.servers.tls.credential"),
        ([], [STRICT], "spec.mtls.mode"),
    ],
)
def test_a_field_that_only_the_checks_read_is_named(tmp_path, before, after, field):
    out = preview(tmp_path, [service(), *before], [service(), *after], "-o", "traffic").out
    assert f"Not compared: {field}" in " ".join(out.split())


def preview_setting(tmp_path, setting, cell, output="traffic"):
    given = catalog.get_given(setting)
    for name, values in (("old", given), ("new", {**given, setting: catalog.get_value(setting)})):
        items = list(experiment.build_inputs(cell, values))
        (tmp_path / name).write_text(
            json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        )
    files = ("-f", tmp_path / "new", "--against", tmp_path / "old")
    return run("preview", *files, "--setup", "ingressctl", "-o", output).out


CANNOT_AFFECT_REQUESTS = ("metricsAggregator:", "prometheus", "enable-metric-aggregation")


@pytest.mark.parametrize("setting", catalog.list_settings())
def test_a_setting_with_an_effect_is_shown_or_named(tmp_path, setting):
    cells = [cell for cell in catalog.CELLS if catalog.get_outcome(setting, cell) == "changes"]
    first_of_each_mode = {cell.mode: cell for cell in reversed(cells)}
    for cell in first_of_each_mode.values():
        out = preview_setting(tmp_path, setting, cell)
        assert " to change" in out
        is_harmless = any(word in setting for word in CANNOT_AFFECT_REQUESTS)
        assert is_harmless or "No traffic changes" not in out, cell
        if "Not compared" in out:
            assert setting.partition(":")[2] in out, cell


@pytest.mark.parametrize("mode", catalog.MODES)
def test_a_setting_without_an_effect_on_requests_is_no_traffic_change(tmp_path, mode):
    setting = "metricsAggregator:enablePrometheusScraping"
    assert "No traffic changes." in preview_setting(tmp_path, setting, catalog.Cell(mode, "istio"))


@pytest.mark.parametrize("output", ["human", "github", "traffic-json"])
def test_each_report_names_the_setting(tmp_path, output):
    out = preview_setting(tmp_path, "ingress:cors", catalog.Cell("Standard", "istio"), output)
    assert "ingress.cors of ConfigMap" in " ".join(out.split())


def test_another_change_does_not_hide_an_uncompared_one(tmp_path):
    new = service(uri="gs://m/2")
    new["metadata"]["annotations"] = {"ingressctl.dev/cors": '{"allowOrigins": ["https://a.org"]}'}
    out = preview(tmp_path, [service()], [new], "--provider=istio", "-o", "traffic").out
    assert "Pods restart" in out
    assert "Not compared: the annotation ingressctl.dev/cors" in out

"""The repository's own charts are rendered on both sides, and judged like other objects."""

import functools
import http.server
import json
import os
import shutil
import subprocess
import threading

import pytest

from ingressctl.cli.inputs.repository import helm as helm_program
from ingressctl.cli.inputs.repository import programs
from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.coverage.charts import ROLE, application, chart, release
from tests.cli.coverage.repository import GATE, list_unchecked
from tests.cli.repository.files import ALL, commit, list_hosts, needs_kustomize, obj, write

pytestmark = pytest.mark.usefixtures("helm")


@pytest.mark.usefixtures("each_helm")
def test_an_rbac_edit_passes_and_a_renamed_model_fails():
    write(chart() | {"app.yaml": application(valueFiles=["/prod.yaml"]), "prod.yaml": "name: a"})
    commit()
    write({"charts/oak/templates/role.yaml": ROLE})
    assert run("check", *GATE, "--show-all").code == 0
    write({"prod.yaml": "name: b"})
    done = run("check", *GATE)
    assert (done.code, "a.lab.example.com" in done.out, "IC1701" in done.out) == (1, True, False)


@pytest.mark.parametrize(
    ("installer", "host"),
    tiers.sample(
        [
            ((), "oak.default"),
            (application(), "app.lab"),
            (application(releaseName="own", namespace="other"), "own.lab"),
            (application(valueFiles=["$values/prod.yaml"]), "file.lab"),
            (application(valueFiles=["/prod.yaml"], values="name: inline"), "inline.lab"),
            (
                application(
                    valuesObject={"name": "a"}, parameters=[{"name": "name", "value": "b"}]
                ),
                "b.lab",
            ),
            (release(), "main.lab"),
            (release(targetNamespace="team"), "team-main.team"),
            (release({"valuesFiles": ["prod.yaml"]}), "file.lab"),
            (release(valuesFrom=[{"kind": "ConfigMap", "name": "values"}]), "map.lab"),
            (release(values={"name": "inline"}), "inline.lab"),
        ],
        3,
    ),
)
def test_a_chart_gets_the_values_and_the_namespace_of_its_release(installer, host):
    values = obj("v1", "ConfigMap", "values", "lab", data={"values.yaml": "name: map"})
    write(chart() | {"app.yaml": installer, "prod.yaml": "name: file", "map.yaml": values})
    assert list_hosts() == {f"{host}.example.com"}


@needs_kustomize
def test_the_post_renderers_of_a_release_are_applied():
    patch = json.dumps([{"op": "replace", "path": "/metadata/name", "value": "patched"}])
    step = {"kustomize": {"patches": [{"patch": patch, "target": {"kind": "Service"}}]}}
    write(chart() | {"app.yaml": release(postRenderers=[step])})
    assert list_hosts() == {"patched.lab.example.com"}


def test_a_chart_of_applications_is_followed():
    root = application()
    root["metadata"]["name"], root["spec"]["source"]["path"] = "root", "charts/apps"
    write(chart() | chart("charts/apps", application()) | {"root.yaml": root})
    assert list_hosts() == {"app.lab.example.com"}


@pytest.mark.usefixtures("each_helm")
def test_local_dependencies_are_rendered_and_remote_ones_are_not_fetched():
    def write_umbrella(version):
        local = {"name": "oak", "version": "1.0.0", "repository": "file://../oak"}
        remote = {"name": "kserve", "version": version, "repository": "oci://registry.invalid"}
        write(chart("charts/all", ROLE, dependencies=[local, remote]))

    write(chart())
    write_umbrella("0.21.0")
    assert list_hosts() == {"all.default.example.com"}
    commit()
    write_umbrella("0.21.1")
    (message,) = list_unchecked()
    assert "the change to charts/all/Chart.yaml is" in message


@pytest.mark.usefixtures("each_helm")
def test_a_schema_is_not_followed(tmp_path):
    write(chart() | {"charts/oak/values.schema.json": json.dumps({"$ref": f"file://{tmp_path}/x"})})
    assert list_hosts() == {"oak.default.example.com"}


def test_a_chart_that_stops_rendering_is_not_checked_and_loses_no_url():
    write(chart())
    commit()
    write({"charts/oak/templates/check.yaml": '{{ fail "no licence" }}'})
    done = run("check", *GATE)
    assert (done.code, "no licence" in done.out, "IC3501" in done.out) == (1, True, False)
    assert "the change to charts/oak/templates/check.yaml is not checked" in done.out


def test_without_helm_a_chart_is_not_checked(monkeypatch):
    which = shutil.which
    monkeypatch.setattr(shutil, "which", lambda name: None if name == "helm" else which(name))
    write(chart())
    commit()
    write({"charts/oak/README.md": "Oak"})
    assert run("check", *GATE).code == 0
    write({"charts/oak/values.yaml": "name: elm"})
    assert "cannot render the chart oak: helm is not on the PATH" in run("check", *GATE).out


def test_values_that_no_release_names_are_not_checked():
    write(chart() | {"charts/oak/values-prod.yaml": "name: a"})
    commit()
    write({"charts/oak/values-prod.yaml": "name: b"})
    assert "values-prod.yaml" in run("check", *GATE).out
    assert list_unchecked()


@pytest.mark.parametrize(
    ("script", "message"),
    [
        ("sleep 60", "helm took more than 0.2 s"),
        ("head -c 3000000 /dev/zero", "helm wrote more than 1 MiB"),
        ('echo "Error: $KUBECONFIG,$HELM_KUBETOKEN," >&2; exit 1', "helm failed: /dev/null,,"),
    ],
)
def test_helm_is_limited_and_gets_no_credentials(script, message, tmp_path, monkeypatch):
    write(chart() | {tmp_path / "bin/helm": f"#!/bin/sh\n{script}\n"})
    (tmp_path / "bin/helm").chmod(0o755)
    if script.startswith("sleep"):
        monkeypatch.setattr(helm_program, "SECONDS", 0.2)
    monkeypatch.setattr(programs, "MAX_OUTPUT", 1 << 20)
    variables = {"PATH": f"{tmp_path / 'bin'}:{os.environ['PATH']}", "HELM_KUBETOKEN": "secret"}
    assert message in run("check", *ALL, variables=variables).err


def test_a_release_name_cannot_be_an_option():
    write(chart() | {"app.yaml": application(releaseName="--output-dir=out")})
    assert "invalid release name" in run("check", *ALL).err


@pytest.fixture
def chart_server(tmp_path, monkeypatch):
    """Serve the chart `elm` from a local repository. Yield its URL and the requested paths."""
    for name in ("HELM_CACHE_HOME", "HELM_CONFIG_HOME", "HELM_DATA_HOME"):
        monkeypatch.setenv(name, str(tmp_path / "helm"))
    write(chart(f"{tmp_path}/source/elm") | {f"{tmp_path}/source/elm/values.yaml": "name: elm"})
    served, requests = tmp_path / "served", []

    class Handler(http.server.SimpleHTTPRequestHandler):
        def log_message(self, *_):
            requests.append(self.path)

    handler = functools.partial(Handler, directory=served)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        url = f"http://127.0.0.1:{server.server_port}"
        subprocess.run(["helm", "package", tmp_path / "source/elm", "-d", served], check=True)
        subprocess.run(["helm", "repo", "index", served, "--url", url], check=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield url, requests
        server.shutdown()


@pytest.mark.slow
@needs_kustomize
@pytest.mark.usefixtures("each_helm")
def test_remote_charts_are_downloaded_only_on_request(chart_server):
    url, requests = chart_server
    local = {"name": "oak", "version": "1.0.0", "repository": "file://../oak"}
    remote = {"name": "elm", "version": "1.0.0", "repository": url}
    entry = {"name": "elm", "version": "1.0.0", "repo": url, "valuesInline": {"name": "ash"}}
    write(chart() | chart("charts/all", ROLE, dependencies=[local, remote]))
    write({"overlay/kustomization.yaml": {"helmCharts": [entry]}})
    assert (list_hosts(), requests) == ({"all.default.example.com"}, [])
    names = {host.partition(".")[0] for host in list_hosts(*ALL, "--enable-helm")}
    assert names == {"all", "ash", "elm"}

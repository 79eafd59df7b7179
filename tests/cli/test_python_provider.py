"""The example provider works in the commands, and an error in a plugin names the plugin."""

from unittest import mock

import pytest
import yaml

from ingressctl.cli import plugins
from ingressctl.cli.server_flags import controller_selection
from ingressctl.core.provider_support import installed
from ingressctl.reconcile.resources import kinds, rbac
from tests.cli.cli_runner import run
from tests.unit.providers.contract import example, minimal_plugin

EXAMPLES = example.FOLDER.parent
FLAGS = ("-f", str(EXAMPLES / "model.yaml"), "--against", "none", "--provider", "my_gateway")
TARGET, MINIMAL = "my_gateway:provider", f"{minimal_plugin.__name__}:provider"


@pytest.fixture
def install(tmp_path, monkeypatch):
    def write(old="", new="", target=TARGET):
        example.copy(tmp_path, old, new)
        (folder := tmp_path / "my_gateway-1.dist-info").mkdir()
        (folder / "METADATA").write_text("Name: my_gateway\nVersion: 1\n")
        (folder / "entry_points.txt").write_text(f"[{installed.GROUP}]\nmy_gateway = {target}\n")
        monkeypatch.syspath_prepend(tmp_path)
        installed.load_providers.cache_clear()

    with mock.patch.dict(kinds.BY_IDENTITY):
        yield write
    example.unload()
    installed.load_providers.cache_clear()


@pytest.mark.parametrize(
    ("target", "suffix", "gateway"),
    [(TARGET, ".public", "kserve/kserve-ingress-gateway"), (MINIMAL, "", "my-gateway")],
)
def test_a_plugin_writes_routes_that_can_be_checked_and_explained(install, target, suffix, gateway):
    install(target=target)
    rendered = yaml.safe_load(run("render", *FLAGS).out)["items"]
    mappings = [obj for obj in rendered if obj["kind"] == "Mapping"]
    names = {obj["metadata"]["name"] for obj in mappings}
    assert names == {f"iris{suffix}", f"iris-predictor{suffix}"}
    assert not (done := run("check", *FLAGS)).code, done.out + done.err
    host = min(host for obj in mappings for host in obj["spec"]["hosts"])
    out = run("explain", f"http://{host}/v1/models/iris:predict", *FLAGS).out
    assert f"at {gateway} (my_gateway)" in out
    assert "100 %  iris-predictor." in out


def test_the_example_serves_knative_mode(install):
    install()
    flags = ("-f", str(EXAMPLES / "knative-model.yaml"), *FLAGS[2:])
    rendered = yaml.safe_load(run("render", *flags).out)["items"]
    names = {(obj["kind"], obj["metadata"]["name"]) for obj in rendered}
    assert names >= {("Mapping", "iris.public"), ("Mapping", "iris.local"), ("Service", "iris")}
    assert not (done := run("check", *flags, "--fail-on", "warning")).code, done.out + done.err


def test_the_controller_watches_the_declared_resources(install):
    install()
    selected = controller_selection.select_providers(plugins.load_providers(), "", "my_gateway")
    role = rbac.build_provider_role(selected["my_gateway"])
    assert {rule.resource for rule in role.rules} == {"mappings", "services"}


@pytest.mark.parametrize(
    "edit",
    [
        ("resources = (MAPPING,)", ""),
        ("= (MAPPING,)", "= MAPPING"),
        ("= (MAPPING,)", "= ['mappings']"),
        ('("v1",)', '"v1"'),
    ],
)
def test_without_valid_resources_a_plugin_renders_and_run_shows_the_declaration(install, edit):
    install(*edit)
    assert run("render", *FLAGS).code == 0
    done = run("run", "--provider", "my_gateway", "--kubeconfig", "/nonexistent")
    assert done.code == 2
    assert 'Resource("gateway.example.org", "Mapping",' in " ".join(done.err.split())
    assert "provider.yaml" not in done.err


def test_a_plugin_reports_the_weights_that_it_drops(install):
    install(target=MINIMAL)
    done = run("check", "-f", str(EXAMPLES / "iris/canary.yaml"), *FLAGS[2:], "-o", "json")
    findings = yaml.safe_load(done.out)["findings"]
    losses = [finding["message"] for finding in findings if finding["code"] == "IC4001"]
    assert any("no traffic" in loss for loss in losses), losses


@pytest.mark.parametrize(
    ("edit", "target", "error"),
    [
        (("route.ref.name,", "route.name,"), TARGET, "Attribute"),
        (("def emit", "def emits"), TARGET, "Attribute"),
        (("MyGateway()", "1 / 0"), TARGET, "ZeroDivision"),
        ((), "my_gateway:absent", "Attribute"),
        ((), "my_absent_package:provider", "ModuleNotFound"),
    ],
    ids=["in a method", "missing method", "on import", "missing instance", "missing module"],
)
def test_an_error_names_the_plugin(install, edit, target, error):
    install(*edit, target=target)
    done = run("render", *FLAGS)
    assert done.code == 2
    assert f"provider plugin my_gateway ({target}) failed: {error}Error" in done.err

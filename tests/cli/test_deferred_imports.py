"""A short command imports modules on first use, and a server imports them at startup."""

from __future__ import annotations

import json
import subprocess
import sys
from fnmatch import fnmatch
from pathlib import Path

import pytest

from ingressctl.core import findings
from tests.cli.cli_runner import run

EXAMPLES = Path(__file__).parents[2] / "examples"
PREVIEW = ("preview", "-f", EXAMPLES / "canary.yaml", "--against", EXAMPLES / "deployed")
UNUSED_BY_PREVIEW = (
    "api.formats.gjson.*",
    "api.knative.admission.pods",
    "api.kserve.pod_config",
    "cli.inputs.repository.helm",
    "cli.output.route_map.*",
    "core.autoscaling.*",
    "plan.repository.application_sets",
    "providers.contour.emit",
    "providers.envoy.host_bindings",
    "providers.gateway_api.emit",
    "providers.ingress.emit",
    "sources.*.canary_edits.*",
    "sources.knative.*.reconcile",
    "sources.kserve.inferencegraph.reconcile",
    "sources.kserve.pods.mutator",
)
PROGRAM = """
import json, sys
from ingressctl.cli.main import main
try:
    main()
finally:
    import ingressctl.sources.registry
    print(json.dumps(list(sys.modules)), file=sys.stderr)
"""


def run_process(*words):
    """Return a command's output, and the modules that it and the source registry import."""
    command = [sys.executable, "-c", PROGRAM, *map(str, words)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stderr
    modules = json.loads(done.stderr.splitlines()[-1])
    return done.stdout, {name.removeprefix("ingressctl.") for name in modules}


def test_preview_skips_other_sources_providers_and_formats():
    words = (*PREVIEW, "--provider", "istio", "-o", "human", "-q", "--exit-zero")
    output, modules = run_process(*words)
    assert output.split() == run(*words).out.split()
    assert "providers.istio.emit" in modules
    for pattern in UNUSED_BY_PREVIEW:
        assert not [name for name in modules if fnmatch(name, pattern)]
    llm_modules = {name.rpartition(".")[2] for name in modules if "kserve.llm_service." in name}
    assert llm_modules <= {"names", "source"}


@pytest.mark.parametrize("command", ["run", "up"])
def test_a_server_imports_the_reconcilers_with_their_registry(command):
    _, modules = run_process(command, "--help")
    assert "sources.knative.revision.reconcile" in modules
    assert "sources.kserve.llm_service.model_host" in modules
    assert "sources.kserve.pods.mutator" in modules


def test_the_files_of_a_deferred_package_can_be_read():
    """`explain CODE` passes a package to `importlib.resources`."""
    output, _ = run_process("explain", "IC2001")
    assert output.split() == run("explain", "IC2001").out.split()


def test_every_finding_code_is_defined_before_one_is_used():
    program = """
from ingressctl.cli import deferred_imports
deferred_imports.install()
from ingressctl.core import findings
print(*findings.TABLE)
"""
    output = subprocess.check_output([sys.executable, "-c", program], text=True, timeout=60)
    assert set(output.split()) == set(findings.TABLE)

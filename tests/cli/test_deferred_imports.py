"""The registries load a function or an adapter when it is first needed."""

import ast
import json
import pkgutil
import subprocess
import sys
from fnmatch import fnmatch
from pathlib import Path

from tests.cli.cli_runner import run

ROOT = Path(__file__).parents[2]
EXAMPLES = ROOT / "examples"
PREVIEW = ("preview", "-f", EXAMPLES / "iris/canary.yaml", "--against", EXAMPLES / "iris/deployed")
UNUSED_BY_PREVIEW = (
    "api.admission.graphs",
    "api.comparison.tally",
    "api.formats.gjson.*",
    "cli.output.route_map.*",
    "extensions.autoscaling.*",
    "extensions.graph_privacy.*",
    "plan.repository.application_sets",
    "plan.repository.source_repositories",
    "providers.*.knative.adapter",
    "sources.*.canary_edits.*",
    "sources.knative.ingress.reconcile",
    "sources.knative.revision.reconcile",
    "sources.knative.route.reconcile",
    "sources.knative.service.reconcile",
    "sources.kserve.inferencegraph.reconcile",
    "sources.kserve.pods.mutator",
)
UNUSED_BY_CONTROLLER = (
    "cli.inputs.repository.*",
    "cryptography",
    "google.protobuf",
    "sources.*.canary_edits.*",
    "sources.knative.revision.reconcile",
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


def run_process(*words, code=0):
    """Return a command's output, and the modules that it and the source registry import."""
    command = [sys.executable, "-c", PROGRAM, *map(str, words)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == code, done.stderr
    modules = json.loads(done.stderr.splitlines()[-1])
    return done.stdout, {name.removeprefix("ingressctl.") for name in modules}


def test_preview_skips_other_sources_adapters_and_formats():
    words = (*PREVIEW, "--provider", "istio", "-o", "human", "-q", "--exit-zero")
    output, modules = run_process(*words)
    assert output.split() == run(*words).out.split()
    assert "providers.istio.emit" in modules
    for pattern in UNUSED_BY_PREVIEW:
        assert not [name for name in modules if fnmatch(name, pattern)]
    llm_modules = {name.rpartition(".")[2] for name in modules if "kserve.llm_service." in name}
    assert llm_modules <= {"names", "source"}


def test_the_controller_skips_what_only_some_installations_use():
    _, modules = run_process("run", "--write=routes,workloads", "--kubeconfig=missing", code=2)
    assert "cluster.controller.manager" in modules
    for pattern in UNUSED_BY_CONTROLLER:
        assert not [name for name in modules if fnmatch(name, pattern)]


def test_every_deferred_function_can_be_loaded():
    """A server imports one only when it first calls it."""
    names = set()
    for path in (ROOT / "ingressctl").rglob("*.py"):
        text, modules = path.read_text(), {}
        nodes = list(ast.walk(ast.parse(text))) if "DeferredModule(" in text else []
        for node in nodes:
            match node:
                case ast.Assign([target], ast.Call(ast.Name("DeferredModule"), [module])):
                    modules[target.id] = module.value
        for node in nodes:
            match node:
                case ast.Attribute(ast.Name(name), function) if name in modules:
                    names.add(f"{modules[name]}:{function}")
    assert [name for name in sorted(names) if not callable(pkgutil.resolve_name(name))] == []
    loaded = {name.partition(":")[0] for name in names}
    assert "ingressctl.sources.knative.revision.reconcile" in loaded
    assert "ingressctl.sources.kserve.pods.mutator" in loaded


def test_the_checkers_see_the_module_that_is_deferred():
    checked, loaded = set(), set()
    for path in (ROOT / "ingressctl").rglob("*.py"):
        text = path.read_text()
        for node in ast.walk(ast.parse(text)) if "DeferredModule(" in text else ():
            match node:
                case ast.If(test=ast.Name("TYPE_CHECKING"), orelse=[_, *_]):
                    checked |= {
                        (path, alias.asname or alias.name, f"{statement.module}.{alias.name}")
                        for statement in node.body
                        for alias in statement.names
                    }
                case ast.Assign([target], ast.Call(ast.Name("DeferredModule"), [module])):
                    loaded.add((path, target.id, module.value))
    assert loaded
    assert loaded == checked

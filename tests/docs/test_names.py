"""The finding codes, flags, chart values and pages that the manual names all exist."""

import json
import re

import pytest
import yaml

from ingressctl.cli import main
from ingressctl.core import findings
from ingressctl.plan.checks.finding_report import RETIRED_CODES
from tools.docs import generator

CHART = generator.ROOT / "templates" / "chart"
SCHEMA = json.loads((CHART / "values.schema.json").read_text("utf-8"))
CODE_BLOCK = re.compile(r"^ *```(\w*)\n(.*?)```", re.DOTALL | re.MULTILINE)
FLAG = re.compile(r"(?<![\w-])--[a-z][\w-]*")
OTHER_PROGRAM = re.compile(r"(\S*/)?(kubectl|helm|curl|pip|python|make|pytest|podman|git|velero)\b")

# Flags of other programs that appear without their command.
FOREIGN_FLAGS = {
    "--alias",
    "--connect-to",
    "--exclude-resources",
    "--field-manager",
    "--force",
    "--from-backup",
    "--http_port",
    "--include-namespaces",
    "--kube-version",
    "--model_id",
    "--model_name",
    "--namespace-mappings",
    "--no-hooks",
    "--status-include-resources",
    "--predictor_host",
    "--predictor_use_ssl",
    "--reset-then-reuse-values",
    "--reuse-values",
    "--show-managed-fields",
    "--validate",
    "--root-namespaces",
    "--set-file",
}
# Files, ConfigMap keys and resource fields that begin like a chart value.
NOT_VALUES = {
    "gateway.NAMESPACE.NAME",
    "knative.yaml",
    "provider.yaml",
    "tls.crt",
    "tls.key",
    "tls.httpsRedirect",
}

PAGES = [page for page in generator.PAGES if page.name != "CONTRIBUTING.md"]
each_page = pytest.mark.parametrize(
    "page", PAGES, ids=lambda page: str(page.relative_to(generator.ROOT))
)


def read(page):
    """Return a page without its generated blocks."""
    return generator.BLOCK.sub("", page.read_text("utf-8")).replace("\\\n", " ")


def list_snippets(text):
    """Return each inline code span, and each command of a shell block."""
    snippets = re.findall(r"`([^`]+)`", CODE_BLOCK.sub("", text))
    for language, body in CODE_BLOCK.findall(text):
        lines = [line.strip() for line in body.splitlines()]
        if language == "console":
            lines = [line.removeprefix("$ ") for line in lines if line.startswith("$ ")]
        if language in ("console", "sh"):
            snippets += [command for line in lines for command in line.split(" | ")]
    return snippets


def is_chart_value(path):
    schema = SCHEMA
    for key in path.split("."):
        while "$ref" in schema:
            *_, section, name = schema["$ref"].split("/")
            schema = SCHEMA[section][name]
        if key not in schema.get("properties", {}):
            # Only a map with free keys accepts one that the schema does not list.
            is_map = "object" in schema.get("type", "")
            return is_map and schema.get("additionalProperties") is not False
        schema = schema["properties"][key]
    return True


def list_paths(values, prefix=""):
    for key, value in values.items():
        yield prefix + key
        if isinstance(value, dict):
            yield from list_paths(value, f"{prefix}{key}.")


def list_chart_values(text):
    """Yield the values in `helm --set` flags, in dotted names and in values files."""
    for snippet in list_snippets(text):
        if snippet.startswith(("helm ", "-f templates/")):
            for settings in re.findall(r"--set(?:-\w+)? '?(\S+)", snippet):
                yield from re.findall(r"(?:^|,)([\w.]+)=", settings)
        name = re.fullmatch(r"((\w+)(?:\.\w+)+)(?:[=:].*)?", snippet)
        if name and name[2] in SCHEMA["properties"]:
            yield name[1]
    yield from re.findall(r"chart value\s+`([\w.]+)`", text)
    for language, body in CODE_BLOCK.findall(text):
        if language == "yaml" and body.partition(":")[0] in SCHEMA["properties"]:
            yield from list_paths(yaml.safe_load(body))


@pytest.fixture(scope="module")
def flags():
    parameters = [param for name in main.COMMANDS for param in main.load(name).params]
    return {
        "--help",
        *(flag for param in parameters for flag in (*param.opts, *param.secondary_opts)),
    }


@each_page
def test_finding_codes_exist(page):
    retired = RETIRED_CODES if page.name == "CHANGELOG.md" else ()
    assert set(re.findall(r"\bIC\d{4}\b", page.read_text("utf-8"))) <= {*findings.TABLE, *retired}


@each_page
def test_flags_exist(page, flags):
    snippets = [text for text in list_snippets(read(page)) if not OTHER_PROGRAM.match(text)]
    assert set(FLAG.findall(" ".join(snippets))) - FOREIGN_FLAGS - flags == set()


@each_page
def test_chart_values_exist(page):
    names = set(list_chart_values(read(page))) - NOT_VALUES
    assert [name for name in names if not is_chart_value(name)] == []


@pytest.mark.parametrize(
    "text",
    [
        "Set `gateway.drain.seconds`.",
        "Set `gateway.workers.count=2`.",
        "Set the chart value `prometheus`.",
        "```console\n$ helm upgrade a b --set replicas=1,dryrun=true\n```",
        "```yaml\ngateway: {enable: true}\n```",
    ],
)
def test_a_misspelled_chart_value_is_detected(text):
    assert not all(map(is_chart_value, list_chart_values(text)))


@each_page
def test_python_modules_in_commands_exist(page):
    for module in re.findall(r"python -m ((?:tests|tools|benchmarks|e2e)[\w.]*)", read(page)):
        path = generator.ROOT / module.replace(".", "/")
        assert path.with_suffix(".py").exists() or (path / "__main__.py").exists(), module


def test_pages_named_in_the_source_and_the_chart_exist():
    files = [*generator.ROOT.glob("ingressctl/**/*.py"), *CHART.rglob("*.*")]
    text = "\n".join(file.read_text("utf-8") for file in files)
    pages = set(re.findall(r"(?<![\w/])docs/[\w/-]+\.md", text))
    assert pages
    assert [page for page in pages if not (generator.ROOT / page).exists()] == []


def test_every_page_is_in_the_navigation_and_the_contents():
    docs = generator.ROOT / "docs"
    pages = {page.relative_to(docs).as_posix() for page in docs.rglob("*.md")}
    for listing in (generator.ROOT / "mkdocs.yml", docs / "contents.md"):
        listed = re.findall(r"(?<![\w./-])\w[\w/-]*\.md", listing.read_text("utf-8"))
        assert {"index.md", "contents.md", *listed} == pages

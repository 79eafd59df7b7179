"""Text from manifests cannot start a line, send terminal escapes or run a CI command."""

import json
import logging
import re

import pytest
import yaml

from ingressctl.api.formats.messages import terminal_text
from ingressctl.cluster.telemetry import logs
from tests.cli.cli_runner import run
from tests.unit.plan.checks import objects
from tests.unit.sources.kserve.inferencegraph.builders import config

PAYLOAD = "x\n::error::MARK\r\x1b[8m\x1b[35m\x1b]0;t\x07\x9b2J\u202e\u2028##[error]\nMARK"
UNSAFE = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u202e]|##\[|^\s*::|^\s*MARK", re.MULTILINE)
OWN_COLORS = re.compile(r"\x1b\[(?:0|1|31|32|33|36)m")
COMMANDS = (
    "check",
    "check -o json",
    "check --color always",
    *(f"preview -o {name}" for name in ("human", "diff", "github", "json", "traffic", "html")),
    "preview -o diff --color always",
    "render",
    "render -o json",
    "describe isvc/iris -n team-a",
    "get isvc -A -o wide",
    "get isvc -A -o yaml",
    "get routes -A",
    "get routes -A -o html",
    "explain http://www.example.com/ --trace",
    "explain http://pipe-team-a.example.com/ -d {} --trace",
    *(f"graph ig/pipe -n team-a -o {name}" for name in ("tree", "dot", "mermaid", "svg")),
)


def build_manifests():
    condition = {"type": "Ready", "status": "False", "reason": PAYLOAD, "message": PAYLOAD}
    match = [{"uri": {"prefix": PAYLOAD}, "headers": {"a": {"exact": PAYLOAD}}}]
    step = {"name": PAYLOAD, "serviceUrl": "http://a/"}
    status = {"url": PAYLOAD, "conditions": [condition]}
    return (
        config(enableGatewayApi=True),
        objects.istio_gateway("knative-ingress-gateway", "knative-serving"),
        objects.standard(annotations={"note": PAYLOAD}, spec={PAYLOAD: 1}, status=status),
        objects.runtime(),
        objects.graph(step, annotations=objects.STANDARD),
        objects.virtual_service(
            "own", "team-a", "www.example.com", match=match, http={"name": PAYLOAD}
        ),
    )


@pytest.mark.parametrize("command", COMMANDS)
def test_commands_escape_manifest_text(command):
    stdin = yaml.safe_dump_all(build_manifests()).encode()
    flags = ("-f", "-", "--against", "none", "--write", "routes,workloads")
    result = run(*command.split(), *flags, stdin=stdin)
    output = result.out + result.err
    assert result.out, output
    assert "MARK" in output
    assert not UNSAFE.findall(OWN_COLORS.sub("", output) if "--color" in command else output)


@pytest.mark.parametrize("output_format", ["json", "yaml"])
def test_structured_output_keeps_the_value(output_format):
    stdin = yaml.safe_dump(objects.standard(annotations={"note": PAYLOAD})).encode()
    result = run("get", "isvc", "-A", "-f-", "--against=none", "-o", output_format, stdin=stdin)
    (item,) = yaml.safe_load(result.out)["items"]
    assert item["metadata"]["annotations"]["note"] == PAYLOAD


def test_jsonpath_keeps_only_the_line_breaks():
    stdin = yaml.safe_dump(objects.standard(annotations={"note": "a\n ::b\x1b[0m"})).encode()
    output = "--output=jsonpath={.items[0].metadata.annotations.note}"
    result = run("get", "isvc", "-A", "-f-", "--against=none", output, stdin=stdin)
    assert result.out == "a\n \\x3a:b\\x1b[0m"


def test_ordinary_text_is_unchanged():
    text = "## Größe\t[::1]:80 -> 模型 #[a]"
    assert terminal_text.escape_line(text) == text


@pytest.mark.parametrize("log_format", ["json", "text"])
def test_a_log_record_is_one_harmless_line(log_format, capsys, monkeypatch):
    for name in ("ingressctl", *logs.LIBRARIES):
        for attribute, value in (("handlers", []), ("propagate", True), ("level", logging.NOTSET)):
            monkeypatch.setattr(logging.getLogger(name), attribute, value)
    logs.configure(log_format, "info")
    keys = {"text": PAYLOAD, "word": "\x1b[8m"}
    logging.getLogger("ingressctl.test").warning("%s", PAYLOAD, extra={"keys": keys})
    (line,) = capsys.readouterr().err.splitlines()
    assert not UNSAFE.findall(line)
    assert log_format == "text" or json.loads(line)["text"] == PAYLOAD

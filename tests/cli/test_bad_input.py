"""Bad input gets one error with its location and a remedy, exit code 2, and no partial output."""

import errno
import http.server
import os
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from ingressctl.cli import main
from ingressctl.cli.inputs import manifest_files
from tests.cli.cli_runner import CommandResult, run

INPUTS = Path(__file__).parent / "inputs"
GOOD = INPUTS / "model.yaml"
ANIMALS = "http://animals-team-a.example.com/"
GRAPHS = ("-f", INPUTS / "graph.yaml", "-f", INPUTS / "graph-services.yaml", "--against", "none")


def refused(done: CommandResult, *messages: str) -> None:
    """Require exit code 2, no output, each of the texts, and a help line for each error."""
    assert done.code == 2, done
    assert done.out == ""
    for text in messages:
        assert text in done.err
    errors = sum(line.startswith("error:") for line in done.err.splitlines())
    assert errors == sum(line.startswith("  help: ") for line in done.err.splitlines())
    assert errors >= 1


def write(path: Path, text: str | bytes) -> Path:
    path.write_bytes(text if isinstance(text, bytes) else text.encode())
    return path


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("a: [\n", "m.yaml:2: is not valid YAML"),
        ("kind: Service\nmetadata: {name: a}\n", "m.yaml:1: has no apiVersion"),
        ("", "m.yaml: contains no objects"),
        (b"a: b\n<<<<<<< HEAD\nc: d\n=======\nc: e\n>>>>>>> topic\n", "resolve the merge conflict"),
        (b"```yaml\na: b\n```\n", "remove the Markdown code fence"),
        (b"\0\0\0", "m.yaml: is a binary file"),
        (b"\xff\xfea\0b", "m.yaml: is a binary file"),
        (b"caf\xe9: 1\n", "m.yaml: is not UTF-8 text (line 1)"),
        (
            "apiVersion: v1\nkind: Service\nmetadata:\n  name: a\n  labels: {x: 1}\n",
            "m.yaml:5: metadata.labels.x: must be a string, not the number 1",
        ),
    ],
)
@pytest.mark.parametrize("command", ["preview", "render", "check"])
def test_invalid_file_is_reported_with_its_line(
    tmp_path: Path, text: str | bytes, message: str, command: str
) -> None:
    path = write(tmp_path / "m.yaml", text)
    refused(run(command, "-f", path, "--against", "none"), message)


def test_errors_of_all_files_are_reported_together(tmp_path: Path) -> None:
    one = write(tmp_path / "one.yaml", "a: [\n---\nkind: X\n")
    two = write(tmp_path / "two.yaml", "")
    done = run("preview", "-f", one, "-f", two, "-f", tmp_path / "three.yaml", "-f", GOOD)
    refused(done, "one.yaml:2:", "one.yaml:3:", "two.yaml:", "three.yaml: does not exist")
    assert done.err.count("error:") == 4


def test_a_file_beyond_the_limit_is_refused_unread(tmp_path: Path) -> None:
    """50 MB of YAML; sparse, so that the test costs no disk."""
    path = tmp_path / "big.yaml"
    with path.open("wb") as stream:
        stream.write(b"a: 1\n")
        stream.truncate(50 << 20)
    refused(run("preview", "-f", path), "is larger than 32 MiB", "up to 512 MiB")


def test_a_named_pipe_is_refused_without_waiting(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe.yaml")
    refused(run("preview", "-f", tmp_path / "pipe.yaml"), "is a named pipe", "-f -")
    refused(run("preview", "-f", tmp_path), "is a named pipe")


def test_a_device_is_refused() -> None:
    refused(run("preview", "-f", "/dev/zero"), "is not a regular file")


def test_links_that_lead_back_are_not_followed(tmp_path: Path) -> None:
    (tmp_path / "self.yaml").symlink_to(tmp_path / "self.yaml")
    refused(run("preview", "-f", tmp_path / "self.yaml"), "is a symlink loop")
    folder = tmp_path / "folder"
    folder.mkdir()
    write(folder / "m.yaml", GOOD.read_bytes())
    (folder / "loop").symlink_to(folder)
    done = run("check", "-R", "-f", folder, "--setup=beside", "--provider=istio")
    assert (done.code, done.err.count("it leads to a parent directory")) == (0, 1)


def test_dangling_symlink_is_reported(tmp_path: Path) -> None:
    (tmp_path / "m.yaml").symlink_to(tmp_path / "gone.yaml")
    refused(run("preview", "-f", tmp_path), "m.yaml: does not exist")


def test_unreadable_directory_is_reported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Root can read any directory, so the error is simulated."""

    def denied(self: Path) -> Iterator[Path]:
        raise PermissionError(13, "Permission denied")

    monkeypatch.setattr(Path, "iterdir", denied)
    refused(run("preview", "-f", tmp_path), f"{tmp_path}: permission denied")


def test_a_folder_without_manifests_names_the_flag_for_subfolders(tmp_path: Path) -> None:
    (tmp_path / "below").mkdir()
    write(tmp_path / "below" / "m.yaml", GOOD.read_bytes())
    refused(run("preview", "-f", tmp_path), "has no manifests", "add -R")
    assert run("preview", "-R", "-f", tmp_path, "--against", "none").code == 1


def test_directory_of_empty_files_gets_a_specific_error(tmp_path: Path) -> None:
    """A failed `kubectl get` leaves such a dump."""
    write(tmp_path / "cluster.yaml", "")
    refused(
        run("preview", "-f", GOOD, "--against", tmp_path), "none of its files contains an object"
    )


def test_standard_input_is_read(tmp_path: Path) -> None:
    done = run("preview", "-f", "-", "--against", "none", stdin=GOOD.read_bytes())
    assert "InferenceService team-a/churn (standard input:2)" in done.out
    refused(run("preview", "-f", "-", stdin=b""), "standard input: contains no objects")


def test_a_pipe_that_the_shell_opened_is_read() -> None:
    """``-f <(command)``"""
    reader, writer = os.pipe()
    os.write(writer, GOOD.read_bytes())
    os.close(writer)
    try:
        done = run("preview", "-f", f"/dev/fd/{reader}", "--against", "none")
    finally:
        os.close(reader)
    assert "InferenceService team-a/churn" in done.out


@pytest.fixture
def site(tmp_path: Path) -> Iterator[str]:
    """A web server on loopback that has model.yaml."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            data = GOOD.read_bytes() if self.path == "/model.yaml" else b""
            self.send_response(200 if data else 404)
            self.end_headers()
            self.wfile.write(data)

        def log_message(self, *_: object) -> None:
            return

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        thread = threading.Thread(target=server.serve_forever, daemon=True)
        thread.start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()
        thread.join(5)


def test_urls_are_fetched_and_failures_reported(site: str) -> None:
    done = run("preview", "-f", f"{site}/model.yaml", "--against", "none")
    assert "InferenceService team-a/churn" in done.out
    refused(run("preview", "-f", f"{site}/gone.yaml"), "returned 404")
    refused(run("preview", "-f", "http://127.0.0.1:1/m.yaml"), "cannot be reached")


def test_a_kustomization_needs_a_program_that_is_named_when_missing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", str(tmp_path))
    refused(run("preview", "-k", tmp_path), "needs kustomize or kubectl")
    program = write(tmp_path / "kubectl", f"#!/bin/sh\n[ $1 = kustomize ] && /bin/cat {GOOD}\n")
    program.chmod(0o755)
    done = run("preview", "-k", tmp_path, "--against", "none")
    assert "InferenceService team-a/churn" in done.out
    write(program, "#!/bin/sh\necho no kustomization.yaml >&2\nexit 1\n")
    refused(run("preview", "-k", tmp_path), "failed: no kustomization.yaml")


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["preview"], "no input specified"),
        (["preview", "-f", GOOD, "-k", "."], "cannot be used together"),
        (["preview", "-f", GOOD, "--compat", "worse"], "compat must start with"),
        (["preview", "-f", GOOD, "--compat", "kserve,+Q999"], "not a known compatibility switch"),
        (["preview", "-f", GOOD, "--assume", "luck"], "invalid --assume value 'luck'"),
        (["preview", "-f", GOOD, "--write", "all"], "invalid --write value 'all'"),
        (["preview", "-f", GOOD, "--beside", "me"], "invalid --beside value"),
        (
            ["preview", "-f", GOOD, "--beside", "kserve", "--write", "routes,workloads"],
            "--beside kserve conflicts with --write workloads",
        ),
        (["preview", "-f", GOOD, "--provider", "nginx"], "unknown provider 'nginx'"),
        (["preview", "-f", GOOD, "--templates", "/nowhere"], "no such directory"),
        (["preview", "-f", GOOD, "--against", "/nowhere"], "is not a file or directory"),
        (["preview", "-f", GOOD, "--set", "x"], "is not CONFIGMAP"),
        (
            ["preview", "-f", GOOD, "--set", "inferenceservice-config.ingres.ingressDomain=x.org"],
            "unknown key ingres; did you mean ingress?",
        ),
        (["preview", "-f", GOOD, "--ignore", "IC9"], "is not a known finding code"),
        (
            ["preview", "-f", GOOD, "--config-namespace", "other"],
            "ConfigMap other/inferenceservice-config not found",
        ),
        (
            ["preview", "-f", GOOD, "--against", "cluster", "--request-timeout", "x"],
            "--request-timeout",
        ),
        (["check", "-f", GOOD, "--against", "none", "--request-timeout", "x"], "--request-timeout"),
        (["render", "-f", GOOD, "--compare", "istio"], "needs two providers"),
        (["render", "-f", GOOD, "--compare", "istio,x"], "unknown provider 'x'"),
        (["explain", "ftp://a/"], "is not an http or https URL"),
        (["explain", "http://a:b/"], "is not a URL"),
        (["explain", "http://a/", "-H", "x"], "invalid -H value"),
        (["explain", "http://a/", "-H", "a b: c"], "invalid -H value"),
        (["explain", "http://a b/"], "'a b' is not a valid host"),
        (["explain", "http://a/", "-H", "Host: a/b"], "'a/b' is not a valid host"),
        (["explain", "http://a/", "-X", "G ET"], "invalid -X value 'G ET'"),
        (["explain", "http://a/", "-d", "@/nowhere"], "the file cannot be read"),
        (["explain", "http://a/", "-d", "{}", "--answer", "x"], "invalid --answer value 'x'"),
        (["explain", "http://a/", "-d", "{}", "--answer", "x=@/nowhere"], "--answer @/nowhere"),
        (["explain", "http://a/", "--answer", "x=503"], "requires a request body"),
        (
            ["explain", ANIMALS, *GRAPHS, "-d", "{}", "--answer", "bredes=503"],
            "unknown step",
        ),
    ],
)
def test_invalid_flags_are_rejected(words: list[str | Path], message: str) -> None:
    refused(run(*words), message)


@pytest.mark.parametrize(
    ("header", "message"),
    [
        ("Authorization Bearer hunter2", "a header name and a colon"),
        ("Bearer hunter2: x", "a header name and a colon"),
        ("X-Api-Key: hunter2\r", "header x-api-key contains the character '\\r'"),
    ],
)
def test_an_invalid_header_is_not_printed(header: str, message: str) -> None:
    done = run("explain", "http://a/", "-H", header)
    refused(done, message)
    assert "hunter2" not in done.err


def test_usage_mistakes_end_with_two() -> None:
    """A mistake must never look like a difference."""
    for words in (["nonsense"], ["preview", "--nonsense"], ["preview", "-o", "xml"], ["explain"]):
        done = run(*words)
        assert (done.code, done.out) == (2, "")
        assert "Error" in done.err


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["describe", "isvc", "model", "more"], "Specify an object as KIND/NAME"),
        (["preview", "model.yaml"], "Pass files with -f"),
    ],
)
def test_extra_argument_gets_a_usage_hint(words: list[str], message: str) -> None:
    done = run(*words)
    assert done.code == 2
    assert message in done.err


def test_an_unquoted_header_is_not_echoed():
    done = run("explain", "http://a.example.com", "-H", "Authorization:", "Bearer", "sk-secret")
    assert done.code == 2
    assert "Quote each header" in done.err
    assert "sk-secret" not in done.err


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("timeout: 30", "timeout: soon", "spec.predictor.timeout"),
        ("trafficPercent: 10", "trafficPercent: ten", "trafficPercent"),
        ("trafficPercent: 10", "trafficPercent: 250", "trafficPercent"),
    ],
)
def test_invalid_field_is_reported_with_its_line(
    tmp_path: Path, old: str, new: str, message: str
) -> None:
    """`check` reports a finding and exits with 1. Other commands exit with 2."""
    text = GOOD.read_text().replace(old, new)
    path = write(tmp_path / "m.yaml", text)
    line = next(n for n, row in enumerate(text.splitlines(), 1) if new in row)
    done = run("preview", "-f", path, "--against", INPUTS / "base")
    assert done.code == 2
    assert message in done.err
    assert f"m.yaml:{line})" in done.err
    checked = run("check", "-f", path, "--against", "none")
    assert checked.code == 1
    assert message in checked.out


ODD = """\
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: odd, namespace: team-a}
spec:
  predictor:
    containers: [{name: kserve-container, image: a}]
    FIELD
"""


@pytest.mark.parametrize(
    ("field", "message"),
    [
        ('deploymentStrategy: {rollingUpdate: "25%"}', "deploymentStrategy.rollingUpdate"),
        ("autoScaling: {metrics: [null]}", "autoScaling.metrics"),
        ("autoScaling: {behavior: [x]}", "autoScaling.behavior"),
    ],
)
def test_invalid_schemaless_field_does_not_affect_other_objects(
    tmp_path: Path, field: str, message: str
) -> None:
    odd = write(tmp_path / "odd.yaml", ODD.replace("FIELD", field))
    done = run("preview", "-f", odd, "-f", GOOD, "--against", INPUTS / "base", "-o", "summary")
    assert done.code == 2
    assert message in done.err
    assert "created InferenceService team-a/churn" in done.out
    done = run("preview", "-f", GOOD, "--against", odd.parent, "-o", "summary")
    assert done.code == 1
    assert message in done.err
    assert "the object is ignored" in done.err


BROKEN_SHAPES = """\
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: v, namespace: d}
spec:
  hosts: 5
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: v, namespace: d}
spec:
  parentRefs: [q]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: v, namespace: d}
spec:
  rules: [1]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: {ingressDomain: example.org}
"""


@pytest.mark.parametrize("command", ["preview", "render", "check", "explain http://a.b/"])
def test_fields_of_the_wrong_type_are_reported(tmp_path: Path, command: str) -> None:
    """Files have not been validated by an API server, so any field can have any type."""
    path = write(tmp_path / "m.yaml", BROKEN_SHAPES)
    refused(
        run(*command.split(), "-f", path, "--against", "none"),
        "m.yaml:5: spec.hosts: must be a list, not an integer",
        "m.yaml:11: spec.parentRefs[0]: must be a mapping, not a string",
        "m.yaml:17: spec.rules[0]: must be a mapping, not an integer",
        "m.yaml:23: data.ingress: must be a string, not a mapping",
    )


@pytest.mark.parametrize("command", ["preview", "render", "check"])
def test_control_characters_in_input_are_escaped(tmp_path: Path, command: str) -> None:
    name = 'apiVersion: v1\nkind: Service\nmetadata: {name: "a\\e]0;b\\a"}\n'
    done = run(command, "-f", write(tmp_path / "m.yaml", name), "--against", "none")
    refused(done, "m.yaml:3: metadata.name: contains a non-printable character")
    assert done.err.replace("\n", "").isprintable()
    value = GOOD.read_text().replace("deploymentMode: Standard", 'deploymentMode: "\\e[2J\\u202e"')
    done = run(command, "-f", write(tmp_path / "n.yaml", value), "--against", "none")
    assert "deploymentMode" in done.err + done.out
    assert (done.err + done.out).replace("\n", "").isprintable()


def test_invalid_object_names_are_rejected(tmp_path: Path) -> None:
    text = "apiVersion: v1\nkind: Service\nmetadata:\n  name: %s\n  namespace: %s\n"
    path = write(
        tmp_path / "m.yaml", "---\n".join((text % ("a" * 300, "d"), text % ("a/b", "../x")))
    )
    refused(
        run("preview", "-f", path, "--against", "none"),
        "m.yaml:4: metadata.name: has 300 characters",
        "m.yaml:10: metadata.name: 'a/b' is not a valid name",
        "m.yaml:11: metadata.namespace: label '../x' must consist of",
    )


def test_lists_in_lists_and_lists_of_a_kind_are_unfolded(tmp_path: Path) -> None:
    text = """\
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: ServiceList
  items:
  - metadata: {name: a, namespace: d}
"""
    done = run("preview", "-f", write(tmp_path / "m.yaml", text), "--against", "none", "-q")
    assert "+ created Service d/a" in done.out
    nested = text.replace("- apiVersion: v1\n  kind: ServiceList\n  items:\n", "")
    broken = nested.replace("items:\n  - metadata: {name: a, namespace: d}", "items: {a: b}")
    refused(
        run("preview", "-f", write(tmp_path / "n.yaml", broken), "--against", "none"),
        "n.yaml:3: items: a List needs items",
    )


def test_configuration_errors_are_reported_once_with_their_lines(tmp_path: Path) -> None:
    config = """\
---
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: "{"
  deploy: "[1]"
---
"""
    path = write(tmp_path / "m.yaml", config + GOOD.read_text())
    for command in ("preview", "render"):
        done = run(command, "-f", path, "--against", "none")
        assert done.code == 2
        where = "(ConfigMap kserve/inferenceservice-config"
        assert [line.count(where) for line in done.err.splitlines() if "error" in line] == [1, 1]
        assert "m.yaml:6) data.ingress: unable to parse ingress config json" in done.err
        assert "m.yaml:7) data.deploy: unable to parse deploy config json" in done.err
        assert "fix key ingress of ConfigMap kserve/inferenceservice-config" in done.err


@pytest.mark.parametrize(
    ("key", "value", "message"),
    [
        ("ingress", "{", "ingress"),
        ("ingress", '{"domainTemplate": "{{ .Name "}', "domainTemplate"),
        ("ingress", '{"ingressGateway": 3}', "ingress"),
    ],
)
def test_invalid_configuration_value_is_rejected(key: str, value: str, message: str) -> None:
    done = run(
        "preview",
        "-f",
        GOOD,
        "--against",
        INPUTS / "base",
        "--set",
        f"inferenceservice-config.data.{key}={value}",
    )
    assert done.code == 2
    assert message in done.err


def test_full_disk_is_reported_as_a_system_error(monkeypatch: pytest.MonkeyPatch) -> None:
    def full(*_: object) -> None:
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    monkeypatch.setattr("ingressctl.cli.output.console.Printer.print_lines", full)
    done = run("preview", "-f", GOOD, "--against", GOOD.parent / "base", "-q")
    refused(done, "error: system call failed: No space left on device")


@pytest.mark.parametrize("closed", ["stdout", "stderr"])
def test_closed_standard_stream_does_not_change_the_exit_code(
    monkeypatch: pytest.MonkeyPatch, closed: str
) -> None:
    monkeypatch.setattr(sys, closed, None)
    with pytest.raises(SystemExit) as ended:
        main.main(["check", f"-f{GOOD}", f"--against={INPUTS / 'base'}", "--setup=beside", "-q"])
    getattr(sys, closed).close()
    assert not ended.value.code


def test_internal_error_prints_no_traceback(monkeypatch: pytest.MonkeyPatch) -> None:
    """--debug shows the traceback; nothing else does."""

    def broken(*_: object, **__: object) -> None:
        raise RuntimeError("something impossible")

    monkeypatch.setattr(manifest_files, "read", broken)
    done = run("preview", "-f", GOOD)
    assert done.code == 2
    assert "unexpected RuntimeError: something impossible" in done.err


def test_unknown_gateway_error_lists_the_known_gateways() -> None:
    words = ("explain", "http://x.example.com/", "-f", GOOD, "--against", INPUTS / "base")
    refused(run(*words, "--via", "nope"), "unknown gateway 'nope'; known gateways:", "mesh")


def test_invalid_output_format_gets_a_plain_error() -> None:
    done = run("check", "-o", "xml")
    assert done.code == 2
    assert "'xml' is not one of" in done.err
    assert "Value error" not in done.err


def test_misspelled_kind_is_reported_even_with_quiet(tmp_path: Path) -> None:
    text = GOOD.read_text().replace("kind: InferenceService", "kind: InferenceServise")
    bad = write(tmp_path / "m.yaml", text)
    done = run("preview", "-q", "-f", bad, "--against", "none")
    assert "did you mean InferenceService (serving.kserve.io)?" in done.err
    assert f"{bad}:" in done.err


@pytest.mark.parametrize("command", ["preview", "render", "explain", "up --dump"])
def test_missing_runtime_error_suggests_a_fix(tmp_path: Path, command: str) -> None:
    status = "\nstatus: {conditions: [{type: Ready, status: 'False'}]}\n"
    model = write(tmp_path / "m.yaml", GOOD.read_text() + status)
    words = command.split()
    if command == "explain":
        words.append("http://churn-team-a.example.com/")
    over = () if words[0] == "up" else ("--against", "none")
    done = run(*words, "-f", model, *over)
    assert done.code == 2
    assert "no runtime found" in done.err
    assert "add the cluster's ServingRuntimes to the input, or use --assume" in done.err
    assert "correct the component" not in done.err
    assert run(*words, "-f", model, *over, "--assume", "ready").code < 2

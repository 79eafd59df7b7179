"""With a cluster as the baseline, commands only read, paginate, and report what they cannot see."""

import socket
from pathlib import Path

import pytest

from tests import tiers
from tests.apiserver.server import too_many_requests
from tests.apiserver.threaded import ThreadedApiServer
from tests.cli.cli_runner import run
from tests.cli.recorded_cluster import TAKEOVER, load

SERVICES = TAKEOVER / "inferenceservices.yaml"


@pytest.mark.slow
def test_a_cluster_is_taken_over_without_a_change(api: ThreadedApiServer, tmp_path: Path) -> None:
    load(api)
    config = api.kubeconfig(tmp_path / "config")
    done = run("preview", "-f", SERVICES, "--kubeconfig", config, "--compat", "kserve")
    assert done.out == "0 to create, 0 to change, 0 to remove; 0 warnings\n"
    assert done.code == 0
    assert 'using context "' in done.err


@pytest.mark.slow
def test_only_gets_are_sent_with_the_token_and_in_pages(
    api: ThreadedApiServer, tmp_path: Path
) -> None:
    load(api)
    config = api.kubeconfig(tmp_path / "config")
    run("preview", "-f", SERVICES, "--kubeconfig", config, "--as", "jane", "--as-group", "dev")
    assert {method for method, _, _ in api.requests} == {"GET"}
    assert all(headers["Authorization"] == "Bearer secret" for _, _, headers in api.requests)
    assert all(headers["Impersonate-User"] == "jane" for _, _, headers in api.requests)
    assert all(headers["Impersonate-Group"] == "dev" for _, _, headers in api.requests)
    assert any("continue=" in path for _, path, _ in api.requests)
    assert not [path for _, path, _ in api.requests if path.startswith("/api/v1/configmaps")]


def test_a_kind_that_may_not_be_listed_is_named(api: ThreadedApiServer, tmp_path: Path) -> None:
    load(api)
    api.errors["namespaces"] = 403
    config = api.kubeconfig(tmp_path / "config")
    done = run("preview", "-f", SERVICES, "--kubeconfig", config, "--compat", "kserve")
    assert "no permission to list namespaces in all namespaces (skipped)" in done.err
    assert "request list permission on namespaces" in done.err
    assert "namespaces is forbidden" in done.err
    assert done.code == 0


@pytest.mark.parametrize(
    "words",
    tiers.sample(
        [
            ("preview", "-f", SERVICES),
            ("explain", "http://churn-xgb-default.example.com/"),
            ("check",),
            ("describe", "isvc/churn-xgb"),
            ("get", "routes"),
            ("wait", "isvc/churn-xgb", "--timeout", "0"),
        ],
        unpack=False,
    ),
    ids=lambda words: words[0],
)
def test_every_command_names_missing_permissions(
    words: tuple[str | Path, ...], api: ThreadedApiServer, tmp_path: Path
) -> None:
    load(api)
    api.errors |= {"gateways": 403, "configmaps": 403}
    config = api.kubeconfig(tmp_path / "config", namespace="default")
    done = run(*words, "-q", "--kubeconfig", config)
    assert (
        "warning: cluster: no permission to list gateways.gateway.networking.k8s.io in all "
        "namespaces (skipped): gateways is forbidden (request list permission on "
        "gateways.gateway.networking.k8s.io in all namespaces)" in done.err
    )
    assert "request list permission on configmaps in namespace kserve" in done.err
    assert done.out
    assert done.code in (0, 1)
    loud = run(*words, "--kubeconfig", config)
    assert "no permission to read ConfigMap kserve/inferenceservice-config" in loud.err
    named = run(*words, "--kubeconfig", config, "--config-namespace", "kserve")
    assert named.code == 2
    assert "no permission to read ConfigMap kserve/inferenceservice-config" in named.err


@pytest.mark.slow
def test_transient_api_errors_are_retried(api: ThreadedApiServer, tmp_path: Path) -> None:
    """An API server returns 429 under load, and 503 while it starts."""
    load(api)
    api.transient_errors["inferenceservices"] = [429, 503]
    config = api.kubeconfig(tmp_path / "config")
    done = run("preview", "-f", SERVICES, "--kubeconfig", config, "--compat", "kserve")
    assert done.out == "0 to create, 0 to change, 0 to remove; 0 warnings\n"
    asked = [
        path for _, path, _ in api.requests if path.split("?")[0].endswith("/inferenceservices")
    ]
    assert len(asked) >= 3
    assert api.transient_errors["inferenceservices"] == []


@pytest.mark.slow
def test_a_retry_waits_as_long_as_the_server_asks(api: ThreadedApiServer, tmp_path: Path) -> None:
    load(api)
    refusals = iter([too_many_requests(1)])
    api.faults.append(lambda *_: next(refusals, None))
    assert run("get", "isvc", "--kubeconfig", api.kubeconfig(tmp_path / "config")).code == 0
    assert api.log[1].at - api.log[0].at >= 1


@pytest.mark.parametrize("command", ["get isvc --request-timeout", "wait isvc/a --timeout"])
def test_throttling_is_not_blamed_on_the_kubeconfig(
    api: ThreadedApiServer, tmp_path: Path, command: str
) -> None:
    api.faults.append(lambda *_: too_many_requests(50))
    done = run(*command.split(), "20s", "--kubeconfig", api.kubeconfig(tmp_path / "config"))
    assert done.code == 2
    assert "overloaded or unavailable; try again in 50 s" in done.err
    assert "network" not in done.err


def test_objects_without_namespace_get_that_of_the_context(
    api: ThreadedApiServer, tmp_path: Path
) -> None:
    config = api.kubeconfig(tmp_path / "config")
    manifest = tmp_path / "m.yaml"
    manifest.write_text("apiVersion: v1\nkind: Service\nmetadata:\n  name: s\n")
    done = run("preview", "-f", manifest, "--kubeconfig", config)
    assert "created Service team/s" in done.out


@pytest.mark.parametrize(
    "form", tiers.sample(["diff", "human", "summary", "yaml", "json", "github"], 2)
)
def test_unreachable_cluster_exits_2_in_every_format(tmp_path: Path, form: str) -> None:
    with ThreadedApiServer() as gone:
        config = gone.kubeconfig(tmp_path / "config")
    done = run("preview", "-f", SERVICES, "--kubeconfig", config, "-o", form)
    assert done.code == 2
    assert done.out == ""
    assert "cannot be reached" in done.err


def test_a_silent_cluster_ends_with_the_time_limit(tmp_path: Path) -> None:
    """The port accepts connections but never responds."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        config = ThreadedApiServer().kubeconfig(tmp_path / "config", url=url)
        done = run("preview", "-f", SERVICES, "--kubeconfig", config, "--request-timeout", "200ms")
    assert done.code == 2
    assert "did not respond within 0.2 s" in done.err


def test_rejected_credentials_exit_2(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.errors["services"] = 401
    config = api.kubeconfig(tmp_path / "config")
    done = run("preview", "-f", SERVICES, "--kubeconfig", config)
    assert done.code == 2
    assert "returned 401" in done.err


def test_a_context_that_is_not_there_is_named(api: ThreadedApiServer, tmp_path: Path) -> None:
    config = api.kubeconfig(tmp_path / "config")
    done = run("preview", "-f", SERVICES, "--kubeconfig", config, "--context", "two")
    assert done.code == 2
    assert "two" in done.err


def test_against_cluster_requires_a_kubeconfig() -> None:
    done = run("preview", "-f", SERVICES, "--against", "cluster")
    assert done.code == 2
    assert "no kubeconfig found" in done.err


def test_get_reports_forbidden_instead_of_not_found(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.errors["inferenceservices"] = 403
    done = run("get", "isvc", "iris", "--kubeconfig", api.kubeconfig(tmp_path / "config"))
    assert done.code == 2
    assert "cannot look up isvc iris" in done.err

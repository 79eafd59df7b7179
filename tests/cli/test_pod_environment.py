"""Commands cope with the environment, limits and resolver that a kubelet gives them."""

import re
import resource
import subprocess
import sys

import pytest

from ingressctl.cli import main, options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_domain
from tests.cli import cli_runner

VARIABLES = sorted(
    {
        options.to_envvar(flag)
        for name in main.COMMANDS
        for param in main.load(name).params
        for flag in param.opts
        if flag.startswith("--")
    }
)


@pytest.mark.parametrize("protocol", ["tcp", "udp", "sctp"])
@pytest.mark.parametrize("command", ["run", "router", "activator", "up"])
def test_service_links_are_not_read_as_flags(command, protocol):
    links = {name: f"{protocol}://10.96.0.7:80" for name in VARIABLES if name.endswith("_PORT")}
    # The invalid value ends each command after its flags have been parsed.
    expected = cli_runner.run(command, "--compat=wrong")
    assert "Invalid value" not in expected.err
    assert cli_runner.run(command, "--compat=wrong", variables=links) == expected


def test_a_port_variable_that_is_not_a_service_link_is_read():
    result = cli_runner.run("run", variables={"INGRESSCTL_GATEWAY_PORT": "90000"})
    assert "--gateway-port" in result.err


def test_no_flag_has_the_name_of_another_kind_of_service_link():
    """Those have plain numbers and addresses as values, so they could not be told from a flag."""
    link = re.compile(r".*_(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_\d+_.*)")
    assert not list(filter(link.fullmatch, VARIABLES))


def test_the_open_file_limit_is_raised_to_the_hard_limit():
    hard = min(resource.getrlimit(resource.RLIMIT_NOFILE)[1], 4096)
    script = f"""
import resource
from ingressctl.cli import process_setup
resource.setrlimit(resource.RLIMIT_NOFILE, (64, {hard}))
process_setup.prepare()
print(*resource.getrlimit(resource.RLIMIT_NOFILE))
"""
    assert subprocess.check_output([sys.executable, "-c", script], text=True) == f"{hard} {hard}\n"


@pytest.mark.parametrize(
    ("resolv_conf", "variable", "expected"),
    [
        ("search a.svc.corp.internal svc.corp.internal corp.internal", "x.y", "corp.internal"),
        ("nameserver 10.0.0.10\nsearch\ta.svc.k8s. svc.K8s. k8s.\n", "", "k8s"),
        ("search svc.svc.corp svc.corp corp", "", "corp"),
        ("# search svc.corp.internal\nsearch example.org", "", "cluster.local"),
        ("search example.org", "corp.internal", "corp.internal"),
        (None, "", "cluster.local"),
    ],
)
def test_the_cluster_domain_is_detected(tmp_path, monkeypatch, resolv_conf, variable, expected):
    if resolv_conf is not None:
        (tmp_path / "resolv.conf").write_text(resolv_conf)
    monkeypatch.setattr(cluster_domain, "RESOLV_CONF", tmp_path / "resolv.conf")
    monkeypatch.setenv("CLUSTER_DOMAIN", variable)
    assert cluster_domain.detect_in_pod() == expected


def test_the_cluster_domain_is_read_from_published_addresses():
    urls = ("http://a.b.svc.corp.internal:8080/v1", "http://a.example.com", None)
    objects = [{}, *({"status": {"address": {"url": url}}} for url in urls)]
    assert cluster_domain.detect_in_objects(objects) == "corp.internal"
    assert cluster_domain.detect_in_objects([{"status": {"address": "x"}}]) == "cluster.local"


def test_an_invalid_cluster_domain_is_refused():
    with pytest.raises(CommandError, match="invalid --cluster-domain value 'a b'"):
        cluster_domain.parse("a b")


def test_the_cluster_domain_flag_changes_every_internal_host():
    files = ("-f", "examples/demo/knative.yaml", "-f", "examples/demo/configuration.yaml")
    result = cli_runner.run("render", *files, "--cluster-domain=corp.internal")
    assert "knative-local-gateway.istio-system.svc.corp.internal" in result.out
    assert "cluster.local" not in result.out


def test_the_first_process_of_a_container_ends_on_sigterm_while_it_starts():
    """The kernel drops the signal of that process, as it does an ignored one."""
    program = (
        "import os, signal; from ingressctl.cli import main;"
        "signal.signal(signal.SIGTERM, signal.SIG_IGN); os.getpid = lambda: 1;"
        "main.load = lambda name: signal.raise_signal(signal.SIGTERM); main.main(['activator'])"
    )
    assert subprocess.run([sys.executable, "-c", program], check=False).returncode == 143

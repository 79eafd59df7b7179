"""Run a client.authentication.k8s.io credential plugin."""

import asyncio
import base64
import contextlib
import math
import os
import shutil
import signal
import subprocess
import sys
from datetime import datetime
from typing import Any

import msgspec

from ingressctl.api.records import Record
from ingressctl.cluster.client.kubeconfig.credentials import Credentials, format_bearer
from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError
from ingressctl.cluster.client.kubeconfig.files import decode, read_field
from ingressctl.cluster.client.kubeconfig.schema import Cluster, ExecConfig

API_VERSIONS = ("client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1")
CLUSTER_EXTENSION = "client.authentication.k8s.io/exec"
LOGIN_TIMEOUT_SECONDS = 300.0
MAX_OUTPUT_BYTES = 1 << 20


class PluginOptions(Record):
    """The request timeout in seconds, and whether a plugin may prompt or write to stderr."""

    timeout: float | None
    use_terminal: bool = True


class _Status(msgspec.Struct, rename="camel"):
    token: str = ""
    client_certificate_data: str = ""
    client_key_data: str = ""
    expiration_timestamp: datetime | None = None


class _ExecCredential(msgspec.Struct, rename="camel"):
    api_version: str = ""
    kind: str = "ExecCredential"
    status: _Status = msgspec.field(default_factory=_Status)


class _PluginProtocol(asyncio.SubprocessProtocol):
    """Collects stdout. Reports the exit separately, as a grandchild may keep the pipe open."""

    def __init__(self) -> None:
        self.output = bytearray()
        self.output_done = asyncio.Event()
        self.exited = asyncio.Event()

    def pipe_data_received(self, fd: int, data: bytes) -> None:
        self.output += data
        if len(self.output) > MAX_OUTPUT_BYTES:
            self.output_done.set()

    def pipe_connection_lost(self, fd: int, exc: Exception | None) -> None:
        self.output_done.set()

    def process_exited(self) -> None:
        self.exited.set()


async def run_plugin(config: ExecConfig, cluster: Cluster, options: PluginOptions) -> Credentials:
    """Run the plugin and return its credentials. Raises KubeconfigError."""
    _validate(config)
    name = f"exec plugin {config.command!r}"
    interactive = config.interactive_mode != "Never" and options.use_terminal and os.isatty(0)
    if config.interactive_mode == "Always" and not interactive:
        raise KubeconfigError(f"{name} has interactiveMode Always, but stdin is not a terminal")
    timeout = options.timeout or LOGIN_TIMEOUT_SECONDS
    if interactive:
        timeout = max(timeout, LOGIN_TIMEOUT_SECONDS)
    environment = _build_environment(config, cluster, interactive)
    try:
        async with asyncio.timeout(timeout):
            output = await _execute(config, environment, interactive, options.use_terminal)
        return _parse_output(output, config.api_version)
    except TimeoutError:
        raise KubeconfigError(
            f"{name} timed out after {timeout:g} s; log in first, or raise --request-timeout"
        ) from None
    except FileNotFoundError:
        hint = "".join(filter(str.isprintable, " ".join(config.install_hint.split())))
        raise KubeconfigError(
            f"{name} was not found; {hint or 'install it or correct exec.command'}"
        ) from None
    except (KubeconfigError, OSError, ValueError) as error:
        raise KubeconfigError(f"{name} failed: {error}") from None


def _validate(config: ExecConfig) -> None:
    if not config.command:
        raise KubeconfigError("exec.command must be set")
    if config.api_version not in API_VERSIONS:
        raise KubeconfigError(f"exec.apiVersion must be {' or '.join(API_VERSIONS)}")
    if config.interactive_mode not in ("", "Never", "IfAvailable", "Always"):
        raise KubeconfigError("exec.interactiveMode must be Never, IfAvailable or Always")
    if not all(variable.name for variable in config.env):
        raise KubeconfigError("every entry of exec.env needs a name")


def _build_environment(config: ExecConfig, cluster: Cluster, interactive: bool) -> dict[str, str]:
    spec: dict[str, Any] = {"interactive": interactive}
    if config.provide_cluster_info:
        spec["cluster"] = _build_cluster_info(cluster)
    request = {"kind": "ExecCredential", "apiVersion": config.api_version, "spec": spec}
    return {
        **os.environ,
        **{variable.name: variable.value for variable in config.env},
        "KUBERNETES_EXEC_INFO": msgspec.json.encode(request).decode(),
    }


def _build_cluster_info(cluster: Cluster) -> dict[str, Any]:
    authority = read_field(
        "certificate-authority", cluster.certificate_authority, cluster.certificate_authority_data
    )
    fields = {
        "server": cluster.server,
        "tls-server-name": cluster.tls_server_name,
        "insecure-skip-tls-verify": cluster.insecure_skip_tls_verify,
        "certificate-authority-data": base64.b64encode(authority).decode(),
        "proxy-url": cluster.proxy_url,
        "disable-compression": cluster.disable_compression,
    }
    extensions = {entry.name: entry.extension for entry in cluster.extensions}
    info = {key: value for key, value in fields.items() if value}
    return {**info, "config": extensions.get(CLUSTER_EXTENSION)}


async def _execute(
    config: ExecConfig, environment: dict[str, str], interactive: bool, use_terminal: bool
) -> bytes:
    # In its own session, a plugin can be killed with its children but cannot open /dev/tty.
    detached = sys.platform != "win32" and not (interactive or (use_terminal and os.isatty(2)))
    process, protocol = await asyncio.get_running_loop().subprocess_exec(
        _PluginProtocol,
        _find_command(config.command),
        *config.args,
        env=environment,
        stdin=None if interactive else subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=None if use_terminal else subprocess.DEVNULL,
        start_new_session=detached,
    )
    with contextlib.closing(process):
        try:
            output = await _read_output(protocol)
        except BaseException:
            with contextlib.suppress(OSError):
                if detached:
                    os.killpg(process.get_pid(), signal.SIGKILL)
                else:
                    process.kill()
                await protocol.exited.wait()
            raise
    if code := process.get_returncode():
        raise KubeconfigError(f"exit code {code}")
    return output


def _find_command(command: str) -> str:
    """Search the PATH of this process, as kubectl does, even if exec.env sets another."""
    return shutil.which(command) or command


async def _read_output(protocol: _PluginProtocol) -> bytes:
    await protocol.output_done.wait()
    if len(protocol.output) > MAX_OUTPUT_BYTES:
        raise KubeconfigError(f"its output exceeds {MAX_OUTPUT_BYTES} bytes")
    await protocol.exited.wait()
    return bytes(protocol.output)


def _parse_output(output: bytes, api_version: str) -> Credentials:
    response = decode(output, _ExecCredential, "its output")
    if (response.api_version, response.kind) != (api_version, "ExecCredential"):
        raise KubeconfigError(f"its output is not an ExecCredential of apiVersion {api_version}")
    status = response.status
    if bool(status.client_certificate_data) != bool(status.client_key_data):
        raise KubeconfigError("it returned only one of clientCertificateData and clientKeyData")
    if not (status.token.strip() or status.client_certificate_data):
        raise KubeconfigError("it returned neither a token nor a client certificate")
    return Credentials(
        format_bearer(status.token),
        status.client_certificate_data.encode(),
        status.client_key_data.encode(),
        status.expiration_timestamp.timestamp() if status.expiration_timestamp else math.inf,
    )

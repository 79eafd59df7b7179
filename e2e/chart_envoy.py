"""Run the chart's Envoy locally, with its bootstrap and the real certificate Secret."""

import base64
import json
import shutil
from collections.abc import Mapping
from typing import Any

from e2e import charts
from e2e.bed import http_checks, poll, ports
from e2e.bed.bed import Bed
from e2e.bed.processes import Process
from ingressctl.proxy.local import envoy
from ingressctl.reconcile.resources import rbac

HOST = f"{rbac.XDS_SERVICE}.{charts.NAMESPACE}.svc"
KEYS = ("ca.crt", "client.crt", "client.key")
SECONDS = 30


class ChartEnvoy:
    """One gateway pod, run as a process and a component of the test cluster."""

    name = "envoy of the chart"

    def __init__(self, bed: Bed, values: Mapping[str, Any], *, xds: int) -> None:
        self.folder = envoy.create_socket_directory()  # short enough for a socket
        self._bed = bed
        self._xds = xds
        (self.health,) = ports.allocate(1)
        objects = charts.render(values)
        for name, text in charts.find_object(objects, "ConfigMap", "ingressctl-gateway")[
            "data"
        ].items():
            (self.folder / name).write_text(self._localize(text))
        deployment = charts.find_object(objects, "Deployment", "ingressctl-gateway")
        (container,) = deployment["spec"]["template"]["spec"]["containers"]
        command = [envoy.find_binary(), *(self._localize(arg) for arg in container["args"])]
        command += ["--log-level", "warning"]
        self._process = Process(self.name, command, log=bed.logs / "envoy.log")

    @property
    def pid(self) -> int:
        """The process ID, or 0 if it is not running."""
        return self._process.pid

    def start(self) -> None:
        """Write the Secret's files, start Envoy and wait for its first configuration."""
        data = poll.until("the Secret", self._read_secret, seconds=SECONDS)
        for key in KEYS:
            (self.folder / key).write_bytes(base64.b64decode(data[key]))
        self._process.start(self._is_ready, seconds=SECONDS)

    def check(self) -> None:
        """Raise ProcessExitedError if Envoy has exited."""
        self._process.check()

    def stop(self) -> None:
        """Stop Envoy and remove its directory."""
        self._process.stop()
        shutil.rmtree(self.folder, ignore_errors=True)

    def _is_ready(self) -> bool:
        try:
            return (
                http_checks.get_from_socket(self.folder / "admin.sock", "/ready")[1].strip()
                == "LIVE"
            )
        except OSError:
            return False

    def _read_secret(self) -> dict[str, str] | None:
        args = ("get", "secret", rbac.CERTIFICATES, "-n", charts.NAMESPACE, "-o=json")
        text = self._bed.kubectl(*args, "--ignore-not-found")
        return json.loads(text)["data"] if text.strip() else None

    def _localize(self, text: str) -> str:
        for old, new in (
            ("/etc/ingressctl/bootstrap", str(self.folder)),
            ("/etc/ingressctl/certificates/..data", str(self.folder)),
            ("/etc/ingressctl/certificates", str(self.folder)),
            ("/tmp/admin.sock", str(self.folder / "admin.sock")),
            (f"address: {HOST}", "address: 127.0.0.1"),
            (f"ingressctl-gateway-peers.{charts.NAMESPACE}.svc", "127.0.0.1"),
            ("port_value: 18000", f"port_value: {self._xds}"),
            ("port_value: 8081", f"port_value: {self.health}"),
            ("$(POD_NAMESPACE).$(POD_NAME)", "gateway-0"),
        ):
            text = text.replace(old, new)
        return text

"""Run the chart's gateway container on loopback, with a local xDS server instead of a cluster."""

import asyncio
import contextlib

import yaml

from e2e import charts
from ingressctl.providers.envoy.options import DEFAULTS
from ingressctl.proxy.local import bootstrap, envoy
from tests.envoy.rig import Rig


class GatewayPod(envoy.EnvoyProcess):
    """Envoy with the chart's bootstrap, arguments, environment and preStop hook."""

    def __init__(self, directory, values):
        super().__init__(directory)
        self.health_port = envoy.claim_port(0)
        gateway = {"enabled": True, "address": "127.0.0.1", **values}
        objects = charts.render({"providers": ["envoy"], "gateway": gateway})
        deployment = charts.find_object(objects, "Deployment", "ingressctl-gateway")
        (self._container,) = deployment["spec"]["template"]["spec"]["containers"]
        for name, text in charts.find_object(objects, "ConfigMap", "ingressctl-gateway")[
            "data"
        ].items():
            (directory / name).write_text(self._localize(text))
        config = yaml.safe_load((directory / "envoy.yaml").read_text())
        (xds,) = bootstrap.build_bootstrap(directory)["static_resources"]["clusters"]
        config["static_resources"]["clusters"][0] = xds
        (directory / "envoy.yaml").write_text(yaml.safe_dump(config))

    async def start(self):
        """Start the container process."""
        self._process = await self._spawn(self._container["args"])

    async def terminate(self):
        """Run the preStop hook and then send SIGTERM, as the kubelet does."""
        program, *args = self._container["lifecycle"]["preStop"]["exec"]["command"]
        assert program == "envoy", "the image contains no other program"
        hook = await self._spawn(args)
        try:
            assert await hook.wait() == 0, self.tail_log()
        finally:
            with contextlib.suppress(ProcessLookupError):
                hook.kill()
        await self.stop()

    async def _spawn(self, args):
        env = {item["name"]: item.get("value", "") for item in self._container["env"]}
        with self.log.open("ab") as log:
            return await asyncio.create_subprocess_exec(
                envoy.find_binary(), *map(self._localize, args), env=env, stdout=log, stderr=log
            )

    def _localize(self, text):
        return (
            text.replace("/tmp/", f"{self.directory}/")
            .replace("/etc/ingressctl/bootstrap", str(self.directory))
            .replace("port_value: 8081", f"port_value: {self.health_port}")
        )


def build_rig(options=DEFAULTS, **values):
    """Return a rig whose Envoy is the chart's pod with these `gateway` values."""
    rig = Rig(options=options)
    rig.gateway.envoy = GatewayPod(rig.gateway.envoy.directory, values)
    return rig

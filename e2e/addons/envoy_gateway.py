"""Install Envoy Gateway from its own chart, with the GatewayClass `eg`.

Running this module under `e2e.pods.private` opens a shell beside such a cluster.
"""

import contextlib
import json
import os
import shutil
import subprocess
import sys
import threading
import time
from pathlib import Path

import yaml

from e2e.addons import manifests
from e2e.bed import go_build, go_modules, poll, programs
from e2e.bed.bed import Bed
from e2e.bed.kubectl import KubectlError
from e2e.pods import shell

NAMESPACE = "envoy-gateway-system"
CLASS = "eg"
PUBLIC, LOCAL = "knative-gateway", "knative-local-gateway"
INSTALL_SECONDS = 300

_PROBES = ("startupProbe", "livenessProbe", "readinessProbe")
_VALUES = {
    "topologyInjector": {"enabled": False},
    "config": {"envoyGateway": {"extensionApis": {"enableEnvoyPatchPolicy": True}}},
    "deployment": {"envoyGateway": {name: {"timeoutSeconds": 5} for name in _PROBES}},
}
# Simulated pods share PID 1 and /tmp with the machine, and the shutdown manager writes to both.
# This hook drains Envoy as that would, for its least duration.
_DRAIN = "curl -sX POST 127.0.0.1:19000/healthcheck/fail; sleep 10"
_CLASS = f"""
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyProxy
metadata: {{name: {CLASS}, namespace: {NAMESPACE}}}
spec:
  concurrency: 1
  provider:
    type: Kubernetes
    kubernetes:
      envoyDeployment:
        patch:
          type: StrategicMerge
          value:
            spec:
              template:
                spec:
                  containers:
                  - {{name: shutdown-manager, $patch: delete}}
                  - name: envoy
                    lifecycle:
                      preStop: {{httpGet: null, exec: {{command: [sh, -c, "{_DRAIN}"]}}}}
                    livenessProbe: null
                    startupProbe: null
                    readinessProbe: {{timeoutSeconds: 5, failureThreshold: 3, periodSeconds: 2}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {{name: {CLASS}}}
spec:
  controllerName: gateway.envoyproxy.io/gatewayclass-controller
  parametersRef:
    {{group: gateway.envoyproxy.io, kind: EnvoyProxy, name: {CLASS}, namespace: {NAMESPACE}}}
"""
_GATEWAY = """
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyProxy
metadata: {{name: {name}, namespace: {namespace}}}
spec:
  mergeType: JSONMerge
  provider: {{type: Kubernetes, kubernetes: {{envoyService: {{name: {name}, type: {kind}}}}}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {{name: {name}, namespace: {namespace}}}
spec:
  gatewayClassName: {class_name}
  infrastructure:
    parametersRef: {{group: gateway.envoyproxy.io, kind: EnvoyProxy, name: {name}}}
  listeners:
  - {{name: http, port: 80, protocol: HTTP, allowedRoutes: {{namespaces: {{from: All}}}}}}
"""


def install(bed: Bed) -> None:
    """Install it and the Gateway API's CRDs in a cluster that has none. Raises UnavailableError."""
    values = bed.folder / "envoy-gateway.json"
    values.write_text(json.dumps(_VALUES))
    # The cluster runs no Jobs, so the work of the chart's hook is done here.
    flags = ("-n", NAMESPACE, "--create-namespace", "--no-hooks", f"--values={values}")
    chart = _copy_chart(bed.folder)
    _create_crds(bed, chart)
    _run(bed, programs.HELM, "install", CLASS, str(chart), "--skip-crds", *flags)
    _run(bed, programs.ENVOY_GATEWAY, "certgen", "--disable-topology-injector")
    bed.apply(_CLASS)


def _create_crds(bed: Bed, chart: Path) -> None:
    """Create them in turn. Helm sends all at once, and on a busy machine the largest times out."""
    for path in sorted((chart / "charts" / "crds" / "crds").rglob("*.yaml")):
        for definition in filter(None, yaml.load_all(path.read_text("utf-8"), yaml.CSafeLoader)):
            bed.add_crds([definition])


def add_gateway(bed: Bed, name: str, service_type: str) -> None:
    """Create a Gateway for all namespaces, whose proxies have a Service of the same name."""
    bed.apply(_GATEWAY.format(name=name, namespace=NAMESPACE, class_name=CLASS, kind=service_type))


def add_knative_gateways(bed: Bed) -> None:
    """Create a public and a local Gateway, and select them in Knative's config-gateway."""
    config = {}
    for name, key, kind in ((PUBLIC, "external", "LoadBalancer"), (LOCAL, "local", "ClusterIP")):
        add_gateway(bed, name, kind)
        entry = {
            "class": CLASS,
            "gateway": f"{NAMESPACE}/{name}",
            "service": f"{NAMESPACE}/{name}",
            "implementation": "envoy-gateway",
            "reference-grants": name == LOCAL,
        }
        config[f"{key}-gateways"] = json.dumps([entry])
    manifests.apply(bed, [manifests.build_config_map("knative-serving", "config-gateway", config)])
    expose(bed, PUBLIC)


def expose(bed: Bed, gateway: str, address: str = manifests.LOAD_BALANCER) -> str:
    """Give the load balancer of a Gateway its address, wait for the proxies, and return it."""
    selector = f"--selector=gateway.envoyproxy.io/owning-gateway-name={gateway}"
    command = (
        "get",
        "services",
        "-n",
        NAMESPACE,
        selector,
        "-o=jsonpath={.items[*].metadata.name}",
    )
    service = poll.until(
        f"Envoy Gateway has created the Service of {gateway}",
        lambda: bed.kubectl(*command),
        seconds=manifests.ROLLOUT_SECONDS,
        interval=poll.KUBECTL_INTERVAL,
        watch=bed.check,
    )
    manifests.expose(bed, NAMESPACE, service, address)
    manifests.wait_for_deployments(bed, NAMESPACE)
    return address


def _copy_chart(folder: Path) -> Path:
    """The module has only the template of values.yaml, which a release fills in."""
    source = go_modules.download(go_modules.ENVOY_GATEWAY) / "charts" / "gateway-helm"
    chart = folder / source.name
    for path in filter(Path.is_file, source.rglob("*")):  # copytree would keep them read-only
        target = chart / path.relative_to(source)
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(path, target)
    text = (chart / "values.tmpl.yaml").read_text()
    text = text.replace("${GatewayImage}", "registry.example.com/envoy-gateway:1")
    (chart / "values.yaml").write_text(text.replace("${GatewayImagePullPolicy}", "IfNotPresent"))
    return chart


def _run(bed: Bed, program: programs.Program, *arguments: str) -> None:
    variables = {"KUBECONFIG": str(bed.kubeconfig), "ENVOY_GATEWAY_NAMESPACE": NAMESPACE}
    result = subprocess.run(
        [go_build.ensure_built(program), *arguments],
        env={**os.environ, **variables},
        capture_output=True,
        text=True,
        timeout=INSTALL_SECONDS,
        check=False,
    )
    assert result.returncode == 0, f"{program.name}: {result.stdout}{result.stderr}"


def _install_with_load_balancer(bed: Bed) -> None:
    install(bed)
    threading.Thread(target=_assign_address, args=(bed,), daemon=True).start()


def _assign_address(bed: Bed) -> None:
    """Give the cluster's one external address to the oldest public Gateway, as a cloud would."""
    command = ("get", "services", "-n", NAMESPACE, "--sort-by=.metadata.creationTimestamp")
    while True:
        with contextlib.suppress(KubectlError):
            text = bed.kubectl(*command, "--field-selector=spec.type=LoadBalancer", "-o=json")
            for service in json.loads(text)["items"][:1]:
                if not service["status"]["loadBalancer"]:
                    manifests.expose(bed, NAMESPACE, service["metadata"]["name"])
        time.sleep(3)


if __name__ == "__main__":
    hint = f"The first public Gateway of class `{CLASS}` gets the address $GATEWAY."
    sys.exit(shell.run("envoy-gateway-shell", _install_with_load_balancer, hint))

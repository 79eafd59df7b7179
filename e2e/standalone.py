"""A release that takes KServe's place beside Knative, and selects providers as KServe does."""

import json
from pathlib import Path

from e2e import gateway_config
from e2e.history import kserve_cluster
from e2e.terminal import Terminal

_VALUES = {
    "providers": ["istio", "ingress", "gateway_api"],
    "provider": "",
    "replicas": 1,
    "configNamespace": "kserve",
    "gatewayResource": {"create": False},
    "tls": {"enabled": False},
    "knative": {"enabled": True},
    "configuration": {
        "deploymentMode": "Knative",
        "ingress": {
            "ingressGateway": gateway_config.PUBLIC,
            "localGateway": gateway_config.LOCAL,
            "localGatewayService": gateway_config.LOCAL_SERVICE,
            "kserveIngressGateway": kserve_cluster.GATEWAY,
            "ingressClassName": gateway_config.CLASS,
        },
    },
}


def install(shell: Terminal, flags: str = "", checkout: Path = Path()) -> None:
    """Install a checkout's chart into a cluster from `kserve_cluster.install_knative_on_istio`."""
    (shell.folder / "values.json").write_text(json.dumps(_VALUES))
    chart = checkout / "templates" / "chart"
    shell.run(
        f"helm install ingressctl {chart} -n ingressctl --wait"
        f" -f {chart}/values/istio.yaml -f values.json {flags}"
    )

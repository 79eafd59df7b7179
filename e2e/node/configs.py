"""The node's addresses, and the configuration files of its components."""

import json
from pathlib import Path
from typing import Any

from e2e.node import registry
from e2e.node.images import catalog

ADDRESS = "10.200.0.1"
REGISTRY_ADDRESS = "10.200.0.2"
PRIVATE_REGISTRY_ADDRESS = "10.200.0.3"
BUCKET_ADDRESS = "10.200.0.4"
ADDRESSES = (ADDRESS, REGISTRY_ADDRESS, PRIVATE_REGISTRY_ADDRESS, BUCKET_ADDRESS)
PODS = "10.244.0.0/24"


def write(folder: Path, *, cluster_domain: str, kubeconfig: Path, ca: Path) -> None:
    """Write the configuration files to the node's directory."""
    # An unprivileged process may not lower its OOM score, so the components keep this one.
    oom_score = int(Path("/proc/self/oom_score_adj").read_text())
    files = {
        "containerd.toml": _build_containerd_config(folder),
        "cni/pods.conflist": json.dumps(_build_network_config()),
        "kubelet.json": json.dumps(_build_kubelet_config(cluster_domain, ca, oom_score)),
        "kube-proxy.json": json.dumps(_build_proxy_config(kubeconfig, oom_score)),
        "Corefile": _build_corefile(cluster_domain, kubeconfig),
    }
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)


def _build_containerd_config(folder: Path) -> str:
    return f"""
version = 2
disabled_plugins = [
  "io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs",
  "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs",
]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "{catalog.PAUSE}"
  disable_cgroup = true
  disable_apparmor = true
  disable_hugetlb_controller = true
  restrict_oom_score_adj = true
  cni = {{bin_dir = "{folder}/bin", conf_dir = "{folder}/cni"}}
[plugins."io.containerd.grpc.v1.cri".registry.configs."{registry.PRIVATE_HOST}".auth]
  username = "{registry.USER}"
  password = "{registry.PASSWORD}"
"""


def _build_network_config() -> dict[str, Any]:
    addresses = {"type": "host-local", "subnet": PODS, "routes": [{"dst": "0.0.0.0/0"}]}
    return {"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": addresses}]}


def _build_kubelet_config(cluster_domain: str, ca: Path, oom_score: int) -> dict[str, Any]:
    """The kubelet manages no cgroup, so it enforces no limit and evicts no pod."""
    signals = ("memory.available", "nodefs.available", "imagefs.available")
    return {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "featureGates": {"KubeletInUserNamespace": True},
        "containerRuntimeEndpoint": "unix:///run/containerd/containerd.sock",
        "failCgroupV1": False,
        "failSwapOn": False,
        "cgroupsPerQOS": False,
        "enforceNodeAllocatable": [],
        "oomScoreAdj": oom_score,
        "localStorageCapacityIsolation": False,
        "makeIPTablesUtilChains": False,
        "imageGCHighThresholdPercent": 100,
        "evictionHard": dict.fromkeys(signals, "0%"),
        "volumePluginDir": "/var/lib/kubelet/volume-plugins",
        "clusterDNS": [ADDRESS],
        "clusterDomain": cluster_domain,
        "authentication": {"x509": {"clientCAFile": str(ca)}},
    }


def _build_proxy_config(kubeconfig: Path, oom_score: int) -> dict[str, Any]:
    """Zeros leave the conntrack settings, which belong to the machine, unchanged."""
    timeouts = {"tcpEstablishedTimeout": "0s", "tcpCloseWaitTimeout": "0s"}
    return {
        "apiVersion": "kubeproxy.config.k8s.io/v1alpha1",
        "kind": "KubeProxyConfiguration",
        "mode": "nftables",
        "clusterCIDR": PODS,
        "clientConnection": {"kubeconfig": str(kubeconfig)},
        "oomScoreAdj": oom_score,
        "conntrack": {"maxPerCore": 0, "min": 0, **timeouts},
    }


def _build_corefile(cluster_domain: str, kubeconfig: Path) -> str:
    """Nothing is forwarded: other names do not exist."""
    return f"""
.:53 {{
  bind {ADDRESS}
  errors
  hosts /dev/null {{
    {REGISTRY_ADDRESS} {" ".join(registry.PUBLIC_HOSTS)}
    {PRIVATE_REGISTRY_ADDRESS} {registry.PRIVATE_HOST}
    {BUCKET_ADDRESS} storage.googleapis.com
    fallthrough {cluster_domain} in-addr.arpa
  }}
  kubernetes {cluster_domain} in-addr.arpa {{
    kubeconfig {kubeconfig} bed
    pods insecure
  }}
}}
"""

"""The Go programs of the test cluster, with their modules, packages and linker flags."""

from __future__ import annotations

from dataclasses import dataclass

KUBERNETES = "v1.36.3"

_VERSION = "k8s.io/component-base/version"
_KUBERNETES_STAMPS = (
    # Without these clients cannot parse the server's version.
    f"-X {_VERSION}.gitVersion={KUBERNETES}",
    f"-X {_VERSION}.gitMajor=1",
    f"-X {_VERSION}.gitMinor=36",
)


@dataclass(frozen=True, slots=True)
class Program:
    """A Go program. `module` is a directory under tools/; `package` is the build target."""

    name: str
    module: str
    package: str
    stamps: tuple[str, ...] = ()

    @property
    def ldflags(self) -> str:
        """Linker flags. Symbols and debug tables are stripped to reduce the size."""
        return " ".join(("-s", "-w", *self.stamps))


def _define_kubernetes_program(name: str) -> Program:
    return Program(name, "kubernetes", f"k8s.io/kubernetes/cmd/{name}", _KUBERNETES_STAMPS)


APISERVER = _define_kubernetes_program("kube-apiserver")
KUBECTL = _define_kubernetes_program("kubectl")
CONTROLLER_MANAGER = _define_kubernetes_program("kube-controller-manager")
ETCD = Program("etcd", "etcd", "go.etcd.io/etcd/server/v3")
ISTIOD = Program("pilot-discovery", "istio", "istio.io/istio/pilot/cmd/pilot-discovery")
HELM = Program("helm", "helm", "helm.sh/helm/v3/cmd/helm")

ALL = (ETCD, APISERVER, KUBECTL, CONTROLLER_MANAGER, ISTIOD, HELM)

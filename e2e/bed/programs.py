"""The Go programs of the test cluster, with their modules, packages and linker flags.

Go reuses a compiled package only if all its imports are the same. The modules therefore require the
same versions of client-go and its dependencies, which saves several minutes for each of them.
"""

from dataclasses import dataclass, replace

from e2e.bed.components import IS_OLDEST, SELECTED
from e2e.bed.conda import Package

KUBERNETES = f"v{SELECTED['kubernetes'].release_name}"

_VERSION = "k8s.io/component-base/version"
_KUBERNETES_STAMPS = (
    # Without these clients cannot parse the server's version.
    f"-X {_VERSION}.gitVersion={KUBERNETES}",
    f"-X {_VERSION}.gitMajor=1",
    f"-X {_VERSION}.gitMinor={KUBERNETES.split('.')[1]}",
)


@dataclass(frozen=True, slots=True)
class Program:
    """A Go program. `module` is a directory under tools/; `package` is the build target.

    With `is_test`, the program is the package's test binary, including tests tagged `e2e`.
    """

    name: str
    module: str
    package: str
    stamps: tuple[str, ...] = ()
    is_test: bool = False
    prebuilt: Package | None = None
    """The conda-forge package that is installed instead of building the program."""

    @property
    def image(self) -> str:
        """The image name that runs this program in a pod, as Knative's manifests spell it."""
        return f"ko://{self.package}"

    @property
    def ldflags(self) -> str:
        """Linker flags. Symbols and debug tables are stripped to reduce the size."""
        return " ".join(("-s", "-w", *self.stamps))


def _select_package(name: str, component: str) -> Package | None:
    """Return the package of the oldest release. conda-forge lacks the current ones."""
    return Package(name, SELECTED[component].version) if IS_OLDEST else None


def _define_kubernetes_program(name: str) -> Program:
    prebuilt = _select_package("kubernetes-server", "kubernetes")
    target = f"k8s.io/kubernetes/cmd/{name}"
    return Program(name, "kubernetes", target, _KUBERNETES_STAMPS, prebuilt=prebuilt)


APISERVER = _define_kubernetes_program("kube-apiserver")
# The tests use flags that the oldest kubectl lacks, such as `wait --for=create`.
KUBECTL = replace(_define_kubernetes_program("kubectl"), prebuilt=None)
CONTROLLER_MANAGER = _define_kubernetes_program("kube-controller-manager")
NODE = tuple(map(_define_kubernetes_program, ("kubelet", "kube-proxy", "kube-scheduler")))
# Kubernetes' module pins the etcd that it is tested with, and has most of its dependencies. Istio
# needs another module, because it would upgrade the API server's CEL.
ETCD = Program(
    "etcd", "kubernetes", "go.etcd.io/etcd/server/v3", prebuilt=_select_package("etcd", "etcd")
)
ISTIOD = Program("pilot-discovery", "istio", "istio.io/istio/pilot/cmd/pilot-discovery")
ISTIO_AGENT = Program("pilot-agent", "istio", "istio.io/istio/pilot/cmd/pilot-agent")
# Envoy Gateway does not compile with the Gateway API that Istio requires.
ENVOY_GATEWAY = Program(
    "envoy-gateway", "envoy-gateway", "github.com/envoyproxy/gateway/cmd/envoy-gateway"
)
HELM = Program(
    "helm", "helm", "helm.sh/helm/v4/cmd/helm", prebuilt=_select_package("kubernetes-helm", "helm")
)
# The endpoint picker needs an older Prometheus library than Istio, so it has a module of its own.
ENDPOINT_PICKER = Program("epp", "picker", "sigs.k8s.io/gateway-api-inference-extension/cmd/epp")

KNATIVE = tuple(
    Program(name, "knative-oldest" if IS_OLDEST else "knative", f"knative.dev/serving/cmd/{name}")
    for name in ("controller", "webhook", "autoscaler", "activator", "queue")
)
QUEUE_PROXY = KNATIVE[-1]
INGRESS_CONFORMANCE = Program(
    "ingress-conformance",
    "knative",
    "knative.dev/networking/test/conformance/ingress",
    is_test=True,
)
INGRESS_TEST_IMAGES = tuple(
    Program(name, "knative", f"knative.dev/networking/test/test_images/{name}")
    for name in ("grpc-ping", "httpproxy", "retry", "runtime", "timeout", "wsserver")
)
API_CONFORMANCE = Program(
    "api-conformance", "knative", "knative.dev/serving/test/conformance/api/v1", is_test=True
)
# The prefix keeps these apart from the ingress suite's images, one of which is also `timeout`.
API_TEST_IMAGES = tuple(
    Program(
        f"serving-{path.rpartition('/')[2]}",
        "knative",
        f"knative.dev/serving/test/test_images/{path}",
    )
    for path in (
        *("autoscale", "failing", "hellovolume", "helloworld", "pizzaplanetv1", "pizzaplanetv2"),
        *("singlethreaded", "timeout", "volumes"),
        *("multicontainer/servingcontainer", "multicontainer/sidecarcontainer"),
    )
)
# Contour uses the same Kubernetes libraries as Knative, so one module compiles them once.
CONTOUR = Program("contour", "knative", "github.com/projectcontour/contour/cmd/contour")

CONTROL_PLANE = (ETCD, APISERVER, KUBECTL, CONTROLLER_MANAGER, HELM)
MAIN = (*CONTROL_PLANE, *KNATIVE, ISTIOD)
"""The programs of `make e2e`, which CI builds from an empty cache."""
DEFAULT = (*CONTROL_PLANE, *NODE, ISTIOD, ISTIO_AGENT, ENVOY_GATEWAY, QUEUE_PROXY)
"""The programs of the shells and the real node."""
GATEWAYS = (*MAIN, ISTIO_AGENT, ENVOY_GATEWAY, CONTOUR)
"""The programs for a cluster with any of the gateways."""
CONFORMANCE = (INGRESS_CONFORMANCE, *INGRESS_TEST_IMAGES, API_CONFORMANCE, *API_TEST_IMAGES)
ALL = (*GATEWAYS, *NODE, *CONFORMANCE, ENDPOINT_PICKER)

"""What each kind of group builds and downloads before its network is isolated.

Every function raises UnavailableError if something is missing and cannot be built.
"""

from e2e.addons import argo_cd, flux, kourier, kserve
from e2e.bed import conda, go_modules, preparation, programs, releases
from e2e.llama import files as llama_files
from e2e.node.images import catalog as images
from e2e.pods.images import kserve_home

_MAIN_MODULES = (go_modules.GATEWAY_API, go_modules.ISTIO_API, *go_modules.KNATIVE)


def prepare_main() -> None:
    """Prepare only Kubernetes, Helm, Knative and istiod."""
    preparation.build_programs(programs.MAIN)
    preparation.download_modules(_MAIN_MODULES)


def prepare_kserve() -> None:
    """Check for the real KServe first, so that its absence fails before a long build."""
    kserve.find_folder(*kserve.NET_ISTIO_FILES)
    prepare_main()


def prepare_next_kserve() -> None:
    """Check for the next release of KServe too."""
    kserve.find_folder(*kserve.NET_ISTIO_FILES, *kserve.NEXT_FILES)
    prepare_main()


def prepare_kserve_sdk() -> None:
    """Prepare KServe's Python SDK too, which the example transformer imports."""
    prepare_kserve()
    kserve_home.ensure_python()


def prepare_kserve_standard() -> None:
    """Check for the real KServe and Flux, and prepare Envoy Gateway and KServe's Python SDK."""
    kserve.find_folder(*flux.FILES)
    prepare_gateways()


def prepare_kourier() -> None:
    """Check for the real Kourier and Flux too."""
    kserve.find_folder(*kourier.FILES, *flux.FILES)
    prepare_main()


def prepare_deployers() -> None:
    """Check for the real Flux and Argo CD, and install the Redis that the latter needs."""
    kserve.find_folder(*kserve.NET_ISTIO_FILES, *argo_cd.FILES, *flux.FILES)
    conda.ensure_program(argo_cd.REDIS)
    prepare_main()


def prepare_gateways() -> None:
    """Prepare every gateway, and KServe's model server and clients."""
    preparation.build_programs(programs.GATEWAYS)
    preparation.download_all()
    kserve_home.ensure_python()


def prepare_conformance() -> None:
    """Prepare the gateways, and Knative's test suites with their images."""
    prepare_gateways()
    preparation.build_programs(programs.CONFORMANCE)


def prepare_inference() -> None:
    """Prepare the gateways, and the endpoint picker of InferencePools."""
    prepare_gateways()
    preparation.build_programs([programs.ENDPOINT_PICKER])


def prepare_llama() -> None:
    """Download llama.cpp and a model."""
    llama_files.ensure_server()
    llama_files.ensure_model()


def prepare_node() -> None:
    """Prepare the real node's programs and images."""
    preparation.build_programs(programs.DEFAULT)
    preparation.download_all()
    images.ensure_all()


def prepare_node_upgrades() -> None:
    """Prepare the real node, and the images of the releases from which it upgrades."""
    prepare_node()
    images.ensure_release(releases.WITH_KEYS)

"""Knative's ingress conformance suite, built unmodified from knative.dev/networking."""

from collections.abc import Collection

from e2e.bed import programs
from e2e.bed.bed import Bed
from e2e.knative import suites

STABLE = (
    *("basics", "basics/http2", "grpc", "grpc/split", "websocket", "websocket/split"),
    *("headers/pre-split", "headers/post-split", "headers/probe", "hosts/multiple"),
    *("dispatch/path", "dispatch/percentage", "dispatch/path_and_percentage", "dispatch/rule"),
    *("visibility", "visibility/split", "visibility/path"),
    *("retry", "timeout", "tls", "update", "ingressclass"),
)
BETA = ("host-rewrite", "headers/tags")
ALPHA = ("httpoption",)
TESTS = (*STABLE, *BETA, *ALPHA)

_ROOT = "TestIngressConformance"


def run(
    bed: Bed, ingress_class: str, tests: Collection[str], parallel: int = suites.PARALLEL_TESTS
) -> dict[str, suites.Result]:
    """Run these tests against an ingress class and return their results by name."""
    images = programs.INGRESS_TEST_IMAGES[0].image.rpartition("/")[0]
    flags = (
        f"-ingressClass={ingress_class}",
        f"-imagetemplate={images}/{{{{.Name}}}}",
        "-enable-beta",
        "-enable-alpha",
        f"-skip-tests={','.join(name for name in TESTS if name not in tests)}",
    )
    results = suites.run(bed, programs.INGRESS_CONFORMANCE, flags, parallel=parallel)
    return {name.removeprefix(f"{_ROOT}/"): result for name, result in results.items()}

"""KServe's default runtimes, reduced to the fields that selection and routing need.

They are assumed when offline input has no ClusterServingRuntime, so that an InferenceService can be
rendered on its own. Images are omitted because they depend on the installation.
"""

from functools import cache

from ingressctl.api.kserve import releases, upstream
from ingressctl.api.kserve.releases import Release
from ingressctl.api.refs import Raw

SERVER_TYPE_ANNOTATION = "serving.kserve.io/server-type"


@cache
def list_runtimes(release: Release | None) -> tuple[Raw, ...]:
    """Return the ClusterServingRuntimes of a release, or else of the stable one."""
    return tuple(
        {
            "apiVersion": "serving.kserve.io/v1alpha1",
            "kind": "ClusterServingRuntime",
            "metadata": {"name": name, "annotations": runtime["annotations"]},
            "spec": runtime["spec"],
        }
        for name, runtime in upstream.load_runtimes(release or releases.STABLE).items()
    )

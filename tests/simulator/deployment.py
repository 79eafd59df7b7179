"""Start a simulated cluster on which some manifests have settled."""

import contextlib

from tests.kingress.builders import build
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import PREREQUISITES


@contextlib.contextmanager
def start(gateway, *manifests):
    features = {"tag-header-based-routing": "Enabled"}
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        config = build("v1", "ConfigMap", "config-features", "knative-serving", data=features)
        cluster.apply(config, *PREREQUISITES)
        cluster.settle()  # watches are not ordered, so a service could be seen before its runtime
        for manifest in manifests:
            cluster.apply(manifest)
            cluster.settle()
        yield cluster

"""``make mesh-shell``: a shell beside a cluster that runs pods in a STRICT Istio mesh."""

import sys

from e2e.addons import istio_mesh
from e2e.bed.bed import Bed
from e2e.pods import shell


def _install(bed: Bed) -> None:
    istio_mesh.install(bed)
    istio_mesh.enable_injection(bed, "default")


if __name__ == "__main__":
    hint = "$GATEWAY is Istio's ingress gateway. Pods in `default` get a sidecar."
    sys.exit(shell.run("mesh-shell", _install, hint))

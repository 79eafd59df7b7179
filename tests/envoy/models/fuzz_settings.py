"""The number of generated request bodies, and their seed."""

import os

BODIES = int(os.environ.get("INGRESSCTL_FUZZ", "2000"))
SEED = int(os.environ.get("INGRESSCTL_FUZZ_SEED", "1"))

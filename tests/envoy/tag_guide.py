"""The manifests of the tag routing guide."""

import re
from pathlib import Path

from ingressctl.core.settings import Settings

GUIDE = Path(__file__).parents[2] / "docs/guides/tag-routing.md"
FIRST, BLUE, SECOND = re.findall(r"```yaml\n(.*?)```", GUIDE.read_text(), re.DOTALL)[1:4]
KNATIVE = FIRST.replace("Mode: Standard", "Mode: Knative")
CANARY = KNATIVE[: KNATIVE.index("  predictor:")] + SECOND
SERVING = Settings(provider="envoy", write=frozenset({"routes", "serving"}))

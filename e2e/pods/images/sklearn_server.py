"""The sklearnserver image: KServe's ModelServer around a joblib file, in the kserve environment.

KServe publishes its own sklearnserver package only inside the image.
"""

from __future__ import annotations

import argparse
from pathlib import Path
from typing import Any

import joblib
import kserve


class SklearnModel(kserve.Model):
    """The estimator in a model directory."""

    def __init__(self, name: str, directory: Path) -> None:
        super().__init__(name)
        (path,) = directory.glob("*.joblib")
        self._estimator = joblib.load(path)
        self.ready = True

    async def predict(self, payload: Any, *_: Any, **__: Any) -> Any:
        """Respond to a request of the v1 protocol."""
        return {"predictions": self._estimator.predict(payload["instances"]).tolist()}


def main() -> None:
    """Serve the model that the runtime's arguments name."""
    parser = argparse.ArgumentParser(parents=[kserve.model_server.parser])
    parser.add_argument("--model_dir", type=Path, required=True)
    args = parser.parse_args()
    kserve.ModelServer().start([SklearnModel(args.model_name, args.model_dir)])


if __name__ == "__main__":
    main()

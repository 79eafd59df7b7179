"""The `kserve` image: a real ModelServer, run in the kserve virtual environment.

The model returns each instance (v1) or input tensor (v2 and gRPC) unchanged, so the expected result
is obvious. It takes the arguments of a KServe runtime.
"""

from __future__ import annotations

import argparse
from typing import Any

import kserve


class IdentityModel(kserve.Model):
    """A model that returns its input."""

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.ready = True

    async def predict(self, payload: Any, headers: Any = None, *_: Any, **__: Any) -> Any:
        """Return the input values as the prediction."""
        if isinstance(payload, dict):
            return {"predictions": payload["instances"]}
        outputs = [
            kserve.InferOutput(tensor.name, tensor.shape, tensor.datatype, tensor.data)
            for tensor in payload.inputs
        ]
        return kserve.InferResponse(payload.id or "", self.name, outputs)


def main() -> None:
    """Serve the model named on the command line."""
    parser = argparse.ArgumentParser(parents=[kserve.model_server.parser])
    args, _ = parser.parse_known_args()
    kserve.ModelServer().start([IdentityModel(args.model_name)])


if __name__ == "__main__":
    main()

"""Query a model server with KServe's own clients, in the kserve virtual environment.

The arguments are the REST HOST:PORT, the gRPC HOST:PORT and the model name. The results are printed
as JSON, keyed by protocol.
"""

import asyncio
import json
import sys
from typing import Any

import kserve

VALUES = [[1, 2], [3, 4]]


async def query_model(rest: str, grpc: str, model: str) -> dict[str, Any]:
    """Send the same values over each protocol and return the results."""
    tensor = kserve.InferInput("x", [2, 2], "INT32", [1, 2, 3, 4])
    request = kserve.InferRequest(model_name=model, infer_inputs=[tensor])
    url = f"http://{rest}"
    results: dict[str, Any] = {}
    for protocol, data in (("v1", {"instances": VALUES}), ("v2", request)):
        config = kserve.RESTConfig(protocol=protocol)
        async with kserve.InferenceRESTClient(config) as client:
            response = await client.infer(url, data, model_name=model)
            results[protocol] = (
                response["predictions"] if protocol == "v1" else _extract_values(response)
            )
            results[f"{protocol} ready"] = await client.is_model_ready(url, model)
    async with kserve.InferenceGRPCClient(grpc) as client:
        results["grpc"] = _extract_values(await client.infer(request))
        results["grpc ready"] = await client.is_model_ready(model)
    return results


def _extract_values(response: kserve.InferResponse) -> list[Any]:
    (output,) = response.outputs
    return output.as_numpy().tolist()


if __name__ == "__main__":
    print(json.dumps(asyncio.run(query_model(*sys.argv[1:]))))

"""The SDK side of a session, run in the kserve virtual environment.

Each input line is ``{"do": METHOD, ...}`` and each response is ``{"result": ...}`` or ``{"error":
TEXT}``. kserve's own output is redirected to stderr.
"""

import asyncio
import json
import os
import sys
from collections.abc import Callable
from typing import Any

import kserve
import kubernetes.client
from kserve import InferenceGRPCClient, InferenceRESTClient, InferInput, InferRequest, RESTConfig

POLL_SECONDS = 0.05


class Session:
    """The SDK operations that tests can call."""

    def __init__(self, kubeconfig: str) -> None:
        self._client = kserve.KServeClient(config_file=kubeconfig)

    def create(self, body: dict[str, Any]) -> Any:
        """Create an InferenceService and return its generation."""
        return self._client.create(_build_service(body))["metadata"]["generation"]

    def patch(self, body: dict[str, Any]) -> Any:
        """Patch an InferenceService and return its new generation."""
        patched = self._client.patch(body["metadata"]["name"], _build_service(body))
        return patched["metadata"]["generation"]

    def delete(self, name: str, namespace: str) -> Any:
        """Delete an InferenceService."""
        self._client.delete(name, namespace=namespace)

    def wait(self, name: str, namespace: str, seconds: float) -> Any:
        """Poll frequently until an InferenceService is Ready."""
        self._client.wait_isvc_ready(
            name,
            namespace=namespace,
            timeout_seconds=seconds,
            polling_interval=POLL_SECONDS,
        )

    def predict(self, protocol: str, address: str, host: str, model: str, values: list[Any]) -> Any:
        """Return a model's prediction, without retries."""
        infer = _infer_grpc if protocol == "grpc" else _infer_rest
        return asyncio.run(infer(protocol, address, host, model, values))


def _build_service(body: dict[str, Any]) -> kserve.V1beta1InferenceService:
    spec = {key: _build_component(part) for key, part in body["spec"].items()}
    return kserve.V1beta1InferenceService(
        api_version="serving.kserve.io/v1beta1",
        kind="InferenceService",
        metadata=kubernetes.client.V1ObjectMeta(**body["metadata"]),
        spec=kserve.V1beta1InferenceServiceSpec(**spec),
    )


def _build_component(part: dict[str, Any]) -> kserve.V1beta1PredictorSpec:
    names = {kserve.V1beta1PredictorSpec.attribute_map[key]: key for key in _list_attributes()}
    return kserve.V1beta1PredictorSpec(**{names[key]: value for key, value in part.items()})


def _list_attributes() -> list[str]:
    return list(kserve.V1beta1PredictorSpec.attribute_map)


def _build_request(model: str, values: list[Any]) -> InferRequest:
    tensor = InferInput("x", [len(values)], "INT32", values)
    return InferRequest(model_name=model, infer_inputs=[tensor])


async def _infer_rest(protocol: str, address: str, host: str, model: str, values: list[Any]) -> Any:
    client = InferenceRESTClient(RESTConfig(protocol=protocol, retries=0))
    is_v1 = protocol == "v1"
    data = {"instances": values} if is_v1 else _build_request(model, values)
    try:
        response = await client.infer(
            f"http://{address}", data, model_name=model, headers={"Host": host}
        )
    finally:
        await client.close()
    return response["predictions"] if is_v1 else response.outputs[0].data


async def _infer_grpc(_: str, address: str, host: str, model: str, values: list[Any]) -> Any:
    options = [("grpc.default_authority", host), ("grpc.enable_retries", 0)]
    async with InferenceGRPCClient(address, channel_args=options, retries=0) as client:
        response = await client.infer(_build_request(model, values))
    return list(response.outputs[0].data)


def main() -> None:
    """Handle requests until stdin closes."""
    responses = os.fdopen(os.dup(sys.stdout.fileno()), "w", buffering=1)
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    session = Session(sys.argv[1])
    responses.write(json.dumps({"result": "ready"}) + "\n")
    for line in sys.stdin:
        request = json.loads(line)
        method: Callable[..., Any] = getattr(session, request.pop("do"))
        try:
            reply = {"result": method(**request)}
        except Exception as error:
            reply = {"error": f"{type(error).__name__}: {error}"}
        responses.write(json.dumps(reply) + "\n")


if __name__ == "__main__":
    main()

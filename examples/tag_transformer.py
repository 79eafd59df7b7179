"""A transformer on KServe's Python SDK, through which a request's tag selects the predictor."""

import argparse
import os

import kserve

FORWARDED = {"authorization", "x-request-id", "x-b3-traceid"}  # what the SDK itself forwards
FORWARDED |= {name.strip().lower() for name in os.environ["PROPAGATE_HEADERS"].split(",")}
VARIANT = "x-ingressctl-variant"


class Transformer(kserve.Model):
    """Add your own `preprocess` and `postprocess`. The latter also gets `response_headers`."""

    def __init__(self, name: str) -> None:
        super().__init__(name, return_response_headers=True)
        config = kserve.RESTConfig(protocol=args.predictor_protocol, timeout=600)
        self.client = kserve.InferenceRESTClient(config)
        self.ready = True

    async def predict(self, payload: object, headers: dict, response_headers: dict) -> object:
        """Call the predictor with the request's tag, and tell the client which version answered."""
        sent = {name: value for name, value in headers.items() if name in FORWARDED}
        received: dict[str, str] = {}
        url = f"http://{args.predictor_host}"
        result = await self.client.infer(url, payload, self.name, sent, received)
        if VARIANT in received:
            response_headers[VARIANT] = received[VARIANT]
        return result


args, _ = argparse.ArgumentParser(parents=[kserve.model_server.parser]).parse_known_args()
kserve.ModelServer().start([Transformer(args.model_name)])

"""Components on the request path: the HTTP stack and the InferenceGraph router."""

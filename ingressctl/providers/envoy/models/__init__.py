"""The model host: one OpenAI endpoint that selects a service by the body's `model`.

The gateway replaces the Host with the service's own public host, and continues with that host's
routes. CORS preflights and the model list use the global CORS and redirect settings. Unless that
policy sets `allowHeaders`, it allows any request header here, because OpenAI clients add headers of
their own.

A body with more than 128 levels, 1,000,000 values or 1,000 parts gets 400. So does a form that
servers could read differently, such as one with a preamble, bare line feeds or escaped field names.
If a name is rewritten, metrics use the published name and responses keep the server's. A mirrored
request is an exact copy, so it carries the name for the backend that answers the client.

With affinity, the gateway and the activator choose the pod by a consistent hash of:

1. `prompt_cache_key`, if the request has one.
2. Otherwise the first 1,024 bytes of the prompt, up to the end of the first user message.
3. Once a conversation has a reply, also the last 1,024 bytes up to that point. This separates
   conversations that share a long system prompt, and costs one cache miss.

Once a pod has 1.5 times the mean number of open requests, further requests go to another pod. Each
gateway pod counts only its own requests, and only once they have a connection to the pod, so
requests that arrive in the same instant can exceed the bound.

A server keeps a response of the Responses API on the pod that generated it, so those requests are
hashed by their client, however busy its pod is. A client is identified by its authenticated name,
or else by the key that it sends. Requests with `store: false` that continue no response are hashed
by their prompt.
"""

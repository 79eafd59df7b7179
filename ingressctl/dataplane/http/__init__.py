"""An asyncio HTTP server and client. `interfaces` defines the types that they share.

The graph router uses these, on `httptools`, because `aiohttp` is several times slower (see "Graph
router" in benchmarks/README.md). The Kubernetes client does use `aiohttp`.
"""

"""The `istio-counters` image: serves a plain Envoy's response counts as Istio's proxy would.

Istio's stats filter is not in plain Envoy. This container runs beside one, reads its admin port,
and listens on Istio's metrics port. It applies `filter` to the names that Istio's statistics have.
"""

import re

import aiohttp
from aiohttp import web

ADMIN_URL, PORT = "http://127.0.0.1:15000/stats", 15090
_COUNTER = re.compile(
    r"^cluster\.outbound\|\d+\|\|(\S+\.svc\.cluster\.local);?\.upstream_rq_(\d{3}): (\d+)$",
    re.MULTILINE,
)


async def serve_stats(request: web.Request) -> web.Response:
    """Respond with `istio_requests_total`, by host and response code."""
    async with aiohttp.request("GET", ADMIN_URL, params={"filter": r"_rq_\d{3}$"}) as response:
        counters = _COUNTER.findall(await response.text())
    lines = ["# TYPE istio_requests_total counter"]
    for host, code, count in counters:
        labels = {
            "reporter": "source",
            "destination_service": host,
            "response_code": code,
            "response_flags": "-",
        }
        tags = ".".join(f"{key}.{value}" for key, value in labels.items())
        if re.search(request.query.get("filter", ""), f"istiocustom.istio_requests_total.{tags}"):
            text = ",".join(f'{key}="{value}"' for key, value in labels.items())
            lines.append(f"istio_requests_total{{{text}}} {count}")
    return web.Response(text="\n".join(lines) + "\n")


if __name__ == "__main__":
    app = web.Application()
    app.router.add_get("/stats/prometheus", serve_stats)
    web.run_app(app, port=PORT, access_log=None, shutdown_timeout=1)

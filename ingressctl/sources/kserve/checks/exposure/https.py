"""Check that the published URLs agree with the redirect to HTTPS."""

from collections.abc import Iterator

from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext


def check(context: KServeContext) -> Iterator[Finding]:
    """Report objects whose status URL only returns a redirect."""
    if context.ingress.urlScheme == "https":
        return
    for ref, result in context.steps.items():
        url = str((result.outcome.status or {}).get("url") or "")
        if url.startswith("http:") and any(route.https_redirect for route in result.outcome.routes):
            yield Finding.of(codes.PUBLISHED_URL_IS_REDIRECTED, ref, url=url)

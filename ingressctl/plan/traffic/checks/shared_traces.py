"""Trace the URLs of the services that a change cannot affect once, for both of its sides."""

from collections.abc import Callable, Container, Iterable, Iterator, Sequence

from ingressctl.api.refs import Ref
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.traffic.checks.traced_urls import TracedUrl


class SharedTraces:
    """The findings for the URLs of `unaffected` services. Check the state after the change first.

    If `only_introduced`, those URLs are traced only once another URL has a finding, because one
    about a shared gateway is not new if they have it too.
    """

    def __init__(self, unaffected: Container[Ref] = (), *, only_introduced: bool = False) -> None:
        self._unaffected = unaffected
        self._is_needed = not only_introduced
        self._findings: dict[tuple[Ref, str], list[Finding]] = {}

    def check(
        self, urls: Sequence[TracedUrl], trace: Callable[[TracedUrl], Iterable[Finding]]
    ) -> Iterator[tuple[TracedUrl, Finding]]:
        """Yield the findings of `trace` for each URL, in the order of the URLs."""
        own = {id(url): list(trace(url)) for url in urls if not self._is_shared(url)}
        self._is_needed |= any(own.values())
        for url in urls if self._is_needed else ():
            key = url.subject, url.url
            if id(url) not in own and key not in self._findings:
                self._findings[key] = list(trace(url))
            found = own[id(url)] if id(url) in own else self._findings[key]
            yield from ((url, finding) for finding in found)

    def _is_shared(self, url: TracedUrl) -> bool:
        return url.is_published and url.subject in self._unaffected

"""Check that user-written routes can carry the requests of the models that they lead to."""

import re
from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferenceservices import format_inference_paths
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.core.calls import backends
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import Hop, Request
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.hints import model_names, protocols
from ingressctl.plan.explain.model import Leaf, iter_leaves
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.traffic.checks.traced_urls import TracedUrl
from ingressctl.sources import registry

if TYPE_CHECKING:
    from ingressctl.plan.traffic.checks import model_servers
else:
    model_servers = DeferredModule("ingressctl.plan.traffic.checks.model_servers")

FindModel = Callable[[Leaf], Raw | None]
"""Return the top-level object that a request ends at, if it is a model."""


class _Timeout(NamedTuple):
    """A route's timeout, and how a message names it."""

    seconds: float | None
    text: str


class _ModelAtHost(NamedTuple):
    """A model, and a host at which user-written rules lead to it."""

    host: str
    model: Ref


_DEFAULT_TIMEOUTS = {
    "contour": _Timeout(15, "15s (the default of Contour)"),
    "openshift": _Timeout(30, "30s (the default of OpenShift's router)"),
    "nginx": _Timeout(60, "60s (the default of ingress-nginx)"),
}
"""The defaults that route tables leave out, because an administrator can change them."""

_MATCH_THE_PATH = (
    "match or rewrite to that path; a PathPrefix matches whole segments, so "
    "/v1/models/iris does not match /v1/models/iris:predict"
)
_OPERATIONAL_PATH = re.compile(
    r"/(?:metrics|health(?:z|y|check)?|ready(?:z)?|readiness|live(?:z|ness)?|ping|docs|openapi"
    r"|repository)(?:[/._-]|$)|/models/?$"
)
"""Matches paths that are not for inference, such as ``/metrics`` and ``/v2/health/ready``."""


class WrittenRoutes:
    """Collects the user-written rules that lead to models, and then checks them by host.

    A host may have several rules for one model, and only one has to carry inference requests.
    """

    def __init__(self, tracer: Tracer, context: CheckContext, find_model: FindModel) -> None:
        self._tracer, self._context, self._find_model = tracer, context, find_model
        self._urls: dict[_ModelAtHost, list[TracedUrl]] = {}
        self._fixes: dict[_ModelAtHost, str] = {}
        """The remedy to print if a model would serve the path after a small correction."""
        self._timeout_findings: dict[tuple[Ref, Ref], Finding] = {}
        """The timeout finding of each route and model. If several rules fail, the first is kept."""
        self._split_findings: list[Finding] = []

    def add(self, url: TracedUrl, leaves: Sequence[Leaf]) -> None:
        """Record where the sample request of a rule ends."""
        reached: dict[Ref, Raw] = {}
        for leaf in leaves:
            model = self._find_model(leaf)
            if not model or kind_of(model) != inferenceservices.KIND:
                continue
            first_hop = leaf.attempts[0].answer
            if not isinstance(first_hop, Hop) or first_hop.rule.source != url.subject:
                continue  # the request did not take the route that is being checked
            # A rule for probes or metrics is not expected to carry inference requests.
            is_operational = _OPERATIONAL_PATH.search(_get_received_path(leaf))
            if is_operational and not self._can_infer(url, model):
                continue
            self._urls.setdefault(_ModelAtHost(url.request.host, ref_of(model)), []).append(url)
            if finding := _check_timeout(url.subject, leaf, model):
                self._timeout_findings.setdefault((url.subject, ref_of(model)), finding)
            reached[ref_of(model)] = model
        if len(reached) > 1:
            self._split_findings += self._check_split(url, list(reached.values()))

    def _check_split(self, url: TracedUrl, reached: Sequence[Raw]) -> Iterator[Finding]:
        """Report a rule whose models each accept a request, but never the same one."""
        names = model_names.list_served(reached)
        if any(all(model_servers.may_have_name(name, item) for item in reached) for name in names):
            return
        if not all(self._can_infer(url, model) for model in reached):
            return  # reported as a route that carries no inference request
        # A rewrite for each backend may give every server its own name.
        sample = self._get_sample_path(reached[0])
        for name in names:
            candidates = _iter_candidates(url, name, sample)
            if any(self._is_served_by_all(request, name) for request in candidates):
                return
        yield Finding.of(
            codes.SPLIT_ACROSS_MODEL_NAMES,
            url.subject,
            *map(ref_of, reached),
            host=url.request.host,
            names=" and ".join(names),
        )

    def _is_served_by_all(self, request: Request, name: str) -> bool:
        """Return whether a request is split between models, and each of them may accept it."""
        accepted = [
            model_servers.may_serve(_get_received_path(leaf), model, name)
            for leaf in self._tracer.trace(request, request.entry).leaves
            if leaf.share and (model := self._find_model(leaf))
        ]
        return len(accepted) > 1 and all(accepted)

    def iter_findings(self) -> Iterator[Finding]:
        """Report the routes that end requests too early, or that no inference request passes."""
        yield from self._timeout_findings.values()
        yield from self._split_findings
        for key, urls in self._urls.items():
            model = self._context.snapshot.get(key.model) or {}
            if not model_servers.has_known_paths(model):
                continue
            if any(self._can_infer(url, model) for url in urls):
                continue
            finding = Finding.of(
                codes.ROUTE_MISSES_INFERENCE_PATH,
                urls[0].subject,
                key.model,
                host=key.host,
                model=str(key.model),
                sample=self._get_sample_path(model),
                remedy=self._fixes.get(key, _MATCH_THE_PATH),
            )
            # A regular expression with a rewrite may accept a path that was not tried.
            yield finding.lower_if(any(map(_has_regex, urls)) and any(map(_has_filters, urls)))

    def _get_sample_path(self, model: Raw) -> str:
        get_sample = registry.BY_KIND[kind_of(model)].commands.get_sample_request
        return get_sample(model, self._context.simulation)[0] if get_sample else "/"

    def _can_infer(self, url: TracedUrl, model: Raw) -> bool:
        """Return whether an inference request may pass a rule. Record a fix if one nearly does."""
        key = _ModelAtHost(url.request.host, ref_of(model))
        for path in self._iter_received_paths(url, model):
            if path is None:
                return True
            corrected = protocols.correct_openai_path(path, model, self._context.snapshot)
            if model_servers.may_serve(path, model) and not corrected:
                return True
            if path.startswith("//") and model_servers.may_serve(path[1:], model):
                fix = f"the rewrite yields {path}; end the matched prefix with a slash"
                self._fixes.setdefault(key, fix)
            elif corrected:
                self._fixes.setdefault(key, f"rewrite {path} to {corrected}")
            elif _lacks_slash(path, model):
                fix = f"the rewrite yields {path}; end the replacement with a slash"
                self._fixes.setdefault(key, fix)
        return False

    def _iter_received_paths(self, url: TracedUrl, model: Raw) -> Iterator[str | None]:
        """Yield the path at which each candidate request reaches the model, or None if unknown."""
        for request in _iter_candidates(url, ref_of(model).name, self._get_sample_path(model)):
            for attempt in self._tracer.trace(request, request.entry).attempts:
                for leaf in iter_leaves(attempt):
                    if attempt.unknown:
                        yield None
                    elif self._find_model(leaf) is model:
                        yield _get_received_path(leaf)


def _iter_candidates(url: TracedUrl, name: str, sample: str) -> Iterator[Request]:
    """Yield the requests that a client of a rule might send for an inference.

    The rule may rewrite its prefix to any start of the model's path, so each prefix is combined
    with each end of that path.
    """
    model_paths = (
        sample,
        *format_inference_paths(name).values(),
        "/openai/v1/chat/completions",
        "/inference.GRPCInferenceService/ModelInfer",
    )
    matched = (item.match.path for item in url.rule.matches) if url.rule else ()
    traced_path, separator, query = url.request.path.partition("?")
    prefixes = (traced_path, *(path.value for path in matched if path and path.kind != "regex"))
    # /v1/models/iris:predict also ends in /models/iris:predict, /iris:predict and :predict.
    suffixes = [path[cut.start() :] for path in model_paths for cut in re.finditer("[/:]", path)]
    combined = (prefix.rstrip("/") + suffix for prefix in prefixes for suffix in suffixes)
    for path in dict.fromkeys((*model_paths, *prefixes, *combined)):
        if path.startswith("/"):
            yield replace(url.request, method="POST", path=path + separator + query)


def _lacks_slash(path: str, model: Raw) -> bool:
    """Return whether a rewrite has joined two segments of an inference path."""
    cuts = (found.start() for found in re.finditer(r"(?<=\w)v\d/|(?<=/v\d)\w", path))
    return any(model_servers.may_serve(f"{path[:cut]}/{path[cut:]}", model) for cut in cuts)


def _has_regex(url: TracedUrl) -> bool:
    matches = url.rule.matches if url.rule else ()
    return any(item.match.path and item.match.path.kind == "regex" for item in matches)


def _has_filters(url: TracedUrl) -> bool:
    return bool(url.rule and (url.rule.filters or url.rule.backend_filters))


def _get_received_path(leaf: Leaf) -> str:
    return leaf.path.partition("?")[0]


def _check_timeout(route: Ref, leaf: Leaf, model: Raw) -> Finding | None:
    """Report a route that ends requests sooner than the model's own timeout does."""
    desired = get_mapping(model, "spec", _find_component(leaf, model)).get("timeout")
    timeout = _find_timeout(leaf)
    if not isinstance(desired, int) or timeout is None:
        return None
    if not timeout.seconds or timeout.seconds >= desired:
        return None
    model_ref = ref_of(model)
    return Finding.of(
        codes.ROUTE_TIMEOUT_TOO_SHORT,
        route,
        model_ref,
        limit=timeout.text,
        model=str(model_ref),
        wanted=desired,
    )


def _find_component(leaf: Leaf, model: Raw) -> str:
    """Return the component at which a request ends, by the name of its Service."""
    found = backends.identify_own(model, leaf.service.name) if leaf.service else None
    return found.component if found and found.component else "predictor"


def _find_timeout(leaf: Leaf) -> _Timeout | None:
    """Return the timeout at a request's first gateway, which may be that gateway's default."""
    first = leaf.attempts[0]
    if not (first.limit and isinstance(first.answer, Hop)):
        return None
    rule = first.answer.rule
    # Of the Ingress controllers, only ingress-nginx gives its backends a protocol.
    is_nginx = first.provider == "ingress" and any(split.protocol for split in rule.splits)
    default = _DEFAULT_TIMEOUTS.get("nginx" if is_nginx else first.provider)
    if default and not (rule.timeout or rule.start_timeout):
        return default
    return _Timeout(first.limit.seconds, first.limit.text)

"""Check that user-written routes can carry the requests of the models that they lead to."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.core.finding_codes import codes
from ingressctl.core.model import Service
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import Hop, Request
from ingressctl.core.values import replace
from ingressctl.plan.explain.model import Leaf, iter_leaves
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.traffic.checks.traced_urls import TracedUrl
from ingressctl.sources import registry

FindModel = Callable[[Leaf], Raw | None]
"""Return the top-level object that a request ends at, if it is a model."""

_DEFAULT_TIMEOUTS = {
    "contour": ("Contour", 15.0),
    "openshift": ("OpenShift's router", 30.0),
    "nginx": ("ingress-nginx", 60.0),
}
"""The defaults that route tables leave out, because an administrator can change them."""

_NAMED_FORMATS = ("sklearn", "xgboost", "lightgbm", "pmml", "paddle", "tensorflow", "huggingface")
"""The formats whose servers have one model, with the service's name."""
_KNOWN_FORMATS = (*_NAMED_FORMATS, "pytorch", "onnx", "triton", "tensorrt", "mlflow")
"""Any other server may have paths of its own."""

_INFERENCE = re.compile(
    r"/v1/models/(?P<v1>[^/]+)(/(versions|labels)/[^/]+)?:(predict|explain|classify|regress)"
    r"|/v2/models/(?P<v2>[^/]+)(/versions/[^/]+)?/(infer|generate|generate_stream)"
    r"|(/openai)?/v\d/(chat/completions|completions|embeddings|rerank|responses|messages|audio/\w+)"
    r"|/invocations|/predictions/.+|/\w+(\.\w+)+/\w+"
)
_OPERATIONAL = re.compile(
    r"/(?:metrics|health(?:z|y|check)?|ready(?:z)?|readiness|live(?:z|ness)?|ping|docs|openapi"
    r"|repository)(?:[/._-]|$)|/models/?$"
)


class WrittenRoutes:
    """Collects the rules that lead to models, since one rule of a host may complete another."""

    def __init__(self, tracer: Tracer, context: CheckContext, find_model: FindModel) -> None:
        self._tracer, self._context, self._find_model = tracer, context, find_model
        self._urls: dict[tuple[str, Ref], list[TracedUrl]] = {}
        self._doubled: dict[tuple[str, Ref], str] = {}
        """The path that a model receives, where a rewrite doubles its first slash."""
        self._too_short: dict[tuple[Ref, Ref], Finding] = {}

    def add(self, url: TracedUrl, leaves: Sequence[Leaf]) -> None:
        """Record where the sample request of a rule ends."""
        for leaf in leaves:
            model, first = self._find_model(leaf), leaf.attempts[0].answer
            is_own = isinstance(first, Hop) and first.rule.source == url.subject
            if not (model and is_own) or kind_of(model) != inferenceservices.KIND:
                continue
            if _OPERATIONAL.search(_get_received_path(leaf)) and not self._can_infer(url, model):
                continue
            self._urls.setdefault((url.request.host, ref_of(model)), []).append(url)
            if finding := _check_timeout(url.subject, leaf, model):
                self._too_short.setdefault((url.subject, ref_of(model)), finding)

    def iter_findings(self) -> Iterator[Finding]:
        """Report the routes that end requests too early, or that no inference request passes."""
        yield from self._too_short.values()
        for (host, ref), urls in self._urls.items():
            model = self._context.snapshot.get(ref) or {}
            if _get_format(model) in _KNOWN_FORMATS and not any(
                self._can_infer(url, model) for url in urls
            ):
                path = self._get_sample_path(model)
                finding = Finding.of(
                    codes.ROUTE_MISSES_INFERENCE_PATH,
                    urls[0].subject,
                    ref,
                    host=host,
                    model=str(ref),
                    sample=path,
                    remedy=self._suggest_fix(host, ref),
                )
                yield finding.lower_if(any(map(_has_regex, urls)) and not self._is_plain(urls))

    def _suggest_fix(self, host: str, model: Ref) -> str:
        if path := self._doubled.get((host, model)):
            return f"the rewrite yields {path}; end the matched prefix with a slash"
        return (
            "match or rewrite to that path; a PathPrefix matches whole segments, so "
            "/v1/models/iris does not match /v1/models/iris:predict"
        )

    def _is_plain(self, urls: list[TracedUrl]) -> bool:
        """Without a rewrite, the paths that were tried are the only ones that could work."""
        return not any(url.rule and (url.rule.filters or url.rule.backend_filters) for url in urls)

    def _get_sample_path(self, model: Raw) -> str:
        get_sample = registry.BY_KIND[kind_of(model)].get_sample_request
        return get_sample(model, self._context.simulation)[0] if get_sample else "/"

    def _can_infer(self, url: TracedUrl, model: Raw) -> bool:
        for request in _list_attempts(url, ref_of(model).name, self._get_sample_path(model)):
            for attempt in self._tracer.trace(request, request.entry).attempts:
                for leaf in iter_leaves(attempt):
                    is_reached = self._find_model(leaf) is model
                    path = _get_received_path(leaf) if is_reached else ""
                    if attempt.unknown or _is_served(path, model):
                        return True
                    if path.startswith("//") and _is_served(path[1:], model):
                        self._doubled.setdefault((url.request.host, ref_of(model)), path)
        return False


def _list_attempts(url: TracedUrl, name: str, sample: str) -> Iterator[Request]:
    """Yield requests that may be inferences: a rule's path, followed by any end of the model's."""
    paths: tuple[str, ...] = (sample, f"/v1/models/{name}:predict", f"/v2/models/{name}/infer")
    paths += ("/openai/v1/chat/completions", "/inference.GRPCInferenceService/ModelInfer")
    matched = (item.match.path for item in url.rule.matches) if url.rule else ()
    own, mark, query = url.request.path.partition("?")
    heads = (own, *(path.value for path in matched if path and path.kind != "regex"))
    tails = [path[cut.start() :] for path in paths for cut in re.finditer("[/:]", path)]
    joined = (head.rstrip("/") + tail for head in heads for tail in tails)
    for path in dict.fromkeys((*paths, *heads, *joined)):
        if path.startswith("/"):
            yield replace(url.request, method="POST", path=path + mark + query)


def _has_regex(url: TracedUrl) -> bool:
    matches = url.rule.matches if url.rule else ()
    return any(item.match.path and item.match.path.kind == "regex" for item in matches)


def _get_received_path(leaf: Leaf) -> str:
    last = leaf.attempts[-1]
    if not isinstance(last.answer, Hop) or leaf.branch is None:
        return ""
    return last.answer.for_backend(last.branches.index(leaf.branch)).path.partition("?")[0]


def _get_format(model: Raw) -> str:
    """Return "" if a transformer's container receives the requests."""
    if get_mapping(model, "spec", "transformer"):
        return ""
    predictor = get_mapping(model, "spec", "predictor")
    keyed = next((name for name in _KNOWN_FORMATS if name in predictor), "")
    return get_text(predictor, "model", "modelFormat", "name").lower() or keyed


def _is_served(path: str, model: Raw) -> bool:
    """An argument or a variable in the spec may give the model another name."""
    if (found := _INFERENCE.fullmatch(path)) is None:
        return False
    name, fields = found["v1"] or found["v2"], get_mapping(model, "spec", "predictor", "model")
    return (
        name in (None, ref_of(model).name)
        or _get_format(model) not in _NAMED_FORMATS
        or bool(fields.get("runtime") or not fields.keys() & {"storageUri", "storage", "args"})
        or name in str((fields.get("args"), fields.get("env")))
    )


def _check_timeout(route: Ref, leaf: Leaf, model: Raw) -> Finding | None:
    target = leaf.branch.split.target if leaf.branch else None
    name = target.name.removeprefix(ref_of(model).name) if isinstance(target, Service) else ""
    component = next((one for one in ("transformer", "explainer") if one in name), "predictor")
    wanted, first = get_mapping(model, "spec", component).get("timeout"), leaf.attempts[0]
    if not (isinstance(wanted, int) and first.limit and isinstance(first.answer, Hop)):
        return None
    seconds, text, rule = first.limit.seconds, first.limit.text, first.answer.rule
    # Of the Ingress controllers, only ingress-nginx gives its backends a protocol.
    is_nginx = first.provider == "ingress" and any(split.protocol for split in rule.splits)
    default = _DEFAULT_TIMEOUTS.get("nginx" if is_nginx else first.provider)
    if default and not (rule.timeout or rule.start_timeout):
        gateway, seconds = default
        text = f"{seconds:g}s (the default of {gateway})"
    if not seconds or seconds >= wanted:
        return None
    model_ref = ref_of(model)
    return Finding.of(
        codes.ROUTE_TIMEOUT_TOO_SHORT,
        route,
        model_ref,
        limit=text,
        model=str(model_ref),
        wanted=wanted,
    )

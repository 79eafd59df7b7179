"""The comparison as a rollout gate: the requests that it accepts, and the result that it stores."""

from collections import Counter
from collections.abc import Sequence
from itertools import islice

from ingressctl.api.comparison import requests, tolerance_advice
from ingressctl.api.comparison.criteria import Criteria
from ingressctl.api.comparison.requests import Request, RequestError
from ingressctl.api.comparison.tally import Tally
from ingressctl.api.comparison.verdict import Cause, Result, Verdict
from ingressctl.api.kserve.rollouts import ComparedBackend, Comparison
from ingressctl.api.refs import Raw

MAX_REQUESTS = 10_000
MAX_REQUEST_BYTES = 4 << 20
"""The size of all requests together, after decompression."""
MAX_EXAMPLES, MAX_PATH_LENGTH = 3, 80

_CHECK_NETWORK = (
    "check that the model has started, and run ingressctl check to find a NetworkPolicy or a mesh "
    "policy on that path"
)
_REMEDIES = {
    Cause.CREDENTIALS: "the controller sends no credentials, so allow its ServiceAccount, or "
    "remove compare from the plan; ingressctl check names the policy",
    Cause.PATH: "set compare.path, or run ingressctl check to find an authorizer on that path",
    Cause.REDIRECT: "redirects are not followed, so set compare.path",
    Cause.BODY: "the requests go straight to the component, past any transformer",
    Cause.UNAVAILABLE: _CHECK_NETWORK,
    Cause.UNREACHABLE: _CHECK_NETWORK,
}


def load_requests(config_map: Raw, allows_streams: bool) -> tuple[list[Request], str]:
    """Return a ConfigMap's requests, and a note on any skipped records. Raises RequestError."""
    skipped: Counter[str] = Counter()
    parsed = requests.parse_config_map(
        config_map, allows_streams=allows_streams, max_bytes=MAX_REQUEST_BYTES, skipped=skipped
    )
    loaded = list(islice(parsed, MAX_REQUESTS + 1))
    note = requests.describe_skipped(skipped)
    if not loaded:
        cause = f"it has no requests; {note}" if note else "it has no requests"
        raise RequestError(cause, "add a key with one JSON body on each line")
    if len(loaded) > MAX_REQUESTS:
        raise RequestError(f"it has more than {MAX_REQUESTS} requests", "keep a sample of them")
    return loaded, note


def select_component(loaded: list[Request], component: str) -> list[Request]:
    """Drop the requests that other components logged, if this component logged any.

    `canary compare` selects them in the same way.
    """
    if all(request.component != component for request in loaded):
        return loaded
    return [request for request in loaded if request.component in (component, "")]


def describe_connection(backend: ComparedBackend, *, has_sidecar: bool) -> str:
    """Return how the controller's requests travel to a version."""
    client = "the controller's sidecar" if has_sidecar else "the controller"
    is_revision = "knative-serving-revision" in backend.headers
    path = "usually through the activator" if is_revision else "without a gateway"
    return f"{client} calls {backend.host}:{backend.port}, {path}"


def summarize(
    verdict: Verdict, tally: Tally, criteria: Criteria, connections: Sequence[str] = ("", "")
) -> Comparison:
    """Describe a result for the status, with counts, line numbers and paths but no values.

    `connections` has the result of `describe_connection` for each side.
    """
    if verdict.result is Result.PASSED:
        return Comparison("Passed", f"{tally.agreeing} of {tally.compared} responses agree")
    parts = [verdict.reason]
    if verdict.result is Result.INCONCLUSIVE:
        if verdict.cause:
            parts += (connections[verdict.side], _REMEDIES[verdict.cause])
        return Comparison("Inconclusive", "; ".join(filter(None, parts)))
    if numbers := tolerance_advice.describe_differences(tally):
        parts.append(numbers)
    if tolerances := tolerance_advice.find_passing(tally, criteria):
        parts.append(f"it would pass with compare.{tolerance_advice.format_plan_field(tolerances)}")
    if examples := tally.examples[:MAX_EXAMPLES]:
        places = (f"{location} ({_shorten(path)})" for location, path in examples)
        parts.append(f"first at {', '.join(places)}")
    if (noise := tally.noise) and noise.agreeing < noise.sampled:
        parts.append(
            f"the stable version agrees with itself on {noise.agreeing} of {noise.sampled}"
        )
    if unmatched := tally.list_unmatched(criteria):
        parts.append(f"no response has the field {_shorten(unmatched[0])}")
    return Comparison("Failed", "; ".join(parts))


def _shorten(path: str) -> str:
    """Escape and truncate a JSON path.

    A model chooses the keys in a path, so they may be long, or invalid in a status.
    """
    return path[:MAX_PATH_LENGTH].encode("unicode_escape").decode()[:MAX_PATH_LENGTH]

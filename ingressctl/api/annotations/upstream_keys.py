"""Find the KServe or Knative label or annotation that a key misspells or misplaces.

Both projects ignore a key that they do not know. They also have keys that ingressctl does not read,
and add more with each release, so a key counts as misspelled only if it is very close to one here,
and no known release of either declares it.
"""

import re
from functools import lru_cache

from ingressctl.api.formats.messages import spelling
from ingressctl.api.knative import upstream as knative
from ingressctl.api.kserve import upstream

_NAMES_BY_DOMAIN = {
    **{
        f"{name}.knative.dev": " ".join(knative.list_annotations(f"{name}.knative.dev"))
        for name in ("autoscaling", "features", "networking", "queue.sidecar.serving")
    },
    "prometheus.kserve.io": "path port",
    "serving.knative.dev": "no-gc progress-deadline rollout-duration rolloutDuration",
    "serving.kserve.io": (
        "autoscalerClass deploymentMode disable-auto-update disable-localmodel "
        "enable-metric-aggregation enable-prometheus-scraping enable-tag-routing gke-accelerator "
        "gpu-resource-types inferenceservice ingress-gateways ingress-tls-secret metrics nodegroup "
        "s3-endpoint s3-region s3-useanoncredential s3-usehttps s3-usevirtualbucket s3-verifyssl "
        "stop storage-initializer-uid storageSecretName targetUtilizationPercentage"
    ),
    "storage.kserve.io": "readonly",
}
KEYS = tuple(
    f"{domain}/{name}" for domain, names in _NAMES_BY_DOMAIN.items() for name in names.split()
)
"""The keys that users set, preferred spelling first. `visibility_mistakes` covers visibility."""

UNMODELED_KEYS = frozenset(
    f"serving.kserve.io/{name}" for name in ("enable-disaggregated-set", "replaces-preset")
)
"""The keys that KServe declares, and whose effect on requests is not predicted."""

_LABELS = frozenset(
    {
        "istio.io/dataplane-mode",
        "istio.io/use-waypoint",
        "istio-injection",
        "networking.knative.dev/trust-bundle",
    }
)
_ANNOTATIONS = frozenset(
    {
        *(key for key in KEYS if key != "serving.kserve.io/inferenceservice"),
        "kubernetes.io/ingress.class",
        "security.opendatahub.io/enable-auth",
        "serving.knative.openshift.io/enablePassthrough",
        "serving.kserve.io/lora-model-routing-strategy",
        "serving.kserve.io/model-based-routing-enabled",
        "serving.kserve.io/model-based-routing-only",
        "serving.kserve.io/route-rule-naming",
    }
)
_FLAGS_IN_ANY_CASE = frozenset(
    {"serving.kserve.io/enable-tag-routing", "serving.kserve.io/stop", "serving.knative.dev/no-gc"}
)
_FLAGS_IN_LOWER_CASE = frozenset(
    f"serving.kserve.io/{name}"
    for name in ("disable-auto-update", "enable-metric-aggregation", "enable-prometheus-scraping")
)
_PROJECT_DOMAIN = re.compile(r"([a-z]+\.)?(kserve|knative)\.(io|dev)")
_KSERVE_PREFIXES = ("serving.kserve.io/", "networking.kserve.io/", "security.kserve.io/")
_TRAFFIC_TOPIC = re.compile(
    "auth(?!ors?$)|apikey|jwt|oidc|cors|ratelimit|allowlist|whitelist|redirect|tls|canary"
    "|traffic|mirror|shadow|sticky|timeout|retries|domain|host|ingress|route$"
)
_MAX_LENGTH = 100
_SHORT_NAME, _DISTINCT_NAME = 12, 8


def find_field(key: str) -> str:
    """Return "labels" or "annotations" if only that field is read for a key, or else ""."""
    if key in _LABELS:
        return "labels"
    return "annotations" if key in _ANNOTATIONS else ""


def is_invented(key: str) -> bool:
    """Return whether a key asks KServe for routing or protection, for which it has no such key."""
    if not key.startswith(_KSERVE_PREFIXES) or key in KEYS or upstream.is_declared_key(key):
        return False
    return _TRAFFIC_TOPIC.search(_normalize(key.partition("/")[2])) is not None


def is_unchecked(key: str) -> bool:
    """Return whether KServe or Knative may act on a key in a way that is not predicted.

    That is so if no known release declares it, unless it merely misspells a known key.
    """
    if key in UNMODELED_KEYS:
        return True
    is_upstream = upstream.has_kserve_prefix(key) or key.partition("/")[0] in _NAMES_BY_DOMAIN
    return is_upstream and not (_is_known(key) or find_meant(key))


def _is_known(key: str) -> bool:
    return key in KEYS or upstream.is_declared_key(key) or knative.is_declared_key(key)


def find_similar(key: str) -> str:
    """Return the key of the same domain that an invented one resembles, or ""."""
    domain, _, name = key.partition("/")
    similar = spelling.suggest(name, _NAMES_BY_DOMAIN.get(domain, "").split())
    return similar and f"{domain}/{similar}"


def is_invalid_flag(key: str, value: object) -> bool:
    """Return whether a Boolean annotation has a value that its reader takes for false."""
    if not isinstance(value, str):  # the API server refuses it
        return False
    text = value.lower() if key in _FLAGS_IN_ANY_CASE else value
    is_flag = key in _FLAGS_IN_ANY_CASE or key in _FLAGS_IN_LOWER_CASE
    return is_flag and text != "true" and value.lower() != "false"


@lru_cache(maxsize=4096)
def find_meant(key: str) -> str:
    """Return the key that this one misspells, or "" if it is correct or unrelated."""
    domain, _, name = key.lower().rpartition("/")
    if len(key) > _MAX_LENGTH or "." not in domain or _is_known(key):
        return ""
    name = _normalize(name)
    domains = [known for known in _NAMES_BY_DOMAIN if _is_within(domain, known, 2)]
    for edits in (0, 1) if len(name) < _SHORT_NAME else (0, 1, 2):
        for known in domains:
            for candidate in _NAMES_BY_DOMAIN[known].split():
                if _is_within(name, _normalize(candidate), edits):
                    return f"{known}/{candidate}"
    if len(name) < _DISTINCT_NAME or not _PROJECT_DOMAIN.fullmatch(domain) or "internal" in domain:
        return ""
    return next((known for known in KEYS if _normalize(known.partition("/")[2]) == name), "")


def _normalize(name: str) -> str:
    return re.sub(r"[-_.]", "", name.lower())


def _is_within(text: str, known: str, edits: int) -> bool:
    """Return whether so many insertions, deletions, replacements or swaps give the known text."""
    if text == known or not edits or abs(len(text) - len(known)) > edits:
        return text == known
    while text[:1] == known[:1]:
        text, known = text[1:], known[1:]
    remainders = [(text[1:], known), (text, known[1:]), (text[1:], known[1:])]
    if text[:2] == known[1::-1]:
        remainders.append((text[2:], known[2:]))
    return any(_is_within(remainder, other, edits - 1) for remainder, other in remainders)

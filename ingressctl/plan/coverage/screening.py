"""Rule out changes cheaply, before the simulation that `relations` needs.

Each test here accepts more than the exact test that it precedes. A false positive therefore costs
only a simulation.
"""

import json
import re
from collections.abc import Iterable
from functools import lru_cache

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.messages.spelling import build_word_pattern
from ingressctl.api.knative import releases as knative_releases
from ingressctl.api.refs import Raw, ref_of
from ingressctl.plan.coverage import field_rules, leaves, relations
from ingressctl.plan.installation import controllers
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.repository.unrendered import Unrendered
from ingressctl.reconcile.resources import kinds

_INSTALLER_KINDS = ("Application", "ApplicationSet", "HelmChart", "HelmRelease")
_ROUTING_TEXT = re.compile(
    r"kserve|knative|inference-?(?:service|graph|pool)|inference\.networking|kourier|local-gateway"
    r"|ingress-?gateway|ingressctl|-(?:predictor|transformer|explainer)\b|targetRef"
    r"|kind\W+Gateway",
    re.IGNORECASE,
)
"""Text that may refer to a model or its gateway, such as ``iris-predictor`` or ``targetRef``."""
_PRODUCT = re.compile(f"{relations.ANY_PRODUCT}|gateway|ingress")
"""Matches the name of a serving or gateway product, as in ``kserve-crd`` or ``ingress-nginx``."""
_NOTHING = "(?!)"
"""A regular expression that never matches."""
_GATEWAY_HINT = re.compile("gateway|ingress|istio|activator")
"""Matches a namespace or selector that may be a gateway's, such as ``istio-system``."""
_POLICY_FILE = re.compile(rb"targetRef|targetSelectors|parametersRef")
"""Matches the fields with which a policy or a setting attaches to a route or gateway."""


def is_inert(before: Raw | None, after: Raw | None) -> bool:
    """Return whether a change cannot affect a request, whatever the object is related to."""
    ref = ref_of(after or before or {})
    if ref.kind in _INSTALLER_KINDS:
        # What an Application deploys is compared separately, so only its namespace matters here.
        is_deployer = ref.kind.startswith("Application")
        return is_deployer and _get_target(before) == _get_target(after)
    if not relations.can_route(ref):
        return not kinds.is_known(ref.group_kind)
    if not (before and after and ref.group == "apps"):
        return False
    # An edit of a workload is inert if all of its changed fields are.
    rules = field_rules.RULES.get(ref.group_kind)
    is_upgrade = knative_releases.is_upgrade(before, after)
    if rules is None or is_upgrade or controllers.list_routing_changes(before, after):
        return False
    changed = leaves.list_changed(before, after)
    return all(field_rules.classify(leaf, rules) == "inert" for leaf in changed)


def is_evaluated(obj: Raw) -> bool:
    """Return whether the checks read an object even if it belongs to another application."""
    ref = ref_of(obj)
    if ref.kind == "Secret":
        return obj.get("type") == "kubernetes.io/tls" or "tls.crt" in get_mapping(obj, "data")
    if ref.kind == "ConfigMap":
        return folder_filter.is_routing_config(ref.name)
    return folder_filter.defines_routing(obj) or kinds.is_known(ref.group_kind)


@lru_cache(maxsize=8192)
def may_route(data: bytes) -> bool:
    """Return whether a file may have a routing object, a policy, or the installer of a gateway."""
    if b"Helm" in data and _PRODUCT.search(data.decode(errors="replace").lower()):
        return True
    return bool(_POLICY_FILE.search(data)) or folder_filter.mentions_routing(data)


class Screen:
    """Tests whether something may be related to a model."""

    def __init__(
        self, model_objects: Iterable[Raw], routing_text: str, default_namespace: str
    ) -> None:
        """Collect the names and namespaces of the objects that are related to models.

        `routing_text` has every file for which `may_route` is true.
        """
        found = [obj for obj in model_objects if _has_valid_metadata(obj)]
        refs = list(filter(relations.RelatedObjects(found).has, map(ref_of, found)))
        names = {ref.name for ref in refs if relations.is_model(ref) or ref.kind == "Service"}
        self._names = re.compile("|".join(map(build_word_pattern, sorted(names))) or _NOTHING)
        self._namespaces = {ref.namespace or default_namespace for ref in refs}
        self._routing_text = routing_text

    def may_relate(self, obj: Raw) -> bool:
        """Return whether an object that the checks do not read may be related."""
        ref = ref_of(obj)
        if self._mentions_model(json.dumps(obj, default=str).replace("\\n", " ")):
            return True
        # An installer matters only if its source names a serving or gateway product.
        if ref.kind in _INSTALLER_KINDS or ref.kind.endswith(("Repository", "Subscription")):
            spec = get_mapping(obj, "spec")
            source = [
                spec.get(key) for key in ("chart", "chartRef", "repo", "source", "sources", "url")
            ]
            return bool(_PRODUCT.search(f"{ref.name} {source}".lower()))
        if _PRODUCT.search(ref.name) or self._is_named(ref.name):
            return True
        if relations.is_platform(ref):
            return True
        if ref.kind in ("ConfigMap", "Secret"):
            return False
        # A policy can apply to its namespace, or to the pods of a gateway, without naming them.
        if not ref.namespace or ref.namespace in self._namespaces or self._is_named(ref.namespace):
            return True
        return bool(_GATEWAY_HINT.search(f"{ref.namespace} {_get_selector(obj)}"))

    def may_relate_unrendered(self, item: Unrendered) -> bool:
        """Return whether a release, a template or a remote path may be related."""
        if item.has_models or _PRODUCT.search(item.source.lower()):
            return True
        texts = (part.data.decode(errors="replace") for part in item.parts.values())
        return any(map(self._mentions_model, texts))

    def _mentions_model(self, text: str) -> bool:
        return bool(_ROUTING_TEXT.search(text) or self._names.search(text))

    def _is_named(self, name: str) -> bool:
        text = self._routing_text
        return name in text and bool(re.search(build_word_pattern(name), text))


def _has_valid_metadata(obj: Raw) -> bool:
    """Return whether the name, namespace, labels and annotations consist of strings.

    An object that is read from a file, and not from a build, may be a patch or broken.
    """
    metadata = obj["metadata"]
    texts = [metadata.get("name"), metadata.get("namespace") or ""]
    for key in ("labels", "annotations"):
        entries = metadata.get(key) or {}
        if not isinstance(entries, dict):
            return False
        texts += entries.values()
    return all(isinstance(text, str) for text in texts)


def _get_selector(obj: Raw) -> object:
    return [value for key, value in get_mapping(obj, "spec").items() if "selector" in key.lower()]


def _get_target(application: Raw | None) -> tuple[str, str]:
    """Return the destination namespace of an Application, and that of an ApplicationSet."""
    spec = get_mapping(application, "spec")
    own = get_text(spec, "destination", "namespace")
    return own, get_text(spec, "template", "spec", "destination", "namespace")

"""Index Istio's policies by the pods that they may select.

A namespace can have a policy for each of a thousand models. The index only rules out those whose
selector cannot match, so its caller still evaluates each of the others.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from functools import partial

from ingressctl.api.formats import selectors
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.selectors import Selector
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.routing.policy_index import is_known_label
from ingressctl.core.routing.selector_index import SelectorIndex, iter_positions


class IstioPolicyIndex:
    """AuthorizationPolicies, PeerAuthentications or RequestAuthentications."""

    def __init__(self, objects: Iterable[Raw]) -> None:
        self._policies = tuple(objects)
        self._selectors = SelectorIndex(map(_compile_selector, self._policies))
        self._by_namespace: dict[str, int] = defaultdict(int)
        for position, policy in enumerate(self._policies):
            self._by_namespace[ref_of(policy).namespace] |= 1 << position

    def list_candidates(
        self, namespaces: Collection[str], labels: Mapping[str, str], *, is_complete: bool
    ) -> list[Raw]:
        """Return the policies of the namespaces that may select pods, and the others that do."""
        is_known = partial(is_known_label, labels=labels, is_complete=is_complete)
        found, possible = self._selectors.match(labels, is_known)
        for namespace in namespaces:
            found |= possible & self._by_namespace.get(namespace, 0)
        return [self._policies[position] for position in iter_positions(found)]


def _compile_selector(policy: Raw) -> Selector:
    """Return a policy's selector, or one of everything if anything else decides what it selects."""
    spec = get_mapping(policy, "spec")
    selector = get_mapping(spec, "selector")
    is_plain = selector.keys() == {"matchLabels"} and spec.keys().isdisjoint(
        ("targetRef", "targetRefs")
    )
    return (is_plain and selectors.convert(selector)) or selectors.EVERYTHING

"""Name the targets of `spec.traffic`, and tell the stable one from the canaries."""

import re
from collections.abc import Sequence

from ingressctl.api.refs import Raw, ref_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.source.canary_edits import CanaryError
from ingressctl.sources.knative.canary_edits.revisions import Revisions

LATEST, PREVIOUS = "latest", "prev"

_WEIGHT = re.compile(r"(?:@?([^=, ]+)=)?(100|[0-9]{1,2})%?")
_EXAMPLE_PERCENT = 20


class Variants:
    """A Service's traffic targets, each named by its tag, else its revision, else "latest"."""

    def __init__(
        self, service: Raw, revisions: Revisions, command: str, words: Sequence[str] = ()
    ) -> None:
        self.revisions, self._words = revisions, words
        self._service, self._command = ref_of(service).name, command
        self.targets: dict[str, Raw] = {}
        default = ({"latestRevision": True, "percent": FULL_PERCENT},)
        for target in (service.get("spec") or {}).get("traffic") or default:
            self._add(target)
        self.stable = self._find_stable()

    @property
    def weights(self) -> dict[str, int]:
        """The percentage of each target."""
        return {name: target.get("percent") or 0 for name, target in self.targets.items()}

    @property
    def canaries(self) -> dict[str, int]:
        """The percentage of each target except the stable one."""
        return {name: weight for name, weight in self.weights.items() if name != self.stable}

    def get_pinned(self, name: str) -> str:
        """Return the revision that a target names, or "" if it follows the latest one."""
        return str(self.targets[name].get("revisionName") or "")

    def is_tagged(self, name: str) -> bool:
        """Return whether a target has a URL of its own."""
        return bool(self.targets[name].get("tag"))

    def resolve(self, text: str) -> str:
        """Return the target for a tag, a revision, "latest" or "prev", adding it if necessary.

        Raises CanaryError.
        """
        name = text.removeprefix("@").removeprefix("tag:")
        if name in self.targets and text != f"@{LATEST}":
            return name
        if not text.startswith("tag:"):
            if name == LATEST:
                return self._find_or_add("")
            if name in (PREVIOUS, "stable"):
                return self._resolve_previous()
            if self.revisions.may_exist(name):
                return self._find_or_add(name)
        raise CanaryError(
            f"unknown tag or revision {name!r}",
            f"name a revision of the Service, or one of: {', '.join(self.targets)}",
        )

    def list_active_canaries(self) -> list[str]:
        """Return the canaries that have traffic, or else those that are newer than stable."""
        canaries = self.canaries
        newer = [name for name in canaries if self._get_order(name) > self._get_order(self.stable)]
        return [name for name in canaries if canaries[name]] or newer

    def find_canary(self) -> str:
        """Return the canary that is meant if none is named, or "". Raises CanaryError."""
        found = self.list_active_canaries()
        if len(found) > 1:
            raise CanaryError("there are several canaries", f"name one of: {', '.join(found)}")
        return found[0] if found else ""

    def _resolve_previous(self) -> str:
        if self.get_pinned(self.stable):
            return self.stable
        if previous := self.revisions.find_previous():
            return self._find_or_add(previous)
        percent = _find_latest_percent(self._words)
        example = f"{self._service}-00001={FULL_PERCENT - percent} {LATEST}={percent}"
        raise CanaryError(
            "no previous revision is known",
            f"name the revision, as in: {self._command} {example}; "
            "with -f, add --against cluster to read the revisions",
        )

    def _find_or_add(self, revision: str) -> str:
        found = [name for name in self.targets if self.get_pinned(name) == revision]
        if found:
            return max(found, key=self.weights.__getitem__)
        reference = {"revisionName": revision} if revision else {"latestRevision": True}
        return self._add({**reference, "percent": 0})

    def _add(self, target: Raw) -> str:
        name = str(target.get("tag") or target.get("revisionName") or LATEST)
        if name in self.targets:
            name = f"{name}#{len(self.targets) + 1}"
        self.targets[name] = target
        return name

    def _find_stable(self) -> str:
        """Return the oldest target that has traffic.

        A canary at 100% is still a canary until `promote` removes the untagged target before it.
        """
        weights = self.weights
        serving = [name for name in weights if weights[name]]
        oldest = min(serving or weights, key=self._get_order)
        replaced = (
            name
            for name in weights
            if len(serving) == 1
            and not self.is_tagged(name)
            and self._get_order(name) < self._get_order(oldest)
        )
        return max(replaced, key=self._get_order, default=oldest)

    def _get_order(self, name: str) -> tuple[bool, int]:
        """Return a key that sorts targets from the oldest revision to the latest."""
        revision = self.get_pinned(name)
        return not revision, self.revisions.get_generation(revision)


def _find_latest_percent(words: Sequence[str]) -> int:
    """Return the share that the arguments give the latest revision, for use in an example."""
    for word in ",".join(words).split(","):
        if match := _WEIGHT.fullmatch(word):
            name, percent = match[1], int(match[2])
            return FULL_PERCENT - percent if name in (PREVIOUS, "stable") else percent
    return _EXAMPLE_PERCENT

"""Read the revisions of a Knative Service from a snapshot."""

from ingressctl.api.knative import keys
from ingressctl.api.knative.admission.normalization import normalize
from ingressctl.api.refs import Raw, labels_of, ref_of
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.extensions.serving.resources import REVISION
from ingressctl.sources.knative.admission import offline
from ingressctl.sources.knative.configuration.templates import get_template


class Revisions:
    """The revisions of a Service. Files, and users who may not list them, provide none."""

    def __init__(self, service: Raw, deployed: Raw | None, reader: Reader) -> None:
        self._service, self._deployed, self._reads = service, deployed, reader
        self._ref = ref_of(service)
        self._status = service.get("status") or {}
        found = reader.list(REVISION.identity, self._ref.namespace, {keys.SERVICE: self._ref.name})
        self._by_name = {ref_of(obj).name: obj for obj in found}

    @property
    def latest_ready(self) -> str:
        """The revision that `latestRevision: true` refers to, or "" if it is unknown."""
        return str(self._status.get("latestReadyRevisionName") or "")

    def explain_lag(self) -> str:
        """Return why `latestRevision: true` does not refer to the newest revision, or ""."""
        newest = str(self._status.get("latestCreatedRevisionName") or "")
        if newest in ("", self.latest_ready):
            return ""
        state = "has failed" if self._get_readiness(newest) == "False" else "is not ready"
        return f"the newest revision {newest} {state}"

    def may_exist(self, name: str) -> bool:
        """Return whether the Service has this revision, or might have it."""
        if not self._by_name:
            return name.startswith(f"{self._ref.name}-")
        return name in self._by_name or self._is_upcoming(name)

    def get_generation(self, name: str) -> int:
        """Return a revision's position in the Service's history, or 0 if it is unknown."""
        label = labels_of(self._by_name.get(name, {})).get(keys.CONFIGURATION_GENERATION)
        number = label or name.rpartition("-")[2].removeprefix("v")
        return int(number) if number.isdecimal() else 0

    def find_problem(self, name: str) -> str:
        """Return why Knative will not route to a revision, or ""."""
        if name and self._by_name and not self.may_exist(name):
            return f"revision {name} does not exist"
        return f"revision {name} has failed" if self._get_readiness(name) == "False" else ""

    def find_previous(self) -> str:
        """Return the last ready revision before the one for the current template, or ""."""
        created = self._status.get("latestCreatedRevisionName")
        if created != self.latest_ready or self._has_new_template():
            return self.latest_ready
        older = (
            name
            for name in self._by_name
            if self.get_generation(name) < self.get_generation(self.latest_ready)
            and self._get_readiness(name) == "True"
        )
        return max(older, key=self.get_generation, default="")

    def _get_readiness(self, name: str) -> str | None:
        return conditions.get_status(self._by_name.get(name, {}).get("status") or {}, "Ready")

    def _is_upcoming(self, name: str) -> bool:
        return name == (get_template(self._service).get("metadata") or {}).get("name")

    def _has_new_template(self) -> bool:
        """Return whether applying the manifest to the cluster would create a revision."""
        if self._deployed is None:
            return False
        admitted = offline.admit(
            self._service,
            old=self._deployed,
            snapshot=self._reads.snapshot,
            settings=self._reads.settings,
        )
        new = get_template(admitted.stored if admitted else self._service)
        return normalize(new) != normalize(get_template(self._deployed))

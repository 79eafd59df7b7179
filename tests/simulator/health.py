"""A healthy edit never sets Ready to False or emits a Warning, since deployers act on both.

An edit is healthy if its manifests are valid, all their pods can start, and nothing else has gone
wrong since the cluster was last at rest.
"""

from ingressctl.api.refs import ref_of
from ingressctl.core.status import conditions
from tests.simulator.pods import NEVER


def _may_withhold_hosts(desired):
    return bool(desired.sign) or not desired.is_graph_exposed


class Health:
    """Watches the statuses and Events of the objects that the user wrote."""

    def __init__(self, cluster, desired):
        self.false_alarm = ""
        """The first failure that was reported without a cause."""
        self._cluster, self._desired = cluster, desired
        self._is_excused = False
        self._has_new_stable = False
        self._bypassing_model = None
        self._may_withhold = _may_withhold_hosts(desired)
        self._ready = {}
        cluster.api.watchers.append(self._watch)
        cluster.on_event = self._handle_event

    def record_edit(self, desired):
        self._has_new_stable |= desired.stable != self._desired.stable
        self._desired = desired
        self._may_withhold |= _may_withhold_hosts(desired)
        self._is_excused |= not self._is_healthy()

    def excuse(self):
        """Allow for failures until the next `reset`."""
        self._is_excused = True

    def reset(self):
        """Forget the earlier manifests and faults."""
        self._is_excused = not self._is_healthy()
        self._has_new_stable = False
        self._may_withhold = _may_withhold_hosts(self._desired)

    def _is_healthy(self):
        desired = self._desired
        models = (model.version for model in (desired.stable, desired.canary) if model)
        versions = (*models, desired.transformer, desired.explainer)
        can_start = NEVER not in map(self._cluster.pods.start_seconds.get, versions)
        is_wrong = desired.has_plan and desired.max_percent == 0  # its comparison must fail
        return can_start and desired.is_running and not (desired.obstacle or is_wrong)

    def _watch(self, ref, obj, is_deleted):
        ready = conditions.get_condition(obj.get("status") or {}, "Ready")
        before, self._ready[ref] = self._ready.get(ref), ready.get("status")
        if ready.get("status") == "False" and before != "False":
            self._report(ref, f"Ready is False: {ready.get('reason')}: {ready.get('message')}")

    def _handle_event(self, obj, event):
        # No plan can hold back a Standard-mode predictor that is changed in place. A restarted
        # controller repeats the warning for as long as that model is in the manifest.
        desired = self._desired
        can_bypass = self._has_new_stable or desired.stable == self._bypassing_model
        if event.reason in ("NotPublished", "VisibilityIgnored") and self._may_withhold:
            return
        if event.reason == "RolloutBypassed" and desired.mode == "Standard" and can_bypass:
            self._bypassing_model = desired.stable
        elif event.type == "Warning":
            self._report(ref_of(obj), f"Warning {event.reason}: {event.message}")

    def _report(self, ref, text):
        if ref.kind == "DomainMapping" and "ProtectionNotEnforced" in text and self._may_withhold:
            return  # its only host is withheld
        # Until its watch reports a deletion, the controller may still warn about the object.
        exists = ref in self._cluster.api.objects
        if exists and not self._is_excused and ref in self._desired.build():
            self.false_alarm = self.false_alarm or f"{ref.kind}: {text}"

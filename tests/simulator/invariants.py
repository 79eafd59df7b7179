"""What must hold at every moment of a history, judged by where requests end.

The controller needs time to act on an edit. So the checks allow for every manifest since the
cluster was last quiet, and from then on only for the current one.
"""

from collections import Counter
from urllib.parse import urlsplit

from ingressctl.api.refs import version_of
from ingressctl.core.model import TAG_REFUSAL
from ingressctl.core.status import conditions
from tests.simulator.exposure import Exposure
from tests.simulator.health import Health
from tests.simulator.installations import PUBLIC_GATEWAY, STAFF_GATEWAY
from tests.simulator.manifests import MIN_REPLICAS, PLAN_WEIGHTS, Call
from tests.simulator.network import CLOSED_PORT

BLOCKING_FAULTS = frozenset({"denied-writes", "lost-config", "denied-list"})
"""The faults during which manifests are not applied, as with `Desired.obstacle`."""
_ROUNDING = 1e-6


class ViolationError(AssertionError):
    """A broken invariant. Shrinking keeps the `rule`."""

    def __init__(self, rule, text):
        super().__init__(f"{rule}: {text}")
        self.rule = rule


class Invariants:
    """Checks a cluster after each change to its routes, Services, pods or statuses."""

    def __init__(self, cluster, desired):
        self.unreported = set()
        """The objects whose status the controller could not write."""
        self._cluster, self._desired, self._names = cluster, desired, desired.names
        self._calls, self._answers = desired.list_calls(), {}
        self._promised = set()
        """The requests that have been answered, and have been wanted ever since."""
        self._withdrawn = set()
        """The requests that a recent manifest did not want, so they may still fail for a while."""
        self._recent = [desired]
        self._quiet_shares = Counter()
        self._rolled_out, self._ever_rolled_out = {}, set()
        self._ever_stable = {desired.stable.version}
        self._edited = {}
        self._is_closed = False
        self._must_stay_ready = False
        self._may_miss_port = False
        """Whether a port changed during another update, of which `preview` warns."""
        self._left_updating = set()
        """The versions of predictors that were renamed during an update, which Kubernetes ends."""
        self._exposure, self._faults = Exposure(cluster, self._names), frozenset()
        self._health = Health(cluster, desired)
        self._was_blocked = False
        """Whether a recent manifest could not be applied. The status may then be outdated."""
        self._had_graph_target = bool(desired.graph_target)
        """Whether a router may still call a component by URL, which ignores weights and renames."""
        cluster.on_change = self._handle_change
        cluster.api.watchers.append(self._watch)

    def begin_edit(self, desired):
        """Judge by a new manifest from now on."""
        before, self._calls = set(self._calls), desired.list_calls()
        self._withdrawn |= before - set(self._calls)
        self._promised &= set(self._calls)
        if desired.gateways != self._desired.gateways:
            self._excuse_move(desired, before)
        self._must_stay_ready = self._is_weight_change(desired)
        if desired.ports != self._desired.ports and not self._is_idle():
            self._may_miss_port = True
        if self._is_renamed(desired) and not self._is_idle():
            self._left_updating.add(self._desired.stable.version)
        self._is_closed &= desired.has_keys
        self._was_blocked |= bool(desired.obstacle)
        self._had_graph_target |= bool(desired.graph_target)
        self._desired = desired
        self._recent.append(desired)
        self._ever_stable.add(desired.stable.version)
        self._edited = dict.fromkeys(desired.build(), float("inf"))
        self._health.record_edit(desired)

    def _is_renamed(self, desired):
        return desired.mode == "Standard" and desired.stable.name != self._desired.stable.name

    def _excuse_move(self, desired, before):
        """Allow for the requests that a change of gateways interrupts, as the manual says."""
        # A URL names no gateway, so Ready does not wait for an added one.
        self._withdrawn |= set(self._calls) - before
        if not (desired.gateways and self._desired.gateways):
            handed_over = desired.list_knative_calls()
            self._withdrawn.update(handed_over)
            self._promised.difference_update(handed_over)

    def finish_edit(self):
        """Record which versions of the objects have the edit."""
        self._exposure.record_edit(self._desired)
        objects = self._cluster.api.objects
        self._edited = {
            ref: int(version_of(objects[ref])) for ref in self._edited if ref in objects
        }

    def set_faults(self, names):
        self._faults = frozenset(names)
        self._was_blocked |= bool(self._faults & BLOCKING_FAULTS)

    def excuse_readiness(self):
        """A fault may end Ready, whatever the edit."""
        self._must_stay_ready = False
        self._health.excuse()

    def tick(self):
        """Forget the earlier manifests once the cluster is quiet."""
        self._exposure.tick()
        is_blocked = self._desired.obstacle or self._faults & BLOCKING_FAULTS
        if self._cluster.is_quiet and not is_blocked:
            self._was_blocked = False
            self._recent, self._withdrawn = [self._desired], set()
            if self._is_idle():
                self._may_miss_port, self._left_updating = False, set()
                self._had_graph_target = bool(self._desired.graph_target)
                if not self._faults:
                    self._health.reset()
            self._forget_idle_versions()
            self._check_withdrawn()
            self._check_capacity()
            self._check_gateways()
        elif self._cluster.is_quiet and self._desired.obstacle not in ("", "pause"):
            self._check_aborted()
        self.check()

    def check(self):
        if leak := self._exposure.find_leak():
            raise ViolationError("exposure", leak)
        self._check_health()
        if self._may_delete_routes() or self._may_outrun_hop():
            self._promised.clear()
            graph_address = Call(self._names.format_local_host(self._names.graph.name))
            self._withdrawn.update((*self._calls, graph_address))
        self._check_promises()
        self._check_shares()
        self._check_ready()

    def _check_health(self):
        if self._health.false_alarm:
            raise ViolationError("false alarm", self._health.false_alarm)

    def _may_delete_routes(self):
        """A route that must close but cannot be rewritten is deleted, which fails all its hosts."""
        if "lost-config" in self._faults:  # the second hop and the offered gateways are unknown
            return any(desired.has_keys or desired.gateways for desired in self._recent)
        is_restricting = len({desired.protection for desired in self._recent}) > 1
        return is_restricting and (self._was_blocked or "rejected-routes" in self._faults)

    def _may_outrun_hop(self):
        """A starting controller closes a host without waiting for Envoy, and may then crash."""
        keys = {desired.has_keys for desired in self._recent}
        return len(keys) > 1 and not self._cluster.process and self._cluster.envoy.has_unsent_routes

    def _watch(self, ref, obj, is_deleted):
        if ref.kind in ("Service", "Deployment") and ref.group in ("", "apps"):
            self._handle_change()
        elif ref in self._edited:
            self._schedule(self._check_ready)

    def _handle_change(self):
        self._answers = {}
        self._schedule(self.check)

    def _schedule(self, check):
        """A deletion removes dependents too, so a check waits until the write is complete."""
        self._cluster.loop.call_soon(check)

    def send(self, call, has_key=True):
        key = call, has_key
        if key not in self._answers:
            network = self._cluster.network
            self._answers[key] = network.send(
                call.host, call.path, call.headers, has_key=has_key, gateway=call.gateway
            )
        return self._answers[key]

    def list_unrefused(self, call):
        """Return the answers, except the gateway's errors for a tag that it cannot deliver."""
        answers = self.send(call)
        return [item for item in answers if not (call.headers and TAG_REFUSAL in item.text)]

    def find_failure(self, call):
        excused = (200, CLOSED_PORT) if self._may_miss_port else (200,)
        failed = (answer for answer in self.list_unrefused(call) if answer.status not in excused)
        return next((f"{call} gets {answer.status}: {answer.text}" for answer in failed), "")

    def count_shares(self, call):
        shares = Counter()
        for answer in self.send(call):
            shares[answer.text] += 100 * answer.share if answer.status == 200 else 0
        return +shares

    def _check_promises(self):
        """What was answered before an edit, and is still wanted after it, is always answered."""
        for call in self._calls:
            failure = self.find_failure(call)
            if failure and call in self._promised:
                raise ViolationError("lost request", failure)
            if not failure and call not in self._withdrawn and self._is_answered(call):
                self._promised.add(call)

    def _is_answered(self, call):
        """A failure that is excused is no answer that a client could rely on."""
        return any(answer.status == 200 for answer in self.send(call))

    def _check_shares(self):
        """A version's share rises only if a manifest asks for it, or it is the rolled-out one."""
        excused = self._desired.list_graph_calls() if self._had_graph_target else ()
        for call in (call for call in self._list_split_calls() if call not in excused):
            for version, share in self.count_shares(call).items():
                if share <= self._get_canary_limit(version) + _ROUNDING:
                    continue
                if not self._may_have_all(version):
                    raise ViolationError("share", f"{version} gets {share:.0f}% of {call}")
                self._rolled_out[version] = None
                self._ever_rolled_out.add(version)

    def _list_split_calls(self):
        """Revisions are also rolled out while a service has no public host."""
        calls = [call for call in self._calls if call.is_split]
        if calls or self._desired.mode != "Knative" or not self._desired.is_running:
            return calls
        return [Call(self._names.format_local_host(f"{self._names.name}-predictor"))]

    def _get_canary_limit(self, version):
        canaries = (item for item in self._recent if item.canary)
        asked = [item.max_percent for item in canaries if item.canary.version == version]
        return max([self._quiet_shares[version], *(percent for percent in asked if percent < 100)])

    def _may_have_all(self, version):
        if version in self._rolled_out or version in self._left_updating:
            return True
        return any(self._gives_all(desired, version) for desired in self._recent)

    def _gives_all(self, desired, version):
        canary = desired.canary
        if canary and canary.version == version and desired.max_percent == 100:
            return True
        if desired.mode == "Standard" or canary is None:
            return desired.stable.version == version
        if canary.version == version:  # with no earlier revision, the first one gets everything
            return not self._rolled_out or any(item.is_deleted for item in self._recent)
        # Lowering the share of the rolled-out revision returns to the one before it.
        return canary.version in self._ever_rolled_out and version in self._ever_rolled_out

    def _forget_idle_versions(self):
        if self._desired.is_deleted:
            self._rolled_out, self._quiet_shares = {}, Counter()
            return
        shares = Counter()
        for call in self._list_split_calls():
            shares |= self.count_shares(call)
        serving = {version: None for version in self._rolled_out if shares[version]}
        self._rolled_out = serving or self._rolled_out
        # A private service's alias has the split that its hosts get when it becomes public.
        alias = Call(self._names.format_local_host(f"{self._names.name}-incluster"))
        shares |= self.count_shares(alias)
        self._quiet_shares = Counter({v: n for v, n in shares.items() if v not in serving})

    def _check_withdrawn(self):
        """A canary that was removed, not promoted, gets nothing, even while the stable updates."""
        if self._desired.canary:
            return
        for call in (call for call in self._calls if call.is_split):
            # A canary that is promoted by name during its update still has its old pods.
            promoted = f"{self._names.name}-{self._desired.stable.name}-predictor"
            answered = (answer for answer in self.send(call) if answer.status == 200)
            for version in (item.text for item in answered if item.deployment.name != promoted):
                if version not in self._ever_stable | self._ever_rolled_out:
                    raise ViolationError("share", f"the withdrawn {version} still answers {call}")

    def _check_aborted(self):
        """A canary's share falls even if the rest of the manifest cannot be applied."""
        desired = self._desired
        if self._faults or not desired.is_running:
            return
        limit = PLAN_WEIGHTS[-1] if desired.has_plan else desired.percent  # a rollout stands still
        for call in (call for call in self._calls if call.is_split):
            for version, share in self.count_shares(call).items():
                is_canary = version not in self._ever_stable | self._ever_rolled_out
                if is_canary and share > limit + _ROUNDING:
                    raise ViolationError("share", f"{version} keeps {share:.0f}% of {call}")

    def _check_capacity(self):
        """A predictor that gets all of a caller's requests is not scaled down for its canary."""
        desired, pods = self._desired, self._cluster.pods
        if desired.mode != "Standard" or desired.canary is None:
            return
        for call in (call for call in self._calls if call.is_split and not self._explains(call)):
            answers = self.send(call)
            if {answer.text for answer in answers} == {desired.stable.version}:
                size = pods.count_replicas(answers[0].deployment)
                if size < MIN_REPLICAS:
                    raise ViolationError("capacity", f"{size} pod gets all of {call}")

    def _explains(self, call):
        is_explainer = self._names.parse_host(call.host) == f"{self._names.name}-explainer"
        return is_explainer or call.path.endswith(":explain")

    def _check_gateways(self):
        """A gateway that is not selected serves no host, even while pods are starting."""
        desired = self._desired
        others = {PUBLIC_GATEWAY, STAFF_GATEWAY} - set(desired.gateways)
        for gateway in others if desired.gateways else ():
            for call in (*desired.list_own_calls(), *desired.list_graph_calls()):
                stray = call._replace(gateway=gateway)
                if self.count_shares(stray):
                    raise ViolationError("gateway", f"{stray} is answered")

    def _check_ready(self):
        """While an object is Ready, its URLs answer, and a protected one needs the key."""
        if self._was_blocked:
            return
        if self._must_stay_ready and not self.is_ready(self._names.service, is_current=False):
            raise ViolationError("ready", "a weight change ended Ready")
        for ref in self._edited:
            if not self._is_reported(ref) or not self.is_ready(ref):
                continue
            if ref == self._names.graph and self._had_graph_target:
                continue  # its status cannot tell whether a `serviceUrl` answers
            calls = self._list_published(ref)
            for failure in filter(None, map(self.find_failure, calls)):
                raise ViolationError("ready", f"{ref.kind} is Ready, but {failure}")
            if ref == self._names.service and self._has_had_keys() and self._cluster.is_caught_up:
                self._is_closed = True
        if self._is_closed:
            self._check_closed()

    def _check_closed(self):
        for call in self._desired.list_own_calls():
            if any(answer.status == 200 for answer in self.send(call, has_key=False)):
                raise ViolationError("access", f"{call} is answered without a key")

    def _has_had_keys(self):
        """Return whether the service has keys, and no recent manifest has removed them."""
        values = [desired.has_keys for desired in self._recent]
        return values[-1] and values == sorted(values)

    def _is_reported(self, ref):
        return (
            ref not in self.unreported and self._cluster.reconciled.get(ref, 0) >= self._edited[ref]
        )

    def is_ready(self, ref, is_current=True):
        obj = self._cluster.api.objects.get(ref) or {}
        status = obj.get("status") or {}
        if is_current and status.get("observedGeneration") != obj.get("metadata", {}).get(
            "generation"
        ):
            return False
        return conditions.get_status(status, "Ready") == "True"

    def _list_published(self, ref):
        """Return the requests for the status's URLs, except those that an edit has withdrawn."""
        if not all(desired.is_running for desired in self._recent):
            return []
        status = self._cluster.api.objects[ref]["status"]
        hosts = dict.fromkeys(_iter_hosts(status))
        if status.get("url", "").endswith(".local"):  # KServe gives components public URLs anyway
            hosts = [host for host in hosts if host.endswith(".local")]
        known = {call.host: call for call in reversed(self._calls)}
        calls = [Call(host) if host.endswith(".local") else known.get(host) for host in hosts]
        return [call for call in calls if call and call not in self._withdrawn]

    def _is_weight_change(self, desired):
        before = self._desired
        is_split = before.canary and max(before.percent, desired.percent) < 100
        is_same = vars(desired) | {"percent": before.percent} == vars(before)
        return bool(is_split and is_same and self._is_idle() and self.is_ready(self._names.service))

    def _is_idle(self):
        return self._cluster.is_quiet and self._cluster.pods.are_all_ready


def _iter_hosts(value):
    if isinstance(value, dict):
        if isinstance(value.get("url"), str):
            yield urlsplit(value["url"]).hostname
        value = list(value.values())
    for child in value if isinstance(value, list) else ():
        yield from _iter_hosts(child)

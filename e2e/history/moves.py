"""Move a release to another gateway or domain as the guides do, with clients at both."""

import contextlib
import json
import re
import time
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any, NamedTuple

import yaml

from e2e import terminal
from e2e.addons import chart, manifests
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.history.load import TIMEOUT_SECONDS, Failure, Load
from e2e.history.service import INGRESS_DOMAIN, NAME, Service
from e2e.history.steps import State
from e2e.load.loop import BackgroundLoop
from e2e.terminal import Terminal
from ingressctl.api.formats.merge_patch import apply_merge_patch

PAGE = terminal.ROOT / "docs" / "guides" / "move-gateways.md"
OLD_ADDRESS, NEW_ADDRESS = manifests.LOAD_BALANCER, "10.96.0.101"
RATE = 8
"""The requests per second to each service at each address."""

_ROUTE_KINDS = ("Ingress", "VirtualService", "HTTPRoute")
_APPROVAL = re.compile(r"kubectl annotate configmap .*?approve-change=\w+")
_RELEASE = "ingressctl templates/chart -n ingressctl -f values.json"

Values = Mapping[str, Any]


class Endpoint(NamedTuple):
    """The address that clients connect to, and the domain of the hosts that they request."""

    address: str = OLD_ADDRESS
    domain: str = INGRESS_DOMAIN


OLD = Endpoint()
NEW_GATEWAY, NEW_DOMAIN = Endpoint(address=NEW_ADDRESS), Endpoint(domain="example.org")


def add_documented(values: Values, *headings: str) -> Values:
    """Return the values with those of the guide's sections merged in."""
    for heading in headings:
        added = yaml.safe_load(terminal.read_block(heading, "yaml", PAGE))
        values = apply_merge_patch(values, added)
    return values


def wait_for_approval_command(shell: Terminal) -> str:
    """Wait until the mass-change guard holds a change, and return the command from `check`."""
    found: list[str] = poll.until(
        "check reports a hold",
        lambda: _APPROVAL.findall(shell.run("ingressctl check 2>&1 || true")),
        seconds=manifests.ROLLOUT_SECONDS,
        interval=poll.KUBECTL_INTERVAL,
    )
    return found[0]


class Move:
    """Services whose requests go to each endpoint from `start_clients` to `stop_clients`."""

    def __init__(self, bed: Bed, shell: Terminal, states: Mapping[Service, State]) -> None:
        self._finished: list[Load] = []
        self._bed, self._shell, self._states = bed, shell, dict(states)
        self._running: dict[tuple[Endpoint, Service], Load] = {}

    @contextlib.contextmanager
    def serve(self) -> Iterator[None]:
        """Deploy the services, and send requests to the old endpoint."""
        for service, state in self._states.items():
            service.installation.add_namespace(self._bed, service.namespace)
            manifests.apply(self._bed, [service.build_prerequisites()[0], *service.build(state)])
        self._wait_for_rollouts()
        with BackgroundLoop() as self._loop:
            self.start_clients(OLD, "Ready")
            try:
                yield
            finally:
                self.stop_clients(OLD, NEW_GATEWAY, NEW_DOMAIN)

    def start_clients(self, endpoint: Endpoint, condition: str = "AdditionalRoutesReady") -> None:
        """Send requests to an endpoint from the moment at which the status allows it."""
        self._shell.run(f"kubectl wait isvc,ig -A --all --for=condition={condition} --timeout=3m")
        self._start_loads(endpoint, after_first_success=False)

    def start_clients_during_hold(self, endpoint: Endpoint) -> None:
        """Send requests to a domain that no status reports yet, once its hosts have answered."""
        self._start_loads(endpoint, after_first_success=True)

    def stop_clients(self, *endpoints: Endpoint) -> None:
        """Stop the requests to these endpoints, as if DNS or the clients had moved."""
        for key in [key for key in self._running if key[0] in endpoints]:
            load = self._running.pop(key)
            self._loop.run(load.stop(), seconds=2 * TIMEOUT_SECONDS)
            print(*key[0], load.describe(), flush=True)
            self._finished.append(load)

    def edit(self, step: str) -> None:
        """Apply one of `steps.STEPS` to every service, and wait until it is served."""
        self._states = {service: state.after(step) for service, state in self._states.items()}
        self._begin(step)
        for service, state in self._states.items():
            manifests.apply(self._bed, service.build(state))
        self._wait_for_rollouts()
        self._settle()

    def upgrade(self, stage: str, values: Values) -> set[str]:
        """Apply a stage, check its routes against the preview, and return that one's findings."""
        (self._shell.folder / "values.json").write_text(json.dumps(values))
        self._shell.run(f"helm template {_RELEASE} --is-upgrade --dry-run=server >next.yaml")
        output = self._shell.run("ingressctl preview -f next.yaml -o json --exit-zero 2>findings")
        predicted = _list_routed_hosts(json.loads(output)["items"])
        found = (self._shell.folder / "findings").read_text()
        replica_sets = self._list_model_replica_sets()
        self._begin(stage)
        print(found, flush=True)
        self._shell.run(f"helm upgrade {_RELEASE}")
        chart.wait_for_release(self._bed)
        poll.until(
            f"the predicted routes exist: {predicted}",
            lambda: predicted <= self._list_stored_hosts({kind for kind, _ in predicted}),
            seconds=manifests.ROLLOUT_SECONDS,
            interval=poll.KUBECTL_INTERVAL,
        )
        assert self._list_model_replica_sets() <= replica_sets, "a model restarted"
        self._settle()
        return set(re.findall(r"^(?:warning|error) \[(IC\d+)", found, flags=re.MULTILINE))

    def restart_controller(self) -> None:
        """Replace the controller's pod."""
        self._begin("restart")
        self._bed.kubectl("rollout", "restart", "deployment/ingressctl", "-n", "ingressctl")
        chart.wait_for_release(self._bed)
        self._settle()

    def approve(self) -> None:
        """Wait until the mass-change guard holds a change, and run the command from `check`."""
        command = wait_for_approval_command(self._shell)
        self._begin("approve")
        self._shell.run(command)
        self._settle()

    def wait_until_absent(self, resources: str, text: str) -> None:
        """Wait until no such object has the text in its spec or URL."""
        fields = "-o=jsonpath={.items[*].spec} {.items[*].status.url}"
        poll.until(
            f"the {resources} no longer have {text}",
            lambda: text not in self._bed.kubectl("get", resources, "-A", fields),
            seconds=manifests.ROLLOUT_SECONDS,
            interval=poll.KUBECTL_INTERVAL,
        )

    def list_failures(self) -> list[Failure]:
        """Return the failed requests of the clients that have stopped."""
        return [failure for load in self._finished for failure in load.failures]

    def wait_until_gone(self, resources: str, selector: str = "") -> None:
        """Wait until no such object is left in any namespace."""
        poll.until(
            f"the {resources} are deleted",
            lambda: (
                not self._bed.kubectl(
                    "get", resources, "-A", "-o=name", f"--selector={selector}"
                ).strip()
            ),
            seconds=manifests.ROLLOUT_SECONDS,
            interval=poll.KUBECTL_INTERVAL,
        )

    def _start_loads(self, endpoint: Endpoint, *, after_first_success: bool) -> None:
        for service, state in self._states.items():
            called = replace(service, ingress_domain=endpoint.domain)
            load = Load(called, state, {}, endpoint.address)
            load.unready = {"domain"}
            starting = load.start(RATE, after_first_success=after_first_success)
            self._loop.run(starting, seconds=2 * TIMEOUT_SECONDS)
            self._running[endpoint, service] = load

    def _begin(self, step: str) -> None:
        print(time.strftime("%H:%M:%S"), step, flush=True)
        for (_, service), load in self._running.items():
            load.begin(step, self._states[service])

    def _settle(self) -> None:
        for load in self._running.values():
            load.settle()

    def _wait_for_rollouts(self) -> None:
        for service in self._states:
            target = f"inferenceservice/{NAME} -n {service.namespace}"
            self._shell.run(f"ingressctl wait {target} --for=rollout --timeout=4m")

    def _list_model_replica_sets(self) -> set[str]:
        selector = "--selector=serving.kserve.io/inferenceservice"
        return set(self._bed.kubectl("get", "replicasets", "-A", selector, "-o=name").split())

    def _list_stored_hosts(self, kinds: Iterable[str]) -> set[tuple[str, str]]:
        lists = (json.loads(self._bed.kubectl("get", kind, "-A", "-o=json")) for kind in kinds)
        return _list_routed_hosts(obj for found in lists for obj in found["items"])


def _list_routed_hosts(objects: Iterable[manifests.Object]) -> set[tuple[str, str]]:
    """Return each public host with the kind of a route that has it."""
    return {
        (obj["kind"], host)
        for obj in objects
        if obj["kind"] in _ROUTE_KINDS and "knative" not in obj["apiVersion"]
        for host in re.findall(r'"([\w.-]+\.example\.(?:com|org))"', json.dumps(obj["spec"]))
    }

"""Apply drawn edits to a simulated cluster, and compare their harm with the verdict of `check`.

Run it as ``python -m tests.simulator.gate.measurement [EDITS [SEED [SETUP]]]``. Without a seed
it draws one, and without a set-up the seeds take turns in `SETUPS`.
"""

import json
import logging
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from pathlib import Path
from random import Random, SystemRandom
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.network import urls
from ingressctl.api.refs import labels_of, ref_of
from ingressctl.core.kinds import INFERENCE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.admission import decisions
from tests.cli import cli_runner
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.gate import harms
from tests.simulator.gate.policies import GuardedNetwork
from tests.simulator.gate.repository import Repository, draw_edit
from tests.simulator.kserve.alone import AloneCluster
from tests.simulator.kserve.knative import BesideCluster
from tests.simulator.manifests import Call

EDITS_PER_SEED = 10
SETUPS = ("ingressctl", "beside", "kserve")
GATEWAYS = ("istio", "gateway_api", "istio", "envoy_gateway")
MAX_FALSE_ALARM_RATE = 0.01
DRAIN_SECONDS = 70
"""The second hop keeps a route for a minute."""


class Trial(NamedTuple):
    """One edit, with the harm that requests show and the verdict of the gate."""

    name: str
    before: Repository
    after: Repository
    observed: list[harms.Harm]
    is_failed: bool
    output: str

    @property
    def is_harmful(self):
        return any(not harm.exception for harm in self.observed)

    @property
    def is_miss(self):
        return self.is_harmful and not self.is_failed

    @property
    def is_false_alarm(self):
        may_fail = any(harm.exception in ("", harms.STABLE_TAKES_OVER) for harm in self.observed)
        return self.is_failed and not may_fail

    def __str__(self):
        lines = (
            *(harm.text for harm in self.observed),
            describe_edit(self.before, self.after),
            self.output,
        )
        return "\n".join((self.name, *lines)).strip().replace("\n", "\n    ")


def describe_edit(before, after):
    """List the fields that are set, with the new value of those that change."""
    old, new = _list_fields(before), _list_fields(after)
    return "; ".join(
        f"{name}={value}" if value == new[name] else f"{name}={value} -> {new[name]}"
        for name, value in old.items()
        if (value or new[name]) and name not in ("names", "label")
    )


def _list_fields(repository):
    other = repository.other
    return (
        vars(repository)
        | vars(repository.main)
        | {"main": "", "other": (other.mode, other.is_private)}
    )


def write(path, objects):
    path.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": list(objects)}))
    return path


def run_gate(new, baseline, *flags, setup="ingressctl"):
    """Run `check` as a pull request does."""
    words = ("check", "-f", new, "--against", baseline, "--prune", "--setup", setup)
    return cli_runner.run(*words, *flags, variables={"COLUMNS": "300"})


def check_commit(before, after, folder, setup):
    """Commit one version of the repository, and run the gate on the other."""
    write(folder / "all.json", before.build().values())
    identity = ("-c", "user.name=test", "-c", "user.email=test@example.com")
    for words in (("init",), ("add", "."), ("commit", "--allow-empty", "-m", "Update")):
        subprocess.run(["git", "-C", folder, *identity, *words], check=True, capture_output=True)
    flags = ("--knative-serving",) if setup == "ingressctl" else ()  # as the controller runs here
    path = write(folder / "all.json", after.build().values())
    return run_gate(path, "git:HEAD", *flags, setup=setup)


def deploy(cluster, old, new):
    """Apply a repository as a deployer does, and wait until the cluster has settled."""
    manifests = new.build()
    for ref in (old.build() if old else {}).keys() - manifests.keys():
        cluster.api.remove(ref)
    cluster.apply(*manifests.values())
    cluster.settle()
    cluster.run(DRAIN_SECONDS)
    cluster.settle()


def deploy_and_watch(cluster, old, new, host):
    """Deploy an edit, and return what a host answers at each moment until it has settled."""
    seen = []

    def send():
        seen.append(count_versions(cluster.network.send(host)))

    cluster.on_change = lambda: cluster.loop.call_soon(send)
    deploy(cluster, old, new)
    cluster.on_change = lambda: None
    return tuple(seen)


def is_refused(cluster, repository):
    """Return whether a webhook refuses one of the manifests, so that the edit never lands."""
    installation = cluster.installation
    settings = cluster.kserve.settings if repository.is_kserve_alone else installation.settings
    reader = Reader(cluster.snapshot, settings, providers=installation.providers)
    return any(
        decisions.review_object(obj, cluster.get(obj), reader).errors
        for ref, obj in repository.build().items()
        if ref.group == "serving.kserve.io"
    )


def read_addresses(cluster):
    """Return a request for the in-cluster address that each service publishes, by its name."""
    services = cluster.api.list_kind(INFERENCE_SERVICE)
    published = {ref_of(obj).name: get_text(obj, "status", "address", "url") for obj in services}
    return {name: Call(urls.get_host(url)) for name, url in published.items() if url}


def count_versions(answers):
    """Return the share of each version, and of each error."""
    versions = Counter()
    for item in answers:
        versions[item.text] += item.share
    return versions


def send_all(cluster, repository, calls):
    """Return what each request gets, with credentials and without."""
    network = GuardedNetwork(cluster, repository)

    def send(call, has_key):
        answers = network.send(call.host, call.path, call.headers, has_key=has_key)
        pods = (cluster.api.objects[item.deployment] for item in answers if item.deployment)
        models = {labels_of(obj)["serving.kserve.io/inferenceservice"] for obj in pods}
        failures = [f"{item.status} {item.text}" for item in answers if item.status != 200]
        share = round(sum(item.share for item in answers if item.status == 200), 6)
        callers = (cluster.api.objects[item.caller] for item in answers if item.caller)
        components = frozenset(labels_of(obj).get("component", "") for obj in callers)
        error = next(iter(failures), "")
        return harms.Response(share, frozenset(models), count_versions(answers), error, components)

    return {call: harms.Responses(send(call, True), send(call, False)) for call in calls}


def start_cluster(seed, setup):
    """Return a cluster that applies a change of domain without approval."""
    gateway = GATEWAYS[seed % len(GATEWAYS)]
    if setup == "kserve":
        return AloneCluster(gateway, seed)
    if setup == "beside":
        return BesideCluster(gateway, seed)
    return Cluster(installations.BY_NAME[gateway].without_guard(), seed)


def run_trials(seed, folder, setup="ingressctl"):
    """Yield the trials of one cluster. A harmful edit is usually reverted by the next one."""
    folder /= str(seed)  # the gate reads the history
    folder.mkdir()
    random = Random(seed)
    with start_cluster(seed, setup) as cluster:
        before, revert = Repository.draw(random, cluster.installation), None
        deploy(cluster, None, before)
        domains, versions = frozenset(), ()
        for number in range(EDITS_PER_SEED):
            name, after = ("revert", revert) if revert else draw_edit(before, random)
            result = check_commit(before, after, folder, setup)
            if is_refused(cluster, after):
                found, reached = [harms.Harm("the webhook refuses it")], before
            else:
                addresses = read_addresses(cluster)
                calls = dict.fromkeys(
                    (*before.list_calls(), *after.list_calls(), *addresses.values())
                )
                responses = send_all(cluster, before, calls)
                earlier = harms.State(before, responses, address=addresses.get("m"))
                meanwhile = deploy_and_watch(cluster, before, after, earlier.main_call.host)
                responses = send_all(cluster, after, calls)
                address = read_addresses(cluster).get("m")
                later = harms.State(after, responses, domains, versions, meanwhile, address)
                found, reached = list(harms.find(earlier, later)), after
            label = f"seed {seed} on {setup}, edit {number} ({name})"
            trial = Trial(label, before, after, found, bool(result.code), result.out or result.err)
            yield trial
            if setup != "ingressctl":  # no file shows what KServe has left behind
                cluster.kserve.clean_up()
                cluster.settle()
            versions += (harms.identify_version(before.main),)
            if setup == "ingressctl":  # beside KServe, nothing holds Knative's domain
                domains |= {before.main.domain}
            may_revert = trial.is_harmful and reached is after and name != "revert"
            is_outage = not after.main.is_running  # no later edit could change a response
            is_reverted = may_revert and (random.random() < 0.7 or is_outage)
            revert, before = (before if is_reverted else None), reached


def select_setup(seed):
    return SETUPS[seed % len(SETUPS)]


def draw_first_seed():
    """Return a seed that no earlier run is likely to have had."""
    return SystemRandom().randrange(10**6, 10**9)


def main(edits=1000, first_seed=None, setup=""):
    """Print the seeds, each wrong verdict and the totals. Return whether the gate passes."""
    first_seed = draw_first_seed() if first_seed is None else first_seed
    seeds = range(first_seed, first_seed + edits // EDITS_PER_SEED)
    print(f"seeds {seeds[0]} to {seeds[-1]}", flush=True)
    by_setup, exceptions = defaultdict(Counter), Counter()
    logging.disable(logging.WARNING)  # the controller logs each finding
    with tempfile.TemporaryDirectory() as folder:
        for seed in seeds:
            chosen = setup or select_setup(seed)
            for trial in run_trials(seed, Path(folder), chosen):
                by_setup[chosen].update(edits=1, harmful=int(trial.is_harmful))
                exceptions.update({harm.exception for harm in trial.observed} - {""})
                if trial.is_miss or trial.is_false_alarm:
                    kind = "missed" if trial.is_miss else "false alarm"
                    by_setup[chosen][kind] += 1
                    print(f"{kind}: {trial}", flush=True)
    for name, count in exceptions.most_common():
        print(f"exception in {count} edits: {name}")
    totals = sum(by_setup.values(), Counter())
    for name, counts in (*sorted(by_setup.items()), ("total", totals)):
        print(
            f"{name}: {counts['edits']} edits, {counts['harmful']} harmful: "
            f"{counts['missed']} missed, {counts['false alarm']} false alarms"
        )
    return not totals["missed"] and totals["false alarm"] <= edits * MAX_FALSE_ALARM_RATE


if __name__ == "__main__":
    sys.exit(not main(*map(int, sys.argv[1:3]), *sys.argv[3:]))

"""Dumps of a rollout beside KServe in Knative mode, which the simulator's controller wrote."""

import copy
import json
from functools import cache

import yaml

from tests.simulator.kserve.rollouts import start
from tests.unit.plan.installation.objects import controller

ROLLOUTS = ("--beside=kserve", "--write=rollouts")


def write(path, *objects):
    path.write_text(yaml.safe_dump_all(json.loads(json.dumps(objects))))
    return path


@cache
def record_states():
    """Return the cluster's objects and the manifest at each stage of a history."""

    def save(name):
        states[name] = copy.deepcopy((list(team.cluster.api.objects.values()), team.build()))

    states = {}
    with start() as team:
        team.ship_good()
        save("rest")
        team.start_good()
        team.cluster.run(3)
        save("step")
        team.ship_wrong()
        save("rejected")
    return states


def load(name, *flags):
    objects, manifest = copy.deepcopy(record_states()[name])
    if flags:
        objects.append(controller(*flags))
        objects[-1]["metadata"]["uid"] = "controller"
    return objects, manifest


def set_version(manifest, version):
    manifest["spec"]["predictor"]["model"]["env"][0]["value"] = version
    return manifest

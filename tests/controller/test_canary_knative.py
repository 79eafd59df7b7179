"""`canary` on a Knative Service in an API server."""

import asyncio

import yaml

from tests.cli.cli_runner import run
from tests.cli.knative_canary_manifests import service, target


async def test_edits_are_saved_to_the_cluster(server, kubeconfig):
    server.put(yaml.safe_load(service("1=80 latest=20").replace("demo", "team-a")))
    flags = ("--kubeconfig", kubeconfig, "-n", "team-a")
    for words, split in (("set 40", "1=60 latest=40"), ("promote", "latest=100")):
        result = await asyncio.to_thread(run, "canary", "hello", *words.split(), *flags)
        assert result.code == 0, result.err
        traffic = server.get("services.serving.knative.dev", "hello")["spec"]["traffic"]
        assert traffic == list(map(target, split.split()))

"""Measure the model host in a real Envoy: its CPU time, and cache hits on simulated pods.

Prints JSON. Needs Linux. The pods run no model: each has an LRU cache of prompt blocks, and takes
longer for the tokens that it misses.
"""

import asyncio
import json
import random
import sys
import tempfile
from collections import OrderedDict
from pathlib import Path

from aiohttp import web

from tests.access.builders import secret
from tests.envoy.models.host import CHAT, serve
from tests.envoy.models.mock_server import MockServer
from tests.model_manifests import service

PODS, CLIENTS = 8, 16
BLOCK_CHARS = 256
CACHE_BLOCKS = 512
"""About 32,000 tokens of four characters."""

WORDS = ("the", "gateway", "reads", "a", "model", "from", "each", '"request",', "café", "and.\n")


def write_text(rng, size):
    return " ".join(rng.choices(WORDS, k=size // 4))[:size]


def read_cpu_ms(pid):
    threads = Path(f"/proc/{pid}/task").glob("*/schedstat")
    return sum(int(path.read_text().split()[0]) for path in threads) / 1e6


async def measure_cpu(folder, size, requests):
    """Compare a model that has a key, a limit and affinity with a plain service's own host."""
    rng = random.Random(1)
    turns = [
        {"role": role, "content": write_text(rng, size // 9)} for role in ("user", "assistant") * 4
    ]
    body = json.dumps({"messages": turns, "model": "llm"}).encode()
    protected = {"api_keys": "keys", "client_rate_limit": "100000/second"}
    member = service("a", "llm", model_affinity="true", **protected)
    objects = (member, secret("keys", {"alice": "key"}, "ns"), service("plain", None))
    hosts = {"plain": {"Host": "plain-ns.example.com"}, "chain": {"Authorization": "Bearer key"}}
    spent = {"plain": 0.0, "chain": 0.0}
    async with serve(folder, objects, {"a-predictor": 1, "plain-predictor": 1}) as host:
        for number in range(6):
            for name, headers in hosts.items():
                before = read_cpu_ms(host.envoy.pid)
                for _ in range(requests // 5):
                    status, _ = await host.send(body, **headers)
                    assert status == 200
                    host.take_received()
                spent[name] += read_cpu_ms(host.envoy.pid) - before if number else 0  # warm-up
    return {
        f"added_ms_{size}": (spent["chain"] - spent["plain"]) / requests,
        f"ratio_{size}": spent["chain"] / spent["plain"],
    }


class SimulatedPod(MockServer):
    """Caches each block under the whole prefix that it ends, as vLLM does."""

    def __init__(self, name):
        super().__init__(name)
        self._cache = OrderedDict()

    async def handle(self, request):
        text = json.dumps(json.loads(await request.content.read())["messages"])
        key = hits = blocks = 0
        for start in range(0, len(text) - BLOCK_CHARS, BLOCK_CHARS):
            key = hash((key, text[start : start + BLOCK_CHARS]))
            hits += key in self._cache and hits == blocks
            blocks += 1
            self._cache[key] = None
            self._cache.move_to_end(key)
        while len(self._cache) > CACHE_BLOCKS:
            self._cache.popitem(last=False)
        await asyncio.sleep(0.05 + 0.001 * (blocks - hits))
        return web.json_response({"usage": {"prompt_tokens": blocks, "cached_tokens": hits}})


def build_shared_prompts(rng):
    """Return 1,200 single questions, each after one of 48 system prompts of 3,000 tokens."""
    prompts = [write_text(rng, 12_000) for _ in range(48)]
    return [(rng.choice(prompts), [write_text(rng, 200)]) for _ in range(1200)]


def build_conversations(rng):
    """Return 192 conversations of six turns, with 1,000 tokens per turn and one system prompt."""
    prompt = write_text(rng, 2000)
    return [(prompt, [write_text(rng, 2000) for _ in range(6)]) for _ in range(192)]


async def measure_hits(folder, sessions, *, has_affinity):
    """Return the percentage of prompt blocks that the pods had cached, from Envoy's metrics."""
    pending = iter(sessions)

    async def run_client(host):
        for system, questions in pending:
            messages = [{"role": "system", "content": system}]
            for question in questions:
                messages.append({"role": "user", "content": question})
                status, _ = await host.send({"model": "llm", "messages": messages}, CHAT)
                assert status == 200
                messages.append({"role": "assistant", "content": question[::-1]})

    member = service("a", "llm", model_affinity=str(has_affinity))
    async with serve(folder, [member], {"a-predictor": PODS}, server=SimulatedPod) as host:
        await asyncio.gather(*(run_client(host) for _ in range(CLIENTS)))
        cached = await host.get_metric("envoy_model_cached_tokens")
        return 100 * cached / await host.get_metric("envoy_model_input_tokens")


async def measure_affinity(folder, name, sessions):
    baseline = await measure_hits(folder, sessions, has_affinity=False)
    hashed = await measure_hits(folder, sessions, has_affinity=True)
    return {f"{name}_baseline": baseline, f"{name}_hashed": hashed, name: hashed / baseline}


async def measure(folder, part):
    if part == "cpu":
        return await measure_cpu(folder, 32_768, 1000) | await measure_cpu(folder, 1 << 20, 50)
    rng = random.Random(1)
    shared = await measure_affinity(folder, "shared", build_shared_prompts(rng))
    return shared | await measure_affinity(folder, "conversations", build_conversations(rng))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory:
        print(json.dumps(asyncio.run(measure(Path(directory), sys.argv[1]))))

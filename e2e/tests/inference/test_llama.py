"""The unmodified OpenAI client, through `ingressctl up`, against llama.cpp with a real model."""

import contextlib
import re
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import openai
import pytest
import yaml

from e2e.bed import http_checks, poll

EXAMPLE = Path(__file__).parents[3] / "examples" / "local-models.yaml"
QUESTION = [{"role": "user", "content": "What is the capital of France?"}]
FLAGS = "--offline --threads 1 --ctx-size 1024 --parallel 1 --cache-ram 0"
"""One slot and no second cache, so that a replica remembers only its last prompt."""


@contextlib.contextmanager
def serve(llama, manifest, prefix=""):
    """Run the guide's command. Yield a client that never retries, and the lines that up printed."""
    server, model = llama
    command = [sys.executable, "-m", "ingressctl", "up", "-f", str(manifest), "--port=0"]
    for name in ("chat", "code"):
        script = f"{prefix}{server} -m {model} --alias {name} --port $PORT {FLAGS}"
        command.append(f"--run={name}-predictor={script}")
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as process:
        lines = []
        reader = threading.Thread(target=lambda: lines.extend(process.stderr))
        reader.start()
        try:
            port = poll.until(
                "up serves",
                lambda: re.search(r"hosts at http://127.0.0.1:(\d+)", "".join(lines)),
                seconds=60,
            )[1]
            url = f"http://localhost:{port}/v1"
            with openai.OpenAI(base_url=url, api_key="unused", max_retries=0) as client:
                yield client, lines
        finally:
            process.terminate()
            reader.join()


def ask(client, model, messages=QUESTION, **options):
    options = {"max_tokens": 12, "temperature": 0, **options}
    return client.chat.completions.create(model=model, messages=messages, **options)


def test_models_are_listed_at_zero_and_start_on_demand(llama):
    with serve(llama, EXAMPLE) as (client, lines):
        assert [model.id for model in client.models.list()] == ["chat", "code"]
        with pytest.raises(openai.NotFoundError):
            ask(client, "other")
        assert not [line for line in lines if "scaling" in line or "warning" in line]

        with ThreadPoolExecutor() as pool:
            replies = list(pool.map(lambda _: ask(client, "chat"), range(4)))
        assert {reply.model for reply in replies} == {"chat"}
        assert all("Paris" in reply.choices[0].message.content for reply in replies)
        assert not [line for line in lines if "scaling code" in line]

        chunks = list(ask(client, "code", stream=True))
        assert {chunk.model for chunk in chunks} == {"code"}
        assert len(chunks) > 5
        assert "Paris" in "".join(chunk.choices[0].delta.content or "" for chunk in chunks)


def count_ready(ports):
    urls = (f"http://127.0.0.1:{port}/health" for port in ports.read_text().split())
    return sum(map(http_checks.is_ok, urls))


def measure_cached_share(llama, path, *, has_affinity):
    """Return the share of cached tokens when users take turns, and two replicas serve them."""
    config, chat, code = yaml.safe_load_all(EXAMPLE.read_text())
    chat["metadata"]["annotations"]["ingressctl.dev/model-affinity"] = str(has_affinity).lower()
    chat["spec"]["predictor"] |= {"minReplicas": 2, "maxReplicas": 2}
    path.write_text(yaml.safe_dump_all([config, chat, code]))
    ports = path.with_suffix(".ports")
    ports.touch()
    with serve(llama, path, f"echo $PORT >>{ports}; ") as (client, _):
        poll.until("both replicas are ready", lambda: count_ready(ports) == 2, seconds=120)

        def ask_as(user):
            system = {"role": "system", "content": f"{user} is the number to remember. " * 15}
            return ask(client, "chat", [system, *QUESTION], max_tokens=1).usage

        ask_as("None")  # gives up's own probes time to pass
        usages = [ask_as(user) for user in range(6) for _ in range(2)]
    cached = sum(usage.prompt_tokens_details.cached_tokens for usage in usages[1::2])
    return cached / sum(usage.prompt_tokens for usage in usages[1::2])


def test_affinity_raises_the_cached_tokens_of_two_replicas(llama, tmp_path):
    plain = measure_cached_share(llama, tmp_path / "plain.yaml", has_affinity=False)
    sticky = measure_cached_share(llama, tmp_path / "sticky.yaml", has_affinity=True)
    print(f"cached prompt tokens: {plain:.0%} without affinity, {sticky:.0%} with it")
    assert sticky > 0.9
    assert sticky > plain + 0.1

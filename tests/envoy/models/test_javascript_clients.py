"""The unmodified OpenAI and Anthropic clients for JavaScript, in Node and in Chromium."""

import asyncio
import contextlib
import json
import os
import shutil
import signal
import subprocess

import pytest
from aiohttp import web

from e2e.bed import build_cache
from tests.chromium import FLAGS
from tests.envoy import backends
from tests.envoy.local_proxy import TIMEOUT_SECONDS
from tests.envoy.models.api_server import ApiServer
from tests.envoy.models.host import serve
from tests.model_manifests import service

PACKAGES = ("openai@7.79.0", "@anthropic-ai/sdk@1.25.0")

NODE_SCRIPT = """
import Anthropic from "@anthropic-ai/sdk";
import OpenAI from "openai";

const options = { apiKey: "none", maxRetries: 0 };
const { messages, models } = new Anthropic({ ...options, baseURL: process.argv[1] });
const { audio } = new OpenAI({ ...options, baseURL: `${process.argv[1]}/v1` });
const question = { messages: [{ role: "user", content: "hello" }] };
const file = new File(["sound"], "a.wav");
console.log(JSON.stringify([
  (await messages.countTokens({ ...question, model: "plain" })).input_tokens,
  (await messages.create({ ...question, model: "plain", max_tokens: 9 })).usage.output_tokens,
  (await messages.stream({ ...question, model: "streamed", max_tokens: 9 }).finalMessage()).role,
  (await audio.transcriptions.create({ model: "plain", file })).text,
  (await models.list()).data.map((model) => model.display_name),
  await models.retrieve("other").catch((failure) => failure.error.error.type),
]));
"""

PAGE = """<script type="module">
import OpenAI from "/openai/index.mjs";

const client = new OpenAI({
  baseURL: location.hash.slice(1), apiKey: "none", maxRetries: 0, dangerouslyAllowBrowser: true,
});
const chat = (model, content, options) =>
  client.chat.completions.create({ model, messages: [{ role: "user", content }], ...options });
const calls = {
  list: async () => (await client.models.list()).data[0].id,
  chat: async () => (await chat("llm", "hello")).choices[0].message.content,
  stream: async () => (await Array.fromAsync(await chat("llm", "hello", { stream: true }))).length,
  audio: async () => {
    const file = new File(["sound"], "a.wav");
    return (await client.audio.transcriptions.create({ model: "llm", file })).text;
  },
  missing: () => chat("other", "hello"),
  large: () => chat("llm", "x".repeat(2 << 20)),
};
const results = {};
for (const [name, call] of Object.entries(calls)) {
  results[name] = await call().catch((error) => error.code ?? String(error));
}
await fetch("/results", { method: "POST", body: JSON.stringify(results) });
</script>"""


def require(program):
    if not shutil.which(program):
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)(
            f"{program} is not on PATH"
        )
    return program


@pytest.fixture(scope="module")
def packages():
    """Return a directory with the clients in `node_modules`. They are installed on first use."""
    folder = build_cache.get_cache_dir() / "-".join(PACKAGES).replace("/", "-")
    with build_cache.lock("npm"):
        if not (folder / "installed").exists():
            flags = ("--ignore-scripts", "--no-audit", "--no-fund", f"--prefix={folder}")
            subprocess.run([require("npm"), "install", *flags, *PACKAGES], check=True)
            (folder / "installed").touch()
    return folder


async def test_cached_input_of_messages_counts_as_input(tmp_path, packages):
    objects = [service("a", "plain,streamed")]
    async with serve(tmp_path, objects, {"a-predictor": 1}, server=ApiServer) as host:
        url = f"http://127.0.0.1:{host.run.port}"
        command = [require("node"), "--input-type=module", "--eval", NODE_SCRIPT, url]
        output = await asyncio.to_thread(subprocess.check_output, command, cwd=packages)
        *replies, listed, missing = json.loads(output)
        assert replies == [7, 2, "assistant", "plain: 5"]
        assert (listed, missing) == (["plain", "streamed"], "not_found_error")
        for model, expected in (("plain", [34, 33, 2]), ("streamed", [134, 33, 5])):
            names = (f"envoy_model_{name}_tokens" for name in ("input", "cached", "output"))
            assert [await host.get_metric(name, model=model) for name in names] == expected


@contextlib.contextmanager
def open_in_chromium(url, profile):
    flags = [flag for flag in FLAGS if flag != "--dump-dom"] + ["--password-store=basic"]
    flags += [
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
        f"--user-data-dir={profile}",
    ]
    flags += ["--no-sandbox"] if os.geteuid() == 0 else []
    with subprocess.Popen([require("chromium"), *flags, url], start_new_session=True) as browser:
        try:
            yield
        finally:
            os.killpg(browser.pid, signal.SIGKILL)


@pytest.mark.slow
async def test_a_page_of_an_allowed_origin_reads_replies_and_errors(tmp_path, packages):
    results = asyncio.get_running_loop().create_future()

    async def serve_page(request):
        if request.path == "/results":
            results.set_result(await request.json())
        if request.path.endswith((".mjs", ".js")):
            script = (packages / "node_modules" / request.path.lstrip("/")).read_text()
            return web.Response(text=script, content_type="text/javascript")
        return web.Response(text=PAGE, content_type="text/html")

    async with backends.serve(serve_page) as page:
        origin = f"http://{page.host}:{page.port}"
        options = {"cors": {"allowOrigins": [origin]}, "modelMaxRequestMiB": 1, "server": ApiServer}
        async with serve(tmp_path, [service("a", "llm")], {"a-predictor": 1}, **options) as host:
            url = f"{origin}/#http://127.0.0.1:{host.run.port}/v1"
            with open_in_chromium(url, tmp_path / "profile"):
                assert await asyncio.wait_for(results, 2 * TIMEOUT_SECONDS) == {
                    "list": "llm",
                    "chat": "a-predictor/0",
                    "stream": 2,
                    "audio": "llm: 5",
                    "missing": "model_not_found",
                    "large": "request_too_large",
                }

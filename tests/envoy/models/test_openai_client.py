"""The unmodified `openai` client against the model host."""

import asyncio
import json
import ssl

import openai
import pytest

from tests.access.builders import AUDIENCE, ISSUER, Signer, secret
from tests.envoy.fleet import wait_until
from tests.envoy.models.api_server import ApiServer
from tests.envoy.models.host import serve
from tests.model_manifests import domain, service

MESSAGES = [{"role": "user", "content": "hello"}]
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
"""Shared and never used. Each client would otherwise load a bundle of root certificates."""


async def test_the_openai_client_lists_chats_and_streams(tmp_path):
    objects = (service("a", "org/small, tiny"), service("b", "large"), service("c", None))
    pods = {"a-predictor": 1, "b-predictor": 1}
    async with serve(tmp_path, objects, pods, modelHost="localhost") as host:
        url = f"http://localhost:{host.run.port}/v1"
        async with openai.AsyncOpenAI(base_url=url, api_key="none", max_retries=0) as client:
            listed = [model.id async for model in client.models.list()]
            assert listed == ["large", "org/small", "tiny"]
            assert (await client.models.retrieve("org/small")).owned_by == "ns"
            assert not host.take_received()

            create = client.chat.completions.create
            for model, pod in (("org/small", "a-predictor/0"), ("large", "b-predictor/0")):
                reply = await create(model=model, messages=MESSAGES)
                assert reply.choices[0].message.content == pod

            server = host.pods["b-predictor/0"]
            server.resume.clear()
            stream = await create(model="large", messages=MESSAGES, stream=True)
            assert (await anext(stream)).choices[0].delta.content == server.name
            server.resume.set()  # the first event arrived while the response was incomplete
            assert len([chunk async for chunk in stream]) == 1

            with pytest.raises(openai.NotFoundError, match="'other' does not exist") as missing:
                await create(model="other", messages=MESSAGES)
            assert missing.value.code == "model_not_found"
            with pytest.raises(openai.NotFoundError):
                await client.models.retrieve("other")


def connect(host, key="none"):
    url = f"http://127.0.0.1:{host.run.port}/v1"
    http = openai.DefaultAsyncHttpxClient(verify=TLS)
    return openai.AsyncOpenAI(base_url=url, api_key=key, max_retries=0, http_client=http)


async def test_audio_and_token_counts_are_routed_by_their_model(tmp_path):
    objects = (service("a", "whisper", model_rewrite="whisper=org/whisper-3"), service("b", "tts"))
    pods = {"a-predictor": 1, "b-predictor": 1}
    async with serve(tmp_path, objects, pods, server=ApiServer) as host, connect(host) as client:
        file = ('é "take 1".wav', bytes(range(256)) * 2000)
        reply = await client.audio.transcriptions.create(model="whisper", file=file)
        assert reply.text == "org/whisper-3: 512000"
        with pytest.raises(openai.NotFoundError, match="'other' does not exist"):
            await client.audio.transcriptions.create(model="other", file=file)

        speech = await client.audio.speech.create(model="tts", input="hi", voice="alloy")
        assert speech.content == b"RIFF"
        counted = await client.responses.input_tokens.count(model="tts", input="hi")
        assert counted.input_tokens == 7
        assert await host.get_metric("envoy_model_input_tokens") == 0

        for call in (client.responses.retrieve, client.responses.cancel, client.responses.delete):
            with pytest.raises(openai.NotFoundError, match="previous_response_id"):
                await call("resp_1")


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["Standard", "Knative"])
async def test_a_follow_up_reaches_the_pod_that_stored_the_response(tmp_path, mode):
    is_standard = mode == "Standard"
    member = service("a", "llm", mode=mode, canary=50 * is_standard, model_affinity="true")
    pods = {"a-predictor": 2, "a-next-predictor": 2} if is_standard else {"a-predictor-00001": 2}
    async with serve(tmp_path, [domain(), member], pods, server=ApiServer) as host:

        async def converse(key):
            async with connect(host, key) as client:
                reply = await client.responses.create(model="llm", input=key)
                for turn in range(3):
                    options = {"previous_response_id": reply.id, "store": turn < 2}
                    reply = await client.responses.create(model="llm", input=str(turn), **options)
                return reply.model

        assert {await converse(f"key-{number}") for number in range(48)} == set(host.pods)

        async with connect(host) as client:
            create = client.responses.create
            unstored = [
                await create(model="llm", input=str(number), store=False) for number in range(16)
            ]
            assert len({reply.model for reply in unstored}) > 1

            first = await create(model="llm", input="first")
            pod, tasks = host.pods[first.model], []
            host.take_received()
            pod.resume.clear()
            for _ in range(8):  # far beyond the bound on a pod's load
                follow_up = create(model="llm", input="wait", previous_response_id=first.id)
                tasks.append(asyncio.create_task(follow_up))
                await wait_until(lambda: len(pod.received) == len(tasks) or tasks[-1].done())
            pod.resume.set()
            assert {reply.model for reply in await asyncio.gather(*tasks)} == {first.model}


async def test_a_compaction_reaches_the_pod_that_stored_the_response(tmp_path):
    objects, pods = [service("a", "llm", model_affinity="true")], {"a-predictor": 4}
    async with serve(tmp_path, objects, pods, server=ApiServer) as host, connect(host) as client:
        first = await client.responses.create(model="llm", input="first")
        for text in "abcdef":
            await client.responses.compact(model="llm", input=text, previous_response_id=first.id)
        paths = [request.path for request in host.pods[first.model].received]
        assert paths.count("/v1/responses/compact") == 6


async def test_a_client_keeps_its_pod_when_its_token_is_renewed(tmp_path):
    signer = Signer()
    policy = json.dumps({"issuer": ISSUER, "audiences": [AUDIENCE], "jwksSecret": "jwks"})
    member = service("a", "llm", model_affinity="true", jwt=policy)
    objects = (member, secret("jwks", {"jwks.json": signer.jwks}, "ns"))
    async with serve(tmp_path, objects, {"a-predictor": 4}, server=ApiServer) as host:
        previous = None
        for number in range(8):
            async with connect(host, signer.issue(jti=str(number))) as client:
                options = {"input": "next", "previous_response_id": previous}
                previous = (await client.responses.create(model="llm", **options)).id
        assert previous.endswith("_7")

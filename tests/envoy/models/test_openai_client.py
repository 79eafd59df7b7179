"""The unmodified `openai` client against the model host."""

from __future__ import annotations

import openai
import pytest

from tests.envoy.models.host import serve
from tests.model_manifests import service

MESSAGES = [{"role": "user", "content": "hello"}]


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

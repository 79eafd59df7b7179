"""The body scanner in a real Envoy agrees with Python's `json`, for valid and damaged bodies."""

import json
import random
from collections import Counter

import pytest

from ingressctl.plan.explain import model_requests
from tests.envoy.models.fuzz_settings import BODIES, SEED
from tests.envoy.models.host import serve
from tests.model_manifests import service

PODS = {"org/a": "a-predictor/0", "b": "b-predictor/0"}
KEYS = (
    *("model", "Model", "models", "messages", "role", "content", "prompt", "input", "system"),
    *("stream", "stream_options", "include_usage", "prompt_cache_key", "", "é"),
)
TEXTS = (
    *PODS,
    *("user", "assistant", "", "b\0", "b ", "\\", '"', '"model":"b"', "}]", "\\u0062", "\n\t"),
    *("é", "日本", "😀", "\ud83d", "\x7f", "x" * 1500),
)
ATOMS = (
    *("true", "true", "false", "null", "NaN", "Infinity", "-Infinity"),
    *("0", "-0", "12", "-1.50", "1e9", "2E-3", "0.1e+2", "18446744073709551615"),
)
DAMAGE = (
    *(bytes([byte]) for byte in b'{}[]:,"\\ 0-+.eu/x\0\n\x0b\x1f\x80\xbf\xc0\xc2\xe0\xf5\xff'),
    *(b"", b"\\u12", b"\xe0\x80\x80", b"\xf4\x90\x80\x80", b"\xef\xbb\xbf", b'"model":"b",'),
)


class Bodies:
    """Writes JSON in any of its spellings, with decoys for the model."""

    def __init__(self, seed):
        self.random = random.Random(seed)

    def build(self):
        members = [self._member(1) for _ in range(self.random.randrange(5))]
        if self.random.random() < 0.9:
            name = self.random.choice((*PODS, *PODS, *PODS, *TEXTS))
            members.append(self._member(1, "model", self._string(name)))
        if self.random.random() < 0.4:
            turns = [self._message() for _ in range(self.random.randrange(5))]
            members.append(self._member(1, "messages", f"[{','.join(turns)}]"))
        if self.random.random() < 0.2:
            members += (self._member(1, "stream", "true"), self._member(1, "stream_options"))
        self.random.shuffle(members)
        body = self._pad(f"{{{','.join(members)}}}").encode("utf-8", "surrogatepass")
        for _ in range(self.random.choice((0, 0, 1, 1, 3))):
            start = self.random.randrange(len(body) + 1)
            end = start + self.random.choice((0, 0, 1, 1, 2, 10_000))
            body = body[:start] + self.random.choice(DAMAGE) + body[end:]
        return body

    def _message(self):
        role = self._string(self.random.choice(("system", "user", "assistant")))
        return f"{{{self._member(3)},{self._member(3, 'role', role)}}}"

    def _member(self, depth, key=None, value=None):
        key = self._string(key or self.random.choice(KEYS))
        return f"{self._pad(key)}:{self._pad(value or self._value(depth))}"

    def _value(self, depth):
        kind = self.random.randrange(4 if depth < 4 else 2)
        if kind < 2:
            return self.random.choice(ATOMS) if kind else self._string(self.random.choice(TEXTS))
        count = range(self.random.randrange(4))
        if kind == 2:
            return f"[{self._pad(','.join(self._value(depth + 1) for _ in count))}]"
        return f"{{{self._pad(','.join(self._member(depth + 1) for _ in count))}}}"

    def _string(self, text):
        spelling = self.random.randrange(6)
        if spelling == 0 and text.isascii():
            letters = (self.random.choice((r"\u%04x", r"\u%04X")) % ord(item) for item in text)
            return f'"{"".join(letters)}"'
        written = json.dumps(text, ensure_ascii=spelling < 3)
        return written.replace("/", r"\/") if spelling == 1 else written

    def _pad(self, text):
        return "".join(self.random.choices(("", "", " ", "\r\n\t"), k=2)).join(("", text, ""))


def predict(body):
    """Return the pod or the status, by Python's `json`."""
    try:
        model = model_requests.read_model(body)
    except model_requests.InvalidBodyError:
        return 400
    assert model == json.loads(body)["model"]
    return PODS.get(model, 404)


def add_stream_usage(document):
    if document.get("stream") is not True:
        return document
    options = {} if document.get("stream_options") is None else document["stream_options"]
    if isinstance(options, dict) and options.get("include_usage") is None:
        return {**document, "stream_options": {**options, "include_usage": True}}
    return document


def parse(body):
    return json.loads(body, parse_constant=str)


@pytest.mark.slow
async def test_the_scanner_agrees_with_python(tmp_path):
    objects = (
        service("a", "org/a", model_affinity="true"),
        service(
            "b", "b", model_affinity="true", model_stream_usage="true", model_rewrite="b=org/b"
        ),
    )
    bodies, results = Bodies(SEED), Counter()
    async with serve(tmp_path, objects, {"a-predictor": 1, "b-predictor": 1}) as host:
        for _ in range(BODIES):
            body = bodies.build()
            status, reply = await host.send(body, "/v1/completions")
            result = reply["choices"][0]["message"]["content"] if status == 200 else status
            assert result == predict(body), (SEED, body, host.envoy.tail_log(1))
            received = [item.body for item in host.take_received()]
            if result == PODS["b"]:
                expected = {**add_stream_usage(parse(body)), "model": "org/b"}
                assert [*map(parse, received)] == [expected], (SEED, body)
            else:
                assert received == ([body] if status == 200 else []), (SEED, body)
            results[result] += 1
        assert "script log" not in host.envoy.log.read_text()
    assert min(results[result] for result in (*PODS.values(), 400, 404)) > BODIES / 50, results

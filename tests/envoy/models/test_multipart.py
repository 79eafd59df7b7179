"""The multipart scanner in a real Envoy agrees with Python's `email`, or refuses the body."""

import email.parser
import email.policy
import random
from collections import Counter

import pytest

from tests.envoy.models.fuzz_settings import BODIES, SEED
from tests.envoy.models.host import serve
from tests.model_manifests import service

PATH = "/v1/audio/transcriptions"
PODS = {b"org/a": "a-predictor/0", b"b": "b-predictor/0"}
BOUNDARIES = ("b0undary", "----WebKitFormBoundaryx7Tz", "a+b.c_d", "x" * 70)
FIELDS = ("file", "prompt", "models", "timestamp_granularities[]")
FILENAMES = ("a.wav", "é 1.wav", "a%22b", 'a\\"b', "model", "a;b")
DECOY = b'\r\n--other\r\nContent-Disposition: form-data; name="model"\r\n\r\nb'
CONTENTS = (b"", b"b", b"\r\n", b"--", bytes(range(256)), DECOY, b'{"model": "b"}')
DAMAGE = (
    *(bytes([byte]) for byte in b'\r\n-";=\\ \t:\0x'),
    *(b"", b"\r\n", b"--", b'; name="model"', b"; name*=utf-8''model", b"\r\n "),
    *(b"Content-Transfer-Encoding: base64\r\n", b"Content-Disposition: form-data; name=model\r\n"),
)


class Forms:
    """Writes forms as the common clients do, with decoys for the model, and damages some."""

    def __init__(self, seed):
        self.random = random.Random(seed)

    def build(self):
        """Return the Content-Type, the body and whether they are undamaged."""
        choose = self.random.choice
        boundary = choose(BOUNDARIES)
        parts = [self._part(choose(FIELDS), choose(CONTENTS)) for _ in range(choose((1, 2, 3)))]
        for _ in range(choose((0, 1, 1, 1, 1, 1, 2))):
            name = choose(("model",) * 9 + ("Model",))
            parts.append(self._part(name, choose((*PODS, *PODS, b"b ", b"", b"other"))))
        self.random.shuffle(parts)
        delimiter = f"--{boundary}".encode()
        body = b"".join(b"%s\r\n%s\r\n" % (delimiter, part) for part in parts)
        body += delimiter + choose((b"--", b"--\r\n"))
        damage = choose((0, 0, 1, 1, 3))
        for _ in range(damage):
            start = self.random.randrange(len(body) + 1)
            end = start + choose((0, 0, 1, 1, 2, 10_000))
            body = body[:start] + choose((*DAMAGE, delimiter, b"\n" + delimiter)) + body[end:]
        spelling = choose(("multipart/form-data; boundary={}", 'Multipart/Form-Data;BOUNDARY="{}"'))
        return spelling.format(boundary), body, not damage

    def _part(self, name, content):
        choose = self.random.choice
        spelling = '"{}"' if "[" in name else choose(('"{}"', '"{}"', "{}"))
        disposition = f"form-data; name={spelling.format(name)}"
        if name == "file":
            disposition += f'; filename="{choose(FILENAMES)}"'
        optional = (
            "Content-Type: text/plain; charset=utf-8",
            "Content-Transfer-Encoding: 8bit",
            f"Content-Length: {len(content)}",
        )
        lines = [f"{choose(('Content-Disposition', 'content-disposition'))}: {disposition}"]
        lines += self.random.sample(optional, choose((0, 0, 1, 3)))
        return "\r\n".join((*lines, "", "")).encode() + content


def parse(content_type, body):
    """Return the fields of a form, by the standard library."""
    parser = email.parser.BytesParser(policy=email.policy.compat32)
    message = parser.parsebytes(f"Content-Type: {content_type}\r\n\r\n".encode() + body)
    assert message.is_multipart()
    return [
        (part.get_param("name", header="content-disposition"), part.get_payload(decode=True))
        for part in message.get_payload()
    ]


def predict(fields):
    models = [(name, value) for name, value in fields if name.lower() == "model"]
    return PODS.get(models[0][1], 404) if [name for name, _ in models] == ["model"] else 400


async def send(host, content_type, body):
    status, reply = await host.send(body, PATH, **{"Content-Type": content_type})
    return reply["choices"][0]["message"]["content"] if status == 200 else status


@pytest.mark.slow
async def test_the_scanner_agrees_with_python(tmp_path):
    objects = (
        service("a", "org/a", model_affinity="true"),
        service("b", "b", model_rewrite="b=bb"),
    )
    forms, results = Forms(SEED), Counter()
    async with serve(tmp_path, objects, {"a-predictor": 1, "b-predictor": 1}) as host:
        for _ in range(BODIES):
            content_type, body, is_intact = forms.build()
            result = await send(host, content_type, body)
            if is_intact or result != 400:
                assert result == predict(parse(content_type, body)), (SEED, body)
            received = [item.body for item in host.take_received()]
            if result == PODS[b"b"]:
                fields = parse(content_type, body)
                expected = [(name, b"bb" if name == "model" else value) for name, value in fields]
                assert [parse(content_type, item) for item in received] == [expected], (SEED, body)
            else:
                assert received == ([body] if result == PODS[b"org/a"] else []), (SEED, body)
            results[result] += 1
        assert "script log" not in host.envoy.log.read_text()
    assert min(results[result] for result in (*PODS.values(), 400, 404)) > BODIES / 50, results


async def test_forms_that_servers_read_differently_are_refused(tmp_path):
    kind = "multipart/form-data; boundary=B"
    model = b'--B\r\nContent-Disposition: form-data; name="model"\r\n\r\nb\r\n'

    def add_part(headers, content=b"x"):
        return b"%s--B\r\nContent-Disposition: form-data; %s\r\n\r\n%s\r\n--B--" % (
            model,
            headers,
            content,
        )

    valid = add_part(b"name=file")
    async with serve(tmp_path, [service("b", "b")], {"b-predictor": 1}) as host:
        for content_type, body in (
            ("multipart/form-data", valid),
            ("multipart/mixed; boundary=B", valid),
            (f"{kind}; boundary=C", valid),
            (f'{kind}; charset="; boundary=C"', valid),
            (kind, b'{"model": "b"}'),
            (kind, b"preamble\r\n" + valid),
            (kind, valid + b"\r\n" + valid),
            (kind, valid.replace(b"\r\n", b"\n")),
            (kind, valid.replace(b'"model"', b'"model"; filename="a"')),
            (kind, add_part(b"name=MODEL")),
            (kind, add_part(b'name="mod\\el"')),
            (kind, add_part(b"name=a; name=model")),
            (kind, add_part(b"name=a; name*=utf-8''model")),
            (kind, add_part(b'filename="\\"; name=model; a=\\""; name=a')),
            (kind, add_part(b"name=a\r\nContent-Length: 0")),
            (kind, add_part(b"name=a", b"\n" + model)),
            (kind, add_part(b'name=a; filename="%s"' % (b"x" * 5000))),
            (kind, model.replace(b"model", b"a") * 1000 + valid),
        ):
            assert await send(host, content_type, body) == 400, (content_type, body)
        assert not host.take_received()
        assert await send(host, kind, valid) == "b-predictor/0"

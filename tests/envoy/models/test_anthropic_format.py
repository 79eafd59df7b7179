"""A request with Anthropic's version header gets the model list and errors in that API's format."""

from datetime import datetime

from tests.access.builders import secret
from tests.envoy.models.host import serve
from tests.model_manifests import service

VERSION = {"anthropic-version": "2023-06-01"}


async def test_the_model_list_is_one_page_of_the_usable_models(tmp_path):
    objects = (service("a", "org/small, tiny"), service("b", "locked", api_keys="keys"))
    async with serve(tmp_path, objects, {"a-predictor": 1}) as host:
        status, page = await host.send(path="/v1/models?limit=1000", method="GET", **VERSION)
        first, _ = page.pop("data")
        assert status == 200
        assert page == {"has_more": False, "first_id": "org/small", "last_id": "tiny"}
        assert await host.send(path="/v1/models/org/small", method="GET", **VERSION) == (200, first)
        assert datetime.fromisoformat(first.pop("created_at")).tzinfo
        assert first == {"type": "model", "id": "org/small", "display_name": "org/small"}


async def test_errors_have_the_format_of_the_client(tmp_path):
    objects = (service("a", "llm", api_keys="keys"), secret("keys", {"alice": "secret-a"}, "ns"))
    large = {"model": "llm", "system": "x" * (2 << 20)}
    requests = (
        ("POST", "/v1/messages", {"model": "llm"}, 401, "authentication_error"),
        ("POST", "/v1/messages", {"model": "other"}, 404, "not_found_error"),
        ("POST", "/v1/messages", b"{", 400, "invalid_request_error"),
        ("POST", "/v1/messages", large, 413, "request_too_large"),
        ("GET", "/v1/messages/batches", None, 404, "not_found_error"),
        ("GET", "/v1/models", None, 401, "authentication_error"),
    )
    async with serve(tmp_path, objects, {"a-predictor": 1}, modelMaxRequestMiB=1) as host:
        for method, path, body, status, kind in requests:
            _, plain = await host.send(body, path, method)
            assert list(plain) == ["error"]
            error = {"type": kind, "message": plain["error"]["message"]}
            expected = (status, {"type": "error", "error": error})
            assert await host.send(body, path, method, **VERSION) == expected

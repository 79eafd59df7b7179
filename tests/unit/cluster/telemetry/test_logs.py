"""Which errors of the event loop reach the log."""

import logging

import pytest

from ingressctl.cluster.telemetry import logs

CLOSED = "unable to perform operation on <TCPTransport closed=True>; the handler is closed"
TLS_ERROR = "Fatal error on SSL protocol\nprotocol: <uvloop.loop.SSLProtocol object>"


@pytest.mark.parametrize(
    ("message", "error", "is_logged"),
    [
        (TLS_ERROR, RuntimeError(CLOSED), False),
        (TLS_ERROR, RuntimeError("a bug in a protocol"), True),
        ("Exception in callback", RuntimeError(CLOSED), True),
    ],
    ids=["closed-connection", "other-error", "other-writer"],
)
def test_only_a_closed_tls_connection_is_not_logged(monkeypatch, capsys, message, error, is_logged):
    loggers = {name: logging.Logger(name) for name in ("ingressctl", *logs.LIBRARIES)}
    with monkeypatch.context() as patch:
        patch.setattr(logging, "getLogger", loggers.get)
        logs.configure("json", "info")
    loggers["asyncio"].error(message, exc_info=error)
    assert (str(error) in capsys.readouterr().err) == is_logged

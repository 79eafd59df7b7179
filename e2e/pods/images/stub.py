"""The `stub` image: the echo server of `ingressctl up --stub`, run as a pod.

It responds with the pod's name and namespace, so tests can see which pod a request reached.
"""

import os
import signal

from aiohttp import web

from ingressctl.proxy.local import echo_servers


def main() -> None:
    """Serve until SIGTERM."""
    port = int(os.environ.get("PORT", "8080"))
    name = os.environ.get("SERVICE") or os.environ["HOSTNAME"]
    identity = echo_servers.EchoIdentity(name, os.environ.get("NAMESPACE", "default"), port)
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    web.run_app(
        echo_servers.create_app(identity), port=port, handle_signals=False, print=lambda _: None
    )


if __name__ == "__main__":
    main()

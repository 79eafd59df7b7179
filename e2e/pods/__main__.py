"""Run a cluster's pods: `python -m e2e.pods --kubeconfig FILE`.

This is a separate process so that test load does not delay its probes. It prints `ready` once pods
can run. It exits on SIGTERM or when stdin closes, so it does not outlive its parent.
"""

import argparse
import asyncio
import contextlib
import logging
import signal
import sys
import tempfile
from pathlib import Path

from e2e.pods import api
from e2e.pods.images import table
from e2e.pods.kubelet import pod_manager
from e2e.pods.kubelet.pod_state import NodeContext
from e2e.pods.network import addresses, api_service, commands, lock, namespaces, service_sync

SERVER_SECONDS = 60


def main() -> None:
    """Parse the arguments and run pods until shutdown."""
    parser = argparse.ArgumentParser(prog="python -m e2e.pods", description=__doc__)
    parser.add_argument("--kubeconfig", type=Path, required=True)
    parser.add_argument("--node", default="node", help="name of the Node object")
    parser.add_argument("--host-address", action="append", default=[], help="extra 10.244.0.x IP")
    parser.add_argument("--images", type=Path, help="JSON map of image patterns to commands")
    parser.add_argument("--folder", type=Path, help="directory for pod logs and volumes")
    args = parser.parse_args()
    logging.basicConfig(format="%(name)s: %(message)s")
    reason = commands.check_prerequisites()
    if reason:
        sys.exit(f"skipped: {reason}")
    with lock.acquire(), contextlib.ExitStack() as stack:
        folder = args.folder or Path(stack.enter_context(tempfile.TemporaryDirectory()))
        asyncio.run(_serve(args, folder))


async def _serve(args: argparse.Namespace, folder: Path) -> None:
    images = table.ImageTable(table.read(args.images) if args.images else None)
    node = namespaces.Node(args.host_address)
    shutdown = asyncio.create_task(_wait_for_shutdown())
    async with api.connect(args.kubeconfig) as client:
        context = NodeContext(client, node, args.node, folder, images)
        try:
            await node.start()
            await pod_manager.wait_for_server(client, SERVER_SECONDS)
            await pod_manager.register(client, args.node, addresses.NODE)
            running = asyncio.create_task(_run(context))
            print("ready", flush=True)
            await asyncio.wait({running, shutdown}, return_when=asyncio.FIRST_COMPLETED)
            if running.done():
                running.result()
            running.cancel()
            await asyncio.gather(running, return_exceptions=True)
        finally:
            await node.stop()


async def _run(context: NodeContext) -> None:
    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(service_sync.ServiceSync(context.client, context.node).run())
        tasks.create_task(api_service.serve(context.client))
        tasks.create_task(pod_manager.serve(context))


async def _wait_for_shutdown() -> None:
    """Wait for SIGTERM, SIGINT or the end of stdin."""
    loop = asyncio.get_running_loop()
    end = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        loop.add_signal_handler(number, end.set)
    reader = asyncio.StreamReader()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    waiting = {asyncio.create_task(end.wait()), asyncio.create_task(reader.read())}
    await asyncio.wait(waiting, return_when=asyncio.FIRST_COMPLETED)


if __name__ == "__main__":
    main()

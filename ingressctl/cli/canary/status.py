"""Print the traffic split of a service, once or whenever it changes."""

import gc
import math
import queue
import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from ingressctl.cli import options
from ingressctl.cli.canary import metrics, status_format
from ingressctl.cli.canary.metrics import MetricsFlags, Observation
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_watch
from ingressctl.cli.output.console import Printer
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe.inspector import Description

POLL_SECONDS = 2.0

Publish = Callable[[Description | Observation | Exception | None], None]
Producer = Callable[[Publish], None]
"""Publishes updates until the process exits, or raises an error that ends the watch."""


def show(target: Target, flags: MetricsFlags, output_format: str, printer: Printer) -> None:
    """Print the status once. Raises CommandError afterwards if the metrics are unavailable."""
    description = target.reconcile(printer)
    observation = metrics.observe(flags, target, description)
    _print(_render(target, description, observation, output_format), output_format, printer)
    if observation and observation.error:
        raise CommandError.of(observation.error, "check the URL, or omit it")


def watch(
    target: Target, source: Producer, flags: MetricsFlags, output_format: str, printer: Printer
) -> None:
    """Print the status after every change until interrupted. Raises CommandError."""
    gc.enable()
    description = target.reconcile(printer)
    observation = metrics.observe(flags, target, description)

    def poll_metrics(publish: Publish) -> None:
        while flags.urls:
            time.sleep(POLL_SECONDS)
            publish(metrics.observe(flags, target, description))

    updates, last = _merge(source, poll_metrics), None
    while True:
        current = _render(target, description, observation, output_format)
        if current != last:
            if last is not None:
                printer.print_raw("---\n" if output_format == "yaml" else "\n")
            _print(last := current, output_format, printer)
        update = next(updates)
        if isinstance(update, Description):
            description = update
        else:
            observation = update


def watch_cluster(
    target: Target, base: options.BaselineFlags, printer: Printer, publish: Publish
) -> None:
    """Publish a description after every change in the service's namespace."""

    def handle(snapshot: Snapshot) -> bool:
        publish(target.describe(snapshot))
        return False

    cluster_watch.watch(target.ref, target.context, base, printer, handle, seconds=math.inf)


def poll_files(load: Callable[[Printer], Target], publish: Publish) -> None:
    """Publish a description when the files change, and keep going if they are invalid."""
    printer = Printer(options.OutputFlags(quiet=True))
    texts, reported = None, None
    while True:
        time.sleep(POLL_SECONDS)
        try:
            target = load(printer)
            if target.context.texts != texts or target.context.on_cluster:
                texts, reported = target.context.texts, None
                publish(target.reconcile(printer))
        except CommandError as error:
            for problem in error.problems if error.problems != reported else ():
                printer.print_error(problem)
            reported = error.problems


def _merge(*producers: Producer) -> Iterator[Description | Observation | None]:
    """Run the blocking producers in threads, and raise their errors in the caller."""
    updates: queue.Queue[Description | Observation | Exception | None] = queue.Queue(1)

    def run(producer: Producer) -> None:
        try:
            producer(updates.put)
        except Exception as error:
            updates.put(error)

    for producer in producers:
        threading.Thread(target=run, args=(producer,), daemon=True).start()
    while not isinstance(update := updates.get(), Exception):
        yield update
    raise update


def _render(
    target: Target, description: Description, observation: Observation | None, output_format: str
) -> Any:
    if output_format == "text":
        is_assumed = target.ref in target.context.settings.fresh
        return list(status_format.format_status(description, observation, is_assumed=is_assumed))
    return [status_format.status_to_json(description, observation)]


def _print(rendered: Any, output_format: str, printer: Printer) -> None:
    if output_format == "text":
        printer.print_lines(rendered)
    else:
        printer.print_objects(rendered, output_format)
    sys.stdout.flush()

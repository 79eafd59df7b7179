"""Check for component timeouts above Knative's maximum.

Knative rejects a revision whose timeout exceeds `max-revision-timeout-seconds` in config-defaults.
"""

from collections.abc import Iterator

from ingressctl.api.knative import serving_config
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext


def check(context: KServeContext) -> Iterator[Finding]:
    """Report components whose timeout Knative would reject."""
    maximum = serving_config.read_max_timeout(
        context.get_knative_setting(serving_config.DEFAULTS, serving_config.MAX_TIMEOUT)
    )
    for service in context.services:
        if context.get_mode(service) != "Knative":
            continue
        for component, spec in service.components:
            if spec.timeout is not None and spec.timeout > maximum:
                yield Finding.of(
                    codes.TIMEOUT_EXCEEDS_MAXIMUM,
                    service.ref,
                    path=f"spec.{component}.timeout",
                    component=component,
                    wanted=spec.timeout,
                    setting=serving_config.MAX_TIMEOUT,
                    most=maximum,
                )

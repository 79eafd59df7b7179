"""Log the TLS Secrets that the gateway loads, and those that it cannot use."""

import logging
from datetime import UTC, datetime

from ingressctl.providers.envoy.security.certificate_selection import LoadResult

LOG = logging.getLogger("ingressctl.xds")


def log_certificate(result: LoadResult) -> None:
    """Log a newly loaded certificate, or the reason why a Secret is unusable."""
    ref, certificate, error = result
    if error or certificate is None:
        effect = "keeping its last valid certificate" if certificate else "it is not loaded"
        LOG.error(
            f"unusable TLS Secret; {effect}", extra={"keys": {"object": str(ref), "error": error}}
        )
        return
    keys = {
        "object": str(ref),
        "names": ", ".join(certificate.dns_names[:10]),
        "expires": certificate.not_after.isoformat(),
    }
    if certificate.not_before <= datetime.now(UTC) <= certificate.not_after:
        LOG.info("loaded a certificate", extra={"keys": keys})
    else:
        LOG.warning("loaded a certificate that is expired or not yet valid", extra={"keys": keys})

"""Load the certificate authorities that Envoy trusts for JWT key servers.

They are sent to Envoy, which would reject a cluster that names a file its image lacks.
"""

import ssl
from functools import cache


@cache
def load() -> bytes:
    """Return this machine's root certificates, or those in ``SSL_CERT_FILE``, as PEM."""
    roots = ssl.create_default_context().get_ca_certs(binary_form=True)
    return "".join(map(ssl.DER_cert_to_PEM_cert, sorted(roots))).encode()

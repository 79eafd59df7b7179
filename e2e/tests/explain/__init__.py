"""`explain` compared with real gateways."""

"""Certificates for mutual TLS between the controller and its Envoy gateways."""

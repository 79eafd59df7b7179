"""Drive the kserve Python SDK from tests, to manage services and query models."""

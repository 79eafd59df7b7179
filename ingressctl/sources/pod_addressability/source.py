"""The former location of the source declaration for ServerlessService."""

from ingressctl.sources.knative.serverless_service.source import SERVERLESS_SERVICE

__all__ = ["SERVERLESS_SERVICE"]

"""The interface that a source implements to register a resource kind."""

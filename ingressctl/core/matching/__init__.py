"""Helpers with which a route table matches a request: normalization, rule lookup and CORS."""

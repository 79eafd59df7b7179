"""A pooled client for HTTP/1.1 and cleartext HTTP/2."""

"""TLS, external authorization, HTTPS redirects and CORS."""

"""Send requests that test whether a gateway serves a route or an alias."""

"""Report an object's readiness, owner chain, routes and traffic splits."""

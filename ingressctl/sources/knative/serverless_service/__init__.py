"""The ServerlessService reconciler, which puts the activator into a revision's request path."""

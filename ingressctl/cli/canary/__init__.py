"""Input and output of `ingressctl canary`."""

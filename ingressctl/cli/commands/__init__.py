"""The ingressctl subcommands, one per module."""

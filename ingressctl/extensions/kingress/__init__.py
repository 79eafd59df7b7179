"""The contract between the KIngress source and the providers that serve KIngresses."""

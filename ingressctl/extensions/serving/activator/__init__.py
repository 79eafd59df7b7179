"""The decisions and protocols of the in-cluster activator, without I/O."""

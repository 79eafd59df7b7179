"""The flags of ``run`` and ``up``, and the configuration that they select."""

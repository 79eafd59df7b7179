"""The admission webhook server, which every replica runs."""

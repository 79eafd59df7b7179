"""The test cluster itself and its simulated pods."""

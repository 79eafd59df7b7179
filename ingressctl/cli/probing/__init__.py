"""The parts of `probe` and `explain --send` that read flags and print results."""

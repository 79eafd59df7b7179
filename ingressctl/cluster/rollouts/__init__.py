"""The I/O of rollouts: their driver, gate metrics, comparisons, and the hook of an uninstall."""

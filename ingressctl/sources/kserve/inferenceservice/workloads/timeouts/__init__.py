"""Give a component's pods the time to finish their requests."""

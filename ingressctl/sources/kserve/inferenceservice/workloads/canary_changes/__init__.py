"""Order the writes that update, promote or remove a Standard-mode canary."""

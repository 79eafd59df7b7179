"""Run a history with its rollout plan and without it, and compare what the clients get."""

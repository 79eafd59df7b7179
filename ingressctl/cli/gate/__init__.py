"""What `check` and `preview` need in a repository: the project file, and accepting a change."""

"""Find out what each known setting does, in each deployment mode and on each provider."""

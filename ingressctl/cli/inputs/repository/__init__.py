"""Read folders as they are deployed, for -R and -k."""

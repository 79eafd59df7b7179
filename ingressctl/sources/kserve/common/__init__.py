"""Rules shared by KServe kinds: configuration, mode, hosts, visibility, metadata."""

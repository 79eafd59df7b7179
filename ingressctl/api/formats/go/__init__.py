"""Go's templates, durations, numbers and booleans, parsed as Go parses them."""

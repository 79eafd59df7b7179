"""The data that each release has stored, and the programs that recorded it."""

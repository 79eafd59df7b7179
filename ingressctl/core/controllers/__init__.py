"""What a cluster's controllers can do, and which remedies therefore work in it."""

"""Local programs that replace container images, and the table that selects them."""

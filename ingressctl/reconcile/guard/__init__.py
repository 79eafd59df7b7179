"""Pure logic of the mass-change guard: which hosts a change removes, and how to keep them."""

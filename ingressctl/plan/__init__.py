"""Side-effect-free planning: simulation, write plans, previews, traces and checks."""

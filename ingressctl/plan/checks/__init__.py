"""The checks behind `ingressctl check`. Each maps a `CheckContext` to findings."""

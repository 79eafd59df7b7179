"""Judge whether the counts of a sample fit the shares of a traffic split."""

import math
from collections.abc import Mapping

WRONG_CHANCE = 5e-5
"""A split is wrong if a variant's count is less likely than this, in either direction."""
DOUBTFUL_CHANCE = 0.05
_Z_95 = 1.96


def compute_chance(
    shares: Mapping[str, float], counts: Mapping[str, int], margin: float = 0
) -> float:
    """Return the probability of the most extreme count, if the requests follow the shares.

    Each share may be off by `margin` times itself, and be higher by a further `margin` squared.
    """
    total, chances = sum(counts.values()), []
    for name in {*shares, *counts}:
        share, count = shares.get(name, 0), counts.get(name, 0)
        low, high = share * (1 - margin), share * (1 + margin) + margin**2
        chances += [_sum_up_to(count, total, low), _sum_up_to(total - count, total, 1 - high)]
    return min(chances, default=1)


def may_miss_variant(shares: Mapping[str, float], total: int) -> bool:
    """Return whether a sample is so small that a variant with a share could well be absent."""
    return any((1 - share) ** total > DOUBTFUL_CHANCE for share in shares.values() if share)


def estimate_range(count: int, total: int) -> tuple[float, float]:
    """Return the Wilson interval that contains a share with a probability of 95%."""
    weight = total + _Z_95**2
    center = (count + _Z_95**2 / 2) / weight
    radius = _Z_95 * math.sqrt(count * (total - count) / total + _Z_95**2 / 4) / weight
    return max(0, center - radius), min(1, center + radius)


def _sum_up_to(count: int, total: int, share: float) -> float:
    """Return the binomial probability of at most `count` hits."""
    if share <= 0 or share >= 1:
        return float(share <= 0 or count == total)
    log_hit, log_miss, log_orders = math.log(share), math.log1p(-share), math.lgamma(total + 1)
    return sum(
        math.exp(
            log_orders
            - math.lgamma(hits + 1)
            - math.lgamma(total - hits + 1)
            + hits * log_hit
            + (total - hits) * log_miss
        )
        for hits in range(count + 1)
    )

"""Writes known.json: what SciPy says of some samples. The tests of statistics.rs compare with it. `pip install scipy`, then `python known.py`."""
import json
import pathlib

import numpy
from scipy import stats

random = numpy.random.default_rng(1)
cases = []
for size, shift in [(2, 0.0), (3, 1.0), (5, 0.2), (10, 0.5), (30, 0.0), (30, 1.0), (200, 0.1), (5000, 0.02)]:
    first = random.normal(100.0, 20.0, size).round(3)
    second = (first + random.normal(shift, 1.0, size)).round(3)
    test = stats.ttest_rel(second, first)
    interval = test.confidence_interval(0.95)
    cases.append({
        "differences": (second - first).round(6).tolist() if size <= 200 else None,
        "size": size, "mean": float(numpy.mean(second - first)), "t": float(test.statistic), "p": float(test.pvalue),
        "rank_p": float(stats.wilcoxon((second - first).round(6)).pvalue),
        "low": float(interval.low), "high": float(interval.high),
    })
shares = []
for count, runs in [(0, 20), (1, 7), (13, 20), (20, 20), (499, 1000)]:
    interval = stats.binomtest(count, runs).proportion_ci(0.95, method="wilson")
    shares.append({"count": count, "runs": runs, "low": float(interval.low), "high": float(interval.high)})
# McNemar's exact test is a binomial test of the pairs in which only one has the property.
mcnemar = [
    {"gained": gained, "lost": lost, "p": float(stats.binomtest(gained, gained + lost, 0.5).pvalue)}
    for gained, lost in [(0, 1), (0, 5), (1, 5), (7, 2), (12, 12), (3, 40), (150, 100)]
]
quantiles = [{"freedom": freedom, "t": float(stats.t.ppf(0.975, freedom))} for freedom in [1, 2, 3, 5, 9, 29, 199, 4999]]
# Counts with heavy tails: all of one sign, of both signs, with ties and zeros, and too many for an exact p-value.
heavy_tails = []
for differences, method in [
    (random.lognormal(6.0, 3.0, 20).round() + numpy.arange(20) / 32, "exact"),
    (random.lognormal(3.0, 3.0, 40).round(3) - 5.0, "exact"),
    (numpy.array([0, 1, 1, -1, 2, 2, 0, -3, 3, 3, 7, 7, 40, 9000.0]), stats.PermutationMethod(n_resamples=numpy.inf)),
    (random.lognormal(2.0, 3.0, 120).round() - 2.0, "asymptotic"),
]:
    heavy_tails.append({"differences": differences.tolist(), "p": float(stats.wilcoxon(differences, method=method).pvalue)})
path = pathlib.Path(__file__).with_name("known.json")
path.write_text(json.dumps({"paired": [case for case in cases if case["differences"]], "shares": shares, "mcnemar": mcnemar,
                            "quantiles": quantiles, "heavy_tails": heavy_tails}, indent=1) + "\n")

version: 1
name: totals
container: {file: firms.csv, totals: keep, range: 5}
request: {scores: totals.csv, totals: skip}
mapping: {lot: firm}

version: 1
name: totals
container: {file: firms.csv, totals: keep, skip: [Oak], range: 5}
request: {file: lots.csv, skip: [spare], scores: totals.csv, totals: skip}
mapping: {lot: firm}

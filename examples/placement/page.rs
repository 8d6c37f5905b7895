//! The page: the text around the results of the study.

use huddle_sim::results::experiment::Estimate;

use crate::{ALLOCATED, LISTS, List, MESSAGES, Means, Price, Variation};

/// GPU allocation in percent, by rule and list of jobs: Weng et al., 2023, figure 9, from
/// `analysis_allo_discrete.csv` in their repository.
const PUBLISHED: [(&str, [f64; 4]); 3] = [
    ("random", [87.5, 86.5, 90.3, 91.2]),
    ("best fit", [93.1, 93.1, 95.7, 93.8]),
    ("least fragmentation", [95.4, 94.6, 97.2, 95.2]),
];

/// Headings by which the part on the cost is found in a page.
const PRICE: &str = "## What changes the cost";
const REPRODUCE: &str = "## Reproduce it";

/// Jobs that run at the end.
const PLACED: &str = "jobs.running";

/// The median time to place, in milliseconds.
const MEDIAN: &str = "time_to_place_ms.median";

/// Where a rule stands in [`List::central`] and in [`List::auctions`].
mod rule {
    pub const FRAGMENTATION: usize = 0;
    pub const LEARNED: usize = 1;
    pub const RANDOM: usize = 2;
    pub const BEST_FIT: usize = 3;
}

/// The page as Markdown.
pub fn write(lists: &[List], price: &str) -> String {
    let row = |name: &str, mark: &str, of: &dyn Fn(&List) -> &Means| {
        let cells = lists
            .iter()
            .map(|list| format!(" {mark}{}{mark} |", percent(of(list))));
        format!("| {mark}{name}{mark} |{}\n", cells.collect::<String>())
    };
    let mut table = format!(
        "| GPUs allocated, % | {} |\n|---|---|---|---|---|\n",
        LISTS.join(" | ")
    );
    for ((name, published), rule) in
        PUBLISHED
            .iter()
            .zip([rule::RANDOM, rule::BEST_FIT, rule::FRAGMENTATION])
    {
        let published = published.map(|share| format!("{share:.1}")).join(" | ");
        table += &format!("| published, central: {name} | {published} |\n");
        table += &row(&format!("Huddle, central: {name}"), "", &|list| {
            &list.central.variants[rule]
        });
    }
    table += &row("Huddle, central: learned", "", &|list| {
        &list.central.variants[rule::LEARNED]
    });
    for (rule, name) in [
        (rule::FRAGMENTATION, "least fragmentation"),
        (rule::LEARNED, "learned"),
    ] {
        let name = format!("Huddle, no scheduler: {name}");
        table += &row(&name, "**", &|list| &list.auctions.variants[rule]);
    }
    let draws = lists[0].central.draws;
    let learned: String = LISTS
        .iter()
        .zip(lists)
        .map(|(name, list)| against_published(name, list))
        .collect();
    format!(
        "# Placement without a scheduler

How much of a real cluster do jobs get if no scheduler places them, and what does that cost?

![Unallocated GPUs and messages per job, by the reach of an announcement in hops](images/placement.svg)

The cluster has 1,213 nodes with 6,212 GPUs. Jobs arrive until they have asked for 130% of all GPUs, and never end. The
nodes and the four lists of jobs are those of Weng et al., \"Beware of Fragmentation\" (USENIX ATC 2023). Huddle's results
are means over {draws} sampled workloads. Without a scheduler, a job is announced over three hops.

{table}
For *learned*, nodes learned [the value of their free capacity](extensions/learning.md) in 600 episodes with other jobs.
Without a scheduler, that gains this much over least fragmentation on the same jobs, with 95% confidence intervals:

| list | GPUs allocated, points | jobs started |
|---|---|---|
{learned}
{price}{REPRODUCE}

This command repeats the row for three hops; `--set` gives the other rows.

```sh
huddle run --seed 0 --seeds 10 scenarios/jobs/gpu-cluster.yaml
```

`just placement FOLDER` writes this page, given the lists in `data/csv` of
[the study's repository](https://github.com/hkust-adsl/kubernetes-scheduler-simulator).
"
    )
}

/// The part of the page on what changes the cost.
pub fn price(price: &Price) -> String {
    let rows: String = price.variations.iter().map(rows).collect();
    let all_means = price.variations.iter().flat_map(|it| &it.rows);
    let margins = all_means.map(|(_, means)| {
        let Estimate { mean, high, .. } = means[ALLOCATED];
        (high.unwrap_or(mean) - mean) * 100.0
    });
    let widest = margins.fold(0.0, f64::max);
    format!(
        "{PRICE}

Each row changes one setting from three hops, 100 jobs per second, and four random links for each node, with latencies
of 1 to 10 ms and no loss. Jobs follow the mix of the first list, for which a scheduler allocates {}% by least
fragmentation, and {}% by best fit. The results are means over {} workloads, and the 95% confidence intervals of the
allocation are within ±{widest:.1} points. An award is refused if another job was faster. Messages do not include
[those of the reliable transport](explanation/guarantees.md#two-transports).

| setting | GPUs allocated, % | messages per job | median time to place, ms | awards refused, % |
|---|---|---|---|---|
{rows}
",
        percent(&price.central[0]),
        percent(&price.central[1]),
        price.draws,
    )
}

/// The same part of a page that was written before.
pub fn price_in(page: &str) -> Option<String> {
    let (_, rest) = page.split_once(PRICE)?;
    let (price, _) = rest.split_once(REPRODUCE)?;
    Some(format!("{PRICE}{price}"))
}

/// GPUs that jobs hold, in percent.
fn percent(means: &Means) -> String {
    format!("{:.1}", means[ALLOCATED].mean * 100.0)
}

/// The row with what the learned rule gains in auctions over the best published one.
fn against_published(name: &str, list: &List) -> String {
    // Differences are those from the first rule.
    let gains = &list.auctions.differences[rule::LEARNED];
    format!(
        "| {name} | {} | {} |\n",
        difference(gains[ALLOCATED], 100.0, 2),
        difference(gains[PLACED], 1.0, 0),
    )
}

/// A difference and its interval, such as `+0.31 (+0.25 to +0.37)`.
fn difference(
    Estimate {
        mean, low, high, ..
    }: Estimate,
    times: f64,
    digits: usize,
) -> String {
    let signed = |figure: f64| format!("{:+.digits$}", figure * times).replace('-', "−");
    let interval = low
        .zip(high)
        .map(|(low, high)| format!(" ({} to {})", signed(low), signed(high)));
    signed(mean) + &interval.unwrap_or_default()
}

/// Reservation requests that nodes refused, as a share of all.
fn refused(means: &Means) -> f64 {
    let [made, refused] = ["awards.made", "awards.refused"].map(|name| means[name].mean);
    refused / (made + refused).max(1.0)
}

/// One row for each value of a setting.
fn rows(variation: &Variation) -> String {
    let row = |(value, means): &(String, Means)| {
        format!(
            "| {}: {value} | {} | {:.0} | {:.0} | {:.1} |\n",
            variation.name,
            percent(means),
            means[MESSAGES].mean,
            means[MEDIAN].mean,
            refused(means) * 100.0,
        )
    };
    variation.rows.iter().map(row).collect()
}

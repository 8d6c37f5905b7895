//! Words that mean the same in every table.

/// What Slurm writes for times that are not known yet, and for limits that do not exist.
pub const UNKNOWN: [&str; 5] = [
    "Unknown",
    "None",
    "None assigned",
    "UNLIMITED",
    "Partition_Limit",
];

/// What tables call container nodes.
const BIDDERS: [&str; 21] = [
    "bidder", "agent", "buyer", "seller", "supplier", "vendor", "worker", "employee", "person",
    "student", "machine", "host", "server", "robot", "vehicle", "van", "truck", "bus", "drone",
    "driver", "courier",
];

/// What tables call request nodes.
const LOTS: [&str; 12] = [
    "request", "item", "lot", "good", "object", "product", "project", "task", "job", "order",
    "stop", "delivery",
];

/// What spreadsheets call a row or a column that sums up the others.
const TOTALS: [&str; 12] = [
    "total",
    "totals",
    "subtotal",
    "sum",
    "average",
    "summe",
    "gesamt",
    "gesamtergebnis",
    "mittelwert",
    "totale",
    "totaal",
    "totaux",
];

fn is_among(text: &str, words: &[&str]) -> bool {
    words.iter().any(|word| text.eq_ignore_ascii_case(word))
}

/// Whether a cell says that it has no value, in the words of Slurm, pandas, R, a spreadsheet or a
/// database.
pub fn is_missing(text: &str) -> bool {
    let words = ["", "nan", "nat", "na", "n/a", "#n/a", "<na>", "null"];
    UNKNOWN.contains(&text) || is_among(text, &words)
}

/// Whether a row or a column with this label sums up the others.
pub fn is_total(label: &str) -> bool {
    let label = label.trim_end_matches(':');
    let has_total = |(first, last)| is_among(first, &["total"]) || is_among(last, &["total"]);
    is_among(label, &TOTALS) || label.split_once([' ', '_']).is_some_and(has_total)
}

/// What a column such as `order_id`, `Order ID` or `orderId` identifies; `None` for any other.
pub fn identified_by(column: &str) -> Option<&str> {
    let (stem, end) = column.split_at_checked(column.len().checked_sub(2)?)?;
    let noun = stem.trim_end_matches(['_', ' ', '-', '.']);
    let is_camel_case = end.starts_with('I') && stem.ends_with(char::is_lowercase);
    let is_own_word = noun.len() < stem.len()
        || is_camel_case
        || is_among(noun, &BIDDERS)
        || is_among(noun, &LOTS);
    (end.eq_ignore_ascii_case("id") && is_own_word).then_some(noun)
}

/// Whether a column is called like one of container nodes, such as `bidder` or `van_id`.
pub fn names_bidders(column: &str) -> bool {
    is_among(identified_by(column).unwrap_or(column), &BIDDERS)
}

/// Whether a column is called like one of request nodes, such as `item` or `order_id`.
pub fn names_lots(column: &str) -> bool {
    is_among(identified_by(column).unwrap_or(column), &LOTS)
}

/// Whether a column is called like one of scores.
pub fn names_scores(column: &str) -> bool {
    let words = [
        "value", "score", "bid", "cost", "price", "credits", "utility", "profit", "amount",
        "weight", "data", "offer", "quote", "rate",
    ];
    is_among(column, &words)
}

/// Whether a heading begins or ends with such a word, as `bid_amount` and `Price (EUR)` do, and is
/// not about something else, as `bid_time` is.
pub fn mentions_scores(column: &str) -> bool {
    let others = [
        "id",
        "no",
        "nr",
        "number",
        "count",
        "time",
        "timestamp",
        "date",
        "at",
        "rank",
        "type",
        "status",
    ];
    match &of(column)[..] {
        [] => false,
        [only] => names_scores(only),
        [first, .., last] => names_scores(last) || names_scores(first) && !is_among(last, &others),
    }
}

/// Whether one of the words of a heading is among the `wanted` ones. A number may follow it.
pub fn has_any(heading: &str, wanted: &[&str]) -> bool {
    let is_wanted = |word: &String| wanted.contains(&word.trim_end_matches(char::is_numeric));
    of(heading).iter().any(is_wanted)
}

/// The words of a heading in lower case, such as `speed`, `km` and `h` of `Speed (km/h)` or
/// `speedKmH`.
pub fn of(heading: &str) -> Vec<String> {
    let mut spaced = String::with_capacity(heading.len());
    for character in heading.chars() {
        if character.is_uppercase() && spaced.ends_with(char::is_lowercase) {
            spaced.push(' ');
        }
        spaced.push(character);
    }
    let words = spaced.split(|character: char| !character.is_alphanumeric());
    words
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

/// Whether a column is called like one of ids, such as `id` or `van_id`.
pub fn names_ids(column: &str) -> bool {
    column.eq_ignore_ascii_case("id") || identified_by(column).is_some()
}

/// Whether a column is called like one that names its rows.
pub fn names_rows(column: &str) -> bool {
    is_among(column, &["name", "id", "node", "index"])
        || identified_by(column).is_some()
        || names_bidders(column)
        || names_lots(column)
}

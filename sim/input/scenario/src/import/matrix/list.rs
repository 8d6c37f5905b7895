//! Whether a table of scores is a list of bids, and which of its columns have the bidders, the lots
//! and the values.
//!
//! The names in the cells decide, or else the headings. The order of the columns never does: where
//! more than one reading is left, the table is refused, with a key for each.

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::order::OrderSlice;
use itertools::{Itertools, iproduct};

use super::Known;
use super::shape::is_score;
use crate::import::scanner::ParseError;
use crate::import::table::{Cell, CsvTable, has_values, words};
use crate::schema::calendar;
use crate::writing;

/// Roles are told from about this many cells at the top, so that a large table is read only once.
const SAMPLE_CELLS: usize = 10_000;

/// A wider table is a matrix, unless `layout.bids` says otherwise.
const MAX_COLUMNS: usize = 100;

/// A table with more columns of numbers has only one bid in each row if a heading or a name says so.
const MAX_UNNAMED_NUMBERS: usize = 4;

/// The most readings that a hint offers.
const MAX_OFFERED: usize = 4;

const CURRENCIES: [char; 4] = ['$', '€', '£', '¥'];

/// What the heading and the first cells of a column show.
struct Column<'t> {
    position: usize,
    heading: &'t str,
    /// Whether it would name the rows of a matrix.
    is_label: bool,
    has_scores: bool,
    has_words: bool,
    has_times: bool,
    /// Whether its cells may be names: neither fractions, nor dates, nor empty.
    may_name: bool,
    has_repeats: bool,
    /// The numbers of its different cells, and of those that name container nodes.
    different: usize,
    bidders: usize,
    /// Whether all its cells name request nodes that the scenario declares.
    has_lots: bool,
    /// Whether the table of container nodes has their names under the same heading.
    is_key_of_bidders: bool,
    /// The least and the greatest of its cells, if all are numbers.
    extremes: Option<(f64, f64)>,
}

/// What a heading is called after: `firm` for `Firm` and `firm_id`.
fn noun_of(heading: &str) -> String {
    words::identified_by(heading)
        .unwrap_or(heading)
        .to_lowercase()
}

impl<'t> Column<'t> {
    fn new(table: &'t CsvTable, position: usize, rows: &[Vec<Cell>], known: Known) -> Self {
        let cells = rows.iter().map(|row| &row[position]);
        let different = cells.clone().unique_by(|it| &*it.text).collect_vec();
        let bidders = different.iter().filter(|it| (known.is_bidder)(&it.text));
        let is_name = |cell: &&Cell| match table.number(cell) {
            Some(number) => number.fract() == 0.0,
            None => !cell.text.is_empty() && !calendar::looks_like_time(&cell.text),
        };
        let heading = &*table.header[position].text;
        // A price with its currency is refused later, and must not leave the role to another column.
        let is_amount = |cell: &Cell| {
            let is_currency =
                |code: &str| code.len() == 3 && code.bytes().all(|it| it.is_ascii_uppercase());
            let with_code = cell
                .text
                .rsplit_once(' ')
                .filter(|(_, code)| is_currency(code));
            let digits = with_code
                .map_or(&*cell.text, |(amount, _)| amount)
                .replace(CURRENCIES, "")
                .replace(['%', ',', '.', ' '], "");
            let has_digits = digits.contains(|it: char| it.is_ascii_digit());
            table.number(cell).is_some()
                || !calendar::looks_like_time(&cell.text)
                    && (digits.parse::<i64>().is_ok()
                        || has_digits && words::mentions_scores(heading))
        };
        let is_price = |cell: &Cell| cell.text.contains(CURRENCIES) && is_amount(cell);
        let is_word = |cell: &Cell| !is_score(table, cell) && !is_price(cell);
        let has_lots = different.iter().all(|cell| (known.is_lot)(&cell.text));
        let bidders = bidders.count();
        let noun = noun_of(heading);
        // Any table may have an `id` of its own.
        let is_generic = ["", "id", "name", "index"].contains(&&*noun);
        let numbers: Option<Vec<f64>> = different.iter().map(|it| table.number(it)).collect();
        Self {
            position,
            heading,
            is_label: false,
            // One word may be a mistyped score, which is reported in its place.
            has_scores: cells.clone().take(2).any(is_amount)
                || cells.clone().all(|it| is_score(table, it)),
            has_words: cells.clone().take(2).all(is_word),
            has_times: bidders == 0 && calendar::looks_like_time(&different[0].text),
            may_name: different.iter().all(|it| is_name(it) && !is_price(it))
                || words::names_rows(heading)
                || has_lots
                || bidders == different.len(),
            has_repeats: different.len() < rows.len(),
            different: different.len(),
            bidders,
            has_lots,
            is_key_of_bidders: !is_generic && known.bidders_heading.map(noun_of) == Some(noun),
            extremes: numbers.and_then(|all| all.into_iter().minmax().into_option()),
        }
    }

    /// Whether its cells are whole numbers without a gap.
    fn is_consecutive(&self) -> bool {
        let has_no_gap = |(first, last): (f64, f64)| last - first + 1.0 == self.different as f64;
        self.may_name && self.extremes.is_some_and(has_no_gap)
    }

    /// Whether it counts 1, 1, 2 or the like, far below all numbers of the `other` column.
    fn is_numbering_beside(&self, other: &Self) -> bool {
        let (Some((first, last)), Some((least, _))) = (self.extremes, other.extremes) else {
            return false;
        };
        let counts = self.is_consecutive() && first >= 1.0 && last > first;
        self.has_repeats && counts && least > 10.0 * last
    }

    /// Whether all its numbers are below those of the `other` column, or all above.
    fn is_apart_from(&self, other: &Self) -> bool {
        let ranges = self.extremes.zip(other.extremes);
        ranges.is_some_and(|(own, other)| own.1 < other.0 || other.1 < own.0)
    }

    fn has_only_bidders(&self) -> bool {
        self.bidders == self.different
    }

    fn is_headed_as_bidders(&self) -> bool {
        self.is_key_of_bidders || self.has_word_for_bidders()
    }

    fn has_word_for_bidders(&self) -> bool {
        words::names_bidders(self.heading)
            || self.is_headed(&["company", "firm", "carrier", "user"])
    }

    fn is_headed_as_lots(&self) -> bool {
        words::names_lots(self.heading) || self.is_headed(&["auction", "tender", "contract"])
    }

    /// Whether the heading suggests lots, though too weakly to decide a reading.
    fn is_headed_as_references(&self) -> bool {
        self.is_headed(&[
            "rfq",
            "rfp",
            "ref",
            "reference",
            "package",
            "listing",
            "lane",
        ])
    }

    fn is_headed_as_ids(&self) -> bool {
        words::identified_by(self.heading).is_some()
    }

    fn is_headed_as_values(&self) -> bool {
        words::mentions_scores(self.heading)
    }

    /// Whether the heading says that these are the bids. A `price` may also be a reserve, and an
    /// `amount` a quantity.
    fn is_headed_as_bids(&self) -> bool {
        self.is_headed(&["bid", "bidamount", "bidprice", "bidvalue", "value", "score"])
    }

    fn is_headed_as_counts(&self) -> bool {
        self.is_headed(&["qty", "quantity", "count", "days", "rank", "round", "year"])
    }

    /// Whether the heading is one of these nouns, alone or with `id`.
    fn is_headed(&self, nouns: &[&str]) -> bool {
        let heading = words::of(self.heading).concat();
        nouns.contains(&heading.strip_suffix("id").unwrap_or(&heading))
    }

    /// Whether both are called after the same thing, as `firm` and `firm_id` are.
    fn is_twin_of(&self, other: &Self) -> bool {
        noun_of(self.heading) == noun_of(other.heading)
    }
}

/// The columns of container nodes, request nodes and scores, if the table is a list of bids.
/// `labels` are the columns that would name its rows if it were a matrix.
pub fn columns(
    table: &CsvTable,
    labels: &[usize],
    known: Known,
) -> Result<Option<[usize; 3]>, ParseError> {
    let named = usize::from(table.has_index())..table.width();
    let headings = || {
        table
            .header
            .iter()
            .take(table.width())
            .map(|cell| &*cell.text)
    };
    // Only a matrix has nodes as headings.
    let has_nodes = headings().any(known.is_lot) || headings().skip(1).all(known.is_bidder);
    if !(3..=MAX_COLUMNS).contains(&named.len()) || has_nodes {
        return Ok(None);
    }
    let is_record = |row: &Vec<Cell>| {
        table.check_cells(row).is_ok() && !row.iter().any(|cell| words::is_total(&cell.text))
    };
    let rows = table.rows().filter(|row| has_values(row));
    let rows = rows.take(SAMPLE_CELLS / named.len());
    let rows = rows.filter(is_record).collect_vec();
    if rows.is_empty() {
        return Ok(None);
    }
    let columns = named.map(|position| Column {
        is_label: labels.contains(&position),
        ..Column::new(table, position, &rows, known)
    });
    let columns = columns.collect_vec();

    let is_list = has_headings_of_list(&columns) || is_no_matrix(&columns, rows.len(), known);
    if !is_list && !may_be_list(&columns) {
        return Ok(None);
    }
    let readings = readings(&columns, known);
    match readings[..] {
        [] => Ok(None),
        [reading, ..] if is_list && is_header_a_bid(table, reading, known) => {
            let message = "the table looks like a list of bids, whose first line is a bid, too";
            let hint = "put a line with headings above it, such as `bidder,lot,value` in the order of \
                        the columns";
            Err(ParseError::new(table.start(), message).with_hint(hint))
        }
        [reading] if is_list => Ok(Some(reading.map(|column| column.position))),
        _ => Err(refusal(table, &readings, is_list, labels)),
    }
}

/// Whether the first line has a number above the values. pandas calls a column without a name `0`.
fn is_header_a_bid(table: &CsvTable, [bidders, _, values]: [&Column; 3], known: Known) -> bool {
    let is_number = table.number(&table.header[values.position]).is_some();
    is_number && (values.heading != "0" || (known.is_bidder)(bidders.heading))
}

/// Whether the headings name values, bidders and lots, or the ids of bids.
fn has_headings_of_list(columns: &[Column]) -> bool {
    // Between bidders and values, the id of anything else is that of a lot.
    let is_of_lots = |column: &Column| {
        column.is_headed_as_lots() || columns.len() == 3 && column.is_headed_as_ids()
    };
    let has_lots_beside = |bidders: &Column| {
        let mut others = columns.iter().filter(|other| !other.is_twin_of(bidders));
        others.any(is_of_lots)
    };
    let is_of_bidders = |it: &&Column| it.is_headed_as_bidders() || it.has_only_bidders();
    let has_ids_of_bids =
        |it: &Column| words::identified_by(it.heading).is_some_and(words::names_scores);
    columns.iter().any(has_ids_of_bids)
        || columns.iter().any(Column::is_headed_as_values)
            && columns.iter().filter(is_of_bidders).any(has_lots_beside)
}

/// Whether the cells cannot be those of a matrix.
fn is_no_matrix(columns: &[Column], rows: usize, known: Known) -> bool {
    let first = &columns[0];
    let (labels, scores): (Vec<_>, Vec<_>) = columns.iter().partition(|it| it.is_label);
    let has_names_as_scores = scores.iter().any(|it| it.has_words && it.may_name);
    // Behind an index, the rows are told apart by that.
    let has_repeated_rows = first.has_words && first.has_repeats
        || first.position == 0 && !labels.is_empty() && labels.iter().all(|it| it.has_repeats);
    // If the rows have distinct names in words, one too many is rather an unknown container node.
    let has_too_many_rows =
        rows > known.bidders && !first.has_words && columns.iter().any(Column::has_only_bidders);
    let has_times = columns.iter().any(|it| it.has_times);
    has_times || has_names_as_scores || has_repeated_rows || has_too_many_rows
}

/// Whether what can be read as a matrix may also be a list whose lots have numbers.
fn may_be_list(columns: &[Column]) -> bool {
    let first = &columns[0];
    let may_name = |it: &&Column| it.may_name && !it.is_headed_as_values();
    let others = columns
        .iter()
        .filter(may_name)
        .filter(|it| !it.is_twin_of(first));
    let names = others.count() + usize::from(may_name(&first));
    if names > 1 && columns.iter().any(Column::is_headed_as_values) {
        return true;
    }
    if may_number_lots(columns) {
        return true;
    }
    // Bidders in a column that a matrix would take for scores may also be chance.
    let names_rows = |it: &Column| it.is_label && it.has_only_bidders() && !it.has_repeats;
    first.position == 0
        && !first.has_words
        && !columns.iter().any(names_rows)
        && columns.iter().any(Column::has_only_bidders)
}

/// Whether one of the columns that a matrix would take for scores may have the numbers of lots.
fn may_number_lots(columns: &[Column]) -> bool {
    let (labels, scores): (Vec<_>, Vec<_>) = columns.iter().partition(|it| it.is_label);
    let stems = scores.iter().map(|it| stem_of(it.heading));
    let is_series = stems.dedup().count() == 1;
    if is_series || scores.len() > MAX_UNNAMED_NUMBERS {
        return false;
    }
    // Where the heading of the rows is a known word, those of lots and values would be known, too.
    let is_known = |it: &&Column| words::names_rows(it.heading) || it.has_word_for_bidders();
    let is_foreign = !labels.iter().any(is_known);
    let has_nodes = labels.iter().any(|it| it.is_headed(&["node"]));
    let suggests_lots = |it: &Column| it.is_headed_as_lots() || it.is_headed_as_references();
    let may_name = |it: &&&Column| it.may_name && !words::is_total(it.heading);
    scores.iter().filter(may_name).any(|lots| {
        let others = || scores.iter().filter(|it| it.position != lots.position);
        let is_only_headed = suggests_lots(lots) && !others().any(|it| suggests_lots(it));
        let is_suspect = is_foreign || lots.has_repeats;
        // Among more columns of scores, one has repeats in most matrices.
        let has_cells_of_lots = if scores.len() == 2 {
            is_suspect || lots.different > 2 && lots.is_consecutive()
        } else {
            is_suspect && others().all(|it| lots.is_apart_from(it))
                || others().any(|it| lots.is_numbering_beside(it))
        };
        is_only_headed || has_cells_of_lots && !has_nodes
    })
}

/// A heading without the number or the letter that counts it: `lot` of `lot2` and `Client` of `Client B`.
fn stem_of(heading: &str) -> &str {
    match heading.rsplit_once([' ', '_']) {
        Some((stem, letter)) if letter.len() == 1 => stem,
        _ => heading
            .trim_end_matches(char::is_numeric)
            .trim_end_matches([' ', '_']),
    }
}

/// Keeps the candidates that pass a test, if any does.
fn prefer<'t>(candidates: &mut Vec<&Column<'t>>, test: impl Fn(&Column<'t>) -> bool) {
    if candidates.iter().any(|column| test(column)) {
        candidates.retain(|column| test(column));
    }
}

/// The bidders, lots and values that names and headings leave possible, the most likely first.
fn readings<'c, 't>(columns: &'c [Column<'t>], known: Known) -> Vec<[&'c Column<'t>; 3]> {
    let is_headed_as_names = |it: &Column| {
        words::names_ids(it.heading) || it.is_headed_as_bidders() || it.is_headed_as_lots()
    };
    let mut values = columns.iter().collect_vec();
    values.retain(|it| !is_headed_as_names(it) && (it.has_scores || it.is_headed_as_values()));
    // A `price` of `TBD` does not leave its role to a quantity.
    let is_telling =
        |it: &Column| it.is_headed_as_values() && !it.is_headed(&["weight", "data", "rate"]);
    if values.iter().any(|it| it.has_scores && is_telling(it)) {
        let has_bids = values.iter().any(|it| it.is_headed_as_bids());
        let may_be_values = |it: &Column| !has_bids && !it.is_headed_as_counts();
        values.retain(|it| it.has_scores && (it.is_headed_as_values() || may_be_values(it)));
    } else {
        prefer(&mut values, |it| it.has_scores || is_telling(it));
    }
    values.order_by_key(|it| (!is_telling(it), it.may_name));

    let mut names = columns.iter().collect_vec();
    names.retain(|it| it.may_name && !(it.has_scores && it.is_headed_as_values()));
    if let [value] = values[..] {
        names.retain(|it| it.position != value.position);
    }

    // Lots may also have numbers such as `1.2`.
    let is_fraction = |it: &&Column| !it.may_name && it.extremes.is_some();
    let fractions = columns.iter().filter(is_fraction);
    let fractions = fractions.filter(|it| !it.is_headed_as_values());
    let of_lots = names.iter().copied().chain(fractions).collect_vec();

    let mut readings = Vec::new();
    for bidder in bidders(&names, known) {
        let lots = lots(&of_lots, bidder);
        let all = iproduct!(&lots, &values).map(|(lot, value)| [bidder, *lot, *value]);
        let distinct = all.filter(|it| it.iter().map(|column| column.position).all_unique());
        readings.extend(distinct.take(MAX_OFFERED));
        if readings.len() > MAX_OFFERED {
            break;
        }
    }
    readings
}

/// Those of the columns of `names` that may have the bidders, the most likely first.
fn bidders<'c, 't>(names: &[&'c Column<'t>], known: Known) -> Vec<&'c Column<'t>> {
    let mut candidates = names.to_vec();
    prefer(&mut candidates, |it| it.has_words && it.bidders > 0);
    prefer(&mut candidates, |it| it.is_headed(&["bidder"]));
    prefer(&mut candidates, |it| it.is_key_of_bidders && it.bidders > 0);
    // Numbers may name container nodes by chance, so they do not overrule a heading. Those that count
    // from 0 or 1 do so often, and need a heading even to rule out a column without any container node.
    let is_telling = |it: &&Column| {
        let is_counted = (it.extremes).is_some_and(|(least, _)| least <= known.bidders as f64);
        let has_lots_beside =
            !it.is_headed_as_lots() && names.iter().any(|it| it.is_headed_as_lots());
        it.is_headed_as_bidders() || it.bidders > 0 && (!is_counted || has_lots_beside)
    };
    if candidates.iter().any(is_telling) {
        candidates.retain(|it| it.bidders > 0 || it.is_headed_as_bidders());
    }
    prefer(&mut candidates, |it| !it.has_lots || it.has_only_bidders());
    prefer(&mut candidates, |it| !it.is_headed(&["lot", "item"]));

    // Any other heading needs a second one: a student may bid for a course, or be bid on by it.
    let has_any_bidders = candidates.iter().any(|it| it.bidders > 0);
    if names.iter().any(|it| it.is_headed_as_lots()) {
        prefer(&mut candidates, |it| {
            it.is_headed_as_bidders() && (it.bidders > 0 || !has_any_bidders)
        });
    }
    let rank = |it: &Column| {
        (
            !it.is_headed_as_bidders(),
            it.is_headed_as_lots() || it.is_headed_as_references(),
            !it.has_only_bidders(),
        )
    };
    candidates.order_by_key(|it| rank(it));
    candidates
}

/// Those that may have the lots beside a column of `bidders`, the most likely first.
fn lots<'c, 't>(names: &[&'c Column<'t>], bidders: &Column) -> Vec<&'c Column<'t>> {
    let mut candidates = names.to_vec();
    candidates.retain(|it| it.position != bidders.position);
    prefer(&mut candidates, |it| !it.is_twin_of(bidders));
    prefer(&mut candidates, |it| it.has_lots);
    let headed = candidates.iter().filter(|it| it.is_headed_as_lots());
    if let Some(headed) = headed.copied().next() {
        // An `item` may be the kind of a `listing_id`, and an `order_id` may be the id of the bid.
        let may_be_of_bids = !headed.has_repeats && !headed.is_headed(&["lot", "item"]);
        let is_rival = |it: &Column| {
            let is_other_id = it.is_headed_as_ids() && !it.is_headed_as_bidders();
            it.has_repeats && (is_other_id || may_be_of_bids)
        };
        candidates.retain(|it| it.is_headed_as_lots() || is_rival(it));
    }
    // The id of a bid differs in every row, and lots have words or ids more often than plain numbers.
    candidates.order_by_key(|it| {
        (
            it.is_headed(&["status", "state", "result", "currency", "channel"]),
            !it.may_name,
            it.different == 1,
            !it.has_repeats,
            !it.is_headed_as_ids(),
            !it.is_headed_as_lots() && !it.is_headed_as_references(),
            !it.has_words,
        )
    });
    candidates
}

/// The error about a table with several readings. Unless it `is_list`, one of them is a matrix.
fn refusal(
    table: &CsvTable,
    readings: &[[&Column; 3]],
    is_list: bool,
    labels: &[usize],
) -> ParseError {
    let doubt = |(role, noun): (usize, &str)| {
        let one = readings[0][role];
        let mut all = readings.iter().map(|reading| reading[role]);
        let other = all.find(|other| other.position != one.position)?;
        let [one, other] = [one.heading, other.heading].map(quoted);
        Some(format!(
            "the table looks like a list of bids, whose {noun} may be in the column {one} or in {other}"
        ))
    };
    let mut roles = ["bidders", "lots", "values"].into_iter().enumerate();
    let message = roles
        .find_map(doubt)
        .filter(|_| is_list)
        .unwrap_or_else(|| {
            "the table may be a list with one bid in each row, or a matrix".to_owned()
        });
    let key = |reading: &[&Column; 3]| {
        let names = reading.map(|column| writing::text(column.heading));
        format!("`layout: {{bids: [{}]}}`", names.join(", "))
    };
    let mut hint = format!(
        "under `request`, name the columns of bidder, lot and value: {}",
        readings.iter().take(MAX_OFFERED).map(key).join(" or ")
    );
    if !is_list {
        let has_names = labels.first() == Some(&0);
        hint += &format!("; for a matrix, write `layout: {{row_names: {has_names}}}`");
    }
    ParseError::new(table.start(), message).with_hint(hint)
}

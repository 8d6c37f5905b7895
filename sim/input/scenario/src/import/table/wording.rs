//! Parts of the line that says how a table was read, such as `bidder company_id`.

use itertools::Itertools;

/// The most columns or rows that are listed in one place.
const MAX_LISTED: usize = 10;

/// A role with the heading of its column, unless that is the same word.
pub fn role_in(role: &str, heading: &str) -> String {
    if role.eq_ignore_ascii_case(heading) {
        heading.to_owned()
    } else {
        format!("{role} {heading}")
    }
}

/// A title and some names; `None` if there are none.
pub fn listed<'n>(title: &str, names: impl Iterator<Item = &'n str>) -> Option<String> {
    let names = names.collect_vec();
    let shown = names.iter().take(MAX_LISTED).join(", ");
    match names.len() {
        0 => None,
        1..=MAX_LISTED => Some(format!("{title} {shown}")),
        all => Some(format!("{title} {shown} and {} more", all - MAX_LISTED)),
    }
}

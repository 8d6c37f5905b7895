//! Converts the instances of TSPLIB to scenarios in which several robots share the cities.
//!
//! ```text
//! NAME : square
//! TYPE : TSP
//! DIMENSION : 4
//! EDGE_WEIGHT_TYPE : EUC_2D
//! NODE_COORD_SECTION
//! 1 0 0            the number of a city, and its coordinates
//! ...
//! EOF
//! ```
//!
//! The problem is the min-max multiple travelling salesman problem as in mTSPLib: city 1 is the depot,
//! tours are closed, and Euclidean distances are not rounded, although TSPLIB itself rounds them. All
//! other distances are those of TSPLIB, and become a matrix.

mod weights;

use std::collections::BTreeMap;
use std::iter::Peekable;
use std::path::Path;

use huddle_problem::diagnostic::{Diagnostics, quoted};
use huddle_problem::model::route::Place;
use itertools::Itertools;

use crate::import::scanner::ParseError;
use crate::writing;
use weights::{Distances, Layout, Weights};

/// The most cities: a depot, and as many as a request can have nodes.
const MAX_CITIES: usize = u16::MAX as usize + 1;

/// The most cities whose distances fit into a scenario.
const MAX_CITIES_OF_MATRIX: usize = 1_900;

/// No tour takes more seconds than this, which is below the limit of scenarios.
const MAX_SECONDS: f64 = 7.8e9;

/// The keywords that say nothing about the cities.
const IGNORED: [&str; 4] = ["NAME", "COMMENT", "NODE_COORD_TYPE", "DISPLAY_DATA_TYPE"];

const CITIES: &str = "NODE_COORD_SECTION";
const DISTANCES: &str = "EDGE_WEIGHT_SECTION";
const DRAWING: &str = "DISPLAY_DATA_SECTION";

/// One instance, with at least two cities.
#[derive(Clone, PartialEq, Debug)]
pub struct Problem {
    /// The two or three coordinates of each city, in the order of their numbers. Beside
    /// `distances`, they only serve charts, and may be missing.
    pub cities: Vec<Vec<f64>>,
    /// Row by row; `None` if robots travel in straight lines.
    pub distances: Option<Vec<Vec<f64>>>,
}

/// A line that is not blank, without the spaces around it.
#[derive(Clone, Copy)]
struct Line<'t> {
    /// The byte at which it starts.
    at: usize,
    text: &'t str,
}

impl<'t> Line<'t> {
    /// The keyword in capitals, and its value, which is empty for the name of a section.
    fn entry(self) -> (String, &'t str) {
        let is_separator = |it: char| it == ':' || it.is_whitespace();
        let (keyword, value) = self
            .text
            .split_once(is_separator)
            .unwrap_or((self.text, ""));
        let value = value.trim_start_matches(is_separator);
        (keyword.to_ascii_uppercase(), value)
    }

    /// Whether it is the head of a section.
    fn is_section(self) -> bool {
        self.entry().0.ends_with("_SECTION")
    }

    fn unexpected(self, found: &str, expected: &str) -> ParseError {
        ParseError::unexpected(self.at, &quoted(found), expected)
    }
}

fn lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    let mut end = 0;
    let lines = text.split_inclusive(['\n', '\r']).map(move |line| {
        end += line.len();
        Line {
            at: end - line.trim_start().len(),
            text: line.trim(),
        }
    });
    lines.filter(|line| !line.text.is_empty())
}

/// Whether a text has the keywords of this format, which no file of graphs or objects has.
pub fn is_tsplib(text: &str) -> bool {
    lines(text).any(|line| matches!(&*line.entry().0, "EDGE_WEIGHT_TYPE" | CITIES))
}

/// Reads an instance; `file` names it in diagnostics.
///
/// # Errors
/// The first line that is invalid or not supported, or what is missing.
pub fn parse(text: &str, file: &Path) -> Result<Problem, Diagnostics> {
    read(text).map_err(|error| {
        Diagnostics::new(ParseError::locate([error], file, text)).with_source(file, text)
    })
}

fn read(text: &str) -> Result<Problem, ParseError> {
    let mut lines = lines(text)
        .take_while(|line| line.entry().0 != "EOF")
        .peekable();
    let header = read_header(&mut lines)?;
    let mut cities = Vec::new();
    let mut distances = None;
    while let Some(head) = lines.next() {
        let body = lines.peeking_take_while(|line| !line.is_section());
        let body = body.collect_vec();
        let end = lines.peek().map_or(text.trim_end().len(), |next| next.at);
        match (&*head.entry().0, header.weights) {
            (CITIES, _) | (DRAWING, Weights::Explicit) => cities = read_cities(&body, end, header)?,
            (DISTANCES, Weights::Explicit) => {
                distances = Some(read_distances(head, &body, end, header)?);
            }
            (DRAWING, _) => {}
            (keyword, _) => {
                let message = format!("{} is not supported", quoted(keyword));
                let hint = "remove that section to import only the cities";
                return Err(ParseError::new(head.at, message).with_hint(hint));
            }
        }
    }
    let (needed, is_missing) = match header.weights {
        Weights::Explicit => (DISTANCES, distances.is_none()),
        _ => (CITIES, cities.is_empty()),
    };
    if is_missing {
        return Err(ParseError::new(None, format!("there is no `{needed}`")));
    }

    let mut distances = distances.or_else(|| header.weights.between(&cities));
    for (city, row) in distances.iter_mut().flatten().enumerate() {
        // Some files forbid it by a large number, but no tour leads from a city to itself.
        row[city] = 0.0;
    }
    if header.weights == Weights::Geographical {
        // Charts have the north at the top.
        for city in &mut cities {
            city.reverse();
        }
    }
    Ok(Problem { cities, distances })
}

/// What the lines before the first section say.
#[derive(Clone, Copy)]
struct Header {
    cities: usize,
    weights: Weights,
    layout: Option<Layout>,
}

fn read_header<'t>(
    lines: &mut Peekable<impl Iterator<Item = Line<'t>>>,
) -> Result<Header, ParseError> {
    let mut cities = None;
    let mut weights = None;
    let mut layout = None;
    while let Some(line) = lines.next_if(|line| !line.is_section()) {
        let (keyword, value) = line.entry();
        // Some files have a remark after the value.
        let word = value.split_whitespace().next().unwrap_or_default();
        match (&*keyword, &*word.to_ascii_uppercase()) {
            ("TYPE", "TSP" | "ATSP") | ("EDGE_WEIGHT_FORMAT", "FUNCTION") => {}
            ("TYPE", _) => return Err(line.unexpected(value, "the type `TSP` or `ATSP`")),
            ("EDGE_WEIGHT_TYPE", name) => {
                let named = Weights::named(name);
                weights = Some(named.ok_or_else(|| line.unexpected(value, Weights::EXPECTED))?);
            }
            ("EDGE_WEIGHT_FORMAT", name) => {
                let named = Layout::named(name);
                layout = Some(named.ok_or_else(|| line.unexpected(value, Layout::EXPECTED))?);
            }
            ("DIMENSION", _) => {
                let count = value.parse().ok();
                let count = count.filter(|count| (2..=MAX_CITIES).contains(count));
                let expected = format!("the number of cities: an integer from 2 to {MAX_CITIES}");
                cities = Some(count.ok_or_else(|| line.unexpected(value, &expected))?);
            }
            (keyword, _) if IGNORED.contains(&keyword) => {}
            _ => {
                let expected = format!("a keyword of TSPLIB such as `DIMENSION`, or `{CITIES}`");
                return Err(line.unexpected(line.text, &expected));
            }
        }
    }
    let Some(first) = lines.peek() else {
        let message = format!("there is no `{CITIES}`, and no `{DISTANCES}`");
        return Err(ParseError::new(None, message));
    };
    let missing =
        |keyword| ParseError::new(first.at, format!("`{keyword}` must precede the cities"));
    let header = Header {
        cities: cities.ok_or_else(|| missing("DIMENSION"))?,
        weights: weights.ok_or_else(|| missing("EDGE_WEIGHT_TYPE"))?,
        layout,
    };
    if header.cities > MAX_CITIES_OF_MATRIX && !matches!(header.weights, Weights::Euclidean(_)) {
        let message = format!(
            "too many cities for a scenario that lists their distances: {}, the limit is \
             {MAX_CITIES_OF_MATRIX}",
            header.cities
        );
        return Err(ParseError::new(first.at, message));
    }
    Ok(header)
}

/// The coordinates of all cities, from a section that ends at a byte.
fn read_cities(lines: &[Line], end: usize, header: Header) -> Result<Vec<Vec<f64>>, ParseError> {
    let mut cities = BTreeMap::new();
    for line in lines {
        let (number, coordinates) = read_city(*line, header)?;
        if cities.insert(number, coordinates).is_some() {
            let message = format!("city {number} is listed twice");
            return Err(ParseError::new(line.at, message));
        }
    }
    if let Some(missing) = (1..=header.cities).find(|number| !cities.contains_key(number)) {
        let message = format!(
            "city {missing} is missing: `DIMENSION` is {}, but the file lists {}",
            header.cities,
            cities.len()
        );
        return Err(ParseError::new(end, message));
    }
    Ok(cities.into_values().collect())
}

/// The distances in a section that ends at a byte. Its lines need not be rows.
fn read_distances(
    head: Line,
    lines: &[Line],
    end: usize,
    header: Header,
) -> Result<Distances, ParseError> {
    let Some(layout) = header.layout else {
        let message = "`EDGE_WEIGHT_FORMAT` must precede the distances";
        return Err(ParseError::new(head.at, message));
    };
    let cells = layout.cells(header.cities);
    let miscounted = |at, how| {
        let count = cells.len();
        ParseError::new(
            at,
            format!("there are {how} distances than the {count} that the header calls for"),
        )
    };
    let mut distances = vec![vec![0.0; header.cities]; header.cities];
    let mut open = cells.iter();
    for line in lines {
        for word in line.text.split_whitespace() {
            let distance = word
                .parse()
                .ok()
                .filter(|it: &f64| (0.0..=f64::MAX).contains(it));
            let distance = distance.ok_or_else(|| line.unexpected(word, "a distance from 0"))?;
            let &(row, column) = open.next().ok_or_else(|| miscounted(line.at, "more"))?;
            distances[row][column] = distance;
            if layout != Layout::Full {
                distances[column][row] = distance;
            }
        }
    }
    match open.next() {
        Some(_) => Err(miscounted(end, "fewer")),
        None => Ok(distances),
    }
}

/// The number of a city, and its coordinates.
fn read_city(line: Line, header: Header) -> Result<(usize, Vec<f64>), ParseError> {
    let words = line.text.split_whitespace().collect_vec();
    let count = match header.weights {
        Weights::Euclidean(coordinates) => coordinates,
        _ => 2,
    };
    if words.len() != 1 + count {
        let expected = format!("the number of a city and {count} coordinates, or `EOF`");
        return Err(line.unexpected(line.text, &expected));
    }
    let number = words[0].parse().ok();
    let Some(number) = number.filter(|number| (1..=header.cities).contains(number)) else {
        let expected = format!("the number of a city, from 1 to {}", header.cities);
        return Err(line.unexpected(words[0], &expected));
    };
    let coordinate = |word: &&str| {
        let value = word.parse().ok().filter(|value: &f64| value.is_finite());
        value.ok_or_else(|| line.unexpected(word, &format!("a coordinate of city {number}")))
    };
    Ok((number, words[1..].iter().map(coordinate).try_collect()?))
}

impl Problem {
    /// The text of a scenario with this name. The robots start at city 1, and the other cities are the
    /// request nodes `c2`, `c3`, ...
    pub fn scenario(&self, name: &str, robots: u16) -> String {
        let count = self.distances.as_ref().map_or(self.cities.len(), Vec::len);
        let depot = self.place(0);
        let cities =
            (1..count).map(|it| format!("c{}: {{type: city, {}}}", it + 1, self.place(it)));
        let cities = writing::lines("    ", cities);
        let name = writing::name(name);
        let speed = self.speed(count);
        let (about_distances, routes) = match &self.distances {
            None => (
                "are not rounded",
                " {objective: makespan, return: true}\n".to_owned(),
            ),
            Some(rows) => {
                let rows = writing::lines("    - ", rows.iter().map(writing::brackets));
                let routes =
                    format!("\n  objective: makespan\n  return: true\n  distances:\n{rows}");
                ("are those of TSPLIB", routes)
            }
        };
        format!(
            "\
# Made by `huddle import` of an instance of TSPLIB. City 1 is the depot, and distances {about_distances}.
# To compare runs with a published longest tour, add `best_known: {{longest_distance: LENGTH}}`.
version: 1
name: {name}
description: closed tours through {count} cities, of which the longest is to be short

# The problem has no network. Here, all robots are linked.
container:
  pools:
    r: {{count: {robots}, type: robot, speed: {speed}, {depot}}}
  generate: {{topology: complete}}
request:
  nodes:
{cities}mapping: {{city: robot}}
routes:{routes}"
        )
    }

    /// The attributes that say where the city at a position is.
    fn place(&self, city: usize) -> String {
        let row = self.distances.is_some().then(|| format!("place: {city}"));
        let coordinates = ["x", "y", "z"]
            .iter()
            .zip(self.cities.get(city).into_iter().flatten());
        // Adding 0 turns −0 into 0.
        let coordinates = coordinates.map(|(axis, value)| format!("{axis}: {}", value + 0.0));
        row.into_iter().chain(coordinates).join(", ")
    }

    /// The lowest power of ten from 1 at which even the worst tour through all cities ends in time.
    fn speed(&self, cities: usize) -> f64 {
        let point = |it: &Vec<f64>| Place::new(it[0], it[1], it.get(2).copied().unwrap_or(0.0));
        let longest = match &self.distances {
            Some(rows) => rows.iter().flatten().copied().fold(0.0, f64::max),
            None => Place::diagonal(self.cities.iter().map(point)),
        };
        // Two further trips allow for the margin with which scenarios are checked.
        let length = longest * (cities + 2) as f64;
        let mut speed = 1.0;
        while length / speed > MAX_SECONDS && length.is_finite() {
            speed *= 10.0;
        }
        speed
    }
}

#[cfg(test)]
mod tests {
    use huddle_problem::model::{ContainerId, RequestId};

    use super::*;

    const TRIANGLE: &str = "NAME : triangle\nCOMMENT : sides: 3, 4, 5\nTYPE : TSP\nDIMENSION : 3\n\
        EDGE_WEIGHT_TYPE : EUC_2D\nNODE_COORD_SECTION\n1 1 1\n2 4 1\n3 4 5\nEOF\n";

    fn read(text: &str) -> Result<Problem, String> {
        assert!(is_tsplib(text), "{text}");
        parse(text, Path::new("triangle.tsp")).map_err(|found| found.to_string())
    }

    #[test]
    fn robots_start_and_end_at_the_first_city() {
        let in_space = TRIANGLE
            .replace("EUC_2D", "EUC_3D")
            .replace("1 1 1\n2 4 1\n3 4 5", "1 1 0 1\n2 4 0 1\n3 4 0 5");
        for (text, robots) in [(TRIANGLE, 1), (&in_space, 3)] {
            let scenario = read(text).unwrap().scenario("triangle", robots);
            let mut specs = crate::tests::strategies();
            specs.strategies[0].name = "exchange".to_owned();
            specs.strategies[0].plans_routes = true;
            let plan = writing::read_back(&scenario, &specs).unwrap();
            let instance = &plan.instance;
            assert_eq!(instance.container.len(), usize::from(robots));
            assert_eq!(instance.request.len(), 2);
            let robot = instance.container.host(ContainerId(0));
            let tour = instance.route(robot, &[RequestId(0), RequestId(1)]);
            assert_eq!(tour.unwrap().length(), 12.0);
        }
    }

    #[test]
    fn each_layout_of_a_matrix_gives_the_same_distances() {
        let listed = |layout: &str, numbers: &str| {
            read(&format!(
                "DIMENSION: 4\nEDGE_WEIGHT_TYPE: EXPLICIT\nEDGE_WEIGHT_FORMAT: {layout}\n\
                 EDGE_WEIGHT_SECTION\n{numbers}\nEOF\n"
            ))
        };
        let full = listed("FULL_MATRIX", "99 1 2 3\n1 99 4 5\n2 4 99 6\n3 5 6 99");
        assert_eq!(
            full.clone().unwrap().distances.unwrap()[1],
            [1.0, 0.0, 4.0, 5.0]
        );
        for (layouts, numbers) in [
            (["UPPER_ROW", "LOWER_COL"], "1 2 3 4\n5 6"),
            (["LOWER_ROW", "UPPER_COL"], "1 2 4 3 5 6"),
            (["UPPER_DIAG_ROW", "LOWER_DIAG_COL"], "0 1 2 3 0 4 5 0 6 0"),
            (["LOWER_DIAG_ROW", "UPPER_DIAG_COL"], "0 1 0 2 4 0 3 5 6 0"),
        ] {
            for layout in layouts {
                assert_eq!(listed(layout, numbers), full, "{layout}");
            }
        }
        for (numbers, expected) in [
            ("1 2 3 4 5", "fewer distances than the 6"),
            ("1 2 3 4 5 6 7", "more distances than the 6"),
            ("1 2 -3 4 5 6", "a distance from 0"),
        ] {
            let error = listed("UPPER_ROW", numbers).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn spaces_line_ends_notations_and_the_order_of_cities_change_nothing() {
        let changes = [
            (" : ", ":"),
            (" : ", "\t"),
            ("\n", " \r\n\r\n"),
            ("\n", "\r"),
            ("EOF\n", ""),
            ("EOF\n", "EOF\nwhatever"),
            ("SECTION", "SECTION :"),
            ("TSP", "TSP (by hand)"),
            ("2 4 1\n3 4 5", "  3\t4.0e+00 5\n002 +4 1."),
        ];
        for (from, to) in changes {
            assert_eq!(read(&TRIANGLE.replace(from, to)), read(TRIANGLE), "{to}");
        }
        assert_eq!(read(&TRIANGLE.to_lowercase()), read(TRIANGLE));
    }

    #[test]
    fn a_wrong_line_is_reported_with_its_place_and_what_would_fit() {
        let changes = [
            ("EUC_2D", "XRAY1", "5:1", "expected `EUC_2D`"),
            (": TSP", ": CVRP", "3:1", "expected the type `TSP`"),
            ("N : 3", "N : 1", "4:1", "an integer from 2"),
            ("N : 3", "N : 4", "10:4", "city 4 is missing"),
            ("N : 3", "N : 2", "9:1", "from 1 to 2"),
            ("DIMENSION : 3\n", "", "5:1", "`DIMENSION` must precede"),
            ("NODE_COORD_SECTION\n", "", "6:1", "a keyword of TSPLIB"),
            ("3 4 5", "2 4 5", "9:1", "city 2 is listed twice"),
            ("3 4 5", "3 4", "9:1", "and 2 coordinates"),
            ("3 4 5", "3 4,5 5", "9:1", "a coordinate of city 3"),
            ("3 4 5", "3 nan 5", "9:1", "a coordinate of city 3"),
            ("EOF", "FIXED_EDGES_SECTION\n1 2", "10:1", "not supported"),
        ];
        for (from, to, place, expected) in changes {
            let error = read(&TRIANGLE.replace(from, to)).unwrap_err();
            assert!(error.contains(place) && error.contains(expected), "{error}");
        }
    }
}

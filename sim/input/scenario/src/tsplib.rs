//! Converts the Euclidean instances of TSPLIB to scenarios in which several robots share the cities.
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
//! tours are closed, and distances are not rounded, although TSPLIB itself rounds them.

use std::collections::BTreeMap;
use std::path::Path;

use huddle_problem::diagnostic::{Diagnostics, quoted};
use itertools::Itertools;

use crate::import::scanner::ParseError;
use crate::writing;

/// The most cities: a depot, and as many as a request can have nodes.
const MAX_CITIES: usize = u16::MAX as usize + 1;

/// The keywords that say nothing about the cities.
const IGNORED: [&str; 5] = [
    "NAME",
    "COMMENT",
    "NODE_COORD_TYPE",
    "DISPLAY_DATA_TYPE",
    "EDGE_WEIGHT_FORMAT",
];

const CITIES: &str = "NODE_COORD_SECTION";

/// One instance, with at least two cities.
#[derive(Clone, PartialEq, Debug)]
pub struct Problem {
    /// The two or three coordinates of each city, in the order of their numbers.
    pub cities: Vec<Vec<f64>>,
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

    /// Refuses the head of a section that has no cities.
    fn refuse_other_section(self) -> Result<(), ParseError> {
        let (keyword, _) = self.entry();
        if keyword.ends_with("_SECTION") && keyword != CITIES {
            let message = format!("{} is not supported", quoted(&keyword));
            let hint = "remove that section to import only the cities";
            return Err(ParseError::new(self.at, message).with_hint(hint));
        }
        Ok(())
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
    let mut lines = lines(text).take_while(|line| line.entry().0 != "EOF");
    let header = read_header(&mut lines)?;
    let mut cities = BTreeMap::new();
    for line in lines {
        line.refuse_other_section()?;
        let (number, coordinates) = read_city(line, header)?;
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
        return Err(ParseError::new(text.trim_end().len(), message));
    }
    Ok(Problem {
        cities: cities.into_values().collect(),
    })
}

/// What the lines before the cities say.
#[derive(Clone, Copy)]
struct Header {
    cities: usize,
    coordinates: usize,
}

fn read_header<'t>(lines: impl Iterator<Item = Line<'t>>) -> Result<Header, ParseError> {
    let mut cities = None;
    let mut coordinates = None;
    for line in lines {
        let (keyword, value) = line.entry();
        // Some files have a remark after the value.
        let word = value.split_whitespace().next().unwrap_or_default();
        match (&*keyword, &*word.to_ascii_uppercase()) {
            ("TYPE", "TSP") => {}
            ("TYPE", _) => return Err(line.unexpected(value, "the type `TSP`")),
            ("EDGE_WEIGHT_TYPE", "EUC_2D" | "CEIL_2D") => coordinates = Some(2),
            ("EDGE_WEIGHT_TYPE", "EUC_3D") => coordinates = Some(3),
            ("EDGE_WEIGHT_TYPE", _) => {
                let error = line.unexpected(value, "`EUC_2D`, `EUC_3D` or `CEIL_2D`");
                return Err(error.with_hint("robots travel in straight lines between places"));
            }
            ("DIMENSION", _) => {
                let count = value.parse().ok();
                let count = count.filter(|count| (2..=MAX_CITIES).contains(count));
                let expected = format!("the number of cities: an integer from 2 to {MAX_CITIES}");
                cities = Some(count.ok_or_else(|| line.unexpected(value, &expected))?);
            }
            (CITIES, _) => {
                let missing = |keyword| {
                    ParseError::new(line.at, format!("`{keyword}` must precede the cities"))
                };
                return Ok(Header {
                    cities: cities.ok_or_else(|| missing("DIMENSION"))?,
                    coordinates: coordinates.ok_or_else(|| missing("EDGE_WEIGHT_TYPE"))?,
                });
            }
            (keyword, _) if IGNORED.contains(&keyword) => {}
            _ => {
                line.refuse_other_section()?;
                let expected = format!("a keyword of TSPLIB such as `DIMENSION`, or `{CITIES}`");
                return Err(line.unexpected(line.text, &expected));
            }
        }
    }
    Err(ParseError::new(None, format!("there is no `{CITIES}`")))
}

/// The number of a city, and its coordinates.
fn read_city(line: Line, header: Header) -> Result<(usize, Vec<f64>), ParseError> {
    let words = line.text.split_whitespace().collect_vec();
    if words.len() != 1 + header.coordinates {
        let count = header.coordinates;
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
        let place = |coordinates: &[f64]| {
            let named = ["x", "y", "z"].iter().zip(coordinates);
            // Adding 0 turns −0 into 0.
            let mut named = named.map(|(axis, value)| format!("{axis}: {}", value + 0.0));
            named.join(", ")
        };
        let depot = place(&self.cities[0]);
        let cities = (1..).zip(&self.cities).skip(1);
        let cities = cities.map(|(number, it)| format!("c{number}: {{type: city, {}}}", place(it)));
        let cities = writing::lines("    ", cities);
        let name = writing::name(name);
        let count = self.cities.len();
        format!(
            "\
# Made by `huddle import` of an instance of TSPLIB. City 1 is the depot, and distances are not rounded.
# To compare runs with a published longest tour, add `best_known: {{longest_distance: LENGTH}}`.
version: 1
name: {name}
description: closed tours through {count} cities, of which the longest is to be short

# The problem has no network. Here, all robots are linked.
container:
  pools:
    r: {{count: {robots}, type: robot, speed: 1, {depot}}}
  generate: {{topology: complete}}
request:
  nodes:
{cities}mapping: {{city: robot}}
routes: {{objective: makespan, return: true}}
"
        )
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
            ("EUC_2D", "GEO", "5:1", "expected `EUC_2D`"),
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

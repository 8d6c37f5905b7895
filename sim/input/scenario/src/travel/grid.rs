//! Grids in the format of the MovingAI benchmarks (N. Sturtevant, "Benchmarks for Grid-Based
//! Pathfinding", IEEE Transactions on Computational Intelligence and AI in Games 4(2), 2012).
//!
//! ```text
//! type octile
//! height 2
//! width 4
//! map
//! ..@.
//! ....
//! ```

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::route::Grid;
use huddle_problem::wording::counted;

use super::MapFile;
use crate::import::scanner::{ParseError, Scanner};

/// Ground, swamp, and the stations of warehouses.
const FREE: &str = ".GSE";

/// Out of bounds, trees and water.
const BLOCKED: &str = "@OTW";

/// Reads a grid with at most `max_nodes` free cells, whose sides have the length `cell`.
pub fn parse(
    text: &str,
    cell: f64,
    has_diagonals: bool,
    max_nodes: u64,
) -> Result<MapFile, ParseError> {
    let mut scanner = Scanner { text, at: 0 };
    let [height, width] = read_header(&mut scanner)?;
    let mut is_free = Vec::new();
    let mut nodes = 0;
    for row in 0..height {
        let Some((at, line)) = next_line(&mut scanner) else {
            let rows = counted(row as u64, "row");
            let message = format!("the grid has {rows}, but its `height` is {height}");
            return Err(ParseError::new(text.trim_end().len(), message));
        };
        for (offset, symbol) in line.char_indices() {
            let is_node = FREE.contains(symbol);
            if !is_node && !BLOCKED.contains(symbol) {
                let expected = format!("a free cell (`{FREE}`) or a blocked one (`{BLOCKED}`)");
                let found = quoted(&symbol.to_string());
                return Err(ParseError::unexpected(at + offset, &found, &expected));
            }
            nodes += u64::from(is_node);
            is_free.push(is_node);
        }
        if line.len() != width {
            let cells = counted(line.len() as u64, "cell");
            let message = format!("the row has {cells}, but the `width` of the grid is {width}");
            return Err(ParseError::new(at, message));
        }
        if nodes > max_nodes {
            let message = format!("too many free cells: the limit is {max_nodes}");
            return Err(ParseError::new(at, message));
        }
    }
    if let Some((at, _)) = next_line(&mut scanner) {
        let message = format!("the grid has more rows than its `height` of {height}");
        return Err(ParseError::new(at, message));
    }
    if nodes == 0 {
        return Err(ParseError::new(0, "the grid has no free cell"));
    }
    let grid = Grid {
        width,
        is_free,
        cell,
        has_diagonals,
    };
    Ok(MapFile {
        map: grid.into_map(),
        degrees: None,
        remarks: Vec::new(),
        warnings: Vec::new(),
    })
}

/// Reads up to the line `map`. Returns the height and the width.
fn read_header(scanner: &mut Scanner) -> Result<[usize; 2], ParseError> {
    const EXPECTED: &str = "`type`, `height`, `width` or `map`, with which a MovingAI grid begins";
    let mut size = [None; 2];
    while let Some((at, line)) = next_line(scanner) {
        let (key, value) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let axis = match &*key.to_ascii_lowercase() {
            "type" => continue,
            "height" => 0,
            "width" => 1,
            "map" => {
                let [Some(height), Some(width)] = size else {
                    let message = "the `height` and the `width` must come before `map`";
                    return Err(ParseError::new(at, message));
                };
                return Ok([height, width]);
            }
            _ => return Err(ParseError::unexpected(at, &quoted(line), EXPECTED)),
        };
        let Ok(cells @ 1..) = value.trim().parse() else {
            let expected = format!("a whole number from 1 as the `{key}`");
            return Err(ParseError::unexpected(at, &quoted(value.trim()), &expected));
        };
        size[axis] = Some(cells);
    }
    Err(ParseError::new(0, "the line `map` is missing"))
}

/// The next line that is not empty, without spaces around it, and the byte at which it starts.
fn next_line<'t>(scanner: &mut Scanner<'t>) -> Option<(usize, &'t str)> {
    scanner.take_while(char::is_whitespace);
    let at = scanner.at;
    let line = scanner.take_while(|character| !matches!(character, '\n' | '\r'));
    (!line.is_empty()).then(|| (at, line.trim_end()))
}

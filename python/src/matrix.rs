//! Writes the numbers of a matrix of scores, since Python is slow to format them one by one.

use pyo3::prelude::*;

/// For each row of `width` numbers in the machine's byte order, its cells of CSV. What is not finite is
/// `forbidden`.
#[pyfunction]
pub fn score_rows(numbers: &[u8], width: std::num::NonZeroUsize) -> Vec<String> {
    let (numbers, _) = numbers.as_chunks();
    let write_row = |row: &[[u8; 8]]| {
        let mut cells = Vec::new();
        for bytes in row {
            let score = f64::from_ne_bytes(*bytes);
            if score.is_finite() {
                serde_json::to_writer(&mut cells, &score).expect("memory can be written");
            } else {
                cells.extend(b"forbidden");
            }
            cells.push(b',');
        }
        cells.pop();
        String::from_utf8(cells).expect("numbers are ASCII")
    };
    numbers.chunks(width.get()).map(write_row).collect()
}

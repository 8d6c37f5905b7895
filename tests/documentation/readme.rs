//! The README is short.

use crate::page::{read, workspace};

#[test]
fn it_has_at_most_600_words() {
    let readme = read(&workspace().join("README.md"));
    let words = readme.split_whitespace().count();
    assert!(words <= 600, "{words}");
}

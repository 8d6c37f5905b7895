//! The examples in the pages work: commands end as promised, scenarios are valid, and quoted output
//! and pictures are what the commands produce.

use std::fs;

use huddle_samples::effort::some_of;

use crate::page::{Item, Page, book, is_updating, pages_below, workspace};
use crate::reader::{Commands, NEEDS_PYTHON, Reader};

/// The studies of these guides take longer than the commands of all others together.
const SLOW_GUIDES: [&str; 3] = [
    "docs/tutorials/market.md",
    "docs/tutorials/missions.md",
    "docs/how-to/robots.md",
];

fn readme() -> Page {
    Page::read(&workspace().join("README.md"))
}

/// The pages whose commands are run.
fn guides() -> Vec<Page> {
    let mut pages = vec![readme()];
    pages.extend(pages_below("docs/tutorials"));
    pages.extend(pages_below("docs/how-to"));
    pages
}

/// Where the part of a page starts that needs Python.
fn start_of_python(page: &Page) -> Option<usize> {
    let is_marker = |item: &Item| matches!(item, Item::Comment(text) if text == NEEDS_PYTHON);
    page.items.iter().position(|(_, item)| is_marker(item))
}

/// Follows the pages in parallel.
fn follow_all(pages: &[Page], commands: Commands) {
    assert!(!pages.is_empty());
    let mut mismatches = Vec::new();
    std::thread::scope(|scope| {
        let follow = |page| scope.spawn(move || Reader::new(commands).follow(page));
        let readers: Vec<_> = pages.iter().map(follow).collect();
        for reader in readers {
            mismatches.extend(reader.join().expect("the page can be followed"));
        }
    });
    assert!(mismatches.is_empty(), "\n{}", mismatches.join("\n\n"));
}

/// The slow guides and the others, without their parts that need Python.
fn slow_and_quick_guides() -> (Vec<Page>, Vec<Page>) {
    let mut pages = guides();
    for page in &mut pages {
        if let Some(start) = start_of_python(page) {
            page.items.truncate(start);
        }
    }
    let is_slow = |page: &Page| SLOW_GUIDES.iter().any(|it| page.path.ends_with(it));
    pages.into_iter().partition(is_slow)
}

#[test]
fn the_readme_the_tutorials_and_the_how_to_guides_can_be_followed() {
    let (mut parsed, quick) = slow_and_quick_guides();
    let chosen: Vec<_> = some_of(&quick).map(|page| page.path.clone()).collect();
    let is_run = |page: &Page| is_updating() || chosen.contains(&page.path);
    let (run, others): (Vec<_>, Vec<_>) = quick.into_iter().partition(is_run);
    parsed.extend(others);
    follow_all(&parsed, Commands::Parse);
    follow_all(&run, Commands::Run);
}

#[test]
#[ignore = "needs time for long studies"]
fn the_slow_guides_can_be_followed() {
    let (slow, _) = slow_and_quick_guides();
    follow_all(&slow, Commands::Run);
}

#[test]
#[ignore = "needs the Python package"]
fn the_guides_with_python_can_be_followed() {
    let mut pages = guides();
    pages.retain(|page| start_of_python(page).is_some());
    follow_all(&pages, Commands::RunInPython);
}

#[test]
fn the_other_pages_show_valid_scenarios_and_commands() {
    let guides = guides();
    let mut pages = book();
    pages.retain(|page| guides.iter().all(|guide| guide.path != page.path));
    follow_all(&pages, Commands::Parse);
}

#[test]
fn a_reader_notices_each_kind_of_mistake() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("page.md");
    let text = "\
```sh
huddle validate absent.yaml
```

<!-- output -->
```text
never printed
```

<!-- fragment: scenarios/web-and-db.yaml -->
```yaml
network: {latenc: 3ms}
```

<!-- excerpt: scenarios/web-and-db.yaml -->
```yaml
name: another
```

<!-- exit 1 -->
```sh
huddle --version
```

<!-- exit: 1 -->
```sh
huddle --version
```

![A chart](absent.svg)
<!-- from output/absent.svg -->
";
    fs::write(&file, text).unwrap();
    let mismatches = Reader::new(Commands::Run).follow(&Page::read(&file));
    assert_eq!(mismatches.len(), 7, "{mismatches:#?}");
}

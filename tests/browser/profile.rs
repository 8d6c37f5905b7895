//! The heat map and the flame graph in a browser.

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::charts::over;
use crate::place::Place;
use crate::runs::{HOSTILE, Run, SIXTY};
use crate::tab::Tab;

const FLAMES: &str = "#profile .flames";
const HEAT: &str = "#profile .heat canvas + canvas";

/// One event per second for ten seconds. The first five are in `early`, the others in `late`, whose
/// names look like markup.
fn trace() -> String {
    let event = |second: u32| {
        let name = if second < 5 {
            "early<img src=x>"
        } else {
            "late</script>%{x}"
        };
        format!("fn 7 [000] {second}.500000: cycles:\n\t2 {name}+0x1 (/fn)\n\t1 main (/fn)\n\n")
    };
    (0..10).map(event).collect()
}

/// The texts in the bars.
fn bars(tab: &mut Tab) -> String {
    let texts = "[...document.querySelectorAll('#profile .flames text')].map(text => \
                 text.textContent).join(' ')";
    tab.value(texts).as_str().expect("a text").to_owned()
}

/// The description of the focused bar.
fn status(tab: &mut Tab) -> String {
    tab.text("#profile .status")
}

#[test]
#[ignore = "needs a browser"]
fn the_flame_graph_shows_what_is_selected_in_the_heat_map() {
    let browser = Browser::shared();
    let place = Place::with(&[("trace.txt", &trace())]);
    place.run("profile trace.txt");
    let mut tab = browser.open(&place.path("profile.html"));
    tab.wait_until("document.querySelector('#profile .flames text')");
    assert!(
        ["main", "early<img src=x>", "late</script>%{x}"]
            .iter()
            .all(|name| bars(&mut tab).contains(name))
    );
    let from = over(&mut tab, HEAT, 0.01);
    let to = over(&mut tab, HEAT, 0.45);
    tab.drag(from, to);
    assert!(
        !bars(&mut tab).contains("late") && status(&mut tab).contains("5 samples"),
        "{}",
        status(&mut tab)
    );
    tab.press("Escape");
    assert!(status(&mut tab).contains("10 samples"));
    tab.value("document.querySelector('#profile .flames').focus()");
    for key in ["ArrowDown", "ArrowDown", "ArrowDown", "ArrowRight"] {
        tab.press(key);
    }
    assert_eq!(status(&mut tab), "late</script>%{x} · 5 samples, 50%");
    tab.press("Enter");
    assert!(!bars(&mut tab).contains("early"), "the bar fills the width");
    tab.value(
        "document.querySelector('#profile .flames').dispatchEvent(new MouseEvent('dblclick'))",
    );
    assert!(bars(&mut tab).contains("early"), "a double-click zooms out");
    tab.press("Enter");
    tab.press("Escape");
    tab.click("#profile input[type=search]");
    tab.press("l");
    assert!(
        tab.text("#profile .transport").contains("10 samples, 100%"),
        "both names have an l, and count once"
    );
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn runs_are_shown_and_compared_accessibly() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let other = run.again("--strategy classic --no-charts");
    run.place.run(&format!(
        "profile -o both.html {} {}",
        run.folder.display(),
        other.display()
    ));
    let hostile = Run::of(HOSTILE, "");
    hostile
        .place
        .run(&format!("profile {}", hostile.folder.display()));
    let pages = [
        run.page(),
        run.place.path("both.html"),
        hostile.folder.join("profile.html"),
    ];
    for (page, name) in pages
        .iter()
        .zip(["profile-report", "profile-compared", "profile-hostile"])
    {
        let mut tab = browser.open(page);
        tab.wait_until("document.querySelector('#profile .flames text')");
        tab.bounds(FLAMES);
        assert_eq!(
            tab.value("document.querySelectorAll('img, main b').length"),
            0
        );
        for width in [400, 1280] {
            tab.resize(width, 800);
            assert_accessible(&mut tab);
            let wide = tab.value("document.documentElement.scrollWidth").as_f64();
            assert!(
                wide <= Some(width.into()),
                "it is {wide:?} wide in a window of {width}"
            );
        }
        tab.save_screenshot(name);
        tab.assert_no_errors();
    }
}

//! A tab of the browser: keys and clicks, what the page shows, and its errors and requests.

use std::env;
use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use data_encoding::BASE64;
use serde_json::{Value as Json, json};

use crate::connection::Connection;

/// How long a page may take to reach an expected state.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A tab, with the errors that its pages have caused so far.
pub struct Tab {
    connection: Connection,
    session: String,
    address: String,
    errors: Vec<String>,
}

impl Tab {
    /// The tab of a session.
    pub fn new(connection: Connection, session: String) -> Self {
        let mut tab = Self {
            connection,
            session,
            address: String::new(),
            errors: Vec::new(),
        };
        for domain in ["Page", "Runtime", "Log", "Network"] {
            tab.call(&format!("{domain}.enable"), json!({}));
        }
        tab
    }

    /// Goes to an address and waits until the page is loaded.
    pub fn go_to(&mut self, address: &str) {
        self.address = address.to_owned();
        let gone = self.call("Page.navigate", json!({"url": address}));
        assert!(
            gone["errorText"].is_null(),
            "{address}: {}",
            gone["errorText"]
        );
        self.wait_until("document.readyState === 'complete' && location.protocol !== 'about:'");
        self.wait_until("!document.querySelector('#charts:not([data-drawn]) .plot')");
        self.settle();
    }

    /// The value of an expression, or of its promise.
    pub fn value(&mut self, expression: &str) -> Json {
        self.value_here(expression)
            .unwrap_or_else(|| panic!("{expression}: the page went away meanwhile"))
    }

    /// As [`Tab::value`]; `None` if the tab shows another page by now.
    fn value_here(&mut self, expression: &str) -> Option<Json> {
        let asked = json!({"expression": expression, "returnByValue": true, "awaitPromise": true});
        let Self {
            connection,
            session,
            address,
            errors,
        } = self;
        let answer = connection.try_call(Some(session), "Runtime.evaluate", asked, |event| {
            errors.extend(error_of(event, address));
        });
        let mut answer = match answer {
            Ok(answer) => answer,
            Err(error)
                if ["navigated", "context"]
                    .iter()
                    .any(|sign| error.contains(sign)) =>
            {
                return None;
            }
            Err(error) => panic!("{expression}: {error}"),
        };
        let exception = &answer["exceptionDetails"];
        assert!(
            exception.is_null(),
            "{expression}: {}",
            exception["exception"]["description"]
        );
        Some(answer["result"]["value"].take())
    }

    /// The visible text of an element.
    pub fn text(&mut self, selector: &str) -> String {
        let text = self.value(&format!(
            "document.querySelector({}).innerText",
            json!(selector)
        ));
        text.as_str().expect("an element has text").to_owned()
    }

    /// The cells of the first table below an element, row by row.
    pub fn rows(&mut self, selector: &str) -> Vec<Vec<String>> {
        let rows = format!(
            "[...document.querySelector({}).querySelector('table').tBodies[0].rows].map(row => \
             [...row.cells].map(cell => cell.innerText))",
            json!(selector)
        );
        serde_json::from_value(self.value(&rows)).expect("rows of text")
    }

    /// The same for the table of the inspector that has a column with this heading, after all its
    /// rows have been opened. Empty if there is no such table.
    pub fn inspected(&mut self, heading: &str) -> Vec<Vec<String>> {
        let rows = "(heading => {
            const inspector = document.getElementById('inspector');
            while (inspector.querySelector('.more')) inspector.querySelector('.more').click();
            const has = table => [...table.tHead.rows[0].cells].some(cell => \
                    cell.textContent.split(',')[0] === heading);
            const rows = [...inspector.querySelectorAll('table')].find(has)?.tBodies[0].rows;
            return [...rows ?? []].map(row => [...row.cells].map(cell => cell.innerText));
        })";
        let rows = self.value(&format!("{rows}({})", json!(heading)));
        serde_json::from_value(rows).expect("rows of text")
    }

    /// Waits until an expression is true.
    pub fn wait_until(&mut self, expression: &str) {
        let begun = Instant::now();
        while self.value_here(&format!("!!({expression})")) != Some(Json::Bool(true)) {
            assert!(
                begun.elapsed() < TIMEOUT,
                "it did not come to `{expression}`"
            );
            sleep(Duration::from_millis(20));
        }
    }

    /// Waits until the page is painted again, or another page is loaded.
    pub fn settle(&mut self) {
        let painted = "new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() \
                       => done(1))))";
        if self.value_here(painted).is_none() {
            self.wait_until("document.readyState === 'complete'");
        }
    }

    /// Presses a key: a character, or a name such as `ArrowLeft`, with Shift if it starts with
    /// `Shift+`.
    pub fn press(&mut self, key: &str) {
        let (key, shift) = key
            .strip_prefix("Shift+")
            .map_or((key, false), |key| (key, true));
        let text = match key {
            "Enter" => Some("\r"),
            key if key.chars().count() == 1 => Some(key),
            _ => None,
        };
        let code = match key {
            "Tab" => 9,
            "Enter" => 13,
            "Escape" => 27,
            "End" => 35,
            "Home" => 36,
            "ArrowLeft" => 37,
            "ArrowUp" => 38,
            "ArrowRight" => 39,
            "ArrowDown" => 40,
            key => key.to_uppercase().chars().next().map_or(0, u32::from),
        };
        let modifiers = if shift { 8 } else { 0 };
        for kind in ["keyDown", "keyUp"] {
            let mut event = json!({
                "type": kind,
                "key": key,
                "windowsVirtualKeyCode": code,
                "modifiers": modifiers,
            });
            if let Some(text) = text.filter(|_| kind == "keyDown") {
                event["text"] = text.into();
            }
            self.call("Input.dispatchKeyEvent", event);
        }
        self.settle();
    }

    /// Moves the pointer to a point of the window.
    pub fn point_at(&mut self, (x, y): (f64, f64)) {
        self.call(
            "Input.dispatchMouseEvent",
            json!({"type": "mouseMoved", "x": x, "y": y}),
        );
    }

    /// Clicks a point of the window.
    pub fn click_at(&mut self, (x, y): (f64, f64)) {
        self.drag((x, y), (x, y));
    }

    /// Drags from one point to another.
    pub fn drag(&mut self, (x, y): (f64, f64), to: (f64, f64)) {
        let button =
            |kind, x, y| json!({"type": kind, "x": x, "y": y, "button": "left", "clickCount": 1});
        self.point_at((x, y));
        self.call("Input.dispatchMouseEvent", button("mousePressed", x, y));
        if to != (x, y) {
            self.call(
                "Input.dispatchMouseEvent",
                json!({"type": "mouseMoved", "x": to.0, "y": to.1, "button": "left", "buttons": 1}),
            );
        }
        self.call(
            "Input.dispatchMouseEvent",
            button("mouseReleased", to.0, to.1),
        );
        self.settle();
    }

    /// Clicks the middle of an element.
    pub fn click(&mut self, selector: &str) {
        let (x, y, width, height) = self.bounds(selector);
        self.click_at((x + width / 2.0, y + height / 2.0));
    }

    /// Clicks the middle of an element, and holds the button as long as a slow person does.
    pub fn click_slowly(&mut self, selector: &str) {
        let (x, y, width, height) = self.bounds(selector);
        self.click_slowly_at((x + width / 2.0, y + height / 2.0));
    }

    /// The same for a point of the window.
    pub fn click_slowly_at(&mut self, (x, y): (f64, f64)) {
        let button =
            |kind| json!({"type": kind, "x": x, "y": y, "button": "left", "clickCount": 1});
        self.point_at((x, y));
        self.call("Input.dispatchMouseEvent", button("mousePressed"));
        sleep(Duration::from_millis(300));
        self.call("Input.dispatchMouseEvent", button("mouseReleased"));
        self.settle();
    }

    /// Scrolls an element into the window, and returns its left and upper edge, width and height.
    pub fn bounds(&mut self, selector: &str) -> (f64, f64, f64, f64) {
        let place = format!(
            "(() => {{ const found = document.querySelector({}); found.scrollIntoView({{block: \
             'center', behavior: 'instant'}}); const at = found.getBoundingClientRect(); return \
             [at.x, at.y, at.width, at.height]; }})()",
            json!(selector)
        );
        let place = self.value(&place);
        self.settle();
        serde_json::from_value(place).expect("four numbers")
    }

    /// Selects an option by its text.
    pub fn choose(&mut self, selector: &str, label: &str) {
        let choose = format!(
            "(() => {{ const list = document.querySelector({}); const found = \
             [...list.options].findIndex(option => option.text === {}); list.selectedIndex = \
             found; list.dispatchEvent(new Event('change')); return found; }})()",
            json!(selector),
            json!(label)
        );
        assert!(
            self.value(&choose).as_i64() >= Some(0),
            "{selector} has no choice {label:?}"
        );
        self.settle();
    }

    /// Sets the size of the window in CSS pixels.
    pub fn resize(&mut self, width: u32, height: u32) {
        let size =
            json!({"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false});
        self.call("Emulation.setDeviceMetricsOverride", size);
        self.settle();
    }

    /// Sets the preferred colours: `light` or `dark`.
    pub fn prefer(&mut self, scheme: &str) {
        let features = json!({"features": [{"name": "prefers-color-scheme", "value": scheme}]});
        self.call("Emulation.setEmulatedMedia", features);
        self.settle();
    }

    /// Saves a screenshot of the whole page, if there is a folder for them.
    pub fn save_screenshot(&mut self, name: &str) {
        let Some(folder) = env::var_os("HUDDLE_SCREENSHOTS") else {
            return;
        };
        let picture = self.screenshot(json!({"captureBeyondViewport": true}));
        std::fs::write(Path::new(&folder).join(format!("{name}.png")), picture)
            .expect("a picture is written");
    }

    /// A screenshot, with the options of the protocol.
    pub fn screenshot(&mut self, options: Json) -> Vec<u8> {
        let shot = self.call("Page.captureScreenshot", options);
        let coded = shot["data"].as_str().unwrap_or_default();
        BASE64
            .decode(coded.as_bytes())
            .expect("a picture is text in base 64")
    }

    /// Checks that the page has caused no console messages, foreign requests or dialogs.
    ///
    /// # Panics
    /// When it has.
    pub fn assert_no_errors(&mut self) {
        self.settle();
        assert!(
            self.errors.is_empty(),
            "{}: {:#?}",
            self.address,
            self.errors
        );
    }

    /// Calls a method of this tab.
    pub fn call(&mut self, method: &str, parameters: Json) -> Json {
        let Self {
            connection,
            session,
            address,
            errors,
        } = self;
        connection.call(Some(session), method, parameters, |event| {
            errors.extend(error_of(event, address));
        })
    }
}

/// Whether a page may request an address: its own, and those of the server that it comes from.
fn is_own(asked: &str, address: &str) -> bool {
    let server = address
        .strip_prefix("http://")
        .and_then(|rest| rest.split('/').next());
    let is_of_server = |server: &str| {
        asked
            .strip_prefix("http://")
            .is_some_and(|rest| rest.split('/').next() == Some(server))
    };
    asked == address || asked.starts_with("data:") || server.is_some_and(is_of_server)
}

/// The problem that an event reports.
fn error_of(event: &Json, address: &str) -> Option<String> {
    let parameters = &event["params"];
    match event["method"].as_str()? {
        "Runtime.consoleAPICalled" => Some(format!("console: {}", parameters["args"])),
        "Runtime.exceptionThrown" => Some(format!("exception: {}", parameters["exceptionDetails"])),
        "Log.entryAdded" => Some(format!("log: {}", parameters["entry"])),
        // A dialog would wait for an answer forever.
        "Page.javascriptDialogOpening" => {
            panic!("the page opens a dialog: {}", parameters["message"])
        }
        "Network.requestWillBeSent" => {
            let asked = parameters["request"]["url"].as_str().unwrap_or_default();
            (!is_own(asked, address)).then(|| format!("request: {asked}"))
        }
        "Network.webSocketCreated" => {
            let asked = parameters["url"].as_str().unwrap_or_default();
            let is_own = is_own(&asked.replacen("ws:", "http:", 1), address);
            (!is_own).then(|| format!("socket: {asked}"))
        }
        _ => None,
    }
}

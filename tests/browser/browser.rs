//! One headless browser for all tests. Each has tabs of its own.

use std::env;
use std::ffi::OsString;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::LazyLock;
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde_json::json;

use crate::connection::Connection;
use crate::tab::Tab;

/// The names of browsers that support the protocol. The first has no windows, and so it is the
/// fastest.
const NAMES: [&str; 7] = [
    "chromium-headless-shell",
    "chromium",
    "chromium-browser",
    "google-chrome",
    "google-chrome-stable",
    "chrome",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
];

/// Headless, and without requests of its own.
const OPTIONS: [&str; 12] = [
    "--headless",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--no-first-run",
    "--no-default-browser-check",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-extensions",
    // Every window would load pages for its own address bar, which took a third of the time.
    "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI,\
     PreloadTopChromeWebUI,SpareRendererForSitePerProcess",
    "--hide-scrollbars",
    "--remote-debugging-port=0",
];

/// Ends the browser and removes its folder once nobody holds the other end of standard input: also
/// if the tests are killed. The program can be a script that starts the browser, so this ends its
/// whole process group, and waits until all have closed their output.
const GUARD: &str = r#"
folder=$1; shift
# For root, the browser does not start with its sandbox.
if [ "$(id -u)" = 0 ]; then set -- "$@" --no-sandbox; fi
{ "$@" </dev/null & cat; kill 0; } | { trap '' TERM; cat; rm -rf "$folder"; }
"#;

/// How long a browser may take to start.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The browser of all tests.
static SHARED: LazyLock<Browser> = LazyLock::new(Browser::launch);

/// A running browser.
pub struct Browser {
    /// Where it listens.
    address: String,
    /// A temporary folder, which goes when the browser does.
    pub folder: PathBuf,
    /// It ends with this process.
    _guard: Child,
}

impl Browser {
    /// The browser of all tests, which is launched on first use.
    ///
    /// # Panics
    /// When none is installed.
    pub fn shared() -> &'static Self {
        &SHARED
    }

    fn launch() -> Self {
        let program = program().expect("install Chromium or Chrome, or name one in HUDDLE_BROWSER");
        let folder = tempfile::tempdir().expect("a temporary folder").keep();
        let profile = folder.join("profile");
        fs::create_dir(&profile).expect("a folder in the temporary one");
        let mut data = OsString::from("--user-data-dir=");
        data.push(&profile);
        let log = File::create(profile.join("log")).expect("a file in the temporary folder");
        let mut shell = Command::new("sh");
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut shell, 0);
        let mut guard = shell
            .args(["-c", GUARD, "sh"])
            .args([folder.as_os_str(), program.as_os_str()])
            .args(OPTIONS)
            .arg(data)
            .arg("about:blank")
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()
            .unwrap_or_else(|error| panic!("{}: {error}", program.display()));
        Self {
            address: address(&mut guard, &profile),
            folder,
            _guard: guard,
        }
    }

    /// Opens a file in a tab.
    pub fn open(&self, file: &Path) -> Tab {
        self.visit(&address_of(file))
    }

    /// Opens an address in a tab, after a script that runs before those of the page.
    pub fn watched(&self, address: &str, script: &str) -> Tab {
        let mut tab = self.visit("about:blank");
        tab.call(
            "Page.addScriptToEvaluateOnNewDocument",
            json!({"source": script}),
        );
        tab.go_to(address);
        tab
    }

    /// Opens an address in a tab of the size of a laptop window.
    pub fn visit(&self, address: &str) -> Tab {
        let mut connection = Connection::to(&self.address);
        let ignore = |_: &serde_json::Value| {};
        // Its tabs are closed when the connection is.
        let context = json!({"disposeOnDetach": true});
        let context = connection.call(None, "Target.createBrowserContext", context, ignore);
        let blank = json!({"url": "about:blank", "browserContextId": context["browserContextId"]});
        let made = connection.call(None, "Target.createTarget", blank, ignore);
        let target = json!({"targetId": made["targetId"], "flatten": true});
        let attached = connection.call(None, "Target.attachToTarget", target, ignore);
        let session = attached["sessionId"]
            .as_str()
            .expect("a tab has a session")
            .to_owned();
        let mut tab = Tab::new(connection, session);
        // Tabs of other tests may be in front of it.
        tab.call(
            "Emulation.setFocusEmulationEnabled",
            json!({"enabled": true}),
        );
        tab.resize(1280, 900);
        if address != "about:blank" {
            tab.go_to(address);
        }
        tab
    }
}

/// The address of a page in a file.
pub fn address_of(file: &Path) -> String {
    format!(
        "file://{}",
        file.canonicalize().expect("the page is there").display()
    )
}

/// The address of a browser, which writes its port and path into its profile.
fn address(guard: &mut Child, profile: &Path) -> String {
    let begun = Instant::now();
    loop {
        let shown = fs::read_to_string(profile.join("DevToolsActivePort")).unwrap_or_default();
        if let Some((port, path)) = shown.split_once('\n').filter(|(_, path)| !path.is_empty()) {
            return format!("ws://127.0.0.1:{port}{}", path.trim_end());
        }
        let ended = guard.try_wait().expect("the browser's state is known");
        if ended.is_some() || begun.elapsed() > TIMEOUT {
            let log = fs::read_to_string(profile.join("log")).unwrap_or_default();
            panic!("the browser does not start ({ended:?}):\n{log}");
        }
        sleep(Duration::from_millis(20));
    }
}

fn program() -> Option<PathBuf> {
    if let Some(named) = env::var_os("HUDDLE_BROWSER") {
        return Some(PathBuf::from(named));
    }
    let folders: Vec<PathBuf> = env::split_paths(&env::var_os("PATH").unwrap_or_default())
        .filter(|folder| folder.is_absolute())
        .collect();
    NAMES
        .iter()
        .flat_map(|name| folders.iter().map(move |folder| folder.join(name)))
        .find(|path| path.is_file())
}

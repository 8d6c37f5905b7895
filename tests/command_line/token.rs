//! `huddle serve` answers only those who have its token.

use std::io::{Read, Write};
use std::net::TcpStream;

use crate::place::{Place, TWO_GROUPS, files_below};
use crate::serving::Serving;

const REPORT: &str = "/report?run=two-groups/seed42-coalition-virtual";

fn status(serving: &Serving, path: &str, header: (&str, &str)) -> u16 {
    let headers = [("Host", &*serving.host), header];
    serving.bare_request("GET", path, &headers, "").status
}

#[test]
fn without_the_token_nothing_is_shown_started_or_stored() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts two.yaml");
    let before = files_below(&place.path(""));
    let serving = Serving::of(&place, "--scenario two.yaml");
    let pages = "/ /runs /metrics /live?run=1 /study?run=a /compare /trace /trace/text /socket /x";
    let reads = pages.split(' ').chain([REPORT]).map(|path| ("GET", path));
    let writes = ["/", "/start", "/command"].map(|path| ("POST", path));
    let shorter = format!("Bearer {}", &serving.token[1..]);
    let longer = format!("Bearer {}0", serving.token);
    for (method, path) in reads.chain(writes) {
        for authorization in ["", "Bearer ", &shorter, &longer] {
            let headers = [
                ("Host", &*serving.host),
                ("Content-Type", "application/json"),
                ("Authorization", authorization),
            ];
            let answer = serving.bare_request(method, path, &headers, r#"{"scenario":"two.yaml"}"#);
            assert_eq!(answer.status, 401, "{method} {path} {authorization}");
            assert!(!answer.body.contains(&serving.token) && !answer.body.contains("two"));
        }
    }
    assert_eq!(status(&serving, "/?token=", ("Accept", "text/html")), 401);
    assert!(tungstenite::connect(format!("ws://{}/socket", serving.host)).is_err());
    assert!(serving.socket("/socket", None).is_ok());
    assert_eq!(files_below(&place.path("")), before);
    assert_ne!(Serving::of(&place, "").token, serving.token);
}

#[test]
fn a_browser_trades_the_link_for_a_cookie_so_that_no_page_sees_the_token() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts two.yaml");
    let serving = Serving::of(&place, "");
    let headers = [("Host", &*serving.host), ("Accept", "text/html,*/*")];
    let answer = serving.bare_request("GET", &serving.with_token(REPORT), &headers, "");
    let header = |name| answer.head.lines().find_map(|line| line.strip_prefix(name));
    assert_eq!((answer.status, header("location: ")), (303, Some(REPORT)));
    assert_eq!(header("referrer-policy: "), Some("no-referrer"));
    let (cookie, attributes) = header("set-cookie: ").unwrap().split_once(';').unwrap();
    assert!(attributes.contains("httponly"));
    let cookies = format!("other=é; {cookie}");
    assert_eq!(status(&serving, REPORT, ("Cookie", &cookies)), 200);
    assert_eq!(status(&serving, REPORT, ("Cookie", &(cookies + "0"))), 401);
    for path in ["/", REPORT] {
        assert!(!serving.get(path).body.contains(&serving.token));
    }
}

#[test]
fn an_option_or_a_variable_sets_the_token() {
    let place = Place::with(&[]);
    let mut command = place.huddle_process("serve --port 0");
    command.env("HUDDLE_TOKEN", "a+b/c=&");
    for serving in [Serving::by(command), Serving::of(&place, "--token a+b/c=&")] {
        for line in ["Bearer a+b/c=&", "token a+b/c=&"] {
            assert_eq!(status(&serving, "/metrics", ("Authorization", line)), 200);
        }
        let link = serving.link("/metrics");
        let path = &link[link.find("/metrics").unwrap()..];
        assert_eq!(status(&serving, path, ("Accept", "*/*")), 200);
    }

    // A variable that is empty by mistake must not admit everybody.
    let mut empty = place.huddle("serve --port 0");
    empty.env("HUDDLE_TOKEN", "").assert().code(2);
    let mut help = place.huddle("serve --help");
    let help = help.env("HUDDLE_TOKEN", "s3cret").output().unwrap();
    assert!(!String::from_utf8_lossy(&help.stdout).contains("s3cret"));
}

#[test]
fn only_the_right_bearer_token_admits_any_host_name() {
    let place = Place::with(&[]);
    let serving = Serving::of(&place, "--token secret");
    for (path, header, expected) in [
        ("/metrics", ("Authorization", "Bearer secret"), 200),
        ("/metrics", ("Authorization", "Bearer guess"), 403),
        ("/metrics", ("Cookie", "huddle-token-80=secret"), 403),
        ("/metrics?token=secret", ("Accept", "*/*"), 403),
    ] {
        let answer = serving.bare_request("GET", path, &[("Host", "mybox"), header], "");
        assert_eq!(answer.status, expected, "{path} {header:?}");
    }
}

#[test]
fn a_cookie_that_is_not_utf_8_does_not_hide_ours() {
    let place = Place::with(&[]);
    let serving = Serving::of(&place, "--token secret");
    let mut stream = TcpStream::connect(&serving.host).unwrap();
    let request = b"GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\
                    Cookie: theirs=\xff; huddle-token-80=secret\r\n\r\n";
    stream.write_all(request).unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    assert!(answer.starts_with("HTTP/1.1 200"), "{answer}");
}

#[cfg(target_os = "linux")]
#[test]
fn the_browser_gets_a_private_file_that_a_snap_can_read_and_never_the_token() {
    use std::fs;
    use std::io::{BufRead, BufReader};
    use std::os::unix::fs::PermissionsExt;
    use std::process::Stdio;

    let place = Place::with(&[("xdg-open", "#!/bin/sh\necho \"$@\" >&2\n")]);
    fs::set_permissions(place.path("xdg-open"), fs::Permissions::from_mode(0o755)).unwrap();
    let home = place.path("home");
    fs::create_dir(&home).unwrap();
    let mut command = place.huddle_process("serve --port 0 --open --token s3cret");
    command.env("HOME", &home).env("PATH", place.path(""));
    command.stderr(Stdio::piped());
    let mut serving = Serving::by(command);
    let mut arguments = String::new();
    let mut errors = BufReader::new(serving.process.0.stderr.take().unwrap());
    errors.read_line(&mut arguments).unwrap();

    let page = fs::read_dir(&home).unwrap().next().unwrap().unwrap().path();
    assert_eq!(arguments.trim_end(), page.to_str().unwrap());
    assert!(!page.file_name().unwrap().to_str().unwrap().starts_with('.'));
    assert_eq!(fs::metadata(&page).unwrap().permissions().mode() & 0o077, 0);
    assert!(fs::read_to_string(&page).unwrap().contains("token=s3cret"));
    serving.process.interrupt();
    serving.process.0.wait().unwrap();
    assert!(!page.exists());
}

//! `huddle serve`: lists, pages, runs, and refused requests.

use std::fs;
use std::path::Path;
use std::time::{Duration, SystemTime};

use serde_json::{Value as Json, json};

use crate::disturbance::ZONES;
use crate::place::{LONG, Place, SHORTFALL, TWO_GROUPS, files_below};
use crate::serving::{Answer, Serving};

/// A run in real time of a fifth of a second.
const LIVE: &str = "\
version: 1
name: live
container: {generate: {topology: ring, nodes: 20}, attributes: {type: {constant: a}}}
request: {nodes: {x: {type: t}}}
mapping: {t: a}
network: {latency: 20ms}
run: {runtime: live, seed: 3}
";

fn listed(serving: &Serving) -> Vec<Json> {
    let answer = serving.get("/runs");
    assert_eq!(answer.status, 200, "{answer:?}");
    answer.json()["runs"]
        .as_array()
        .expect("a list of runs")
        .clone()
}

fn ids(serving: &Serving) -> Vec<String> {
    listed(serving)
        .iter()
        .map(|run| run["id"].as_str().expect("a run has a name").to_owned())
        .collect()
}

/// Makes a run look as if it was recorded this many hours ago.
fn age(place: &Place, run: &str, hours: u64) {
    let file = fs::File::options()
        .append(true)
        .open(place.path(run).join("summary.json"))
        .unwrap();
    file.set_modified(SystemTime::now() - Duration::from_secs(hours * 3600))
        .unwrap();
}

/// The part of a run's file that depends on the scenario and the seed alone.
fn reproducible(file: &Path) -> Vec<u8> {
    let bytes = fs::read(file).unwrap();
    if file.file_name().is_some_and(|name| name == "summary.json") {
        let mut summary: Json = serde_json::from_slice(&bytes).unwrap();
        summary["measured"] = Json::Null;
        return summary.to_string().into_bytes();
    }
    bytes
}

#[test]
fn all_runs_are_listed_newest_first_and_broken_ones_with_a_reason() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("shortfall.yaml", SHORTFALL)]);
    place.run("run --no-charts two.yaml");
    place.run("run --no-charts --output output/a/b shortfall.yaml");
    place.run("run --no-charts --seed 7 two.yaml");
    fs::create_dir_all(place.path("output/broken/run")).unwrap();
    fs::write(
        place.path("output/broken/run/summary.json"),
        "{\"scenario\": ",
    )
    .unwrap();
    fs::create_dir_all(place.path("output/two-groups/.writing-x/seed9")).unwrap();
    fs::write(
        place.path("output/two-groups/.writing-x/seed9/summary.json"),
        "{}",
    )
    .unwrap();
    let old = "two-groups/seed42-coalition-virtual";
    let deep = "a/b/shortfall/seed0-coalition-virtual";
    let new = "two-groups/seed7-coalition-virtual";
    for (run, hours) in [(old, 3), (deep, 2), (new, 1), ("broken/run", 4)] {
        age(&place, &format!("output/{run}"), hours);
    }
    let serving = Serving::of(&place, "");
    assert_eq!(ids(&serving), [new, deep, old, "broken/run"]);
    let runs = listed(&serving);
    let run = &runs[0]["run"];
    let told = ["scenario", "seed", "strategy", "verdict"].map(|key| run[key].as_str().unwrap());
    assert_eq!(told, ["two-groups", "7", "coalition", "converged"]);
    assert_eq!(run["expectations"], json!({"met": 5, "all": 5}));
    let wrong = runs[3]["error"].as_str().unwrap();
    assert!(
        runs[3]["run"].is_null() && wrong.contains("summary.json") && wrong.contains("EOF"),
        "{wrong}"
    );
    age(&place, &format!("output/{old}"), 0);
    assert_eq!(ids(&serving)[0], old, "changes appear without a restart");
    assert!(serving.get("/").body.contains(new));
    fs::write(place.path("output/summary.json"), "{}").unwrap();
    assert_eq!(ids(&serving).len(), 5, "a foreign summary hides no runs");
}

#[test]
fn a_missing_folder_is_an_empty_list() {
    let place = Place::with(&[]);
    let serving = Serving::of(&place, "nothing/here");
    assert_eq!(listed(&serving), Vec::<Json>::new());
    assert!(!place.path("nothing").exists(), "the folder is not created");
}

#[test]
fn a_report_is_read_from_the_folder_or_built_without_writing_it() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run two.yaml");
    let run = place.path("output/two-groups/seed42-coalition-virtual");
    let serving = Serving::of(&place, "");
    let report = "/report?run=two-groups%2Fseed42-coalition-virtual";
    let written = fs::read_to_string(run.join("report.html")).unwrap();
    let answer = serving.get(report);
    assert_eq!((answer.status, &answer.body), (200, &written));
    assert!(answer.head.contains(
        "content-security-policy: sandbox allow-scripts allow-downloads; default-src 'none'"
    ));
    fs::remove_file(run.join("report.html")).unwrap();
    let before = files_below(&place.path("output"));
    assert_eq!(serving.get(report).body, written);
    assert_eq!(files_below(&place.path("output")), before);
    fs::write(run.join("timeline.csv"), "time_ms\nx").unwrap();
    let damaged = serving.get(report);
    assert_eq!(damaged.status, 422);
    assert!(damaged.body.contains("timeline.csv"), "{}", damaged.body);
}

#[test]
fn selected_runs_are_compared_as_by_huddle_report() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    for seed in [1, 2] {
        place.run(&format!("run --no-charts --seed {seed} two.yaml"));
    }
    let serving = Serving::of(&place, "");
    let [one, other] = [1, 2].map(|seed| format!("run=two-groups/seed{seed}-coalition-virtual"));
    let answer = serving.get(&format!("/compare?{one}&{other}"));
    let page = |body: &str| body.replace("two-groups/seed", "seed");
    place.run(
        "report output/two-groups/seed1-coalition-virtual \
         output/two-groups/seed2-coalition-virtual",
    );
    let written = fs::read_to_string(place.path("output/two-groups/comparison.html")).unwrap();
    assert_eq!((answer.status, page(&answer.body)), (200, page(&written)));
    assert_eq!(serving.get(&format!("/compare?{one}")).status, 400);
    let same = serving.get(&format!("/compare?{one}&{other}&{one}"));
    assert!(
        same.status == 400 && same.body.contains("coalition-virtual is chosen twice"),
        "{same:?}"
    );
    assert_eq!(
        serving
            .get(&format!("/compare?{one}&run=two-groups/seed3"))
            .status,
        404
    );
}

#[test]
fn files_outside_the_folder_are_never_served() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts --output outside two.yaml");
    place.run("run --no-charts two.yaml");
    let outside = place.path("outside/two-groups/seed42-coalition-virtual");
    fs::write(place.path("secret"), "a secret").unwrap();
    let run = place.path("output/two-groups/seed42-coalition-virtual");
    #[cfg(unix)]
    {
        std::os::unix::fs::symlink(place.path("secret"), run.join("report.html")).unwrap();
        std::os::unix::fs::symlink(place.path("outside"), place.path("output/linked")).unwrap();
    }
    let serving = Serving::of(&place, "");
    assert_eq!(
        ids(&serving),
        ["two-groups/seed42-coalition-virtual"],
        "links are not followed"
    );
    let inside = "two-groups/seed42-coalition-virtual";
    let shown = outside.display();
    for path in [
        format!("/report?run=../outside/{inside}"),
        format!("/report?run=%2e%2e%2foutside%2f{inside}"),
        format!("/report?run={shown}"),
        format!("/report?run=linked/{inside}"),
        format!("/report?run=two-groups/../../outside/{inside}"),
        "/report?run=".to_owned(),
        "/report?run=%00".to_owned(),
        "/../secret".to_owned(),
        "/%2e%2e/secret".to_owned(),
        format!("/{inside}/summary.json"),
    ] {
        let answer = serving.get(&path);
        assert!(
            answer.status == 404 || answer.status == 400,
            "{path}: {answer:?}"
        );
    }
    let report = serving.get(&format!("/report?run={inside}"));
    assert_eq!(report.status, 200);
    assert!(
        !report.body.contains("a secret") && report.body.contains("two-groups"),
        "a link is not a report"
    );
}

#[test]
fn requests_for_other_hosts_and_from_foreign_pages_are_refused() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let serving = Serving::of(&place, "--scenario two.yaml");
    let wanted = json!({"scenario": "two.yaml"}).to_string();
    // A browser sends its cookie along, whichever page makes the request.
    let port = serving.host.rsplit(':').next().unwrap();
    let cookies = format!(
        "huddle-token-{port}={0}; huddle-token-80={0}",
        serving.token
    );
    let send = |method, path, headers: &[(&str, &str)]| {
        let headers = [headers, &[("Cookie", &*cookies)]].concat();
        serving.bare_request(method, path, &headers, &wanted)
    };
    let post = |headers: &[(&str, &str)]| send("POST", "/start", headers);
    let own = format!("http://{}", serving.host);
    let json = ("Content-Type", "application/json");
    for headers in [
        vec![("Host", "evil.example"), json],
        vec![
            ("Host", &*serving.host),
            ("Origin", "http://evil.example"),
            json,
        ],
        vec![("Host", &*serving.host), ("Origin", "null"), json],
        vec![
            ("Host", "evil.example"),
            ("Origin", "http://evil.example"),
            json,
        ],
    ] {
        assert_eq!(post(&headers).status, 403, "{headers:?}");
    }
    // A form on a foreign page can send this without a preflight request.
    let form = [("Host", &*serving.host), ("Content-Type", "text/plain")];
    assert_eq!(post(&form).status, 415);
    let rebound = send("GET", "/runs", &[("Host", "evil.example:80")]);
    assert_eq!(rebound.status, 403);
    for (path, origin) in [
        ("/socket", "http://evil.example"),
        ("/socket", "null"),
        ("/%73ocket", "http://evil.example"),
    ] {
        match serving.socket(path, Some(origin)) {
            Err(error) => assert!(error.to_string().contains("403"), "{error}"),
            Ok(_) => panic!("a page from {origin} opened a socket at {path}"),
        }
    }
    assert!(serving.socket("/socket", Some(&own)).is_ok());
    assert!(!place.path("output").exists(), "nothing was run");
    let head = serving.get("/").head;
    for part in [
        "frame-ancestors 'none'",
        "default-src 'none'",
        "nosniff",
        "no-referrer",
    ] {
        assert!(head.contains(part), "{part} is missing in {head}");
    }
}

#[test]
fn a_run_from_the_page_writes_the_same_bytes_as_huddle_run() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let serving = Serving::of(&place, "served --scenario two.yaml");
    let run = serving.start(&json!({"scenario": "two.yaml", "seed": "7", "paused": true}));
    let mut followed = serving.follow(&run);
    for _ in 0..3 {
        followed.until_phase("paused");
        assert_eq!(serving.command(&run, "step").status, 204);
    }
    serving.command(&run, "resume");
    let message = followed.until_phase("recorded");
    assert_eq!(message["ended"]["verdict"], "converged");
    assert_eq!(
        message["ended"]["run"],
        "two-groups/seed7-coalition-virtual"
    );
    place.run("run --seed 7 two.yaml");
    let served = place.path("served");
    let alone = place.path("output");
    let files = files_below(&served);
    assert_eq!(files, files_below(&alone));
    assert!(files.len() > 10, "{files:?}");
    for file in files {
        assert_eq!(
            reproducible(&served.join(&file)),
            reproducible(&alone.join(&file)),
            "{}",
            file.display()
        );
    }
    assert_eq!(
        ids(&serving),
        ["two-groups/seed7-coalition-virtual"],
        "the run is listed"
    );
    let holders = followed_holders(&message);
    assert_eq!(holders, ["Y", "X"]);
}

fn followed_holders(message: &Json) -> Vec<String> {
    let stitching = &message["ended"]["request"]["summary"]["stitching"];
    let holders = stitching.as_object().expect("the run has ended").values();
    holders
        .map(|holder| holder.as_str().expect("a name").to_owned())
        .collect()
}

#[test]
fn steps_advance_time_and_a_late_browser_receives_the_whole_history() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let serving = Serving::of(&place, "--scenario two.yaml");
    let run = serving.start(&json!({"scenario": "two.yaml", "paused": true}));
    let mut followed = serving.follow(&run);
    let mut at = vec![0];
    assert_eq!(followed.until_phase("paused")["now"]["at"], 0);
    for _ in 0..4 {
        at.push(
            serving.step(&run, &mut followed)["now"]["at"]
                .as_u64()
                .unwrap(),
        );
    }
    assert!(at.is_sorted() && at[4] > 0, "{at:?}");
    let mut late = serving.follow(&run);
    let message = late.next();
    assert_eq!(
        (&message["phase"], message["now"]["at"].as_u64()),
        (&json!("paused"), at.last().copied())
    );
    assert_eq!(late.points, followed.points);
    let times: Vec<u64> = late.points.iter().map(|at| at.as_u64().unwrap()).collect();
    assert!(
        times.len() > 1 && times.iter().all(|time| at.contains(time)),
        "{times:?} {at:?}"
    );
    assert_eq!(times.last(), at.last());
}

#[test]
fn a_run_that_is_stopped_is_recorded_as_partial() {
    let place = Place::with(&[("long.yaml", LONG)]);
    let serving = Serving::of(&place, "--scenario .");
    let run = serving.start(&json!({"scenario": "./long.yaml"}));
    let mut followed = serving.follow(&run);
    followed.until(|message| message["now"]["sent"].as_u64() > Some(0));
    let again = serving.post("/start", &json!({"scenario": "./long.yaml"}));
    assert_eq!(again.status, 409, "{}", again.body);
    serving.command(&run, "stop");
    let message = followed.until_phase("recorded");
    assert_eq!(
        (&message["ended"]["partial"], &message["is_stopping"]),
        (&json!(true), &json!(true))
    );
    let summary =
        fs::read_to_string(place.path("output/long/seed0-coalition-virtual/summary.json")).unwrap();
    let summary: Json = serde_json::from_str(&summary).unwrap();
    assert_eq!(
        (&summary["partial"], &summary["verdict"]),
        (&json!(true), &json!("exhausted"))
    );
    assert_eq!(serving.command(&run, "resume").status, 409, "it is over");
}

#[test]
fn a_slow_browser_receives_the_latest_state_next() {
    let place = Place::with(&[("long.yaml", LONG)]);
    let serving = Serving::of(&place, "--scenario long.yaml");
    let run = serving.start(&json!({"scenario": "long.yaml"}));
    let mut slow = serving.follow(&run);
    let mut quick = serving.follow(&run);
    slow.next();
    let sent = |message: Json| message["now"]["sent"].as_u64().unwrap();
    let latest = sent((0..20).map(|_| quick.next()).last().unwrap());
    let next = sent(slow.next());
    assert!(
        next >= latest,
        "{next} messages, but others have already received {latest}"
    );
}

#[test]
fn a_live_run_can_be_followed_but_not_paused() {
    let place = Place::with(&[("live.yaml", LIVE)]);
    let serving = Serving::of(&place, "--scenario live.yaml");
    let run = serving.start(&json!({"scenario": "live.yaml", "paused": true}));
    let mut followed = serving.follow(&run);
    assert!(
        serving
            .get(&format!("/live?run={run}"))
            .body
            .contains("\"can_be_paused\":false")
    );
    let refused = serving.command(&run, "pause");
    assert!(
        refused.status == 409 && refused.body.contains("it can only be stopped"),
        "{refused:?}"
    );
    assert_eq!(
        followed.until_phase("recorded")["ended"]["verdict"],
        "converged"
    );
}

#[test]
fn a_scenario_that_cannot_be_run_is_the_fault_of_the_request_and_not_of_the_server() {
    let scenario = format!(
        "{}bidding: {{strategy: prices, payment: price}}",
        crate::place::ROW
    );
    let place = Place::with(&[("row.yaml", &scenario)]);
    let serving = Serving::of(&place, "--scenario row.yaml");
    let Answer { status, body, .. } = serving.post(
        "/start",
        &json!({"scenario": "row.yaml", "strategy": "coalition"}),
    );
    assert!(
        status == 422 && body.contains("sets no prices"),
        "{status}: {body}"
    );
}

#[test]
fn invalid_start_requests_are_refused_with_the_reason() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("bad.yaml", crate::place::BAD)]);
    let serving = Serving::of(&place, "--scenario two.yaml --scenario bad.yaml");
    let told = |wanted: Json| {
        let Answer { status, body, .. } = serving.post("/start", &wanted);
        (status, body)
    };
    let (status, body) = told(json!({"scenario": "bad.yaml"}));
    assert!(
        status == 422 && body.contains("bad.yaml:5:") && body.contains("`conditions`"),
        "{body}"
    );
    let (status, body) = told(json!({"scenario": "two.yaml", "seed": "-1"}));
    assert!(
        status == 422 && body.contains("`-1` is not a seed"),
        "{body}"
    );
    let (status, body) = told(json!({"scenario": "two.yaml", "strategy": "coalitoin"}));
    assert!(status == 422 && body.contains("coalition"), "{body}");
    let (status, body) = told(json!({"scenario": "../two.yaml"}));
    assert!(status == 422 && body.contains("not offered"), "{body}");
    let (status, body) = told(json!({"scenario": "two.yaml", "pace": 0}));
    assert!(status == 422 && body.contains("`pace` of 0"), "{body}");
    let (status, body) = told(json!({"scenario": "two.yaml", "set": "x"}));
    assert!(
        status == 400 && body.starts_with("The request is not understood: unknown field `set`"),
        "{body}"
    );
    assert_eq!(
        serving.post("/start", &json!("x".repeat(100_000))).status,
        413
    );
    assert_eq!(serving.command("no-such-run", "stop").status, 404);
}

#[test]
fn a_pace_of_0_is_refused_and_the_run_goes_on() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let serving = Serving::of(&place, "--scenario two.yaml");
    let run = serving.start(&json!({"scenario": "two.yaml", "paused": true}));
    let refused = serving.post("/command", &json!({"run": run, "act": "pace", "pace": 0}));
    assert!(
        refused.status == 422 && refused.body.contains("`pace` of 0"),
        "{refused:?}"
    );
    serving.command(&run, "resume");
    assert_eq!(
        serving.follow(&run).until_phase("recorded")["ended"]["verdict"],
        "converged"
    );
}

#[test]
fn malformed_requests_are_answered_with_an_explanation() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts two.yaml");
    let serving = Serving::of(&place, "");
    for path in ["/report", "/live"] {
        let answer = serving.get(path);
        assert_eq!(answer.status, 400, "{answer:?}");
        assert_eq!(
            answer.body,
            format!("This address must name a run: {path}?run=NAME. The runs are listed at /.\n")
        );
    }
    assert!(
        serving
            .get("/report?run=a&auction=first")
            .body
            .contains("&auction=NUMBER")
    );
    let headers = [
        ("Host", &*serving.host),
        ("Content-Type", "application/json"),
    ];
    let answer = serving.request("POST", "/command", &headers, "{");
    assert!(
        answer.status == 400
            && answer
                .body
                .starts_with("The request is not understood: EOF"),
        "{answer:?}"
    );
    let report = "/report?run=two-groups/seed42-coalition-virtual";
    for path in ["/", "/runs", report, "/live?run=1"] {
        let head = serving.request("HEAD", path, &[("Host", &serving.host)], "");
        let whole = serving.get(path);
        assert_eq!((head.status, whole.status), (200, 200), "{path}");
        assert!(head.body.is_empty() && !whole.body.is_empty(), "{path}");
    }
    let folder = place.path("output/two-groups/seed42-coalition-virtual");
    let page = fs::File::create(folder.join("report.html")).unwrap();
    page.set_len((256 << 20) + 1).unwrap();
    let large = serving.get(report);
    assert_eq!(large.status, 422);
    assert!(
        large.body.contains("report.html") && large.body.contains("the limit is 256 MiB"),
        "{}",
        large.body
    );
}

#[test]
fn errors_on_ports_and_hosts_suggest_what_to_do() {
    let place = Place::with(&[("two.txt", TWO_GROUPS)]);
    let serving = Serving::of(&place, "");
    let port = serving.host.rsplit_once(':').unwrap().1;
    let ended = place.run(&format!("serve --port {port}"));
    assert_eq!((ended.code, &*ended.output), (Some(3), ""));
    assert!(
        ended.error.contains(port) && ended.error.contains("--port 0"),
        "{}",
        ended.error
    );
    let ended = place.run("serve --port 0 --bind no.such.host.invalid");
    assert!(
        ended.code == Some(2) && ended.error.contains("127.0.0.1"),
        "{ended:?}"
    );
    let ended = place.run("serve --port 0 two.txt");
    assert!(
        ended.code == Some(2) && ended.error.contains("not a folder"),
        "{ended:?}"
    );
    let ended = place.run("serve --port 0 absent.yaml");
    assert!(
        ended.code == Some(2) && ended.error.contains("absent.yaml"),
        "{ended:?}"
    );
    let ended = place.run("serve --port 0 --scenario absent");
    assert!(
        ended.code == Some(2) && ended.error.contains("absent"),
        "{ended:?}"
    );
}

#[cfg(unix)]
#[test]
fn ctrl_c_ends_the_server_with_130_and_records_partial_runs() {
    let place = Place::with(&[("long.yaml", LONG)]);
    let mut serving = Serving::of(&place, "--scenario long.yaml");
    let run = serving.start(&json!({"scenario": "long.yaml", "paused": true}));
    let mut followed = serving.follow(&run);
    followed.until_phase("paused");
    serving.process.interrupt();
    assert_eq!(
        followed.until_phase("recorded")["ended"]["partial"],
        true,
        "followers receive the result"
    );
    assert_eq!(serving.process.wait().code(), Some(130));
    let summary =
        fs::read_to_string(place.path("output/long/seed0-coalition-virtual/summary.json")).unwrap();
    assert_eq!(
        serde_json::from_str::<Json>(&summary).unwrap()["partial"],
        true
    );
}

/// The value of the sample with these labels.
fn sample(metrics: &str, name: &str, label: &str) -> f64 {
    let line = metrics
        .lines()
        .find(|line| line.starts_with(&format!("{name}{{")) && line.contains(label));
    let line = line.unwrap_or_else(|| panic!("no {name} with {label} in {metrics}"));
    line.rsplit(' ')
        .next()
        .and_then(|value| value.parse().ok())
        .unwrap_or_else(|| panic!("{line}"))
}

#[test]
fn a_run_of_jobs_is_stepped_and_its_metrics_are_at_the_address_for_prometheus() {
    let place = Place::with(&[(
        "zones.yaml",
        &format!("{ZONES}events: [{{at: 1s, crash: {{zone: a}}}}]\n"),
    )]);
    let serving = Serving::of(&place, "--scenario zones.yaml");
    let run = serving.start(&json!({"scenario": "zones.yaml", "paused": true}));
    let mut followed = serving.follow(&run);
    let first = followed.next();
    let page = serving.get(&format!("/live?run={run}")).body;
    assert!(
        page.contains("\"at\":1000000,\"what\":\"zone a crashes (2 nodes)\""),
        "what events will do is known"
    );
    if first["phase"] != "paused" {
        followed.until_phase("paused");
    }
    for running in 1..5 {
        assert_eq!(serving.command(&run, "step").status, 204);
        followed.until(|message| {
            message["scene"]["running"] == running && message["phase"] == "paused"
        });
    }
    let answer = serving.get("/metrics");
    assert!(
        answer
            .head
            .contains("content-type: application/openmetrics-text; version=1.0.0; charset=utf-8")
    );
    assert!(answer.body.ends_with("\n# EOF\n"));
    assert_eq!(
        sample(&answer.body, "huddle_jobs", "state=\"running\""),
        4.0
    );
    assert_eq!(sample(&answer.body, "huddle_runs", "phase=\"paused\""), 1.0);
    assert_eq!(serving.command(&run, "resume").status, 204);
    followed.until_phase("recorded");
    let metrics = serving.get("/metrics").body;
    assert_eq!(sample(&metrics, "huddle_jobs", "state=\"running\""), 12.0);
    assert_eq!(sample(&metrics, "huddle_nodes", "state=\"down\""), 2.0);
    assert_eq!(
        sample(
            &metrics,
            "huddle_interruptions_total",
            "strategy=\"central\""
        ),
        4.0
    );
    assert_eq!(
        sample(
            &metrics,
            "huddle_node_allocated",
            "node=\"a-0\",resource=\"cpu\""
        ),
        0.0
    );
    assert!(
        (sample(&metrics, "huddle_allocated_ratio", "resource=\"cpu\"") - 12.0 / 18.0).abs() < 1e-9
    );
}

#[test]
fn a_long_run_keeps_its_metrics_although_many_began_after_it_and_they_are_those_of_its_end() {
    let limited = format!(
        "{ZONES}events: [{{at: 1s, crash: {{zone: a}}}}, {{at: 1h, crash: {{zone: b}}}}]\n"
    );
    let place = Place::with(&[
        (
            "zones.yaml",
            &(limited.replace("{seed: 1}", "{until: {time: 15s}}")),
        ),
        ("two.yaml", TWO_GROUPS),
    ]);
    let serving = Serving::of(&place, "--scenario zones.yaml --scenario two.yaml");
    let long = serving
        .start(&json!({"scenario": "zones.yaml", "strategy": "contract_net", "paused": true}));
    let short = || {
        serving
            .follow(&serving.start(&json!({"scenario": "two.yaml"})))
            .until_phase("recorded")
    };
    for _ in 0..24 {
        short();
    }
    assert_eq!(serving.command(&long, "resume").status, 204);
    serving.follow(&long).until_phase("recorded");
    short();
    let metrics = serving.get("/metrics").body;
    assert_eq!(
        sample(&metrics, "huddle_simulated_time_seconds", "contract_net"),
        15.0
    );
    assert_eq!(
        sample(&metrics, "huddle_node_capacity", "node=\"a-0\""),
        0.0
    );
    assert_eq!(sample(&metrics, "huddle_runs", "phase=\"running\""), 0.0);
}

#[test]
fn a_foreign_page_may_link_to_the_server_but_not_load_from_it_and_a_pace_must_be_named() {
    let place = Place::with(&[]);
    let serving = Serving::of(&place, "");
    let status = |purpose| {
        serving
            .request(
                "GET",
                "/",
                &[
                    ("Host", "localhost"),
                    ("Sec-Fetch-Site", "cross-site"),
                    ("Sec-Fetch-Dest", purpose),
                ],
                "",
            )
            .status
    };
    assert_eq!(["document", "image"].map(status), [200, 403]);
    let status = |key: &str| {
        serving
            .post(
                "/command",
                &json!({"run": "none", "act": "pace", key: null}),
            )
            .status
    };
    assert_eq!(["pace", "pase"].map(status), [404, 400]);
}

//! One run in several processes: the same result, and an early end of all if anything goes wrong.
#![cfg(unix)]

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU16, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::place::{Ended, LONG, Place, Running, TWO_GROUPS, files_below, send_signal};

/// All processes end within this time after something went wrong.
const SECONDS: Duration = Duration::from_secs(15);

/// Two groups and a long run, and a file that names this many processes on this machine.
fn place(processes: usize) -> (Place, Vec<String>) {
    let place = Place::with(&[("two-groups.yaml", TWO_GROUPS), ("long.yaml", LONG)]);
    let addresses: Vec<_> = (0..processes)
        .map(|_| format!("127.0.0.1:{}", free_port()))
        .collect();
    fs::write(
        place.path("hosts"),
        format!("# this machine\n{}\n", addresses.join("\n")),
    )
    .unwrap();
    (place, addresses)
}

/// A port below those that systems give out by themselves, so that nobody takes it before huddle
/// does.
fn free_port() -> u16 {
    static NEXT: AtomicU16 = AtomicU16::new(0);
    let first = 10_000 + std::process::id() as u16 % 20_000;
    let mut ports = std::iter::repeat_with(|| first + NEXT.fetch_add(1, Ordering::Relaxed));
    ports
        .find(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok())
        .unwrap()
}

fn start(place: &Place, arguments: &str) -> Running {
    let mut process = place.huddle_process(arguments);
    Running(
        process
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap(),
    )
}

/// Connects to a process that may not listen yet.
fn connect(address: &str) -> TcpStream {
    let begun = Instant::now();
    loop {
        match TcpStream::connect(address) {
            Ok(socket) => return socket,
            Err(error) => assert!(begun.elapsed() < SECONDS, "{error}"),
        }
        thread::sleep(Duration::from_millis(10));
    }
}

/// Waits until a process that logs says that the run begins.
fn wait_for_run(running: &mut Running) {
    let mut error = BufReader::new(running.0.stderr.take().unwrap());
    let mut line = String::new();
    while !line.contains("run begins") {
        line.clear();
        assert!(
            error.read_line(&mut line).unwrap() > 0,
            "huddle ended before the run began"
        );
    }
    running.0.stderr = Some(error.into_inner());
}

/// Checks that a process was refused with this message, and wrote nothing.
fn assert_refused(ended: &Ended, message: &str) {
    assert_eq!(ended.code, Some(3), "{ended:?}");
    assert!(ended.error.contains(message), "{ended:?}");
    assert_eq!(ended.error.matches("error:").count(), 1, "{ended:?}");
    assert_eq!(ended.output, "");
}

/// Checks that no folder of a run is left, nor a part of one.
fn assert_no_folder(place: &Place) {
    let output = place.path("output");
    let left = if output.exists() {
        files_below(&output)
    } else {
        Vec::new()
    };
    assert!(left.iter().all(|file| file.ends_with(".lock")), "{left:?}");
}

#[test]
fn several_processes_find_what_one_finds_and_only_the_first_prints_it() {
    let (place, _) = place(2);
    let summaries = ["", "--processes 3"].map(|option| {
        let ended = place.run(&format!(
            "run --no-charts --format json --seeds 2 {option} two-groups.yaml"
        ));
        assert_eq!((ended.code, ended.error.as_str()), (Some(0), ""));
        let lines = ended.json_lines();
        assert_eq!(lines.len(), 3, "two runs and their summary");
        lines
            .into_iter()
            .map(|mut line| {
                line.as_object_mut().unwrap().remove("measured");
                if let Some(study) = line.get_mut("study") {
                    study.as_object_mut().unwrap().remove("measured");
                }
                line
            })
            .collect::<Vec<Value>>()
    });
    assert_eq!(summaries[0], summaries[1]);
    let other = start(&place, "run --hosts hosts --rank 1 two-groups.yaml");
    let first = place.run("run --no-charts --hosts hosts --rank 0 two-groups.yaml");
    assert!(
        first.output.starts_with("two-groups: converged"),
        "{first:?}"
    );
    let other = other.ended();
    assert_eq!(
        (other.code, other.output.as_str(), other.error.as_str()),
        (Some(0), "", "")
    );
}

#[test]
fn every_process_returns_the_exit_code_of_the_first() {
    let (place, _) = place(2);
    let other = start(
        &place,
        "run --set expect.verdict=oscillating --hosts hosts --rank 1 two-groups.yaml",
    );
    let first =
        place.run("run --set expect.verdict=oscillating --hosts hosts --rank 0 two-groups.yaml");
    let other = other.ended();
    assert_eq!(
        (first.code, other.code),
        (Some(1), Some(1)),
        "{first:?} {other:?}"
    );
}

#[test]
fn all_processes_end_when_one_is_killed() {
    let (place, _) = place(3);
    let arguments =
        |process| format!("run -v --no-charts --hosts hosts --rank {process} long.yaml");
    let mut processes = [0, 1, 2].map(|process| start(&place, &arguments(process)));
    for process in &mut processes {
        wait_for_run(process);
    }
    let [first, mut killed, other] = processes;
    let begun = Instant::now();
    killed.0.kill().unwrap();
    for ended in [first.ended(), other.ended()] {
        assert_eq!(ended.code, Some(3), "{ended:?}");
        assert!(ended.error.contains("error: lost process 1 ("), "{ended:?}");
    }
    assert!(begun.elapsed() < SECONDS, "{:?}", begun.elapsed());
    assert_no_folder(&place);
}

#[test]
#[cfg(target_os = "linux")]
fn a_killed_child_is_named_with_its_signal_and_no_child_outlives_a_killed_parent() {
    let (place, _) = place(0);
    let children = |running: &Running| -> Vec<String> {
        let id = running.0.id();
        let children = fs::read_to_string(format!("/proc/{id}/task/{id}/children")).unwrap();
        children.split_whitespace().map(str::to_owned).collect()
    };
    let mut running = start(&place, "run -v --no-charts --processes 3 long.yaml");
    wait_for_run(&mut running);
    let killed = children(&running);
    send_signal("KILL", &killed[1]);
    let ended = running.ended();
    assert_eq!(ended.code, Some(3), "{ended:?}");
    assert!(
        ended
            .error
            .contains("lost process 2: it has ended early (signal: 9 (SIGKILL))"),
        "{ended:?}"
    );
    assert_no_folder(&place);

    let mut running = start(&place, "run -v --no-charts --processes 3 long.yaml");
    wait_for_run(&mut running);
    let orphans = children(&running);
    running.0.kill().unwrap();
    let begun = Instant::now();
    // A process that has ended, but that nobody has asked for its exit code, has no command line.
    let lives =
        |id: &String| fs::read(format!("/proc/{id}/cmdline")).is_ok_and(|line| !line.is_empty());
    while orphans.iter().any(lives) {
        assert!(begun.elapsed() < SECONDS, "a child goes on");
        thread::sleep(Duration::from_millis(20));
    }
}

/// All files of runs, without what was measured.
fn recorded(output: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    let files = files_below(output)
        .into_iter()
        .filter(|file| !file.ends_with(".lock"));
    let read = |file: PathBuf| {
        let mut bytes = fs::read(output.join(&file)).unwrap();
        if file.ends_with("summary.json") {
            let mut summary: Value = serde_json::from_slice(&bytes).unwrap();
            summary.as_object_mut().unwrap().remove("measured");
            bytes = summary.to_string().into_bytes();
        }
        (file, bytes)
    };
    files.map(read).collect()
}

/// `HUDDLE_KILLS` sets how often.
#[test]
fn a_run_that_is_killed_again_and_again_leaves_the_same_files() {
    let (place, _) = place(0);
    let scenario = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/scenarios/networks/ten-thousand.yaml"
    );
    let run = format!(
        "run {scenario} --set container.generate.nodes=3000 --set \
         expect={{\"verdict\":\"converged\"}} --record events --record-format csv --no-charts"
    );
    assert_eq!(place.run(&format!("{run} -o alone")).error, "");
    let command = format!("{run} -v --processes 3 --checkpoint 10ms");
    let kills = std::env::var("HUDDLE_KILLS").map_or(4, |kills| kills.parse().unwrap());
    for kill in 0..kills {
        let mut running = start(&place, &command);
        wait_for_run(&mut running);
        thread::sleep(Duration::from_millis(50 + 97 * kill % 400));
        running.0.kill().unwrap();
        running.ended();
    }
    let resumed = place.run(&command.replace("-v ", ""));
    assert!(resumed.error.contains("resumed from"), "{resumed:?}");
    let [alone, killed] = ["alone", "output"].map(|output| recorded(&place.path(output)));
    assert!(alone.len() >= 4 && alone == killed, "the files differ");
}

/// The folder of a process that has saved its nodes, among the checkpoints of a run.
fn saved_in(all: &Path) -> Option<PathBuf> {
    let is_state = |file: fs::DirEntry| file.file_name().to_string_lossy().starts_with("state-");
    let mut folders = fs::read_dir(all).ok()?.flatten().map(|entry| entry.path());
    folders.find(|folder| fs::read_dir(folder).is_ok_and(|files| files.flatten().any(is_state)))
}

#[test]
fn a_run_that_saves_checkpoints_cannot_be_started_twice() {
    for division in ["--processes 2", "--hosts hosts --rank 0"] {
        let (place, _) = place(1);
        let mut first = start(&place, &format!("run -v --no-charts {division} long.yaml"));
        wait_for_run(&mut first);
        let second = place.run(&format!("run --no-charts {division} long.yaml"));
        assert!(
            second.code == Some(3) && second.error.contains("another huddle"),
            "{second:?}"
        );
        first.interrupt();
        assert_eq!(first.ended().code, Some(130));
    }
}

#[test]
fn every_process_refuses_a_list_of_hosts_with_a_wrong_line() {
    let (place, addresses) = place(2);
    fs::write(place.path("hosts"), format!("{}\nnode2\n", addresses[0])).unwrap();
    let ended = place.run("run --hosts hosts --rank 0 long.yaml");
    assert!(
        ended.code == Some(2) && ended.error.contains("invalid address `node2`"),
        "{ended:?}"
    );
}

#[test]
fn a_process_without_its_checkpoints_does_not_cost_the_others_theirs() {
    let (place, _) = place(2);
    let command = |process, output| {
        format!(
            "run --no-charts --hosts hosts --rank {process} --checkpoint 1ms -o {output} \
             long.yaml"
        )
    };
    let running = [
        start(&place, &command(0, "first")),
        start(&place, &command(1, "second")),
    ];
    let is_late =
        |file: &PathBuf| file.to_string_lossy().contains("state-") && !file.ends_with("state-1");
    let has_saved =
        || place.path("first").exists() && files_below(&place.path("first")).iter().any(is_late);
    let begun = Instant::now();
    while !has_saved() {
        assert!(begun.elapsed() < 4 * SECONDS, "nothing was saved");
        thread::sleep(Duration::from_millis(5));
    }
    drop(running);
    let other = start(&place, &command(1, "empty"));
    let refused = place.run(&command(0, "first"));
    assert!(
        refused.code == Some(2) && refused.error.contains("process 1 has no checkpoint"),
        "{refused:?}"
    );
    assert!(other.ended().code == Some(2) && has_saved());
}

#[test]
fn each_process_may_have_the_scenario_and_its_files_in_another_folder() {
    let (place, _) = place(2);
    let scenario = "version: 1
name: listed
container: {file: links.json}
request: {nodes: {front: {type: task}}}
mapping: {task: server}
";
    let graph = json!({
        "nodes": [{"id": "A", "type": "server"}, {"id": "B", "type": "server"}],
        "links": [{"source": "A", "target": "B"}],
    });
    for folder in ["here", "there"].map(|name| place.path(name)) {
        fs::create_dir(&folder).unwrap();
        fs::write(folder.join("listed.yaml"), scenario).unwrap();
        fs::write(folder.join("links.json"), graph.to_string()).unwrap();
    }
    let other = start(&place, "run --hosts hosts --rank 1 there/listed.yaml");
    let first = place.run("run --no-charts --hosts hosts --rank 0 here/listed.yaml");
    assert_eq!(
        (first.code, other.ended().code),
        (Some(0), Some(0)),
        "{first:?}"
    );
}

#[test]
fn only_the_build_that_saved_a_run_resumes_it_and_only_from_undamaged_files() {
    let (place, _) = place(0);
    let scenario = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/scenarios/networks/ten-thousand.yaml"
    );
    // One process leaves no children that could change its files while they are copied.
    let command =
        format!("run {scenario} --record summary --no-charts --processes 1 --checkpoint 10ms");
    let mut running = start(&place, &command);
    let begun = Instant::now();
    let all = |output: &str| {
        place
            .path(output)
            .join("ten-thousand/seed1-coalition-virtual.checkpoint")
    };
    while saved_in(&all("output")).is_none() {
        assert!(begun.elapsed() < 4 * SECONDS, "nothing was saved");
        thread::sleep(Duration::from_millis(5));
    }
    running.0.kill().unwrap();
    running.ended();
    let execute = |program: &Path, arguments: &[&str]| {
        let ended = Command::new(program)
            .args(arguments)
            .current_dir(place.path(""))
            .output()
            .unwrap();
        assert!(ended.status.success(), "{ended:?}");
        String::from_utf8(ended.stderr).unwrap()
    };
    execute("cp".as_ref(), &["-R", "output", "killed"]);
    execute("cp".as_ref(), &["-R", "output", "damaged"]);
    let log = saved_in(&all("damaged")).unwrap().join("log");
    let mut bytes = fs::read(&log).unwrap();
    bytes[14] ^= 1;
    fs::write(log, bytes).unwrap();
    let refused = place.run(&format!("{command} -o damaged"));
    assert!(
        refused.code == Some(3) && refused.error.contains("log is missing or damaged"),
        "{refused:?}"
    );
    execute("cp".as_ref(), &[env!("CARGO_BIN_EXE_huddle"), "rebuilt"]);
    let said = execute(&place.path("rebuilt"), &Vec::from_iter(command.split(' ')));
    assert!(
        said.contains("starts over"),
        "another build may have saved its nodes differently"
    );
    assert!(!all("output").exists());
    let resumed = place.run(&format!("{command} -o killed"));
    assert!(resumed.error.contains("resumed from"), "{resumed:?}");
}

#[test]
fn an_interrupted_process_ends_all() {
    let (place, _) = place(2);
    let other = start(&place, "run --hosts hosts --rank 1 long.yaml");
    let mut first = start(
        &place,
        "run -v --no-charts --hosts hosts --rank 0 long.yaml",
    );
    wait_for_run(&mut first);
    let begun = Instant::now();
    other.interrupt();
    assert_eq!(
        (other.ended().code, first.ended().code),
        (Some(130), Some(130))
    );
    assert!(begun.elapsed() < SECONDS, "{:?}", begun.elapsed());
}

#[test]
fn a_process_that_waits_for_others_can_be_interrupted() {
    let (place, addresses) = place(2);
    let first = start(
        &place,
        "run --connect-timeout 5min --hosts hosts --rank 0 two-groups.yaml",
    );
    let _stranger = connect(&addresses[0]);
    first.interrupt();
    assert_eq!(first.ended().code, Some(130));
}

#[test]
fn a_process_that_never_starts_is_named_by_the_others() {
    let (place, addresses) = place(3);
    let other = start(
        &place,
        "run --connect-timeout 2s --hosts hosts --rank 1 two-groups.yaml",
    );
    let first = place.run("run --connect-timeout 2s --hosts hosts --rank 0 two-groups.yaml");
    let message = format!(
        "error: process 2 ({}) did not connect within 2s",
        addresses[2]
    );
    assert_refused(&first, &message);
    assert_refused(&other.ended(), &message);
    let alone = place.run("run --connect-timeout 1s --hosts hosts --rank 2 two-groups.yaml");
    assert_refused(
        &alone,
        &format!("process 0 ({}) cannot be reached within 1s", addresses[0]),
    );
    assert_no_folder(&place);
}

#[test]
fn processes_that_run_something_else_are_refused_on_both_sides() {
    let (place, _) = place(2);
    let cases = [
        (
            "--seed 7 two-groups.yaml",
            "the seed of the scenario two-groups: 42 and 7",
        ),
        (
            "--set network.latency=1ms two-groups.yaml",
            "the content (checksum) of the scenario two-groups",
        ),
        ("long.yaml", "the scenario: two-groups and long"),
        (
            "two-groups.yaml long.yaml",
            "the number of scenarios: 1 and 2",
        ),
        (
            "--record summary two-groups.yaml",
            "--record: none and summary",
        ),
    ];
    for (arguments, difference) in cases {
        let other = start(&place, &format!("run --hosts hosts --rank 1 {arguments}"));
        let first = place.run("run --hosts hosts --rank 0 two-groups.yaml");
        let message = format!("error: processes 0 and 1 differ in {difference}");
        assert_refused(&first, &message);
        assert_refused(&other.ended(), &message);
    }
    assert_no_folder(&place);
}

#[test]
fn another_version_is_refused_and_strangers_are_ignored() {
    let (place, addresses) = place(2);
    let first = start(&place, "run --hosts hosts --rank 0 two-groups.yaml");
    connect(&addresses[0])
        .write_all(b"GET / HTTP/1.1\r\n\r\n")
        .unwrap();
    let greeting = json!({"process": 1, "port": 1, "facts": [["the version of huddle", "99.0.0"]]})
        .to_string();
    let mut other = connect(&addresses[0]);
    other.write_all(b"huddle\x00\x01").unwrap();
    other
        .write_all(&(greeting.len() as u32).to_be_bytes())
        .unwrap();
    other.write_all(greeting.as_bytes()).unwrap();
    let mut answers = Vec::new();
    other.read_to_end(&mut answers).unwrap();
    let message = "processes 0 and 1 differ in the version of huddle: ";
    assert_refused(&first.ended(), message);
    assert!(String::from_utf8_lossy(&answers).contains(message));
}

#[test]
fn a_port_in_use_ends_all_processes() {
    let (place, addresses) = place(2);
    let taken = TcpListener::bind(&addresses[0]).unwrap();
    let other = start(
        &place,
        "run --connect-timeout 2s --hosts hosts --rank 1 two-groups.yaml",
    );
    let first = place.run("run --connect-timeout 2s --hosts hosts --rank 0 two-groups.yaml");
    assert_refused(&first, &format!("cannot listen on {}: ", addresses[0]));
    assert_refused(&other.ended(), "another program uses the port of process 0");
    drop(taken);
    assert_no_folder(&place);
}

#[test]
fn what_cannot_be_divided_is_bad_input() {
    let (place, _) = place(2);
    let cases = [
        (
            "--processes 2 --runtime live",
            "a live run cannot be divided among processes",
        ),
        ("--processes 2 --schedule s.yaml", "cannot be used with"),
        (
            "--processes 2 --hosts hosts --rank 0",
            "cannot be used with",
        ),
        ("--hosts hosts", "--rank <NUMBER>"),
        (
            "--hosts hosts --rank 2",
            "hosts names 2 processes, which are counted from 0",
        ),
        ("--hosts none --rank 0", "cannot read none"),
    ];
    for (arguments, message) in cases {
        let ended = place.run(&format!("run {arguments} two-groups.yaml"));
        assert_eq!(ended.code, Some(2), "{ended:?}");
        assert!(ended.error.contains(message), "{message}: {ended:?}");
    }
}

/// Two hosts on this machine: network namespaces that are joined by a cable.
#[cfg(target_os = "linux")]
struct Hosts([String; 2]);

#[cfg(target_os = "linux")]
impl Hosts {
    fn new() -> Self {
        let hosts = Self([0, 1].map(|host| format!("huddle-{}-{host}", std::process::id())));
        let [first, second] = &hosts.0;
        let commands = [
            format!("netns add {first}"),
            format!("netns add {second}"),
            format!("-n {first} link add eth0 type veth peer name eth0 netns {second}"),
            format!("-n {first} address add 10.77.0.1/24 dev eth0"),
            format!("-n {second} address add 10.77.0.2/24 dev eth0"),
            format!("-n {first} link set eth0 up"),
            format!("-n {second} link set eth0 up"),
        ];
        for command in commands {
            assert!(ip(&command), "`ip {command}` failed");
        }
        hosts
    }

    fn start(&self, place: &Place, process: usize, arguments: &str) -> Running {
        fs::write(place.path("hosts"), "10.77.0.1:7400\n10.77.0.2:7400\n").unwrap();
        let huddle = place.huddle_process(&format!(
            "run --no-charts --hosts hosts --rank {process} {arguments}"
        ));
        let mut command = std::process::Command::new("ip");
        command
            .args(["netns", "exec", &self.0[process]])
            .arg(huddle.get_program())
            .args(huddle.get_args());
        command.current_dir(place.path("")).env_remove("RUST_LOG");
        Running(
            command
                .stdout(Stdio::piped())
                .stderr(Stdio::piped())
                .spawn()
                .unwrap(),
        )
    }
}

#[cfg(target_os = "linux")]
impl Drop for Hosts {
    fn drop(&mut self) {
        for host in &self.0 {
            ip(&format!("netns delete {host}"));
        }
    }
}

/// Runs `ip` of iproute2, and returns whether it did what it was told.
#[cfg(target_os = "linux")]
fn ip(arguments: &str) -> bool {
    let command = std::process::Command::new("ip")
        .args(arguments.split(' '))
        .stderr(Stdio::null())
        .status();
    command.is_ok_and(|status| status.success())
}

#[test]
#[ignore = "needs network namespaces"]
#[cfg(target_os = "linux")]
fn two_machines_find_what_one_finds_and_end_within_seconds_when_their_cable_is_cut() {
    let hosts = Hosts::new();
    let (place, _) = place(0);
    let shipped = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/edge-city.yaml");
    let [found, _] = [0, 1]
        .map(|process| hosts.start(&place, process, &format!("-o apart {shipped}")))
        .map(Running::ended);
    assert_eq!(found.code, Some(0), "{found:?}");
    place.run(&format!("run --no-charts -o alone {shipped}"));
    let [alone, apart] = ["alone", "apart"].map(|output| recorded(&place.path(output)));
    assert!(
        alone.len() >= 4 && alone == apart,
        "two hosts find something else"
    );

    let mut processes = [0, 1].map(|process| hosts.start(&place, process, "-v long.yaml"));
    for process in &mut processes {
        wait_for_run(process);
    }
    let begun = Instant::now();
    assert!(ip(&format!("-n {} link set eth0 down", hosts.0[1])));
    for (ended, other) in processes.map(Running::ended).into_iter().zip([1, 0]) {
        assert_eq!(ended.code, Some(3), "{ended:?}");
        // One of them is told that its network is down, the other only waits.
        let message = format!("error: lost process {other} (10.77.0.{}:7400): ", other + 1);
        assert!(ended.error.contains(&message), "{ended:?}");
    }
    assert!(begun.elapsed() < 2 * SECONDS, "{:?}", begun.elapsed());
    eprintln!("noticed after {:?}", begun.elapsed());
    assert_no_folder(&place);
}

#[test]
fn an_interrupt_between_two_runs_loses_no_process() {
    for _ in 0..3 {
        let (place, _) = place(2);
        let arguments = "run -q --no-charts --seeds 100000 two-groups.yaml --hosts hosts --rank";
        let other = start(&place, &format!("{arguments} 1"));
        let first = start(&place, &format!("{arguments} 0"));
        let begun = Instant::now();
        while fs::read_dir(place.path("output/two-groups")).map_or(0, Iterator::count) < 9
            && begun.elapsed() < SECONDS
        {
            thread::sleep(Duration::from_millis(5));
        }
        other.interrupt();
        assert_eq!(
            (other.ended().code, first.ended().code),
            (Some(130), Some(130))
        );
    }
}

//! The routes of the server. A query names runs and scenarios; they are looked up among those
//! that the server has found.

use std::path::Path;
use std::sync::Arc;

use actix_web::error::JsonPayloadError;
use actix_web::http::StatusCode;
use actix_web::http::header::{
    CONTENT_DISPOSITION, CONTENT_SECURITY_POLICY, ContentType, HeaderValue,
};
use actix_web::rt::spawn;
use actix_web::web::{
    self, Data, Json, JsonConfig, Payload, Query, QueryConfig, ServiceConfig, resource,
};
use actix_web::{HttpRequest, HttpResponse, ResponseError, guard};
use huddle_sim::Registry;
use huddle_sim::diagnostic::Diagnostics;
use huddle_sim::facets::Facets;
use huddle_sim::facets::jobs::results::auctions;
use huddle_sim::plan::RuntimeKind;
use huddle_sim::profile::perf::GZIP;
use huddle_sim::record::{Measured, Recording, Summary};
use huddle_sim::report::page::comparison::{self, CompareError, MAX_RUNS};
use huddle_sim::report::page::study::Links;
use huddle_sim::report::page::{self, Live, Module, Sheet, served};
use huddle_sim::results::{RunWriter, summarise};
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{self, Overrides, source};
use itertools::Itertools;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Deserialize;
use serde_json::json;
use tokio::sync::Semaphore;

use super::guard::FOREIGN_POLICY;
use super::refusal::{Refusal, text};
use super::run_handle::Command;
use super::runs::StartRequest;
use super::{Shared, metrics, rerun, socket, traces};

/// The largest request body, in bytes.
const MAX_BODY_BYTES: usize = 16 << 10;

/// The largest report that is shown, in bytes.
const MAX_REPORT_BYTES: u64 = 256 << 20;

/// What all pages of the server have.
const STYLE: &str = include_str!("page/style.css");
const MODULES: &[Module] = &[
    Module {
        name: "huddle/connection.js",
        source: include_str!("page/connection.js"),
    },
    Module {
        name: "huddle/live.js",
        source: include_str!("page/live.js"),
    },
];

type Response = Result<HttpResponse, Refusal>;

/// A query whose keys may repeat.
type Pairs = Query<Vec<(String, String)>>;

/// The query that names a run; for its report, also the job whose auction is wanted.
#[derive(Debug, Deserialize)]
struct RunQuery {
    run: String,
    auction: Option<u32>,
}

/// The query that names a study, and perhaps the number of one of its runs.
#[derive(Debug, Deserialize)]
struct StudyQuery {
    run: String,
    row: Option<u64>,
}

/// A command and the run that it is for.
#[derive(Debug, Deserialize)]
struct CommandRequest {
    run: String,
    #[serde(flatten)]
    command: Command,
}

/// Adds the routes to the server.
pub fn configure(config: &mut ServiceConfig) {
    let read = || web::route().guard(guard::Any(guard::Get()).or(guard::Head()));
    let not_found = || async {
        text(
            StatusCode::NOT_FOUND,
            "There is no such page. The runs are listed at /.",
        )
    };
    config
        .app_data(
            JsonConfig::default()
                .limit(MAX_BODY_BYTES)
                .error_handler(|error, _| invalid_body(&error).into()),
        )
        .app_data(QueryConfig::default().error_handler(|_, request| invalid_query(request).into()))
        .service(
            resource("/")
                .route(read().to(list))
                .route(web::post().to(receive)),
        )
        .service(resource("/trace").route(read().to(trace)))
        .service(resource("/trace/text").route(read().to(posted)))
        .service(resource("/live").route(read().to(live)))
        .service(resource("/runs").route(read().to(runs)))
        .service(resource("/metrics").route(read().to(openmetrics)))
        .service(resource("/report").route(read().to(report)))
        .service(resource("/study").route(read().to(study)))
        .service(resource("/compare").route(read().to(compare)))
        .service(resource("/socket").get(follow))
        .service(resource("/start").post(start))
        .service(resource("/command").post(command))
        .default_service(web::to(not_found));
}

/// Why the body of a request is not accepted.
fn invalid_body(error: &JsonPayloadError) -> Refusal {
    let reason = match error {
        JsonPayloadError::Deserialize(error) => format!("The request is not understood: {error}."),
        JsonPayloadError::ContentType => "The request must be sent as application/json.".to_owned(),
        JsonPayloadError::Overflow { .. } | JsonPayloadError::OverflowKnownLength { .. } => {
            format!("The request is too long; the limit is {MAX_BODY_BYTES} bytes.")
        }
        _ => "The request is incomplete.".to_owned(),
    };
    Refusal::new(error.status_code(), reason)
}

fn invalid_query(request: &HttpRequest) -> Refusal {
    let more = if request.query_string().contains("auction=") {
        "&auction=NUMBER"
    } else {
        ""
    };
    let reason = format!(
        "This address must name a run: {}?run=NAME{more}. The runs are listed at /.",
        request.path()
    );
    Refusal::new(StatusCode::BAD_REQUEST, reason)
}

/// Runs blocking work, such as reading files, on the thread pool.
async fn blocking<T: Send + 'static>(
    shared: Data<Shared>,
    make: impl FnOnce(&Shared) -> Result<T, Refusal> + Send + 'static,
) -> Result<T, Refusal> {
    web::block(move || make(&shared))
        .await
        .map_err(Refusal::system)?
}

/// Makes a page, one at a time, from untrusted files, and serves it in a sandbox.
async fn sandboxed(
    shared: Data<Shared>,
    make: impl FnOnce(&Shared) -> Result<String, Refusal> + Send + 'static,
) -> Response {
    sandboxed_with(&shared.page_permit, shared.clone(), make).await
}

/// Waits for a permit, and holds it until the work is done, even if the client has gone meanwhile.
async fn with_permit<T: Send + 'static>(
    permits: &Arc<Semaphore>,
    shared: Data<Shared>,
    make: impl FnOnce(&Shared) -> Result<T, Refusal> + Send + 'static,
) -> Result<T, Refusal> {
    let permit = Arc::clone(permits).acquire_owned().await;
    let work = move |shared: &Shared| {
        let _permit = permit;
        make(shared)
    };
    blocking(shared, work).await
}

async fn sandboxed_with(
    permits: &Arc<Semaphore>,
    shared: Data<Shared>,
    make: impl FnOnce(&Shared) -> Result<String, Refusal> + Send + 'static,
) -> Response {
    let mut response = html(with_permit(permits, shared, make).await?);
    response.headers_mut().insert(
        CONTENT_SECURITY_POLICY,
        HeaderValue::from_static(FOREIGN_POLICY),
    );
    Ok(response)
}

fn html(page: String) -> HttpResponse {
    HttpResponse::Ok()
        .content_type(ContentType::html())
        .body(page)
}

/// All values of a query with this key.
fn values(query: Pairs, key: &str) -> Vec<String> {
    query
        .0
        .into_iter()
        .filter(|(name, _)| name == key)
        .map(|(_, value)| value)
        .collect()
}

/// The page of all runs.
async fn list(shared: Data<Shared>) -> Response {
    let data = blocking(shared, |shared| {
        let scenarios = shared.scenarios();
        // Counted before the listing is made: a run that ends meanwhile is at worst fetched twice.
        let ended = *shared.runs.ended.borrow();
        let files = scenarios
            .iter()
            .flatten()
            .map(|file| file.to_string_lossy());
        let strategies = Registry::default()
            .specs()
            .by_name()
            .into_iter()
            .map(|spec| spec.name);
        Ok(json!({
            "ended": ended,
            "listing": shared.run_list.listing(),
            "traces": shared.traces.list(),
            "scenarios": files.collect_vec(),
            "has_scenarios": !shared.scenarios.is_empty(),
            "error": scenarios.as_ref().err().map(ToString::to_string),
            "strategies": strategies.collect_vec(),
        }))
    });
    let body = include_str!("page/list.html");
    Ok(html(served(
        &Sheet {
            title: "Huddle runs",
            body,
            style: STYLE,
            script: include_str!("page/list.js"),
            modules: MODULES,
        },
        &data.await?,
    )))
}

/// The page of a run in progress, which is the page of a recorded run that grows.
async fn live(query: Query<RunQuery>, shared: Data<Shared>) -> Response {
    let Some(run) = shared.runs.find(&query.run) else {
        let sheet = Sheet {
            title: "Huddle",
            body: include_str!("page/unknown.html"),
            style: STYLE,
            script: "",
            modules: &[],
        };
        return Ok(html(served(&sheet, &json!({}))));
    };
    let body = include_str!("page/live.html");
    let script = run.view.script();
    let data = json!({"about": run.about, "isLive": true, "version": 0});
    let live = Live {
        body,
        style: STYLE,
        script,
        modules: MODULES,
        data,
    };
    blocking(shared, move |_| Ok(page::live(&run.begun, &live)))
        .await
        .map(html)
}

async fn runs(shared: Data<Shared>) -> Response {
    Ok(HttpResponse::Ok().json(blocking(shared, |shared| Ok(shared.run_list.listing())).await?))
}

/// Metrics for Prometheus.
async fn openmetrics(shared: Data<Shared>) -> Response {
    let text = blocking(shared, |shared| {
        metrics::text(&shared.runs.all()).map_err(Refusal::system)
    })
    .await?;
    Ok(HttpResponse::Ok()
        .content_type(metrics::CONTENT_TYPE)
        .body(text))
}

/// The report of a run: the one in its folder, or a new one from the recording.
async fn report(query: Query<RunQuery>, shared: Data<Shared>) -> Response {
    let permit = if query.auction.is_some() {
        &shared.rerun_permit
    } else {
        &shared.page_permit
    };
    let make = move |shared: &Shared| {
        let folder = shared
            .run_list
            .find(&query.run, |listed| listed.run.is_some())?;
        let file = folder.join(page::FILE_NAME);
        if query.auction.is_none()
            && file
                .symlink_metadata()
                .is_ok_and(|metadata| metadata.is_file())
        {
            let text = source::read_text_up_to(&file, MAX_REPORT_BYTES);
            return Ok(text.map_err(|diagnostic| Diagnostics::new(vec![diagnostic]))?);
        }
        let mut recording = Facets::default().read(&folder).map_err(Refusal::invalid)?;
        if let Some(job) = query.auction {
            trace_auction(&folder, job, &mut recording)?;
        }
        Ok(page::html(&recording))
    };
    sandboxed_with(permit, shared.clone(), make).await
}

/// Finds the auction of one job by running the scenario again: the same seed gives the same run.
fn trace_auction(folder: &Path, job: u32, recording: &mut Recording) -> Result<(), Refusal> {
    let registry = Registry::default();
    let seed = recording.summary.seed;
    let overrides = Overrides {
        seed: Some(seed),
        is_stored: true,
        ..Overrides::default()
    };
    let plan = scenario::load(
        &folder.join(RunWriter::SCENARIO_FILE_NAME),
        &overrides,
        &registry.specs(),
    )?;
    if plan.workload().is_none() || plan.run.runtime != RuntimeKind::Virtual {
        return Err(Refusal::invalid(
            "Only auctions of jobs in simulated time can be run again.",
        ));
    }
    if recording.summary.partial {
        return Err(Refusal::invalid(
            "This run was interrupted, so it cannot be run again in the same way.",
        ));
    }
    let outcome = registry
        .run(&plan, seed, None, &Control::tracing(job))
        .map_err(Refusal::invalid)?;
    // The new summary is compared as it would be stored.
    let again = json!(summarise(&plan, seed, &outcome, Measured::default())).to_string();
    let again: Summary = serde_json::from_str(&again).map_err(Refusal::system)?;
    if again.jobs != recording.summary.jobs || again.sections != recording.summary.sections {
        return Err(Refusal::invalid(
            "The run went differently this time. Huddle, or a file that the scenario names, has \
             changed since it was recorded.",
        ));
    }
    recording.jobs.auctions = auctions::records(&outcome.run, outcome.jobs());
    if recording.jobs.auctions.is_empty() {
        return Err(Refusal::invalid(format!(
            "No node asked others about job {job}."
        )));
    }
    Ok(())
}

/// The page of a repetition, a comparison or a sweep, or that of one of its runs.
async fn study(query: Query<StudyQuery>, shared: Data<Shared>) -> Response {
    let permit = if query.row.is_some() {
        &shared.rerun_permit
    } else {
        &shared.page_permit
    };
    let make = move |shared: &Shared| {
        let folder = shared
            .run_list
            .find(&query.run, |listed| listed.study.is_some())?;
        match query.row {
            Some(number) => rerun::page(&folder, number),
            None => page::study::html(&folder, Links::Served(&query.run)).map_err(Refusal::invalid),
        }
    };
    sandboxed_with(permit, shared.clone(), make).await
}

/// Several runs side by side.
async fn compare(query: Pairs, shared: Data<Shared>) -> Response {
    let names = values(query, "run");
    let bad_request = |reason| Err(Refusal::new(StatusCode::BAD_REQUEST, reason));
    if !(2..=MAX_RUNS).contains(&names.len()) {
        return bad_request(format!("Choose 2 to {MAX_RUNS} runs, not {}.", names.len()));
    }
    if let Some(twice) = names.iter().duplicates().next() {
        return bad_request(format!("{twice} is chosen twice; choose different runs."));
    }
    let make = move |shared: &Shared| {
        let folders = names
            .iter()
            .map(|name| shared.run_list.find(name, |listed| listed.run.is_some()));
        comparison::html_of_folders(&folders.collect::<Result<Vec<_>, _>>()?, names).map_err(
            |error| match error {
                CompareError::Scenario(diagnostics) => diagnostics.into(),
                other => Refusal::invalid(other),
            },
        )
    };
    sandboxed(shared, make).await
}

/// Keeps a trace, and answers with the address of its page.
async fn receive(request: HttpRequest, body: Payload, shared: Data<Shared>) -> Response {
    let header = |name| {
        request
            .headers()
            .get(name)
            .map(HeaderValue::as_bytes)
            .unwrap_or_default()
    };
    let [name, host] = [traces::NAME_HEADER, "host"]
        .map(|name| String::from_utf8_lossy(header(name)).into_owned());
    let file = shared.traces.receive(body).await?;
    let id = blocking(shared, move |shared| shared.traces.keep(file, &name)).await?;
    let id = utf8_percent_encode(&id, NON_ALPHANUMERIC);
    Ok(text(
        StatusCode::CREATED,
        &format!("http://{host}/trace?trace={id}"),
    ))
}

/// The heat map and the flame graph of a trace, or of two.
async fn trace(query: Pairs, shared: Data<Shared>) -> Response {
    sandboxed(shared, move |shared| {
        shared.traces.page(&values(query, "trace"))
    })
    .await
}

/// A trace as it was posted, to save it.
async fn posted(query: Pairs, shared: Data<Shared>) -> Response {
    let id = values(query, "trace")
        .into_iter()
        .next()
        .unwrap_or_default();
    let trace = with_permit(&shared.page_permit, shared.clone(), move |shared| {
        shared.traces.posted(&id)
    })
    .await?;
    let (kind, name) = if trace.starts_with(&GZIP) {
        (ContentType::octet_stream(), "trace.txt.gz")
    } else {
        (ContentType::plaintext(), "trace.txt")
    };
    let attachment = (
        CONTENT_DISPOSITION,
        format!("attachment; filename=\"{name}\""),
    );
    Ok(HttpResponse::Ok()
        .content_type(kind)
        .insert_header(attachment)
        .body(trace))
}

async fn follow(
    request: HttpRequest,
    body: Payload,
    shared: Data<Shared>,
) -> actix_web::Result<HttpResponse> {
    let (response, session, stream) = actix_ws::handle(&request, body)?;
    match Query::<RunQuery>::from_query(request.query_string())
        .map(|query| shared.runs.find(&query.run))
    {
        Ok(Some(run)) => spawn(socket::follow_run(run, session, stream)),
        Ok(None) => spawn(socket::refuse(session)),
        // The page with the list names no run.
        Err(_) => spawn(socket::follow_all(shared.into_inner(), session, stream)),
    };
    Ok(response)
}

async fn start(request: Json<StartRequest>, shared: Data<Shared>) -> Response {
    let start = move |shared: &Shared| {
        shared
            .runs
            .start(&request, &shared.scenarios().map_err(Refusal::invalid)?)
    };
    Ok(HttpResponse::Ok().json(json!({"run": blocking(shared, start).await?})))
}

async fn command(request: Json<CommandRequest>, shared: Data<Shared>) -> Response {
    let unknown = Refusal::new(StatusCode::NOT_FOUND, "There is no such run in progress.");
    shared
        .runs
        .find(&request.run)
        .ok_or(unknown)?
        .command(&request.command)?;
    Ok(HttpResponse::NoContent().finish())
}

//! `timeline.csv`: samples of a run over time, one row each.
//!
//! Columns: `time_ms`, `agreement`, `views`, `welfare`, `stitched`, `messages`, `bytes`,
//! `in_flight_max`, `valid`, `optimum`; then, per request node, `holder[<name>]` (the holder's
//! name, or empty) and `reassignments[<name>]`. Names are quoted by RFC 4180. A holder whose name
//! is empty reads back as none.

use std::io;
use std::path::Path;

use huddle_problem::model::Instance;
use huddle_problem::outcome::{Sample, TimeSeries};
use huddle_problem::plan::{MILLISECOND, Nanos};
use itertools::Itertools;

use crate::file::{CsvReader, MAX_WHOLE_BYTES, ReadError, if_present, read_file};
use crate::recording::{RequestSeries, TimeSeriesRecord};
use crate::summary::Summary;
use crate::table::Columns;
use crate::views::ViewsRecord;
use crate::{FileError, FormatVersion};
use crate::{PathChangeRecord, RouteChangeRecord, messages, paths, routes, views};

/// Name of the file in the run's folder.
const FILE_NAME: &str = "timeline.csv";

/// The columns before those of request nodes.
const COLUMNS: [&str; 10] = [
    "time_ms",
    "agreement",
    "views",
    "welfare",
    "stitched",
    "messages",
    "bytes",
    "in_flight_max",
    "valid",
    "optimum",
];

/// The welfare of the best stitching of the problem that a run ends with.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Optimum {
    /// In credits.
    pub welfare: f64,
    /// From when on this is the run's problem: the time of the last disruption, in milliseconds.
    pub since_ms: f64,
}

/// Writes the history of a run: `timeline.csv`, `views.csv`, `view_changes.csv`, `messages.csv`
/// and, with routes or paths, `route_changes.csv` or `path_changes.csv`.
///
/// # Errors
/// When a file cannot be written; the error names it.
pub fn write_timeline(
    folder: &Path,
    instance: &Instance,
    time_series: &TimeSeries,
    optimum: Option<Optimum>,
) -> io::Result<()> {
    views::write(folder, instance, &time_series.views)?;
    messages::write(folder, &time_series.messages)?;
    if instance.routes.is_some() {
        routes::write(folder, instance, &time_series.routes)?;
    }
    if instance.request.has_paths() {
        paths::write_changes(folder, &time_series.samples)?;
    }
    let mut columns = Columns::<Sample>::new();
    columns.number("time_ms", |sample| milliseconds(sample.at));
    columns.number("agreement", |sample| sample.agreement);
    columns.integer("views", |sample| sample.views as u64);
    columns.text("welfare", |sample| sample.welfare);
    columns.integer("stitched", stitched);
    columns.integer("messages", |sample| sample.messages);
    columns.integer("bytes", |sample| sample.bytes);
    columns.integer("in_flight_max", |sample| sample.in_flight);
    columns.boolean("valid", |sample| sample.is_valid);
    columns.number("optimum", |sample| {
        let applies = optimum.filter(|optimum| optimum.since_ms <= milliseconds(sample.at));
        applies.map(|optimum| optimum.welfare)
    });
    for request in instance.request.ids() {
        let name = instance.request.name(request);
        let position = request.index();
        columns.text(&format!("holder[{name}]"), move |sample| {
            sample
                .holders
                .get(position)
                .copied()
                .flatten()
                .map_or("", |node| instance.container.name(node))
        });
        columns.integer(&format!("reassignments[{name}]"), move |sample| {
            *sample.reassignments.get(position).unwrap_or(&0)
        });
    }
    columns
        .csv(folder.join(FILE_NAME))?
        .write(&time_series.samples)
}

fn stitched(sample: &Sample) -> u64 {
    sample.holders.iter().flatten().count() as u64
}

pub(crate) fn milliseconds(at: Nanos) -> f64 {
    at as f64 / MILLISECOND as f64
}

/// A cell that holds `true` or `false`.
pub(crate) fn boolean(row: &CsvReader, column: usize) -> Result<bool, FileError> {
    let cell = row.text(column).unwrap_or_default();
    let name = &row.header[column];
    cell.parse().map_err(|_| FileError::NotABoolean {
        column: name.to_owned(),
        cell: cell.to_owned(),
    })
}

/// Checks that a table begins with these columns.
pub(crate) fn check_columns(
    table: &CsvReader,
    columns: &'static [&'static str],
) -> Result<(), FileError> {
    if table
        .header
        .iter()
        .take(columns.len())
        .eq(columns.iter().copied())
    {
        Ok(())
    } else {
        Err(FileError::LeadingColumns(columns))
    }
}

impl TimeSeriesRecord {
    /// The history of a run that is not recorded yet, as reading its files would give it. The
    /// optimum is not known.
    pub fn of(instance: &Instance, time_series: &TimeSeries) -> Self {
        let samples = || time_series.samples.iter();
        let requests = instance.request.ids().map(|request| {
            let name = |node| instance.container.name(node).to_owned();
            RequestSeries {
                name: instance.request.name(request).to_owned(),
                holder: samples()
                    .map(|sample| sample.holders[request.index()].map(name))
                    .collect(),
                reassignments: samples()
                    .map(|sample| sample.reassignments[request.index()])
                    .collect(),
            }
        });
        Self {
            time_ms: samples().map(|sample| milliseconds(sample.at)).collect(),
            agreement: samples().filter_map(|sample| sample.agreement).collect(),
            welfare: samples().map(|sample| sample.welfare.to_f64()).collect(),
            valid: samples().map(|sample| sample.is_valid).collect(),
            optimum: vec![None; samples().len()],
            stitched: samples().map(stitched).collect(),
            messages: samples().map(|sample| sample.messages).collect(),
            requests: requests.collect(),
            views: ViewsRecord::of(instance, &time_series.views),
            routes: time_series
                .routes
                .iter()
                .map(|change| RouteChangeRecord::of(instance, change))
                .collect(),
            paths: PathChangeRecord::between(&time_series.samples),
            histogram: time_series.messages.clone(),
        }
    }

    /// Reads the samples from the folder of the run with this summary; `None` if they were not
    /// recorded.
    ///
    /// # Errors
    /// When the file is damaged or belongs to another run; the error says in which line.
    pub fn read(folder: &Path, summary: &Summary) -> Result<Option<Self>, ReadError> {
        if_present(&folder.join(FILE_NAME), |path| {
            let time_series =
                read_timeline(path, summary.request_nodes_named(), summary.format_version)?;
            let messages = time_series.messages.last().copied().unwrap_or(0);
            summary.check_count(path, "messages", messages, summary.messages)?;
            let routes = if summary.has_routes() {
                routes::read(
                    folder,
                    summary.request_nodes_named(),
                    summary.format_version,
                )?
            } else {
                Vec::new()
            };
            let paths = if summary.has_paths() {
                paths::read_changes(folder, summary.nodes, summary.edges)?
            } else {
                Vec::new()
            };
            Ok(Self {
                routes,
                paths,
                views: ViewsRecord::read(
                    folder,
                    summary.request_nodes_named(),
                    summary.format_version,
                )?,
                histogram: messages::read(folder, summary)?,
                ..time_series
            })
        })
    }
}

/// Reads the samples of a run with this number of request nodes.
fn read_timeline(
    path: &Path,
    requests: usize,
    version: FormatVersion,
) -> Result<TimeSeriesRecord, ReadError> {
    read_file(path, MAX_WHOLE_BYTES, |file| {
        let table = CsvReader::new(file)?;
        let mut time_series = TimeSeriesRecord {
            requests: request_columns(&table, requests, version)?,
            ..Default::default()
        };
        table.for_each_row(|row| {
            time_series.time_ms.push(row.finite(0)?);
            let agreement = row.text(1).map(|_| row.finite(1));
            time_series.agreement.extend(agreement.transpose()?);
            time_series.welfare.push(row.finite(3)?);
            time_series.stitched.push(row.number(4)?);
            time_series.messages.push(row.number(5)?);
            time_series.valid.push(boolean(row, 8)?);
            let optimum = row.text(9).map(|_| row.finite(9));
            time_series.optimum.push(optimum.transpose()?);
            for (request, column) in time_series
                .requests
                .iter_mut()
                .zip((COLUMNS.len()..).step_by(2))
            {
                request
                    .holder
                    .push(row.name(column, version).map(String::from));
                request.reassignments.push(row.number(column + 1)?);
            }
            Ok(())
        })?;
        Ok(time_series)
    })
}

/// Checks the header, and finds the request nodes in it.
fn request_columns(
    table: &CsvReader,
    requests: usize,
    version: FormatVersion,
) -> Result<Vec<RequestSeries>, FileError> {
    check_columns(table, &COLUMNS)?;
    let found = table.header.len() - COLUMNS.len();
    let wanted = requests.saturating_mul(2);
    if found != wanted {
        return Err(FileError::RequestColumnCount { found, wanted });
    }
    let all_series =
        table
            .columns(version)
            .skip(COLUMNS.len())
            .tuples()
            .map(|(holder, reassignments)| {
                let name = holder.strip_circumfix("holder[", ']')?.to_owned();
                (reassignments == format!("reassignments[{name}]")).then(|| RequestSeries {
                    name,
                    ..RequestSeries::default()
                })
            });
    let all_series: Option<Vec<RequestSeries>> = all_series.collect();
    all_series.ok_or(FileError::RequestColumnNames)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use huddle_problem::model::{ContainerId, Credits};
    use huddle_samples as samples;

    fn round_trip(instance: &Instance, time_series: &TimeSeries) -> TimeSeriesRecord {
        let folder = tempfile::tempdir().unwrap();
        write_timeline(folder.path(), instance, time_series, None).unwrap();
        read_timeline(
            &folder.path().join(FILE_NAME),
            instance.request.len(),
            FormatVersion::CURRENT,
        )
        .unwrap()
    }

    fn sample(at: u64, holders: Vec<Option<ContainerId>>) -> Sample {
        let reassignments = holders.iter().map(|_| at).collect();
        Sample {
            paths: Default::default(),
            at,
            agreement: Some(0.1 + 0.2),
            views: 3,
            welfare: Credits::from_micros(-1_500_000),
            is_valid: true,
            messages: u64::MAX,
            bytes: 5,
            in_flight: 6,
            holders,
            reassignments,
        }
    }

    #[test]
    fn the_table_of_a_small_time_series_is_as_documented() {
        let folder = tempfile::tempdir().unwrap();
        write_timeline(
            folder.path(),
            &samples::instance(),
            &samples::outcome().request().time_series,
            Some(Optimum {
                welfare: 2.5,
                since_ms: 1.0,
            }),
        )
        .unwrap();
        let tables = [FILE_NAME, "views.csv", "view_changes.csv", "messages.csv"]
            .map(|name| std::fs::read_to_string(folder.path().join(name)).unwrap());
        insta::assert_snapshot!(tables.join("\n"));
    }

    #[test]
    fn the_history_of_a_run_in_progress_equals_what_its_files_would_hold() {
        let folder = tempfile::tempdir().unwrap();
        let instance = samples::instance();
        let outcome = samples::outcome();
        let time_series = &outcome.request().time_series;
        write_timeline(folder.path(), &instance, time_series, None).unwrap();
        let mut summary = Summary::default();
        summary.request_mut().request_nodes = instance.request.len();
        assert_eq!(
            TimeSeriesRecord::read(folder.path(), &summary).unwrap(),
            Some(TimeSeriesRecord::of(&instance, time_series))
        );
    }

    #[test]
    fn a_time_series_without_samples_reads_back_empty_with_its_request_nodes() {
        let time_series = round_trip(&samples::instance(), &TimeSeries::default());
        assert_eq!(time_series.time_ms, [0.0; 0]);
        assert_eq!(time_series.requests[1].name, "y");
    }

    #[test]
    fn damage_is_reported_with_its_line() {
        let folder = tempfile::tempdir().unwrap();
        let header = "time_ms,agreement,views,welfare,stitched,messages,bytes,in_flight_max,valid,\
                      optimum,holder[x],reassignments[x]\n";
        let cases = [
            ("", "its last line is cut off"),
            ("a,b\n", "its first columns are not time_ms"),
            (
                &format!("{header}0,1,1,1,1,1,1,1,true,,A,"),
                "its last line is cut off",
            ),
            (
                &format!("{header}0,1,1,1,1,1,1,1,true,,A,one\n"),
                "line 2: column `reassignments[x]` holds `one`, not a number",
            ),
            (
                &format!("{header}0,NaN,1,1,1,1,1,1,true,,A,1\n"),
                "line 2: column `agreement` holds `NaN`, not a number",
            ),
            (&format!("{header}0,1,1\n"), "found record with 3 fields"),
            (
                &header.replace("reassignments[x]", "reassignments[y]"),
                "not pairs of `holder[..]` and `reassignments[..]`",
            ),
            (
                &header.replace(",reassignments[x]", ""),
                "it has 1 columns of request nodes, not 2",
            ),
        ];
        for (text, reason) in cases {
            std::fs::write(folder.path().join(FILE_NAME), text).unwrap();
            let error = read_timeline(&folder.path().join(FILE_NAME), 1, FormatVersion::CURRENT)
                .unwrap_err()
                .to_string();
            assert!(
                error.contains(reason) && error.contains("timeline.csv"),
                "{error}"
            );
        }
    }

    proptest! {
        #[test]
        fn every_name_and_number_reads_back_as_it_was(
            names in prop::collection::vec(samples::hostile_name(), 4),
            samples in prop::collection::vec((0_u64..1 << 50, any::<bool>(), any::<bool>()), 0..4),
        ) {
            let instance = samples::named_instance(&names[..2], &names[2..]);
            let holder = |there: bool, node| there.then_some(ContainerId(node));
            let samples: Vec<Sample> = samples
                .into_iter()
                .map(|(at, x, y)| sample(at, vec![holder(x, 0), holder(y, 1)]))
                .collect();
            let time_series = round_trip(
                &instance,
                &TimeSeries {
                    samples: samples.clone(),
                    ..TimeSeries::default()
                },
            );
            prop_assert_eq!(time_series.time_ms.len(), samples.len());
            for (request, name) in time_series.requests.iter().zip(&names[2..]) {
                prop_assert_eq!(&request.name, name);
            }
            for (row, sample) in samples.iter().enumerate() {
                prop_assert_eq!((time_series.time_ms[row] * 1e6).round() as u64, sample.at);
                prop_assert_eq!(Some(time_series.agreement[row]), sample.agreement);
                prop_assert_eq!(time_series.welfare[row], sample.welfare.to_f64());
                prop_assert_eq!(time_series.messages[row], sample.messages);
                for (position, request) in time_series.requests.iter().enumerate() {
                    let holder = sample.holders[position].map(|node| names[node.index()].clone());
                    prop_assert_eq!(&request.holder[row], &holder);
                    prop_assert_eq!(request.reassignments[row], sample.at);
                }
            }
        }
    }
}

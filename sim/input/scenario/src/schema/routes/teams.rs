//! What only the tasks of a mission can have: a team, and a duration that depends on the robot.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use huddle_problem::model::route::{PlaceAttributes, Team};
use huddle_problem::model::{Expression, Instance, Request, RequestId, RequestNode, Variable};
use huddle_problem::parameter::WorkKinds;
use huddle_problem::wording::counted;

use super::{MAX_PAIRS, refuse_attribute, refuse_task};
use crate::schema::prelude::*;
use crate::schema::types::skills;

const DURATION: &str = "duration";

/// The longest duration: 100 years.
const MAX_SECONDS: f64 = 100.0 * 365.25 * 86_400.0;

/// Whether any task needs several robots.
pub fn are_needed(request: &Request) -> bool {
    let mut teams = request.nodes.iter().flat_map(Team::read);
    teams.any(|team| team.is_needed())
}

/// Checks the teams of tasks whose times are in seconds, and reads the formulas for their durations.
/// `source` is the document, if the request is as it is written there.
pub(super) fn read(at: &Cursor, source: Option<&Cursor>, request: &mut Request) -> Option<()> {
    if at.container()?.len() * request.len() > MAX_PAIRS {
        // That is refused later.
        return Some(());
    }
    let section = source.and_then(|document| document.get("request"));
    let mut formulas = HashMap::new();
    for task in request.ids() {
        check_team(at, source, &request.nodes[task.index()])?;
        if let Err(problem) = read_duration(at, request, task, &mut formulas) {
            let name = request.name(task);
            let message = format!("the `duration` of {} {problem}", quoted(name));
            // Many tasks often have the same mistake.
            refuse_attribute(at, section, name, DURATION, &message, None);
            return None;
        }
    }
    Some(())
}

fn is_mission(at: &Cursor) -> bool {
    at.kind.name() == WorkKinds::World
}

fn check_team(at: &Cursor, source: Option<&Cursor>, task: &RequestNode) -> Option<()> {
    if at.context.is_stored {
        // It may be from a time at which `robots` was an ordinary attribute.
        return Some(());
    }
    let team = Team::read(task)
        .map_err(|error| refuse_task(at, source, task, &error))
        .ok()?;
    let destination = PlaceAttributes::DESTINATION;
    let mut of_delivery = [
        destination.axes[0],
        destination.degrees[0],
        destination.name,
    ]
    .into_iter();
    if team.is_needed()
        && let Some(attribute) = of_delivery.find(|name| task.attribute(name).is_some())
    {
        let name = quoted(&task.name);
        let message = format!("{name} asks for a team, but one robot alone carries a delivery");
        let section = source.and_then(|document| document.get("request"));
        refuse_attribute(at, section, &task.name, attribute, &message, None);
        return None;
    }
    if is_mission(at) || team == Team::default() {
        return Some(());
    }
    let message = format!(
        "{} asks for a team, but planned routes give each task to any one robot; add `mission: {{}}`, \
         or rename `robots` if it means something else",
        quoted(&task.name)
    );
    let section = source.and_then(|document| document.get("request"));
    refuse_attribute(
        at,
        section,
        &task.name,
        &attribute_of(&team, 0),
        &message,
        None,
    );
    None
}

/// The attribute that counts the robots of a role.
fn attribute_of(team: &Team, role: usize) -> String {
    match &team.roles[role].kind {
        Some(kind) => format!("{}.{kind}", Team::ATTRIBUTE),
        None => Team::ATTRIBUTE.to_owned(),
    }
}

/// If the duration of a task is a formula, keeps that, and replaces the attribute by its longest value.
/// An error completes a sentence about the duration.
fn read_duration(
    at: &Cursor,
    request: &mut Request,
    id: RequestId,
    formulas: &mut HashMap<String, Arc<Expression>>,
) -> Result<(), String> {
    let written = request.nodes[id.index()].attribute(DURATION);
    let (Some(text), Some(container)) = (written.and_then(Value::as_text), at.container()) else {
        return Ok(());
    };
    let formula = match formulas.get(text) {
        Some(formula) => Arc::clone(formula),
        None => match parse(at, container, text)? {
            Some(formula) => Arc::clone(formulas.entry(text.to_owned()).or_insert(formula.into())),
            None => return Ok(()),
        },
    };
    let task = &mut request.nodes[id.index()];
    for name in formula.attributes() {
        if let Variable::Request(own) = Variable::of(name)
            && task.attribute(own).is_none()
        {
            let known = task.attributes.keys().map(String::as_str);
            return Err(format!(
                "reads {}, which this task lacks{}",
                quoted(name),
                hint(at, own, known)
            ));
        }
    }
    task.duration = Some(formula);
    task.attributes.remove(DURATION);

    let mut longest: f64 = 0.0;
    let hosts = container.nodes().map(|node| container.host(node));
    for host in hosts.filter(|host| request.fits(*host, id)) {
        let seconds = request.nodes[id.index()].seconds_on(host.attributes);
        let seconds = seconds.unwrap_or(0.0);
        if !(0.0..=MAX_SECONDS).contains(&seconds) {
            let robot = quoted(container.name(host.id));
            return Err(format!(
                "is {seconds} s for {robot}, but must be from 0 to 100 years"
            ));
        }
        longest = longest.max(seconds);
    }
    let attributes = &mut request.nodes[id.index()].attributes;
    attributes.insert(DURATION.to_owned(), Value::Float(longest));
    Ok(())
}

/// A text as the formula for a duration; `None` if it is rather a misspelt time.
fn parse(at: &Cursor, container: &Container, text: &str) -> Result<Option<Expression>, String> {
    let formula = match Expression::parse(text) {
        Ok(formula) => formula,
        Err(error) if text.contains(['*', '(']) => return Err(format!("is no formula: {error}")),
        Err(_) => return Ok(None),
    };
    match formula.attributes() {
        [] => return Ok(None),
        // Any word is a formula.
        [word] if word == text && !word.starts_with("request.") && at.lacks(word) => {
            return Ok(None);
        }
        _ => {}
    }
    if !is_mission(at) {
        let why = "is a formula, but on planned routes it is the same for all robots";
        return Err(format!("{why}; add `mission: {{}}`"));
    }
    let unreadable = |name: &str| {
        format!(
            "cannot read {}, but only attributes of the robot and `request.NAME`",
            quoted(name)
        )
    };
    if formula.uses_base() {
        return Err(unreadable("base"));
    }
    for name in formula.attributes() {
        match Variable::of(name) {
            Variable::Demand(_) => return Err(unreadable(name)),
            Variable::Request(DURATION) => return Err("cannot read itself".to_owned()),
            Variable::Request(_) => {}
            Variable::Host(name) if at.lacks(name) => {
                let hint = hint(at, name, container.attributes());
                return Err(format!("reads {}, which no robot has{hint}", quoted(name)));
            }
            Variable::Host(name) => at.check_input(name),
        }
    }
    Ok(Some(formula))
}

/// The end of a message about a name that is not among the known ones.
fn hint<'n>(at: &Cursor, name: &str, known: impl Iterator<Item = &'n str> + Clone) -> String {
    let hint = at.context.hint(name, known);
    hint.map_or(String::new(), |hint| format!("; {hint}"))
}

/// The first role of a team whose type is a skill in one of some `listings`, with that listing.
fn role_among_skills<'l>(team: &Team, listings: &[&'l str]) -> Option<(usize, &'l str)> {
    team.roles.iter().enumerate().find_map(|(position, role)| {
        let kind = role.kind.as_deref()?;
        let listing = listings
            .iter()
            .find(|it| skills(it).any(|skill| skill == kind))?;
        Some((position, *listing))
    })
}

/// Refuses the first team for which too few robots can do its task. `at` is the scenario.
pub fn check_fleet(at: &Cursor, instance: &Instance) {
    let container = &instance.container;
    let types = container
        .nodes()
        .filter_map(|node| container.kind(node)?.as_text());
    let listings = types
        .filter(|it| skills(it).next().is_some())
        .unique()
        .collect_vec();
    for (id, task) in instance.request.ids().zip(&instance.request.nodes) {
        let Some(team) = Team::read(task).ok().filter(|it| *it != Team::default()) else {
            continue;
        };
        if let Some((role, listing)) = role_among_skills(&team, &listings) {
            let message = format!(
                "{} needs a team by types, but the type {} lists skills, which teams do not \
                 count; give each robot one type, or ask for a number of any `robots`",
                quoted(&task.name),
                quoted(listing)
            );
            let section = at.get("request");
            let place = section.as_ref().map_or(*at, Cursor::on_key);
            let attribute = attribute_of(&team, role);
            return refuse_attribute(&place, section, &task.name, &attribute, &message, None);
        }
        let mut able = vec![0; team.roles.len()];
        for host in container.nodes().map(|node| container.host(node)) {
            if let Some(role) = team.role_of(host.attributes)
                && instance.robot(host).is_some()
                && instance.base_credits(host.id, id).is_ok()
                && task.seconds_on(host.attributes).is_some()
            {
                able[role] += 1;
            }
        }
        let is_short = |role: &usize| able[*role] < team.roles[*role].robots;
        let Some(short) = (0..able.len()).find(is_short) else {
            continue;
        };
        let role = &team.roles[short];
        let of_type = role
            .kind
            .as_ref()
            .map(|it| format!(" of the type {}", quoted(it)));
        let found = match able[short] {
            0 => "none".to_owned(),
            few => format!("only {few}"),
        };
        let hosts = container.nodes().map(|node| container.host(node));
        let types = hosts.filter_map(|host| Some(host.attributes.kind()?.to_string()));
        let types: BTreeSet<String> = types.collect();
        let cause = match role.kind.as_deref().filter(|it| !types.contains(*it)) {
            Some(kind) => {
                let known = types.iter().map(String::as_str);
                format!("no robot has this type{}", hint(at, kind, known))
            }
            None => format!(
                "{found} can do it, by `mapping`, `only`, conditions, capacity, resources and formulas"
            ),
        };
        let message = format!(
            "{} needs {}{}, but {cause}",
            quoted(&task.name),
            counted(role.robots as u64, "robot"),
            of_type.unwrap_or_default()
        );
        let section = at.get("request");
        let place = section.as_ref().map_or(*at, Cursor::on_key);
        let attribute = attribute_of(&team, short);
        return refuse_attribute(&place, section, &task.name, &attribute, &message, None);
    }
}

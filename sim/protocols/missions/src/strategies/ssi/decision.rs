//! What a robot makes of the sheets that it has: which awards it keeps, and what it publishes.

use huddle_model::order::OrderSlice;
use huddle_model::route::Robot;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, RequestId};
use itertools::Itertools;

use super::agenda::Agenda;
use super::leeway::{LazyLeeway, Leeway};
use super::sheet::{self, Answer, Award, Sheet};
use super::{Ssi, State, takeover};
use crate::Onboard;
use crate::strategies::auction::{Bid, Offer, Rule};
use crate::strategies::board::{Board, Intent};
use crate::strategies::planning::next_visit;

/// Of its bids on tasks for one robot, only the highest can win a round. A robot publishes this many,
/// and bids again when they are all gone.
const SINGLE_BIDS: usize = 3;

/// What holds throughout one decision.
pub(super) struct Decision<'a> {
    pub robot: &'a Onboard,
    /// The robot after its work.
    pub free: Robot,
    pub rule: Rule,
    /// After this time, an idle robot renews its bids.
    pub renewal: Nanos,
    /// By this time, a team may be late.
    pub slack: Nanos,
}

/// A robot's agenda, and what it makes of the sheets of others.
pub(super) struct View {
    pub agenda: Agenda,
    /// Whether it has taken up, refused or lost an award.
    pub is_revised: bool,
    /// The open tasks without an award, in ascending order.
    pub unawarded: Vec<RequestId>,
    /// The others that have not answered an award.
    pub pending: Vec<ContainerId>,
    /// The tasks of these awards.
    pub unconfirmed: Vec<RequestId>,
    pub next_lapse: Option<Nanos>,
    /// If it is idle, the task of another robot that it would do better.
    pub takeover: Option<Offer>,
}

impl Decision<'_> {
    pub fn view(&self, state: &State, board: &Board) -> View {
        let robot = self.robot;
        let id = robot.id();
        // News of a task that is done out of range must first be carried here.
        let patience = self.slack.saturating_add(self.rule.scale.crossing);
        let mut standing = sheet::standing(robot, board, patience, |it| state.watch.is_silent(it));

        let held = state.awards.iter().filter(|it| robot.is_open(it.task));
        let stands = |own: &&Award| match standing[own.task.index()] {
            // It only tells of work that began at a rendezvous, and must end if that is interrupted.
            _ if !own.is_shared() && robot.briefing.needs_team(own.task) => false,
            Some(best) => best == *own,
            // Its own time may have run out, but only a team depends on that.
            None => !own.is_shared(),
        };
        let mut awards = held.clone().filter(stands).cloned().collect_vec();
        let first_lost = held.clone().position(|it| it.is_shared() && !stands(&it));
        if let Some(position) = first_lost {
            self.release(&mut awards, position);
        }
        if let Some(work) = robot.status.work(robot.now()) {
            // Nothing takes a robot off its work, and the others should know of it.
            let own = Award::alone(id, work.task, work.starts, work.ends() - work.starts);
            awards.retain(|it| it.task != work.task || it.is_shared());
            awards.push(own);
        }

        let mut pending = Vec::new();
        let mut unconfirmed = Vec::new();
        let mut offered = Vec::new();
        for award in standing.iter().flatten().filter(|it| it.is_shared()) {
            let members = award.members.iter();
            for member in members.filter(|it| award.answer(**it, board) == Answer::Pending) {
                if member.robot == id {
                    offered.push(*award);
                } else {
                    pending.push(member.robot);
                    unconfirmed.push(award.task);
                }
            }
        }
        let mut agenda = Agenda::new(robot, self.free, awards, self.slack);
        // Its bids were each for the next award, so it can accept only one.
        if let Some(&award) = offered.iter().min_by_key(|it| it.starts) {
            self.add(&mut agenda, award.clone(), board);
        }

        let terms = |award: &Award| (award.task, award.is_shared());
        let is_same = held.map(terms).eq(agenda.awards.iter().map(terms));
        for award in &mut standing {
            award.take_if(|award| {
                award.member(id).is_some() && !agenda.tasks().contains(&award.task)
            });
        }
        let is_unawarded =
            |task: &RequestId| standing[task.index()].is_none() && !agenda.tasks().contains(task);
        let first_end = standing.iter().flatten().map(|award| award.ends()).min();
        let singles = standing.iter().flatten().copied();
        let singles = singles.filter(|it| !robot.briefing.needs_team(it.task));
        View {
            takeover: agenda
                .is_idle()
                .then(|| takeover::best(self, board, singles))
                .flatten(),
            is_revised: !is_same || !offered.is_empty(),
            unawarded: robot.open_tasks().filter(is_unawarded).collect(),
            pending,
            unconfirmed,
            next_lapse: first_end.map(|ends| ends.saturating_add(patience)),
            agenda,
        }
    }

    /// Gives up the awards from a position on, where a lost team has left a gap. Their tasks are bid on
    /// again, and their other members do the same. An award stays if any of these cannot be told, and
    /// so do all before it.
    fn release(&self, awards: &mut Vec<Award>, position: usize) {
        let can_release = |award: &mut Award| award.is_within_earshot(self.robot);
        while awards.len() > position && awards.pop_if(can_release).is_some() {}
    }

    /// Whether a sheet has bids for all these tasks that are no older than some renewals.
    pub fn is_current(&self, sheet: &Sheet, tasks: &[RequestId], renewals: u64) -> bool {
        let age = self.robot.now().saturating_sub(sheet.free_at);
        let is_single_and_left = |bid: &Bid| {
            !self.robot.briefing.needs_team(bid.task) && tasks.binary_search(&bid.task).is_ok()
        };
        age <= self.renewal.saturating_mul(renewals)
            && (!sheet.is_abridged || sheet.bids.iter().any(is_single_and_left))
            && tasks.iter().all(|it| sheet.considered.contains(it.index()))
    }

    /// Teams can fail again and again, if their members hardly hear each other. That must not keep the
    /// robot from the rendezvous, which needs no radio.
    fn must_abstain(&self, state: &State) -> bool {
        state
            .failures
            .have_lasted(self.robot, self.rule.scale.slot())
    }

    pub fn must_publish(&self, state: &State, board: &Board, view: &View) -> bool {
        // Others may have revoked its plan.
        let Some(sheet) = board.own().and_then(|own| own.sheet.as_ref()) else {
            return true;
        };
        let awards = &view.agenda.awards;
        let published = sheet.awards.iter().filter(|it| self.robot.is_open(it.task));
        let mut pairs = published.zip(awards);
        let has_drifted = pairs.any(|(old, new)| old.ends().abs_diff(new.ends()) > self.renewal);
        // A task that is done frees capacity for new bids.
        let has_same_bids = self.is_current(sheet, &view.unawarded, 1)
            && sheet.awards.len() == awards.len()
            && state.abstains == self.must_abstain(state);
        view.is_revised || has_drifted || !view.unawarded.is_empty() && !has_same_bids
    }

    /// What it can offer for a task for one robot if it goes straight there after its work.
    pub fn offer_at_once(&self, task: RequestId) -> Option<Offer> {
        if self.robot.briefing.needs_team(task) {
            return None;
        }
        let visit = next_visit(self.robot, task)?;
        Offer::at_the_end(
            self.rule.objective,
            self.robot.travel(),
            &self.free,
            &[],
            visit.task,
        )
    }

    /// The score of an offer, unless a bidder replaces it.
    pub fn built_in_score(&self, offer: &Offer) -> f64 {
        let team = &self.robot.briefing.teams[offer.visit.task.request.index()];
        self.rule
            .score(self.robot.travel(), &self.free, offer, team.size())
    }

    /// The score that a bidder gives to a task in an agenda, if it is not the built-in one.
    fn custom_score(&self, agenda: &Agenda, task: RequestId, board: &Board) -> Option<f64> {
        let offer = agenda.offer(self.robot, task, &self.leeway(agenda, board))?;
        Some(Ssi::score(self, &offer)).filter(|score| *score != self.built_in_score(&offer))
    }

    /// The offer on which it would bid most; of equal ones, the first.
    pub fn favourite(&self, offers: impl Iterator<Item = Offer>) -> Option<Offer> {
        let scored = offers.map(|offer| (Ssi::score(self, &offer), offer));
        let (_, best) = scored.min_by(|(one, _), (other, _)| other.total_cmp(one))?;
        Some(best)
    }

    fn leeway<'a>(&'a self, agenda: &'a Agenda, board: &'a Board) -> LazyLeeway<'a> {
        LazyLeeway::new(Box::new(|| {
            Leeway::new(self.robot, &agenda.awards, board, self.renewal)
        }))
    }

    /// Adds an award to an agenda, if it fits.
    fn add(&self, agenda: &mut Agenda, award: Award, board: &Board) {
        let awards = agenda.with(self.robot, award, &self.leeway(agenda, board));
        if let Some(awards) = awards {
            *agenda = Agenda::new(self.robot, self.free, awards, self.slack);
        }
    }

    /// Takes up an award that the robot has won.
    pub fn take_up(&self, view: &mut View, mut award: Award, board: &Board) {
        let task = award.task;
        if !award.is_shared() {
            award.score = self.custom_score(&view.agenda, task, board);
        }
        self.add(&mut view.agenda, award, board);
        view.is_revised = true;
        if view.agenda.tasks().contains(&task) {
            view.unawarded.retain(|other| *other != task);
        }
    }

    pub fn publish(&self, state: &mut State, board: &mut Board, view: &View) {
        let robot = self.robot;
        let agenda = &view.agenda;
        let is_lost = |award: &Award| {
            award.is_shared() && robot.is_open(award.task) && !agenda.awards.contains(award)
        };
        if state.awards.iter().any(is_lost) {
            state.failures.note(robot, board.grace());
        }
        state.awards.clone_from(&agenda.awards);
        state.abstains = self.must_abstain(state);

        let leeway = self.leeway(agenda, board);
        let bid = |task: &RequestId| {
            if state.abstains && robot.briefing.needs_team(*task) {
                return None;
            }
            let offer = agenda.offer(robot, *task, &leeway)?;
            let role = robot.briefing.role(robot.id(), *task)?;
            let score = Ssi::score(self, &offer);
            Some(Bid::new(
                robot.travel(),
                robot.id(),
                &self.free,
                role,
                &offer,
                score,
            ))
        };
        let all = view.unawarded.iter().filter_map(bid);
        let (mut bids, mut singles): (Vec<_>, Vec<_>) =
            all.partition(|bid| robot.briefing.needs_team(bid.task));
        drop(leeway);
        singles.order_by(|one, other| other.score.total_cmp(&one.score));
        bids.extend(singles.iter().take(SINGLE_BIDS));
        bids.order_by_key(|bid| bid.task);
        let sheet = Sheet {
            awards: agenda.awards.clone(),
            considered: view.unawarded.iter().map(|task| task.index()).collect(),
            bids,
            is_abridged: singles.len() > SINGLE_BIDS,
            place: robot.status.leg.turning_point(robot.now()).place,
            free_at: agenda.free_at(),
        };
        let stamp = board.next_stamp(robot);
        let unrevised = board.own().filter(|_| !view.is_revised);
        board.publish(Intent {
            stamp,
            revision: unrevised.map_or(stamp, |own| own.revision),
            claims: Vec::new(),
            outset: None,
            sheet: Some(sheet),
        });
    }
}

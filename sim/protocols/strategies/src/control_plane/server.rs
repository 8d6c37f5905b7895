//! The servers of a control plane: they keep the list of all jobs, and the one that leads chooses
//! nodes.
//!
//! With several servers, a change counts once a quorum of them knows it, as in etcd; until then the
//! leader tells no node. A leader that hears from too few others steps down. Who has not heard from
//! a leader for some time asks for votes, and gets them only from servers that know no more than it
//! does (after Raft: Ongaro and Ousterhout, "In search of an understandable consensus algorithm",
//! 2014).
//!
//! A server that restarts without memory has lost its disk. If it was the only one, all jobs are
//! forgotten. Otherwise it may have been one of the few that knew a change. So until a leader has
//! told it all jobs again, its vote counts only if all servers agree.

mod patience;
mod placing;
mod queue;

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::event::MessageKind;
use huddle_model::job::{Deal, Queue};
use huddle_model::order::OrderSlice;
use huddle_model::time::{Nanos, SECOND};
use huddle_model::{Attributes, ContainerId, FreeCapacity, HeldUnits};
use serde::{Deserialize, Serialize};

use super::tracked::Tracked;
use super::{
    Alarm, Assignment, BEACONS, Content, ControlPlane, JobStatus, Message, Orders,
    RETRANSMIT_AFTER, Report, Step, attribute_bytes,
};
use crate::contract_net::Route;
use crate::job::{JobId, JobSpec};
use crate::protocol::Effects;
use crate::wire::AMOUNT;
use patience::Impatient;
use placing::Cache;
use queue::LastChance;

/// The leader looks this often for nodes that are silent (`node-monitor-period` of Kubernetes).
pub const MONITOR: Nanos = 5 * SECOND;

/// Servers monitor each other this often (`leader-elect-retry-period`). A leader speaks at least
/// twice before others would replace it.
const WATCH: Nanos = 2 * SECOND;

/// A leader that no quorum has answered for this long steps down
/// (`leader-elect-renew-deadline`).
const RENEW: Nanos = 10 * SECOND;

/// A server that lacks more changes than this gets them again only when it has answered, or after
/// [`RETRANSMIT_AFTER`].
const MAX_UNACKNOWLEDGED: u32 = 64;

/// Each server has terms of its own, so that no two ask for the same one: a multiple of this, plus
/// its position.
const TERMS_PER_ROUND: u32 = 8;

/// The nodes that count as lost, and since when.
pub type LostNodes = Arc<[(ContainerId, Nanos)]>;

/// What a server knows of a job.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Record {
    job: Arc<JobSpec>,
    /// Where it should run; `None` if it waits.
    place: Option<Binding>,
    /// Whether it was placed before.
    has_run: bool,
    /// Whether it has ended, or was refused.
    is_over: bool,
    /// The version of this.
    version: u32,
}

/// The node of a job.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Binding {
    node: ContainerId,
    held: HeldUnits,
    /// Those of the node when the job was placed. A new leader needs them for the relations of the
    /// job, even if the node is silent.
    attributes: Attributes,
    /// What the node is paid, in a market.
    deal: Option<Arc<Deal>>,
}

impl Record {
    /// The record of a job that a server learns of: it waits, unless it runs from the start.
    fn new(job: &Arc<JobSpec>, version: u32) -> Self {
        let place = job.running.as_ref().map(|running| Binding {
            node: running.place.node,
            held: running.place.held.clone(),
            attributes: running.attributes.clone(),
            deal: None,
        });
        Self {
            job: Arc::clone(job),
            has_run: place.is_some(),
            place,
            is_over: false,
            version,
        }
    }

    fn is_on(&self, node: ContainerId) -> bool {
        self.place.as_ref().is_some_and(|place| place.node == node)
    }
}

/// A job as one server tells it another.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Change(Record);

impl Change {
    pub(super) fn wire_bytes(&self, net: &ControlPlane) -> usize {
        let Self(record) = self;
        let place = record.place.as_ref();
        let place_bytes = |place: &Binding| {
            place.held.len() * 3
                + attribute_bytes(&place.attributes)
                + place.deal.as_ref().map_or(0, |_| AMOUNT)
        };
        14 + net.job_bytes(&record.job) + place.map_or(0, place_bytes)
    }
}

/// What the leader knows of a node.
#[derive(Clone)]
struct View {
    incarnation: u16,
    /// The number of its last report.
    reported: u32,
    /// As in its last report or, before that, in the records of its jobs. Otherwise none.
    attributes: Attributes,
    /// When it reported last; `None` if it never has.
    heard: Option<Nanos>,
    /// Since when it counts as lost.
    lost: Option<Nanos>,
    route: Route,
    /// What it has free when all orders are carried out.
    free_capacity: FreeCapacity,
    /// The jobs that it should run, each with the version of that order.
    jobs: BTreeMap<JobId, u32>,
    /// Jobs that it should stop, likewise.
    stops: Vec<(JobId, u32)>,
    /// What there is to tell it, and what it may be told because a quorum knows it.
    latest: Mark,
    agreed: Option<Mark>,
    /// An earlier `latest` that will be agreed next. If changes never pause, `latest` itself never
    /// is.
    next: Option<Mark>,
    /// What was sent last, and when.
    sent: (Mark, Nanos),
    /// The last version that it has carried out.
    carried_out: u32,
    /// Whether it waits for an acknowledgement of its news.
    waits: bool,
}

/// How far the leader has come with a node.
#[derive(Clone, Copy, Default)]
struct Mark {
    /// The last version that concerns the node.
    version: u32,
    /// The number of the last news from it.
    told: u32,
    /// The version that a quorum must know before the node may hear of these two.
    needs: u32,
}

/// What the leader knows of another server.
#[derive(Clone, Copy, Default)]
struct Peer {
    /// The version up to which it knows everything.
    version: u32,
    heard: Nanos,
    /// When the first message went to it that it has not answered.
    asked: Option<Nanos>,
    /// When the last message went to it.
    sent: Nanos,
}

impl Peer {
    fn is_silent(&self, now: Nanos) -> bool {
        self.asked.is_some_and(|asked| now >= asked + WATCH)
    }
}

#[derive(Clone)]
pub struct Server {
    own: u8,
    /// The term in which it leads, follows, or has voted.
    term: u32,
    leads: bool,
    /// When it last began to lead.
    leads_since: Nanos,
    /// The last term in which it wanted to lead, who voted for it, and which of those have their
    /// list of jobs.
    wanted: u32,
    votes: u8,
    informed_votes: u8,
    /// Until when it counts on the last leader, and until when on the last election in which it
    /// took part.
    trusts_until: Nanos,
    waits_until: Nanos,
    /// The nodes that the last leader has found to be lost.
    lost: LostNodes,
    records: BTreeMap<JobId, Record>,
    /// For each version since it began to lead, the job that changed. So it need not search all
    /// records for what others lack.
    changed: Vec<JobId>,
    /// The term and the version of the last change that it knows.
    last: (u32, u32),
    /// The version that a quorum knows.
    agreed: u32,
    peers: Vec<Peer>,
    views: Tracked<View>,
    /// It follows from the views, and is made when it is needed.
    cache: Option<Cache>,
    /// The jobs that wait.
    queue: Queue,
    impatient: Impatient,
    last_chance: LastChance,
    beacon: u64,
    /// When its timer for monitoring others expires, if that is set.
    watches_at: Option<Nanos>,
    monitors_at: Nanos,
}

impl<E: Effects<Message>> Step<'_, E> {
    pub(super) fn open_server(&mut self) {
        let Some(own) = self
            .net
            .servers
            .iter()
            .position(|server| *server == self.node.id)
        else {
            return;
        };
        let is_first = self.node.incarnation == 0;
        let is_alone = self.net.servers.len() == 1;
        let on_disk: &[_] = if is_first {
            &self.net.settings.running
        } else {
            &[]
        };
        self.node.server = Some(Box::new(Server {
            own: own as u8,
            term: if is_first || is_alone {
                u32::from(self.node.incarnation) + 1
            } else {
                0
            },
            leads: false,
            leads_since: 0,
            wanted: 0,
            votes: 0,
            informed_votes: 0,
            trusts_until: 0,
            waits_until: 0,
            lost: LostNodes::default(),
            records: on_disk
                .iter()
                .map(|job| (job.id, Record::new(job, 1)))
                .collect(),
            changed: Vec::new(),
            last: (u32::from(is_first), u32::from(is_first)),
            agreed: 0,
            peers: vec![Peer::default(); self.net.servers.len()],
            views: Tracked::new(Vec::new()),
            cache: None,
            queue: Queue::new(self.net.settings.kinds.len(), &self.net.settings.scoring),
            impatient: Impatient::default(),
            last_chance: LastChance::default(),
            // Those of an earlier incarnation were lower.
            beacon: u64::from(self.node.incarnation) * BEACONS,
            watches_at: None,
            monitors_at: 0,
        }));
        for job in on_disk {
            self.tell_whether_held(job.id);
        }
        if own == 0 && is_first || is_alone {
            self.lead();
        }
        self.reopen_server();
    }

    pub(super) fn reopen_server(&mut self) {
        let Some(server) = &self.node.server else {
            return;
        };
        // After a long pause, another server may lead.
        if !server.hears_quorum(self.now, RENEW.min(self.net.times.takeover)) {
            self.step_down();
        }
        let Some(server) = &mut self.node.server else {
            return;
        };
        // Whoever was silent meanwhile gets another chance.
        server.trusts_until = self.now + self.net.times.takeover;
        let is_known =
            |view: &&mut View| view.heard.is_some() || (self.now > 0 && !view.jobs.is_empty());
        for view in server.views.open_all().iter_mut().filter(is_known) {
            view.heard = Some(self.now);
        }
        server.cache = None;
        server.watches_at = None;
        server.last_chance = LastChance::default();
        server.impatient.lose_timer();
        self.send_beacon();
        self.expect_watch();
        self.expect_last_chance();
        self.expect_end_of_patience();
    }

    /// Sets the timer for monitoring others, unless it is set. Under the raw transport, a server
    /// needs it only to stop holding jobs back.
    fn expect_watch(&mut self) {
        let now = self.now;
        let is_reliable = self.net.settings.is_reliable;
        let Some(server) = &mut self.node.server else {
            return;
        };
        if server.watches_at.is_none() && (is_reliable || server.holds_back(now)) {
            // If servers only asked for votes at the same regular times, they would split the
            // votes.
            let next = if server.leads {
                now + WATCH.min(self.net.times.takeover / 2)
            } else {
                server.asks_next().clamp(now, now + WATCH)
            };
            server.watches_at = Some(next);
            self.set(next, Alarm::Watch);
        }
    }

    pub(super) fn send_beacon(&mut self) {
        let Some(server) = &mut self.node.server else {
            return;
        };
        server.beacon += 1;
        let own = server.own;
        let number = server.beacon;
        let term = if server.leads { server.term } else { 0 };
        self.spread_beacon(None, (own, term, number));
    }

    /// Another server is back without its disk. It needs the route to this one, and all jobs,
    /// before the next server goes down.
    pub(super) fn welcome(&mut self, other: u8) {
        self.send_beacon();
        let Some(server) = self.node.server.as_mut().filter(|server| server.leads) else {
            return;
        };
        let peer = &mut server.peers[usize::from(other)];
        *peer = Peer {
            heard: peer.heard,
            ..Peer::default()
        };
        self.append(false);
    }

    /// The route to another server, or back from it, is known at last. Earlier messages may have
    /// been dropped, and under the raw transport no timer would retransmit them.
    pub(super) fn meet(&mut self, other: usize) {
        if let Some(server) = self.node.server.as_mut().filter(|server| server.leads) {
            server.peers[other].asked = None;
            self.pass_on();
        }
    }

    /// This server leads from now on. It gives all nodes time to report.
    fn lead(&mut self) {
        let net = self.net;
        let now = self.now;
        let Some(server) = &mut self.node.server else {
            return;
        };
        let unknown = Attributes::default();
        let view = View {
            incarnation: 0,
            reported: 0,
            attributes: unknown.clone(),
            heard: (now > 0).then_some(now),
            lost: None,
            route: Route::new(),
            free_capacity: net.capacity(&unknown),
            jobs: BTreeMap::new(),
            stops: Vec::new(),
            latest: Mark {
                version: server.last.1.max(1),
                told: 0,
                needs: server.last.1,
            },
            agreed: None,
            next: None,
            sent: (Mark::default(), 0),
            carried_out: 0,
            waits: false,
        };
        server.leads = true;
        server.leads_since = now;
        // Its timer then expires just when it stops holding jobs back.
        server.watches_at = None;
        server.cache = None;
        server.views = Tracked::new(vec![view; net.settings.names.len()]);
        server.views[self.node.id.index()].incarnation = self.node.incarnation;
        server.peers = vec![
            Peer {
                heard: now,
                ..Peer::default()
            };
            net.servers.len()
        ];
        for &(node, since) in server.lost.iter() {
            // It may have been back for long, while nobody led.
            let earliest = (now + net.times.not_ready).saturating_sub(net.times.evict);
            server.views[node.index()].lost = Some(since.max(earliest));
        }
        server.list_lost();
        server.queue = Queue::new(net.settings.kinds.len(), &net.settings.scoring);
        server.changed.clear();
        for (job, record) in server.records.iter().filter(|(_, record)| !record.is_over) {
            match &record.place {
                Some(place) => {
                    let view = &mut server.views[place.node.index()];
                    view.attributes = place.attributes.clone();
                    view.jobs.insert(*job, record.version);
                }
                None => {
                    queue::join(&mut server.queue, &record.job);
                    server.impatient.add(&record.job);
                }
            }
        }
        self.place_waiting();
        self.pass_on();
    }

    /// Monitors nodes and other servers.
    pub(super) fn watch(&mut self) {
        let now = self.now;
        let is_reliable = self.net.settings.is_reliable;
        let Some(server) = &mut self.node.server else {
            return;
        };
        // Timers cannot be cancelled, so this may be one that was replaced.
        if server.watches_at.take_if(|at| *at <= now).is_none() {
            return;
        }
        let own = server.own;
        if !server.leads {
            if is_reliable && now >= server.asks_next() {
                // Rounds follow the clock, so that terms still rise if all servers have lost their
                // disks.
                let seconds = (now / SECOND).min(u64::from(u32::MAX / 2 / TERMS_PER_ROUND)) as u32;
                let round = seconds.max(server.wanted.max(server.term) / TERMS_PER_ROUND + 1);
                server.wanted = round * TERMS_PER_ROUND + u32::from(own);
                (server.votes, server.informed_votes) =
                    (1 << own, u8::from(server.is_informed()) << own);
                server.waits_until = now + self.net.times.takeover;
            }
            // It asks until it is elected or hears of another one, since messages get lost, and
            // servers return.
            if is_reliable && server.wanted > server.term && now >= server.trusts_until {
                let term = server.wanted;
                let last = server.last;
                self.tell_servers(&Content::Vote {
                    server: own,
                    term,
                    last,
                });
            }
        } else if is_reliable && !server.hears_quorum(now, RENEW) {
            self.step_down();
        } else {
            self.append(false);
            if is_reliable {
                self.monitor();
            }
            self.place_waiting();
            self.pass_on();
        }
        self.expect_watch();
    }

    /// A leader tells the others that it ceases to lead, so that they need not wait for it
    /// (`ReleaseOnCancel` of kube-scheduler).
    pub(super) fn resign(&mut self) {
        if self.node.server.as_ref().is_some_and(|server| server.leads) {
            self.append(true);
        }
    }

    fn step_down(&mut self) {
        let Some(server) = &mut self.node.server else {
            return;
        };
        server.trusts_until = self.now + self.net.times.takeover;
        if std::mem::replace(&mut server.leads, false) {
            self.send_beacon();
        }
    }

    /// Nodes that are silent get no more jobs, and lose theirs after some time.
    fn monitor(&mut self) {
        let net = self.net;
        let now = self.now;
        let Some(server) = &mut self.node.server else {
            return;
        };
        let looks = now >= server.monitors_at;
        if looks {
            server.monitors_at = now.max(server.monitors_at + MONITOR);
        }
        let mut evicted = Vec::new();
        for view in server.views.open_all() {
            // A node with jobs was there at the start, even if it failed before its first report.
            let heard = view.heard.or((!view.jobs.is_empty()).then_some(0));
            match view.lost {
                None if looks && heard.is_some_and(|heard| now >= heard + net.times.not_ready) => {
                    view.lost = Some(now);
                }
                Some(lost) if now >= lost + net.times.evict => {
                    evicted.extend(view.jobs.keys().copied());
                }
                _ => {}
            }
        }
        server.list_lost();
        // A job that must never run twice waits until its node is heard again.
        evicted.retain(|job| !server.records[job].job.kind.at_most_once);
        for job in evicted {
            self.take_back(job);
        }
    }

    /// A job must run elsewhere.
    fn take_back(&mut self, job: JobId) {
        let net = self.net;
        let Some(server) = &mut self.node.server else {
            return;
        };
        let Some(record) = server.records.get_mut(&job) else {
            return;
        };
        let Some(Binding { node, .. }) = record.place.take() else {
            return;
        };
        if !record.is_over {
            queue::join(&mut server.queue, &record.job);
            server.impatient.add(&record.job);
        }
        let version = server.change(job);
        let view = &mut server.views[node.index()];
        view.stops.push((job, version));
        view.latest.version = version;
        view.latest.needs = version;
        server.remove(net, node, job);
    }

    /// Something for a server has arrived. `back` is the route to its sender.
    pub(super) fn read(&mut self, back: Route, content: Content) {
        let now = self.now;
        let Some(server) = &mut self.node.server else {
            return;
        };
        match content {
            Content::Report(report) if server.leads => self.hear(back, report),
            Content::Report(_) => {}
            Content::Append {
                leader,
                term,
                version,
                is_complete,
                changes,
                lost,
                resigns,
            } => {
                // A server that has lost its disk may know a later term only from beacons.
                let own = server.own;
                let latest = server.term.max(self.node.term);
                let is_heartbeat = changes.is_empty();
                if term < latest {
                    let answer = Content::Appended {
                        server: own,
                        term: latest,
                        version: 0,
                        is_heartbeat,
                    };
                    return self.post(leader, Route::new(), answer);
                }
                self.step_down();
                let Some(server) = &mut self.node.server else {
                    return;
                };
                server.term = term;
                server.lost = lost;
                // Messages can overtake each other.
                let is_outdated = server.last.0 == term && version < server.last.1;
                let mut changed = Vec::new();
                if !is_outdated && (is_complete || server.last.0 == term) {
                    changed = server.copy(changes, is_complete);
                    server.last = (term, version);
                }
                let version = server.last.1 * u32::from(server.last.0 == term);
                for job in changed {
                    self.tell_whether_held(job);
                }
                if resigns {
                    self.expect_election();
                } else {
                    self.post(
                        leader,
                        Route::new(),
                        Content::Appended {
                            server: own,
                            term,
                            version,
                            is_heartbeat,
                        },
                    );
                }
            }
            // That server has voted for another one, and will only follow in a later term.
            Content::Appended { term, .. } if server.leads && term > server.term => {
                self.resign();
                self.step_down();
                self.expect_election();
            }
            Content::Appended {
                server: peer,
                term,
                version,
                ..
            } if server.leads && term == server.term => {
                let peer = &mut server.peers[usize::from(peer)];
                // Answers can be late, but one without any version means that the disk is lost.
                let version = if version == 0 {
                    0
                } else {
                    version.max(peer.version)
                };
                let before = std::mem::replace(
                    peer,
                    Peer {
                        version,
                        heard: now,
                        asked: None,
                        sent: peer.sent,
                    },
                );
                if before.is_silent(now) && version < server.last.1 {
                    self.append(false);
                }
                // Without news, leader and server would answer each other forever.
                if before.version != version {
                    self.pass_on();
                }
            }
            Content::Vote {
                server: other,
                term,
                last,
            } => {
                // A server without a list of jobs need not wait for a leader: its vote counts only
                // if all servers agree.
                let has_no_leader =
                    !server.leads && (now >= server.trusts_until || !server.is_informed());
                if term >= server.term && last >= server.last && has_no_leader {
                    if std::mem::replace(&mut server.term, term) < term {
                        server.waits_until = now + self.net.times.takeover;
                    }
                    let own = server.own;
                    let is_informed = server.is_informed();
                    self.post(
                        other,
                        Route::new(),
                        Content::Granted {
                            server: own,
                            term,
                            is_informed,
                        },
                    );
                }
            }
            Content::Granted {
                server: other,
                term,
                is_informed,
            } if !server.leads && term == server.wanted && term > server.term => {
                server.votes |= 1 << other;
                server.informed_votes |= u8::from(is_informed) << other;
                let all = self.net.servers.len() as u32;
                if server.informed_votes.count_ones() > all / 2 || server.votes.count_ones() == all
                {
                    server.term = term;
                    server.last.0 = term;
                    self.lead();
                    self.send_beacon();
                }
            }
            Content::Appended { .. } | Content::Granted { .. } => {}
        }
    }

    /// The leader has resigned.
    fn expect_election(&mut self) {
        let now = self.now;
        let Some(server) = &mut self.node.server else {
            return;
        };
        // Its term is over, so that no late message makes it seem to lead still.
        server.term += 1;
        // Routes between servers may lead through its node, so new beacons get a moment first.
        server.trusts_until = now;
        server.waits_until = now + SECOND;
        server.watches_at = None;
        self.send_beacon();
        self.expect_watch();
    }

    fn tell_servers(&mut self, content: &Content) {
        let own = self.node.id;
        for (other, _) in self
            .net
            .servers
            .iter()
            .enumerate()
            .filter(|(_, server)| **server != own)
        {
            self.post(other as u8, Route::new(), content.clone());
        }
    }

    /// Tells other servers what they do not know yet, and that this one leads or `resigns`.
    ///
    /// As in etcd, a server that is silent gets no changes until it answers again, unless it is
    /// needed for a quorum. Otherwise one that is down would be sent all that it has missed with
    /// every change.
    fn append(&mut self, resigns: bool) {
        let now = self.now;
        let Some(server) = &mut self.node.server else {
            return;
        };
        let own = server.own;
        let term = server.term;
        let answering = server
            .peers
            .iter()
            .filter(|peer| !peer.is_silent(now))
            .count();
        let spares_silent = !resigns && answering > server.peers.len() / 2;
        let mut letters = Vec::new();
        for number in (0..server.peers.len() as u8).filter(|number| *number != own) {
            let peer = server.peers[usize::from(number)];
            let is_busy = peer.asked.is_some()
                && now < peer.sent + RETRANSMIT_AFTER
                && server.last.1 > peer.version + MAX_UNACKNOWLEDGED;
            if is_busy && !resigns {
                continue;
            }
            let (version, is_complete, changes) = if spares_silent && peer.is_silent(now) {
                (0, false, Vec::new())
            } else {
                (
                    server.last.1,
                    peer.version == 0,
                    server.changes_since(peer.version),
                )
            };
            server.peers[usize::from(number)] = Peer {
                asked: peer.asked.or(Some(now)),
                sent: now,
                ..peer
            };
            let lost = Arc::clone(&server.lost);
            letters.push((
                number,
                Content::Append {
                    leader: own,
                    term,
                    version,
                    is_complete,
                    changes,
                    lost,
                    resigns,
                },
            ));
        }
        for (peer, content) in letters {
            self.post(peer, Route::new(), content);
        }
    }

    /// A node has reported.
    fn hear(&mut self, back: Route, report: Report) {
        let now = self.now;
        let Some(mut server) = self.node.server.as_mut() else {
            return;
        };
        let Report {
            node,
            incarnation,
            number,
            purpose: _,
            attributes,
            orders,
            leaves,
            news,
        } = report;
        let view = &mut server.views[node.index()];
        // A report that was overtaken could bring back a node that has left.
        if (incarnation, number) <= (view.incarnation, view.reported) {
            return;
        }
        let is_first = std::mem::replace(&mut view.reported, number) == 0;
        let was_ready = view.is_ready();
        let was_lost = view.lost.is_some();
        let has_changed = attributes != view.attributes;
        // A node that only says that it is still there changes nothing for jobs that wait.
        let is_change = !news.is_empty() || leaves || has_changed || is_first || was_lost;
        if incarnation > view.incarnation {
            view.incarnation = incarnation;
            view.latest.told = 0;
            view.agreed = None;
            view.next = None;
        }
        view.carried_out = if orders.0 == server.term { orders.1 } else { 0 };
        view.stops
            .retain(|(_, version)| *version > view.carried_out);
        view.heard = Some(now);
        view.lost = None;
        view.route = back;
        if has_changed {
            view.attributes = attributes;
            server.cache = None;
        }
        if has_changed || is_first {
            server.update_free_capacity(self.net, node);
        } else if !was_ready {
            server.update_cache(self.net, node);
            server.queue.priced_out.note_release();
        }
        if was_lost {
            server.list_lost();
        }
        let view = &mut server.views[node.index()];
        view.waits |= !news.is_empty();
        let told = view.latest.told;
        for news in news.into_iter().filter(|news| news.number > told) {
            server.views[node.index()].latest.told = news.number;
            self.learn(node, &news.job, news.status);
            let Some(again) = self.node.server.as_mut() else {
                return;
            };
            server = again;
        }
        if leaves {
            let view = &mut server.views[node.index()];
            view.lost = Some(now);
            let jobs: Vec<JobId> = view.jobs.keys().copied().collect();
            server.list_lost();
            for job in jobs {
                self.take_back(job);
            }
        }
        if is_change {
            self.place_waiting();
        }
        match self
            .net
            .servers
            .iter()
            .position(|server| is_first && *server == node)
        {
            Some(other) => self.meet(other),
            None => self.pass_on(),
        }
    }

    fn learn(&mut self, node: ContainerId, spec: &Arc<JobSpec>, status: JobStatus) {
        let job = spec.id;
        let Some(server) = &mut self.node.server else {
            return;
        };
        match (server.records.get_mut(&job), status) {
            (None, JobStatus::Arrived) => {
                server.records.insert(job, Record::new(spec, 0));
                server.views[node.index()].latest.needs = server.change(job);
                queue::join(&mut server.queue, spec);
                server.impatient.add(spec);
                self.tell_whether_held(job);
            }
            (Some(record), JobStatus::Started) if record.job.start_by.is_some() => {
                record.job = Arc::clone(spec);
                // The news may be so late that the job was taken for abandoned.
                if std::mem::take(&mut record.is_over) {
                    queue::join(&mut server.queue, spec);
                }
                server.views[node.index()].latest.needs = server.change(job);
                self.tell_whether_held(job);
            }
            (Some(record), JobStatus::Ended) if !record.is_over => {
                record.is_over = true;
                let place = record.place.take_if(|place| place.node == node);
                let version = server.change(job);
                server.views[node.index()].latest.needs = version;
                match place {
                    Some(_) => server.remove(self.net, node, job),
                    // It ended beyond a partition. Another copy waits or runs.
                    None => {
                        queue::leave(&mut server.queue, spec);
                        self.take_back(job);
                    }
                }
                self.tell_whether_held(job);
            }
            (Some(record), JobStatus::Refused) if record.is_on(node) => {
                self.take_back(job);
            }
            // With a new version, it is part of the next orders.
            (Some(record), JobStatus::Stopped) if record.is_on(node) => {
                let version = server.change(job);
                server.views[node.index()].order_start(job, version);
            }
            _ => {}
        }
    }

    /// Tells others what they must know.
    fn pass_on(&mut self) {
        let Some(server) = &mut self.node.server else {
            return;
        };
        let own = usize::from(server.own);
        let last = server.last.1;
        server.peers[own].version = last;
        let mut versions: Vec<JobId> = server.peers.iter().map(|peer| peer.version).collect();
        versions.order();
        let before = std::mem::replace(&mut server.agreed, versions[(versions.len() - 1) / 2]);
        if server.agreed < before {
            server.views.open_all();
        }
        if last > before && self.net.servers.len() > 1 {
            self.append(false);
        }
        self.send_orders();
        self.expect_watch();
    }

    /// Tells nodes what to run, as soon as a quorum knows it.
    fn send_orders(&mut self) {
        let is_reliable = self.net.settings.is_reliable;
        let Some(server) = &mut self.node.server else {
            return;
        };
        let term = server.term;
        let agreed = server.agreed;
        let now = self.now;
        let mut letters = Vec::new();
        server.views.visit_open(View::is_idle, |number, view| {
            let Some(mark) = view.advance(agreed).filter(|_| view.is_ready()) else {
                return;
            };
            let (sent, at) = view.sent;
            let is_overdue = is_reliable && now >= at + RETRANSMIT_AFTER;
            let is_new =
                mark.version > view.carried_out && (mark.version > sent.version || is_overdue);
            let is_all = mark.told == view.latest.told;
            let confirms = view.waits && (is_all || mark.told > sent.told);
            if !is_new && !confirms {
                return;
            }
            view.waits = view.waits && !is_all;
            view.sent = (mark, now);
            let since = view.carried_out;
            let is_agreed = |version: &u32| *version <= mark.version;
            let start = view
                .jobs
                .iter()
                .filter(|(_, version)| **version > since && is_agreed(version));
            let start = start.filter_map(|(job, _)| {
                let record = &server.records[job];
                let place = record.place.as_ref()?;
                Some(Assignment {
                    job: Arc::clone(&record.job),
                    held: place.held.clone(),
                    deal: place.deal.clone(),
                })
            });
            let stop = view
                .stops
                .iter()
                .filter(|(_, version)| is_agreed(version))
                .map(|(job, _)| *job);
            let stop = stop.filter(|job| !view.jobs.get(job).is_some_and(is_agreed));
            let purpose = if mark.version > sent.version {
                MessageKind::Orders
            } else if is_new {
                MessageKind::Retransmission
            } else {
                MessageKind::Acknowledgement
            };
            let orders = Orders {
                purpose,
                incarnation: view.incarnation,
                reported: view.reported,
                term,
                version: mark.version,
                is_complete: since == 0,
                start: start.collect(),
                stop: stop.collect(),
                heard: mark.told,
            };
            letters.push((ContainerId::at(number), view.route.clone(), orders));
        });
        for (node, mut route, orders) in letters {
            match route.pop() {
                Some(next) => self
                    .effects
                    .send(next.into(), Message::Down { route, orders }),
                None if node == self.node.id => self.carry_out(orders),
                None => {}
            }
        }
    }
}

impl View {
    fn is_ready(&self) -> bool {
        self.heard.is_some() && self.lost.is_none()
    }

    fn has_open_orders(&self) -> bool {
        self.is_ready() && self.latest.version > self.carried_out
    }

    /// Whether there is nothing to send until this view changes, or the version that a quorum knows
    /// falls.
    fn is_idle(&self) -> bool {
        !(self.next.is_some() || self.has_open_orders() || self.is_ready() && self.waits)
    }

    /// The node must start a job once a quorum knows this version.
    fn order_start(&mut self, job: JobId, version: u32) {
        self.jobs.insert(job, version);
        self.latest.version = version;
        self.latest.needs = version;
    }

    /// A quorum now knows everything up to this version. Returns what the node may be told.
    fn advance(&mut self, version: u32) -> Option<Mark> {
        let earlier = self.next.take_if(|next| next.needs <= version);
        if self.latest.needs <= version {
            self.agreed = Some(self.latest);
        } else {
            self.agreed = earlier.or(self.agreed);
            self.next.get_or_insert(self.latest);
        }
        self.agreed
    }
}

impl Server {
    /// Gives the record of a job the next version, and returns that.
    fn change(&mut self, job: JobId) -> u32 {
        self.last.1 += 1;
        self.changed.push(job);
        self.records
            .entry(job)
            .and_modify(|record| record.version = self.last.1);
        self.last.1
    }

    /// The records that are newer than a version.
    fn changes_since(&self, version: u32) -> Vec<Change> {
        let change = |job: &JobId| Change(self.records[job].clone());
        match self
            .changed
            .len()
            .checked_sub(self.last.1.saturating_sub(version) as usize)
        {
            Some(first) => {
                let changed = self.changed[first..].iter().zip(version + 1..);
                changed
                    .filter(|(job, version)| self.records[job].version == *version)
                    .map(|(job, _)| change(job))
                    .collect()
            }
            None => self
                .records
                .iter()
                .filter(|(_, it)| it.version > version)
                .map(|(job, _)| change(job))
                .collect(),
        }
    }

    /// Whether a quorum, with this server, has answered within this time.
    fn hears_quorum(&self, now: Nanos, within: Nanos) -> bool {
        let is_near = |(number, peer): &(usize, &Peer)| {
            *number == usize::from(self.own) || now < peer.heard + within
        };
        self.peers.iter().enumerate().filter(is_near).count() > self.peers.len() / 2
    }

    /// When it will ask for votes, unless it hears from a leader. Servers do not all ask at once.
    fn asks_next(&self) -> Nanos {
        self.trusts_until.max(self.waits_until) + SECOND * u64::from(self.own)
    }

    /// Call this when a node is lost or found. The next leader should know the list, so that it
    /// sends no jobs to these nodes.
    fn list_lost(&mut self) {
        let views = self.views.iter().enumerate();
        let lost: LostNodes = views
            .filter_map(|(node, view)| Some((ContainerId::at(node), view.lost?)))
            .collect();
        if lost != self.lost {
            // A lost node no longer counts for a `spread`.
            self.queue.priced_out.note_change();
        }
        self.lost = lost;
    }

    /// Takes over what the leader says about jobs. Returns those that it may have begun or ceased
    /// to [hold](Self::holds).
    fn copy(&mut self, changes: Vec<Change>, is_complete: bool) -> Vec<JobId> {
        let mut before = if is_complete {
            std::mem::take(&mut self.records)
        } else {
            BTreeMap::new()
        };
        let mut changed = Vec::new();
        for Change(record) in changes {
            let job = record.job.id;
            let is_over = record.is_over;
            let earlier = self
                .records
                .insert(job, record)
                .or_else(|| before.remove(&job));
            changed.extend(
                earlier
                    .is_none_or(|earlier| earlier.is_over != is_over)
                    .then_some(job),
            );
        }
        changed.extend(before.into_keys());
        changed
    }

    /// Whether it knows of a job that is not over.
    pub(super) fn holds(&self, job: JobId) -> bool {
        self.records.get(&job).is_some_and(|record| !record.is_over)
    }

    /// Whether it has a list of jobs: since the start of the run, or from a leader.
    fn is_informed(&self) -> bool {
        self.last.0 > 0
    }

    /// Whether jobs wait because it has just begun to lead, and some nodes have not reported yet.
    /// They would all go to the nearest ones.
    fn holds_back(&self, now: Nanos) -> bool {
        let is_missing = |view: &View| view.reported == 0 && view.lost.is_none();
        now < self.leads_since + WATCH
            && !self.queue.is_empty()
            && self.views.iter().any(is_missing)
    }
}

//! Examples worked out by hand, with messages delivered one by one.

use huddle_model::route::Routes;
use huddle_model::{
    Attributes, Capacity, ContainerId, Local, LocalLink, Necessity, Request, RequestNode, Value,
};
use itertools::Itertools;

use super::*;
use crate::{Input, Outbox, Protocol};

const NAMES: [&str; 3] = ["A", "B", "C"];

/// A request node with its scores for A, B and C.
fn task(name: &str, scores: [f64; 3], necessity: Necessity) -> RequestNode {
    RequestNode {
        name: name.into(),
        fits: vec![Value::text("robot")],
        scores: (0..).map(ContainerId).zip(scores).collect(),
        necessity,
        ..RequestNode::default()
    }
}

fn tender(nodes: Vec<RequestNode>, capacity: u32) -> Tender {
    Tender {
        request: Request {
            nodes,
            ..Request::default()
        },
        capacity: Some(Capacity::Uniform(capacity)),
        ..Tender::default()
    }
}

/// The path A - B - C. All three are at x = 0, and have a speed of 1.
struct Path {
    strategy: Cbba,
    agents: Vec<CbbaAgent>,
}

impl Path {
    fn new(tender: &Tender) -> Self {
        let bidding = Bidding {
            gossip_interval: 0,
            ..Bidding::default()
        };
        let strategy = Cbba::new(
            Arc::new(tender.clone()),
            &bidding,
            NodeNames::default(),
            &[],
            None,
        );
        let link = |neighbour: &u32| LocalLink {
            neighbour: ContainerId(*neighbour),
            latency: 0,
            loss: 0.0,
            is_shortcut: false,
        };
        let agent = |(id, neighbours): (u32, &[u32])| {
            let local = Local {
                id: ContainerId(id),
                name: NAMES[id as usize].into(),
                offers: Vec::new(),
                attributes: Attributes::from_iter([
                    ("type", "robot".into()),
                    ("x", 0.into()),
                    ("y", 0.into()),
                    ("speed", 1.into()),
                ]),
                incoming: 0,
                links: neighbours.iter().map(link).collect(),
            };
            strategy.agent(&local, 0)
        };
        let agents = (0..).zip([&[1][..], &[0, 2], &[1]]).map(agent).collect();
        Self { strategy, agents }
    }

    fn step(&mut self, node: usize, input: Input<Beliefs>) -> Vec<Beliefs> {
        let mut mailbox = Outbox::default();
        self.strategy
            .step(&mut self.agents[node], input, 0, &mut mailbox);
        assert_eq!(
            mailbox.timers,
            [],
            "there is no gossip interval, and no clock"
        );
        mailbox
            .sent
            .into_iter()
            .map(|(_, message)| message)
            .collect()
    }

    fn start(&mut self) -> [Vec<Beliefs>; 3] {
        [0, 1, 2].map(|node| self.step(node, Input::Start))
    }

    fn deliver(&mut self, node: usize, neighbour: usize, message: &Beliefs) -> Vec<Beliefs> {
        let message = message.clone();
        self.step(node, Input::Message { neighbour, message })
    }

    /// The winner and the bid of each request node as a node knows them, then its bundle.
    fn state(&self, node: usize) -> String {
        let agent = &self.agents[node];
        let claim = |claim: &Option<Claim>| match claim {
            None => "-".to_owned(),
            Some(claim) => format!("{}{}", NAMES[claim.node.index()], claim.bid.credits),
        };
        let name = |pick: &Pick| self.strategy.tender.request.name(pick.request);
        let claims = agent.beliefs().claims().iter().map(claim).join(" ");
        format!("{claims} [{}]", agent.bundle().iter().map(name).join(""))
    }

    fn states(&self) -> [String; 3] {
        [0, 1, 2].map(|node| self.state(node))
    }
}

#[test]
fn three_nodes_on_a_path_agree_as_worked_out_by_hand() {
    let x = task("x", [7.0, 6.0, 0.0], Necessity::Optional);
    let y = task("y", [0.0, 6.0, 5.0], Necessity::Optional);
    let mut path = Path::new(&tender(vec![x, y], 2));
    let [from_a, from_b, from_c] = path.start();
    // Each node takes what it gains by: B takes both, x first, and sends to both neighbours.
    assert_eq!(path.states(), ["A7 - [x]", "B6 B6 [xy]", "- C5 [y]"]);
    assert_eq!((from_a.len(), from_b.len(), from_c.len()), (1, 2, 1));

    // A bids more, so B gives up x, and with it y, and takes y again. That is no retraction.
    let after_a = path.deliver(1, 0, &from_a[0]);
    assert_eq!(path.state(1), "A7 B6 [y]");
    assert_eq!(after_a.len(), 2, "B sends to both");
    assert!(after_a[0].stamps().is_empty());

    // B's second message overtakes its first. C then believes what B sent, and stays silent.
    assert!(path.deliver(2, 0, &after_a[1]).is_empty());
    assert!(path.deliver(2, 0, &from_b[1]).is_empty());
    assert!(path.deliver(1, 1, &from_c[0]).is_empty());
    path.deliver(0, 0, &from_b[0]);
    assert_eq!(path.states(), ["A7 B6 [x]", "A7 B6 [y]", "A7 B6 []"]);
}

#[test]
fn required_request_nodes_are_taken_first_and_optional_ones_only_for_a_gain() {
    let nodes = vec![
        task("o", [9.0; 3], Necessity::Optional),
        task("z", [0.0; 3], Necessity::Optional),
        task("n", [-1.0; 3], Necessity::Normal),
        task("r", [-5.0; 3], Necessity::Required),
    ];
    for (capacity, state) in [(1, "- - - A-5 [r]"), (4, "A9 - A-1 A-5 [rno]")] {
        let mut path = Path::new(&tender(nodes.clone(), capacity));
        path.start();
        assert_eq!(path.state(0), state);
    }
}

#[test]
fn a_node_that_loses_a_task_retracts_later_bids_and_others_take_their_tasks() {
    let at = |x: i64, mut task: RequestNode| {
        task.attributes = [("x".to_owned(), x.into()), ("y".to_owned(), 0.into())].into();
        task
    };
    // Each second halves the credits. x and z are in one place, and y is on the other side.
    let nodes = vec![
        at(1, task("x", [40.0, 32.0, 0.0], Necessity::Optional)),
        at(-1, task("y", [0.0, 16.0, 12.0], Necessity::Optional)),
        at(1, task("z", [0.0, 14.0, 10.0], Necessity::Optional)),
    ];
    let mut tender = tender(nodes, 2);
    tender.routes = Some(Routes {
        discount: 0.5,
        ..Routes::default()
    });
    let mut path = Path::new(&tender);
    let [from_a, from_b, _] = path.start();
    assert_eq!(path.state(1), "B16 - B7 [xz]");

    // C is outbid on z, which it would visit after y.
    path.deliver(2, 0, &from_b[1]);
    assert_eq!(path.state(2), "B16 C6 B7 [y]");

    // Without x, B turns to y. z is then worth less to it, so it retracts that bid.
    let retraction = path.deliver(1, 0, &from_a[0]);
    assert_eq!(path.state(1), "A20 B8 B1.75 [yz]");
    assert_eq!(retraction[1].stamps(), [(ContainerId(1), 1)]);
    path.deliver(2, 0, &retraction[1]);
    assert_eq!(path.state(2), "A20 B8 C5 [z]");

    // The old, higher bid on z does not come back.
    assert!(path.deliver(2, 0, &from_b[1]).is_empty());
}

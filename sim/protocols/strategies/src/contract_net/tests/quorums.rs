//! Which nodes are in the quorum of a node.

use huddle_model::{Attributes, ContainerId, Local};

use super::case::{Case, Mode, draw};
use crate::contract_net::quorums;

/// The members of the quorum of node 0. `zones` has a letter for each node, or `-` for none.
fn members(zones: &str, edges: &[(usize, usize)]) -> Vec<u32> {
    let case = Case {
        edges: edges.to_vec(),
        cores: vec![1; zones.len()],
        ..draw(0, Mode::Once)
    };
    let local = |(node, zone): (usize, char)| {
        let label = (zone != '-').then(|| ("zone", i64::from(zone as u8).into()));
        Local {
            attributes: Attributes::from_iter(label),
            ..case.local(node)
        }
    };
    let nodes: Vec<Local> = zones.chars().enumerate().map(local).collect();
    let quorum = &quorums(&nodes, "zone")[&ContainerId(0)];
    for (member, route) in quorum {
        let mut end = 0;
        for step in route.iter().rev() {
            end = case.neighbours(end)[usize::from(*step)];
        }
        assert_eq!(end, member.index(), "the route leads to the member");
    }
    quorum.iter().map(|(member, _)| member.0).collect()
}

const PATH: [(usize, usize); 4] = [(0, 1), (1, 2), (2, 3), (3, 4)];
const STAR: [(usize, usize); 4] = [(0, 1), (0, 2), (0, 3), (0, 4)];

#[test]
fn nodes_of_the_same_zone_come_before_nearer_ones() {
    assert_eq!(members("abbaa", &PATH), [0, 3, 4]);
}

#[test]
fn nodes_that_are_reached_within_the_zone_come_before_others_of_the_zone() {
    let edges = [(0, 1), (1, 2), (0, 3), (3, 4)];
    assert_eq!(members("abaaa", &edges), [0, 3, 4]);
}

#[test]
fn the_nearest_nodes_fill_a_quorum_from_different_zones() {
    assert_eq!(members("abbba", &PATH), [0, 1, 4]);
    assert_eq!(members("abbcc", &STAR), [0, 1, 3]);
    assert_eq!(members("-----", &PATH), [0, 1, 2]);
}

#[test]
fn one_of_two_nodes_is_its_own_quorum() {
    assert_eq!(members("aa", &[(0, 1)]), [0]);
}

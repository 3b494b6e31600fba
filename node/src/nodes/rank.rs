//! The order in which a client should try nodes. Pure.

use std::cmp::Ordering;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

use madang_cluster::ClientLoad;

/// The most nodes in a list for clients.
const TOLD_MAX: usize = 8;

/// A node that could serve a client: up, reachable, and with an address.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Candidate {
    /// Its id.
    pub node: u64,
    /// The address for clients.
    pub url: String,
    /// Its load; `None`: it has not reported any yet.
    pub load: Option<ClientLoad>,
}

/// Sorts addresses in the order in which clients should try them. First comes the user's home, which has the
/// user's presence and room list in memory. Then come the others, the least loaded for their size first. Full
/// nodes come last, the home included.
pub fn rank(mut candidates: Vec<Candidate>, home: Option<u64>) -> Vec<String> {
    candidates.sort_by(|a, b| {
        let place = |it: &Candidate| (it.is_full(), Some(it.node) != home);
        place(a).cmp(&place(b)).then_with(|| a.compare_load(b)).then_with(|| a.node.cmp(&b.node))
    });
    first_urls(candidates)
}

/// Sorts addresses by a hash of `client`, so that each node comes first for equally many clients. Full nodes come
/// last. Other loads do not count: they are reported late, so all clients would go to the same node meanwhile.
pub(super) fn spread(mut candidates: Vec<Candidate>, client: impl Hash) -> Vec<String> {
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    candidates.sort_by_cached_key(|it| (it.is_full(), hasher.hash_one((&client, it.node))));
    first_urls(candidates)
}

fn first_urls(candidates: Vec<Candidate>) -> Vec<String> {
    candidates.into_iter().take(TOLD_MAX).map(|candidate| candidate.url).collect()
}

impl Candidate {
    /// A node that has not reported its load has only just started.
    fn is_full(&self) -> bool {
        self.load.is_some_and(|load| load.clients >= load.clients_max)
    }

    /// Compares the load relative to the size of the nodes.
    fn compare_load(&self, other: &Self) -> Ordering {
        let taken =
            |load: Option<ClientLoad>| load.map_or((0, 1), |load| (load.clients, load.clients_max.max(1)));
        let ((a, a_max), (b, b_max)) = (taken(self.load), taken(other.load));
        (u64::from(a) * u64::from(b_max)).cmp(&(u64::from(b) * u64::from(a_max)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(node: u64, clients: u32, clients_max: u32) -> Candidate {
        Candidate { node, url: format!("http://{node}"), load: Some(ClientLoad { clients, clients_max }) }
    }

    fn order(candidates: &[Candidate], home: Option<u64>) -> String {
        rank(candidates.to_vec(), home).join(" ").replace("http://", "")
    }

    #[test]
    fn home_comes_first_then_who_is_least_busy() {
        let nodes = [node(1, 50, 100), node(2, 10, 100), node(3, 30, 100)];
        assert_eq!(order(&nodes, Some(1)), "1 2 3");
        assert_eq!(order(&nodes, Some(3)), "3 2 1");
        assert_eq!(order(&nodes, None), "2 3 1");
        assert_eq!(order(&nodes, Some(9)), "2 3 1", "a home that is not there does not matter");
    }

    #[test]
    fn a_small_node_is_busy_sooner() {
        assert_eq!(order(&[node(1, 20, 100), node(2, 100, 1_000)], None), "2 1");
        let (most, all) = (u32::MAX - 1, u32::MAX);
        assert_eq!(order(&[node(1, most, all), node(2, most - 1, all)], None), "2 1");
    }

    #[test]
    fn who_is_full_comes_last_also_if_it_is_home() {
        let nodes = [node(1, 100, 100), node(2, 99, 100), node(3, 0, 0)];
        assert_eq!(order(&nodes, Some(1)), "2 1 3");
        assert_eq!(order(&nodes, None), "2 3 1");
    }

    #[test]
    fn who_has_not_said_how_busy_it_is_is_not_busy() {
        let new = Candidate { load: None, ..node(2, 0, 0) };
        assert_eq!(order(&[node(1, 1, 100), new], None), "2 1");
    }

    #[test]
    fn clients_are_spread_evenly_over_the_nodes_that_are_not_full() {
        let nodes = [node(1, 0, 100), node(2, 100, 100), node(3, 50, 100), node(4, 99, 100)];
        let lists: Vec<_> = (0..3_000).map(|client| spread(nodes.to_vec(), client)).collect();
        assert!(lists.iter().all(|list| list[3] == "http://2"));
        for url in ["http://1", "http://3", "http://4"] {
            let first = lists.iter().filter(|list| list[0] == url).count();
            assert!((850..1_150).contains(&first), "{url} is first for {first}");
        }
    }

    #[test]
    fn of_many_nodes_only_the_best_are_told() {
        let nodes: Vec<_> = (1..=20).map(|id| node(id, 100 - id as u32, 100)).collect();
        assert_eq!(order(&nodes, Some(1)), "1 20 19 18 17 16 15 14");
    }
}

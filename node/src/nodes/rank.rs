//! The order in which a client should try nodes. Pure.

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

use madang_cluster::{ClientLoad, is_gateway};

/// The most nodes in a list for clients.
const TOLD_MAX: usize = 8;

/// A node that could serve a client: up, reachable, and with an address.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Candidate {
    /// Its id.
    pub node: u64,
    /// The address for clients.
    pub url: String,
    /// Its region; empty: none.
    pub region: String,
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

/// Whether the order must be that of [`near`].
pub(super) fn has_places(candidates: &[Candidate]) -> bool {
    candidates.iter().any(|it| is_gateway(it.node) || !it.region.is_empty())
}

/// Sorts the addresses of a cluster with gateways or regions: full nodes last, then `region` first, gateways before data
/// nodes, and among those the `home` first. Loads count in tenths, and equal ones are spread like in [`spread`]. The best of
/// each region is in the list, so that a client can find out which is nearest.
pub(super) fn near(
    mut candidates: Vec<Candidate>,
    region: &str,
    home: Option<u64>,
    client: impl Hash,
) -> Vec<String> {
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    candidates.sort_by_cached_key(|it| {
        let tenths =
            it.load.map_or(0, |load| u64::from(load.clients) * 10 / u64::from(load.clients_max.max(1)));
        let place = (it.is_full(), it.region != region, !is_gateway(it.node), Some(it.node) != home);
        (place, tenths, hasher.hash_one((&client, it.node)))
    });
    // Nodes behind one load balancer have one address.
    let (mut urls, mut regions) = (BTreeSet::new(), BTreeSet::new());
    candidates.retain(|it| urls.insert(it.url.clone()));
    let mut chosen: Vec<(usize, Candidate)> = candidates.into_iter().enumerate().collect();
    let firsts: BTreeSet<usize> =
        chosen.iter().filter(|(_, it)| regions.insert(it.region.clone())).map(|(index, _)| *index).collect();
    chosen.sort_by_key(|(index, _)| !firsts.contains(index));
    chosen.truncate(TOLD_MAX);
    chosen.sort_by_key(|(index, _)| *index);
    chosen.into_iter().map(|(_, it)| it.url).collect()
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
        Candidate {
            node,
            url: format!("http://{node}"),
            region: String::new(),
            load: Some(ClientLoad { clients, clients_max }),
        }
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

    /// Its address is its name, which begins with its region.
    fn at(name: &str, id: u64, clients: u32) -> Candidate {
        let region = name.chars().take(1).collect();
        Candidate { url: name.to_owned(), region, ..node(id, clients, 100) }
    }

    const GATEWAY: u64 = madang_link::GATEWAY_IDS.start;

    #[test]
    fn the_own_region_comes_first_and_in_it_gateways_by_their_load() {
        let nodes = vec![
            at("a-node", 1, 0),
            at("a-home", 2, 90),
            at("b-node", 3, 0),
            at("a-full", GATEWAY, 100),
            at("a-busy", GATEWAY + 1, 80),
            at("a-idle", GATEWAY + 2, 10),
            at("b-gateway", GATEWAY + 3, 0),
        ];
        assert!(has_places(&nodes) && !has_places(&[node(1, 0, 1)]));
        assert_eq!(
            near(nodes, "a", Some(2), 0).join(" "),
            "a-idle a-busy a-home a-node b-gateway b-node a-full"
        );
    }

    #[test]
    fn equal_gateways_share_the_clients_and_leave_room_for_other_regions() {
        let mut nodes: Vec<_> = (0..10).map(|n| at(&format!("a{n}"), GATEWAY + n, n as u32)).collect();
        nodes.extend([at("b", 1, 0), at("c", 2, 50), at("c", 3, 50)]);
        let lists: Vec<_> = (0..500).map(|client| near(nodes.clone(), "a", None, client)).collect();
        assert!(lists.iter().all(|list| list.len() == TOLD_MAX && list[6..] == ["b", "c"]));
        assert_eq!(lists.iter().map(|list| &list[0]).collect::<BTreeSet<_>>().len(), 10);
    }

    #[test]
    fn of_many_nodes_only_the_best_are_told() {
        let nodes: Vec<_> = (1..=20).map(|id| node(id, 100 - id as u32, 100)).collect();
        assert_eq!(order(&nodes, Some(1)), "1 20 19 18 17 16 15 14");
    }
}

use std::collections::{BTreeMap, BTreeSet, HashMap};

use madang_model::id::UserId;
use proptest::prelude::*;

use super::home::{ConnectionReport, Lease, LeaseEnd, PresenceHome, SightingSource};
use super::machine::HomeView;
use crate::session::views::Attention;
use crate::tests::fake_cluster::user;

const ACTIVE: Option<Attention> = Some(Attention::Active);
const AWAY: Option<Attention> = Some(Attention::Away);
const ONE: SightingSource = SightingSource::Node(1);
const TWO: SightingSource = SightingSource::Node(2);

fn linked(nodes: &[u64]) -> BTreeSet<u64> {
    nodes.iter().copied().collect()
}

/// A home without a predecessor. It can reach these nodes, and has full lists from all of them.
fn home(nodes: &[u64]) -> PresenceHome {
    let (mut home, before) = PresenceHome::begin(7, Vec::new());
    assert_eq!(home.linked(&linked(nodes)), []);
    list(&mut home, SightingSource::Here, &[]);
    nodes.iter().for_each(|node| drop(list(&mut home, SightingSource::Node(*node), &[])));
    assert_eq!(home.lease_over(before), LeaseEnd::Void(Vec::new()));
    home
}

fn list(
    home: &mut PresenceHome,
    source: SightingSource,
    reports: &[(&str, Option<Attention>)],
) -> Vec<UserId> {
    home.list_begins(source);
    let mut changed =
        home.apply_reports(source, reports.iter().map(|(name, report)| (user(name), *report)).collect());
    changed.extend(home.list_ends(source));
    changed
}

fn send_report(
    home: &mut PresenceHome,
    source: SightingSource,
    name: &str,
    report: Option<Attention>,
) -> Vec<UserId> {
    home.apply_reports(source, vec![(user(name), report)])
}

#[test]
fn the_most_attentive_of_all_nodes_counts_and_repeats_change_nothing() {
    let mut home = home(&[1, 2]);
    let jun = user("jun");
    assert_eq!(send_report(&mut home, ONE, "jun", AWAY), std::slice::from_ref(&jun));
    assert_eq!(send_report(&mut home, ONE, "jun", AWAY), []);
    assert_eq!(send_report(&mut home, TWO, "jun", ACTIVE), std::slice::from_ref(&jun));
    assert_eq!(home.seen(&jun), HomeView::Here(Attention::Active));
    assert_eq!(send_report(&mut home, ONE, "jun", None), []);
    assert_eq!(send_report(&mut home, TWO, "jun", AWAY), std::slice::from_ref(&jun));
    assert_eq!(send_report(&mut home, TWO, "jun", None), std::slice::from_ref(&jun));
    assert_eq!(home.seen(&jun), HomeView::Nowhere);
    assert_eq!(home.users().count(), 0);
}

#[test]
fn what_others_remember_counts_until_the_home_is_settled_and_not_above_what_is_seen() {
    let (mut home, before) = PresenceHome::begin(7, Vec::new());
    home.linked(&linked(&[1]));
    list(&mut home, SightingSource::Here, &[("jun", AWAY)]);
    let remembered = || vec![(user("jun"), Attention::Active), (user("minji"), Attention::Active)];
    assert_eq!(home.remembers(remembered()), [user("minji")]);
    assert_eq!(home.seen(&user("jun")), HomeView::Here(Attention::Away));
    list(&mut home, ONE, &[]);
    assert_eq!(home.seen(&user("minji")), HomeView::Here(Attention::Active), "perhaps between two nodes");
    assert_eq!(home.lease_over(before), LeaseEnd::Void(vec![user("minji")]));
    assert_eq!(home.remembers(remembered()), []);
    assert_eq!(home.seen(&user("minji")), HomeView::Nowhere);
}

#[test]
fn a_list_takes_back_what_it_does_not_name() {
    let mut home = home(&[1, 2]);
    list(&mut home, ONE, &[("jun", ACTIVE), ("minji", ACTIVE)]);
    list(&mut home, TWO, &[("minji", ACTIVE)]);
    list(&mut home, ONE, &[]);
    assert_eq!(home.seen(&user("jun")), HomeView::Nowhere);
    assert_eq!(home.seen(&user("minji")), HomeView::Here(Attention::Active));
}

#[test]
fn the_word_of_a_node_holds_for_its_lease_and_a_link_in_time_renews_it() {
    let mut home = home(&[1]);
    send_report(&mut home, ONE, "jun", ACTIVE);
    let lease = home.linked(&linked(&[])).remove(0);
    assert_eq!(home.linked(&linked(&[])), [], "it runs already");
    assert_eq!(home.linked(&linked(&[1])), []);
    assert_eq!(home.lease_over(lease), LeaseEnd::Not);
    let lease = home.linked(&linked(&[])).remove(0);
    assert_eq!(home.seen(&user("jun")), HomeView::Here(Attention::Active));
    assert_eq!(home.lease_over(lease), LeaseEnd::Void(vec![user("jun")]));
    assert_eq!(home.seen(&user("jun")), HomeView::Nowhere);
    let again = home.receive_from(ONE).expect("a node that is not linked counts on a lease");
    send_report(&mut home, ONE, "jun", ACTIVE);
    assert_eq!(home.lease_over(again), LeaseEnd::Void(vec![user("jun")]));
}

#[test]
fn a_new_home_believes_the_old_one_until_all_have_reported_and_the_time_is_up() {
    let (mut home, before) =
        PresenceHome::begin(7, vec![(user("jun"), Attention::Active), (user("minji"), Attention::Away)]);
    home.linked(&linked(&[1, 2]));
    list(&mut home, SightingSource::Here, &[]);
    list(&mut home, ONE, &[("jun", ACTIVE)]);
    assert_eq!(home.lease_over(before), LeaseEnd::NotYet, "the second node has not reported yet");
    assert!(!home.is_settled());
    assert_eq!(home.seen(&user("minji")), HomeView::Here(Attention::Away));
    let lost = home.linked(&linked(&[1])).remove(0);
    assert_eq!(home.lease_over(before).sorted(), LeaseEnd::Void(vec![user("jun"), user("minji")]));
    assert!(home.is_settled());
    assert_eq!(home.seen(&user("jun")), HomeView::Here(Attention::Active));
    assert_eq!(home.seen(&user("minji")), HomeView::Nowhere);
    assert_eq!(home.lease_over(lost), LeaseEnd::Void(vec![]));
}

#[test]
fn a_lease_of_another_home_ends_nothing() {
    let (mut home, _) = PresenceHome::begin(7, vec![(user("jun"), Attention::Active)]);
    list(&mut home, SightingSource::Here, &[]);
    let (_, other) = PresenceHome::begin(8, Vec::new());
    assert_eq!(home.lease_over(other), LeaseEnd::Not);
}

impl LeaseEnd {
    fn sorted(self) -> Self {
        match self {
            Self::Void(mut users) => {
                users.sort_unstable();
                Self::Void(users)
            }
            other => other,
        }
    }
}

/// Events around a home, with three nodes and four users.
#[derive(Debug, Clone)]
enum Step {
    /// A node's user comes, leaves, or becomes inactive.
    Turns(u64, usize, Option<Attention>),
    /// A link breaks. The node may go on, or die with all its connections.
    Breaks(u64, bool),
    /// A node is linked, also if it already is.
    Links(u64),
    /// The time of all running leases is over.
    TimePasses,
    /// A message is repeated.
    Again(usize),
}

fn step() -> impl Strategy<Value = Step> {
    let report = prop_oneof![Just(None), Just(ACTIVE), Just(AWAY)];
    prop_oneof![
        6 => (1..4_u64, 0..4_usize, report).prop_map(|(node, user, report)| Step::Turns(node, user, report)),
        1 => (1..4_u64, any::<bool>()).prop_map(|(node, dies)| Step::Breaks(node, dies)),
        2 => (1..4_u64).prop_map(Step::Links),
        1 => Just(Step::TimePasses),
        1 => (0..8_usize).prop_map(Step::Again),
    ]
}

/// The nodes' actual connections, and a home that gets their reports.
struct World {
    home: PresenceHome,
    reported: BTreeMap<u64, HashMap<UserId, Attention>>,
    linked: BTreeSet<u64>,
    leases: Vec<Lease>,
    sent: Vec<(SightingSource, ConnectionReport)>,
}

impl World {
    fn new(before: Vec<(UserId, Attention)>) -> Self {
        let (home, lease) = PresenceHome::begin(7, before);
        let (reported, sent) = (BTreeMap::new(), Vec::new());
        let mut world = Self { home, reported, linked: BTreeSet::new(), leases: vec![lease], sent };
        list(&mut world.home, SightingSource::Here, &[]);
        world
    }

    fn step(&mut self, step: Step) {
        match step {
            Step::Turns(node, number, report) => {
                let user = user(&format!("user{number}"));
                let of_node = self.reported.entry(node).or_default();
                match report {
                    Some(attention) => drop(of_node.insert(user.clone(), attention)),
                    None => drop(of_node.remove(&user)),
                }
                if self.linked.contains(&node) {
                    self.sent.push((SightingSource::Node(node), (user.clone(), report)));
                    self.home.apply_reports(SightingSource::Node(node), vec![(user, report)]);
                }
            }
            Step::Breaks(node, dies) => {
                self.linked.remove(&node);
                if dies {
                    self.reported.remove(&node);
                }
                self.leases.extend(self.home.linked(&self.linked));
            }
            Step::Links(node) => {
                self.linked.insert(node);
                self.leases.extend(self.home.linked(&self.linked));
                self.list(node);
            }
            Step::TimePasses => {
                for lease in std::mem::take(&mut self.leases) {
                    if self.home.lease_over(lease) == LeaseEnd::NotYet {
                        self.leases.push(lease);
                    }
                }
            }
            Step::Again(back) => {
                // A repeat is followed by a full list with the newest state.
                let repeated = self.sent.iter().rev().nth(back).cloned();
                if let Some((SightingSource::Node(node), report)) = repeated.filter(
                    |(source, _)| matches!(source, SightingSource::Node(node) if self.linked.contains(node)),
                ) {
                    self.home.apply_reports(SightingSource::Node(node), vec![report]);
                    self.list(node);
                }
            }
        }
    }

    fn list(&mut self, node: u64) {
        let source = SightingSource::Node(node);
        self.home.list_begins(source);
        let reports = self.reported.get(&node).into_iter().flatten();
        self.home.apply_reports(
            source,
            reports.map(|(user, attention)| (user.clone(), Some(*attention))).collect(),
        );
        self.home.list_ends(source);
    }

    fn true_of(&self, user: &UserId) -> HomeView {
        let reports = self.reported.values().filter_map(|of_node| of_node.get(user).copied());
        reports.max().map_or(HomeView::Nowhere, HomeView::Here)
    }
}

proptest! {
    /// Whatever nodes do and however links break: while a link and a connection hold, the user counts as
    /// connected. Once all links are up and the leases are over, the home has the actual state.
    #[test]
    fn what_is_seen_becomes_the_truth_and_nobody_who_is_known_to_be_here_is_missed(
        steps in prop::collection::vec(step(), 0..80),
        before in prop::collection::vec((0..4_usize, any::<bool>()), 0..4),
    ) {
        let attention = |active| if active { Attention::Active } else { Attention::Away };
        let before: HashMap<UserId, Attention> =
            before.into_iter().map(|(n, active)| (user(&format!("user{n}")), attention(active))).collect();
        let mut world = World::new(before.into_iter().collect());
        for step in steps {
            world.step(step);
            for (node, of_node) in &world.reported {
                for user in of_node.keys().filter(|_| world.linked.contains(node)) {
                    prop_assert_ne!(world.home.seen(user), HomeView::Nowhere);
                }
            }
        }
        (1..4).for_each(|node| world.step(Step::Links(node)));
        world.step(Step::TimePasses);
        prop_assert!(world.home.is_settled());
        for number in 0..4 {
            let user = user(&format!("user{number}"));
            prop_assert_eq!(world.home.seen(&user), world.true_of(&user));
        }
    }
}

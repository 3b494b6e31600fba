//! Machines that exchange their settings, by script.

mod record_tests;

use std::collections::{BTreeMap, BTreeSet};

use madang_link::{GATEWAY_IDS, is_gateway};
use madang_rules::meta::StoredSettings;
use serde_json::{Value, json};

use super::disagreements::{SECRET_CHANGE, concerns, disagreements};
use super::machine::{ClusterFacts, Declaration, SettingsMachine};
use super::record::ValueState;
use super::sealing::RecordKeys;
use super::stored::StoredRules;
use super::values::{SettingValues, shared};
use crate::config::{SettingScope, ValueShape};

const SIGN_UP: &str = "auth.sign_up";
const GATEWAY: u64 = GATEWAY_IDS.start;

#[derive(Default)]
struct World {
    running: BTreeMap<u64, SettingsMachine>,
    disks: BTreeMap<u64, StoredRules>,
    members: BTreeSet<u64>,
    of_admins: SettingValues,
    cluster: String,
    now: u64,
    /// `None`: the machines have read no record.
    meta: Option<StoredSettings>,
    keys: RecordKeys,
    /// The nodes that have been down for long.
    dead: BTreeSet<u64>,
}

impl World {
    /// Node 1 names this, and nodes 2 and 3 and a gateway nothing.
    fn new(named: Value) -> Self {
        let mut world = Self { now: 100, ..Self::default() };
        world.start(1, named);
        for id in [2, 3, GATEWAY] {
            world.start(id, json!({}));
        }
        world
    }

    fn start(&mut self, id: u64, named: Value) {
        let is_rule =
            |key: &str| shared().any(|it| it.key == key && matches!(it.scope, SettingScope::Rule(_)));
        let (rules, others) =
            named.as_object().unwrap().clone().into_iter().partition(|(key, _)| is_rule(key));
        self.now += 1;
        let own = Declaration { version: self.now, rules, others: Some(others) };
        let stored = self.disks.get(&id).map(|stored| stored.clone().for_cluster(&self.cluster));
        self.running.insert(id, SettingsMachine::new(id, own, stored));
        self.members.extend((!is_gateway(id)).then_some(id));
        self.settle();
    }

    fn finish_upgrade(&mut self) {
        self.keys.of_secrets = vec![[1; 32]];
        self.meta.get_or_insert_default();
        self.settle();
    }

    fn stop(&mut self, id: u64) {
        self.running.remove(&id);
        self.settle();
    }

    fn settle(&mut self) {
        let all: BTreeSet<u64> = self.running.keys().copied().collect();
        for _ in 0..20 {
            let mut sent = Vec::new();
            for (id, machine) in &mut self.running {
                let linked: BTreeSet<u64> =
                    all.iter().copied().filter(|it| it != id && !is_gateway(*it.min(id))).collect();
                let (members, of_admins) = (self.members.clone(), self.of_admins.clone());
                let record = self.meta.as_ref().map(|stored| self.keys.open(stored).0);
                machine.stored = record.map(|record| match record.cluster == self.cluster {
                    true => record,
                    false => record.restored(self.cluster.clone(), ValueState::Held),
                });
                machine.review(ClusterFacts { members, next_node: 999, linked: linked.clone(), of_admins });
                sent.extend(linked.into_iter().filter_map(|to| Some((*id, to, machine.message_for(to)?))));
                let stored = StoredRules::of(self.cluster.clone(), *id, &machine.nodes);
                self.disks
                    .extend(stored.filter(|_| machine.is_informed && !is_gateway(*id)).map(|it| (*id, it)));
            }
            if sent.is_empty() {
                let nodes = Vec::from_iter(all.intersection(&self.members));
                let has_majority = 2 * nodes.len() > self.members.len();
                let leader = has_majority
                    .then(|| &self.running[nodes[usize::try_from(self.now).unwrap() % nodes.len()]]);
                let Some(next) = leader.and_then(|leader| leader.next_record(&self.dead)) else { return };
                self.meta = Some(self.keys.seal(&next).unwrap());
            }
            sent.into_iter()
                .for_each(|(from, to, message)| self.running.get_mut(&to).unwrap().hear(from, message));
        }
        panic!("the machines never fall silent");
    }

    /// Every machine has this value, and so many warnings.
    #[track_caller]
    fn check(&self, key: &str, value: impl Into<Value>, warnings: usize) {
        let value = value.into();
        for (id, machine) in &self.running {
            assert_eq!(machine.values().remove(key).unwrap_or_default(), value, "{key} at {id}");
            assert_eq!(disagreements(machine).len(), warnings, "at {id}: {:?}", disagreements(machine));
        }
    }
}

#[test]
fn of_two_values_of_any_rule_the_stricter_holds_on_all_machines_unless_a_gateway_names_it() {
    let rows = json!({
        "auth.sign_up": ["invited", "closed"], "auth.second_factor": ["staff", "everybody"],
        "safety.links": ["listed", "refuse"], "safety.hook_down": ["open", "closed"], "safety.hook_url": ["", "h"],
        "auth.strong_passwords auth.quiet_default_rooms product.closed product.protect_sent": [false, true],
        "safety.people_list safety.secret_rooms safety.web_previews openid.admit_everybody": [true, false],
        "safety.erase_messages": [true, false], "files.file_bytes_max limits.bots_per_user_max": [5, 0],
        "auth.reauthenticate_after_ms limits.text_bytes_max limits.rooms_per_user_max": [5, 4],
        "limits.invitations_per_user_max limits.room_places_max limits.tokens_per_bot_max": [5, 4],
        "auth.session_idle_ms auth.session_age_ms auth.staff_session_idle_ms auth.staff_session_age_ms": [0, 5],
        "files.user_bytes_max files.cluster_bytes_max": [0, 5],
        "safety.words product.users_may_not": [["a"], ["b"], ["a", "b"]],
        "safety.admins safety.link_hosts product.users_may": [["a", "b"], ["b", "c"], ["b"]],
        "jwt.required_claims": [["g=a", "g=b"], ["g = b", "hd=x"], ["g=b", "hd=x"]],
        "openid.required_claims": [["g=a"], ["g=b"], ["g=\0no value that all machines allow"]],
    });
    for setting in shared().filter(|it| matches!(it.scope, SettingScope::Rule(_))) {
        let key = setting.key;
        assert!(!matches!(setting.shape, ValueShape::Secret | ValueShape::Path), "{key} would be stored");
        let row = rows.as_object().unwrap().iter().find(|(keys, _)| keys.split(' ').any(|it| it == key));
        let row = row.expect(key).1.as_array().unwrap();
        for (first, other, id) in [(0, 1, 2), (1, 0, 2), (0, 1, GATEWAY + 1), (1, 0, GATEWAY + 1)] {
            let mut world = World::new(json!({ key: row[first] }));
            world.start(id, json!({ key: row[other] }));
            for _ in ["before the record", "with it"] {
                for (at, machine) in &world.running {
                    let expected = if is_gateway(id) && *at != id { row.get(first) } else { row.last() };
                    assert_eq!(machine.values().get(key), expected, "{key} at {at}");
                    assert_eq!(disagreements(machine).len(), 1, "{key} at {at}");
                }
                world.finish_upgrade();
            }
        }
    }
}

#[test]
fn a_rule_loosens_with_the_last_restart_even_if_the_clock_was_set_back() {
    let mut world = World::new(json!({ SIGN_UP: "closed" }));
    world.start(2, json!({ SIGN_UP: "closed" }));
    world.start(1, json!({ SIGN_UP: "invited" }));
    world.check(SIGN_UP, "closed", 1);
    world.now = 0;
    world.start(2, json!({}));
    world.check(SIGN_UP, "invited", 0);
    world.start(1, json!({}));
    world.check(SIGN_UP, (), 0);
}

#[test]
fn the_rule_of_a_dead_or_removed_node_holds_until_a_member_names_another() {
    let mut world = World::new(json!({ SIGN_UP: "closed" }));
    world.running.clear();
    world.start(2, json!({}));
    world.start(GATEWAY, json!({}));
    world.check(SIGN_UP, "closed", 0);
    world.members.remove(&1);
    world.start(4, json!({}));
    world.check(SIGN_UP, "closed", 1);
    world.start(2, json!({ SIGN_UP: "open" }));
    world.check(SIGN_UP, "open", 0);
    world.start(2, json!({}));
    // Its disk still has the old rule.
    world.start(3, json!({}));
    world.check(SIGN_UP, (), 0);
}

#[test]
fn a_restore_in_the_folder_of_a_node_that_followed_keeps_the_rules_and_no_secret() {
    let mut world = World::new(json!({ SIGN_UP: "closed", "mail.password": "5ecret" }));
    world.check("mail.password", "5ecret", 0);
    let disk = world.disks.remove(&2).unwrap();
    assert!(!json!(disk).to_string().contains("5ecret"));
    let mut world = World { cluster: "new".into(), disks: [(1, disk)].into(), ..World::default() };
    world.start(1, json!({}));
    world.start(2, json!({}));
    world.check(SIGN_UP, "closed", 1);
}

#[test]
fn a_gateway_only_tightens_and_only_for_itself() {
    let mut world = World::new(json!({}));
    world.start(
        GATEWAY + 1,
        json!({ SIGN_UP: "closed", "safety.admins": ["jun"], "limits.sessions_per_user_max": 1 }),
    );
    let own = world.running[&(GATEWAY + 1)].values();
    assert_eq!(
        json!([own[SIGN_UP], own["safety.admins"], own["limits.sessions_per_user_max"]]),
        json!(["closed", [], 16])
    );
    assert!([1, 2, 3, GATEWAY].iter().all(|id| world.running[id].values().is_empty()));
    world.stop(GATEWAY + 1);
    world.check(SIGN_UP, (), 0);
}

#[test]
fn only_all_nodes_together_loosen_what_admins_have_chosen() {
    let mut world = World::new(json!({ SIGN_UP: "open" }));
    world.of_admins.insert(SIGN_UP.into(), "closed".into());
    world.start(2, json!({ SIGN_UP: "open" }));
    world.check(SIGN_UP, "closed", 0);
    world.start(3, json!({ SIGN_UP: "open" }));
    world.check(SIGN_UP, "open", 0);
}

#[test]
fn new_machines_do_not_take_each_others_ignorance_for_the_rules() {
    let mut world = World::new(json!({ "safety.words": ["w".repeat(600_000)] }));
    world.running.clear();
    for id in [4, 5, GATEWAY] {
        world.start(id, json!({}));
    }
    assert!(world.running.values().all(|machine| !machine.is_informed));
    world.start(2, json!({}));
    assert!(world.running.values().all(|machine| machine.is_informed && machine.values().len() == 1));
}

#[test]
fn after_a_lost_message_everything_is_told_again_in_the_same_bytes() {
    let own = Declaration { version: 7, rules: [(SIGN_UP.into(), "closed".into())].into(), others: None };
    let mut machine = SettingsMachine::new(1, own, None);
    machine.message_for(2).unwrap();
    machine.lose(2);
    machine.deviation.outdated.insert("mail.host".into());
    assert!(machine.message_for(2).is_none());
    machine.tell_again(2);
    let expected = json!({
        "is_first": true, "nodes": { "1": { "version": 7, "rules": { SIGN_UP: "closed" }, "others": null } },
        "summary": { "is_informed": false, "deviations": { "1": { "named": {}, "outdated": ["mail.host"] } } },
    });
    assert_eq!(json!(machine.message_for(2)), expected);
}

#[test]
fn machines_that_miss_a_change_of_the_secret_are_named() {
    let mut world = World::new(json!({}));
    assert!(concerns(&world.running[&1]).is_empty());
    let mut change = |id: u64| {
        world.running.get_mut(&id).unwrap().deviation.concerns = vec![SECRET_CHANGE.to_owned()];
        world.settle();
        concerns(&world.running[&1])
    };
    change(2);
    assert!(change(3)[1].starts_with(&format!("on node 1 + gateway {GATEWAY}, there is only one secret")));
    assert!(change(1)[1].starts_with(&format!("on gateway {GATEWAY}, there is only one secret")));
    assert_eq!(change(GATEWAY).len(), 1);
}

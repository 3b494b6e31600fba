//! The record, by script and against a model.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::*;
use crate::cluster_settings::listing::{SettingsRequest, edited};

const ADMINS: &str = "safety.admins";
const PUSH: &str = "push.webhook_url";
/// A restriction, a right, and a service outside that a machine takes only at its start.
const KEYS: [&str; 3] = [SIGN_UP, ADMINS, PUSH];

/// Which of these a file has.
type File = [bool; 3];

fn named(file: File) -> Value {
    let all = KEYS.into_iter().zip([json!("closed"), json!(["root"]), json!("http://127.0.0.1/5ecret")]);
    all.zip(file).filter(|(_, has)| *has).map(|(pair, _)| pair).collect()
}

/// One setting with one value.
#[derive(Default)]
struct Model {
    in_file: BTreeSet<u64>,
    counts: BTreeSet<u64>,
    withdrawn: BTreeSet<u64>,
}

impl Model {
    fn start(&mut self, key: &str, node: u64, has: bool, running: &BTreeSet<u64>) {
        let (had, counted) = (self.in_file.remove(&node), self.counts.remove(&node));
        if counted && !has {
            self.counts = &self.counts & running;
            self.withdrawn = self.counts.clone();
        }
        self.withdrawn.remove(&node);
        self.in_file.extend(has.then_some(node));
        self.counts.extend((has && (counted || !had || key == SIGN_UP)).then_some(node));
    }

    fn stay_down(&mut self, running: &BTreeSet<u64>) {
        self.counts.retain(|node| running.contains(node) || !self.withdrawn.contains(node));
    }

    fn drop_leftovers(&mut self, members: &BTreeSet<u64>) {
        if !self.counts.is_disjoint(members) {
            self.counts = &self.counts & members;
        }
    }

    fn restore(&mut self, key: &str) {
        let stays = |node| key == SIGN_UP || (key == ADMINS && !self.withdrawn.contains(node));
        let counts = self.counts.iter().any(stays).then_some(0).into_iter().collect();
        *self = Self { counts, ..Self::default() };
    }

    fn holds(&self, key: &str, at: u64) -> bool {
        self.counts.iter().any(|node| key != PUSH || *node == at || !self.withdrawn.contains(node))
    }
}

#[derive(Default)]
struct Trial {
    world: World,
    files: BTreeMap<u64, File>,
    models: [Model; 3],
}

impl Trial {
    fn running(&self) -> BTreeSet<u64> {
        self.world.running.keys().copied().collect()
    }

    fn start(&mut self, id: u64, file: File) {
        self.files.insert(id, file);
        self.world.stop(id);
        self.world.start(id, named(file));
        let running = self.running();
        for index in (0..3).filter(|_| !is_gateway(id)) {
            self.models[index].start(KEYS[index], id, file[index], &running);
            self.models[index].drop_leftovers(&self.world.members);
        }
    }

    fn stay_down(&mut self) {
        let running = self.running();
        self.world.dead = &self.world.members - &running;
        self.world.settle();
        self.world.dead.clear();
        for model in &mut self.models {
            model.stay_down(&running);
            model.drop_leftovers(&self.world.members);
        }
    }

    /// At most one node is down between two steps.
    fn step(&mut self, random: &mut StdRng) {
        let members = Vec::from_iter(self.world.members.iter().copied());
        let (node, file) = (members[random.random_range(0..3_usize)], KEYS.map(|_| random.random_bool(0.4)));
        let down = members.iter().copied().find(|node| !self.world.running.contains_key(node));
        match (random.random_range(0..14), down) {
            (0..=3, _) => self.start(node, file),
            (4 | 5, _) => self.start(node, [false; 3]),
            (6 | 7, _) => self.start(down.unwrap_or(node), self.files[&down.unwrap_or(node)]),
            (8..=10, None) => self.world.stop(node),
            (8, Some(down)) => {
                self.world.members.remove(&down);
                self.stay_down();
                self.start(members[2] + 1, file);
            }
            (9 | 10, Some(_)) => self.stay_down(),
            (11, _) => {
                let running = std::mem::take(&mut self.world.running);
                running.into_keys().rev().for_each(|id| self.start(id, self.files[&id]));
            }
            // A restore and a recovery both keep META's row, and nothing else of a node.
            (12, _) if self.world.meta.is_some() => {
                let World { meta, keys, now, .. } = std::mem::take(&mut self.world);
                self.world = World {
                    meta,
                    keys,
                    cluster: format!("{now} {}", random.random::<u64>()),
                    ..World::default()
                };
                self.models.iter_mut().zip(KEYS).for_each(|(model, key)| model.restore(key));
                (1..=3).for_each(|id| self.start(id, if id == node { file } else { [false; 3] }));
            }
            _ => self.start(GATEWAY, file),
        }
    }

    fn values(&self) -> Vec<(u64, SettingValues)> {
        self.world.running.iter().map(|(id, machine)| (*id, machine.values())).collect()
    }
}

#[test]
fn edits_deaths_replacements_and_restores_in_any_order_give_the_values_of_the_model() {
    let seeds = std::env::var("MADANG_SETTINGS_SEEDS").map_or(12, |count| count.parse().unwrap());
    for seed in 0..seeds {
        let (mut random, mut trial) = (StdRng::seed_from_u64(seed), Trial::default());
        (1..=3).for_each(|id| trial.start(id, KEYS.map(|_| random.random_bool(0.7))));
        (0..seed % 8).for_each(|_| trial.step(&mut random));
        trial.models = KEYS.map(|key| {
            let (machine, setting) = (trial.world.running.values().next(), shared().find(|it| it.key == key));
            let counts = BTreeSet::from_iter(machine.unwrap().naming(setting.unwrap()).into_keys());
            Model { in_file: counts.clone(), counts, ..Model::default() }
        });
        let before = trial.values();
        trial.world.finish_upgrade();
        assert_eq!(trial.values(), before, "seed {seed}: the upgrade changes a value");
        for step in 0..40 {
            trial.step(&mut random);
            for (id, values) in trial.values() {
                for (index, key) in KEYS.into_iter().enumerate() {
                    let is_own = is_gateway(id) && trial.files[&id][index] && key != ADMINS;
                    let holds = values.get(key) == named([true; 3]).get(key);
                    assert_eq!(
                        holds,
                        is_own || trial.models[index].holds(key, id),
                        "seed {seed}, step {step}: {key} at {id}"
                    );
                }
            }
            assert!(!format!("{:?}", trial.world.meta).contains("5ecret"));
        }
    }
}

fn upgraded(named: Value) -> World {
    let mut world = World::new(named);
    world.finish_upgrade();
    world
}

fn ask(world: &mut World, request: &SettingsRequest) -> Result<(), String> {
    world.meta = world.keys.seal(&edited(&world.running[&2], request)?.unwrap());
    world.settle();
    Ok(())
}

#[test]
fn the_limit_of_a_dead_node_holds_until_a_living_one_names_another_or_an_operator_removes_it() {
    const LIMIT: &str = "limits.bots_per_user_max";
    let (mut world, remove) = (upgraded(json!({ LIMIT: 1 })), SettingsRequest::Remove(LIMIT.to_owned()));
    assert!(ask(&mut world, &remove).unwrap_err().contains("Restart a running node"));
    world.stop(1);
    world.start(2, json!({}));
    world.check(LIMIT, 1, 0);
    ask(&mut world, &remove).unwrap();
    world.check(LIMIT, (), 1);
    world.start(1, json!({ LIMIT: 1 }));
    world.check(LIMIT, 1, 0);
    world.stop(1);
    world.start(2, json!({ LIMIT: 10 }));
    world.check(LIMIT, 10, 1);
    let changes = &world.running[&2].stored.as_ref().unwrap().unaudited;
    assert_eq!(json!(changes), json!([[LIMIT, ""], [LIMIT, "1"], [LIMIT, "10"]]));
}

#[test]
fn an_operator_resumes_a_right_that_has_ended() {
    let mut world = upgraded(json!({ ADMINS: ["root", "jun"] }));
    world.start(2, json!({ ADMINS: ["root"] }));
    world.stop(1);
    world.start(2, json!({}));
    world.start(1, json!({ ADMINS: ["root", "jun"] }));
    world.check(ADMINS, (), 1);
    ask(&mut world, &SettingsRequest::Resume(ADMINS.to_owned())).unwrap();
    world.check(ADMINS, json!(["root", "jun"]), 0);
}

#[test]
fn a_withdrawal_counts_although_all_clocks_were_set_back() {
    let mut world = upgraded(json!({ SIGN_UP: "closed" }));
    (world.running, world.disks, world.now) = Default::default();
    (1..=3).for_each(|id| world.start(id, json!({})));
    world.check(SIGN_UP, (), 0);
}

#[test]
fn the_secrets_of_a_dead_node_follow_a_change_of_the_clusters_secret() {
    let mut world = upgraded(json!({ SIGN_UP: "closed", "mail.host": "a", "mail.password": "5ecret" }));
    let old = world.keys.clone();
    world.stop(1);
    for secrets in [vec![[1; 32], [2; 32]], vec![[2; 32]]] {
        world.keys.of_secrets = secrets;
        world.settle();
        world.check("mail.password", "5ecret", 0);
    }
    let stored = world.meta.unwrap();
    assert!(!old.open(&stored).1);
    let expected = json!({
        "cluster": "", "starts": { "1": 101, "2": 102, "3": 103 }, "unaudited": [],
        "named": [{ "key": SIGN_UP, "values": { SIGN_UP: "closed" }, "nodes": { "1": "set" } }],
    });
    assert_eq!(serde_json::from_slice::<Value>(&stored.open).unwrap(), expected);
}

//! All that a seed decides before the run. Pure. Each seed has only some kinds of faults and some small limits: all at
//! once would hide each other.
//!
//! Source: Groce and others, "Swarm testing", ISSTA 2012.

use std::fmt;
use std::time::Duration;

use madang_rules::fault_switch::FaultSwitch;
use madang_storage::{CacheUpdates, ScannedRows};
use madang_tests::schedule::Dice;
use madang_tests::workload::Chat;

use crate::faults::FaultKind;
use crate::line::Line;
use crate::machine::MachineRole;
use crate::operator::OperatorStep;
use crate::script::millis;

/// The most machines that a seed chooses.
pub(crate) const MACHINES_MAX: u8 = 7;
/// The most nodes of a cluster.
pub(crate) const NODES_MAX: u8 = 64;
const SHARDS: &str = "raft.shards";
/// Seeds switch these limits off: their host is an admin, whom a clock that jumps by a year would log out.
const LASTING_STAFF: [&str; 2] = ["auth.staff_session_idle_ms", "auth.staff_session_age_ms"];
const REPLICATION: &str = "raft.replication";
const BATCH_COMMANDS: &str = "raft.batch_commands_max";
const ENTRIES_IN_FLIGHT: &str = "raft.entries_in_flight";
/// Seeds up to this one always name a number of shards. The kept seeds are among them.
const NAMED_SHARDS_UNTIL_SEED: u64 = 10_000;
/// Seeds up to this one have no gateways.
const NO_GATEWAYS_UNTIL_SEED: u64 = 10_000;
/// Up to this seed a follower gets one append at a time, so that kept seeds replay.
const FEW_ENTRIES_UNTIL_SEED: u64 = 20_000;
/// Seeds up to this one have no slow world.
const QUICK_UNTIL_SEED: u64 = 20_500;
/// The most gateways that a seed chooses.
pub(crate) const GATEWAYS_MAX: u8 = 3;
/// Keeps the dice of the gateways apart from the others that come from the seed.
const GATEWAY_STREAM: u64 = u64::from_be_bytes(*b"gateways");
const SLOW_STREAM: u64 = u64::from_be_bytes(*b"slowness");

pub(crate) struct Plan {
    pub(crate) seed: u64,
    pub(crate) nodes: u8,
    /// Machines that may join.
    pub(crate) spares: u8,
    /// Machines for gateways.
    pub(crate) gateways: u8,
    /// The length of a step of the world, and so the shortest way from one machine to another.
    pub(crate) step_ms: u64,
    pub(crate) latency_ms_max: u64,
    pub(crate) disk_ms_max: u64,
    /// How long a node that stops may take to send its clients away.
    pub(crate) stop_ms_max: u64,
    pub(crate) settings: Vec<(&'static str, String)>,
    /// `None`: those of the real program.
    pub(crate) limits: Option<SmallLimits>,
    pub(crate) chat: Chat,
    /// Whether retention has messages to remove.
    pub(crate) has_old_messages: bool,
    /// For how long faults begin.
    pub(crate) lasts_ms: u64,
    pub(crate) episodes: Vec<FaultEpisode>,
    /// What the operator does, one after the other, each after a pause in milliseconds.
    pub(crate) steps: Vec<(u64, OperatorStep)>,
    /// When a second operator asks for more shards, in milliseconds, and for how many more. In the order of time.
    pub(crate) splits: Vec<(u64, u16)>,
    /// Whether one shard loses its majority for a long time, behind the other faults.
    pub(crate) has_outage: bool,
    pub(crate) slow: Option<SlowWorld>,
    /// Whether notifications go through the node's real sender, to [`crate::push_webhook`].
    pub(crate) has_push_webhook: bool,
    pub(crate) fault_switch: FaultSwitch,
    /// The fault that a script must find, and a part of the message with which it then fails.
    pub(crate) control: Option<(FaultSwitch, &'static str)>,
    pub(crate) scanned_rows: ScannedRows,
    /// Of the first node.
    pub(crate) cache_updates: CacheUpdates,
}

/// How slow lines, disks and the push service are while no fault strikes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SlowWorld {
    pub(crate) line: Line,
    pub(crate) sync: Duration,
    pub(crate) push: Duration,
    pub(crate) trouble: SlowTrouble,
}

/// What the cluster must recover from at the end of the run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SlowTrouble {
    pub(crate) lasts: Duration,
    pub(crate) kbit_per_second: u64,
    pub(crate) sync: Duration,
    /// How many long messages are sent when it begins.
    pub(crate) pasted: usize,
}

/// Limits that have no setting.
#[derive(Debug)]
pub(crate) struct SmallLimits {
    pub(crate) feed_batches_max: usize,
    pub(crate) log_entries_kept: u64,
    pub(crate) queue_commands_max: usize,
    pub(crate) log_queue_items_max: usize,
    pub(crate) log_tail_bytes_max: usize,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct FaultEpisode {
    pub(crate) at_ms: u64,
    pub(crate) lasts_ms: u64,
    pub(crate) kind: FaultKind,
    /// Whether it strikes a gateway or a node.
    pub(crate) role: MachineRole,
    /// Decides whom it strikes, among those who are there then.
    pub(crate) seed: u64,
}

impl Plan {
    pub(crate) fn of(seed: u64) -> Self {
        let dice = &mut Dice::new(seed);
        let has_outage = seed % 8 == 5;
        let nodes =
            dice.pick(if has_outage { &[5, 6, 7] } else { &[1, 2, 3, 3, 3, 3, 3, 3, 4, 4, 4, 5, 5, 6, 7] });
        let lasts_ms = dice.between(4_000, 12_000);
        let steps = steps(dice, lasts_ms);
        let joins = steps.iter().filter(|(_, step)| *step == OperatorStep::Join).count() as u64;
        let plan = Self {
            seed,
            nodes: nodes as u8,
            spares: joins.min(u64::from(MACHINES_MAX) - nodes) as u8,
            gateways: 0,
            step_ms: dice.pick(&[3, 5, 10, 10]),
            latency_ms_max: dice.pick(&[1, 10, 40]),
            disk_ms_max: dice.pick(&[1, 8, 8, 40]),
            stop_ms_max: 1_000,
            settings: [settings(dice, seed), LASTING_STAFF.map(|key| (key, "0".to_owned())).to_vec()]
                .concat(),
            limits: Some(SmallLimits {
                feed_batches_max: dice.pick(&[2, 8, 1_024]),
                log_entries_kept: dice.pick(&[0, 8, 500]),
                queue_commands_max: dice.pick(&[2, 16_384, 16_384]),
                log_queue_items_max: dice.pick(&[2, 16_384, 16_384]),
                log_tail_bytes_max: dice.pick(&[1_000, 8 << 20]),
            }),
            chat: Chat {
                writers: dice.pick(&[1, 2, 3]),
                readers: 1,
                followers: dice.pick(&[2, 2, 4]),
                rooms: dice.pick(&[2, 3]),
                sends_per_second: dice.pick(&[2, 5, 10]),
                window: dice.pick(&[1, 8]),
            },
            has_old_messages: dice.between(0, 3) == 0,
            lasts_ms,
            episodes: episodes(dice, lasts_ms, MachineRole::Node, &FaultKind::ALL),
            steps,
            splits: Vec::new(),
            has_outage,
            slow: None,
            has_push_webhook: false,
            fault_switch: FaultSwitch::None,
            control: None,
            scanned_rows: ScannedRows::All,
            cache_updates: CacheUpdates::All,
        };
        Self { splits: splits(dice, &plan), ..plan }
    }

    /// A cluster on a quick network, to which nothing happens unless a script says so.
    pub(crate) fn without_faults(nodes: u8) -> Self {
        Self {
            nodes,
            spares: 0,
            step_ms: 5,
            latency_ms_max: 5,
            disk_ms_max: 8,
            stop_ms_max: 2_000,
            settings: Vec::new(),
            limits: None,
            has_old_messages: false,
            episodes: Vec::new(),
            steps: Vec::new(),
            splits: Vec::new(),
            ..Self::of(0)
        }
    }

    /// The same with so many nodes, and with splits until each can lead a shard.
    pub(crate) fn with_nodes(self, nodes: u8) -> Self {
        let at_ms = self.splits.first().map_or(0, |(at_ms, _)| *at_ms);
        let splits = vec![(at_ms, u16::from(nodes).saturating_sub(self.first_shards()).max(1))];
        Self { nodes, spares: self.spares.min(NODES_MAX - nodes), splits, ..self }
    }

    /// The same, but a third of the higher seeds begin with one shard, and leave the splits to the cluster. They begin
    /// with as many nodes as one shard is for, and the others join when people begin to chat.
    pub(crate) fn with_automatic_shards_by_seed(mut self) -> Self {
        if self.seed <= NAMED_SHARDS_UNTIL_SEED || self.seed % 5 >= 2 || self.has_outage {
            return self;
        }
        let first = self.nodes.min(self.number::<u8>(REPLICATION)).min(3);
        let later = self.nodes - first;
        let joins = (0..later).map(|_| (100, OperatorStep::Join));
        let steps = joins.chain(self.steps.iter().copied()).collect();
        // In half of them the chat is enough to keep a shard busy.
        let busy_from = if self.seed.is_multiple_of(2) { "5" } else { "0" };
        self.settings.retain(|(key, _)| *key != SHARDS);
        let automatic = [("raft.split_after_ms", "1000"), ("raft.split_events_per_second", busy_from)];
        self.settings.extend(automatic.map(|(key, value)| (key, value.to_owned())));
        Self { nodes: first, spares: self.spares + later, steps, splits: Vec::new(), ..self }
    }

    /// The same with gateways, and with faults that strike them. `wanted`: so many, whatever the seed says.
    pub(crate) fn with_gateways(mut self, wanted: Option<u8>) -> Self {
        let dice = &mut Dice::new(self.seed ^ GATEWAY_STREAM);
        let drawn = dice.between(0, GATEWAYS_MAX.into()) as u8;
        self.gateways = wanted.unwrap_or(if self.seed > NO_GATEWAYS_UNTIL_SEED { drawn } else { 0 });
        if self.gateways > 0 {
            self.episodes.extend(episodes(
                dice,
                self.lasts_ms,
                MachineRole::Gateway,
                &FaultKind::OF_GATEWAYS,
            ));
            let cache_bytes: u64 = dice.pick(&[0, 1 << 20, 256 << 20, 256 << 20]);
            self.settings.push(("gateway.cache_bytes", cache_bytes.to_string()));
            self.settings.push(("presence.only_watched", dice.pick(&[false, true]).to_string()));
        }
        self
    }

    /// The same, but two of three of the higher seeds have a slow world, and faults that make it slower.
    pub(crate) fn with_slow_world_by_seed(mut self) -> Self {
        let dice = &mut Dice::new(self.seed ^ SLOW_STREAM);
        if self.seed <= QUICK_UNTIL_SEED || dice.between(0, 2) == 0 {
            return self;
        }
        self.slow = Some(SlowWorld {
            line: Line::new(millis(dice.pick(&[0, 0, 20, 70])), dice.pick(&[5_000, 20_000, 100_000])),
            sync: millis(dice.pick(&[0, 0, 0, 20])),
            push: millis(dice.pick(&[20, 100, 1_000])),
            trouble: SlowTrouble {
                lasts: millis(dice.pick(&[1_000, 1_000, 3_000, 3_000, 12_000])),
                kbit_per_second: dice.pick(&[1_000, 2_000, 5_000]),
                sync: millis(dice.pick(&[0, 0, 200, 700])),
                pasted: dice.pick(&[20, 40]),
            },
        });
        self.episodes.extend(episodes(dice, self.lasts_ms, MachineRole::Node, &FaultKind::OF_SLOW_WORLDS));
        if self.is_always_overloaded() {
            self.chat.sends_per_second = 1;
        }
        self
    }

    /// Whether the settings let a shard commit one command in a round trip, and the writers alone need half of that. With
    /// everybody else its queue would never empty, and a sign-up would never end within its client's time limit.
    fn is_always_overloaded(&self) -> bool {
        let sends = self.chat.writers as u32 * self.chat.sends_per_second;
        [BATCH_COMMANDS, ENTRIES_IN_FLIGHT].iter().all(|setting| self.number::<u64>(setting) == 1)
            && self.slow.is_some_and(|slow| (slow.line.round_trip + slow.sync) * sends > millis(500))
    }

    /// Whether no setting names a number of shards.
    pub(crate) fn has_automatic_shards(&self) -> bool {
        self.settings.iter().all(|(key, _)| *key != SHARDS)
    }

    /// How many times larger the cluster is than seeds choose. So much more it has to split and to move.
    pub(crate) fn times_larger(&self) -> u32 {
        if self.has_automatic_shards() { 2 } else { self.nodes.div_ceil(MACHINES_MAX).into() }
    }

    /// The number of shards with which the cluster begins.
    pub(crate) fn first_shards(&self) -> u16 {
        if self.has_automatic_shards() { 1 } else { self.number(SHARDS) }
    }

    fn number<T: std::str::FromStr>(&self, name: &str) -> T {
        let setting = self.settings.iter().find(|(key, _)| *key == name);
        setting.and_then(|(_, value)| value.parse().ok()).expect("a setting with a number")
    }

    /// Begins the names of its users.
    pub(crate) fn name(&self) -> String {
        format!("s{}", self.seed % 1_000_000)
    }
}

fn settings(dice: &mut Dice, seed: u64) -> Vec<(&'static str, String)> {
    let most_entries = if seed > FEW_ENTRIES_UNTIL_SEED { 16 } else { 2 };
    let choices: [(&str, &[u64]); 8] = [
        (SHARDS, &[1, 2, 2, 3, 3, 4, 8]),
        (REPLICATION, &[1, 2, 3, 3, 3, 3, 3, 3, 5]),
        ("raft.checkpoint_ms", &[1_000, 3_000, 60_000]),
        (BATCH_COMMANDS, &[1, 512, 512]),
        (ENTRIES_IN_FLIGHT, &[1, 2, most_entries]),
        ("rooms.hot_tail_events", &[2, 200]),
        ("rooms.idle_hibernate_ms", &[1_000, 300_000]),
        ("presence.grace_ms", &[500, 2_000]),
    ];
    choices.into_iter().map(|(key, values)| (key, dice.pick(values).to_string())).collect()
}

fn episodes(dice: &mut Dice, within_ms: u64, role: MachineRole, possible: &[FaultKind]) -> Vec<FaultEpisode> {
    let kinds: Vec<FaultKind> = (0..dice.between(1, 4)).map(|_| dice.pick(possible)).collect();
    let count = dice.pick(&[0, 1, 2, 3, 4, 6, 9]);
    let mut episodes: Vec<FaultEpisode> = (0..count)
        .map(|_| {
            let (short_ms, long_ms) = dice.pick(&[(10, 300), (300, 1_500), (1_500, 4_000), (3_000, 6_000)]);
            let (at_ms, lasts_ms) = (dice.between(0, within_ms), dice.between(short_ms, long_ms));
            FaultEpisode { at_ms, lasts_ms, kind: dice.pick(&kinds), role, seed: dice.throw() }
        })
        .collect();
    episodes.sort_by_key(|episode| episode.at_ms);
    episodes
}

fn steps(dice: &mut Dice, within_ms: u64) -> Vec<(u64, OperatorStep)> {
    let count = dice.pick(&[0, 1, 1, 2, 3]);
    (0..count).map(|_| (dice.between(0, within_ms / count), dice.pick(&OperatorStep::WEIGHTED))).collect()
}

/// A split takes a moment, so most are asked for just before a fault.
fn splits(dice: &mut Dice, plan: &Plan) -> Vec<(u64, u16)> {
    let count = dice.pick(&[0, 0, 0, 1, 1, 2]);
    let mut splits: Vec<(u64, u16)> = (0..count)
        .map(|_| {
            let at_ms = if plan.episodes.is_empty() || dice.between(0, 2) == 0 {
                dice.between(0, plan.lasts_ms)
            } else {
                dice.pick(&plan.episodes).at_ms.saturating_sub(dice.between(0, 600))
            };
            (at_ms, dice.pick(&[1, 1, 2, 3, 5]))
        })
        .collect();
    splits.sort_unstable();
    splits
}

impl fmt::Display for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { seed, nodes, spares, step_ms, latency_ms_max, disk_ms_max, limits, chat, .. } = self;
        writeln!(f, "seed {seed}: {nodes} nodes and {spares} spare machines")?;
        if self.gateways > 0 {
            let first = nodes + spares + 1;
            writeln!(
                f,
                "{} gateways, on the machines from {first} on; clients call them nodes",
                self.gateways
            )?;
        }
        writeln!(
            f,
            "steps of {step_ms} ms, latency up to {latency_ms_max} ms, disks up to {disk_ms_max} ms"
        )?;
        if let Some(slow) = &self.slow {
            writeln!(f, "{slow:?}")?;
        }
        let settings: Vec<String> =
            self.settings.iter().map(|(key, value)| format!("{key}={value}")).collect();
        write!(f, "{}", settings.join(" "))?;
        limits.as_ref().map_or(Ok(()), |limits| write!(f, "\n{limits:?}\n{chat:?}"))
    }
}

//! What goes wrong by itself, for a while. Any number of faults may overlap, so a majority may be lost. Disks are lost only
//! in `operator`, which first looks whether the cluster can spare them.

use std::sync::atomic::Ordering::SeqCst;
use std::time::Duration;

use madang_tests::schedule::Dice;
use tokio::time::sleep;
use turmoil::Sim;

use crate::line::Line;
use crate::machine::{Machine, MachineRole};
use crate::plan::FaultEpisode;
use crate::script::{SimCluster, millis};
use crate::timeline::{count_fault, note};
use crate::world::World;

const DAY_MS: i64 = 86_400_000;
/// How often to look whether a node has stopped.
const LOOK_EVERY: Duration = Duration::from_millis(50);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultKind {
    /// kill -9: its connections close.
    Kill,
    KillAll,
    /// The same, but the other nodes hear nothing of it.
    PowerCut,
    /// SIGTERM.
    Restart,
    /// SIGSTOP.
    Pause,
    /// The same, and its steady clock stands still.
    Suspend,
    /// One node is cut off from all others.
    Isolate,
    /// Some nodes are cut off from the rest.
    Split,
    /// A node hears the others and is not heard, or the other way round.
    OneWay,
    CutLink,
    Delay,
    SlowDisk,
    WrongClock,
    /// The lines of one node lose most of their bandwidth.
    ThinLines,
    /// Every sync on every node is slow.
    SlowSyncs,
    SlowPushes,
}

impl FaultKind {
    pub(crate) const ALL: [Self; 13] = [
        Self::Kill,
        Self::KillAll,
        Self::PowerCut,
        Self::Restart,
        Self::Pause,
        Self::Suspend,
        Self::Isolate,
        Self::Split,
        Self::OneWay,
        Self::CutLink,
        Self::Delay,
        Self::SlowDisk,
        Self::WrongClock,
    ];

    pub(crate) const OF_SLOW_WORLDS: [Self; 3] = [Self::ThinLines, Self::SlowSyncs, Self::SlowPushes];

    /// What strikes gateways. Each start is that of a new gateway, so a kill or a restart replaces one.
    pub(crate) const OF_GATEWAYS: [Self; 12] = [
        Self::Kill,
        Self::KillAll,
        Self::PowerCut,
        Self::Restart,
        Self::Pause,
        Self::Suspend,
        Self::Isolate,
        Self::Isolate,
        Self::OneWay,
        Self::CutLink,
        Self::Delay,
        Self::WrongClock,
    ];
}

/// What a link does to segments.
#[derive(Clone, Copy, Debug)]
pub(crate) enum LinkFault {
    /// They come when it is mended, as TCP repeats them.
    Holds,
    Drops,
    DropsOneWay,
    DelaysUpTo(Duration),
}

type MachineLink = (&'static Machine, &'static Machine);

/// Waits for the episode's time, strikes, and repairs.
pub(crate) async fn run(world: &'static World, episode: FaultEpisode) {
    sleep(Duration::from_millis(episode.at_ms)).await;
    let machines: Vec<&'static Machine> = match episode.role {
        MachineRole::Node => world.in_service(),
        MachineRole::Gateway => world.gateways.iter().collect(),
    };
    let dice = &mut Dice::new(episode.seed);
    let (victim, lasts) = (dice.pick(&machines), Duration::from_millis(episode.lasts_ms));
    let kind = format!("{}{:?}", if victim.is_gateway() { "Gateway" } else { "" }, episode.kind);
    let (links, how) = links(episode.kind, victim, world, dice);
    let names: Vec<String> =
        links.iter().map(|(from, to)| format!("{}-{}", from.number, to.number)).collect();
    let detail =
        if links.is_empty() { String::new() } else { format!("; links {}: {how:?}", names.join(" ")) };
    count_fault(&kind, format_args!("{victim}, for {lasts:?}{detail}"));
    break_links(world, links.clone(), how);
    let (cluster, usual) = (SimCluster::new(world), || world.plan.slow.expect("a slow world"));
    match episode.kind {
        FaultKind::Kill | FaultKind::PowerCut | FaultKind::KillAll => {
            let victims = if episode.kind == FaultKind::KillAll { machines } else { vec![victim] };
            victims.iter().for_each(|machine| machine.kill(world));
            sleep(lasts).await;
            victims.iter().for_each(|machine| machine.start(world));
        }
        FaultKind::Restart => {
            if let Some((process, node)) = victim.process().zip(victim.node()) {
                node.terminate.notify_one();
                while !process.has_ended.load(SeqCst) {
                    sleep(LOOK_EVERY).await;
                }
                sleep(lasts).await;
                victim.start(world);
            }
        }
        FaultKind::Pause | FaultKind::Suspend => {
            if let Some(process) = victim.process() {
                process.is_suspended.store(episode.kind == FaultKind::Suspend, SeqCst);
                process.pauses.fetch_add(1, SeqCst);
                sleep(lasts).await;
                process.pauses.fetch_sub(1, SeqCst);
            }
        }
        FaultKind::SlowDisk => {
            victim.disk_ms_max.store(dice.pick(&[200, 800, 2_500]), SeqCst);
            sleep(lasts).await;
            victim.disk_ms_max.store(world.plan.disk_ms_max, SeqCst);
        }
        FaultKind::WrongClock => {
            let error_ms = dice.pick(&[3_000, 90_000, 3_600_000, 400 * DAY_MS]) * dice.pick(&[1, -1]);
            note(format_args!("the clock of {victim} is {error_ms} ms ahead"));
            victim.clock_error_ms.store(error_ms, SeqCst);
            sleep(lasts).await;
            victim.clock_error_ms.store(0, SeqCst);
        }
        FaultKind::ThinLines => {
            cluster.set_lines_of(victim, Line::new(usual().line.round_trip, dice.pick(&[250, 1_000])));
            sleep(lasts).await;
            cluster.set_lines_of(victim, usual().line);
        }
        FaultKind::SlowSyncs => {
            cluster.slow_syncs(millis(dice.pick(&[200, 700])));
            sleep(lasts).await;
            cluster.slow_syncs(usual().sync);
        }
        FaultKind::SlowPushes => {
            cluster.delay_pushes(millis(dice.pick(&[3_000, 8_000])));
            sleep(lasts).await;
            cluster.delay_pushes(usual().push);
        }
        _ => sleep(lasts).await,
    }
    mend_links(world, links);
    note(format_args!("== {kind} of {victim} is over"));
}

/// The links between nodes and gateways that a fault breaks, and how. Clients reach every machine.
fn links(
    kind: FaultKind,
    victim: &'static Machine,
    world: &'static World,
    dice: &mut Dice,
) -> (Vec<MachineLink>, LinkFault) {
    let others = |inside: &[&Machine]| -> Vec<&'static Machine> {
        // Gateways have no links to each other.
        let linked = world.all_machines().filter(|other| !(victim.is_gateway() && other.is_gateway()));
        linked.filter(|other| inside.iter().all(|it| it.number != other.number)).collect()
    };
    let around = |inside: &[&'static Machine]| -> Vec<MachineLink> {
        inside.iter().flat_map(|from| others(inside).into_iter().map(move |to| (*from, to))).collect()
    };
    let (all, cut) = (around(&[victim]), dice.pick(&[LinkFault::Holds, LinkFault::Drops]));
    match kind {
        FaultKind::PowerCut => (all, LinkFault::Drops),
        FaultKind::Isolate => (all, cut),
        FaultKind::Split => {
            let with = others(&[victim]).into_iter().filter(|_| dice.between(0, 2) == 0);
            (around(&with.chain([victim]).collect::<Vec<_>>()), cut)
        }
        FaultKind::OneWay if dice.pick(&[true, false]) => (all, LinkFault::DropsOneWay),
        FaultKind::OneWay => (all.into_iter().map(|(from, to)| (to, from)).collect(), LinkFault::DropsOneWay),
        FaultKind::CutLink if !all.is_empty() => (vec![dice.pick(&all)], cut),
        FaultKind::Delay => {
            (all, LinkFault::DelaysUpTo(Duration::from_millis(dice.pick(&[300, 1_000, 3_000]))))
        }
        _ => (Vec::new(), cut),
    }
}

pub(crate) fn break_links(world: &World, links: Vec<MachineLink>, how: LinkFault) {
    world.change_network(move |network| {
        for (from, to) in links.iter().map(|(from, to)| (from.ip(), to.ip())) {
            match how {
                LinkFault::Holds => network.hold(from, to),
                LinkFault::Drops => network.partition(from, to),
                LinkFault::DropsOneWay => network.partition_oneway(from, to),
                LinkFault::DelaysUpTo(latency) => network.set_link_max_message_latency(from, to, latency),
            }
        }
    });
}

pub(crate) fn mend_links(world: &World, links: Vec<MachineLink>) {
    let latency = Duration::from_millis(world.plan.latency_ms_max);
    world.change_network(move |network| {
        for (from, to) in links {
            network.release(from.ip(), to.ip());
            network.repair(from.ip(), to.ip());
            set_latency(network, (from, to), latency);
        }
    });
}

/// Gives links another line, in both directions. A link that is cut stays so.
pub(crate) fn set_lines(world: &World, links: Vec<MachineLink>, line: Line) {
    let latency = Duration::from_millis(world.plan.latency_ms_max);
    world.change_network(move |network| {
        for (from, to) in links {
            from.kernel.set_line_to(to.ip(), line);
            to.kernel.set_line_to(from.ip(), line);
            set_latency(network, (from, to), latency);
        }
    });
}

/// A segment takes half of the line's round trip, or up to the plan's `latency` if that is longer.
fn set_latency(network: &mut Sim<'static>, (from, to): MachineLink, latency: Duration) {
    let one_way = from.kernel.line_to(to.ip()).round_trip / 2;
    network.set_link_latency(from.ip(), to.ip(), one_way);
    network.set_link_max_message_latency(from.ip(), to.ip(), latency.max(one_way));
}

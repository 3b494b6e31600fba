//! One run, as the process of the clients and the operator sees it: the cluster forms, people chat while faults strike and
//! the operator works, all is mended, and what people were told is checked.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::join_all;
use madang_rules::meta::NodeState;
use madang_tests::checker;
use madang_tests::record::{ClientResume, NodeIndex, RecordClock};
use madang_tests::workload::Workload;
use tokio::time::sleep;

use crate::machine::Machine;
use crate::neighbours::Neighbours;
use crate::operator::{PATIENCE, SimOperator};
use crate::recovery::Paster;
use crate::script::SimCluster;
use crate::shop::Shop;
use crate::timeline::{self, complain, count_path, note};
use crate::world::World;
use crate::{calm, faults, outage, visits};

/// How often to look at what META says of the nodes.
const LOOK_EVERY: Duration = Duration::from_millis(100);

pub(crate) async fn run(world: &'static World) {
    let (plan, clock, mut operator) = (&world.plan, RecordClock::start(), SimOperator::new(world));
    world.install_first_nodes();
    tokio::task::spawn_local(note_states(world));
    operator.prepare().await;
    if !operator.wait_until_whole().await {
        return;
    }
    for gateway in &world.gateways {
        SimCluster::new(world).replace_gateway(gateway).await;
    }

    let (urls, name): (Vec<String>, _) = (world.all_machines().map(Machine::url).collect(), plan.name());
    let later = (usize::from(plan.spares), usize::from(plan.gateways));
    let begun = Workload::begin_with_gateways(clock, &urls, later, &name, plan.chat);
    let gateways_first: Vec<String> =
        world.gateways.iter().chain(&world.machines).map(Machine::url).collect();
    let (chat, mut neighbours, mut shop) =
        tokio::join!(begun, Neighbours::meet(world, &gateways_first), Shop::open(world, &gateways_first));
    if plan.has_old_messages {
        neighbours.pass_a_night().await;
    }
    let paster = match plan.slow {
        Some(slow) => Some(Paster::slow_down(world, slow).await),
        None => None,
    };
    note(format_args!("== people chat"));
    // Tasks of their own: one more branch of a `join!` would change the order of the others, also without gateways.
    let visit = |gateway: &'static Machine| tokio::task::spawn_local(visits::repeat(world, gateway));
    let visits: Vec<_> = world.gateways.iter().map(visit).collect();
    let struck = join_all(plan.episodes.iter().map(|episode| faults::run(world, *episode)));
    let (speaker, rooms) = neighbours.speaker_with_rooms();
    let mut outage = Duration::ZERO;
    let mended = async {
        tokio::join!(struck, operator.work(), sleep(Duration::from_millis(plan.lasts_ms)));
        note(format_args!("== the faults are over"));
        let is_whole = operator.wait_until_whole().await;
        if !(is_whole && plan.has_outage) {
            return is_whole;
        }
        outage = outage::run(world, &speaker, &rooms).await;
        operator.wait_until_whole().await
    };
    let (is_whole, (), ()) = tokio::join!(mended, neighbours.talk(), shop.trade());
    for visits in visits {
        visits.await.expect("the visits end well");
    }
    note(format_args!("== people stop talking"));

    let mut settled = chat.settle(PATIENCE).await;
    settled.unanswered.iter().for_each(|send| complain(format!("without an answer: {send}")));
    settled.complaints.iter().for_each(|odd| complain(format!("an odd answer: {odd}")));
    if !is_whole {
        return timeline::add_record(&settled.record, 0);
    }
    let place = |machine: &Machine| (NodeIndex(usize::from(machine.number) - 1), machine.url());
    let gateways = world.gateways.iter().filter(|gateway| gateway.is_in_service());
    let nodes: Vec<_> = world.in_service().into_iter().chain(gateways).map(place).collect();
    let (logs, ()) = tokio::join!(settled.read_back(&nodes), calm::check(world, &neighbours, &shop));
    settled.record.first_shards = Some(plan.first_shards());
    settled.record.outage = outage;
    let verdict = checker::check(&settled.record, &logs);
    timeline::add_record(&settled.record, verdict.acked);
    if !verdict.is_clean() {
        complain(verdict.to_string());
    }
    for (path, answer) in [("resume ok", ClientResume::Ok), ("resume limited", ClientResume::Limited)] {
        count_path(path, verdict.coverage.answered(answer) as u64);
    }
    if verdict.coverage.answered(ClientResume::Reset) > 0 {
        complain("a resume was answered with `reset`, although the cluster has lost nothing".to_owned());
    }
    if let Some(paster) = paster {
        paster.check_recovery(world).await;
    }
    world.all_machines().filter_map(Machine::node).for_each(|node| node.count_paths());
}

/// Notes each state of a node, and each split that has ended, when the first one knows of it.
async fn note_states(world: &'static World) {
    let (mut known, mut shards) = (BTreeSet::new(), world.plan.first_shards());
    count_path("stand-in", 0);
    count_path("shard split", 0);
    loop {
        sleep(LOOK_EVERY).await;
        for node in world.machines.iter().filter_map(Machine::node) {
            let Some(meta) = node.cluster().map(|cluster| cluster.meta().borrow().clone()) else { continue };
            while shards + u16::from(meta.split().is_some()) < meta.shards {
                note(format_args!("META: shard {shards} is split off"));
                count_path("shard split", 1);
                shards += 1;
            }
            for (id, row) in
                meta.nodes.iter().filter(|(id, row)| known.insert((**id, row.state, row.since_ms)))
            {
                note(format_args!("META: id {id} at {} is {}", row.peer, row.state));
                count_path("stand-in", (row.state == NodeState::Away).into());
            }
        }
    }
}

//! The tests that are [scripts](crate::script), one file for each promise.

use crate::script::Script;

/// A script, and its name as a test.
pub(crate) type NamedScript = (&'static str, fn() -> Script);

/// Lists the scripts of a file. One that is forgotten here is dead code, which the compiler reports.
macro_rules! scripts {
    ($($name:ident),+ $(,)?) => {
        pub(super) const SCRIPTS: &[super::NamedScript] =
            &[$((concat!(module_path!(), "::", stringify!($name)), $name)),+];
    };
}

mod account_times;
mod automatic_shards;
mod badges;
mod batching;
mod cache_hits;
mod careful_retention;
mod catching_up;
mod clock;
mod costs;
mod crowds;
mod cursors;
mod drain;
mod ended;
mod failover;
mod far_files;
mod far_gateway;
mod forwarding;
mod gateway_cache;
mod gateways;
mod growth;
mod imports;
mod lagging_replica;
mod late_split;
mod lead_region;
mod leaving_in_resume;
mod life;
mod lost_shard;
mod mail;
mod majority;
mod many_accounts;
mod merged_messages;
mod new_replicas;
mod notification_costs;
mod phones;
mod placement;
mod presence;
mod product_posts;
mod reach;
mod readiness;
mod resume;
mod ring;
mod row_cache;
mod screens;
mod session_costs;
mod slow_disks;
mod slow_lines;
mod slow_pushes;
mod slow_recipients;
mod splits;
mod stories;
mod streamed_feeds;
mod watchers;

const FILES: &[&[NamedScript]] = &[
    account_times::SCRIPTS,
    automatic_shards::SCRIPTS,
    badges::SCRIPTS,
    batching::SCRIPTS,
    cache_hits::SCRIPTS,
    careful_retention::SCRIPTS,
    catching_up::SCRIPTS,
    clock::SCRIPTS,
    costs::SCRIPTS,
    crowds::SCRIPTS,
    cursors::SCRIPTS,
    drain::SCRIPTS,
    ended::SCRIPTS,
    failover::SCRIPTS,
    far_files::SCRIPTS,
    far_gateway::SCRIPTS,
    forwarding::SCRIPTS,
    gateway_cache::SCRIPTS,
    gateways::SCRIPTS,
    growth::SCRIPTS,
    lagging_replica::SCRIPTS,
    late_split::SCRIPTS,
    lead_region::SCRIPTS,
    leaving_in_resume::SCRIPTS,
    life::SCRIPTS,
    lost_shard::SCRIPTS,
    mail::SCRIPTS,
    majority::SCRIPTS,
    many_accounts::SCRIPTS,
    merged_messages::SCRIPTS,
    new_replicas::SCRIPTS,
    notification_costs::SCRIPTS,
    phones::SCRIPTS,
    placement::SCRIPTS,
    presence::SCRIPTS,
    product_posts::SCRIPTS,
    reach::SCRIPTS,
    readiness::SCRIPTS,
    resume::SCRIPTS,
    ring::SCRIPTS,
    row_cache::SCRIPTS,
    screens::SCRIPTS,
    session_costs::SCRIPTS,
    slow_disks::SCRIPTS,
    slow_lines::SCRIPTS,
    slow_pushes::SCRIPTS,
    slow_recipients::SCRIPTS,
    splits::SCRIPTS,
    stories::SCRIPTS,
    streamed_feeds::SCRIPTS,
    watchers::SCRIPTS,
];

/// All scripts, named like `scripts::failover::a_room_goes_on_when_its_leader_is_killed`.
pub(crate) fn all() -> impl Iterator<Item = NamedScript> {
    FILES.iter().copied().flatten().map(|(name, script)| (name.trim_start_matches("sim::"), *script))
}

/// The position in [`all`] of the only script whose name contains this text.
pub(crate) fn find(part: &str) -> Result<usize, String> {
    let found: Vec<_> =
        all().map(|(name, _)| name).enumerate().filter(|(_, name)| name.contains(part)).collect();
    match found[..] {
        [(position, _)] => Ok(position),
        [] => Err(format!("no script has \"{part}\" in its name; they are in tests/sim/src/scripts")),
        _ => Err(format!("several scripts have \"{part}\" in their names: {found:?}")),
    }
}

/// The script at a position that [`find`] has returned.
pub(crate) fn at(position: usize) -> NamedScript {
    all().nth(position).expect("the position of a script")
}

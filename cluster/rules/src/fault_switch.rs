//! Guarantees that a node breaks on purpose, so that the tests of these guarantees can fail. This is never a
//! setting. Code that starts a cluster chooses [`FaultSwitch::None`], or logs an error that says what will go
//! wrong.

/// The guarantee that is broken.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum FaultSwitch {
    /// None.
    #[default]
    None,
    /// A command is answered when its entry is in the leader's own log, before other nodes have it.
    AckBeforeCommit,
    /// A repeated send is not recognised as a repeat. All nodes must be started with it, otherwise their rows
    /// differ.
    WithoutDedup,
    /// The rows of a backup are not those of one moment, but of when each part is read.
    BackupWithoutCut,
    /// A node whose rows are damaged does not tell the others.
    DamageUntold,
    /// A gateway answers from its cache although it has no lease for the shard.
    CacheIgnoresLease,
    /// A gateway answers from its cache although an event has outdated the entry.
    CacheIgnoresStamp,
    /// A shard stores that its events have notified everybody before they have.
    NoticedTooEarly,
    /// Messages that are held back for a room's summary are forgotten.
    HeldNoticesLost,
    /// The rooms in flight of a fan-out stay few, however slow the push service is.
    FixedRoomWindows,
    /// A fan-out waits for a shard of users as long as that has a majority.
    UnprobedShards,
    /// A notification that has gone out is not stored until those that left with it have a result too.
    SentWaitsForSlowest,
    /// A notification that was sent before it was stored is not reviewed afterwards.
    SentUnreviewed,
    /// A notification that has waited for its push service goes to the devices that the user had before.
    SentToEndedDevice,
    /// Badges and inboxes lack the notifications that are not stored yet.
    SentUnlisted,
    /// An operation reads the rows of other nodes one by one.
    SingleReads,
}

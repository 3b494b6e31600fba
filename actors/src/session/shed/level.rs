//! The shed levels, and what is left out at each.

use madang_rules::meta::ShedLimits;
use serde::{Deserialize, Serialize};

/// What is shed in a room, in this order. Sent between nodes: the number of a variant (its serde name) never
/// changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum ShedClass {
    /// Typing notices.
    #[serde(rename = "1")]
    Typing,
    /// Presence changes.
    #[serde(rename = "2")]
    Presence,
    /// Read and delivery receipts.
    #[serde(rename = "3")]
    Receipts,
    /// Events that only change a count: reactions, votes, joins and leaves. They stay in the log.
    #[serde(rename = "4")]
    Reactions,
    /// One frame for each event: events within a moment come together; on a busy node within a tenth of a second, or
    /// longer in large rooms.
    #[serde(rename = "5")]
    Coalesced,
    /// The events themselves: only the newest seq of the log is pushed.
    #[serde(rename = "6")]
    Heads,
}

impl ShedClass {
    /// All classes in the order in which they are shed.
    pub const ALL: [Self; 6] =
        [Self::Typing, Self::Presence, Self::Receipts, Self::Reactions, Self::Coalesced, Self::Heads];

    /// Its name in the client protocol.
    pub fn name(self) -> &'static str {
        match self {
            Self::Typing => "typing",
            Self::Presence => "presence",
            Self::Receipts => "receipts",
            Self::Reactions => "reactions",
            Self::Coalesced => "coalesced",
            Self::Heads => "heads",
        }
    }

    /// The number of deliveries a second at which it is shed; 0: never.
    pub(super) fn limit(self, limits: &ShedLimits) -> u64 {
        u64::from(match self {
            Self::Typing => limits.typing,
            Self::Presence => limits.presence,
            Self::Receipts => limits.receipts,
            Self::Reactions => limits.reactions,
            Self::Coalesced => limits.coalesced,
            Self::Heads => limits.heads,
        })
    }

    fn bit(self) -> u8 {
        match self {
            Self::Typing => 1,
            Self::Presence => 1 << 1,
            Self::Receipts => 1 << 2,
            Self::Reactions => 1 << 3,
            Self::Coalesced => 1 << 4,
            Self::Heads => 1 << 5,
        }
    }
}

/// A room's shed level: the last class that is shed; `None`: nothing is.
pub type ShedLevel = Option<ShedClass>;

/// What is shed in a room: all classes up to the level, except those that META has switched off.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct ShedSteps(u8);

impl ShedSteps {
    /// What is shed at a level.
    pub(super) fn at(level: ShedLevel, limits: &ShedLimits) -> Self {
        let taken = |class: &ShedClass| Some(*class) <= level && class.limit(limits) > 0;
        Self(ShedClass::ALL.iter().copied().filter(taken).fold(0, |all, class| all | class.bit()))
    }

    /// Whether this class is shed.
    pub(crate) fn has(self, class: ShedClass) -> bool {
        self.0 & class.bit() != 0
    }

    /// All shed classes, in order.
    pub(crate) fn classes(self) -> Vec<ShedClass> {
        ShedClass::ALL.into_iter().filter(|class| self.has(*class)).collect()
    }
}

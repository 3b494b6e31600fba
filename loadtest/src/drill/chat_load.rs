//! A chat as the load of a drill on its own cluster.

use std::time::Duration;

use super::DrillSetting;
use super::faults::Wrong;
use crate::chat::{ChatOptions, ChatReport, Faults, Load, Plan, Vocabulary};
use crate::client::ClientRoomKind;
use crate::goose_attack::{AttackOptions, Tables};
use crate::local::LocalCluster;

/// Deliveries of which one becomes a row of goose's report.
const HEAR_EVERY: u64 = 1_000;

/// One load, and how long it lasts.
#[derive(Debug, Clone, Copy)]
pub(super) struct ChatLoad {
    /// A letter that sets its users and rooms apart from those of the other loads.
    pub(super) letter: char,
    pub(super) plan: Plan,
    pub(super) load: Load,
    /// Not counted.
    pub(super) warm_up: Duration,
    pub(super) duration: Duration,
}

impl ChatLoad {
    /// The load in open rooms, spread over all nodes.
    pub(super) fn options(
        self,
        setting: &DrillSetting,
        cluster: &LocalCluster,
    ) -> anyhow::Result<ChatOptions> {
        let list = cluster.nodes(cluster.len())?;
        let url = list.first().to_owned();
        Ok(ChatOptions {
            nodes: list,
            plan: self.plan,
            room_kind: ClientRoomKind::Open,
            load: self.load,
            text_bytes: 200,
            words: Vocabulary::MadeUp,
            warm_up: self.warm_up,
            duration: self.duration,
            drain: Duration::from_secs(10),
            hear_every: HEAR_EVERY,
            server_pids: cluster.pids(),
            run_id: format!("{}{}", setting.run_id, self.letter),
            sign_ups_at_once: 8,
            command_timeout: Duration::from_secs(30),
            attack: AttackOptions {
                url,
                users: 0,
                ramp: 500,
                goose_reports: Vec::new(),
                thresholds: Vec::new(),
                tables: Tables::Hidden,
            },
        })
    }
}

impl Wrong {
    /// Adds what went wrong in a chat.
    pub(super) fn add_chat(&mut self, chat: &ChatReport) {
        self.add_heard(Faults {
            missing: chat.missing,
            doubled: chat.doubled,
            out_of_order: chat.out_of_order,
            changed: chat.changed,
        });
        if chat.disconnects + chat.failed > 0 {
            let (lost, failed) = (chat.disconnects, chat.failed);
            let why = chat.failure.clone().unwrap_or_default();
            self.add_complaints(&[format!("{lost} connections lost, {failed} sends failed: {why}")]);
        }
    }
}

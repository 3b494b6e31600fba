//! Runs a chat, from signing up to the report.

use std::sync::Arc;

use super::goose_user::scenario;
use super::report::ChatReport;
use super::shared_state::ChatHall;
use crate::chat::options::ChatOptions;
use crate::goose_attack::AttackOptions;

/// Runs a chat.
pub async fn run(options: &ChatOptions) -> anyhow::Result<ChatReport> {
    let hall = ChatHall::open(options.clone()).await?;
    let conductor = tokio::spawn(Arc::clone(&hall).conduct());
    let attack = AttackOptions { users: options.plan.users, ..options.attack.clone() };
    let attacked = crate::goose_attack::run(&attack, scenario(&hall)).await;
    conductor.abort();
    let wrong = attacked?;
    Ok(ChatReport { wrong, ..hall.report()? })
}

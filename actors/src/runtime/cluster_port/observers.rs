//! Finds who sees a user's presence besides the members of the user's rooms, and who never does.

use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::UserId;
use madang_model::row::{Blocked, Relation};

/// Rows in one read. There may be many more rows than contacts or blocks: ended relations keep their row, so
/// that late messages about them are recognized.
const PAGE_ROWS: usize = 1_000;

/// The users who are treated specially in presence.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Observers {
    /// The user's contacts, who always see it.
    pub contacts: Vec<UserId>,
    /// The users whom the user blocks, who never see it.
    pub blocked: Vec<UserId>,
}

/// Reads them from the user's shard.
pub(super) async fn read_observers(reader: &ShardReader, user: &UserId) -> Result<Observers, ClusterError> {
    let mut circle = Observers::default();
    // Most users have neither, which one row shows.
    let Some(people) = reader.people(user).await? else { return Ok(circle) };
    let mut after = None;
    while circle.contacts.len() < people.contacts as usize {
        let rows = reader.contacts(user, after.as_ref(), PAGE_ROWS).await?;
        let Some((last, _)) = rows.last() else { break };
        after = Some(last.clone());
        let contacts = rows.into_iter().filter(|(_, row)| row.relation() == Relation::Contact);
        circle.contacts.extend(contacts.map(|(other, _)| other));
    }
    let mut after = None;
    while circle.blocked.len() < people.blocks as usize {
        let rows = reader.blocks(user, after.as_ref(), PAGE_ROWS).await?;
        let Some((last, _)) = rows.last() else { break };
        after = Some(last.clone());
        let blocked = rows.into_iter().filter(|(_, row)| row.blocked == Blocked::Yes);
        circle.blocked.extend(blocked.map(|(other, _)| other));
    }
    Ok(circle)
}

#[cfg(test)]
mod tests {
    use madang_cluster::{Cluster, ClusterOptions};
    use madang_model::row::{ContactSide, Effect};
    use madang_rules::command::{AccountOp, ContactOp, Op};
    use madang_storage::{LogOptions, LogStore, StateOptions, StateStore};
    use tokio::sync::oneshot;

    use super::*;
    use crate::tests::fake_cluster::user;
    use crate::tests::test_node::run;

    /// Submits the commands together and waits for all responses.
    async fn all(cluster: &Cluster, ops: impl Iterator<Item = Op>) {
        let shard = cluster.slots().of_user(&user("jun"));
        let begin = |op| {
            let (response, receiver) = oneshot::channel();
            cluster.submit(shard, op, Box::new(|outcome| response.send(outcome).unwrap()));
            receiver
        };
        for response in ops.map(begin).collect::<Vec<_>>() {
            response.await.unwrap().unwrap().unwrap();
        }
    }

    #[test]
    fn a_block_and_a_contact_behind_pages_of_ended_ones_are_found() {
        run(async {
            let dir = tempfile::tempdir().unwrap();
            let log = LogStore::open(&dir.path().join("log"), &LogOptions::default()).unwrap();
            let state = StateStore::open(&dir.path().join("state"), &StateOptions::default()).unwrap();
            let options = ClusterOptions { shards: 1, ..ClusterOptions::default() };
            let cluster = Cluster::start(options, log, state).await.unwrap();
            let (jun, home) = (user("jun"), cluster.slots().of_user(&user("jun")));
            let people = |op| Op::User { user: user("jun"), op: AccountOp::Contact(op) };
            let op = AccountOp::SignUp {
                display_name: "Jun".to_owned(),
                password_hash: String::new(),
                names: vec![],
            };
            cluster.propose(home, Op::User { user: jun.clone(), op }).await.unwrap().unwrap();
            let others: Vec<UserId> = (0..=PAGE_ROWS).map(|n| user(&format!("a{n}"))).collect();
            for some in others.chunks(250) {
                let ended = |other: &UserId| {
                    let (request, remove) =
                        (ContactOp::Request(other.clone()), ContactOp::Remove(other.clone()));
                    let (block, unblock) =
                        (ContactOp::Block(other.clone()), ContactOp::Unblock(other.clone()));
                    [request, remove, block, unblock].map(people)
                };
                all(&cluster, some.iter().flat_map(ended)).await;
            }
            let (friend, foe) = (user("z-friend"), user("z-foe"));
            let yes = ContactSide { version: 1, given: 1, ..ContactSide::default() };
            let response = Effect::Contact { from: friend.clone(), to: jun.clone(), side: yes };
            let request = people(ContactOp::Request(friend.clone()));
            let last = [request, Op::Effect(response), people(ContactOp::Block(foe.clone()))];
            all(&cluster, last.into_iter()).await;
            let reader = cluster.reader(home).await.unwrap();
            let expected = Observers { contacts: vec![friend], blocked: vec![foe] };
            assert_eq!(read_observers(&reader, &jun).await.unwrap(), expected);
            cluster.shutdown().await.unwrap();
        });
    }
}

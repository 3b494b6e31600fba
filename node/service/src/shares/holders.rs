//! Whose share an account uses: its own, or its owner's if it is a user's bot. Each bot of the product has its own.

use std::collections::BTreeMap;

use madang_cluster::Cluster;
use madang_model::id::UserId;
use parking_lot::Mutex;

/// With so many known bots, all are forgotten.
const KNOWN_MAX: usize = 50_000;

/// Remembers the holders of bots, whose owners never change.
#[derive(Default)]
pub(crate) struct BotHolders(Mutex<BTreeMap<UserId, UserId>>);

impl BotHolders {
    /// Like [`holder_of`].
    pub(crate) async fn of(&self, cluster: &Cluster, bot: &UserId) -> UserId {
        if let Some(holder) = self.0.lock().get(bot) {
            return holder.clone();
        }
        let Some(holder) = read_holder(cluster, bot).await else { return bot.clone() };
        let mut known = self.0.lock();
        if known.len() >= KNOWN_MAX {
            known.clear();
        }
        known.insert(bot.clone(), holder.clone());
        holder
    }
}

/// The holder of any account. One that cannot be read now uses its own share.
pub(crate) async fn holder_of(cluster: &Cluster, user: &UserId) -> UserId {
    read_holder(cluster, user).await.unwrap_or_else(|| user.clone())
}

async fn read_holder(cluster: &Cluster, user: &UserId) -> Option<UserId> {
    // Any replica that has the account will do.
    let reader = cluster.reader_now(cluster.slots().of_user(user)).ok()?;
    let account = reader.user(user).await.ok()??;
    Some(account.bot_owner().filter(|owner| !owner.is_server()).unwrap_or(user).clone())
}

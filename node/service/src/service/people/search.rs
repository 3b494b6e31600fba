//! Searches for users by the beginning of their ids and names.

use futures_util::future::{try_join, try_join_all};
use futures_util::{StreamExt, TryStreamExt, stream};
use madang_actors::session::views::ProfileView;
use madang_cluster::{Name, SiblingReaders};
use madang_model::id::{ShardId, UserId};
use madang_protocol::Operation;
use madang_protocol::people::{FindUsers, People, Person};
use madang_protocol::rows::picture_path;
use serde::{Deserialize, Serialize};

use super::name_merge::NameMerge;
use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::views::PROFILES;
use crate::service::{Service, ServiceError, page_cursor};

/// Rows of one list that are read at the same time.
const READS_AT_ONCE: usize = 32;

/// Which names a search finds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum NameIndex {
    /// Those of users whom everybody may find.
    Public,
    /// All names.
    All,
    /// The id of each account, whatever the prefix.
    Ids,
}

lookup!(FIRST_NAMES version 1 (
    readers, (index, prefix): (NameIndex, String), (shard, (after, count)): (ShardId, (Option<Name>, usize))
) -> Vec<Name> {
    let reader = readers.of(*shard).await?;
    Ok(match index {
        NameIndex::Public => reader.names(prefix, after.as_ref(), *count).await?,
        NameIndex::All => reader.all_names(prefix, after.as_ref(), *count).await?,
        NameIndex::Ids => reader.account_ids(after.as_ref(), *count).await?,
    })
});

impl ShardReaders {
    /// The first names of all shards that begin with `prefix`, in order, after `after`: at most `limit`.
    pub(crate) async fn names(
        &self,
        index: NameIndex,
        prefix: &str,
        after: Option<&Name>,
        limit: usize,
    ) -> Result<Vec<Name>, ServiceError> {
        // Siblings on this node are read in one scan. Each other shard is a source of its own.
        let (here, elsewhere): (Vec<_>, Vec<_>) =
            self.shards().partition(|shard| self.node_for(*shard).is_none());
        let readers = here
            .into_iter()
            .map(|shard| self.if_available(shard, async move { self.of(shard).await.cloned() }));
        let groups = SiblingReaders::group(try_join_all(readers).await?.into_iter().flatten().collect());
        let slots_of =
            |shard: &ShardId| usize::from(self.slots().range(*shard).to - self.slots().range(*shard).from);
        let sizes: Vec<usize> =
            groups.iter().map(SiblingReaders::slot_count).chain(elsewhere.iter().map(slots_of)).collect();
        let (mut merge, asked) = (NameMerge::new(&sizes, after, limit), (index, prefix.to_owned()));
        while !merge.reads.is_empty() {
            let (mut reads, mut keys) = (Vec::new(), Vec::new());
            for read in &merge.reads {
                let (after, count) = (read.after.clone(), read.count);
                let Some(group) = groups.get(read.source) else {
                    keys.extend(
                        elsewhere.get(read.source - groups.len()).map(|shard| (*shard, (after, count))),
                    );
                    continue;
                };
                let names = async move {
                    Ok::<_, ServiceError>(match index {
                        NameIndex::Public => group.names(prefix, after, count).await?,
                        NameIndex::All => group.all_names(prefix, after, count).await?,
                        NameIndex::Ids => group.account_ids(after, count).await?,
                    })
                };
                reads.push(self.if_available(group.first_shard(), names));
            }
            let here = stream::iter(reads).buffered(READS_AT_ONCE).try_collect::<Vec<_>>();
            let (here, there) = try_join(here, self.look_up_all(&FIRST_NAMES, &asked, keys)).await?;
            let pages = here.into_iter().chain(there.into_iter().map(|(_, page)| page));
            merge.take(pages.map(Option::unwrap_or_default).collect());
        }
        Ok(merge.names)
    }
}

impl Service {
    /// The users whose id or display name begins with `prefix`, in order of the text that matched. A user
    /// whose id and name both match may appear again on another page.
    pub async fn find_users(&self, _: &Caller, request: FindUsers) -> Result<People, ServiceError> {
        let limit = Operation::FindUsers.page_items(request.limit);
        let (prefix, after) =
            (self.search_text(request.prefix.as_str()), page_cursor::parse::<Name>(request.next.as_deref())?);
        if prefix.is_empty() {
            let what = "field `prefix`: there is nothing to look for".to_owned();
            return Err(ServiceError::BadRequest { what });
        }
        let readers = self.readers();
        let mut found = readers.names(NameIndex::Public, &prefix, after.as_ref(), limit + 1).await?;
        let next = page_cursor::cut(&mut found, limit, Name::clone);
        let mut users: Vec<UserId> = Vec::with_capacity(found.len());
        for (_, user) in found {
            if !users.contains(&user) {
                users.push(user);
            }
        }
        let person = |ProfileView { user, display_name, picture, bot_owner, .. }| Person {
            picture: picture_path(&user, picture),
            user,
            display_name,
            bot: bot_owner.is_some(),
        };
        let users = readers
            .look_up_available(&PROFILES, &(), users)
            .await?
            .into_iter()
            .flatten()
            .map(person)
            .collect();
        let (stale, partial) = readers.stale_and_partial();
        Ok(People { users, next, stale, partial })
    }
}

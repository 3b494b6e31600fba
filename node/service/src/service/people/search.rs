//! Searches for users by the beginning of their ids and names.

use futures_util::{StreamExt, TryStreamExt, stream};
use madang_actors::views::ProfileView;
use madang_cluster::{Name, ShardReader, SiblingReaders};
use madang_model::id::UserId;
use madang_protocol::Operation;
use madang_protocol::people::{FindUsers, People, Person};
use madang_protocol::rows::picture_path;
use tokio::task::coop;

use super::name_merge::NameMerge;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, page_cursor};

/// Rows of one list that are read at the same time.
const READS_AT_ONCE: usize = 32;

/// Which names a search finds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NameIndex {
    /// Those of users whom everybody may find.
    Public,
    /// All names.
    All,
}

impl ShardReaders {
    /// The first names of all shards that begin with `prefix`, in order, after `after`: at most `limit`.
    pub(crate) async fn names(
        &self,
        index: NameIndex,
        prefix: &str,
        after: Option<&Name>,
        limit: usize,
    ) -> Result<Vec<Name>, ServiceError> {
        let of_shard =
            |shard| async move { Ok::<_, ServiceError>(ShardReader::clone(self.of(shard).await?)) };
        let groups = SiblingReaders::group(self.of_each_shard(of_shard).await?);
        let sizes: Vec<usize> = groups.iter().map(SiblingReaders::slot_count).collect();
        let mut merge = NameMerge::new(&sizes, after, limit);
        while !merge.reads.is_empty() {
            let mut reads = Vec::new();
            for read in &merge.reads {
                let Some(group) = groups.get(read.source) else { continue };
                let (after, count) = (read.after.clone(), read.count);
                let names = async move {
                    Ok::<_, ServiceError>(match index {
                        NameIndex::Public => group.names(prefix, after, count).await?,
                        NameIndex::All => group.all_names(prefix, after, count).await?,
                    })
                };
                reads.push(self.if_available(group.first_shard(), names));
            }
            let pages: Vec<Option<Vec<Name>>> =
                stream::iter(reads).buffered(READS_AT_ONCE).try_collect().await?;
            merge.take(pages.into_iter().map(Option::unwrap_or_default).collect());
        }
        Ok(merge.names)
    }
}

impl Service {
    /// The users whose id or display name begins with `prefix`, in order of the text that matched. A user
    /// whose id and name both match may appear again on another page.
    pub async fn find_users(&self, _: &Caller, request: FindUsers) -> Result<People, ServiceError> {
        let limit = Operation::FindUsers.page_items(request.limit);
        let (prefix, after) = (
            self.folding().fold(request.prefix.as_str()),
            page_cursor::parse::<Name>(request.next.as_deref())?,
        );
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
        let people = users.into_iter().map(|user| {
            let readers = &readers;
            async move {
                coop::consume_budget().await;
                let ProfileView { display_name, picture, bot_owner, .. } = readers.profile(&user).await?;
                let (picture, bot) = (picture_path(&user, picture), bot_owner.is_some());
                Ok::<_, ServiceError>(Person { user, display_name, picture, bot })
            }
        });
        let users = stream::iter(people).buffered(READS_AT_ONCE).try_collect().await?;
        let (stale, partial) = readers.stale_and_partial();
        Ok(People { users, next, stale, partial })
    }
}

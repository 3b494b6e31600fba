//! Reads the names of several shards in one scan. After splits the rows of siblings are mixed under one prefix, and a scan
//! of one shard steps over the rows of all others.

use madang_model::id::ShardId;

use super::contacts::{ContactsQuery, ContactsResponse, Name};
use super::read_table::wrong_response;
use super::{LocalReader, Query, QueryPlace, QueryResponse, ReadSource, ShardReader};
use crate::error::ClusterError;

/// The readers of shards whose rows are under one prefix on this node, or the reader of any one shard.
pub struct SiblingReaders {
    first: ShardReader,
    others: Vec<ShardReader>,
    /// Lists the rows of all of them, if they are on this node.
    joined: Option<LocalReader>,
}

impl SiblingReaders {
    /// Puts readers of different shards into groups.
    pub fn group(mut readers: Vec<ShardReader>) -> Vec<Self> {
        readers.sort_by_cached_key(|reader| reader.local().map(LocalReader::place));
        let mut groups: Vec<Self> = Vec::new();
        for reader in readers {
            if let Some(group) = groups.last_mut()
                && let (Some(before), Some(next)) = (&group.joined, reader.local())
                && let Some(joined) = before.joined_with(next)
            {
                group.joined = Some(joined);
                group.others.push(reader);
                continue;
            }
            let joined = reader.local().cloned();
            groups.push(Self { first: reader, others: Vec::new(), joined });
        }
        groups
    }

    /// The first of the shards.
    pub fn first_shard(&self) -> ShardId {
        self.first.elsewhere.shard()
    }

    /// How many slots the shards have together.
    pub fn slot_count(&self) -> usize {
        let ranges = self.readers().map(|reader| reader.slots.range(reader.elsewhere.shard()));
        ranges.map(|range| usize::from(range.to - range.from)).sum()
    }

    /// [`ShardReader::names`] of all the shards together.
    pub async fn names(
        &self,
        prefix: &str,
        after: Option<Name>,
        limit: usize,
    ) -> Result<Vec<Name>, ClusterError> {
        self.read(Query::People(ContactsQuery::Names { prefix: prefix.to_owned(), after, limit }), limit)
            .await
    }

    /// [`ShardReader::all_names`] of all the shards together.
    pub async fn all_names(
        &self,
        prefix: &str,
        after: Option<Name>,
        limit: usize,
    ) -> Result<Vec<Name>, ClusterError> {
        self.read(Query::People(ContactsQuery::AllNames { prefix: prefix.to_owned(), after, limit }), limit)
            .await
    }

    /// [`ShardReader::account_ids`] of all the shards together.
    pub async fn account_ids(&self, after: Option<Name>, limit: usize) -> Result<Vec<Name>, ClusterError> {
        self.read(Query::People(ContactsQuery::AccountIds { after, limit }), limit).await
    }

    async fn read(&self, query: Query, limit: usize) -> Result<Vec<Name>, ClusterError> {
        if let Some(joined) = &self.joined
            && !self.others.is_empty()
        {
            let found = query.run(joined).await;
            if let Ok(found) = found
                && self.are_unchanged(&query)
            {
                return names_in(found);
            }
        }
        // Each reader knows what to do about rows that are damaged, moved or split.
        let mut names = names_in(self.first.read(query.clone()).await?)?;
        for reader in &self.others {
            names.extend(names_in(reader.read(query.clone()).await?)?);
        }
        names.sort_unstable();
        names.truncate(limit);
        Ok(names)
    }

    /// Whether each shard still has the same slots, and the same copy of its rows on this node.
    fn are_unchanged(&self, query: &Query) -> bool {
        let now = self.first.elsewhere.slots();
        self.readers().all(|reader| {
            reader.local().is_some_and(|local| local.check_rows_are_here().is_ok())
                && query.scope().place(reader.elsewhere.shard(), reader.slots, now) == QueryPlace::Here
        })
    }

    fn readers(&self) -> impl Iterator<Item = &ShardReader> {
        std::iter::once(&self.first).chain(&self.others)
    }
}

impl ShardReader {
    /// The rows on this node, if they are read first.
    fn local(&self) -> Option<&LocalReader> {
        match &self.source {
            ReadSource::Here(local) => Some(local),
            ReadSource::There(_) | ReadSource::StaleThere | ReadSource::Later => None,
        }
    }
}

fn names_in(response: QueryResponse) -> Result<Vec<Name>, ClusterError> {
    match response {
        QueryResponse::People(ContactsResponse::Names(names)) => Ok(names),
        other => Err(wrong_response(&other)),
    }
}

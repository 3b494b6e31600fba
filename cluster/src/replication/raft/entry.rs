//! Encodes raft entries, votes and log ids for the log store: MessagePack arrays inside the log store's
//! versioned, checksummed records.
//!
//! An entry has the same bytes in the log and in a request. So the leader encodes it once, and a follower stores the bytes
//! that it has received.

use std::io;

use bytes::Bytes;
use openraft::EntryPayload;
use openraft::raft::AppendEntriesRequest;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::types::{GroupEntry, TypeConfig};

type AppendRequest = AppendEntriesRequest<TypeConfig>;

/// The initial capacity for small values: an empty buffer would grow several times.
const ENTRY_BYTES: usize = 256;

/// The approximate size of a command beside its payload: kind, ids and lengths.
const COMMAND_BYTES: usize = 128;

/// MessagePack begins a short array with this byte plus its length.
const SHORT_ARRAY: u8 = 0x90;
const SHORT_ARRAY_ITEMS_MAX: u8 = 15;
/// The number of fields of an [`AppendRequest`].
const APPEND_FIELDS: u8 = 4;

/// Encodes a value for the log store.
pub(super) fn encode<T: Serialize>(value: &T) -> io::Result<Bytes> {
    encode_into(Vec::with_capacity(ENTRY_BYTES), value)
}

/// The bytes of an entry. Its commands are encoded only if these are not known yet.
pub(super) fn encode_entry(entry: &GroupEntry) -> io::Result<Bytes> {
    let EntryPayload::Normal(batch) = &entry.payload else { return encode(entry) };
    if let Some(known) = batch.entry_bytes.get() {
        return Ok(known.clone());
    }
    let bytes: usize = batch.commands.iter().map(|command| command.op.approx_bytes() + COMMAND_BYTES).sum();
    let encoded = encode_into(Vec::with_capacity(bytes + COMMAND_BYTES), entry)?;
    Ok(batch.entry_bytes.get_or_init(|| encoded).clone())
}

/// The same bytes as [`encode`] makes, from those of the entries. Only a follower that catches up gets many entries at once.
pub(super) fn encode_append(request: &AppendRequest) -> io::Result<Bytes> {
    let count = u8::try_from(request.entries.len()).unwrap_or(u8::MAX);
    if !(1..=SHORT_ARRAY_ITEMS_MAX).contains(&count) {
        return encode(request);
    }
    let (mut bytes, end) = around_entries(request, count)?;
    let entries = request.entries.iter().map(encode_entry).collect::<io::Result<Vec<Bytes>>>()?;
    bytes.reserve_exact(entries.iter().map(Bytes::len).sum::<usize>() + end.len());
    for entry in &entries {
        bytes.extend_from_slice(entry);
    }
    bytes.extend_from_slice(&end);
    Ok(bytes.into())
}

/// Like [`decode`]. If the request has one entry, that keeps its bytes. The decoder does not tell where each of several
/// entries ends.
pub(super) fn decode_append(what: &str, bytes: &[u8]) -> io::Result<AppendRequest> {
    let request: AppendRequest = decode(what, bytes)?;
    if let [entry] = request.entries.as_slice()
        && let EntryPayload::Normal(batch) = &entry.payload
    {
        let (start, end) = around_entries(&request, 1)?;
        let between = bytes.strip_prefix(start.as_slice()).and_then(|rest| rest.strip_suffix(end.as_slice()));
        if let Some(between) = between {
            // A copy, since the log must not keep the whole frame in memory.
            batch.entry_bytes.get_or_init(|| Bytes::copy_from_slice(between));
        }
    }
    Ok(request)
}

/// The bytes of a request before its `count` entries, and those after them.
fn around_entries(request: &AppendRequest, count: u8) -> io::Result<(Vec<u8>, Vec<u8>)> {
    let (mut start, mut end) = (Vec::with_capacity(COMMAND_BYTES), Vec::with_capacity(COMMAND_BYTES));
    start.push(SHORT_ARRAY + APPEND_FIELDS);
    rmp_serde::encode::write(&mut start, &request.vote).map_err(io::Error::other)?;
    rmp_serde::encode::write(&mut start, &request.prev_log_id).map_err(io::Error::other)?;
    start.push(SHORT_ARRAY + count);
    rmp_serde::encode::write(&mut end, &request.leader_commit).map_err(io::Error::other)?;
    Ok((start, end))
}

fn encode_into<T: Serialize>(mut bytes: Vec<u8>, value: &T) -> io::Result<Bytes> {
    rmp_serde::encode::write(&mut bytes, value).map_err(io::Error::other)?;
    // The log keeps its newest entries in memory and counts only their length, so they must not hold unused
    // capacity.
    bytes.shrink_to_fit();
    Ok(bytes.into())
}

/// Decodes what [`encode`] wrote. Errors: `InvalidData` names `what`.
pub(super) fn decode<T: DeserializeOwned>(what: &str, bytes: &[u8]) -> io::Result<T> {
    madang_model::msgpack::from_slice(bytes)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, format!("{what}: {error}")))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use madang_rules::command::{Command, CommandBatch, Op};
    use openraft::vote::RaftLeaderId;

    use super::*;
    use crate::replication::raft::types::{EntryBatch, LogId, Vote};

    fn log_id(index: u64) -> LogId {
        LogId::new(openraft::alias::LeaderIdOf::<TypeConfig>::new(3, 1), index)
    }

    fn batch(number: u64) -> CommandBatch {
        CommandBatch { commands: Arc::new(vec![Command::by_node(number, Op::OutboxDone(vec![number]))]) }
    }

    /// Every third entry is blank.
    fn request(entries: u64, leader_commit: Option<LogId>) -> AppendRequest {
        let entry = |index: u64| match index % 3 {
            0 => GroupEntry { log_id: log_id(index), payload: EntryPayload::Blank },
            _ => GroupEntry {
                log_id: log_id(index),
                payload: EntryPayload::Normal(EntryBatch::from(batch(index))),
            },
        };
        let entries = (301..301 + entries).map(entry).collect();
        AppendRequest {
            vote: Vote::new_committed(3, 1),
            prev_log_id: Some(log_id(300)),
            entries,
            leader_commit,
        }
    }

    fn known_bytes(entry: &GroupEntry) -> Option<Bytes> {
        let EntryPayload::Normal(batch) = &entry.payload else { return None };
        batch.entry_bytes.get().cloned()
    }

    #[test]
    fn a_request_made_of_encoded_entries_has_the_usual_bytes() {
        assert_eq!(encode(&EntryBatch::from(batch(1))).unwrap(), encode(&batch(1)).unwrap());
        for entries in [0, 1, 2, 3, 15, 16, 300] {
            let request = request(entries, Some(log_id(299)));
            assert_eq!(encode_append(&request).unwrap(), encode(&request).unwrap(), "{entries} entries");
        }
    }

    #[test]
    fn the_clones_of_an_entry_are_encoded_once() {
        let entry = request(1, None).entries.remove(0);
        let clone = entry.clone();
        let bytes = encode_entry(&entry).unwrap();
        assert_eq!(bytes, encode(&entry).unwrap());
        assert_eq!(encode_entry(&clone).unwrap().as_ptr(), bytes.as_ptr());
    }

    #[test]
    fn a_follower_keeps_the_bytes_of_a_single_entry() {
        for leader_commit in [None, Some(log_id(299))] {
            let sent = request(1, leader_commit);
            let received = decode_append("a request", &encode(&sent).unwrap()).unwrap();
            assert_eq!(known_bytes(&received.entries[0]), Some(encode(&sent.entries[0]).unwrap()));
        }
        let received = decode_append("a request", &encode(&request(2, None)).unwrap()).unwrap();
        assert!(received.entries.iter().all(|entry| known_bytes(entry).is_none()));
    }

    #[test]
    fn what_is_encoded_takes_no_more_memory_than_it_has_bytes() {
        for text in ["", "a", &"a".repeat(10_000)] {
            let bytes = Vec::from(encode(&text).unwrap());
            assert_eq!(bytes.capacity(), bytes.len());
        }
    }
}

//! The messages of a backup: between an operator's program and a node, and between nodes.

use bytes::Bytes;
use madang_model::row::FileHash;
use serde::{Deserialize, Serialize};

/// A request to a node that leads groups. `cut` names the backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum BackupRequest {
    /// Let no command of these groups begin until `Mark` comes, for a moment at most. `by` stands for the place that
    /// the backup is for: another one for the same place takes over.
    #[serde(rename = "1")]
    Pause { cut: u64, groups: Vec<u16>, by: u64 },
    /// Keep the rows of these groups as they are now, and go on.
    #[serde(rename = "2")]
    Mark { cut: u64 },
    /// Which parts follow the one with this last key? An empty key: the first ones.
    #[serde(rename = "3")]
    Parts { cut: u64, group: u16, after: Bytes },
    /// The bytes of one of the parts that were answered last, from `at` on.
    #[serde(rename = "4")]
    Part { cut: u64, name: FileHash, at: u64 },
    /// The rows are still needed.
    #[serde(rename = "5")]
    Keep { cut: u64 },
    /// The rows are not needed any more.
    #[serde(rename = "6")]
    End { cut: u64 },
}

/// The answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum BackupAnswer {
    #[serde(rename = "1")]
    Done,
    /// The next parts; none: that was all.
    #[serde(rename = "2")]
    Parts(Vec<BackupPart>),
    #[serde(rename = "3")]
    Part(Bytes),
}

/// A part of a group's rows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupPart {
    /// The SHA-256 of its compressed rows: equal rows have equal names, as long as the compression is the same.
    pub name: FileHash,
    /// The number of rows.
    pub rows: u64,
    /// How many bytes it takes, compressed.
    pub bytes: u64,
    /// The key of its last row.
    pub last_key: Bytes,
}

/// One moment of the whole cluster, which its nodes keep until the backup is complete.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupCut {
    /// Its random name.
    pub id: u64,
    /// The cluster's id, as hexadecimal text.
    pub cluster: String,
    /// The format of the rows.
    pub format: u32,
    /// When it was, milliseconds since the epoch.
    pub at_ms: u64,
    /// By group, META first: the node that keeps the rows.
    pub nodes: Vec<u64>,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check<T: Serialize>(message: &T, golden: &str) {
        let bytes = rmp_serde::to_vec(message).unwrap();
        assert_eq!(bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>(), golden);
    }

    #[test]
    fn what_is_said_about_backups_never_changes() {
        let (name, after) = (FileHash([9; 32]), Bytes::from_static(b"k"));
        let hash = format!("c420{}", "09".repeat(32));
        check(&BackupRequest::Pause { cut: 1, groups: vec![2], by: 3 }, "81a1319301910203");
        check(&BackupRequest::Mark { cut: 1 }, "81a1329101");
        check(&BackupRequest::Parts { cut: 1, group: 2, after: after.clone() }, "81a133930102c4016b");
        check(&BackupRequest::Part { cut: 1, name, at: 2 }, &format!("81a1349301{hash}02"));
        check(&BackupRequest::Keep { cut: 1 }, "81a1359101");
        check(&BackupRequest::End { cut: 1 }, "81a1369101");
        check(&BackupAnswer::Done, "a131");
        let part = BackupPart { name, rows: 1, bytes: 2, last_key: after.clone() };
        check(&BackupAnswer::Parts(vec![part]), &format!("81a1329194{hash}0102c4016b"));
        check(&BackupAnswer::Part(after), "81a133c4016b");
        let cut = BackupCut { id: 1, cluster: "c".into(), format: 4, at_ms: 2, nodes: vec![3] };
        check(&cut, "9501a16304029103");
    }
}

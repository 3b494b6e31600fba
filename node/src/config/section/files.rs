//! The section of uploaded files.

use std::path::PathBuf;

use madang_protocol::staff::community::{FILE_BYTES_MAX, USER_BYTES_MAX};

use super::{GIB, HOUR_MS, MIB};
use crate::config::secret::SecretText;
use crate::config::setting::{ValueShape, number, section};

section! {
    /// Uploaded files, such as pictures and voice messages. They are stored in the data folders of the nodes that hold
    /// the room or, if `s3_endpoint` is set, in an S3-compatible store. See docs/operating/files.md.
    Files = "files" {
        /// The maximum size of one file. 0: uploads are switched off.
        file_bytes_max: u64 = GIB, number("bytes", 0, FILE_BYTES_MAX), Restart, Rule(Lowest), Common;
        /// The quota for all files of one user and her bots, deleted bots included. 0: no limit.
        user_bytes_max: u64 = 20 * GIB, number("bytes", 0, USER_BYTES_MAX), Restart, Rule(LowestLimit), Common;
        /// The quota for all files in the cluster. Each file is counted once, however many nodes store it. 0: no limit.
        cluster_bytes_max: u64 = 0, number("bytes", 0, 1024 * 1024 * GIB), Restart, Rule(LowestLimit);
        /// The node refuses uploads when its disk has less free space than this. 0: derive the value from
        /// `storage.disk_free_bytes_min`.
        disk_free_bytes_min: u64 = 0, number("bytes", 0, 1024 * GIB), Restart, Machine;
        /// The URL of an S3-compatible store for the files, without the bucket, such as
        /// "https://s3.eu-central-1.amazonaws.com". Empty: the files are stored on the
        /// nodes' disks.
        s3_endpoint: String = String::new(), ValueShape::Text("address"), Restart, Cluster, Common;
        /// The name of the bucket. It must already exist, and should be used only by madang. Each cluster has its own
        /// folder in it.
        s3_bucket: String = String::new(), ValueShape::Text("name"), Restart, With("files.s3_endpoint"), Common;
        /// Whether to put the bucket into the host name (bucket.host, virtual-hosted style) instead of the path.
        /// Alibaba OSS requires this.
        s3_bucket_in_host: bool = false, ValueShape::Flag, Restart, With("files.s3_endpoint");
        /// Whether to send a checksum with each upload. Buckets with Object Lock require this. Uploads to AWS always
        /// have one.
        s3_checksums: bool = false, ValueShape::Flag, Restart, With("files.s3_endpoint");
        /// The region for which requests are signed. Stores that have no regions accept any value.
        s3_region: String = "us-east-1".to_owned(), ValueShape::Text("name"), Restart, With("files.s3_endpoint"), Common;
        /// The access key id. The key must be allowed to list, read, write and delete the objects in the bucket.
        s3_access_key: String = String::new(), ValueShape::Text("key id"), Restart, With("files.s3_endpoint"), Common;
        /// The secret access key. It is safer to keep it in `s3_secret_key_file` or in an environment variable.
        s3_secret_key: SecretText = SecretText::default(), ValueShape::Secret, Restart, With("files.s3_endpoint");
        /// A file that contains the secret access key, as an alternative to `s3_secret_key`.
        s3_secret_key_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, With("files.s3_endpoint"), Common;
        /// How long a new file is also kept on the disk of the node that received it. After that it is read from the
        /// store.
        s3_local_ms: u64 = HOUR_MS, number("milliseconds", 60_000, 720 * HOUR_MS), Restart, Machine;
        /// Once nothing has referred to a file for this long, the next check deletes it from the store. This is also
        /// the interval between those checks.
        s3_unnamed_ms: u64 = HOUR_MS, number("milliseconds", 600_000, 720 * HOUR_MS), Restart, Cluster;
        /// The size of the memory cache for small files from the store, such as previews that all members of a room
        /// load.
        s3_cache_bytes_max: u64 = 64 * MIB, number("bytes", 0, 64 * GIB), Restart, Machine;
    }
}

impl Files {
    /// Whether an S3-compatible store keeps the files.
    pub fn in_store(&self) -> bool {
        !self.s3_endpoint.is_empty()
    }
}

//! The section of uploaded files.

use std::path::PathBuf;

use super::{GIB, HOUR_MS, MIB};
use crate::config::secret::SecretText;
use crate::config::setting::{ValueShape, number, section};

section! {
    /// Uploaded files: pictures, voice and everything else. They are kept in the data folder of the nodes that hold
    /// the room, or, with `s3_endpoint`, in an S3-compatible store: see docs/operating/files.md.
    Files = "files" {
        /// The largest file. 0: nobody can upload any. Use the same on all nodes, also for the quotas.
        file_bytes_max: u64 = GIB, number("bytes", 0, 1024 * GIB), Restart, Common;
        /// The quota for all files of one user. 0: no limit.
        user_bytes_max: u64 = 20 * GIB, number("bytes", 0, 1024 * 1024 * GIB), Restart, Common;
        /// The quota for all files of the cluster, each counted once, however many nodes hold it. 0: no limit.
        cluster_bytes_max: u64 = 0, number("bytes", 0, 1024 * 1024 * GIB), Restart;
        /// Overrides how much disk space uploads must leave free. 0: it follows from `storage.disk_free_bytes_min`.
        disk_free_bytes_min: u64 = 0, number("bytes", 0, 1024 * GIB), Restart;
        /// Address of an S3-compatible store that keeps the files, without the bucket, such as
        /// "https://s3.eu-central-1.amazonaws.com". Give every node the same store. Empty: the nodes keep them.
        s3_endpoint: String = String::new(), ValueShape::Text("address"), Restart, Common;
        /// The bucket. It must exist, and should be for madang alone. Each cluster has a folder of its own there.
        s3_bucket: String = String::new(), ValueShape::Text("name"), Restart, Common;
        /// Put the bucket into the host name (bucket.host, virtual-hosted style), not into the path. Alibaba OSS
        /// demands that.
        s3_bucket_in_host: bool = false, ValueShape::Flag, Restart;
        /// Send a checksum with each upload, as buckets with Object Lock demand. AWS always gets one.
        s3_checksums: bool = false, ValueShape::Flag, Restart;
        /// The region for which requests are signed. Stores without regions take any.
        s3_region: String = "us-east-1".to_owned(), ValueShape::Text("name"), Restart, Common;
        /// The access key id. The key may list, read, write and delete objects of the bucket.
        s3_access_key: String = String::new(), ValueShape::Text("key id"), Restart, Common;
        /// The secret access key. Better kept in a file, or in the environment.
        s3_secret_key: SecretText = SecretText::default(), ValueShape::Secret, Restart;
        /// A file with the secret access key, instead of `s3_secret_key`.
        s3_secret_key_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Common;
        /// For how long new files also stay on the disk of the node that received them. Later they are read from the
        /// store.
        s3_local_ms: u64 = HOUR_MS, number("milliseconds", 60_000, 720 * HOUR_MS), Restart;
        /// A file that nothing refers to any more is removed from the store after this long, at the next check. The
        /// store is checked at the same interval.
        s3_unnamed_ms: u64 = HOUR_MS, number("milliseconds", 600_000, 720 * HOUR_MS), Restart;
        /// Memory for small files from the store, such as previews that a whole room looks at.
        s3_cache_bytes_max: u64 = 64 * MIB, number("bytes", 0, 64 * GIB), Restart;
    }
}

impl Files {
    /// Whether an S3-compatible store keeps the files.
    pub fn in_store(&self) -> bool {
        !self.s3_endpoint.is_empty()
    }
}

//! The section of uploaded files.

use std::path::PathBuf;

use super::{GIB, HOUR_MS, MIB};
use crate::config::secret::SecretText;
use crate::config::setting::{ValueShape, number, section};

section! {
    /// Uploaded files: pictures, voice and everything else. They are kept in the data folder of the nodes that hold
    /// the room, or, with `s3_endpoint`, in an S3-compatible store: see "Files" in docs/operating.md.
    Files = "files" {
        /// The largest file. 0: nobody can upload any. Give every node the same, here and below.
        file_bytes_max: u64 = GIB, number("bytes", 0, 1024 * GIB), Restart;
        /// What all files of one user may take together. 0: no limit.
        user_bytes_max: u64 = 20 * GIB, number("bytes", 0, 1024 * 1024 * GIB), Restart;
        /// What all files of the cluster may take together, each counted once, however many nodes hold it. 0: no limit.
        cluster_bytes_max: u64 = 0, number("bytes", 0, 1024 * 1024 * GIB), Restart;
        /// How much of the disk stays free of files: without space nothing could be sent any more.
        disk_free_bytes_min: u64 = 2 * GIB, number("bytes", 0, 1024 * GIB), Restart;
        /// Address of an S3-compatible store that keeps the files, without the bucket, such as
        /// "https://s3.eu-central-1.amazonaws.com". Give every node the same store. Empty: the nodes keep them.
        s3_endpoint: String = String::new(), ValueShape::Text("address"), Restart;
        /// The bucket. It must exist, and should be for madang alone. Each cluster has a folder of its own there.
        s3_bucket: String = String::new(), ValueShape::Text("name"), Restart;
        /// Name the bucket before the host (bucket.host), not in the path. Alibaba OSS demands that.
        s3_bucket_in_host: bool = false, ValueShape::Flag, Restart;
        /// Send a checksum with each upload, as buckets with Object Lock demand. AWS always gets one.
        s3_checksums: bool = false, ValueShape::Flag, Restart;
        /// The region for which requests are signed. Stores without regions take any.
        s3_region: String = "us-east-1".to_owned(), ValueShape::Text("name"), Restart;
        /// The access key id. The key may list, read, write and delete objects of the bucket.
        s3_access_key: String = String::new(), ValueShape::Text("key id"), Restart;
        /// The secret access key. Better kept in a file, or in the environment.
        s3_secret_key: SecretText = SecretText::default(), ValueShape::Secret, Restart;
        /// A file with the secret access key, instead of `s3_secret_key`.
        s3_secret_key_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart;
        /// For how long new files also stay on the disk of the node that took them in. Later they are read from the
        /// store.
        s3_local_ms: u64 = HOUR_MS, number("milliseconds", 60_000, 720 * HOUR_MS), Restart;
        /// A file that nobody names any more is removed from the store after this long, at the next comparison. They are
        /// compared as often.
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

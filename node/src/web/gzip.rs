//! Compresses each file of the binary once, at its first request, and keeps the result.

use std::collections::BTreeMap;
use std::io::Write;

use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use tokio::sync::Mutex;

/// The files that were requested as gzip.
static GZIPPED: Mutex<BTreeMap<String, Bytes>> = Mutex::const_new(BTreeMap::new());

/// The content as gzip. A name always stands for the same content, and no client chooses it freely.
pub(crate) async fn gzipped(name: &str, plain: Bytes) -> Option<Bytes> {
    // The lock is held while compressing, because after an upgrade all pages ask for the same file at once.
    let mut known = GZIPPED.lock().await;
    if let Some(bytes) = known.get(name) {
        return Some(bytes.clone());
    }
    let compress = move || {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
        encoder.write_all(&plain).ok()?;
        encoder.finish().ok()
    };
    let bytes = Bytes::from(madang_system::blocking(compress).await.ok()??);
    known.insert(name.to_owned(), bytes.clone());
    Some(bytes)
}

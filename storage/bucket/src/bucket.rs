//! Reading, listing and removing objects.

use std::fmt;
use std::future::ready;
use std::ops::Range;
use std::time::Duration;

use bytes::Bytes;
use futures_util::stream::{BoxStream, StreamExt};
use object_store::aws::{AmazonS3, AmazonS3Builder, Checksum};
use object_store::path::Path;
use object_store::{BackoffConfig, Error, GetOptions, ObjectMeta, ObjectStore, ObjectStoreExt, RetryConfig};

use crate::client::StoreClient;
use crate::{BucketError, BucketOptions, BucketUpload};

/// For how long a request is tried again, from its beginning. Those of an upload have no such limit: one may take longer.
pub const TRIED_FOR: Duration = Duration::from_secs(10);
/// How often it is tried again meanwhile.
const RETRIES_MAX: usize = 3;
/// The same for commands that nobody waits for: a store that is busy for some seconds must not end a backup.
const PATIENT_FOR: Duration = Duration::from_secs(60);
const PATIENT_RETRIES_MAX: usize = 20;

/// The files of a cluster in a bucket.
pub struct Bucket {
    store: AmazonS3,
    /// The same store, with the retries of uploads.
    pub(crate) uploads: AmazonS3,
    folder: Path,
}

/// An object, as a listing shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BucketObject {
    /// Its name.
    pub name: String,
    /// Its size.
    pub bytes: u64,
    /// When it was stored, by the store's clock, in whole seconds: listings of some stores tell more, but the headers
    /// of an object don't.
    pub stored_at_ms: i64,
}

/// The bytes of an object, in pieces, read while they are used.
pub type BucketRead = BoxStream<'static, Result<Bytes, BucketError>>;

impl Bucket {
    /// Contacts nobody yet.
    pub fn new(options: &BucketOptions) -> Result<Self, BucketError> {
        Self::with_retry(options, retry(Duration::from_millis(100), RETRIES_MAX, TRIED_FOR), Duration::MAX)
    }

    /// As [`Bucket::new`], but each request is tried for a minute.
    pub fn patient(options: &BucketOptions) -> Result<Self, BucketError> {
        Self::with_retry(
            options,
            retry(Duration::from_millis(500), PATIENT_RETRIES_MAX, PATIENT_FOR),
            PATIENT_FOR,
        )
    }

    fn with_retry(
        options: &BucketOptions,
        retry: RetryConfig,
        puts_tried_for: Duration,
    ) -> Result<Self, BucketError> {
        let wrong = |why: String| BucketError::Options { why };
        if let Some(error) = BucketOptions::endpoint_error(&options.endpoint) {
            return Err(wrong(format!("the endpoint {error}")));
        }
        // Without a key, object_store would look for one at addresses of cloud providers.
        if options.bucket.is_empty() || options.access_key.is_empty() || options.secret_key.is_empty() {
            return Err(wrong("it needs a bucket and both parts of the key".to_owned()));
        }
        let client = StoreClient::new(&options.endpoint).map_err(|error| wrong(error.to_string()))?;
        let mut builder = AmazonS3Builder::new();
        if options.sends_checksums() {
            builder = builder.with_checksum_algorithm(Checksum::SHA256);
        }
        let builder = builder
            .with_endpoint(options.address().map_err(wrong)?)
            .with_virtual_hosted_style_request(options.bucket_in_host)
            .with_bucket_name(&options.bucket)
            .with_region(&options.region)
            .with_access_key_id(&options.access_key)
            .with_secret_access_key(&options.secret_key)
            .with_allow_http(options.endpoint.starts_with("http://"))
            .with_http_connector(client)
            // Not every store can do it.
            .with_disable_bulk_delete(true);
        let build =
            |retry| builder.clone().with_retry(retry).build().map_err(|error| wrong(error.to_string()));
        let store = build(retry.clone())?;
        let uploads = build(RetryConfig { retry_timeout: puts_tried_for, ..retry })?;
        Ok(Self { store, uploads, folder: Path::from(options.folder.as_str()) })
    }

    /// Whether the store answers, and the key may list the bucket.
    pub async fn check(&self) -> Result<(), BucketError> {
        match self.store.list(Some(&self.folder)).next().await {
            Some(Err(error)) => Err(error.into()),
            Some(Ok(_)) | None => Ok(()),
        }
    }

    /// Begins to store an object of this size. One that has the name already is replaced at the end.
    pub fn upload(&self, name: &str, bytes: u64) -> BucketUpload<'_> {
        BucketUpload::new(self, self.path(name), bytes)
    }

    /// An object; `None`: it is not there.
    pub async fn find(&self, name: &str) -> Result<Option<BucketObject>, BucketError> {
        Ok(if_found(self.store.head(&self.path(name)).await)?.and_then(object))
    }

    /// Reads a part of an object; `None`: it is not there. Errors in between break the stream off once a few tries
    /// to go on have failed.
    pub async fn read(&self, name: &str, range: Range<u64>) -> Result<Option<BucketRead>, BucketError> {
        let options = GetOptions { range: Some(range.into()), ..GetOptions::default() };
        let found = if_found(self.store.get_opts(&self.path(name), options).await)?;
        Ok(found.map(|found| found.into_stream().map(|part| part.map_err(BucketError::from)).boxed()))
    }

    /// Removes an object. One that is not there is no error.
    pub async fn remove(&self, name: &str) -> Result<(), BucketError> {
        if_found(self.store.delete(&self.path(name)).await).map(|_| ())
    }

    /// All objects that [`Bucket::find`] finds by their names. A store also lists those of folders inside this one:
    /// they are left out.
    pub fn list(&self) -> BoxStream<'static, Result<BucketObject, BucketError>> {
        let folder = self.folder.clone();
        let own = move |found: ObjectMeta| {
            let location = found.location.clone();
            object(found).filter(|object| path_in(&folder, &object.name) == location)
        };
        let listed = self.store.list(Some(&self.folder));
        listed.filter_map(move |found| ready(found.map(&own).map_err(BucketError::from).transpose())).boxed()
    }

    fn path(&self, name: &str) -> Path {
        path_in(&self.folder, name)
    }
}

impl fmt::Debug for Bucket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Bucket").field("folder", &self.folder).finish_non_exhaustive()
    }
}

fn retry(init_backoff: Duration, max_retries: usize, retry_timeout: Duration) -> RetryConfig {
    RetryConfig {
        backoff: BackoffConfig { init_backoff, ..BackoffConfig::default() },
        max_retries,
        retry_timeout,
    }
}

/// As on a node's disk, so that the objects can be copied there.
fn path_in(folder: &Path, name: &str) -> Path {
    folder.clone().join(name.get(..2).unwrap_or_default()).join(name)
}

fn object(found: ObjectMeta) -> Option<BucketObject> {
    let name = found.location.filename()?.to_owned();
    Some(BucketObject { name, bytes: found.size, stored_at_ms: found.last_modified.timestamp() * 1_000 })
}

fn if_found<T>(result: Result<T, Error>) -> Result<Option<T>, BucketError> {
    match result {
        Ok(found) => Ok(Some(found)),
        Err(Error::NotFound { .. }) => Ok(None),
        Err(error) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests {
    use object_store::signer::Signer;

    use super::*;

    fn options(endpoint: &str) -> BucketOptions {
        let [bucket, region, access_key, secret_key, folder] =
            ["chat", "r", "a", "s", "f"].map(str::to_owned);
        let (endpoint, bucket_in_host, checksums) = (endpoint.to_owned(), false, false);
        BucketOptions { endpoint, bucket, bucket_in_host, checksums, region, access_key, secret_key, folder }
    }

    #[tokio::test]
    async fn the_bucket_is_named_in_the_path_or_in_the_host() {
        for (bucket_in_host, expected) in [
            (false, "https://s3.example.org:9000/chat/f/ab/abcd?"),
            (true, "https://chat.s3.example.org:9000/f/ab/abcd?"),
        ] {
            let options = BucketOptions { bucket_in_host, ..options("https://s3.example.org:9000/") };
            let bucket = Bucket::new(&options).unwrap();
            // Signing contacts nobody.
            let url = bucket.store.signed_url("GET".parse().unwrap(), &bucket.path("abcd"), TRIED_FOR).await;
            assert!(url.as_ref().unwrap().as_str().starts_with(expected), "{url:?}");
        }
        let numbers = BucketOptions { bucket_in_host: true, ..options("http://127.0.0.1:9000") };
        assert!(Bucket::new(&numbers).unwrap_err().to_string().contains("needs a host name"));
    }

    #[test]
    fn aws_gets_checksums_and_other_stores_when_asked() {
        for (endpoint, expected) in [
            ("https://s3.eu-central-1.amazonaws.com", true),
            ("https://s3.cn-north-1.amazonaws.com.cn/", true),
            ("https://s3.example.org", false),
        ] {
            assert_eq!(options(endpoint).sends_checksums(), expected, "{endpoint}");
            assert!(BucketOptions { checksums: true, ..options(endpoint) }.sends_checksums());
        }
    }

    #[test]
    fn an_object_has_the_same_time_in_a_listing_and_by_itself() {
        let found = |last_modified: &str| ObjectMeta {
            location: Path::from("files/ab/abcd"),
            last_modified: last_modified.parse().unwrap(),
            size: 3,
            e_tag: None,
            version: None,
        };
        let expected = BucketObject { name: "abcd".to_owned(), bytes: 3, stored_at_ms: 1_766_000_000_000 };
        assert_eq!(object(found("2025-12-17T19:33:20.123Z")), Some(expected.clone()));
        assert_eq!(object(found("2025-12-17T19:33:20Z")), Some(expected));
    }
}

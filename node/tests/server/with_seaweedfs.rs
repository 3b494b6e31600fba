//! SeaweedFS, an S3-compatible store, for one test: a process on loopback with a folder of its own.
//! `deploy/setup.sh test-release` installs it.

mod backup;
mod files;

use std::net::{Ipv4Addr, TcpListener};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use crate::checked_http::Http;
use madang_bucket::{Bucket, BucketOptions};
use madang_node::config::Config;
use madang_test_support::{cache_folder, skip};
use tempfile::TempDir;

/// How long the store may take to start on a busy machine: its parts wait for each other.
const STARTED_WITHIN: Duration = Duration::from_secs(180);
const PARTS: [&str; 4] = ["master", "volume", "filer", "s3"];
const BUCKET: &str = "madang";
const ACCESS_KEY: &str = "test-key";
const SECRET_KEY: &str = "test-secret";

/// The store. Dropping it kills it and removes what it has.
pub(crate) struct Seaweed {
    program: PathBuf,
    host: Ipv4Addr,
    /// HTTP and gRPC of its four parts: master, volume, filer, s3.
    ports: [u16; 8],
    folder: TempDir,
    process: Option<Child>,
}

impl Seaweed {
    /// Starts the store with an empty bucket. `None`: it is not installed, and the test is skipped.
    pub(crate) async fn start() -> Option<Self> {
        let program = cache_folder().join("seaweedfs/bin/weed");
        if !program.exists() {
            skip(format!("{}, which deploy/setup.sh test-release installs", program.display()));
            return None;
        }
        let [a, b, c] = rand::random::<[u8; 3]>();
        let host = Ipv4Addr::new(127, a.clamp(2, 250), b, c.clamp(1, 250));
        let listeners = [(); 8].map(|()| TcpListener::bind((host, 0)).unwrap());
        let ports = listeners.each_ref().map(|listener| listener.local_addr().unwrap().port());
        drop(listeners);
        let mut store = Self { program, host, ports, folder: TempDir::new().unwrap(), process: None };
        store.run().await;
        Some(store)
    }

    /// Starts it again where it was, and waits until it takes files.
    pub(crate) async fn run(&mut self) {
        let [master, master_grpc, volume, volume_grpc, filer, filer_grpc, s3, s3_grpc] = self.ports;
        let keys = self.folder.path().join("keys.json");
        let key = format!(r#"{{"accessKey":"{ACCESS_KEY}","secretKey":"{SECRET_KEY}"}}"#);
        let actions = r#"["Read","Write","List"]"#;
        let users =
            format!(r#"{{"identities":[{{"name":"madang","credentials":[{key}],"actions":{actions}}}]}}"#);
        std::fs::write(&keys, users).unwrap();
        let data = self.folder.path().join("data");
        std::fs::create_dir_all(&data).unwrap();
        let mut command = Command::new(&self.program);
        command.arg("-logtostderr").arg("server").args(["-filer", "-s3", "-s3.port.iceberg=0"]);
        command.args(["-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-volume.max=16"]);
        command.arg(format!("-dir={}", data.display())).arg(format!("-s3.config={}", keys.display()));
        command.args([format!("-ip={}", self.host), format!("-ip.bind={}", self.host)]);
        let ports = [(master, master_grpc), (volume, volume_grpc), (filer, filer_grpc), (s3, s3_grpc)];
        for (part, (port, grpc)) in PARTS.into_iter().zip(ports) {
            command.args([format!("-{part}.port={port}"), format!("-{part}.port.grpc={grpc}")]);
        }
        let process =
            command.current_dir(self.folder.path()).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
        self.process = Some(process.unwrap());
        self.create_bucket(filer).await;
    }

    /// A folder of the filer is a bucket. It takes a file once all parts have found each other.
    async fn create_bucket(&self, filer: u16) {
        let url = format!("http://{}:{filer}/buckets/{BUCKET}/.ready", self.host);
        let http = Http::new();
        let bucket = self.bucket("");
        let created = async {
            loop {
                let put = http.put(&url).body("1").send().await;
                if put.is_ok_and(|answer| answer.status().is_success()) && bucket.check().await.is_ok() {
                    return;
                }
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        };
        tokio::time::timeout(STARTED_WITHIN, created).await.expect("the store to take files");
        http.delete(&url).send().await.unwrap();
    }

    /// `kill -9`.
    pub(crate) fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            process.kill().unwrap();
            process.wait().unwrap();
        }
    }

    /// Lets a node keep its files here, and nowhere else for longer than it must.
    pub(crate) fn set(&self, config: &mut Config) {
        let options = self.options("");
        config.files.s3_endpoint = options.endpoint;
        config.files.s3_bucket = options.bucket;
        config.files.s3_access_key = options.access_key;
        config.files.s3_secret_key = options.secret_key.as_str().into();
        config.files.s3_local_ms = 0;
        config.files.s3_cache_bytes_max = 0;
    }

    /// The settings of [`Self::set`] as flags of the program.
    pub(crate) fn flags(&self) -> Vec<String> {
        let options = self.options("");
        let settings = [
            ("endpoint", options.endpoint),
            ("bucket", options.bucket),
            ("access_key", options.access_key),
            ("secret_key", options.secret_key),
        ];
        settings.map(|(name, value)| format!("--set=files.s3_{name}={value}")).to_vec()
    }

    /// What is in the folder of a cluster.
    pub(crate) fn bucket(&self, folder: &str) -> Bucket {
        Bucket::new(&self.options(folder)).unwrap()
    }

    fn options(&self, folder: &str) -> BucketOptions {
        BucketOptions {
            endpoint: format!("http://{}:{}", self.host, self.ports[6]),
            bucket: BUCKET.to_owned(),
            bucket_in_host: false,
            checksums: false,
            region: "us-east-1".to_owned(),
            access_key: ACCESS_KEY.to_owned(),
            secret_key: SECRET_KEY.to_owned(),
            folder: folder.to_owned(),
        }
    }
}

impl Drop for Seaweed {
    fn drop(&mut self) {
        self.kill();
        // It makes them whatever its settings are, and leaves them when it is killed.
        for (port, part) in self.ports.iter().flat_map(|port| PARTS.map(|part| (port, part))) {
            for name in [format!("{part}-{port}"), format!("{part}-grpc-{port}")] {
                let _ = std::fs::remove_file(format!("/tmp/seaweedfs-{name}.sock"));
            }
        }
    }
}

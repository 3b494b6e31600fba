//! An S3-compatible store in memory that can be told to fail. Its bucket `b` has Object Lock as at AWS: an upload
//! without a checksum is refused. It checks no signatures.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

pub(super) struct FakeStore {
    pub(super) endpoint: String,
    pub(super) content: Arc<Mutex<StoreContent>>,
}

#[derive(Default)]
pub(super) struct StoreContent {
    pub(super) objects: BTreeMap<String, Vec<u8>>,
    /// Uploads in parts, which come in order.
    unfinished: BTreeMap<String, Vec<u8>>,
    /// Requests with this method and this text in their keys get this status, so many times.
    failing: Option<(&'static str, String, u16, usize)>,
}

impl FakeStore {
    pub(super) async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (endpoint, content) = (format!("http://{}", listener.local_addr().unwrap()), Arc::default());
        let served = Arc::clone(&content);
        tokio::spawn(async move {
            while let Ok((socket, _)) = listener.accept().await {
                tokio::spawn(serve(socket, Arc::clone(&served)));
            }
        });
        Self { endpoint, content }
    }

    pub(super) fn fail(&self, method: &'static str, in_key: &str, status: u16, times: usize) {
        self.content.lock().failing = Some((method, in_key.to_owned(), status, times));
    }

    pub(super) fn objects(&self) -> BTreeMap<String, Vec<u8>> {
        self.content.lock().objects.clone()
    }
}

async fn serve(socket: TcpStream, content: Arc<Mutex<StoreContent>>) -> std::io::Result<()> {
    let (mut socket, mut head) = (BufReader::new(socket), String::new());
    while !head.ends_with("\r\n\r\n") {
        if socket.read_line(&mut head).await? == 0 {
            return Ok(());
        }
    }
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
    let mut body = vec![0; length.map_or(0, |length| length.parse().unwrap())];
    socket.read_exact(&mut body).await?;
    let (status, body) = content.lock().answer(&head, body);
    let (length, last) = (body.len(), body.len().saturating_sub(1));
    let answer = format!(
        "HTTP/1.1 {status} X\r\nconnection: close\r\netag: \"1\"\r\nlast-modified: Wed, 17 Dec 2025 19:33:20 GMT\r\n\
         content-length: {length}\r\ncontent-range: bytes 0-{last}/{length}\r\n\r\n"
    );
    socket.write_all(answer.as_bytes()).await?;
    socket.write_all(if head.starts_with("HEAD") { &[] } else { &body }).await
}

impl StoreContent {
    fn answer(&mut self, head: &str, body: Vec<u8>) -> (u16, Vec<u8>) {
        let mut words = head.split(' ');
        let (method, address) = (words.next().unwrap(), words.next().unwrap());
        let (path, query) = address.split_once('?').unwrap_or((address, ""));
        let query: BTreeMap<_, _> = form_urlencoded::parse(query.as_bytes()).into_owned().collect();
        let key = path.strip_prefix("/b").unwrap().trim_start_matches('/').to_owned();
        if let Some((failing, in_key, status, times @ 1..)) = &mut self.failing
            && *failing == method
            && key.contains(&*in_key)
        {
            *times -= 1;
            return (*status, Vec::new());
        }
        let xml = |text: &str| (200, text.as_bytes().to_vec());
        match (method, query.contains_key("uploadId")) {
            ("GET", _) if key.is_empty() => return xml(&self.list(&query["prefix"])),
            ("GET" | "HEAD", _) => {
                let status = if method == "GET" { 206 } else { 200 };
                return self.objects.get(&key).map_or((404, Vec::new()), |bytes| (status, bytes.clone()));
            }
            ("PUT", _) if !head.contains("x-amz-checksum-") => {
                return (400, b"a checksum is required with Object Lock".to_vec());
            }
            ("PUT", false) => drop(self.objects.insert(key, body)),
            ("PUT", true) => self.unfinished.entry(key).or_default().extend(body),
            ("POST", false) => return xml("<Result><UploadId>1</UploadId></Result>"),
            ("POST", true) => {
                self.objects.extend(self.unfinished.remove_entry(&key));
                return xml("<Result><ETag>1</ETag></Result>");
            }
            (_, false) => drop(self.objects.remove(&key)),
            (_, true) => drop(self.unfinished.remove(&key)),
        }
        xml("")
    }

    fn list(&self, prefix: &str) -> String {
        let time = "<LastModified>2025-12-17T19:33:20Z</LastModified>";
        let listed = self.objects.iter().filter(|(key, _)| key.starts_with(prefix));
        let listed = listed.map(|(key, bytes)| {
            format!("<Contents><Key>{key}</Key><Size>{}</Size>{time}</Contents>", bytes.len())
        });
        format!("<ListBucketResult>{}</ListBucketResult>", listed.collect::<String>())
    }
}

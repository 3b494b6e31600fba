//! A webhook for notifications that responds late and sometimes fails, as push services do.

use std::collections::{HashMap, HashSet};
use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use clap::Args;
use http_body_util::{BodyExt, Empty};
use hyper::body::{Bytes, Incoming};
use hyper::service::service_fn;
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::server::conn::auto::Builder;
use parking_lot::Mutex;
use serde_json::Value;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

use crate::flag_values::whole_ms;

/// A notification that was refused so often is taken: the third pause of a node is over a minute long.
const REFUSALS_MAX: u32 = 2;

#[derive(Debug, Clone, Copy, Args)]
pub(super) struct StubArgs {
    /// Milliseconds that the push service takes to respond
    #[arg(long = "answer-ms", default_value = "50", value_name = "MS", value_parser = whole_ms(0..=10_000))]
    delay: Duration,
    /// Every Nth request to the push service fails; with 0 none does
    #[arg(long, default_value_t = 10, value_name = "N")]
    fails_every: u64,
}

/// The service. Dropping it ends it.
pub(super) struct PushServiceStub {
    address: SocketAddr,
    counts: Arc<Counts>,
    serving: JoinHandle<()>,
}

#[derive(Default)]
struct Counts {
    attempts: AtomicU64,
    refused: AtomicU64,
    /// How often each id was refused.
    refusals: Mutex<HashMap<String, u32>>,
    /// The ids of the mentions that were taken.
    taken: Mutex<HashSet<String>>,
}

impl PushServiceStub {
    pub(super) async fn start(args: StubArgs) -> anyhow::Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let (address, counts) = (listener.local_addr()?, Arc::new(Counts::default()));
        let shared = Arc::clone(&counts);
        let serving = tokio::spawn(async move {
            while let Ok((socket, _)) = listener.accept().await {
                let shared = Arc::clone(&shared);
                let service = service_fn(move |request| {
                    let shared = Arc::clone(&shared);
                    async move { Ok::<_, Infallible>(shared.respond(request, args).await) }
                });
                tokio::spawn(async move {
                    // A client may close its connection at any time.
                    let _ = Builder::new(TokioExecutor::new())
                        .serve_connection(TokioIo::new(socket), service)
                        .await;
                });
            }
        });
        Ok(Self { address, counts, serving })
    }

    pub(super) fn url(&self) -> String {
        format!("http://{}/", self.address)
    }

    /// How many different mentions were taken.
    pub(super) fn taken(&self) -> usize {
        self.counts.taken.lock().len()
    }

    pub(super) fn refused(&self) -> u64 {
        self.counts.refused.load(Ordering::Relaxed)
    }
}

impl Drop for PushServiceStub {
    fn drop(&mut self) {
        self.serving.abort();
    }
}

impl Counts {
    /// Counts a refusal, unless this id was refused often enough.
    fn may_refuse(&self, id: &str) -> bool {
        let mut refusals = self.refusals.lock();
        let count = refusals.entry(id.to_owned()).or_default();
        *count += 1;
        *count <= REFUSALS_MAX
    }

    async fn respond(&self, request: Request<Incoming>, args: StubArgs) -> Response<Empty<Bytes>> {
        let id = request.headers().get("webhook-id").and_then(|id| id.to_str().ok()).map(str::to_owned);
        let body = request.into_body().collect().await.map(|body| body.to_bytes()).unwrap_or_default();
        tokio::time::sleep(args.delay).await;
        let number = 1 + self.attempts.fetch_add(1, Ordering::Relaxed);
        let mut response = Response::new(Empty::new());
        let fails = args.fails_every > 0 && number.is_multiple_of(args.fails_every);
        if fails && self.may_refuse(id.as_deref().unwrap_or_default()) {
            self.refused.fetch_add(1, Ordering::Relaxed);
            *response.status_mut() = StatusCode::SERVICE_UNAVAILABLE;
            return response;
        }
        let said: Value = serde_json::from_slice(&body).unwrap_or_default();
        let is_mention = said.pointer("/data/reason").is_some_and(|reason| reason == "mention");
        if let Some(id) = id.filter(|_| is_mention) {
            self.taken.lock().insert(id);
        }
        response
    }
}

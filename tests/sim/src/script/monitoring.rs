//! What a load balancer and Prometheus request from a node.

use madang_loadtest::client::{ClientError, HttpClient};

use crate::machine::Machine;
use crate::operator::OVERVIEW_WITHIN;

/// Whether a probe succeeds, such as `/readyz` or `/readyz?replicas`.
pub(crate) async fn is_ready(node: &Machine, path: &str) -> bool {
    page(node, path).await.is_ok()
}

/// The value of a metric without labels, by its full name.
pub(crate) async fn metric(node: &Machine, name: &str) -> u64 {
    let text = page(node, "/metrics").await.expect("the metrics");
    text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok()).expect(name)
}

async fn page(node: &Machine, path: &str) -> Result<String, ClientError> {
    let mut bytes = Vec::new();
    HttpClient::new(&node.url(), OVERVIEW_WITHIN)?.read_signed(path, |more| bytes.extend(more)).await?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

//! Spreads the requests to a push service over as many connections as they need.
//!
//! An HTTP client opens one HTTP/2 connection to a host, and further requests wait until the host allows another stream.

use std::sync::Arc;

use madang_system::BackgroundApart;
use reqwest::Client;
use reqwest::redirect::Policy;

/// The requests that one connection carries at the same time: what FCM allows, and the least that RFC 9113 recommends.
const STREAMS_MAX: usize = 100;

/// HTTP clients for one service. A client connects when it is first used, so a quiet node has few connections. A connection runs
/// on the threads that have opened it, so background work has clients of its own.
pub(super) struct ClientPool<C>(BackgroundApart<ClassClients<C>>);

struct ClassClients<C> {
    first: Arc<C>,
    further: Vec<Arc<C>>,
}

impl ClientPool<Client> {
    /// Clients for a service that the operator has named. They use no proxy, and follow no redirect.
    pub(super) fn direct(requests_max: usize) -> reqwest::Result<Self> {
        Self::new(requests_max, || {
            crate::outgoing_http::builder().redirect(Policy::none()).no_proxy().build()
        })
    }
}

impl<C> ClientPool<C> {
    /// Builds clients for so many requests at the same time.
    pub(super) fn new<E>(requests_max: usize, build: impl Fn() -> Result<C, E>) -> Result<Self, E> {
        let clients = BackgroundApart::try_new(|| {
            let first = Arc::new(build()?);
            let mut further = Vec::new();
            for _ in 1..requests_max.div_ceil(STREAMS_MAX) {
                further.push(Arc::new(build()?));
            }
            Ok(ClassClients { first, further })
        });
        clients.map(Self)
    }

    /// The first client with a free stream. The caller holds it until its request has ended.
    pub(super) fn take(&self) -> Arc<C> {
        let ClassClients { first, further } = self.0.get();
        let mut clients = std::iter::once(first).chain(further);
        // The pool holds one reference.
        let free = clients.find(|client| Arc::strong_count(client) <= STREAMS_MAX);
        Arc::clone(free.unwrap_or(first))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use futures_util::future::try_join_all;
    use madang_test_support::push_service::start_gathering;

    use super::*;

    #[tokio::test]
    async fn more_requests_are_under_way_than_one_connection_carries() {
        let url = start_gathering(250, 100).await;
        let build =
            || crate::outgoing_http::http2_builder().no_proxy().timeout(Duration::from_secs(30)).build();
        let pool = ClientPool::new(1_024, build).unwrap();
        let post = async |_| {
            let client = pool.take();
            client.post(&url).send().await
        };
        assert_eq!(try_join_all((0..250).map(post)).await.unwrap().len(), 250);
    }

    #[test]
    fn few_requests_share_the_first_client() {
        let pool = ClientPool::new(1_024, || Ok::<_, ()>(())).unwrap();
        let taken: Vec<_> = (0..STREAMS_MAX).map(|_| pool.take()).collect();
        assert!(taken.iter().all(|client| Arc::ptr_eq(client, &pool.0.get().first)));
        assert!(!Arc::ptr_eq(&pool.take(), &pool.0.get().first));
    }
}

//! The rule for requests that leave the cluster: to push services, webhooks, the moderation hook, mail and the bucket.
//!
//! A request first waits for a place at its destination. Its timeout begins afterwards, and one that finds no place was not
//! tried. `window` decides how many places there are: more for a slow destination, and none while it has asked for a pause.
//! Each node has its own windows, in memory. The sender bounds how many requests wait, and decides what is repeated.

mod window;

use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::{Notify, Semaphore};
use tokio::time::{Instant, sleep, timeout_at};

pub(crate) use window::DestinationWindow;
pub use window::{RequestEnd, WindowLimits};

/// So many requests are next at a destination whose window can grow. If each had to wake the one behind it, a busy node would
/// send only a few in each round of its scheduler.
const NEXT_MAX: usize = 64;
/// Urgent requests may exceed the window by one of so many places, up to its limit. At the limit they get the next place.
const URGENT_SHARE: usize = 4;

/// A service outside the cluster.
pub struct Destination {
    load: Mutex<DestinationLoad>,
    line: RequestLine,
    urgent_line: RequestLine,
    /// Held by the one request of a crowd that stands in `line`. Never closed.
    crowd: Semaphore,
}

/// The requests that wait for a place.
struct RequestLine {
    /// Held by the requests that are next. Never closed.
    next: Semaphore,
    /// Wakes a request that is next.
    ended: Notify,
    /// Whether its requests may exceed the window by its [`URGENT_SHARE`].
    is_urgent: bool,
}

struct DestinationLoad {
    window: DestinationWindow,
    in_flight_max: usize,
    in_flight: usize,
    /// While urgent requests wait, no other gets a place.
    urgent_waiting: usize,
}

/// Counts an urgent request as waiting until it is dropped.
struct UrgentWait<'d>(&'d Destination);

/// The right to send one request. Dropping it gives it back.
pub struct RequestPlace<'d> {
    destination: &'d Destination,
    /// The requests in flight, with this one.
    in_flight: usize,
}

impl Destination {
    /// One of which nothing is known yet.
    pub fn new(limits: WindowLimits) -> Self {
        let window = DestinationWindow::new(limits);
        let load = DestinationLoad { window, in_flight_max: limits.max, in_flight: 0, urgent_waiting: 0 };
        let next = limits.max.saturating_sub(limits.first).clamp(1, NEXT_MAX);
        let line = |is_urgent| RequestLine { next: Semaphore::new(next), ended: Notify::new(), is_urgent };
        Self { load: Mutex::new(load), line: line(false), urgent_line: line(true), crowd: Semaphore::new(1) }
    }

    /// Waits for a place, about in the order of arrival. `None`: there is none `until` then, which a longer pause shows at once.
    pub async fn place(&self, until: Instant) -> Option<RequestPlace<'_>> {
        self.place_from(&self.line, until).await
    }

    /// Like [`Self::place`], but ahead of all requests that are not urgent.
    pub(crate) async fn urgent_place(&self, until: Instant) -> Option<RequestPlace<'_>> {
        let _waiting = UrgentWait::begin(self);
        self.place_from(&self.urgent_line, until).await
    }

    /// Like [`Self::place`], for one of very many requests, which others may pass.
    pub(crate) async fn place_in_crowd(&self, until: Instant) -> Option<RequestPlace<'_>> {
        let _in_line = timeout_at(until, self.crowd.acquire()).await.ok()?;
        self.place(until).await
    }

    /// What is left of its pause.
    pub(crate) fn paused_for(&self) -> Duration {
        let now = Instant::now();
        self.load.lock().window.open_at(now) - now
    }

    async fn place_from(&self, line: &RequestLine, until: Instant) -> Option<RequestPlace<'_>> {
        let in_line = async {
            let _next = line.next.acquire().await;
            loop {
                match self.try_place(line) {
                    Ok(place) => return Some(place),
                    Err(Duration::ZERO) => line.ended.notified().await,
                    Err(pause) if Instant::now() + pause > until => return None,
                    Err(pause) => sleep(pause).await,
                }
            }
        };
        timeout_at(until, in_line).await.ok()?
    }

    /// Errors: what is left of the pause; zero: all places are taken.
    fn try_place(&self, line: &RequestLine) -> Result<RequestPlace<'_>, Duration> {
        let (mut load, now) = (self.load.lock(), Instant::now());
        let pause = load.window.open_at(now) - now;
        if !pause.is_zero() || !load.has_place_for(line) {
            return Err(pause);
        }
        load.in_flight += 1;
        Ok(RequestPlace { destination: self, in_flight: load.in_flight })
    }
}

impl DestinationLoad {
    fn has_place_for(&self, line: &RequestLine) -> bool {
        let size = self.window.size();
        if line.is_urgent {
            self.in_flight < self.in_flight_max.min(size + size / URGENT_SHARE)
        } else {
            self.in_flight < size && self.urgent_waiting == 0
        }
    }
}

impl<'d> UrgentWait<'d> {
    fn begin(destination: &'d Destination) -> Self {
        destination.load.lock().urgent_waiting += 1;
        Self(destination)
    }
}

impl Drop for UrgentWait<'_> {
    fn drop(&mut self) {
        let mut load = self.0.load.lock();
        load.urgent_waiting -= 1;
        let free =
            if load.urgent_waiting == 0 { load.window.size().saturating_sub(load.in_flight) } else { 0 };
        drop(load);
        for _ in 0..free.min(NEXT_MAX) {
            self.0.line.ended.notify_one();
        }
    }
}

impl RequestPlace<'_> {
    /// Makes the request, which has a timeout of its own, and tells the window how it has ended.
    pub async fn send<'u, T>(
        self,
        request: impl Future<Output = T>,
        end_of: impl FnOnce(&T) -> RequestEnd<'u>,
    ) -> T {
        let left_at = Instant::now();
        let result = request.await;
        let (end, now) = (end_of(&result), Instant::now());
        self.destination.load.lock().window.end(end, (now - left_at, self.in_flight), now);
        result
    }
}

impl Drop for RequestPlace<'_> {
    fn drop(&mut self) {
        self.destination.load.lock().in_flight -= 1;
        self.destination.urgent_line.ended.notify_one();
        self.destination.line.ended.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    #[tokio::test]
    async fn a_request_waits_for_one_of_a_crowd_at_most() {
        let (to, until) =
            (Destination::new(WindowLimits::fixed(1)), Instant::now() + Duration::from_secs(3_600));
        let mut held = to.place(until).await;
        let of_crowd = || to.place_in_crowd(until).boxed();
        let mut waiting = [of_crowd(), of_crowd(), of_crowd(), to.place(until).boxed()];
        assert!(waiting.iter_mut().all(|request| request.as_mut().now_or_never().is_none()));
        for next in [0, 3, 1, 2] {
            drop(held);
            held = waiting[next].as_mut().now_or_never().unwrap();
        }
        assert!(held.is_some());
    }

    #[tokio::test]
    async fn an_urgent_request_passes_all_others_and_exceeds_the_window_but_not_the_limit() {
        let to = Destination::new(WindowLimits { first: 4, max: 5, timeout: Duration::ZERO });
        let until = Instant::now() + Duration::from_secs(3_600);
        let mut held = Vec::new();
        for _ in 0..4 {
            held.push(to.place(until).await);
        }
        let mut other = to.place(until).boxed();
        assert!(other.as_mut().now_or_never().is_none());
        held.push(to.urgent_place(until).now_or_never().unwrap());
        let mut urgent = to.urgent_place(until).boxed();
        assert!(urgent.as_mut().now_or_never().is_none());
        held.clear();
        assert!(other.as_mut().now_or_never().is_none());
        assert!(urgent.now_or_never().unwrap().is_some());
        assert!(other.now_or_never().unwrap().is_some());
    }
}

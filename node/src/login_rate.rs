//! Limits sign-ups and logins per address, before they cost a password hash, and what links show without an account, and mails.
//!
//! A [`LoginRate`] wraps another [`Dispatch`], so WebSocket and HTTP share its counts. Memory is bounded:
//! counts of idle addresses are removed, and while there are still too many, new addresses share one count.

mod local_failures;

use std::net::IpAddr;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures_util::future::{BoxFuture, ready};
use governor::clock::{Clock, DefaultClock};
use governor::middleware::NoOpMiddleware;
use governor::state::keyed::DashMapStateStore;
use governor::{Quota, RateLimiter};
use madang_protocol::error::{ApiError, ErrorKind};
use madang_protocol::operation::{Operation, Request, Response, WrittenRequest};

use self::local_failures::LocalFailures;
use crate::client::ClientAddress;
use crate::config::Limits;
use crate::dispatch::{ClientCaller, Dispatch};

/// Idle addresses are removed at most this often.
const SWEEP_EVERY: Duration = Duration::from_secs(1);

/// A [`Dispatch`] that refuses too many sign-ups and logins from one address.
pub struct LoginRate<D, C: Clock = DefaultClock> {
    inner: D,
    sign_ups: Option<AddressCounts<C>>,
    logins: Option<AddressCounts<C>>,
    /// As many as logins, in a count of their own: who opens a link must still be able to log in.
    link_cards: Option<AddressCounts<C>>,
    /// As many as sign-ups, in a count of their own.
    mails: Option<AddressCounts<C>>,
    loopback_exempt: bool,
    /// Failed logins are never exempt, since a bare proxy makes strangers look like this machine.
    local_failures: Option<Arc<LocalFailures>>,
}

impl<D: Dispatch> LoginRate<D> {
    /// Wraps `inner`.
    pub fn new(inner: D, limits: &Limits) -> Self {
        Self::with_clock(inner, limits, &DefaultClock::default())
    }
}

impl<D: Dispatch, C: Clock + Clone> LoginRate<D, C> {
    fn with_clock(inner: D, limits: &Limits, clock: &C) -> Self {
        let counts = |per_minute| AddressCounts::new(per_minute, limits.addresses_max, clock);
        Self {
            inner,
            sign_ups: counts(limits.sign_ups_per_minute),
            logins: counts(limits.logins_per_minute),
            link_cards: counts(limits.logins_per_minute),
            mails: counts(limits.sign_ups_per_minute),
            loopback_exempt: limits.loopback_exempt,
            local_failures: NonZeroU32::new(limits.logins_per_minute).map(LocalFailures::new).map(Arc::new),
        }
    }

    fn check(&self, remote: ClientAddress, operation: Operation) -> Result<(), ApiError> {
        let (counts, limit) = match operation {
            Operation::SignUp => (&self.sign_ups, "limits.sign_ups_per_minute"),
            Operation::Login | Operation::ResetPassword => (&self.logins, "limits.logins_per_minute"),
            Operation::LinkCard | Operation::CheckResetLink | Operation::ConfirmMail => {
                (&self.link_cards, "limits.logins_per_minute")
            }
            Operation::RequestReset | Operation::SetMail => (&self.mails, "limits.sign_ups_per_minute"),
            _ => return Ok(()),
        };
        let Some(counts) = counts else { return Ok(()) };
        let allowed = if !self.is_exempt(remote) {
            counts.check(remote.ip())
        } else if let Some(failures) = self.failures_of(remote, operation) {
            failures.check(Instant::now())
        } else {
            Ok(())
        };
        allowed.map_err(|wait| refusal(operation, counts.per_minute, limit, wait))
    }

    fn is_exempt(&self, remote: ClientAddress) -> bool {
        self.loopback_exempt && remote.is_this_machine()
    }

    /// Where a request counts if it counts only when it fails.
    fn failures_of(&self, remote: ClientAddress, operation: Operation) -> Option<&Arc<LocalFailures>> {
        if operation == Operation::Login && self.is_exempt(remote) {
            self.local_failures.as_ref()
        } else {
            None
        }
    }

    /// Runs `dispatch` if the limits allow it.
    fn limited(
        &self,
        remote: ClientAddress,
        operation: Operation,
        dispatch: impl FnOnce() -> BoxFuture<'static, Result<Response, ApiError>>,
    ) -> BoxFuture<'static, Result<Response, ApiError>> {
        if let Err(error) = self.check(remote, operation) {
            return Box::pin(ready(Err(error)));
        }
        let response = dispatch();
        let Some(failures) = self.failures_of(remote, operation).cloned() else { return response };
        Box::pin(async move {
            let response = response.await;
            if response.as_ref().is_err_and(|error| error.kind == ErrorKind::Unauthenticated) {
                failures.count(Instant::now());
            }
            response
        })
    }
}

impl<D: Dispatch, C: Clock + Clone + Send + Sync + 'static> Dispatch for LoginRate<D, C>
where
    C::Instant: Send + Sync,
{
    fn dispatch(
        &self,
        caller: ClientCaller,
        request: Request,
    ) -> BoxFuture<'static, Result<Response, ApiError>> {
        self.limited(caller.remote, request.operation(), || self.inner.dispatch(caller, request))
    }

    fn dispatch_written(
        &self,
        caller: ClientCaller,
        request: Request,
        written: &dyn Fn() -> Option<WrittenRequest>,
    ) -> BoxFuture<'static, Result<Response, ApiError>> {
        self.limited(caller.remote, request.operation(), || {
            self.inner.dispatch_written(caller, request, written)
        })
    }

    fn count_login(&self, remote: ClientAddress) -> Result<(), ApiError> {
        self.check(remote, Operation::Login)
    }
}

fn refusal(operation: Operation, per_minute: u32, limit: &str, wait: Duration) -> ApiError {
    let wait_ms = u64::try_from(wait.as_millis()).unwrap_or(u64::MAX).max(1);
    let why =
        format!("`{}` is allowed {per_minute} times a minute from one address (`{limit}`)", operation.name());
    ApiError::new(ErrorKind::RateLimited, why).retry_after_ms(wait_ms)
}

type AddressLimiter<C> =
    RateLimiter<AddressKey, DashMapStateStore<AddressKey>, C, NoOpMiddleware<<C as Clock>::Instant>>;

/// What shares one count.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum AddressKey {
    Address(IpAddr),
    /// All further addresses once `addresses_max` are counted.
    Overflow,
}

impl AddressKey {
    fn of(remote: IpAddr) -> Self {
        Self::Address(crate::client::counted_address(remote))
    }
}

/// The counts of one operation.
struct AddressCounts<C: Clock> {
    per_minute: u32,
    limiter: AddressLimiter<C>,
    clock: C,
    started: C::Instant,
    addresses_max: usize,
    /// Milliseconds from `started` to the last sweep.
    swept_ms: AtomicU64,
}

impl<C: Clock + Clone> AddressCounts<C> {
    /// `None` if there is no limit.
    fn new(per_minute: u32, addresses_max: usize, clock: &C) -> Option<Self> {
        let quota = Quota::per_minute(NonZeroU32::new(per_minute)?);
        Some(Self {
            per_minute,
            limiter: RateLimiter::new(quota, DashMapStateStore::default(), clock.clone()),
            started: clock.now(),
            clock: clock.clone(),
            addresses_max,
            swept_ms: AtomicU64::new(0),
        })
    }

    /// Counts one request, or returns how long to wait.
    fn check(&self, remote: IpAddr) -> Result<(), Duration> {
        let key = if self.has_room() { AddressKey::of(remote) } else { AddressKey::Overflow };
        self.limiter.check_key(&key).map_err(|not_until| not_until.wait_time_from(self.clock.now()))
    }

    /// Whether another address can have a count of its own. While there is no space, known addresses use the
    /// shared count too: the limiter has no look-up that would tell them apart.
    fn has_room(&self) -> bool {
        if self.limiter.len() < self.addresses_max {
            return true;
        }
        let now_ms = self.elapsed_ms();
        let last_ms = self.swept_ms.load(Ordering::Relaxed);
        let due =
            now_ms.saturating_sub(last_ms) >= u64::try_from(SWEEP_EVERY.as_millis()).unwrap_or(u64::MAX);
        let mine = due
            && self.swept_ms.compare_exchange(last_ms, now_ms, Ordering::Relaxed, Ordering::Relaxed).is_ok();
        if mine {
            self.limiter.retain_recent();
        }
        self.limiter.len() < self.addresses_max
    }

    fn elapsed_ms(&self) -> u64 {
        use governor::clock::Reference;
        let elapsed: Duration = self.clock.now().duration_since(self.started).into();
        u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicUsize;

    use governor::clock::FakeRelativeClock;
    use madang_protocol::accounts::{Empty, Login, SignUp};
    use madang_protocol::fields::Secret;

    use super::*;

    struct Counting(Arc<AtomicUsize>);

    impl Dispatch for Counting {
        fn dispatch(&self, _: ClientCaller, _: Request) -> BoxFuture<'static, Result<Response, ApiError>> {
            self.0.fetch_add(1, Ordering::Relaxed);
            Box::pin(ready(Ok(Response::Logout(Empty {}))))
        }
    }

    fn throttle(
        limits: &Limits,
    ) -> (LoginRate<Counting, FakeRelativeClock>, FakeRelativeClock, Arc<AtomicUsize>) {
        let (clock, passed) = (FakeRelativeClock::default(), Arc::new(AtomicUsize::new(0)));
        (LoginRate::with_clock(Counting(passed.clone()), limits, &clock), clock, passed)
    }

    fn login() -> Request {
        Request::Login(Login {
            device_key: None,
            user: "minji".parse_user(),
            password: Secret::new("password"),
            code: None,
            device: None,
            is_transient: false,
        })
    }

    fn sign_up() -> Request {
        let json = serde_json::json!({"user": "minji", "password": "password"});
        Request::SignUp(serde_json::from_value::<SignUp>(json).unwrap())
    }

    trait ParseUser {
        fn parse_user(&self) -> madang_model::id::UserId;
    }

    impl ParseUser for str {
        fn parse_user(&self) -> madang_model::id::UserId {
            madang_model::id::UserId::parse(self).unwrap()
        }
    }

    async fn ask<C>(throttle: &LoginRate<Counting, C>, remote: &str, request: Request) -> Result<(), ApiError>
    where
        C: Clock + Clone + Send + Sync + 'static,
        C::Instant: Send + Sync,
    {
        ask_from(throttle, ClientAddress::Peer(remote.parse().unwrap()), request).await
    }

    async fn ask_from<C>(
        throttle: &LoginRate<Counting, C>,
        remote: ClientAddress,
        request: Request,
    ) -> Result<(), ApiError>
    where
        C: Clock + Clone + Send + Sync + 'static,
        C::Instant: Send + Sync,
    {
        let caller = ClientCaller {
            token: None,
            remote,
            source: crate::client::RequestSource::Program,
            as_user: None,
        };
        throttle.dispatch(caller, request).await.map(drop)
    }

    fn limits(logins_per_minute: u32) -> Limits {
        Limits { logins_per_minute, sign_ups_per_minute: 1, ..Limits::default() }
    }

    #[tokio::test]
    async fn the_third_login_of_two_a_minute_waits_half_a_minute() {
        let (throttle, clock, passed) = throttle(&limits(2));
        ask(&throttle, "10.0.0.1", login()).await.unwrap();
        ask(&throttle, "10.0.0.1", login()).await.unwrap();
        let error = ask(&throttle, "10.0.0.1", login()).await.unwrap_err();
        assert_eq!((error.kind, error.retry_after_ms), (ErrorKind::RateLimited, Some(30_000)));
        assert_eq!(passed.load(Ordering::Relaxed), 2);
        clock.advance(Duration::from_secs(30));
        ask(&throttle, "10.0.0.1", login()).await.unwrap();
        let remote = ClientAddress::Peer("10.0.0.1".parse().unwrap());
        throttle.count_login(remote).unwrap_err();
        clock.advance(Duration::from_secs(30));
        throttle.count_login(remote).unwrap();
        ask(&throttle, "10.0.0.1", login()).await.unwrap_err();
    }

    #[tokio::test]
    async fn other_addresses_operations_and_this_machine_are_not_affected() {
        let (throttle, ..) = throttle(&limits(1));
        ask(&throttle, "10.0.0.1", login()).await.unwrap();
        ask(&throttle, "10.0.0.1", login()).await.unwrap_err();
        ask(&throttle, "10.0.0.2", login()).await.unwrap();
        ask(&throttle, "10.0.0.1", sign_up()).await.unwrap();
        for _ in 0..9 {
            ask(&throttle, "10.0.0.1", Request::Me(Empty {})).await.unwrap();
            ask(&throttle, "127.0.0.1", login()).await.unwrap();
            ask(&throttle, "::ffff:127.0.0.1", login()).await.unwrap();
        }
    }

    #[tokio::test]
    async fn whoever_is_behind_a_proxy_on_this_machine_is_limited() {
        let (throttle, ..) = throttle(&limits(1));
        for address in ["203.0.113.5", "127.0.0.1"] {
            let client = ClientAddress::Forwarded(address.parse().unwrap());
            ask_from(&throttle, client, login()).await.unwrap();
            ask_from(&throttle, client, login()).await.unwrap_err();
        }
        ask(&throttle, "127.0.0.1", login()).await.unwrap();
    }

    #[tokio::test]
    async fn addresses_of_one_ipv6_network_share_their_count() {
        let (throttle, ..) = throttle(&limits(1));
        ask(&throttle, "2001:db8:1:2::1", login()).await.unwrap();
        ask(&throttle, "2001:db8:1:2:ffff::9", login()).await.unwrap_err();
        ask(&throttle, "2001:db8:1:3::1", login()).await.unwrap();
    }

    #[tokio::test]
    async fn with_too_many_addresses_new_ones_share_a_count_until_old_ones_are_forgotten() {
        let (throttle, clock, _) = throttle(&Limits { addresses_max: 2, ..limits(1) });
        for remote in ["10.0.0.1", "10.0.0.2", "10.0.0.3"] {
            ask(&throttle, remote, login()).await.unwrap();
        }
        ask(&throttle, "10.0.0.4", login()).await.unwrap_err();
        assert!(throttle.logins.as_ref().unwrap().limiter.len() <= 3);
        clock.advance(Duration::from_secs(120));
        ask(&throttle, "10.0.0.4", login()).await.unwrap();
        ask(&throttle, "10.0.0.5", login()).await.unwrap();
    }

    #[tokio::test]
    async fn zero_means_no_limit() {
        let (throttle, ..) = throttle(&limits(0));
        for _ in 0..100 {
            ask(&throttle, "10.0.0.1", login()).await.unwrap();
        }
    }
}

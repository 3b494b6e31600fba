//! How a notification reaches open pages and push services, with their limits and outages. It stores nothing but the owners of
//! addresses.
//!
//! Reading order: `push` (what a push service gets), `message`, `pages`, `devices`, `destinations` with `device_limits` and
//! `outages`, `addresses`, `results` (what is recorded), `test_push`.

pub(crate) mod addresses;
mod destinations;
mod device_limits;
mod devices;
mod message;
mod outages;
mod pages;
mod push;
mod results;
mod test_push;

pub(super) use destinations::{BUSY_PAUSE, PAUSE_MAX, PushDestinations, is_addressed};
pub(super) use devices::{DevicePusher, PushedDevices};
pub(super) use message::{DueNotification, SharedWords, last_push};
pub(super) use pages::OpenPages;
pub use push::{PushGateway, PushMessage, PushOutcome, PushWays, WebPushHost};

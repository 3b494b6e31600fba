//! The origin of a request: the address of the client, also behind proxies, and the web origin of the page that
//! sent it.
//!
//! Both come from headers that anybody can forge. [`TrustedProxies`] and [`WebOrigin`] decide which values
//! count, and each value has one normal form. Pure; HTTP, WebSocket and the settings share this code.

mod address;
mod forwarded;
#[doc(hidden)]
pub mod fuzz;
mod origin;
mod source;
mod this_machine;

pub(crate) use address::counted_address;
pub use address::{ClientAddress, NotANetwork, ProxyNetwork, TrustedProxies};
pub use origin::{NotAnOrigin, WebOrigin};
pub use source::RequestSource;
pub(crate) use this_machine::is_from_this_machine;

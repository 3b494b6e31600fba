//! Load shedding: a room that costs this node too much gets less, one level at a time, so that other rooms
//! are not slowed down. No logged event is lost: clients read from the log what is not pushed.
//!
//! Each node decides by its own deliveries. Its hubs count for each room what would be delivered if nothing
//! were shed (logged events times listeners), so shedding does not make a room look idle. A node with few
//! listeners to a hot room keeps pushing everything to them. The *requests* to a room, which make it hot, are
//! measured by its actor (`heat.rs`); the actor refuses requests, but sheds nothing else.
//!
//! Reading order: `level` (the levels), `ladder` (pure: when the level changes), `busy_rooms` (pure: all busy
//! rooms), `pressure` (pure: which thresholds hold), `levels` (the table that every sender reads). The task that
//! applies them is `crate::session::shedder`.

mod level;
pub use level::{ShedClass, ShedLevel};

mod ladder;

mod busy_rooms;
pub(crate) use busy_rooms::{BusyRooms, Demand, ShedChange, WatchedRoom};

mod pressure;
pub(crate) use pressure::NodePressure;

mod levels;
pub use levels::ShedStatus;
pub(crate) use levels::ShedTable;

#[cfg(test)]
mod tests;

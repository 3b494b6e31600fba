//! The supervisor, the root of this node's actors: starts a router and a dispatcher for each shard, and
//! restarts them after a failure, with a delay that grows with each failure. What has no mailbox is a task of
//! [`madang_supervision`], which counts the failures of both.

mod mailbox;
pub(crate) use mailbox::SupervisorMessage;

mod actor;
pub(crate) use actor::{Supervisor, SupervisorArguments};

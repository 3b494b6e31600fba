//! A client of the protocol `madang.v1+json`, over WebSocket and over HTTP.
//!
//! [`ClientConnection`] is one WebSocket; it does not reconnect. [`ReconnectingClient`] makes one after the other, and
//! resumes with a cursor. [`SendLane`] decides what a pipelining sender sends again, and in which order. [`Follower`]
//! decides what a client has to read of rooms whose events are not all pushed. [`HttpClient`] offers the same
//! operations over HTTP. [`ReconnectingClient`] and [`HttpClient`] know all [`NodeUrls`] of a cluster and go to the
//! next one when theirs fails. [`DoorConnection`] only listens, by any [`Door`].

mod model;

mod error;

mod frame;

mod follow;

mod backoff;

mod nodes;

mod trust;

mod transport;

mod connection;

mod wire;

mod operations;

mod history;

mod lane;

mod reconnecting;

mod http;

mod door;

pub use backoff::Backoff;
pub use connection::{AwaitedReply, ClientConnection, Goodbye, PushFeed, Pushes, ServerReply};
pub(crate) use connection::{open_socket, open_socket_from};
pub use door::{Door, DoorConnection, DoorNews, Greeting};
pub use error::{ClientError, CloseReason, ServerError};
pub use follow::{Follower, PushedEvent};
pub(crate) use frame::event_place;
pub use frame::{Answer, Heard, ServerPush};
pub use history::{PAGE_MAX, read_log_backwards, read_log_forwards};
pub use http::{ClientFile, DocumentedRoute, HttpClient, Routes, Session, UploadStep};
pub use lane::{LaneSend, SendLane};
pub use model::{
    ClientEvent, ClientEventKind, ClientFoundPage, ClientHistoryPage, ClientMembership, ClientPage,
    ClientProfile, ClientResume, ClientRoom, ClientRoomKind, ClientRoomPage, Limits, SendAck, Welcome,
};
pub use nodes::{NodeTurn, NodeUrls, NotANode, Rotation};
pub(crate) use operations::history_fields;
pub use operations::{FindMessages, NewRoomOptions, SendMessage};
pub use reconnecting::{NewConnection, ReconnectingClient, Restarts, RetryCounts, RetryPolicy};
pub(crate) use transport::ClientSocket;
pub use trust::{http_builder, trust, trusted_files};

//! All operations of a client, as one async method each. The table in [`madang_protocol::operation`] names them.
//!
//! A method takes the caller and the request, checks what the state machines cannot (whether users exist, this node's
//! limits, read permissions), submits commands to the room actors or to the user's shard, and returns the response or a
//! [`ServiceError`]. It returns `()` where the response is empty. A clone of the service is cheap.
//!
//! Absent on purpose: sockets, and the rules of rooms and accounts, which the cluster's state machines decide. Reading
//! order: `views`, `room_views` and `responses` (how rooms, users and events are shown), then the operations in `accounts`, `rooms`,
//! `messages`, `crowds`, `secret`, `files`, `people`, `staff` and `products`, and what operators do from a command line: `operators`, `import`.

pub(crate) mod accounts;
pub mod backlogs;
mod cluster_rules;
mod command_line;
mod crowds;
pub mod export;
pub(crate) mod files;
#[doc(hidden)]
pub mod fuzz;
mod gateway_cache;
pub mod import;
mod json_size;
mod kept_orders;
pub mod messages;
mod opening;
pub mod operators;
mod own_webhooks;
pub(crate) mod people;
mod products;
pub mod responses;
mod room_views;
pub(crate) mod rooms;
mod secret;
mod signing_keys;
pub(crate) mod staff;
mod views;

mod reindex;
mod search_names;

mod page_cursor;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use madang_actors::feed::cache_validity::CacheValidity;
pub use madang_actors::feed::cache_validity::CommandGuard;
use madang_actors::feed::connected_devices::Devices;
use madang_actors::feed::session_ends::SessionEnds;
use madang_actors::presence::PresenceHandle;
use madang_actors::room::handle::RoomActors;
use madang_actors::runtime::options::OnOff;
use madang_actors::signals::profile_changes::ProfileChanges;
use madang_cluster::{Cluster, ServiceId};
use madang_model::id::{RoomId, UserId};
use madang_model::row::AccountChange;
use madang_protocol::server::Permission;
use madang_rules::account::ways_in;
use madang_rules::command::{AccountOp, Op, Reply, RoomOp};
use madang_supervision::TaskGuard;
use parking_lot::Mutex;
use tokio::sync::OnceCell;

use crate::auth::Passwords;
pub use crate::caller;
use crate::caller::Caller;
pub use crate::error::ServiceError;
use crate::files::{ClusterFiles, FileMetrics};
use crate::list_counts::ListCounts;
use crate::live::LiveMessages;
use crate::lookups::LookupsForPeers;
use crate::notifications::Notifications;
pub(crate) use crate::readers;
use crate::replaceable::Replaceable;
use crate::search::{ClusterSearch, SearchMetrics};
use crate::shares::BotHolders;
use crate::splits;
use crate::webhooks::WebhookDelivery;
use accounts::deletion::AccountRemoval;
use accounts::identities::KnownIdentities;
use accounts::last_seen::LastSeenWriter;
use accounts::notices::NoticeMailer;
use accounts::second_factor::MetDemands;
use accounts::session_expiry::EndingSessions;
use files::reported::ReportedFileReview;
use files::uploads::FileTurns;
use gateway_cache::GatewayCache;
use kept_orders::KeptOrders;
use madang_actors::room::crowd::Crowds;
use readers::ShardReaders;
use reindex::Reindexing;
use rooms::default_rooms::DefaultRoomFilling;
use rooms::list_order::RoomOrders;

pub use accounts::first_look::VisitorOrigin;
pub use accounts::identities::{DeviceToken, VouchedIdentity};
pub use accounts::last_seen::{SeenMetrics, SeenOptions};
pub use accounts::mail::MailedLink;
pub use accounts::notices::MailedNotice;
pub use accounts::picture::PictureOwner;
pub use accounts::stream_tickets::TicketStream;
pub use cluster_rules::{AccountPolicy, ClusterRules, NewcomerRules};
pub use files::uploads::{NewUpload, UploadState};
pub use gateway_cache::GatewayCacheMetrics;
pub use kept_orders::ListOrderOptions;
pub use messages::changes::Quote;
pub use messages::own::OwnReactions;
pub use messages::polls::OwnVote;
pub use messages::resume::{MissedEvents, ResumeLimits, Resumed};
pub use messages::send::PendingCommand;
pub use opening::{ConfirmedRooms, ListedRooms, SecondRead};
pub use products::keys::{IssuedServerKey, ServerKeyView};
pub use readers::Completeness;
pub use rooms::list_order::RoomOrderMetrics;
pub use rooms::moderation::Expiry;
pub use rooms::room_list::{RoomList, UserRoomList};
pub use rooms::webhooks::WebhookMessage;
pub use staff::community::{CommunityOptions, NodeSetting};
pub use staff::tunables::TunablesView;
pub use views::ClusterRoomViewer;

/// The limits of the service.
#[derive(Debug, Clone)]
pub struct ServiceOptions {
    /// Bytes in a message's text at most.
    pub text_bytes_max: usize,
    /// Events in a page of history at most.
    pub history_page_max: usize,
    /// Bytes in a page of history at most, however few events that is.
    pub history_bytes_max: usize,
    /// Sessions of one user at most; one more ends the one that was unused longest.
    pub sessions_max: u16,
    /// Bots of one user at most.
    pub bots_per_user_max: u16,
    /// Tokens of one bot at most.
    pub tokens_per_bot_max: u16,
    /// Rooms of one user at most.
    pub rooms_per_user_max: usize,
    /// Pending invitations of one user at most.
    pub invitations_per_user_max: usize,
    /// The highest member limit that a room may be given.
    pub room_places_max: u64,
    /// Users whom the settings make admins of the staff.
    pub admins: Vec<UserId>,
    /// The issuer whose subjects an import names; empty without any.
    pub import_issuer: String,
    /// The issuer of OpenID Connect; empty without any.
    pub openid_issuer: String,
    /// How the last activity of devices is stored.
    pub seen: SeenOptions,
    /// How long the order of a room list is kept for its next page.
    pub list_orders: ListOrderOptions,
    /// The size of all files of the cluster at most, each counted once; 0: no limit.
    pub cluster_bytes_max: u64,
    /// This node's settings of what admins can change too.
    pub community: CommunityOptions,
    /// Further rules for accounts and products.
    pub rules: ClusterRules,
    /// Who gets an account without an invitation.
    pub newcomers: NewcomerRules,
    /// Whether users get the list of all people.
    pub people_list: bool,
    /// Whether users and the operator can delete an account with its messages.
    pub erase_messages: bool,
    /// Whether secret rooms can be created and written in.
    pub secret_rooms: bool,
    /// What all users may do, if the server is closed for a product.
    pub closed: Option<Vec<Permission>>,
    /// The display name of the system user.
    pub system_name: String,
    /// How long a reported file stays after its last report was closed.
    pub reported_files: Duration,
    /// The memory of the cache, if this node is a gateway; 0: it has none.
    pub cache_bytes: usize,
}

/// What the service depends on.
pub struct ServiceParts {
    /// The cluster.
    pub cluster: Cluster,
    /// Takes commands to the owners of rooms.
    pub rooms: RoomActors,
    /// Who is online.
    pub presence: PresenceHandle,
    /// Which devices are connected, on any node.
    pub devices: Devices,
    /// Carries out the ends of sessions on all nodes.
    pub session_ends: Arc<SessionEnds>,
    /// Announces changed profiles.
    pub profile_changes: Arc<ProfileChanges>,
    /// Counts watchers and signals.
    pub crowds: Crowds,
    /// What a gateway's cache may rely on.
    pub validity: CacheValidity,
    /// Hashes and checks passwords.
    pub passwords: Passwords,
    /// Uploaded files.
    pub files: ClusterFiles,
    /// The search in messages.
    pub search: ClusterSearch,
    /// Sends notifications.
    pub notifications: Notifications,
    /// Posts events to programs.
    pub webhooks: WebhookDelivery,
    /// Holds the texts of messages that are being written.
    pub live: LiveMessages,
    /// Keeps the names of `safety.admins` from strangers. It is off only in tests, whose admins sign up from anywhere.
    pub guard_of_listed_names: OnOff,
}

/// The operations of a node. Clones share everything.
#[derive(Clone)]
pub struct Service(Arc<ServiceShared>);

struct ServiceShared {
    cluster: Cluster,
    rooms: RoomActors,
    presence: PresenceHandle,
    devices: Devices,
    session_ends: Arc<SessionEnds>,
    profile_changes: Arc<ProfileChanges>,
    crowds: Crowds,
    /// When a session was last let in by rows of this node that had no lease.
    unleased_check_at: Mutex<Option<Instant>>,
    cache: Option<GatewayCache>,
    passwords: Passwords,
    options: Replaceable<ServiceOptions>,
    seen: LastSeenWriter,
    identities: KnownIdentities,
    met_demands: MetDemands,
    /// Set once the system user has the name that this node's settings give it.
    system_named: OnceCell<()>,
    _reindexing: Reindexing,
    _removal: AccountRemoval,
    _expiry: TaskGuard,
    ending: EndingSessions,
    notice_mailer: OnceLock<NoticeMailer>,
    _filling: DefaultRoomFilling,
    _review: ReportedFileReview,
    room_orders: RoomOrders,
    kept_orders: KeptOrders,
    bot_holders: BotHolders,
    list_counts: Arc<ListCounts>,
    files: ClusterFiles,
    completing: FileTurns,
    search: ClusterSearch,
    notifications: Notifications,
    webhooks: WebhookDelivery,
    live: LiveMessages,
    guard_of_listed_names: OnOff,
    is_overloaded: AtomicBool,
}

impl Service {
    /// Creates the service. Must be called on a tokio runtime, because it starts background tasks.
    pub fn new(parts: ServiceParts, options: ServiceOptions) -> Self {
        let ServiceParts {
            cluster,
            rooms,
            presence,
            devices,
            session_ends,
            profile_changes,
            crowds,
            validity,
            passwords,
            files,
            search,
            notifications,
            webhooks,
            live,
            guard_of_listed_names,
        } = parts;
        let seen = LastSeenWriter::start(cluster.clone(), options.seen);
        let _reindexing = Reindexing::start(cluster.clone());
        let _removal = AccountRemoval::start(&cluster, &notifications, &presence, &profile_changes);
        let _review = ReportedFileReview::start(cluster.clone(), options.reported_files);
        let kept_orders = KeptOrders::new(options.list_orders);
        let service = Self(Arc::new_cyclic(|shared| ServiceShared {
            cache: GatewayCache::start(&cluster, validity, options.cache_bytes),
            _expiry: accounts::session_expiry::start(&cluster, shared.clone()),
            ending: EndingSessions::default(),
            notice_mailer: OnceLock::new(),
            _filling: DefaultRoomFilling::start(cluster.clone(), shared.clone()),
            cluster,
            rooms,
            presence,
            devices,
            session_ends,
            profile_changes,
            crowds,
            unleased_check_at: Mutex::default(),
            passwords,
            options: Replaceable::new(options),
            seen,
            identities: KnownIdentities::default(),
            met_demands: MetDemands::default(),
            system_named: OnceCell::new(),
            room_orders: RoomOrders::new(kept_orders.clone()),
            kept_orders,
            bot_holders: BotHolders::default(),
            list_counts: Arc::default(),
            files,
            completing: FileTurns::default(),
            search,
            notifications,
            webhooks,
            live,
            guard_of_listed_names,
            is_overloaded: AtomicBool::new(false),
            _reindexing,
            _removal,
            _review,
        }));
        let requests = Arc::new(operators::OperatorRequests::of(&service));
        service.0.cluster.serve(ServiceId::ACCOUNTS, requests);
        service.0.cluster.serve(ServiceId::IMPORTS, Arc::new(import::ImportRequests::of(&service)));
        service.0.cluster.serve(ServiceId::EXPORTS, Arc::new(export::ExportRequests::of(&service)));
        service.serve_backlogs();
        let shared = Arc::downgrade(&service.0);
        let readers = move || Some(Self(shared.upgrade()?).readers());
        service.0.cluster.serve(ServiceId::LOOKUPS, Arc::new(LookupsForPeers(readers)));
        service.share_expiry();
        service
    }

    /// Says whether the node refuses the requests of clients. Imports slow down meanwhile.
    pub fn set_overloaded(&self, is_overloaded: bool) {
        self.0.is_overloaded.store(is_overloaded, Ordering::Relaxed);
    }

    /// Stores pending activity of devices and the search index, as the last step before the node stops.
    pub async fn stop(&self, limit: Duration) {
        self.0.notifications.stop().await;
        self.0.webhooks.stop();
        self.0.live.stop();
        futures_util::future::join(self.0.seen.write_all(limit), self.0.presence.store_last_active(limit))
            .await;
        self.0.search.stop().await;
    }

    /// Metrics of storing the devices' last activity.
    pub fn seen_metrics(&self) -> SeenMetrics {
        self.0.seen.metrics()
    }

    /// Counters of uploaded files.
    pub fn file_metrics(&self) -> FileMetrics {
        self.0.files.metrics()
    }

    /// Counters of the search for messages.
    pub fn search_metrics(&self) -> SearchMetrics {
        self.0.search.metrics()
    }

    /// The current limits.
    pub fn options(&self) -> &ServiceOptions {
        &self.0.options
    }

    /// The cluster's time, the same on every node.
    pub fn now_ms(&self) -> u64 {
        self.0.cluster.now_ms()
    }

    /// Carries out something that only reads, and again if it fails because a shard was split meanwhile.
    pub async fn read_across_splits<T, E, F>(&self, read: impl Fn() -> F) -> Result<T, E>
    where
        F: Future<Output = Result<T, E>>,
    {
        splits::read_across(&self.0.cluster, read).await
    }

    /// Readers that show everything acknowledged before this call.
    fn readers(&self) -> ShardReaders {
        let (mut readers, options) = (ShardReaders::new(&self.0.cluster), self.options());
        readers.closed_with_admins = options.closed.as_ref().map(|_| options.admins.clone());
        readers.list_counts = Some(Arc::clone(&self.0.list_counts));
        readers
    }

    /// Submits a command to a room, and waits until the shards of all users concerned have applied its
    /// effects: a later read shows what was answered.
    async fn change_room(&self, room: RoomId, user: &UserId, op: RoomOp) -> Result<(), ServiceError> {
        let shard = self.0.cluster.slots().of_room(&room);
        if let Reply::Done { outbox } = self.0.rooms.decide(room, user, op).await?? {
            splits::settle(&self.0.cluster, shard, self.0.cluster.slots().of_room(&room), &outbox).await;
        }
        Ok(())
    }

    /// The same in the caller's name, also if the caller is a server key that acts as a member.
    async fn change_room_for(&self, caller: &Caller, room: RoomId, op: RoomOp) -> Result<(), ServiceError> {
        self.change_room(room, &caller.user, caller.command_unless_muted(op)).await
    }

    /// Submits a command that may change what others see of a user, and has them told if it did.
    async fn change_profile(&self, user: &UserId, op: AccountOp) -> Result<(), ServiceError> {
        let before = self.0.cluster.reader_of_user(user).await?.user(user).await?;
        self.change_user(user, op).await?;
        let after = self.0.cluster.reader_of_user(user).await?.user(user).await?;
        let [before, after] =
            [before, after].map(|row| row.map(|row| (row.display_name, row.picture, row.custom)));
        if before != after {
            self.0.profile_changes.announce(user);
        }
        Ok(())
    }

    /// Submits a command to a user's account, and waits for its effects, so that secret rooms know which devices have ended.
    /// One that ends sessions is answered when the other nodes have closed them.
    async fn change_user(&self, user: &UserId, op: AccountOp) -> Result<(), ServiceError> {
        let shard = self.0.cluster.slots().of_user(user);
        let ends_sessions = accounts::session_check::ends_sessions(&op);
        let op = if ways_in::may_change(&op) {
            AccountOp::Guarded { session: None, op: Box::new(op) }
        } else {
            op
        };
        let reply = match self.0.cluster.propose(shard, Op::User { user: user.clone(), op }).await?? {
            Reply::Announced(announced) => {
                self.pass_on(user, &announced);
                let is_wrong = announced.changes.contains(&AccountChange::WrongCodes);
                if is_wrong { Reply::WrongCode } else { Reply::Done { outbox: announced.outbox } }
            }
            reply => reply,
        };
        if reply == Reply::WrongCode {
            return Err(ServiceError::WrongCode);
        }
        if ends_sessions {
            self.0.session_ends.close_on_all_nodes(user).await;
        }
        if let Reply::Done { outbox } = reply {
            splits::settle(&self.0.cluster, shard, self.0.cluster.slots().of_user(user), &outbox).await;
        }
        Ok(())
    }
}

/// A new 128-bit id: sortable by time, otherwise random.
fn fresh_id(now_ms: u64) -> [u8; 16] {
    ulid::Ulid::from_parts(now_ms, rand::random()).to_bytes()
}

//! The tables of metrics of all parts, one table per subject. Names must not change, because dashboards use
//! them. There are no labels for rooms and users, because there are too many.

mod cache;
mod edge;

use std::sync::{Arc, OnceLock, Weak};

use madang_actors::{ActorMeter, ActorMetrics};
use madang_cluster::{Cluster, ClusterMetrics, Shortfalls};
use madang_link::LinkMeters;
use madang_model::disk_space::DiskState;
use madang_service::files::FileMetrics;
use madang_service::live::LiveMetrics;
use madang_service::notifications::NotificationMetrics;
use madang_service::search::SearchMetrics;
use madang_service::service::{RoomOrderMetrics, SeenMetrics, Service};
use madang_service::webhooks::WebhookMetrics;
use madang_storage::{DataDisk, LogMetrics, LogStore, RowCounts, SharedMemory, SyncTimes};
use prometheus_client::registry::{Registry, Unit};

use self::cache::CACHE;
use self::edge::{EDGE, EdgeMetrics};
use super::backlog_metric::BacklogMetric;
use super::collector::{MetricRow, MetricSource, MetricTable, Spread};
use super::log::lines_dropped;
use crate::edge::{EdgeHandle, Tls, TlsMeters};
use crate::identity::Issuers;

/// The parts of the node that provide metrics.
pub struct MeasuredParts {
    /// The memory that both stores share.
    pub memory: SharedMemory,
    /// The raft log.
    pub log: LogStore,
    /// The rows that were read and written.
    pub rows: Arc<RowCounts>,
    /// Raft groups and links.
    pub cluster: Cluster,
    /// The actors.
    pub actors: ActorMeter,
    /// The edge, once it has started. Weak, because the edge holds the handlers that export these metrics.
    pub edge: Arc<OnceLock<Weak<EdgeHandle>>>,
    /// TLS for clients, if it is configured.
    pub tls: Option<Arc<Tls>>,
    /// The service.
    pub service: Service,
}

impl MeasuredParts {
    /// Registers all tables.
    pub fn register(self, registry: &mut Registry, issuers: Issuers) {
        let Self { memory, log, rows, cluster, actors, edge, tls, service } = self;
        registry.register_collector(MetricTable::new(MEMORY, move || memory.clone()));
        let disk = log.disk().clone();
        registry.register_collector(MetricTable::new(DISK, move || disk.clone()));
        registry.register_collector(MetricTable::new(LOG, move || log.metrics()));
        registry.register_collector(MetricTable::new(ROWS, move || Arc::clone(&rows)));
        let clocks = cluster.clone();
        registry.register_collector(MetricTable::new(CLOCKS, move || clocks.clone()));
        let (links, controller) = (cluster.clone(), cluster.clone());
        registry.register_collector(MetricTable::new(SHORTFALLS, move || controller.shortfalls()));
        registry.register_collector(MetricTable::new(CLUSTER, move || cluster.metrics()));
        registry.register_collector(MetricTable::new(LINKS, move || links.link_meters()));
        registry.register_collector(MetricTable::new(ACTORS, move || actors.read()));
        let door = move || {
            edge.get()
                .and_then(Weak::upgrade)
                .map_or_else(EdgeMetrics::default, |edge| EdgeMetrics::of(&edge))
        };
        registry.register_collector(MetricTable::new(EDGE, door));
        registry.register_collector(MetricTable::new(LINES, lines_dropped));
        let files = service.clone();
        registry.register_collector(MetricTable::new(FILES, move || files.file_metrics()));
        let cache = service.clone();
        registry.register_collector(MetricTable::new(CACHE, move || cache.cache_metrics()));
        let notifications = service.clone();
        registry.register_collector(MetricTable::new(NOTIFICATIONS, move || {
            notifications.notification_metrics()
        }));
        let webhooks = service.clone();
        registry.register_collector(MetricTable::new(WEBHOOKS, move || webhooks.webhook_metrics()));
        let live = service.clone();
        registry.register_collector(MetricTable::new(LIVE, move || live.live_metrics()));
        let search = service.clone();
        registry.register_collector(MetricTable::new(SEARCH, move || search.search_metrics()));
        registry.register_collector(Box::new(BacklogMetric(service.clone())));
        let lists = service.clone();
        registry.register_collector(MetricTable::new(ROOM_LISTS, move || lists.room_order_metrics()));
        registry.register_collector(MetricTable::new(SEEN, move || service.seen_metrics()));
        let failures = move || issuers.openid.as_ref().map_or(0, |openid| openid.failures());
        registry.register_collector(MetricTable::new(OPENID, failures));
        if let Some(tls) = tls {
            registry.register_collector(MetricTable::new(TLS, move || tls.meters()));
        }
    }
}

const MEMORY: &[MetricRow<SharedMemory>] = &[
    bytes(
        "storage_cache",
        "Rows and log in memory, memtables included; bounded by `storage.cache_bytes`",
        MetricSource::Gauge(|memory| number(memory.cache_used_bytes())),
    ),
    bytes(
        "storage_memtable",
        "Of these, what is written and not in files yet",
        MetricSource::Gauge(|memory| number(memory.memtable_used_bytes())),
    ),
];

const DISK: &[MetricRow<DataDisk>] = &[
    bytes(
        "disk_free",
        "Free space on the disk of the data folder",
        MetricSource::Gauge(|disk| disk.space().unwrap_or_default().free_bytes),
    ),
    bytes(
        "disk_size",
        "Size of that disk",
        MetricSource::Gauge(|disk| disk.space().unwrap_or_default().total_bytes),
    ),
    gauge("disk_low", "1 if the disk is low on space, or full", |disk| {
        u64::from(disk.state() >= DiskState::Low)
    }),
    gauge("disk_refuses_uploads", "1 if the disk has too little space for uploads, or is full", |disk| {
        u64::from(disk.refuses_uploads())
    }),
    gauge("disk_full", "1 if the disk is full and takes no messages", |disk| {
        u64::from(disk.state() == DiskState::Full)
    }),
];

const ROWS: &[MetricRow<Arc<RowCounts>>] = &[
    counter("rows_read", "Rows of shards that were looked up, or that scans went over", |rows| rows.read()),
    counter("rows_cached", "The part of `madang_rows_read_total` that the row cache has served", |rows| {
        rows.cached()
    }),
    bytes(
        "row_cache",
        "Estimated memory of the row cache; bounded by `storage.row_cache_bytes`",
        MetricSource::Gauge(|rows| rows.cache_bytes()),
    ),
    counter("rows_written", "Rows of shards that were written or deleted", |rows| rows.written()),
];

const LOG: &[MetricRow<LogMetrics>] = &[
    counter("log_batches", "Batches written to the raft log", |log| log.batches),
    counter("log_operations", "Appends, votes, truncations and purges in these batches", |log| {
        log.operations
    }),
    counter("log_entries", "Entries appended to the raft log", |log| log.entries),
    bytes("log_written", "Bytes written to the raft log", MetricSource::Counter(|log| log.bytes)),
    MetricRow {
        name: "log_sync_duration",
        unit: Some(Unit::Seconds),
        help: "How long the disk took to make a batch durable",
        read: MetricSource::Histogram(|log| spread(&log.sync_times)),
    },
    counter("log_overloads", "Appends refused since too much waited for the disk", |log| log.overloads),
    gauge("log_queue_operations", "Operations that wait for the disk", |log| number(log.queue_items)),
    bytes("log_queue", "Bytes that wait for the disk", MetricSource::Gauge(|log| number(log.queue_bytes))),
    bytes(
        "log_tail",
        "Bytes of log entries kept in memory",
        MetricSource::Gauge(|log| number(log.tail_bytes)),
    ),
];

const CLUSTER: &[MetricRow<ClusterMetrics>] = &[
    counter("commands", "Commands taken into a shard's queue", |cluster| cluster.commands),
    counter("probe_commands", "Those of the commands that were probes for /readyz", |cluster| cluster.probes),
    counter("command_overloads", "Commands not taken since the shard's queue was full", |cluster| {
        cluster.overloads
    }),
    counter("command_refusals", "Commands that were refused by the rules", |cluster| cluster.refusals),
    counter("command_failures", "Commands without an answer: no leader, stopping, failed disk", |cluster| {
        cluster.failures
    }),
    counter("raft_proposed_entries", "Raft entries proposed, each with many commands", |cluster| {
        cluster.entries
    }),
    counter("feed_asks", "Requests to other nodes for feeds of shards that are not held here", |cluster| {
        cluster.feed_asks
    }),
    counter(
        "served_requests",
        "Reads, commands and other work that other nodes have requested from this one",
        |cluster| cluster.served_requests,
    ),
    counter("feed_events", "Events received from the feeds of shards that are not held here", |cluster| {
        cluster.feed_events
    }),
    counter("raft_applied_entries", "Raft entries applied since the cluster was formed", |cluster| {
        cluster.applied_entries
    }),
    gauge("raft_unapplied_entries", "Raft entries in the logs that are not applied yet", |cluster| {
        cluster.unapplied_entries
    }),
    gauge("raft_groups", "Raft groups on this node", |cluster| number(cluster.groups)),
    gauge("format_version", "Format of rows, log entries and messages that the cluster writes", |cluster| {
        u64::from(cluster.format_version)
    }),
    MetricRow {
        name: "disk_check_age",
        unit: Some(Unit::Seconds),
        help: "Time since the begin of the last complete check of the rows on the disk",
        read: MetricSource::Gauge(|cluster| cluster.disk_check_age_s),
    },
    MetricRow {
        name: "replica_check_age",
        unit: Some(Unit::Seconds),
        help: "Time since the replica that waits longest for it was compared with the others",
        read: MetricSource::Gauge(|cluster| cluster.replica_check_age_s),
    },
    MetricRow {
        name: "last_backup_timestamp",
        unit: Some(Unit::Seconds),
        help: "When the last complete backup of the cluster ended, since the epoch; 0: there was none",
        read: MetricSource::Gauge(|cluster| cluster.backed_up_s),
    },
    gauge("rows_damaged", "1 if rows on the disk are damaged", |cluster| u64::from(cluster.damaged)),
    gauge("raft_groups_led", "Raft groups that this node leads", |cluster| number(cluster.groups_led)),
    gauge("raft_terms", "Sum of the terms of the raft groups here; each election adds one", |cluster| {
        cluster.terms
    }),
    gauge("raft_groups_without_leader", "Raft groups whose leader this node does not know", |cluster| {
        number(cluster.groups_without_leader)
    }),
    gauge("nodes", "Nodes of the cluster, running or not", |cluster| number(cluster.nodes)),
    gauge("gateways", "Gateways that this node reaches", |cluster| number(cluster.gateways)),
    gauge("is_gateway", "1 if this node is a gateway", |cluster| u64::from(cluster.is_gateway)),
    gauge("is_trial", "1 if the cluster was made with --trial", |cluster| u64::from(cluster.is_trial)),
    gauge("shards", "Shards of the cluster", |cluster| u64::from(cluster.shards)),
    gauge("seeds_missing", "Seeds that are no nodes of the cluster", |cluster| number(cluster.missing_seeds)),
    gauge("other_cluster_nodes", "Seeds and members that answer for another cluster", |cluster| {
        number(cluster.other_cluster_nodes)
    }),
];

/// Only META's leader knows these. Other nodes say 0.
const SHORTFALLS: &[MetricRow<Shortfalls>] = &[
    gauge("replicas_missing", "Replicas of shards that are dead, far behind or not there yet", |all| {
        number(all.missing_replicas)
    }),
    gauge("nodes_needed", "Nodes whose failure would stop a raft group or lose files", |all| {
        number(all.needed_nodes)
    }),
    gauge("zones_needed", "Zones whose failure would do so", |all| number(all.needed_zones)),
    gauge("nodes_irreplaceable", "Nodes whose replicas would not fit on the others", |all| {
        number(all.irreplaceable_nodes)
    }),
];

const CLOCKS: &[MetricRow<Cluster>] = &[
    MetricRow {
        name: "clock_error",
        unit: Some(Unit::Seconds),
        help: "Distance of this node's clock from the others'; 0 while it is a few seconds at most",
        read: MetricSource::Gauge(|cluster| {
            cluster
                .clocks()
                .wrong
                .get(&cluster.node_id())
                .map_or(0, |ahead_ms| ahead_ms.unsigned_abs() / 1_000)
        }),
    },
    MetricRow {
        name: "clock_jump",
        unit: Some(Unit::Seconds),
        help: "Distance of the clocks from the time that the cluster has counted; above a day retention is paused",
        read: MetricSource::Gauge(|cluster| cluster.clock_jump_ms() / 1_000),
    },
    gauge("retention_paused", "1 if the clocks have jumped, or too few of them agree", |cluster| {
        u64::from(cluster.clocks().pause.is_some())
    }),
];

const LINKS: &[MetricRow<LinkMeters>] = &[
    bytes(
        "link_raft_sent",
        "Bytes of raft messages sent to other nodes",
        MetricSource::Counter(|links| links.raft.sent_bytes),
    ),
    bytes(
        "link_bulk_sent",
        "Other bytes sent to nodes",
        MetricSource::Counter(|links| links.bulk.sent_bytes),
    ),
    counter("link_raft_messages", "Raft messages sent to other nodes", |links| links.raft.sent_envelopes),
    counter("link_bulk_messages", "Other messages sent to nodes", |links| links.bulk.sent_envelopes),
    counter("link_reconnects", "Links made again to nodes that were linked before", |links| {
        links.raft.reconnects + links.bulk.reconnects
    }),
    counter("link_overloads", "Messages not taken since too much waited for a node", |links| {
        links.raft.overloads + links.bulk.overloads
    }),
    counter("link_refusals", "Nodes and programs whose handshake was refused, with a reason", |links| {
        links.refused_handshakes
    }),
    counter("link_strangers", "Connections closed since they did not introduce themselves", |links| {
        links.broken_handshakes + links.refused_connections
    }),
];

const ACTORS: &[MetricRow<ActorMetrics>] = &[
    gauge("sessions", "Connections of signed-in sessions", |actors| number(actors.sessions)),
    gauge("users_online", "Users who are connected to this node", |actors| number(actors.users_online)),
    gauge("rooms_active", "Rooms with an actor in memory", |actors| number(actors.rooms_active)),
    gauge("rooms_hot", "Hot rooms: those with more requests than the limits `heat.…`", |actors| {
        number(actors.heat.hot)
    }),
    gauge("room_sends_per_second_max", "Messages a second of the room with the most", |actors| {
        u64::from(actors.heat.most.sends_per_s)
    }),
    gauge("room_fetches_per_second_max", "Pages of history a second of the room with the most", |actors| {
        u64::from(actors.heat.most.fetches_per_s)
    }),
    gauge(
        "room_joins_per_second_max",
        "People a second who want to enter the room with the most",
        |actors| u64::from(actors.heat.most.joins_per_s),
    ),
    gauge("rooms_shed_typing", "Rooms that shed load, at the step of typing", |actors| {
        number(actors.shed[0])
    }),
    gauge("rooms_shed_presence", "Rooms at the step of presence", |actors| number(actors.shed[1])),
    gauge("rooms_shed_receipts", "Rooms at the step of receipts", |actors| number(actors.shed[2])),
    gauge("rooms_shed_reactions", "Rooms at the step of reactions", |actors| number(actors.shed[3])),
    gauge("rooms_shed_coalesced", "Rooms at the step of gathered frames", |actors| number(actors.shed[4])),
    gauge("rooms_shed_heads", "Rooms at the step of heads alone", |actors| number(actors.shed[5])),
    counter("room_shed_steps", "Steps of shedding that were taken or undone", |actors| actors.shed_changes),
    counter("room_joins_put_off", "People who were told to enter a room a little later", |actors| {
        actors.joins_put_off
    }),
    counter(
        "room_page_reads",
        "Pages of history read from the log, each for all who wanted it then",
        |actors| actors.page_reads,
    ),
    bytes(
        "room_tails",
        "Newest events of active rooms kept in memory",
        MetricSource::Gauge(|actors| number(actors.tail_bytes)),
    ),
    bytes(
        "fan_out_waiting",
        "Frames on their way to sessions, counted once for each worker",
        MetricSource::Gauge(|actors| number(actors.fan_out_bytes)),
    ),
    counter("feed_skips", "How often a feed was too fast and healed from the log", |actors| {
        actors.feed_skips
    }),
    counter("feed_heal_reads", "Pages of the log read to fill holes in what sessions hear", |actors| {
        actors.heal_reads
    }),
    counter("actor_restarts", "Actors and tasks that failed and were replaced", |actors| actors.restarts),
];

const LINES: &[MetricRow<u64>] = &[counter(
    "log_lines_dropped",
    "Lines of this log to standard error that are missing, since nobody took them in time",
    |dropped| *dropped,
)];

const ROOM_LISTS: &[MetricRow<RoomOrderMetrics>] = &[
    bytes(
        "room_list_orders",
        "Orders of lists of rooms and threads that are kept for the next page",
        MetricSource::Gauge(|lists| lists.kept_bytes),
    ),
    counter("room_list_orders_made", "Orders of lists of rooms made for a first page", |lists| lists.made),
    counter(
        "room_list_orders_made_again",
        "Orders of lists of rooms made for a later page, since none was cached here",
        |lists| lists.made_again,
    ),
    counter("room_list_rows_read", "Rows read to put lists of rooms in order", |lists| lists.rows_read),
];

const SEEN: &[MetricRow<SeenMetrics>] = &[
    gauge("devices_seen_waiting", "Last seen times of devices that wait to be stored", |seen| {
        number(seen.waiting)
    }),
    counter("devices_seen", "Last seen times of devices that were stored", |seen| seen.written),
    counter("devices_seen_dropped", "Last seen times that were dropped, since too many waited", |seen| {
        seen.dropped
    }),
];

const FILES: &[MetricRow<FileMetrics>] = &[
    counter("files_uploaded", "Files that this node took in whole", |files| files.uploaded),
    bytes(
        "files_uploaded",
        "Bytes of files that clients uploaded to this node",
        MetricSource::Counter(|files| files.uploaded_bytes),
    ),
    bytes("files_read", "Bytes of files read for clients", MetricSource::Counter(|files| files.read_bytes)),
    counter("files_copied", "Files fetched from other nodes", |files| files.copied),
    counter("files_removed", "Files removed because nothing refers to them", |files| files.removed),
    gauge("files_missing", "Files that this node should have and lacks", |files| files.missing),
    gauge("files_uncounted_shards", "Shards whose files are not counted yet", |files| files.uncounted_shards),
    counter("files_put", "Files put into the S3-compatible store", |files| files.put),
    counter("files_store_failures", "Requests to that store that failed after all tries", |files| {
        files.bucket_failures
    }),
    gauge("files_waiting_for_store", "Files on this node that wait to be moved there", |files| files.waiting),
];

const NOTIFICATIONS: &[MetricRow<NotificationMetrics>] = &[
    counter(
        "notifications",
        "Notifications that were queued or sent at once; messages that wait for one summary may count as one",
        |sent| sent.called,
    ),
    counter("notifications_shown", "Notifications that an open page showed itself", |sent| sent.shown),
    counter("notifications_pushed", "Notifications that a push service took, one for each device", |sent| {
        sent.pushed
    }),
    counter(
        "notifications_read_before",
        "Notifications that were dropped when they were due: read, gone or unwanted by then",
        |sent| sent.read_before,
    ),
    counter("notifications_retried", "Attempts at push services that are repeated", |sent| sent.retried),
    counter("notifications_given_up", "Notifications that were given up after the last attempt", |sent| {
        sent.given_up
    }),
    gauge("notifications_under_way", "Notifications that are being sent now", |sent| sent.waiting),
];

const WEBHOOKS: &[MetricRow<WebhookMetrics>] = &[
    counter("webhook_requests_taken", "Requests with events of rooms that receivers took", |sent| sent.taken),
    counter(
        "webhook_requests_failed",
        "Requests with events of rooms that failed, repeats included",
        |sent| sent.failed,
    ),
];

const LIVE: &[MetricRow<LiveMetrics>] = &[
    gauge("live_messages", "Live messages whose text this node holds", |live| live.held),
    bytes("live_text", "Bytes of these texts", MetricSource::Gauge(|live| live.held_bytes)),
];

const SEARCH: &[MetricRow<SearchMetrics>] = &[
    counter("searches", "Searches that this node's index answered", |search| search.searches),
    counter("search_indexed", "Messages, edits and deletions that the search index took", |search| {
        search.indexed
    }),
    gauge("search_shards_behind", "Shards that the search index reads from the log now", |search| {
        search.behind
    }),
];

const OPENID: &[MetricRow<u64>] =
    &[counter("openid_failures", "Logins that failed because of the provider or its settings", |all| *all)];

const TLS: &[MetricRow<TlsMeters>] = &[
    counter("tls_handshakes", "TLS handshakes with clients that led to a connection", |tls| tls.handshakes),
    counter("tls_resumptions", "Of these, those that went on with an earlier session", |tls| tls.resumed),
    counter("tls_failures", "Connections of clients that ended before their TLS handshake", |tls| {
        tls.failures
    }),
    gauge("tls_failed_orders", "Orders of a certificate that have failed in a row", |tls| tls.failed_orders),
    MetricRow {
        name: "tls_certificate_start_timestamp",
        unit: Some(Unit::Seconds),
        help: "From when the certificate that clients are shown is valid, since 1970",
        read: MetricSource::Gauge(|tls| tls.not_before),
    },
    MetricRow {
        name: "tls_certificate_end_timestamp",
        unit: Some(Unit::Seconds),
        help: "When the certificate that clients are shown expires, since 1970",
        read: MetricSource::Gauge(|tls| tls.not_after),
    },
];

const fn counter<S>(name: &'static str, help: &'static str, read: fn(&S) -> u64) -> MetricRow<S> {
    MetricRow { name, unit: None, help, read: MetricSource::Counter(read) }
}

const fn gauge<S>(name: &'static str, help: &'static str, read: fn(&S) -> u64) -> MetricRow<S> {
    MetricRow { name, unit: None, help, read: MetricSource::Gauge(read) }
}

const fn bytes<S>(name: &'static str, help: &'static str, read: MetricSource<S>) -> MetricRow<S> {
    MetricRow { name, unit: Some(Unit::Bytes), help, read }
}

fn number(count: usize) -> u64 {
    u64::try_from(count).unwrap_or(u64::MAX)
}

fn spread(times: &SyncTimes) -> Spread {
    let bounds = SyncTimes::bounds_seconds().iter().copied().chain([f64::INFINITY]);
    Spread { sum: times.sum_seconds, buckets: bounds.zip(times.counts).collect() }
}

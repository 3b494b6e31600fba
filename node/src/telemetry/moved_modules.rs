//! Keeps the filters of operators working when modules move. A filter names modules, and one that names none is silent.

/// The modules that log and have moved: the path that a release had, and today's.
const MOVED: [(&str, &str); 17] = [
    ("madang_cluster::network::link", "madang_link"),
    ("madang_actors::auth", "madang_service::auth"),
    ("madang_actors::files", "madang_service::files"),
    ("madang_actors::files::bucket_keeper", "madang_service::files::bucket_reconciler"),
    ("madang_actors::files::farewell", "madang_service::files::handoff"),
    ("madang_actors::files::keeper", "madang_service::files::reconciler"),
    ("madang_actors::notifications", "madang_service::notifications"),
    ("madang_actors::search", "madang_service::search"),
    ("madang_actors::service", "madang_service::service"),
    ("madang_actors::shard_router::peer_requests", "madang_actors::rooms::peer_requests"),
    ("madang_actors::shed::shedder", "madang_actors::shedder"),
    ("madang_actors::webhooks", "madang_service::webhooks"),
    ("madang_node::api::http", "madang_node::http"),
    ("madang_node::push", "madang_node::push_services"),
    ("madang_service::files::bucket_keeper", "madang_service::files::bucket_reconciler"),
    ("madang_service::files::farewell", "madang_service::files::handoff"),
    ("madang_service::files::keeper", "madang_service::files::reconciler"),
];

/// The filter, and before it a directive for each moved module that one of its directives meant.
///
/// Of two directives for one target the last counts. So the added ones come first, the most specific of them last.
pub(super) fn with_moved_modules(filter: &str) -> String {
    let mut added = Vec::new();
    for directive in filter.split(',').map(str::trim) {
        let (target, rest) = directive.split_at(directive.find(['=', '[']).unwrap_or(directive.len()));
        for (old, new) in MOVED {
            // A target stands for all paths that begin with it.
            match target.strip_prefix(old) {
                Some(inner) if inner.starts_with("::") => {
                    added.push((target.len(), format!("{new}{inner}{rest}")))
                }
                _ if old.starts_with(target) && !new.starts_with(target) => {
                    added.push((target.len(), format!("{new}{rest}")));
                }
                _ => {}
            }
        }
    }
    added.sort_by_key(|(specific, _)| *specific);
    added.into_iter().map(|(_, directive)| directive + ",").collect::<String>() + filter
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use tracing::Level;
    use tracing_subscriber::EnvFilter;
    use tracing_subscriber::layer::SubscriberExt;

    use super::*;

    /// Whether the filter lets debug lines through: of files, the links' handshake, an HTTP handler and web push.
    fn shown(filter: &str) -> [bool; 4] {
        let subscriber =
            tracing_subscriber::registry().with(EnvFilter::try_new(with_moved_modules(filter)).unwrap());
        tracing::subscriber::with_default(subscriber, || {
            [
                tracing::enabled!(target: "madang_service::files::repair", Level::DEBUG),
                tracing::enabled!(target: "madang_link::handshake", Level::DEBUG),
                tracing::enabled!(target: "madang_node::http::handle", Level::DEBUG),
                tracing::enabled!(target: "madang_node::push_services::web", Level::DEBUG),
            ]
        })
    }

    #[test]
    fn a_filter_with_the_paths_of_an_earlier_release_shows_what_it_showed() {
        for (filter, expected) in [
            ("info", [false; 4]),
            ("madang=debug", [true; 4]),
            ("info,madang_actors::files=debug", [true, false, false, false]),
            ("info,madang_service::files=debug", [true, false, false, false]),
            ("madang_actors::files::repair", [true, false, false, false]),
            ("madang_actors::files::other=debug", [false; 4]),
            ("madang_actors=debug,madang_cluster=debug", [true, true, false, false]),
            ("madang_actors::files=warn,madang_actors=debug", [false; 4]),
            ("madang_actors=debug,madang_service::files=warn", [false; 4]),
            ("madang_cluster::network::link::handshake=debug", [false, true, false, false]),
            ("debug,madang_cluster::network=warn", [true, false, true, true]),
            ("madang_node::api=debug", [false, false, true, false]),
            ("madang_node::api::http::handle=debug,madang_node::push::web=debug", [false, false, true, true]),
        ] {
            assert_eq!(shown(filter), expected, "{filter}");
        }
    }

    #[test]
    fn every_module_is_where_the_table_says() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        for (_, new) in MOVED {
            let path = new.trim_start_matches("madang_");
            let (name, module) = path.split_once("::").unwrap_or((path, "lib"));
            let module = module.replace("::", "/");
            let mut crates = [".", "storage", "cluster", "actors", "node"].into_iter();
            let is_there = crates.any(|above| root.join(format!("{above}/{name}/src/{module}.rs")).is_file());
            assert!(is_there, "{new} has moved again: add where it is now");
        }
    }
}

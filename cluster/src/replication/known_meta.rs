//! META's state, as far as this node knows it.

use std::sync::Arc;

use madang_model::Since;
use madang_rules::meta::MetaRow;
use tokio::sync::watch;

/// The newest state that this node has. Others can wait for changes.
pub(crate) struct KnownMeta(watch::Sender<Arc<MetaRow>>);

impl KnownMeta {
    pub(crate) fn new(row: MetaRow) -> Self {
        Self(watch::Sender::new(Arc::new(row)))
    }

    pub(crate) fn now(&self) -> Arc<MetaRow> {
        Arc::clone(&self.0.borrow())
    }

    pub(crate) fn watch(&self) -> watch::Receiver<Arc<MetaRow>> {
        self.0.subscribe()
    }

    /// The newest format in which rows, log entries and messages between nodes may be written.
    pub(crate) fn format_version(&self) -> u32 {
        self.0.borrow().format_version()
    }

    pub(crate) fn supports(&self, feature: Since) -> bool {
        feature.is_in(self.format_version())
    }

    /// Replaces the state if `row` is newer.
    pub(crate) fn update(&self, row: &Arc<MetaRow>) {
        self.0.send_if_modified(|known| {
            let newer = row.version > known.version;
            if newer {
                *known = Arc::clone(row);
            }
            newer
        });
    }

    /// Replaces the state, whatever the version of `row`.
    pub(crate) fn replace(&self, row: MetaRow) {
        self.0.send_replace(Arc::new(row));
    }
}

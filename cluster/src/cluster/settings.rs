//! What this layer knows of the settings that hold for all machines.

use super::Cluster;
use crate::options::ENTRY_BYTES;
use crate::peers::overview::SettingsView;

impl Cluster {
    /// The longest text of a message that every node accepts, in bytes, as far as their settings are known. A
    /// message that one node accepts is replicated to others, so they must accept it too.
    pub fn text_bytes_max(&self) -> usize {
        let (router, meta) = (&self.parts.router, self.parts.router.meta.now());
        let options = router.groups.options();
        // A gateway stores nothing, so only its links limit it.
        let own = match self.is_gateway() {
            true => options.peers.link.request_bytes_max.saturating_sub(ENTRY_BYTES),
            false => options.text_bytes_max,
        };
        router.peers.settings().text_bytes_max(own, |node| meta.is_alive(node))
    }

    /// Sets what [`Self::overview`] says of the settings.
    pub fn report_settings(&self, view: SettingsView) {
        *self.parts.router.peers.settings_view.write() = Some(view);
    }
}

//! A cluster that `--trial` has made posts to no other system, whatever its data and its machines' settings name.
//!
//! The settings of those systems have no value in it, and the sender of all stored webhooks refuses. Push addresses of
//! devices are in no restored cluster. It still reads from others: single sign-on and web previews work.
//! `cli::backup::lineage` keeps it out of the real cluster's backups, and `acme` from ordering its certificate.

use super::record::OUTSIDE;
use crate::config::SettingInfo;

/// What operators and the owners of webhooks are told.
pub(crate) const TRIAL_NOTICE: &str = "this cluster is a trial, so it uses no webhook, moderation hook, mail server, \
    push service or store of files. For real use, restore or recover without `--trial`";

/// The hook is not [`OUTSIDE`] because it is a rule: no other restore may leave messages unchecked.
pub(super) fn is_off_in_trial(setting: &SettingInfo) -> bool {
    OUTSIDE.contains(&setting.main_key()) || setting.key == "safety.hook_url"
}

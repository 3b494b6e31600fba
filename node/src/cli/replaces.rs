//! Keeps `madang restore` and `madang recover` from taking the place of a cluster that works, unless a flag names it.

use madang_cluster::{NewcomerPlace, Restore};
use madang_link::ClusterSecret;
use madang_rules::meta::MetaRow;

use super::output::note;
use crate::cluster_settings::{TRIAL_NOTICE, left_out_by_restore};
use crate::config::{Config, SecretText};
use crate::serve::{SecretForms, link_client};

#[derive(Debug, clap::Args)]
pub(super) struct ReplacesFlag {
    /// End the cluster with this id for good, even if it works: its nodes exit when they meet the new cluster, and never
    /// start again with their data. `madang status --json` shows the id
    #[arg(long, value_name = "CLUSTER", value_parser = cluster_id)]
    replaces: Option<[u8; 16]>,

    /// Make a copy for a test. It never uses a webhook, the moderation hook, mail, push services or the store of files,
    /// even if its nodes configure them, and leaves the real cluster's backups and certificate alone
    #[arg(long, conflicts_with = "replaces")]
    pub(super) trial: bool,
}

impl ReplacesFlag {
    /// Stores the flags in the new cluster.
    pub(super) fn mark(&self, restore: Restore) -> Restore {
        if self.trial { restore.for_trial() } else { restore.replacing(self.replaces) }
    }

    /// Refuses if another cluster works where the node of these settings would run. `before`: whose data it gets.
    pub(super) async fn check(&self, config: &Config, before: &MetaRow) -> anyhow::Result<()> {
        let peer = &config.peer;
        let address =
            if peer.advertise.is_empty() { peer.listen.to_string() } else { peer.advertise.clone() };
        let place = NewcomerPlace { address, seeds: &peer.seeds, replaces: self.replaces };
        match SecretForms::read(config) {
            Ok(secret) => place.check_is_free(before, &link_client(config, secret.plain.as_ref())).await?,
            Err(error) => note(&format!("the old cluster is not asked until this node starts: {error}\n")),
        }
        if before.is_trial && !self.trial {
            note(
                "this data is of a trial, and lacks what the real cluster has stored since the trial was made\n",
            );
        }
        if self.trial {
            note(&format!("{TRIAL_NOTICE}\n"));
        } else if self.replaces.is_none() {
            note(
                "the new cluster will call the old one's webhooks and moderation hook: for a test, use `--trial`\n",
            );
        }
        if !self.trial && self.replaces != Some(before.cluster_id) && before.alive().count() > 1 {
            note(&format!(
                "the data is of cluster {:032x}. Its other nodes can still start, since `--replaces` does not name it\n",
                u128::from_be_bytes(before.cluster_id)
            ));
        }
        if let Some(what) =
            left_out_by_restore(before, &secret_of(config), self.trial || self.replaces.is_some())
        {
            note(&format!("{what}\n"));
        }
        Ok(())
    }
}

/// The secret that opens the old cluster's settings; empty if it cannot be read.
pub(super) fn secret_of(config: &Config) -> ClusterSecret {
    let SecretForms { plain, older, accepted } = SecretForms::read(config).unwrap_or_default();
    let text = |secret: Option<SecretText>| secret.map(|it| it.reveal().to_owned()).unwrap_or_default();
    ClusterSecret::new(text(plain)).accepting(text(accepted.or(older)))
}

fn cluster_id(text: &str) -> Result<[u8; 16], &'static str> {
    let is_id = text.len() == 32 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    let id = u128::from_str_radix(text, 16).ok().filter(|_| is_id);
    id.map(u128::to_be_bytes)
        .ok_or("the id of a cluster has 32 hexadecimal digits: see `madang status --json`")
}

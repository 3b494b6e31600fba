//! Warns about valid settings that have no effect or make another limit unreachable. The node starts with them and logs the
//! warnings.

use madang_bucket::BucketOptions;
use madang_protocol::accounts::reset_links::MailAddress;
use madang_rules::slots::SlotMap;

use super::address;
use super::choice::MailSecurity;
use super::section::{Config, MailSettings};
use super::setting::ValueShape;
use crate::content_filter::links;
use crate::telemetry::unknown_level;

/// The size of the response to a short command.
const ANSWER_BYTES: usize = 512;

/// Values that cannot work, each as a sentence. `madang config check` fails for them. A node only logs them, because
/// releases have started with them.
pub fn unusable_settings(config: &Config) -> Vec<String> {
    let all = serde_json::json!(config);
    let wrong = Config::settings().filter_map(|setting| {
        let value = all.pointer(&setting.pointer())?;
        let text = value.as_str().filter(|text| !text.is_empty())?;
        let why = match setting.shape {
            ValueShape::Url if matches!(text.split("://").nth(1), Some("http" | "https")) => {
                "write `http://` or `https://` only once".to_owned()
            }
            ValueShape::Url => address::url(text).err()?,
            // Not quoted, since it may have a password in it.
            ValueShape::Host if !matches!(address::host(text), Some((_, None))) => {
                "write one host, without a user or a path, and name its port only once".to_owned()
            }
            ValueShape::Mailbox => serde_json::from_value::<MailAddress>(value.clone()).err()?.to_string(),
            _ => return None,
        };
        Some(format!("{}: {why}", setting.key))
    });
    let mail = &config.mail;
    let is_mute =
        !mail.host.is_empty() && mail.port == MailSettings::TLS_PORT && mail.security != MailSecurity::Tls;
    wrong
        .chain(is_mute.then(|| "mail.security: port 465 begins with TLS, so write `tls`".to_owned()))
        .collect()
}

/// Settings that do not have the effect they suggest, each as a sentence that names them.
pub fn setting_warnings(config: &Config) -> Vec<String> {
    let limits = &config.limits;
    let rules = [
        (
            limits.outbound_bytes_max >= limits.frame_bytes_max,
            "limits.outbound_bytes_max is below limits.frame_bytes_max: if a client fills a frame with messages, \
             some fail with `overloaded`, since their events do not fit into its send queue",
        ),
        (
            limits.outbound_bytes_max / 2 >= limits.commands_in_flight_max.saturating_mul(ANSWER_BYTES),
            "limits.outbound_bytes_max is below 1024 times limits.commands_in_flight_max: that many commands can \
             never be in flight, since their responses would not fit into the send queue",
        ),
        (
            limits.room_sends_per_second == 0 || limits.room_sends_per_second >= limits.sends_per_second,
            "limits.room_sends_per_second is below limits.sends_per_second: nobody can send that much",
        ),
        (
            !BucketOptions::is_exposed(&config.files.s3_endpoint),
            "files.s3_endpoint is without TLS, and not on this machine: anybody on the network path can read the files",
        ),
    ];
    let link_hosts = config.safety.link_hosts.iter().filter(|host| !host.trim().is_empty());
    let ignored = link_hosts.filter_map(|host| Some(format!("ignored: {}", links::parse_host(host).err()?)));
    let private_hosts = config.safety.private_hosts.iter().filter(|host| !host.trim().is_empty());
    let wrong = private_hosts.filter_map(|host| crate::public_http::private_host(host).err());
    let ignored = ignored.chain(wrong.map(|why| format!("ignored: {why}")));
    let level = unknown_level(&config.log.filter).map(|word| {
        format!("log.filter: `{word}` is no level; write error, warn, info, debug or trace, or MODULE=LEVEL")
    });
    let broken = rules.into_iter().filter(|(holds, _)| !holds).map(|(_, rule)| rule.to_owned());
    broken.chain(ignored).chain(level).chain(address_warnings(config)).collect()
}

/// Addresses that do not lead where they should. On a single machine, or with other seeds, the node still works.
fn address_warnings(Config { http, peer, .. }: &Config) -> Vec<String> {
    let mut found = Vec::new();
    for (key, text) in [
        ("peer.advertise", &peer.advertise),
        ("http.advertise", &http.advertise),
        ("http.public_url", &http.public_url),
    ] {
        let url = address::url(text).or_else(|_| address::url(&format!("http://{text}")));
        if url.is_ok_and(|url| matches!(url.host_str(), Some("0.0.0.0" | "[::]"))) {
            found.push(format!(
                "{key}: no other machine can reach `{text}`; write this one's name or address"
            ));
        }
    }
    for seed in &peer.seeds {
        if address::listen(seed, 0) == Ok(address::reachable(http.listen)) {
            found.push(format!("peer.seeds: `{seed}` is the port for clients; write that of peer.listen"));
        }
    }
    found
}

/// Says that `raft.shards` has no effect, if it is `set` to a number with which the cluster did not begin and which it does
/// not have.
pub fn unused_shards(set: Option<u16>, slots: SlotMap) -> Option<String> {
    let (set, shards) = (set.filter(|set| *set != slots.first_shards())?, slots.shards());
    let advice = if set > shards {
        format!("`madang shards {set}` splits them")
    } else {
        "they are never merged".to_owned()
    };
    (set != shards).then(|| {
        format!("raft.shards = {set} is not used, since it is only for a new cluster: this one has {shards}, and {advice}")
    })
}

/// Says that `raft.shards` has no effect, if it is `set` on a node of a cluster that chooses its number of shards.
pub fn automatic_despite(set: Option<u16>) -> Option<String> {
    set.map(|set| {
        format!(
            "raft.shards = {set} is not used, since the node that formed this cluster named no number: the cluster \
             splits its shards by itself, until you name a number with `madang shards`"
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_of_shards_that_the_cluster_never_had_is_named() {
        let said = |set: Option<u16>| unused_shards(set, SlotMap::new(4).with_shards(16));
        assert_eq!([None, Some(4), Some(16)].map(said), [None, None, None]);
        assert!(said(Some(32)).unwrap().ends_with("this one has 16, and `madang shards 32` splits them"));
        assert!(said(Some(8)).unwrap().starts_with("raft.shards = 8 is not used"));
    }

    #[test]
    fn limits_that_get_in_each_others_way_are_named() {
        assert_eq!(setting_warnings(&Config::default()), Vec::<String>::new());
        let mut config = Config::default();
        config.limits.frame_bytes_max = 2 * config.limits.outbound_bytes_max;
        config.limits.commands_in_flight_max = 10_000;
        config.limits.room_sends_per_second = 10;
        config.files.s3_endpoint = "http://minio:9000".to_owned();
        let said = setting_warnings(&config);
        for (caution, setting) in
            said.iter().zip(["frame_bytes_max", "in_flight_max", "room_sends_per_second", "s3_endpoint"])
        {
            assert!(caution.contains(setting), "{caution}");
        }
        assert_eq!(said.len(), 4);
    }

    #[test]
    fn mistaken_addresses_and_levels_are_named_and_fail_only_if_they_cannot_work() {
        let mut config = Config::default();
        config.log.filter = "inof".to_owned();
        config.peer.advertise = "0.0.0.0:7400".to_owned();
        config.http.advertise = "[::]:7300".to_owned();
        config.http.public_url = "http://0.0.0.0:7300".to_owned();
        config.peer.seeds = vec!["127.0.0.1:7300".to_owned(), "127.0.0.1:7400".to_owned()];
        let said = setting_warnings(&config);
        let keys: Vec<&str> = said.iter().map(|it| it.split_once(':').unwrap().0).collect();
        assert_eq!(keys, ["log.filter", "peer.advertise", "http.advertise", "http.public_url", "peer.seeds"]);
        assert!(unusable_settings(&config).is_empty());
        config.http.public_url = "https://https://chat.example.org".to_owned();
        assert!(unusable_settings(&config).concat().ends_with("only once"));
    }
}

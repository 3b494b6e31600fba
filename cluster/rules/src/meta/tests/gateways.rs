//! For how long META remembers the addresses of gateways, and how many.

use std::collections::BTreeSet;

use super::Meta;
use crate::meta::gateway_addresses::{ADDRESSES_MAX, DAY_MS};

/// What META's leader does on a day. Returns the addresses that are known then.
fn look(meta: &mut Meta, day: u64, serving: &[&str]) -> Vec<String> {
    meta.now_ms = day * DAY_MS;
    let serving: BTreeSet<String> = serving.iter().map(|address| (*address).to_owned()).collect();
    if let Some(op) = meta.row().gateway_note(&serving, meta.now_ms) {
        meta.run(op).unwrap();
    }
    assert_eq!(meta.row().gateway_note(&serving, meta.now_ms), None, "one command is enough");
    meta.row().gateway_addresses.into_keys().collect()
}

#[test]
fn an_address_is_kept_for_a_month_after_its_gateway() {
    let mut meta = Meta::formed();
    assert_eq!(look(&mut meta, 1, &["a", "b", "", &"x".repeat(300)]), ["a", "b"]);
    assert_eq!(look(&mut meta, 30, &["b"]), ["a", "b"]);
    assert_eq!(look(&mut meta, 32, &[]), ["b"]);
    assert_eq!(look(&mut meta, 400, &["c"]), ["c"]);
    assert!(look(&mut meta, 33, &[]).is_empty(), "a clock that was ahead keeps nothing for longer");
}

#[test]
fn the_oldest_addresses_make_room() {
    let mut meta = Meta::formed();
    look(&mut meta, 1, &["a"]);
    look(&mut meta, 2, &["b"]);
    let many: Vec<String> = (0..=ADDRESSES_MAX).map(|number| format!("g{number}")).collect();
    let many: Vec<&str> = many.iter().map(String::as_str).collect();
    let known = look(&mut meta, 3, &many[2..]);
    assert_eq!((known.len(), known[0].as_str()), (ADDRESSES_MAX, "b"));
    assert_eq!(look(&mut meta, 3, &many).len(), ADDRESSES_MAX);
}

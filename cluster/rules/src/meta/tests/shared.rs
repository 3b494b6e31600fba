//! What META keeps for all nodes: their secret, and their certificate for clients.

use madang_model::row::Row;

use super::Meta;
use crate::command::{MetaOp, MetaRefusal};
use crate::meta::{ClusterKey, MetaRow, SharedCertificate};

#[test]
fn the_first_cluster_key_stays() {
    let key = |byte: u8| ClusterKey::new([byte; 32]);
    let mut meta = Meta::formed();
    assert_eq!(meta.row().key, None);
    meta.run(MetaOp::SetKey { key: key(1) }).unwrap();
    meta.unchanged(MetaOp::SetKey { key: key(2) });
    assert_eq!(meta.row().key, Some(key(1)));
    assert_eq!(MetaRow::decode(&meta.row().encode().unwrap()).unwrap(), meta.row());
}

#[test]
fn the_newest_certificate_is_kept_with_the_secret_that_its_key_derives_from() {
    let with = |chain: &str| {
        let certificate =
            SharedCertificate { names: vec!["chat.example".into()], chain: chain.into(), order: None };
        MetaOp::SetCertificate { certificate }
    };
    let mut meta = Meta::formed();
    meta.unchanged(with("first"));
    meta.run(MetaOp::SetKey { key: ClusterKey::new([1; 32]) }).unwrap();
    meta.run(with("first")).unwrap();
    meta.run(with("second")).unwrap();
    assert_eq!(meta.row().certificate.unwrap().chain, "second");
    assert_eq!(MetaRow::decode(&meta.row().encode().unwrap()).unwrap(), meta.row());
    let long = "x".repeat(SharedCertificate::CHAIN_BYTES_MAX as usize + 1);
    assert!(matches!(meta.refused(with(&long)), MetaRefusal::OutOfBounds { .. }));
}

#[test]
fn the_first_live_key_stays_and_is_in_no_backup() {
    let set = |byte: u8, older_for_ms| MetaOp::SetLiveKey { key: ClusterKey::new([byte; 32]), older_for_ms };
    let mut meta = Meta::formed();
    meta.run(set(1, 0)).unwrap();
    meta.unchanged(set(2, 5));
    meta.run(MetaOp::RequestCertificate).unwrap();
    let row = meta.row();
    assert_eq!((row.live_key.as_ref().unwrap().older_until_ms, row.certificate_requests), (0, 1));
    assert_eq!(MetaRow::decode(&row.encode().unwrap()).unwrap(), row);
    let written = [&[0x92, 0xc4, 0x20][..], &[1; 32], &[0, 1]].concat();
    let has = |row: &MetaRow, part: &[u8]| row.encode().unwrap().windows(part.len()).any(|at| at == part);
    assert!(has(&row, &written));
    assert!(!has(&row.without_live_key(), &[1; 32]));

    let mut upgraded = Meta::formed();
    upgraded.run(set(1, 5)).unwrap();
    assert!(upgraded.row().live_key.unwrap().older_until_ms >= 5);
}

//! Golden bytes of the commands of imports, checked as in `golden_tests.rs`.

use madang_model::id::{Cid, Emoji, FileId};
use madang_model::row::{FileDetails, FileHash, FileKind, RoomKind, RoomLife, ServerRoomRow, StoredFile};

use super::golden_tests::{ROOM_HEAD, check, room, user};
use super::*;

#[test]
fn commands_of_imports_keep_their_bytes() {
    let run = |op, golden: &str| {
        check(room(RoomOp::Import(op)), &format!("{ROOM_HEAD}81a3313330{golden}"));
    };
    run(ImportOp::Begin { title: "t".into(), topic: String::new(), created_ms: 5 }, "81a13193a174a005");
    let cid = Cid::parse("c").unwrap();
    let root = Some((user(), cid.clone()));
    let (text, stands_in) = ("x".into(), StandsIn::Thread);
    let message = ImportedMessage {
        user: user(),
        cid,
        at_ms: 7,
        text,
        root,
        stands_in,
        reactions: Vec::new(),
        is_pinned: false,
    };
    run(ImportOp::Add(vec![message.clone()]), "81a1329196a56d696e6a69a16307a17892a56d696e6a69a163a132");
    run(
        ImportOp::Add(vec![ImportedMessage { is_pinned: true, ..message.clone() }]),
        "81a1329198a56d696e6a69a16307a17892a56d696e6a69a163a13290c3",
    );
    let reactions = vec![(Emoji::parse("e").unwrap(), user())];
    run(
        ImportOp::Add(vec![ImportedMessage { reactions, ..message }]),
        "81a1329197a56d696e6a69a16307a17892a56d696e6a69a163a1329192a165a56d696e6a69",
    );
    run(ImportOp::BeginDirect { with: user(), created_ms: 5 }, "81a13492a56d696e6a6905");
    run(ImportOp::Enter(vec![user()]), "81a13591a56d696e6a69");
    let (kind, life) = (RoomKind::Open, RoomLife::Live);
    run(
        ImportOp::Admit { members: vec![user()], kind, life, sort_title: "s".into() },
        "81a1339491a56d696e6a69a133a131a173",
    );
    run(
        ImportOp::AdmitTeam { members: vec![user()], admins: Vec::new(), kind, life, sort_title: "s".into() },
        "81a1399591a56d696e6a6990a133a131a173",
    );
    let details = Box::new(FileDetails {
        name: "n".into(),
        mime: "m".into(),
        kind: FileKind::File,
        original: StoredFile { hash: FileHash([1; 32]), bytes: 2 },
        previews: Vec::new(),
        width: None,
        height: None,
        duration_ms: None,
    });
    run(
        ImportOp::AddWithFile { messages: Vec::new(), file: FileId([3; 16]), details },
        &format!("81a1369390c410{}98a16ea16da13392c420{}0290c0c0c0", "03".repeat(16), "01".repeat(32)),
    );
    let row =
        Box::new(ServerRoomRow { key: Some("k".into()), is_ownerless: true, ..ServerRoomRow::default() });
    run(
        ImportOp::BeginKeyed { title: "t".into(), topic: String::new(), created_ms: 5, row },
        "81a13794a174a00593a16bc0c3",
    );
    run(ImportOp::EnterKeyed { members: vec![user()], life }, "81a1389291a56d696e6a69a131");
    check(Reply::Imported { added: 3 }, "81a33133309103");
}

#[test]
fn the_items_of_a_merge_keep_their_bytes() {
    let run = |item, golden: &str| {
        let merge = RoomOp::Import(ImportOp::Merge(vec![item]));
        check(room(merge), &format!("{ROOM_HEAD}81a331333081a2313091{golden}"));
    };
    let jun = madang_model::id::UserId::parse("jun").unwrap();
    let start = RoomStart {
        kind: RoomKind::Group,
        pair: None,
        creator: jun.clone(),
        title: "t".into(),
        topic: String::new(),
        created_ms: 5,
        server: None,
    };
    run(ImportItem::Start(Box::new(start)), "81a13197a132c0a36a756ea174a005c0");
    let message = MergedMessage::plain(ImportKey::Id("m".into()), jun.clone(), 7, "x".into());
    run(
        ImportItem::Message(Box::new(message)),
        "81a132dc001181a131a16da36a756e07a178a131c0c09290a131c0c0c0c0c090c0c0c2",
    );
    let member = MergedMember::plain(jun.clone(), madang_model::row::Role::Owner);
    run(ImportItem::Member(Box::new(member)), "81a1339ca36a756ea131c0a13300a0c092c0c0a1319090c2");
    run(ImportItem::Departure(jun.clone()), "81a134a36a756e");
    run(ImportItem::Handover { from: jun.clone(), to: jun.clone() }, "81a13592a36a756ea36a756e");
    run(ImportItem::Ban(jun, None), "81a13692a36a756ec0");
    let finish = RoomFinish {
        kind: RoomKind::Open,
        life: RoomLife::Live,
        change: Default::default(),
        sort_title: "s".into(),
        terms: vec![1],
        is_update: true,
    };
    run(ImportItem::Finish(Box::new(finish)), "81a13796a133a13197c0c0c09090c0c0a1739101c3");
    run(ImportItem::Delete, "a138");
    check(
        Reply::Merged(MergeCounts { added: 2, ..MergeCounts::default() }, vec![3]),
        "81a331363192960002000000009103",
    );
    assert_eq!(
        ImportKey::Id("abc".into()).cid().unwrap().as_str(),
        "import-ba7816bf8f01cfea414140de5dae2223"
    );
}

//! Golden bytes of queries and responses: they are sent between nodes.

use std::fmt::Debug;

use madang_model::id::{Cid, DeviceKey, FileId, IdentityId, LinkId, RoomId, SessionId, UserId};
use madang_model::row::{
    BotsRow, FileHash, IdentityRow, PictureRow, SentRow, StoredFile, SuspendedRow, WebhooksRow,
};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::account_links::{AccountLinksQuery, AccountLinksResponse};
use super::authors::{AuthorsQuery, AuthorsResponse};
use super::changed_users::{ChangedUsersQuery, ChangedUsersResponse};
use super::contacts::{ContactsQuery, ContactsResponse};
use super::files::{FilesQuery, FilesResponse};
use super::notifications::NotificationsQuery;
use super::query::{Query, QueryResponse};
use super::rooms::{RoomsQuery, RoomsResponse, SharedRooms};
use super::secret::{SecretQuery, SecretResponse};
use super::servers::{ServersQuery, ServersResponse};
use super::staff::{StaffQuery, StaffResponse};
use super::unread::UnreadQuery;
use super::votes::{VotesQuery, VotesResponse};
use super::webhooks::{WebhooksQuery, WebhooksResponse};

fn check<T: Serialize + DeserializeOwned + PartialEq + Debug>(value: &T, golden: &str) {
    let bytes = madang_model::msgpack::to_vec(value).unwrap();
    let hex: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    assert_eq!(hex, golden, "{value:?}");
    assert_eq!(&madang_model::msgpack::from_slice::<T>(&bytes).unwrap(), value);
}

#[test]
fn queries_between_nodes() {
    let room = RoomId([1; 16]);
    let (id, user) = (format!("c410{}", "01".repeat(16)), UserId::parse("minji").unwrap());
    check(&Query::Room(room), &format!("81a131{id}"));
    let sent = RoomsQuery::Sent(room, user.clone(), Cid::parse("c").unwrap());
    check(&Query::Rooms(sent), &format!("81a2343081a13693{id}a56d696e6a69a163"));
    check(&Query::Rooms(RoomsQuery::Activity(vec![room])), &format!("81a2343081a13791{id}"));
    let among = RoomsQuery::MembersAmong(room, vec![user.clone()]);
    check(&Query::Rooms(among), &format!("81a2343081a13892{id}91a56d696e6a69"));
    let sends = RoomsQuery::Sends { room, user: user.clone(), after: None, limit: 5 };
    check(&Query::Rooms(sends), &format!("81a2343081a2313094{id}a56d696e6a69c005"));
    let shared = RoomsQuery::Shared { before: room, limit: 5 };
    check(&Query::Rooms(shared), &format!("81a2343081a2343092{id}05"));
    let left = RoomsQuery::Left(user.clone(), vec![(room, 5)]);
    check(&Query::Rooms(left), &format!("81a2343081a2353992a56d696e6a699192{id}05"));
    check(&ContactsQuery::AccountIds { after: None, limit: 5 }, "81a13892c005");
    let all = ContactsQuery::AllNames { prefix: "m".to_owned(), after: None, limit: 5 };
    check(&Query::People(all), "81a2363081a13793a16dc005");
    let deleted = |after| Query::People(ContactsQuery::DeletedAccounts { limit: 5, after });
    check(&deleted(None), "81a2363081a239309105");
    check(&deleted(Some(user.clone())), "81a2363081a239309205a56d696e6a69");
    check(&Query::WholeRoomList(user.clone(), 5), "81a332313192a56d696e6a6905");
    let ids = Query::UserRoomIds { user: user.clone(), from: Some(room), limit: 5 };
    check(&ids, &format!("81a332313093a56d696e6a69{id}05"));
    let with_threads = UnreadQuery::WithThreads(user.clone(), vec![room]);
    check(&Query::Unread(with_threads), &format!("81a331313281a332313192a56d696e6a6991{id}"));
    check(&Query::GoneBefore(user.clone()), "81a23133a56d696e6a69");
    check(&Query::Files(FilesQuery::Picture(user.clone())), "81a2323781a135a56d696e6a69");
    let pictures = FilesQuery::Pictures { after: Some(user.clone()), limit: 5 };
    check(&Query::Files(pictures), "81a2323781a13692a56d696e6a6905");
    check(&Query::AccountIdentity(user.clone()), "81a3313131a56d696e6a69");
    check(&Query::Identity(IdentityId([1; 32])), &format!("81a3313030c420{}", "01".repeat(32)));
    check(&Query::Safety(StaffQuery::SuspensionsOf(vec![user])), "81a2363181a2393091a56d696e6a69");
}

#[test]
fn reads_of_links_and_addresses_between_nodes() {
    let user = || UserId::parse("minji").unwrap();
    for (query, golden) in [
        (AccountLinksQuery::ResetLink(user()), "81a131a56d696e6a69"),
        (AccountLinksQuery::Mail(user()), "81a132a56d696e6a69"),
        (AccountLinksQuery::WithMail { address: "a".into(), limit: 5 }, "81a13392a16105"),
        (AccountLinksQuery::Displaced(user()), "81a134a56d696e6a69"),
        (AccountLinksQuery::Guard(user()), "81a135a56d696e6a69"),
    ] {
        check(&Query::AccountLinks(query), &format!("81a3313430{golden}"));
    }
    for (response, golden) in [
        (AccountLinksResponse::ResetLink(None), "81a131c0"),
        (AccountLinksResponse::Mail(None), "81a132c0"),
        (AccountLinksResponse::WithMail(vec![user()]), "81a13391a56d696e6a69"),
        (AccountLinksResponse::Displaced(None), "81a134c0"),
        (AccountLinksResponse::Guard(None), "81a135c0"),
    ] {
        check(&QueryResponse::AccountLinks(response), &format!("81a3313430{golden}"));
    }
}

#[test]
fn responses_between_nodes() {
    let room = RoomId([1; 16]);
    let id = format!("c410{}", "01".repeat(16));
    let sent = SentRow { seq: 1, at_ms: 2, hash: Some(3) };
    check(&QueryResponse::Rooms(RoomsResponse::Sent(Some(sent))), "81a2343081a13693010203");
    check(
        &QueryResponse::Rooms(RoomsResponse::Activity(vec![(room, 2)])),
        &format!("81a2343081a1379192{id}02"),
    );
    check(&QueryResponse::Rooms(RoomsResponse::Left(vec![room])), &format!("81a2343081a2353991{id}"));
    let brought_in = RoomsQuery::BroughtIn { room, after: None, limit: 2 };
    check(&Query::Rooms(brought_in), &format!("81a2343081a332333093{id}c002"));
    check(&QueryResponse::Rooms(RoomsResponse::BroughtIn(Vec::new())), "81a2343081a332333090");
    let sends = vec![(Cid::parse("c").unwrap(), 2)];
    check(&QueryResponse::Rooms(RoomsResponse::Sends(sends)), "81a2343081a231309192a16302");
    let shared = SharedRooms { rooms: Vec::new(), down_to: Some(room) };
    check(&QueryResponse::Rooms(RoomsResponse::Shared(shared)), &format!("81a2343081a234309290{id}"));
    check(&QueryResponse::GoneBefore(5), "81a2313305");
    let identity = IdentityRow { user: UserId::parse("minji").unwrap(), former: None };
    check(&QueryResponse::Identity(Some(identity)), "81a331303091a56d696e6a69");
    check(&QueryResponse::AccountIdentity(None), "81a3313131c0");
    let stored = StoredFile { hash: FileHash([2; 32]), bytes: 3 };
    let picture = PictureRow { picture: FileId([1; 16]), mime: "m".to_owned(), stored };
    let pictures = FilesResponse::Pictures(vec![(UserId::parse("minji").unwrap(), picture)]);
    let golden = format!("81a2323781a1339192a56d696e6a6993{id}a16d92c420{}03", "02".repeat(32));
    check(&QueryResponse::Files(pictures), &golden);
}

#[test]
fn the_query_for_a_second_factor() {
    check(&Query::SecondFactor(UserId::parse("minji").unwrap()), "81a3313830a56d696e6a69");
    check(&QueryResponse::SecondFactor(None), "81a3313830c0");
}

#[test]
fn queries_about_saved_messages_and_pictures_of_rooms() {
    let (room, id) = (RoomId([1; 16]), format!("c410{}", "01".repeat(16)));
    check(&Query::Sections(UserId::parse("minji").unwrap()), "81a3323330a56d696e6a69");
    check(&QueryResponse::Sections(madang_model::row::SectionsRow::default()), "81a332333093000090");
    check(&Query::Safety(super::staff::StaffQuery::Logo), "81a23631a3323330");
    check(&Query::Saved(UserId::parse("minji").unwrap()), "81a3313237a56d696e6a69");
    check(&QueryResponse::Saved(madang_model::row::SavedRow::default()), "81a3313237920090");
    check(&Query::Files(FilesQuery::RoomPicture(room)), &format!("81a2323781a23232{id}"));
    let pictures = FilesQuery::RoomPictures { after: Some(room), limit: 5 };
    check(&Query::Files(pictures), &format!("81a2323781a2323392{id}05"));
    check(&QueryResponse::Files(FilesResponse::RoomPictures(Vec::new())), "81a2323781a2313990");
}

#[test]
fn queries_about_the_audit_log() {
    let user = UserId::parse("jun").unwrap();
    check(&StaffQuery::AuditOf { user, before: (1, 2), limit: 3 }, "81a332333193a36a756e92010203");
    check(&StaffResponse::AuditOf(Some(Vec::new())), "81a332333190");
    check(&StaffQuery::ReportPost, "a3323035");
    check(&StaffResponse::ReportPost(None), "81a3323035c0");
    check(&StaffQuery::ReportPosts(3), "81a332333203");
    check(&StaffResponse::ReportPosts(Vec::new()), "81a332333290");
}

#[test]
fn queries_about_default_rooms() {
    let (room, id) = (RoomId([1; 16]), format!("c410{}", "01".repeat(16)));
    check(&StaffQuery::DefaultRooms, "a3313132");
    check(&StaffResponse::DefaultRooms(madang_model::row::DefaultRoomsRow::default()), "81a33131329190");
    check(&ContactsQuery::NeverIn { room, after: None, limit: 5 }, &format!("81a331313193{id}c005"));
    let users = vec![UserId::parse("minji").unwrap()];
    check(&ContactsResponse::NeverIn((users, None)), "81a33131319291a56d696e6a69c0");
}

#[test]
fn queries_about_votes() {
    let (room, user) = (RoomId([1; 16]), UserId::parse("jun").unwrap());
    let id = format!("c410{}", "01".repeat(16));
    let query = |query, golden: String| check(&Query::Votes(query), &format!("81a3313232{golden}"));
    query(VotesQuery::Own { room, user: user.clone(), seqs: vec![4] }, format!("81a13193{id}a36a756e9104"));
    query(VotesQuery::InPoll { room, seq: 4, after: None, limit: 5 }, format!("81a13294{id}04c005"));
    query(VotesQuery::Polls { room, after: 4, limit: 5 }, format!("81a13393{id}0405"));
    let response = |response, golden| check(&QueryResponse::Votes(response), &format!("81a3313232{golden}"));
    response(VotesResponse::Own(vec![(4, [1].into())]), "81a1319192049101");
    response(VotesResponse::InPoll(vec![(user, [1].into())]), "81a1329192a36a756e9101");
    response(VotesResponse::Polls(vec![4]), "81a1339104");
}

#[test]
fn queries_about_webhooks_and_bots() {
    let (room, webhook, user) = (RoomId([1; 16]), LinkId([2; 16]), UserId::parse("minji").unwrap());
    let query = |query, golden| check(&Query::Webhooks(query), golden);
    query(WebhooksQuery::OfRoom(room), "81a331313081a131c41001010101010101010101010101010101");
    query(
        WebhooksQuery::Target(room, webhook),
        "81a331313081a13292c41001010101010101010101010101010101c41002020202020202020202020202020202",
    );
    query(
        WebhooksQuery::Targets { after: Some((room, webhook)), limit: 5 },
        "81a331313081a1339292c41001010101010101010101010101010101c4100202020202020202020202020202020205",
    );
    query(WebhooksQuery::Bots(user.clone()), "81a331313081a134a56d696e6a69");
    query(WebhooksQuery::BotSuspensions(user.clone()), "81a331313081a135a56d696e6a69");
    query(WebhooksQuery::WithCredentials { after: None, limit: 5 }, "81a331313081a2313692c005");
    let response = |response, golden| check(&QueryResponse::Webhooks(response), golden);
    response(WebhooksResponse::WithCredentials(Vec::new()), "81a331313081a2313690");
    response(WebhooksResponse::OfRoom(WebhooksRow::default()), "81a331313081a1319190");
    response(WebhooksResponse::Target(None), "81a331313081a132c0");
    response(
        WebhooksResponse::Targets(vec![(room, webhook)]),
        "81a331313081a1339192c41001010101010101010101010101010101c41002020202020202020202020202020202",
    );
    response(
        WebhooksResponse::Bots(BotsRow { bots: vec![user], uploaders: Vec::new() }),
        "81a331313081a1349191a56d696e6a69",
    );
    response(WebhooksResponse::BotSuspensions(vec![SuspendedRow::default()]), "81a331313081a135919300a000");
}

#[test]
fn reads_of_what_servers_and_bots_set_up() {
    let (room, server) = (RoomId([1; 16]), UserId::of_server());
    let after = Some((room, server.clone()));
    check(&Query::Servers(ServersQuery::Room(room)), "81a331363081a131c41001010101010101010101010101010101");
    check(&ServersQuery::Commands(vec![server.clone()]), "81a13291a75f736572766572");
    check(
        &ServersQuery::OpenLive { after, limit: 5 },
        "81a1339292c41001010101010101010101010101010101a75f73657276657205",
    );
    check(&ServersQuery::BotsWithCommands { limit: 5 }, "81a1349105");
    check(&ServersQuery::RoomsWithTerm { term: 7, after: None, limit: 5 }, "81a1359307c005");
    check(&ServersResponse::RoomsWithTerm(Vec::new()), "81a13590");
    check(&ServersQuery::Rooms { after: None, limit: 5 }, "81a13692c005");
    check(&ServersResponse::Rooms(Vec::new()), "81a13690");
    check(&ServersResponse::BotsWithCommands(vec![server.clone()]), "81a13491a75f736572766572");
    check(&QueryResponse::Servers(ServersResponse::Room(None)), "81a331363081a131c0");
    check(&ServersResponse::Commands(vec![(server.clone(), vec![])]), "81a1329192a75f73657276657290");
    check(
        &ServersResponse::OpenLive(vec![((room, server), vec![])]),
        "81a133919292c41001010101010101010101010101010101a75f73657276657290",
    );
}

#[test]
fn the_brackets_of_a_query_decide_its_bytes() {
    let user = UserId::parse("minji").unwrap();
    check(&Query::Notifications(NotificationsQuery::Noticed), "81a23830a134");
    let queued = NotificationsQuery::Queued {
        user: user.clone(),
        subject: madang_model::row::NotificationSubject::Reports,
    };
    check(&Query::Notifications(queued), "81a2383081a13692a56d696e6a69a136");
    let subscribers = NotificationsQuery::Subscribers { room: RoomId([7; 16]), after: None, limit: 5 };
    check(&Query::Notifications(subscribers), &format!("81a2383081a2313093c410{}c005", "07".repeat(16)));
    let behind = NotificationsQuery::QueueAfter { after: vec![1], limit: 5 };
    check(&Query::Notifications(behind), "81a2383081a13592910105");
    check(&Query::Notifications(NotificationsQuery::Inbox(user)), "81a2383081a132a56d696e6a69");
    check(&Query::Notifications(NotificationsQuery::Queue { limit: 5 }), "81a2383081a1339105");
}

#[test]
fn reads_of_secret_rooms_between_nodes() {
    let (room, user) = (RoomId([1; 16]), || UserId::parse("minji").unwrap());
    let (id, key) = (format!("c410{}", "01".repeat(16)), format!("c420{}", "02".repeat(32)));
    for (query, golden) in [
        (SecretQuery::Room(room), format!("81a131{id}")),
        (SecretQuery::Commit(room, 5), format!("81a13292{id}05")),
        (SecretQuery::Device(user(), SessionId([1; 16])), format!("81a13392a56d696e6a69{id}")),
        (SecretQuery::PersonSince(user()), "81a135a56d696e6a69".to_owned()),
        (SecretQuery::Devices(user()), "81a134a56d696e6a69".to_owned()),
    ] {
        check(&Query::Secret(query), &format!("81a3323530{golden}"));
    }
    for (response, golden) in [
        (SecretResponse::Room(None), "81a131c0".to_owned()),
        (SecretResponse::Commit(None), "81a132c0".to_owned()),
        (SecretResponse::Device(Some((DeviceKey([2; 32]), 3, 4))), format!("81a13393{key}0304")),
        (SecretResponse::Devices(Vec::new()), "81a13490".to_owned()),
    ] {
        check(&QueryResponse::Secret(response), &format!("81a3323530{golden}"));
    }
}

#[test]
fn the_reads_after_a_skip_never_change() {
    let jun = || UserId::parse("jun").unwrap();
    let sessions = ChangedUsersQuery::Sessions(vec![(jun(), Vec::new())]);
    check(&Query::ChangedUsers(sessions), "81a331383881a1319192a36a756e90");
    check(&ChangedUsersQuery::Rooms(vec![jun()], 5), "81a1329291a36a756e05");
    check(
        &QueryResponse::ChangedUsers(ChangedUsersResponse::Users(vec![jun()])),
        "81a331383881a13191a36a756e",
    );
}

#[test]
fn the_reads_of_archived_rooms_never_change() {
    let (jun, id) = (|| UserId::parse("jun").unwrap(), "01".repeat(16));
    check(&RoomsQuery::Unshelved { user: jun(), after: None, limit: 5 }, "81a331373093a36a756ec005");
    check(&RoomsQuery::Shelved { user: jun(), after: None, limit: 5 }, "81a331373193a36a756ec005");
    check(&RoomsQuery::ArchivedFor(RoomId([1; 16])), &format!("81a3313732c410{id}"));
    check(&RoomsQuery::Freeable(jun(), Vec::new()), "81a331373392a36a756e90");
    check(&RoomsQuery::Erased(jun()), "81a3313734a36a756e");
    check(&RoomsResponse::Entries(Vec::new()), "81a331373090");
    check(&RoomsResponse::ArchivedFor(Vec::new()), "81a331373290");
    check(&RoomsResponse::Freeable(Vec::new()), "81a331373390");
    check(&RoomsResponse::Erased(true), "81a3313734c3");
}

#[test]
fn reads_of_what_a_user_has_written_between_nodes() {
    let user = || UserId::parse("minji").unwrap();
    let (room, id) = (RoomId([1; 16]), format!("c410{}", "01".repeat(16)));
    let rooms = AuthorsQuery::Rooms { user: user(), after: None, limit: 5 };
    check(&Query::Authors(rooms), "81a331373581a13193a56d696e6a69c005");
    let reactions = AuthorsQuery::Reactions { room, user: user(), after: 4, limit: 5 };
    check(&reactions, &format!("81a13294{id}a56d696e6a690405"));
    let events = AuthorsQuery::Events { room, user: user(), after: 4, limit: 5 };
    check(&events, &format!("81a13394{id}a56d696e6a690405"));
    check(&AuthorsQuery::ToErase(5), "81a13405");
    check(&AuthorsResponse::Rooms((vec![room], None)), &format!("81a1319291{id}c0"));
    check(&AuthorsResponse::Reactions(vec![(4, Vec::new())]), "81a13291920490");
    check(&AuthorsResponse::Events((vec![4], Some(5))), "81a13392910405");
    check(&AuthorsResponse::ToErase(vec![user()]), "81a13491a56d696e6a69");
    check(&AccountLinksQuery::Revocation(user()), "81a136a56d696e6a69");
}

//! What people are shown of the day. Refusals count too: who may not read something is told the same later.

use madang_tests::frozen::Exchange;
use madang_tests::people::PASSWORD;
use serde_json::{Value, json};

use crate::day::NEW_PASSWORD;
use crate::visit::Visit;

const PEOPLE: &str = "minji jun haru sol";

/// From which format on, who asks, and for which paths.
const READS: [(u64, &str, &str); 26] = [
    (1, PEOPLE, "/v1/me /v1/me/sessions /v1/me/unread /v1/me/mentions /v1/me/contacts /v1/me/blocks /v1/me/privacy
                 /v1/me/invitations /v1/rooms /v1/open-rooms /v1/open-rooms?search=über /v1/rooms/{yard}"),
    (1, "minji haru", "/v1/rooms/{yard}/messages?limit=100 /v1/rooms/{yard}/pins /v1/rooms/{yard}/receipts"),
    (1, "minji", "/v1/rooms/{yard}/members /v1/rooms/{yard}/bans /v1/rooms/{yard}/links /v1/links/{link}
                  /v1/rooms/{yard}/messages/{am}/edits /v1/rooms/{yard}/messages/{pm}/edits
                  /v1/rooms/{yard}/messages/{am}/reactions /v1/rooms/{yard}/messages/{pm}/reactions
                  /v1/rooms/{yard}/messages/{am}/thread /v1/rooms/{yard}/messages/{pm}/thread
                  /v1/rooms/{group}/messages /v1/rooms/{group}/members /v1/rooms/{direct}/messages
                  /v1/rooms/{old}/messages /v1/rooms/{old}/members /v1/rooms/{doomed} /v1/rooms/{blocked}
                  /v1/users?prefix=준 /v1/users?prefix=하 /v1/users/bada
                  /v1/staff /v1/reports /v1/reports?state=resolved /v1/suspensions /v1/audit"),
    (1, "bada", "/v1/me"),
    (3, "jun", "/v1/rooms/{yard}/files/{picture} /v1/rooms/{yard}/files/{picture}?size=small
                /v1/rooms/{yard}/files/{picture}?size=large /v1/rooms/{yard}/files/{note}
                /v1/rooms/{yard}/files/{waiting} /v1/search?text=찌개 /v1/search?has=file"),
    (3, "sol", "/v1/rooms/{yard}/files/{note}"),
    (4, PEOPLE, "/v1/me/inbox /v1/me/notifications"),
    (4, "minji", "/v1/me/bots /v1/me/bots/ci/tokens /v1/rooms/{yard}/webhooks /v1/rooms/{group}/webhooks
                  /v1/sign-up/invitations /v1/accounts /v1/accounts/jun /v1/all-rooms?limit=100 /v1/tunables /v1/users/nari
                  /v1/rooms/{imported}/messages /v1/rooms/{imported}/members"),
    (4, "ci yuna nari", "/v1/me /v1/rooms"),
    (4, "anybody", "{portrait} /v1/sign-up?invitation={invitation}"),
    (8, "minji", "/v1/rooms/{workspace}/messages /v1/rooms/{workspace}/members /v1/users/rin"),
    (9, "minji jun haru", "/v1/me/threads /v1/me/saved /v1/rooms/{plaza} /v1/rooms/{plaza}/messages
                           /v1/rooms/{plaza}/messages/{poll}/votes /v1/rooms/{plaza}/messages/{ballot}/votes
                           /v1/rooms/{notes}/messages"),
    (9, "minji", "/v1/default-rooms /v1/people /v1/rooms/{plaza}/members"),
    (9, "anybody", "{banner}"),
    (11, "minji jun", "/v1/rooms/{order} /v1/rooms/{order}/messages?limit=100 /v1/rooms/{order}/members /v1/users/dami
                       /v1/rooms/{desk}/messages?limit=100 /v1/rooms/{desk}/commands /v1/server-keys"),
    (11, "minji", "/v1/rooms/{desk}/messages/{am-finished}/live /v1/rooms/{desk}/messages/{pm-stopped}/live
                   /v1/rooms/{desk}/messages/{pm-abandoned}/live /v1/search?text=배송"),
    (11, "shop revoked helper", "/v1/me/webhook"),
    (11, "helper", "/v1/me /v1/rooms"),
    (12, "ara bom", "/v1/me /v1/me/mail /v1/me/second-factor /v1/me/sections /v1/me/inbox /v1/me/secret-device /v1/rooms
                     /v1/rooms/{secret}/secret /v1/rooms/{secret}/messages /v1/rooms/{secret}/commits/{commit}"),
    (12, "ara clerk agency", "/v1/rooms/{ticket}/messages /v1/rooms/{ticket}/members /v1/rooms/{ticket}/pins"),
    (12, "agency", "/v1/server/rooms /v1/server/rooms?field=queue&value=ticket /v1/me/bots"),
    (12, "minji", "/v1/audit?by=staff /v1/audit?by=keys&limit=200 /v1/audit?user=eun /v1/accounts/ara"),
    (12, "anybody", "{logo}"),
    (13, "dal", "/v1/me/sessions /v1/me/notifications /v1/me/inbox?account=true&logins=true /v1/rooms?archived=false&limit=100
                 /v1/rooms/{case-0} /v1/rooms/{case-1} /v1/rooms/{case-pm} /v1/rooms/{keyed}/messages
                 /v1/rooms/{keyed}/files/{receipt}"),
    (13, "dal bom", "/v1/rooms/{lobby}/messages"),
    (13, "wiped-am wiped-pm", "/v1/me"),
];

pub(crate) async fn all(visit: &Visit) -> Vec<Exchange> {
    let mut all = Vec::new();
    for (_, people, paths) in READS.iter().filter(|(format, ..)| *format <= visit.format) {
        for who in people.split_whitespace() {
            for path in paths.split_whitespace() {
                all.extend(visit.exchange(who, &format!("GET {path}"), Value::Null).await);
            }
        }
    }
    if visit.format >= 12 {
        all.extend(
            visit.exchange("anybody", "POST /v1/reset-links/check", json!({ "link": "{reset}" })).await,
        );
    }
    all.extend(visit.exchange("logged out", "GET /v1/me", Value::Null).await);
    all.extend(
        visit.exchange("jun", "POST /v1/presence", json!({ "users": ["minji", "haru", "sol"] })).await,
    );
    all
}

/// The first is that of an admin who may speak in the room.
pub(crate) async fn logins(visit: &Visit) -> Vec<Exchange> {
    let mut all = Vec::new();
    for (user, password) in
        [("minji", PASSWORD), ("jun", NEW_PASSWORD), ("jun", PASSWORD), ("bada", PASSWORD), ("ara", PASSWORD)]
    {
        let login = json!({ "user": user, "password": password });
        let mut login = visit.exchange("anybody", "POST /v1/login", login).await.unwrap();
        // Each login has its own session.
        login
            .answer
            .body
            .as_object_mut()
            .unwrap()
            .retain(|name, _| ["user", "code"].contains(&name.as_str()));
        all.push(login);
    }
    all
}

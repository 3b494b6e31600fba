//! What programs post to a node, and what a node posts to programs.

use madang_protocol::Operation;
use serde_json::{Value, json};

use super::endpoint::{Endpoint, JSON, TEXT};
use super::schema::{flag, list, named, number, object, partial, text, word};
use crate::http::PlainRoute;

const WEBHOOKS: &str = Operation::CreateWebhook.chapter();
/// The tag of what a node posts. If a route had it too, OpenAPI Generator would overwrite that route's file.
pub(super) const POSTS: &str = "Posts to programs";

pub(super) fn endpoints() -> Vec<Endpoint> {
    vec![
        Endpoint::plain(PlainRoute::PostByWebhook)
            .about(WEBHOOKS, "Posts a message into a room. `create_webhook` returns the path.")
            .public()
            .header("Idempotency-Key?", text("Repeats with the same key post once."))
            .takes([
                (JSON, named("PostedMessage")),
                ("application/x-www-form-urlencoded", named("PostedForm")),
            ])
            .returns(
                200,
                "`ok`: it is on stable storage; `Madang-Left-Out` lists what was ignored",
                [(TEXT, text(""))],
            ),
    ]
}

pub(super) fn webhooks() -> [Endpoint; 5] {
    let signed = |name| {
        Endpoint::webhook(name)
            .header("webhook-id", text("The same for each repeat."))
            .header("webhook-timestamp", number("When it was signed, in seconds since 1970."))
            .header("webhook-signature", text("By Standard Webhooks (https://www.standardwebhooks.com)."))
            .returns("2XX", "accepted", [])
    };
    [
        signed("room_events")
            .about(POSTS, "The events of a room, to the `address` of `create_webhook`.")
            .takes([(JSON, named("RoomEventsPost"))])
            .returns(410, "turns the webhook off", []),
        signed("room_unread")
            .about(POSTS, "Messages that stay unread, to the product's webhook.")
            .takes([(JSON, named("RoomUnreadPost"))])
            .returns(410, "turns the webhook off", []),
        signed("report_created")
            .about(POSTS, "A new report, to the product's webhook.")
            .takes([(JSON, named("ReportPost"))])
            .returns(410, "turns the webhook off", []),
        signed("notification")
            .about(POSTS, "A notification for a device, to `push.webhook_url`.")
            .takes([(JSON, named("NotificationPost"))])
            .returns(410, "the device does not exist any more", []),
        Endpoint::webhook("content_filter")
            .about(POSTS, "Asks `safety.hook_url` whether a text may be published.")
            .takes([(JSON, named("FilterQuestion"))])
            .returns(200, "the decision", [(JSON, named("FilterAnswer"))]),
    ]
}

pub(super) fn schemas() -> Vec<(&'static str, Value)> {
    let nullable = |about| json!({ "type": ["string", "null"], "description": about });
    let message = [
        ("text?", json!({ "description": "The text, read as Slack reads it." })),
        ("username?", nullable("The name that is shown, instead of the webhook's.")),
        ("mrkdwn?", json!({ "description": "`false`: the marks of `text` stay as they are." })),
        ("blocks?", json!({ "description": "As for Slack." })),
        ("attachments?", json!({ "description": "As for Slack." })),
    ];
    let form = [
        ("text?", text("As in `PostedMessage`.")),
        ("username?", text("As in `PostedMessage`.")),
        ("payload?", text("A `PostedMessage` as JSON, instead of the other fields.")),
    ];
    let events = [
        ("webhook", text("The id of the webhook.")),
        ("room", text("The room.")),
        ("room_key?", text("Only for the product's webhook: the room's `key`.")),
        ("room_custom?", named("Custom")),
        ("events", list("In order, without gaps.", named("Event"))),
    ];
    let [webhook, room, key, custom, _] = events.clone();
    let subjects = json!({ "type": "object", "additionalProperties": { "type": "string" },
        "description": "The subjects of the report's `by` and `user`, by user id." });
    let report =
        [webhook.clone(), key.clone(), custom.clone(), ("report", named("Report")), ("subjects", subjects)];
    let users = ("users", list("Who has not read.", named("UnreadUser")));
    let messages = ("messages", list("The messages that `users` name, oldest first.", named("Event")));
    let unread_user = [
        ("user", text("The member.")),
        ("subject?", text("What the product calls the member.")),
        ("seq", number("The oldest message that has been unread for too long.")),
    ];
    let question = [
        ("user", text("Who wrote it.")),
        ("what", word("Where it would appear.", &["message", "room", "profile", "status"])),
        ("room?", text("The room, if it is in one.")),
        ("text", text("All that others would see.")),
        ("custom?", named("Custom")),
    ];
    let answer = [("allow", flag("Whether it may be published.")), ("reason?", nullable("For the sender."))];
    let post = |about, kind, data| object(about, [("type", word("", &[kind])), ("data", named(data))]);
    vec![
        ("PostedMessage", partial(object("What a program posts into a room.", message))),
        ("PostedForm", partial(object("The same as a form, which may also be `multipart/form-data`.", form))),
        ("RoomEventsPost", post("What a room's webhook posts.", "room.events", "RoomEventsPostData")),
        ("RoomEventsPostData", object("Events of a room.", events)),
        ("RoomUnreadPost", post("What `unread_after_ms` asks for.", "room.unread", "RoomUnreadPostData")),
        ("RoomUnreadPostData", object("Unread messages.", [webhook, room, key, custom, users, messages])),
        ("UnreadUser", object("A member who has not read a message.", unread_user)),
        ("ReportPost", post("What `reports` asks for.", "report.created", "ReportPostData")),
        ("ReportPostData", object("A new report.", report)),
        ("NotificationPost", post("What the push webhook receives.", "notification", "NotificationPostData")),
        ("NotificationPostData", notification()),
        ("FilterQuestion", object("The request to the content filter's hook.", question)),
        ("FilterAnswer", partial(object("The response of the content filter's hook.", answer))),
    ]
}

fn notification() -> Value {
    let fields = [
        ("address", text("The device, as given to `subscribe`.")),
        ("id", text("The same for each repeat.")),
        ("to", text("The user who is notified.")),
        ("tag", text("It replaces an earlier notification with this tag.")),
        ("reason", named("NotificationReason")),
        ("title", text("The first line.")),
        ("body", text("The rest, as the user's settings allow.")),
        ("language", named("Language")),
        ("url", text("Where the chat page shows it.")),
        ("badge", number("How many entries of the inbox are unread.")),
        ("at_ms", number("When it happened.")),
        ("room?", text("The room.")),
        ("seq?", number("The message.")),
        ("thread?", number("The thread of the message.")),
        ("silent?", flag("It replaces the notification with this tag, and should make no sound.")),
        ("closed?", flag("Only for a device that `closes`: show nothing, and close the one with this tag.")),
    ];
    object("A notification for one device.", fields)
}

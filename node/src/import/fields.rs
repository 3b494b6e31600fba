//! Counts the fields of an export that are not read. The tables name those that are, so a new field is reported by itself.

use serde_json::Value;

use super::Remarks;
use super::names::one_line;

/// Fields that are counted by name. The others are counted together.
const NAMED_MAX: usize = 500;

/// Kinds of records, and the fields that are read of them. A record within another is called like its field.
type FieldTable = [(&'static [&'static str], &'static str)];

/// What is read of an attachment in Slack's form, which Mattermost has too.
const ATTACHMENT: &str = "pretext title title_link text fallback fields blocks message_blocks files actions footer \
                          image_url thumb_url video_url author_name author_subname author_id author_link \
                          is_share is_msg_unfurl";

pub(super) const MATTERMOST: &FieldTable = &[
    (&["team"], "name display_name allow_open_invite"),
    (&["channel"], "team name display_name type header purpose key custom delete_at deleted_at"),
    (&["user", "bot"], "username subject email auth_service auth_data roles teams"),
    (&["user", "bot"], "display_name first_name last_name nickname delete_at deleted_at"),
    (&["teams"], "name roles channels"),
    (&["channels"], "name roles"),
    (&["direct_channel"], "members participants header purpose"),
    (&["participants"], "username"),
    (&["post", "direct_post", "replies"], "team channel channel_members user type message create_at"),
    (&["post", "direct_post", "replies"], "props replies reactions attachments is_pinned"),
    (&["props"], "from_webhook override_username attachments"),
    (&["reactions"], "user emoji_name"),
    (&["attachments"], "path"),
    (&["attachments"], ATTACHMENT),
    (&["fields"], "title value"),
];

pub(super) const SLACK: &FieldTable = &[
    (&["user"], "id name real_name profile team_id enterprise_user deleted is_bot is_app_user"),
    (&["user"], "is_restricted is_ultra_restricted is_stranger is_admin is_owner is_primary_owner"),
    (&["profile"], "display_name real_name email"),
    (&["channel"], "id name created creator members topic purpose pins"),
    (&["channel"], "is_archived is_private is_group is_im is_mpim"),
    (&["topic", "purpose"], "value"),
    (&["pins"], "id"),
    (&["message"], "type subtype ts thread_ts reply_count user username bot_id user_profile bot_profile"),
    (&["message"], "text blocks attachments comment file files reactions pinned_to"),
    (&["attachments"], ATTACHMENT),
    (&["fields"], "title value"),
    (&["file", "files"], "name title permalink url_private"),
];

impl Remarks {
    /// Counts what is not read of a record, or of a list of them.
    pub(super) fn count_unread(&mut self, table: &FieldTable, kind: &str, record: &Value) {
        let rows = table.iter().filter(|(kinds, _)| kinds.contains(&kind));
        match record {
            Value::Array(records) => records.iter().for_each(|record| self.count_unread(table, kind, record)),
            Value::Object(fields) if rows.clone().next().is_some() => {
                for (name, value) in fields.iter().filter(|(_, value)| is_set(value)) {
                    if rows.clone().any(|(_, read)| read.split(' ').any(|read| read == name)) {
                        self.count_unread(table, name, value);
                    } else {
                        self.drop_field(kind, name);
                    }
                }
            }
            _ => {}
        }
    }

    pub(super) fn drop_field(&mut self, kind: &str, name: &str) {
        let name = format!("{kind}.{}", one_line(name, 64));
        let is_named = self.fields.len() < NAMED_MAX || self.fields.contains_key(&name);
        *self.fields.entry(if is_named { name } else { "others".to_owned() }).or_default() += 1;
    }
}

/// Exports write what is absent as an empty value.
fn is_set(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(is_true) => *is_true,
        Value::Number(number) => number.as_u64() != Some(0),
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::Object(fields) => !fields.is_empty(),
    }
}

//! Whether stored bytes are a row of their table, for whoever does not need the row itself.

use super::*;

/// Decodes a row of `table`, except those of [`table::SHARD`], which have several types. Errors:
/// [`StorageError::Corrupt`] names the row, or the table if this release does not know it.
pub fn check_row(table: u8, bytes: &[u8]) -> Result<(), StorageError> {
    use table::*;
    match table {
        ROOM => is::<RoomRow>(bytes),
        MEMBER => is::<MemberRow>(bytes),
        ROOM_LOG => is::<EventRow>(bytes),
        SENT => is::<SentRow>(bytes),
        USER => is::<UserRow>(bytes),
        SESSION => is::<SessionRow>(bytes),
        USER_ROOM => is::<UserRoomRow>(bytes),
        OUTBOX => is::<OutboxRow>(bytes),
        LEFT_ROOM => is::<LeftRoomRow>(bytes),
        LEFT_ROOMS => is::<LeftRoomsRow>(bytes),
        ANNOTATIONS => is::<AnnotationsRow>(bytes),
        VERSION => is::<VersionRow>(bytes),
        REACTION => is::<ReactionRow>(bytes),
        MY_REACTIONS => is::<MyReactionsRow>(bytes),
        PINS => is::<PinsRow>(bytes),
        VOTE => is::<VoteRow>(bytes),
        MENTION => is::<MentionRow>(bytes),
        MENTION_AT | MENTIONS => is::<MentionNumberRow>(bytes),
        BAN => is::<BanRow>(bytes),
        LINKS | SIGN_UP_LINKS => is::<LinksRow>(bytes),
        DEFAULT_ROOMS => is::<DefaultRoomsRow>(bytes),
        FORMER_MEMBER => is::<FormerMemberRow>(bytes),
        SWEEP | DELETED_ACCOUNT => is::<SweepRow>(bytes),
        CONTACT => is::<ContactRow>(bytes),
        BLOCK => is::<BlockRow>(bytes),
        DIRECT_BLOCKS => is::<DirectBlocksRow>(bytes),
        CONTACT_SETTINGS => is::<ContactSettingsRow>(bytes),
        STAFF => is::<StaffRow>(bytes),
        REPORT => is::<ReportRow>(bytes),
        AUDIT => is::<AuditRow>(bytes),
        SUSPENSION => is::<SuspensionRow>(bytes),
        SUSPENDED | OWNER_SUSPENDED => is::<SuspendedRow>(bytes),
        PRESENCE => is::<PresenceRow>(bytes),
        FILE => is::<FileRow>(bytes),
        FILE_TOTAL | USER_FILES | USER_FILES_SUM => is::<FileTotalRow>(bytes),
        PICTURE | ROOM_PICTURE => is::<PictureRow>(bytes),
        SAVED => is::<SavedRow>(bytes),
        NOTIFICATION_SETTINGS => is::<NotificationSettingsRow>(bytes),
        INBOX => is::<InboxRow>(bytes),
        PUSH_QUEUE => is::<QueuedPushRow>(bytes),
        PUSH_DUE => is::<PushDueRow>(bytes),
        IDENTITY => is::<IdentityRow>(bytes),
        ACCOUNT_IDENTITY => is::<AccountIdentityRow>(bytes),
        BOTS => is::<BotsRow>(bytes),
        BOT_COMMANDS => is::<BotCommandsRow>(bytes),
        SERVER_ROOM => is::<ServerRoomRow>(bytes),
        OPEN_LIVE => is::<OpenLiveRow>(bytes),
        OWN_WEBHOOKS => is::<OwnWebhooksRow>(bytes),
        OWN_WEBHOOK => is::<OwnWebhookRow>(bytes),
        OWN_DELIVERY => is::<OwnDeliveryRow>(bytes),
        WEBHOOKS => is::<WebhooksRow>(bytes),
        WEBHOOK_TARGET => is::<WebhookTargetRow>(bytes),
        // Rows without content, and the retired table that the first release may have left.
        SHARD | THREAD | LINK_USE | DIRECTORY | NAME | HIDDEN_NAME | REPORT_QUEUE | WAITING_FILE
        | SIGN_UP_USE | BROUGHT_IN | 6 => Ok(()),
        unknown => Err(StorageError::Corrupt { what: format!("this release knows no table {unknown}") }),
    }
}

fn is<R: Row>(bytes: &[u8]) -> Result<(), StorageError> {
    R::decode(bytes).map(|_| ())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_table_has_rows_of_its_own() {
        let room = RoomRow::new(RoomKind::Open, "yard".into(), String::new(), 1);
        let row = room.encode().unwrap();
        check_row(table::ROOM, &row).unwrap();
        for table in [table::MEMBER, table::USER, table::WEBHOOK_TARGET, 250] {
            assert!(check_row(table, &row).is_err(), "{table}");
        }
    }
}

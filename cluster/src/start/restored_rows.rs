//! What changes in the rows of a backup when a new cluster begins with them: nobody is logged in, and what waited to be
//! sent to devices and programs outside is not sent, since it may have been. Effects between shards stay.

use bytes::Bytes;
use madang_model::StorageError;
use madang_model::row::{NotificationSettingsRow, PushDueRow, Row, UserRow, WebhookTargetRow, table};

/// The value of a row in the new cluster; `None`: it has no such row. `key` begins with the table.
pub(super) fn restored(key: &[u8], value: Bytes) -> Result<Option<Bytes>, StorageError> {
    let row = match key.first().copied() {
        Some(table::SESSION | table::PUSH_QUEUE) => return Ok(None),
        Some(table::USER) => UserRow { sessions: Vec::new(), ..UserRow::decode(&value)? }.encode()?,
        Some(table::NOTIFICATION_SETTINGS) => {
            let row = NotificationSettingsRow::decode(&value)?;
            NotificationSettingsRow { devices: Vec::new(), ..row }.encode()?
        }
        Some(table::PUSH_DUE) => PushDueRow { due_ms: 0, ..PushDueRow::decode(&value)? }.encode()?,
        _ => return Ok(Some(value)),
    };
    Ok(Some(row.into()))
}

/// A webhook's target in the new cluster: everything up to the room's newest event counts as sent.
pub(super) fn restored_target(row: WebhookTargetRow, last_seq: u64) -> WebhookTargetRow {
    WebhookTargetRow { done_seq: last_seq, until_seq: last_seq, ..row }
}

#[cfg(test)]
mod tests {
    use madang_model::id::SessionId;
    use madang_model::row::{
        AccountState, PushAddress, PushDevice, PushLanguage, ReceiverState, SigningSecret,
    };

    use super::*;

    /// The row in the new cluster.
    fn after<R: Row>(table: u8, row: &R) -> R {
        let row = restored(&[table, b'k'], row.encode().unwrap().into()).unwrap();
        R::decode(&row.expect("it stays")).unwrap()
    }

    #[test]
    fn nobody_is_logged_in_and_nothing_old_is_sent() {
        let session = SessionId([1; 16]);
        let user = UserRow {
            display_name: "Minji".into(),
            password_hash: "x".into(),
            created_ms: 1,
            sessions: vec![session],
            state: AccountState::Open,
            picture: None,
        };
        assert_eq!(after(table::USER, &user), UserRow { sessions: vec![], ..user.clone() });
        let device = PushDevice { session, address: PushAddress::Page, language: PushLanguage::Korean };
        let settings =
            NotificationSettingsRow { devices: vec![device], ..NotificationSettingsRow::default() };
        assert_eq!(after(table::NOTIFICATION_SETTINGS, &settings), NotificationSettingsRow::default());
        let due = PushDueRow { due_ms: 5, seq: 6 };
        assert_eq!(after(table::PUSH_DUE, &due), PushDueRow { due_ms: 0, seq: 6 });
        for gone in [table::SESSION, table::PUSH_QUEUE] {
            assert_eq!(restored(&[gone], Bytes::new()).unwrap(), None);
        }
        let other = Bytes::from_static(b"anything");
        assert_eq!(restored(&[table::OUTBOX], other.clone()).unwrap(), Some(other));

        let target = WebhookTargetRow {
            address: "a".into(),
            secret: SigningSecret([1; 32]),
            bot: None,
            done_seq: 3,
            until_seq: 5,
            state: ReceiverState::Working,
        };
        let target = restored_target(target, 9);
        assert_eq!((target.done_seq, target.until_seq), (9, 9));
    }
}

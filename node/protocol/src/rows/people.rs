//! Contacts, presence and notifications.

use madang_model::id::UserId;
use madang_model::row::{self, NotificationReason, NotificationSubject, PresenceRow, Relation, Visibility};

use super::same_variants;
use crate::people::ContactState;
use crate::people::notifications::{About, ChangeOfAccount, Reason, Shows};
use crate::people::presence::{MyPresence, Status};

same_variants!(row::ShownInNotification, Shows: All, Sender, Nothing);
same_variants!(NotificationReason, Reason: Message, Reaction, Thread, Everybody, Reply, Mention, Direct, Invitation, ContactRequest, Report, Login, Account);
same_variants!(row::AccountChange, ChangeOfAccount:
    PasswordChanged, PasswordReset, PasswordGiven, ResetLinkMade, MailSet, MailConfirmed, MailRemoved,
    FactorAdded, FactorRemoved, RecoveryCodesRenewed, WrongCodes, WrongPasswords, SessionEnded, RoleChanged,
    Suspended, Restored, BotTokenMade, BotDeleted, Deleted, BotTokenRevoked);

impl From<Relation> for ContactState {
    fn from(relation: Relation) -> Self {
        match relation {
            Relation::None => Self::None,
            Relation::RequestSent => Self::Asked,
            Relation::RequestReceived => Self::Asking,
            Relation::Contact => Self::Contact,
        }
    }
}

impl From<row::Status> for Status {
    fn from(row::Status { text, emoji, expires_ms }: row::Status) -> Self {
        Self { text, emoji, expires_ms }
    }
}

impl From<&PresenceRow> for MyPresence {
    fn from(row: &PresenceRow) -> Self {
        Self {
            invisible: row.visibility == Visibility::Invisible,
            status: row.status.clone().map(Status::from),
        }
    }
}

impl About {
    /// The cause of a notification, or of an entry in the inbox. A `seq` of 0 means that it is no message.
    pub fn new(
        subject: &NotificationSubject,
        reason: NotificationReason,
        user: UserId,
        (seq, at_ms): (u64, u64),
    ) -> Self {
        let (tag, room, seq) = (subject.tag(), subject.room().copied(), (seq > 0).then_some(seq));
        let (session, device) = subject.login().map(|(session, device)| (session, device.to_owned())).unzip();
        let change = subject.account_change().map(Into::into);
        Self {
            tag,
            reason: reason.into(),
            room,
            seq,
            thread: subject.root(),
            user,
            at_ms,
            session,
            device,
            change,
        }
    }
}

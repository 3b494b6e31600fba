//! Every operation of a shard is covered by the property tests. A new operation does not compile without a
//! row here, and its row fails the test until the operation is generated.

use std::collections::BTreeSet;

use madang_model::row::Effect;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

use crate::command::{
    AccountOp, BotOp, ContactOp, FileOp, ImportOp, KeyPackageOp, LiveOp, MessageOp, ModerationOp,
    NotificationOp, Op, OwnWebhookOp, PresenceOp, ReindexOp, RoomOp, SecretOp, ServerAccountOp, ServerRoomOp,
    StaffOp, StandsIn, SweepOp, WebhookOp,
};
use crate::strategies::commands;

/// How many sequences are examined: the rarest command is about one in two thousand.
const SEQUENCES: usize = 400;

macro_rules! kinds {
    ($($name:literal: $pattern:pat,)*) => {
        /// All kinds of operations.
        const KINDS: &[&str] = &[$($name),*];

        fn kind(op: &Op) -> &'static str {
            match op { $($pattern => $name,)* }
        }
    };
}

kinds! {
    "create": Op::Room { op: RoomOp::Create { .. }, .. },
    "create a chat with oneself": Op::Room { op: RoomOp::CreateSelfChat, .. },
    "delete a chat with oneself": Op::Room { op: RoomOp::DeleteSelfChat, .. },
    "send": Op::Room { op: RoomOp::Send { stands_in: StandsIn::Room, .. }, .. },
    "send into a thread": Op::Room { op: RoomOp::Send { stands_in: StandsIn::Thread, .. }, .. },
    "send by its content": Op::Room { op: RoomOp::Send { stands_in: StandsIn::ByContent, .. }, .. },
    "send that counts at its end": Op::Room { op: RoomOp::Send { stands_in: StandsIn::ByContentAtEnd, .. }, .. },
    "edit": Op::Room { op: RoomOp::Message(MessageOp::Edit { .. }), .. },
    "delete a message": Op::Room { op: RoomOp::Message(MessageOp::Delete { .. }), .. },
    "react": Op::Room { op: RoomOp::Message(MessageOp::React { .. }), .. },
    "pin": Op::Room { op: RoomOp::Message(MessageOp::Pin { .. }), .. },
    "vote": Op::Room { op: RoomOp::Message(MessageOp::Vote { .. }), .. },
    "end a poll": Op::Room { op: RoomOp::Message(MessageOp::EndPoll { .. }), .. },
    "add a file": Op::Room { op: RoomOp::File(FileOp::Add { .. }), .. },
    "keep a reported file": Op::Room { op: RoomOp::File(FileOp::Report { .. }), .. },
    "hold a reported file": Op::Room { op: RoomOp::File(FileOp::Hold { .. }), .. },
    "review a reported file": Op::Sweep(SweepOp::ReportedFile { .. }),
    "bring a bot in": Op::Room { op: RoomOp::BotEnters { .. }, .. },
    "act as staff": Op::Room { op: RoomOp::ByStaff(_), .. },
    "add a webhook that listens": Op::Room { op: RoomOp::Webhook(WebhookOp::Listen { .. }), .. },
    "take a webhook over": Op::Room { op: RoomOp::Webhook(WebhookOp::TakeOver(_)), .. },
    "stop webhooks": Op::Room { op: RoomOp::Webhook(WebhookOp::StopAllOf { .. }), .. },
    "advance a webhook": Op::Room { op: RoomOp::Webhook(WebhookOp::Advance { .. }), .. },
    "join": Op::Room { op: RoomOp::Join, .. },
    "join by link": Op::Room { op: RoomOp::JoinByLink(_), .. },
    "take a newcomer in": Op::Room { op: RoomOp::Newcomer(_), .. },
    "leave": Op::Room { op: RoomOp::Leave, .. },
    "decline": Op::Room { op: RoomOp::Decline, .. },
    "invite": Op::Room { op: RoomOp::Invite(_), .. },
    "kick": Op::Room { op: RoomOp::Kick(_), .. },
    "set role": Op::Room { op: RoomOp::SetRole(..), .. },
    "mark read": Op::Room { op: RoomOp::MarkRead(_), .. },
    "mark read privately": Op::Room { op: RoomOp::MarkReadPrivately(_), .. },
    "move a marker": Op::Room { op: RoomOp::Mark(..), .. },
    "mark received": Op::Room { op: RoomOp::MarkReceived(_), .. },
    "change": Op::Room { op: RoomOp::Moderation(ModerationOp::Change { .. }), .. },
    "set the picture of a room": Op::Room { op: RoomOp::Moderation(ModerationOp::SetPicture(_)), .. },
    "ban": Op::Room { op: RoomOp::Moderation(ModerationOp::Ban { .. }), .. },
    "unban": Op::Room { op: RoomOp::Moderation(ModerationOp::Unban(_)), .. },
    "mute": Op::Room { op: RoomOp::Moderation(ModerationOp::Mute { .. }), .. },
    "make a link": Op::Room { op: RoomOp::Moderation(ModerationOp::MakeLink { .. }), .. },
    "revoke a link": Op::Room { op: RoomOp::Moderation(ModerationOp::RevokeLink(_)), .. },
    "archive": Op::Room { op: RoomOp::Moderation(ModerationOp::Archive), .. },
    "unarchive": Op::Room { op: RoomOp::Moderation(ModerationOp::Unarchive), .. },
    "delete a room": Op::Room { op: RoomOp::Moderation(ModerationOp::Delete), .. },
    "sign up": Op::User { op: AccountOp::SignUp { .. }, .. },
    "sign up with an invitation": Op::User { op: AccountOp::SignUpInvited { .. }, .. },
    "list a bot": Op::User { op: AccountOp::Bot(BotOp::List { .. }), .. },
    "unlist a bot": Op::User { op: AccountOp::Bot(BotOp::Unlist(_)), .. },
    "create a bot": Op::User { op: AccountOp::Bot(BotOp::Create { .. }), .. },
    "add a token": Op::User { op: AccountOp::Bot(BotOp::AddToken { .. }), .. },
    "add a webhook": Op::Room { op: RoomOp::Webhook(WebhookOp::Add { .. }), .. },
    "remove a webhook": Op::Room { op: RoomOp::Webhook(WebhookOp::Remove(_)), .. },
    "resume a webhook": Op::Room { op: RoomOp::Webhook(WebhookOp::Resume(_)), .. },
    "post by a webhook": Op::Room { op: RoomOp::Webhook(WebhookOp::Post { .. }), .. },
    "deliver to a webhook": Op::Room { op: RoomOp::Webhook(WebhookOp::Deliver { .. }), .. },
    "fail at a webhook": Op::Room { op: RoomOp::Webhook(WebhookOp::Fail { .. }), .. },
    "begin an import": Op::Room { op: RoomOp::Import(ImportOp::Begin { .. }), .. },
    "add imported messages": Op::Room { op: RoomOp::Import(ImportOp::Add(_)), .. },
    "admit to an imported room": Op::Room { op: RoomOp::Import(ImportOp::Admit { .. }), .. },
    "begin the import of a direct room": Op::Room { op: RoomOp::Import(ImportOp::BeginDirect { .. }), .. },
    "enter an imported room": Op::Room { op: RoomOp::Import(ImportOp::Enter(_)), .. },
    "hear of a deleted bot": Op::Effect(Effect::BotDeleted { .. }),
    "hear of a deleted owner": Op::Effect(Effect::OwnerDeleted { .. }),
    "hear of a suspended owner": Op::Effect(Effect::OwnerSuspended { .. }),
    "hear of an accepted invitation": Op::Effect(Effect::Accepted { .. }),
    "name an identity": Op::NameIdentity { .. },
    "sign up an identity": Op::User { op: AccountOp::SignUpIdentity { .. }, .. },
    "open a session of an identity": Op::User { op: AccountOp::OpenIdentitySession { .. }, .. },
    "readmit": Op::User { op: AccountOp::Readmit { .. }, .. },
    "delete an account": Op::User { op: AccountOp::Delete { .. }, .. },
    "leave for good": Op::Room { op: RoomOp::LeaveForGood { .. }, .. },
    "sweep an account": Op::Sweep(SweepOp::Account { .. }),
    "open a session": Op::User { op: AccountOp::OpenSession { .. }, .. },
    "close a session": Op::User { op: AccountOp::CloseSession(_), .. },
    "end a session of another": Op::User { op: AccountOp::EndSession { .. }, .. },
    "give a password": Op::User { op: AccountOp::GivePassword { .. }, .. },
    "change the second factor": Op::User { op: AccountOp::SecondFactor(_), .. },
    "change the guard": Op::User { op: AccountOp::Guard(_), .. },
    "change a way in": Op::User { op: AccountOp::Guarded { .. }, .. },
    "give a code": Op::User { op: AccountOp::WithCode { .. }, .. },
    "log in by last use": Op::User { op: AccountOp::LogIn { .. }, .. },
    "change a reset link or a mail address": Op::User { op: AccountOp::Link(_), .. },
    "see a session": Op::User { op: AccountOp::SessionSeen(_), .. },
    "set the password": Op::User { op: AccountOp::SetPassword { .. }, .. },
    "renew the password": Op::User { op: AccountOp::RenewPassword { .. }, .. },
    "set the profile": Op::User { op: AccountOp::SetProfile { .. }, .. },
    "set the picture": Op::User { op: AccountOp::SetPicture(_), .. },
    "save a message": Op::User { op: AccountOp::SetSaved { .. }, .. },
    "set the sections": Op::User { op: AccountOp::SetSections { .. }, .. },
    "set a room": Op::User { op: AccountOp::SetRoom { .. }, .. },
    "request a contact": Op::User { op: AccountOp::Contact(ContactOp::Request(_)), .. },
    "accept a contact": Op::User { op: AccountOp::Contact(ContactOp::Accept(_)), .. },
    "decline a contact": Op::User { op: AccountOp::Contact(ContactOp::Decline(_)), .. },
    "remove a contact": Op::User { op: AccountOp::Contact(ContactOp::Remove(_)), .. },
    "block": Op::User { op: AccountOp::Contact(ContactOp::Block(_)), .. },
    "unblock": Op::User { op: AccountOp::Contact(ContactOp::Unblock(_)), .. },
    "set the privacy": Op::User { op: AccountOp::Contact(ContactOp::Show { .. }), .. },
    "show presence": Op::User { op: AccountOp::Presence(PresenceOp::Show { .. }), .. },
    "go": Op::User { op: AccountOp::Presence(PresenceOp::WentOffline { .. }), .. },
    "add a push device": Op::User { op: AccountOp::Notification(NotificationOp::AddDevice(_)), .. },
    "remove push devices": Op::User { op: AccountOp::Notification(NotificationOp::RemoveDevices(_)), .. },
    "set notifications": Op::User { op: AccountOp::Notification(NotificationOp::Set { .. }), .. },
    "set notifications of a room": Op::User { op: AccountOp::Notification(NotificationOp::SetRoom(..)), .. },
    "call a user": Op::User { op: AccountOp::Notification(NotificationOp::Call(_)), .. },
    "read notifications": Op::User { op: AccountOp::Notification(NotificationOp::Read(_)), .. },
    "try a notification": Op::User { op: AccountOp::Notification(NotificationOp::Tried { .. }), .. },
    "pause notifications": Op::User { op: AccountOp::Notification(NotificationOp::Pause(_)), .. },
    "correct an inbox": Op::User { op: AccountOp::Notification(NotificationOp::Correct(_)), .. },
    "store a notification that was sent": Op::User { op: AccountOp::Notification(NotificationOp::Sent(..)), .. },
    "deliver a notification": Op::User { op: AccountOp::Notification(NotificationOp::Delivered(_)), .. },
    "notify a page of users": Op::Notifications(_),
    "look at events": Op::Noticed(_),
    "report": Op::Staff { op: StaffOp::Report { .. }, .. },
    "move a report": Op::Staff { op: StaffOp::Move { .. }, .. },
    "appoint": Op::Staff { op: StaffOp::Appoint { .. }, .. },
    "suspend": Op::Staff { op: StaffOp::Suspend { .. }, .. },
    "restore": Op::Staff { op: StaffOp::Restore(_), .. },
    "invite to sign up": Op::Staff { op: StaffOp::Invite { .. }, .. },
    "revoke an invitation to sign up": Op::Staff { op: StaffOp::RevokeInvitation(_), .. },
    "use an invitation to sign up": Op::Staff { op: StaffOp::UseInvitation(_), .. },
    "return an invitation to sign up": Op::Staff { op: StaffOp::ReturnInvitation(_), .. },
    "change the community": Op::Staff { op: StaffOp::ChangeCommunity { .. }, .. },
    "set a default room": Op::Staff { op: StaffOp::SetDefaultRoom(..), .. },
    "hear of a suspension": Op::Effect(Effect::Suspended { .. }),
    "hear of a place": Op::Effect(Effect::UserRoom { .. }),
    "hear of a contact": Op::Effect(Effect::Contact { .. }),
    "hear of a block": Op::Effect(Effect::PairBlock { .. }),
    "hear of a declined invitation": Op::Effect(Effect::Declined { .. }),
    "hear of a mention": Op::Effect(Effect::Mention { .. }),
    "hear of the size of files": Op::Effect(Effect::Files { .. }),
    "forget effects": Op::OutboxDone(_),
    "sweep members": Op::Sweep(SweepOp::Members { .. }),
    "sweep rows": Op::Sweep(SweepOp::Rows { .. }),
    "set times right": Op::Sweep(SweepOp::CorrectTimes { .. }),
    "end setting times right": Op::Sweep(SweepOp::TimesCorrected),
    "sweep the audit log": Op::Sweep(SweepOp::Audit { .. }),
    "index the audit log": Op::Sweep(SweepOp::IndexAudit { .. }),
    "trim the audit log": Op::Sweep(SweepOp::TrimAudit { .. }),
    "store how far retention is": Op::Sweep(SweepOp::RetentionAt(_)),
    "sweep files": Op::Sweep(SweepOp::Files { .. }),
    "end a sweep": Op::Sweep(SweepOp::Done { .. }),
    "remove what has expired": Op::Sweep(SweepOp::Expire { .. }),
    "file a user": Op::Reindex(ReindexOp::User { .. }),
    "file a room": Op::Reindex(ReindexOp::Room { .. }),
    "press": Op::Room { op: RoomOp::Message(MessageOp::Press { .. }), .. },
    "finish a live message": Op::Room { op: RoomOp::Live(LiveOp::Finish { .. }), .. },
    "stop a live message": Op::Room { op: RoomOp::Live(LiveOp::AskToStop { .. }), .. },
    "close a live message": Op::Room { op: RoomOp::Live(LiveOp::Close { .. }), .. },
    "create as a server": Op::Room { op: RoomOp::ByServer { op: ServerRoomOp::Create { .. }, .. }, .. },
    "change as a server": Op::Room { op: RoomOp::ByServer { op: ServerRoomOp::Change { .. }, .. }, .. },
    "add a member": Op::Room { op: RoomOp::ByServer { op: ServerRoomOp::AddMember { .. }, .. }, .. },
    "remove a member": Op::Room { op: RoomOp::ByServer { op: ServerRoomOp::RemoveMember(_), .. }, .. },
    "add a key": Op::User { op: AccountOp::Server(ServerAccountOp::AddKey { .. }), .. },
    "revoke a key": Op::User { op: AccountOp::Server(ServerAccountOp::RevokeKey { .. }), .. },
    "create a user": Op::User { op: AccountOp::Server(ServerAccountOp::CreateUser { .. }), .. },
    "describe a user": Op::User { op: AccountOp::Server(ServerAccountOp::DescribeUser { .. }), .. },
    "keep a subject": Op::User { op: AccountOp::Server(ServerAccountOp::KeepSubject(_)), .. },
    "delete a user": Op::User { op: AccountOp::Server(ServerAccountOp::DeleteUser { .. }), .. },
    "complete a user": Op::User { op: AccountOp::Server(ServerAccountOp::CompleteUser { .. }), .. },
    "set permits": Op::User { op: AccountOp::Server(ServerAccountOp::SetPermits { .. }), .. },
    "audit a bot": Op::User { op: AccountOp::Server(ServerAccountOp::AuditBot { .. }), .. },
    "close a direct room": Op::Room { op: RoomOp::CloseDirect, .. },
    "reopen a direct room": Op::Room { op: RoomOp::ReopenDirect, .. },
    "name the system": Op::User { op: AccountOp::Server(ServerAccountOp::NameSystem(_)), .. },
    "act in a room with a key": Op::Room { op: RoomOp::ByKey { .. }, .. },
    "act in a room unless muted": Op::Room { op: RoomOp::UnlessMuted(_), .. },
    "act as staff with a key": Op::Staff { op: StaffOp::ByKey { .. }, .. },
    "list a room of a key": Op::Reindex(ReindexOp::ServerRoom { .. }),
    "set commands": Op::User { op: AccountOp::Bot(BotOp::SetCommands(_)), .. },
    "set an own webhook": Op::OwnWebhook { op: OwnWebhookOp::Set { .. }, .. },
    "delete an own webhook": Op::OwnWebhook { op: OwnWebhookOp::Delete { .. }, .. },
    "end an own webhook": Op::OwnWebhook { op: OwnWebhookOp::End(_), .. },
    "fail at an own webhook": Op::OwnWebhook { op: OwnWebhookOp::Fail { .. }, .. },
    "recover an own webhook": Op::OwnWebhook { op: OwnWebhookOp::Recover(_), .. },
    "pause an own webhook": Op::OwnWebhook { op: OwnWebhookOp::Pause { .. }, .. },
    "refuse a reply of an own webhook": Op::OwnWebhook { op: OwnWebhookOp::RefuseReply { .. }, .. },
    "advance an own webhook": Op::OwnWebhook { op: OwnWebhookOp::Advance { .. }, .. },
    "create a secret room": Op::Room { op: RoomOp::Secret(SecretOp::Create { .. }), .. },
    "take the turn": Op::Room { op: RoomOp::Secret(SecretOp::Turn { .. }), .. },
    "commit": Op::Room { op: RoomOp::Secret(SecretOp::Commit { .. }), .. },
    "send a ciphertext": Op::Room { op: RoomOp::Secret(SecretOp::Send { .. }), .. },
    "publish key packages": Op::User { op: AccountOp::KeyPackages(KeyPackageOp::Publish { .. }), .. },
    "claim key packages": Op::User { op: AccountOp::KeyPackages(KeyPackageOp::Claim { .. }), .. },
    "hear of a secret room": Op::Effect(Effect::SecretJoined { .. }),
    "hear of devices": Op::Effect(Effect::SecretDevices { .. }),
    "split": Op::Split(_),
    "what is META's": Op::Meta(_),
}

#[test]
fn every_command_there_is_takes_part_in_the_properties() {
    let mut runner = TestRunner::deterministic();
    let mut missing: BTreeSet<&str> = KINDS.iter().copied().collect();
    for _ in 0..SEQUENCES {
        for command in commands().new_tree(&mut runner).unwrap().current() {
            missing.remove(kind(&command.op));
            // Most commands on notifications come in pages.
            if let Op::Notifications(page) = command.op {
                for (user, op) in page {
                    missing.remove(kind(&Op::User { user, op: AccountOp::Notification(op) }));
                }
            }
        }
    }
    assert!(missing.is_empty(), "never generated: {missing:?}");
}

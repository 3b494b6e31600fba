//! Which commands are refused when no majority of a shard has room on its disks. All others go on: they remove data, replace a row by one of its size, or
//! are needed to log in, to read and to run the cluster.

use madang_model::row::{RoomKind, Switch};
use madang_rules::command::{
    AccountOp, BotOp, CrowdOp, FileOp, KeyPackageOp, LiveOp, MessageOp, ModerationOp, NewcomerOp, Op, RoomOp,
    SecretOp, ServerAccountOp, ServerRoomOp, StaffOp, WebhookOp,
};

/// Whether a command makes the data grow.
pub(crate) fn grows_data(op: &Op) -> bool {
    match op {
        Op::Room { op, .. } => match op.without_key() {
            // The same command opens a direct room that exists.
            RoomOp::Create { kind, .. } | RoomOp::Secret(SecretOp::Create { kind, .. }) => {
                *kind != RoomKind::Direct
            }
            RoomOp::Message(MessageOp::Vote { answers, .. }) => !answers.is_empty(),
            RoomOp::Send { .. }
            | RoomOp::Secret(SecretOp::Send { .. } | SecretOp::Commit { .. })
            | RoomOp::Message(MessageOp::Edit { .. } | MessageOp::React { to: Switch::On, .. })
            | RoomOp::Message(MessageOp::Press { .. })
            | RoomOp::Live(LiveOp::Finish { .. })
            | RoomOp::ByServer { op: ServerRoomOp::Create { .. } | ServerRoomOp::Change { .. }, .. }
            | RoomOp::File(FileOp::Add { .. })
            | RoomOp::Moderation(ModerationOp::SetPicture(_))
            | RoomOp::Webhook(WebhookOp::Post { .. })
            | RoomOp::Import(_)
            | RoomOp::Crowd(CrowdOp::SetNickname(Some(_)))
            | RoomOp::Newcomer(
                NewcomerOp::TakeUse(_) | NewcomerOp::BringIn { .. } | NewcomerOp::BringInQuietly { .. },
            ) => true,
            _ => false,
        },
        Op::User { op, .. } => matches!(
            op,
            AccountOp::SignUp { .. }
                | AccountOp::SignUpInvited { .. }
                | AccountOp::SignUpIdentity { .. }
                | AccountOp::SetPicture(Some(_))
                | AccountOp::Server(
                    ServerAccountOp::CreateUser { .. }
                        | ServerAccountOp::DescribeUser { .. }
                        | ServerAccountOp::CompleteUser { .. }
                )
                | AccountOp::SetSaved { to: Switch::On, .. }
                | AccountOp::SetSections { .. }
                | AccountOp::KeyPackages(KeyPackageOp::Publish { .. })
                | AccountOp::Bot(BotOp::List { .. } | BotOp::Create { .. })
        ),
        Op::Staff { op: StaffOp::ChangeCommunity { logo, .. }, .. } => logo.is_some(),
        // The first steps of a sign-up.
        Op::NameIdentity { .. } | Op::Staff { op: StaffOp::UseInvitation(_), .. } => true,
        _ => false,
    }
}

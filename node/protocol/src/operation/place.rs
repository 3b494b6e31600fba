//! Where an operation runs if the node that its client has reached, the *entry*, has no voter of its shard.

use madang_model::id::RoomId;

use super::types::{Operation, Request};

/// Where an operation runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OperationPlace {
    /// At the entry: it needs no token, hashes a password, counts by the client's address, is too large to be passed on as
    /// text, or concerns the entry itself, such as the settings in force there.
    Entry,
    /// A session hands it straight to the room's owner, which takes one round trip already. Over HTTP it is like `Data`.
    RoomOwner,
    /// At the leader of its [room's](Request::room) shard, or else of the caller's.
    Data,
}

macro_rules! places {
    (entry { $($entry:ident)* } room_owner { $($owner:ident)* } room { $($room:ident)* } account { $($account:ident)* }) => {
        impl Operation {
            /// Where it runs if the entry lacks its data.
            pub const fn place(self) -> OperationPlace {
                match self {
                    $(Self::$entry)|* => OperationPlace::Entry,
                    $(Self::$owner)|* => OperationPlace::RoomOwner,
                    $(Self::$room)|* | $(Self::$account)|* => OperationPlace::Data,
                }
            }
        }

        impl Request {
            /// The room that it is about, unless it runs at the [entry](OperationPlace::Entry).
            pub const fn room(&self) -> Option<RoomId> {
                match self {
                    $( Self::$owner(request) => Some(request.room), )*
                    $( Self::$room(request) => Some(request.room), )*
                    _ => None,
                }
            }
        }

        #[cfg(test)]
        const WITHOUT_ROOM: &[Operation] = &[$(Operation::$account),*];
    };
}

places! {
    entry {
        Connect RenewToken SignUp SignUpPolicy Login Nodes ChangePassword CreateResetLink CheckResetLink
        ResetPassword RequestReset SetMail ConfirmMail DeleteAccount BeginSecondFactor ConfirmSecondFactor
        RenewRecoveryCodes EndSecondFactor LinkCard Focus RenewPassword CreateWebhook SetPresence
        Tunables Tune SetCommunity RemoveLogo Commit
    }
    room_owner {
        Send Typing Append
    }
    room {
        Room SetRoom Join Leave Invite Kick SetRole Members Ban Unban Bans Mute Unmute CreateLink Links
        RevokeLink Archive Unarchive DeleteRoom SetMyRoom History Forward Edit Delete Edits React Reactions Pin
        Pins Vote PollVotes EndPoll Thread MarkRead MarkUnread SaveMessage UnsaveMessage WebPreview
        FileAddresses MarkReceived Receipts Decline InspectRoom ArchiveAnyRoom UnarchiveAnyRoom DeleteAnyRoom
        SetDefaultRoom Webhooks DeleteWebhook ResumeWebhook Listeners ServerSetRoom ServerAddMember
        ServerRemoveMember ServerSend Press Commands Finish LiveText AskToStop SecretRoom ClaimKeyPackages
        SecretCommit SecretSend
    }
    account {
        StreamTicket Logout Me SetProfile RemovePicture Mail RemoveMail Sessions Revoke SecondFactor Profile
        CreateRoom Rooms OpenRooms PreviewLink JoinLink Sections SetSections Mentions Threads SavedMessages
        Search Unread Invitations Contacts RequestContact AcceptContact DeclineContact RemoveContact Blocks
        Block Unblock FindUsers People Privacy SetPrivacy Subscribe Unsubscribe NotificationSettings
        SetNotifications NotificationShown Inbox ReadInbox Report Reports MoveReport DeleteReported Staff
        Appoint Suspend Restore Suspensions InviteToSignUp SignUpInvitations RevokeSignUpInvitation Audit
        Accounts Account EndSession RemoveSecondFactor Readmit AllRooms DefaultRooms FirstAdmin CreateBot Bots
        DeleteBot CreateBotToken BotTokens RevokeBotToken Presence ServerKeys RevokeServerKey ServerUser
        ServerDeleteUser ServerRooms ServerRoom SetCommands SetMyWebhook MyWebhook DeleteMyWebhook
        SecretDevice PublishKeyPackages
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operation::{Access, Pace};

    #[test]
    fn an_operation_that_needs_a_room_runs_where_the_room_is() {
        for operation in WITHOUT_ROOM {
            let schema = serde_json::to_value(operation.request_schema()).unwrap();
            let needs_room =
                schema["required"].as_array().is_some_and(|fields| fields.contains(&"room".into()));
            assert!(!needs_room, "{operation:?}");
        }
    }

    #[test]
    fn no_password_is_passed_on_to_another_node() {
        for operation in Operation::ALL {
            if operation.access() == Access::Public || operation.pace() == Pace::Passwords {
                assert_eq!(operation.place(), OperationPlace::Entry, "{operation:?}");
            }
        }
    }
}

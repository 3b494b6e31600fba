//! The types that are generated from the table of operations: operations, requests and answers.

use madang_model::row::BotScope;
use serde::{Deserializer, Serialize, Serializer};
use utoipa::ToSchema;
use utoipa::openapi::{RefOr, Schema};

use super::super::accounts::invitations::{
    FirstAdmin, GetSignUpPolicy, InviteToSignUp, RevokeSignUpInvitation, SignUpInvitation, SignUpInvitations,
    SignUpPolicyInfo,
};
use super::super::accounts::reset_links::{
    ByAccountLink, CheckedResetLink, CreateResetLink, MyMail, NewResetLink, RequestReset, ResetPassword,
    SetMail,
};
use super::super::accounts::second_factor::{
    AuthenticatorSetup, BeginSecondFactor, ConfirmSecondFactor, PasswordAndCode, RecoveryCodes, SecondFactor,
};
use super::super::accounts::{
    ChangePassword, Connect, Connected, DeleteAccount, Empty, GetProfile, LoggedIn, Login, Nodes, Profile,
    RenewToken, Revoke, Sessions, SetProfile, SignUp, StreamTicket, TokenRenewed,
};
use super::super::bots::commands::{OfferedCommands, OwnCommands};
use super::super::bots::{BotTokens, Bots, CreateBot, CreateBotToken, NewBotToken, OfBot, RevokeBotToken};
use super::super::custom::Custom;
use super::super::error::ApiError;
use super::super::fields::{Check, PageLimit};
use super::super::files::{FileAddresses, GetFileAddresses};
use super::super::json;
use super::super::messages::annotations::{
    AtMessage, Edit, Edits, Forward, MentionList, MentionsPage, Pin, Pins, PinsPage, React, Reactions,
    ReactionsPage, ThreadPage,
};
use super::super::messages::buttons::PressButton;
use super::super::messages::live::{AppendPart, FinishMessage, PartAppended, TextSoFar};
use super::super::messages::polls::{CastVote, PollVotes, PollVotesPage};
use super::super::messages::reading::{FollowedThreads, FollowedThreadsPage, MarkRead, ReadMark};
use super::super::messages::saved::{MessageSaved, SavedMessages, SavedMessagesPage};
use super::super::messages::{History, Page, Send, Sent};
use super::super::people::notifications::{
    Inbox, InboxPage, InboxUnread, NotificationSettings, NotificationShown, ReadInbox, SetFocus,
    SetNotifications, Subscribe,
};
use super::super::people::presence::{GetPresence, MyPresence, Presences, SetPresence, SetTyping};
use super::super::people::{
    Blocks, Contact, Contacts, FindUsers, Invitations, ListPeople, MarkReceived, OfUser, People, PeoplePage,
    Privacy, Receipts, ReceivedMark, SetPrivacy, Unread,
};
use super::super::rooms::moderation::{
    Ban, Bans, BansPage, ByCode, CreateLink, LinkCard, LinkInfo, Links, Mute, OpenRoomsPage, Preview,
    RevokeLink, SetMyRoom, SetRoom,
};
use super::super::rooms::sections::{Sections, SetSections};
use super::super::rooms::{
    CreateRoom, InRoom, Members, MembersPage, Room, Rooms, RoomsPage, SetRole, UserInRoom,
};
use super::super::search::{FoundMessages, SearchMessages};
use super::super::secret::{
    AtCommit, ClaimKeyPackages, ClaimedKeyPackages, LoggedCommit, OwnSecretDevice, PublishKeyPackages,
    SecretRoomState, SendSecret, SubmitCommit,
};
use super::super::server::{
    AddServerMember, MakeServerRoom, OfServerKey, PutServerUser, ServerKeys, ServerRoomsPage, ServerSend,
    SetServerRoom,
};
use super::super::staff::accounts::{
    AccountWithSessions, Accounts, EndSession, FindAccounts, RenewedPassword,
};
use super::super::staff::audit::AuditPage;
use super::super::staff::community::{ConfiguredSettings, SetCommunity};
use super::super::staff::rooms::{
    AllRooms, DefaultRooms, FindAllRooms, InspectRoom, InspectedRoom, SetDefaultRoom,
};
use super::super::staff::suspension::{Suspend, Suspensions, SuspensionsPage};
use super::super::staff::tunables::{TuneSetting, TunedSettings};
use super::super::staff::{
    Appoint, Audit, MakeReport, MoveReport, OfReport, Report, Reported, Reports, ReportsPage, Staff,
};
use super::super::web_previews::{GetWebPreview, WebPreview};
use super::super::webhooks::{
    CreateWebhook, MyWebhook, NewWebhook, OfWebhook, RoomListeners, SetMyWebhook, Webhooks,
};
use super::for_each_operation;
use super::written::WrittenResponse;

/// Who may use an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// Anybody, without a session.
    Public,
    /// A session, proven by its token.
    Session,
    /// A session. Its requests to one room are carried out in the order in which they arrived.
    Ordered,
}

/// What a bot's token or a server key needs for an operation. Keys can use what names something for them, and what
/// [`KeyRule`] allows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BotAccess {
    /// Any token will do.
    Any,
    /// The scope [`BotScope::Read`].
    Read,
    /// The scope [`BotScope::Send`].
    Send,
    /// The scope [`BotScope::Rooms`].
    Rooms,
    /// It is for people only.
    Never,
    /// It is for server keys only.
    OnlyKeys,
    /// Any server key will do.
    AnyKey,
    /// A server key needs the scope `users`.
    KeyUsers,
    /// A server key needs the scope `rooms`.
    KeyRooms,
    /// A server key needs the scope `send`.
    KeySend,
    /// A server key needs the scope `webhook`.
    KeyWebhook,
    /// A server key needs the scope `read`.
    KeyRead,
    /// A server key needs the scope `accounts`.
    KeyAccounts,
    /// A server key needs the scope `bots`.
    KeyBots,
    /// It is about the caller's own session or account, so a server key cannot run it for another.
    OwnToken,
    /// It needs a real member, so a server key cannot run it as the room's owner.
    AsUser,
}

/// As whom a server key can run an ordinary operation. It needs [`BotScope::for_keys`] of each scope that a bot needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyRule {
    /// As nobody.
    Refused,
    /// As the user whom the request names in the header `Madang-User`.
    AsUser,
    /// The same, or without the header as the owner of a room that a key has made.
    AsUserOrOwner,
}

impl KeyRule {
    /// The rule for a route: `needed` is what a bot needs, and `path` the route's pattern.
    pub fn of(needed: &[BotAccess], path: &str) -> Self {
        if needed.contains(&BotAccess::OwnToken) || needed.iter().all(|access| access.scope().is_none()) {
            Self::Refused
        } else if path.contains("{room}") && !needed.contains(&BotAccess::AsUser) {
            Self::AsUserOrOwner
        } else {
            Self::AsUser
        }
    }
}

impl BotAccess {
    /// The scope of a bot, if a scope helps.
    pub const fn scope(self) -> Option<BotScope> {
        match self {
            Self::Read => Some(BotScope::Read),
            Self::Send => Some(BotScope::Send),
            Self::Rooms => Some(BotScope::Rooms),
            _ => None,
        }
    }

    /// The scope of a server key, if it needs one.
    pub const fn key_scope(self) -> Option<BotScope> {
        match self {
            Self::KeyUsers => Some(BotScope::Users),
            Self::KeyRooms => Some(BotScope::Rooms),
            Self::KeySend => Some(BotScope::Send),
            Self::KeyWebhook => Some(BotScope::Webhook),
            Self::KeyRead => Some(BotScope::Read),
            Self::KeyAccounts => Some(BotScope::Accounts),
            Self::KeyBots => Some(BotScope::Bots),
            _ => None,
        }
    }

    /// Whether it lets server keys in.
    pub const fn admits_keys(self) -> bool {
        matches!(self, Self::AnyKey) || self.key_scope().is_some()
    }
}

/// Which rate limit by user counts an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pace {
    /// `limits.commands_per_second`.
    Commands,
    /// `limits.parts_per_second`, which the service counts.
    Parts,
    /// `limits.searches_per_minute`.
    Searches,
    /// `limits.searches_per_minute` too, in a count of its own: who scrolls must still be able to search.
    WebPreviews,
    /// `limits.requests_per_minute`: operations that send invitations or requests to other people.
    Requests,
    /// `limits.reports_per_minute`.
    Reports,
    /// `limits.password_changes_per_minute`: a change costs as much as a login, and its answer tells as much
    /// about the password.
    Passwords,
}

/// How large an answer may be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AnswerSize {
    /// A few hundred bytes.
    Small,
    /// As large as a page, but never divided into pages.
    Large,
    /// A page of a list, with this many items if the client names no number.
    Pages(u32),
}

/// Named schemas that others refer to.
pub type Schemas = Vec<(String, RefOr<Schema>)>;

macro_rules! is_get {
    ([GET $($rest:tt)*]) => {
        true
    };
    ($other:tt) => {
        false
    };
}

macro_rules! define {
    ($( $chapter:literal { $(
        $(#[doc = $doc:literal])*
        $op:ident $name:literal $route:tt ($request:ty => $response:ty)
            ($access:ident, $bots:ident $(+ $also:ident)*, $pace:ident, $size:ident $(($items:literal))?, $words:ident, $handler:path);
    )* } )*) => {
        /// The operations of the protocol.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        pub enum Operation {
            $($( $(#[doc = $doc])* $op, )*)*
        }

        /// A request of a client.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum Request {
            $($( $(#[doc = $doc])* $op($request), )*)*
        }

        /// The answer to a request.
        #[derive(Debug, Clone, PartialEq)]
        pub enum Response {
            $($( $(#[doc = $doc])* $op($response), )*)*
            /// The response of another node, to any operation.
            Written(WrittenResponse),
        }

        impl Operation {
            /// All operations, in the order of the table.
            pub const ALL: &'static [Self] = &[$($( Self::$op, )*)*];

            /// Its name in the protocol.
            pub const fn name(self) -> &'static str {
                match self { $($( Self::$op => $name, )*)* }
            }

            /// The operation with this name.
            pub fn from_name(name: &str) -> Option<Self> {
                match name { $($( $name => Some(Self::$op), )*)* _ => None }
            }

            /// Who may use it.
            pub const fn access(self) -> Access {
                match self { $($( Self::$op => Access::$access, )*)* }
            }

            /// What a bot's token or a server key needs for it: all of these.
            pub const fn bots(self) -> &'static [BotAccess] {
                match self { $($( Self::$op => &[BotAccess::$bots $(, BotAccess::$also)*], )*)* }
            }

            /// As whom a server key can run it.
            pub fn key_rule(self) -> KeyRule {
                KeyRule::of(self.bots(), match self { $($( Self::$op => stringify!($route), )*)* })
            }

            /// Which rate limit counts it.
            pub const fn pace(self) -> Pace {
                match self { $($( Self::$op => Pace::$pace, )*)* }
            }

            /// How large its answer may be.
            pub const fn answer_size(self) -> AnswerSize {
                match self { $($( Self::$op => AnswerSize::$size$(($items))?, )*)* }
            }

            /// The title of the page in `docs/api` that describes it.
            pub const fn chapter(self) -> &'static str {
                match self { $($( Self::$op => $chapter, )*)* }
            }

            /// Whether it changes nothing that is stored, and tells nobody else anything.
            pub const fn only_reads(self) -> bool {
                matches!(self, Self::RenewToken | Self::StreamTicket | Self::FileAddresses | Self::Presence)
                    || match self { $($( Self::$op => is_get!($route), )*)* }
            }

            /// Whether the content filter checks its request.
            pub fn is_filtered(self) -> bool {
                match self { $($( Self::$op => stringify!($words) == "Shown", )*)* }
            }

            /// The comment of its row, from which the API reference is made.
            pub const fn doc(self) -> &'static str {
                match self { $($( Self::$op => concat!($($doc, "\n"),*), )*)* }
            }

            /// The schema of its request.
            pub fn request_schema(self) -> RefOr<Schema> {
                match self { $($( Self::$op => <$request as utoipa::PartialSchema>::schema(), )*)* }
            }

            /// The name and schema of its answer.
            pub fn response_schema(self) -> (String, RefOr<Schema>) {
                match self {
                    $($( Self::$op => (
                        <$response as ToSchema>::name().into_owned(),
                        <$response as utoipa::PartialSchema>::schema(),
                    ), )*)*
                }
            }

            /// Adds the schemas that request and answer refer to.
            pub fn collect_schemas(self, into: &mut Schemas) {
                match self {
                    $($( Self::$op => {
                        <$request as ToSchema>::schemas(into);
                        <$response as ToSchema>::schemas(into);
                    } )*)*
                }
            }
        }

        impl Request {
            /// The operation that this requests.
            pub const fn operation(&self) -> Operation {
                match self { $($( Self::$op(_) => Operation::$op, )*)* }
            }

            /// Private, so that its copy for each deserializer is compiled here, and not again with each caller.
            fn read_from<'de, D: Deserializer<'de>>(operation: Operation, from: D, written: Option<&[u8]>) -> Result<Self, ApiError> {
                match operation {
                    $($( Operation::$op => Ok(Self::$op(read_fields::<$request, D>(from, written)?)), )*)*
                }
            }

            /// Reads the fields of `operation` from a JSON tree.
            ///
            /// # Errors
            /// `bad_request`, with the name of the field.
            pub fn read(operation: Operation, tree: serde_json::Value) -> Result<Self, ApiError> {
                Self::read_from(operation, tree, None)
            }

            /// The same for a tree that was parsed from `written`. It takes `custom` as it stands there.
            ///
            /// # Errors
            /// As [`read`](Self::read); `too_large` for `custom`.
            pub fn read_parsed(operation: Operation, tree: serde_json::Value, written: &[u8]) -> Result<Self, ApiError> {
                Self::read_from(operation, tree, Some(written))
            }

            /// Reads the fields of `operation` from a query string.
            ///
            /// # Errors
            /// As [`read`](Self::read).
            pub fn read_query(operation: Operation, query: &str) -> Result<Self, ApiError> {
                Self::read_from(operation, serde_urlencoded::Deserializer::new(form_urlencoded::parse(query.as_bytes())), None)
            }

            /// Reads the fields of `operation` from a JSON text.
            ///
            /// # Errors
            /// As [`read`](Self::read).
            pub fn read_text(operation: Operation, text: &str) -> Result<Self, ApiError> {
                match Self::read_from(operation, &mut serde_json::Deserializer::from_str(text), None) {
                    // Rare, so the slower way through a tree is only taken now.
                    Err(error) if json::is_fraction_error(&error.message) => match json::parse_strict(text.as_bytes()) {
                        Ok(tree) => Self::read_parsed(operation, tree, text.as_bytes()),
                        Err(twice) => Err(ApiError::bad_request(json::strip_position(&twice.to_string()))),
                    },
                    read => read,
                }
            }
        }

        impl Response {
            /// The operation that this answers.
            pub const fn operation(&self) -> Operation {
                match self {
                    $($( Self::$op(_) => Operation::$op, )*)*
                    Self::Written(written) => written.operation,
                }
            }
        }

        /// The answer object itself, without the operation's name.
        impl Serialize for Response {
            fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                match self {
                    $($( Self::$op(answer) => answer.serialize(to), )*)*
                    Self::Written(written) => written.json.serialize(to),
                }
            }
        }
    };
}

for_each_operation!(define);

impl Operation {
    /// The number of items on a page: the client's `limit`, or else the default in the table.
    pub fn page_items<const MAX: u32>(self, limit: Option<PageLimit<MAX>>) -> usize {
        let default = match self.answer_size() {
            AnswerSize::Pages(items) => items,
            AnswerSize::Small | AnswerSize::Large => 1,
        };
        usize::try_from(limit.map_or(default, PageLimit::get)).unwrap_or(usize::MAX)
    }
}

/// Reads one request type and checks its fields against each other. `written`: the text of which `from` is a tree.
fn read_fields<'de, T, D>(from: D, written: Option<&[u8]>) -> Result<T, ApiError>
where
    T: serde::Deserialize<'de> + Check,
    D: Deserializer<'de>,
{
    let mut fields: T = serde_path_to_error::deserialize(from).map_err(|error| {
        let path = error.path().to_string();
        let inner = error.into_inner().to_string();
        let reason = json::describe_as_json_error(json::strip_position(&inner));
        // serde itself names missing and unknown fields; the path is then that of the object around them.
        ApiError::bad_request(if path == "." || reason.contains(&format!("`{path}`")) {
            reason
        } else {
            format!("field `{path}`: {reason}")
        })
    })?;
    fields.check().map_err(ApiError::bad_request)?;
    if let Some(custom) = fields.custom() {
        if let Some(exact) = written.map(Custom::written_in).transpose()?.flatten() {
            *custom = exact;
        }
        custom.check_size()?;
    }
    Ok(fields)
}

//! The marks of a row in the table of operations: their values, their defaults, and what follows from them.

use madang_model::row::BotScope;

use super::for_each_operation;
use super::types::Operation;
use crate::server::Permission;

/// What a user needs for an operation on a closed server, beyond what any server asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClosedRule {
    /// It names no user but members of the room, or its handler leaves strangers out.
    Nothing,
    /// A role in the staff, before the handler looks at the user whom it names.
    Staff,
    /// This permission.
    May(Permission),
    /// To see the user in the field `user`.
    SeesUser,
    /// The same, or that the two are contacts, or that one has asked to be.
    KnowsUser,
    /// The same, or to share an open room, or to be in a room in which that user has written.
    MeetsUser,
    /// A place in the room, or `find_rooms`.
    FindsRoom,
    /// `create_rooms`, and to see the users whom it names. An open room also needs `find_rooms`.
    CreatesRoom,
    /// `leave_rooms`, unless the caller is only invited.
    LeavesRoom,
    /// `set_status`, if it sets a status.
    SetsStatus,
    /// `delete_messages`, if the message is the caller's own.
    DeletesMessage,
}

impl ClosedRule {
    /// The permission without which it can be `forbidden`.
    pub const fn permission(self) -> Option<Permission> {
        match self {
            Self::Nothing
            | Self::Staff
            | Self::SeesUser
            | Self::KnowsUser
            | Self::MeetsUser
            | Self::FindsRoom => None,
            Self::May(permission) => Some(permission),
            Self::CreatesRoom => Some(Permission::CreateRooms),
            Self::LeavesRoom => Some(Permission::LeaveRooms),
            Self::SetsStatus => Some(Permission::SetStatus),
            Self::DeletesMessage => Some(Permission::DeleteMessages),
        }
    }
}

/// Whether an operation gives or takes a way into an account, the caller's or another.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WayIn {
    /// It does neither.
    No,
    /// The request carries its own proof, such as a password or a link, or finishes one that did.
    Proves,
    /// It only ends a session or token of the caller, or gives what ends with the session.
    WithSession,
    /// The session needs a fresh proof: a recent login or `reauthenticate`.
    Fresh,
}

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
    /// A server key needs the scope `moderate`.
    KeyModerate,
    /// It is about the caller's own session or account, so a server key cannot run it for another.
    OwnToken,
    /// It needs a real member, so a server key cannot run it as the room's owner.
    AsUser,
    /// The code of a watch link will do too.
    Guests,
}

/// As whom a server key can run an ordinary operation. It needs [`BotScope::for_keys`] of each scope that a bot needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyRule {
    /// As nobody.
    Refused,
    /// As the user whom the request names in the header `Madang-User`.
    AsUser,
    /// The same, or without the header as the owner of a room that keys govern.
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
            Self::KeyModerate => Some(BotScope::Moderate),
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
    /// The rate of signals, which the room's crowd counts.
    Signals,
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

/// Where an operation runs if the node that its client has reached, the *entry*, has no voter of its shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OperationPlace {
    /// At the entry: it needs no token, hashes a password, counts by the client's address, is too large to be passed on as
    /// text, or concerns the entry itself, such as the settings in force there.
    Entry,
    /// A session hands it straight to the room's actor, which takes one round trip already. Over HTTP it is like `Data`.
    RoomOwner,
    /// At the leader of its [room's](super::Request::room) shard, or else of the caller's.
    Data,
}

/// Which history a command may change. A gateway's cache does not show it to the caller until it has caught up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChangedHistory {
    /// None.
    Unchanged,
    /// That of the room in its path, if there is one.
    OfItsRoom,
    /// That of a room which the request does not name.
    OfAnyRoom,
}

/// Whether a client that has no response may send the same request again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Repeatable {
    /// A repeat may take effect again, or fail because the first request did.
    No,
    /// A repeat succeeds, and changes nothing.
    Yes,
    /// Only if the request has this field.
    With(&'static str),
}

/// How important an operation is. An overloaded node refuses the least important first, which is the first here.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Priority {
    /// Worthless a moment later.
    Typing,
    /// Searches and lists.
    List,
    /// History, other reads, read markers, logins and new connections.
    Read,
    /// Sends, what a send needs, and other changes.
    Write,
    /// Never refused: it takes a right away, steers the cluster, or completes what was accepted.
    Always,
}

/// The marks that have a default, named as in a row.
struct RowMarks {
    access: Access,
    bots: &'static [BotAccess],
    pace: Pace,
    size: AnswerSize,
    place: OperationPlace,
    history: ChangedHistory,
    priority: Option<Priority>,
    in_room: bool,
    filtered: bool,
    only_reads: bool,
    repeatable: bool,
    repeatable_with: Option<&'static str>,
    without_factor: bool,
}

const USUAL: RowMarks = RowMarks {
    access: Access::Session,
    bots: &[BotAccess::Never],
    pace: Pace::Commands,
    size: AnswerSize::Small,
    place: OperationPlace::Data,
    history: ChangedHistory::OfItsRoom,
    priority: None,
    in_room: false,
    filtered: false,
    only_reads: false,
    repeatable: false,
    repeatable_with: None,
    without_factor: false,
};

macro_rules! defaults {
    ([GET $($rest:tt)*]) => {
        RowMarks { only_reads: true, ..USUAL }
    };
    ($route:tt) => {
        USUAL
    };
}

macro_rules! value {
    (access $value:ident) => { Access::$value };
    (bots $($value:ident)+) => { &[$(BotAccess::$value),+] };
    (pace $value:ident) => { Pace::$value };
    (size $value:ident $($items:literal)?) => { AnswerSize::$value$(($items))? };
    (place $value:ident) => { OperationPlace::$value };
    (history $value:ident) => { ChangedHistory::$value };
    (priority $value:ident) => { Some(Priority::$value) };
    (repeatable_with $field:ident) => { Some(stringify!($field)) };
    ($flag:ident) => { true };
}

macro_rules! define {
    ($( $chapter:literal { $(
        $(#[doc = $doc:literal])*
        $op:ident $name:literal $route:tt $types:tt $handler:path {
            closed: $closed:ident $(($permission:ident))?, way_in: $way_in:ident
            $(, $mark:ident $(: $value:ident $(($items:literal))? $(+ $also:ident)*)?)*
        };
    )* } )*) => {
        impl Operation {
            /// What it needs on a closed server.
            pub const fn closed_rule(self) -> ClosedRule {
                match self { $($( Self::$op => ClosedRule::$closed$((Permission::$permission))?, )*)* }
            }

            /// Whether it gives or takes a way into an account.
            pub const fn way_in(self) -> WayIn {
                match self { $($( Self::$op => WayIn::$way_in, )*)* }
            }

            const fn marks(self) -> &'static RowMarks {
                match self { $($(
                    Self::$op => const {
                        &RowMarks { $($mark: value!($mark $($value $($items)? $($also)*)?),)* ..defaults!($route) }
                    },
                )*)* }
            }

            #[cfg(test)]
            const fn route(self) -> &'static str {
                match self { $($( Self::$op => stringify!($route), )*)* }
            }
        }
    };
}

for_each_operation!(define);

impl Operation {
    /// Who may use it.
    pub const fn access(self) -> Access {
        self.marks().access
    }

    /// What a bot's token or a server key needs for it: all of these.
    pub const fn bots(self) -> &'static [BotAccess] {
        self.marks().bots
    }

    /// As whom a server key can run it.
    pub fn key_rule(self) -> KeyRule {
        KeyRule::of(self.bots(), if self.marks().in_room { "{room}" } else { "" })
    }

    /// Which rate limit counts it.
    pub const fn pace(self) -> Pace {
        self.marks().pace
    }

    /// How large its answer may be.
    pub const fn answer_size(self) -> AnswerSize {
        self.marks().size
    }

    /// Where it runs if the entry lacks its data. No password is passed on to another node.
    pub const fn place(self) -> OperationPlace {
        match (self.access(), self.pace()) {
            (Access::Public, _) | (_, Pace::Passwords) => OperationPlace::Entry,
            _ => self.marks().place,
        }
    }

    /// Which history it may change.
    pub const fn changed_history(self) -> ChangedHistory {
        if self.only_reads() { ChangedHistory::Unchanged } else { self.marks().history }
    }

    /// When an overloaded node refuses it.
    pub const fn priority(self) -> Priority {
        match (self.marks().priority, self.only_reads(), self.answer_size()) {
            (Some(priority), ..) => priority,
            (None, true, AnswerSize::Pages(_)) => Priority::List,
            (None, true, _) => Priority::Read,
            (None, false, _) => Priority::Write,
        }
    }

    /// Whether the content filter checks its request.
    pub const fn is_filtered(self) -> bool {
        self.marks().filtered
    }

    /// Whether it changes nothing that is stored, and tells nobody else anything.
    pub const fn only_reads(self) -> bool {
        self.marks().only_reads
    }

    /// Whether it is safe to retry.
    pub const fn repeatable(self) -> Repeatable {
        match self.marks().repeatable_with {
            Some(field) => Repeatable::With(field),
            None if self.marks().repeatable || self.only_reads() => Repeatable::Yes,
            None => Repeatable::No,
        }
    }

    /// Whether an account may run it while it lacks the second factor that the server demands.
    pub const fn works_without_factor(self) -> bool {
        self.marks().without_factor
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_marks_of_a_row_fit_its_route_and_its_fields() {
        for operation in Operation::ALL {
            let (in_room, schema) =
                (operation.marks().in_room, serde_json::json!(operation.request_schema()));
            let needs_room = schema["required"].as_array().is_some_and(|all| all.contains(&"room".into()));
            let names_room =
                operation.route().contains("{room}") || (operation.route() == "[]" && needs_room);
            assert_eq!((in_room, in_room), (names_room, needs_room), "{operation:?}");
            if let Repeatable::With(field) = operation.repeatable() {
                assert!(schema["properties"][field].is_object(), "{operation:?}");
            }
        }
    }

    /// They have no caller, or go to their room at once.
    #[test]
    fn operations_that_wait_for_no_check_ask_for_none() {
        for operation in Operation::ALL {
            if operation.access() != Access::Session || operation.place() == OperationPlace::RoomOwner {
                assert_eq!(operation.closed_rule(), ClosedRule::Nothing, "{operation:?}");
                assert_ne!(operation.way_in(), WayIn::Fresh, "{operation:?}");
            }
        }
    }
}

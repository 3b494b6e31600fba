//! The table of operations. Requests, answers, WebSocket frames, HTTP routes, rate limits, the OpenAPI
//! document and the dispatch are made from it, so they cannot disagree.

mod marks;
mod types;
mod written;

pub use marks::{
    Access, AnswerSize, BotAccess, ChangedHistory, ClosedRule, KeyRule, OperationPlace, Pace, Priority,
    Repeatable, WayIn,
};
pub use types::{Operation, Request, Response, Schemas};
pub use written::{ResponseSummary, WrittenRequest, WrittenResponse};

/// Hands the table to the macro `$make`. It has a chapter for each page in `docs/api`. A row is
///
/// ```text
/// Variant "name on the wire" [METHOD "path" status] (Request => Response)
///     handler { closed: …, way_in: …, further marks };
/// ```
///
/// The handler is a method of `Service`, or a function in `node/src/operations` if it needs parts of the node. A row
/// without its first two marks does not compile. The others come in any order.
///
/// | mark | default | means |
/// |---|---|---|
/// | `closed:` | none | what it needs on a closed server: see [`ClosedRule`] |
/// | `way_in:` | none | whether it gives or takes a way into an account: see [`WayIn`] |
/// | `access:` | `Session` | who may use it: see [`Access`] |
/// | `bots:` | `Never` | what a bot's token or a server key needs: see [`BotAccess`]. `Send + Read`: both. [`KeyRule`] follows from it |
/// | `pace:` | `Commands` | which rate limit by user counts it: see [`Pace`] |
/// | `size:` | `Small` | see [`AnswerSize`]; `Pages(50)`: 50 items if the client names no number |
/// | `place:` | `Data`; `Entry` with `Public` or `Passwords` | where it runs: see [`OperationPlace`] |
/// | `history:` | `OfItsRoom` | which pages in a gateway's cache it outdates: see [`ChangedHistory`] |
/// | `priority:` | `Write`; with `only_reads` `Read`, or `List` if it has pages | when an overloaded node refuses it: see [`Priority`] |
/// | `in_room` | | its path has `{room}`, which a macro cannot see inside a string |
/// | `filtered` | | other people see words of the request, so the content filter checks them |
/// | `only_reads` | with `GET` | it changes nothing that is stored, and tells nobody else anything |
/// | `repeatable` | with `only_reads` | a repeat changes nothing, so the SDKs retry it. `repeatable_with: key`: only with that field |
/// | `without_factor` | | it works while the account lacks the second factor that the server demands |
///
/// A row's comment is its entry in the API reference and in OpenAPI. It has a summary, then any further paragraphs, then
/// two optional parts. `Who:` says which users may call it, unless all may. `Errors:` lists its errors, separated by
/// semicolons, each with an optional condition. Errors that every operation has need not be listed.
#[macro_export]
macro_rules! for_each_operation {
    ($make:ident) => {
        $make! {
            "Connecting" {
                /// Opens a session on this connection.
                Connect "connect" [] (Connect => Connected)
                    accounts::connect
                    { closed: Nothing, way_in: Proves, access: Public, bots: Read + AnyKey + OwnToken + Guests, priority: Read };
                /// Replaces the token of this connection before it expires.
                RenewToken "renew_token" [] (RenewToken => TokenRenewed)
                    accounts::renew_token { closed: Nothing, way_in: Proves, place: Entry, only_reads, priority: Always };
                /// Begins to push the events of an open room to this connection, and returns its newest page.
                Watch "watch" [] (Watch => Watching)
                    Service::watch
                    { closed: FindsRoom, way_in: No, bots: Read + OwnToken + Guests, size: Large, place: Entry, in_room, only_reads };
                /// Ends a watch of this connection.
                Unwatch "unwatch" [] (InRoom => Empty)
                    connection::only_here
                    { closed: Nothing, way_in: No, bots: Read + OwnToken + Guests, place: Entry, in_room, only_reads, priority: Always };
                /// Says of which joined rooms this connection gets the events. Of the others it gets only a `head`.
                Follow "follow" [] (FollowRooms => Empty)
                    connection::only_here
                    { closed: Nothing, way_in: No, bots: Read + OwnToken, place: Entry, only_reads, priority: Always };
            }
            "Accounts" {
                /// Creates an account and logs in.
                ///
                /// If the sign-up policy is `invited`, which is the default, `invitation` must be the code of a sign-up
                /// invitation, or of a room link that has `sign_up`. On a new server, a request from its own machine
                /// needs none. With the code of a room link, the new user also joins that room. If a node stopped
                /// between these two steps, `join_link` joins the room without counting another use of the link.
                ///
                /// Errors: `already_exists`, also for a name that is reserved for an admin; `sign_up_closed` if the policy is `closed`, or if it is `invited` and the
                /// request has no code that allows signing up; `link_expired`; `conflict` if the link's room is full;
                /// `archived` if the link's room is archived; `banned`; `bad_request` if the new password is weak and
                /// `auth.strong_passwords` is on.
                SignUp "sign_up" [POST "/v1/users" 201] (SignUp => LoggedIn)
                    accounts::sign_up { closed: Nothing, way_in: Proves, access: Public, filtered, priority: Read };
                /// Returns who may sign up here, and checks an invitation.
                ///
                /// Errors: `link_expired` if the invitation is no longer valid; `sign_up_closed` if the code does not
                /// allow signing up.
                SignUpPolicy "sign_up_policy" [GET "/v1/sign-up" 200] (GetSignUpPolicy => SignUpPolicyInfo)
                    accounts::sign_up_policy { closed: Nothing, way_in: No, access: Public };
                /// Logs in, which creates a session with its own token.
                ///
                /// A user has up to 16 sessions. One more login ends the session that was unused longest; a connected one
                /// is in use. Its token is then refused with the `reason` `too_many_sessions`. The user's other devices
                /// get an inbox entry and a notification with the reason `login`.
                ///
                /// Errors: `unauthenticated` if the user name or the password is wrong; `suspended` if the password is
                /// right but the account is suspended (the message gives the reason); `conflict` if the password was
                /// changed during the login; `code_required` if the password is right, the account has a second factor
                /// and `code` is absent; `wrong_code`; `rate_limited` after too many wrong codes.
                Login "login" [POST "/v1/login" 200] (Login => LoggedIn)
                    accounts::login { closed: Nothing, way_in: Proves, access: Public, priority: Read };
                /// Returns the nodes that the caller can connect to, and the limits for clients.
                Nodes "nodes" [GET "/v1/connect" 200] (Empty => Nodes)
                    accounts::nodes { closed: Nothing, way_in: No, bots: Any + AnyKey, place: Entry };
                /// Creates a ticket that opens an event stream (`GET /v1/stream`) without a token.
                StreamTicket "stream_ticket" [POST "/v1/stream-tickets" 201] (Empty => StreamTicket)
                    Service::stream_ticket { closed: Nothing, way_in: WithSession, bots: Read + OwnToken, only_reads };
                /// Ends the caller's session.
                Logout "logout" [POST "/v1/logout" 200] (Empty => Empty)
                    Service::logout { closed: Nothing, way_in: WithSession, bots: Any, without_factor, priority: Always };
                /// Returns the caller's profile.
                Me "me" [GET "/v1/me" 200] (Empty => Profile)
                    Service::me { closed: Nothing, way_in: No, bots: Any, without_factor };
                /// Changes the caller's display name.
                SetProfile "set_profile" [PATCH "/v1/me" 200] (SetProfile => Profile)
                    Service::set_profile { closed: May(Rename), way_in: No, bots: Send + OwnToken, filtered };
                /// Removes the caller's profile picture. `PUT` on the same path uploads one.
                RemovePicture "remove_picture" [DELETE "/v1/me/picture" 200] (Empty => Profile)
                    Service::remove_picture { closed: May(SetPicture), way_in: No, bots: Send };
                /// Proves again that the caller owns the account, for the operations that need a fresh proof.
                ///
                /// The proof holds for this session, for `auth.reauthenticate_after_ms` (10 minutes). An account without a
                /// password logs in again at its provider instead.
                ///
                /// Errors: `unauthenticated` if the password is wrong; `conflict` if the password was changed at the same
                /// time; `bad_request` if the account has no password; `code_required` if the account has a second factor and
                /// `code` is absent; `wrong_code`; `rate_limited` after too many wrong passwords or codes.
                Reauthenticate "reauthenticate" [POST "/v1/me/reauthenticate" 200] (Reauthenticate => Empty)
                    Service::reauthenticate { closed: Nothing, way_in: Proves, pace: Passwords, without_factor, priority: Always };
                /// Says whether a password is too weak to be chosen.
                ///
                /// It looks at no account. With `auth.strong_passwords`, the operations that set a password refuse a weak one.
                CheckPassword "check_password" [POST "/v1/passwords/check" 200] (CheckPassword => CheckedPassword)
                    Service::check_password { closed: Nothing, way_in: No, access: Public, only_reads, without_factor };
                /// Changes the caller's password and ends all other sessions.
                ///
                /// What these sessions have set up ends too: outgoing webhooks, bot tokens and push subscriptions.
                /// A mail address that another session has set is removed.
                ///
                /// Errors: `unauthenticated` if the old password is wrong; `conflict` if the password was changed at the
                /// same time; `rate_limited` after too many wrong passwords; `bad_request` if the new password is weak and
                /// `auth.strong_passwords` is on.
                ChangePassword "change_password" [POST "/v1/me/password" 200] (ChangePassword => Empty)
                    Service::change_password { closed: Nothing, way_in: Proves, pace: Passwords, without_factor };
                /// Creates a link with which a user chooses a new password, without the old one.
                ///
                /// It works once, and replaces the user's previous link. One's own link is valid for an hour, and only while
                /// this device is logged in. An admin's link is valid for a day, and only while that admin has the role and the
                /// same password. The audit log records it, and using it removes the user's mail address.
                ///
                /// Who: People who have a password, for themselves. Staff admins, for those to whom `renew_password` applies.
                /// Errors: `forbidden`; `not_found`; `conflict` if the user is another admin; `bad_request` if the user logs in
                /// by single sign-on or is a user of the product, and has no password.
                CreateResetLink "create_reset_link" [POST "/v1/reset-links" 201] (CreateResetLink => NewResetLink)
                    Service::create_reset_link { closed: Nothing, way_in: Fresh, pace: Passwords };
                /// Checks a reset link without using it.
                ///
                /// Errors: `link_expired` if the link was used or replaced, has expired, is older than a change of the password
                /// or a restore, or if its creator has lost the right to create it.
                CheckResetLink "check_reset_link" [POST "/v1/reset-links/check" 200] (ByAccountLink => CheckedResetLink)
                    Service::check_reset_link { closed: Nothing, way_in: No, access: Public };
                /// Sets a new password with a reset link, ends all sessions, and logs in.
                ///
                /// What the sessions have set up ends too, as with `change_password`.
                ///
                /// Errors: `link_expired` if `check_reset_link` would refuse the link; `suspended`; `code_required` if the
                /// account has a second factor and `code` is absent; `wrong_code`; `rate_limited` after too many wrong
                /// codes; `bad_request` if the new password is weak and `auth.strong_passwords` is on.
                ResetPassword "reset_password" [POST "/v1/reset-links/use" 200] (ResetPassword => LoggedIn)
                    accounts::reset_password { closed: Nothing, way_in: Proves, access: Public };
                /// Sends a reset link to a mail address, if an account has confirmed it.
                ///
                /// The address is looked up after the response, so neither the response nor its time tells whether it is
                /// known. The link is valid for an hour. No mail is sent while the user has a valid link from a device, an admin
                /// or the operator, or one that was mailed in the last 15 minutes.
                ///
                /// Errors: `switched_off` if this server sends no mail.
                RequestReset "request_reset" [POST "/v1/reset-links/request" 200] (RequestReset => Empty)
                    mail::request_reset { closed: Nothing, way_in: Proves, access: Public };
                /// Returns the caller's mail address. Nobody else can see it.
                Mail "mail" [GET "/v1/me/mail" 200] (Empty => MyMail)
                    Service::mail { closed: Nothing, way_in: No };
                /// Replaces the caller's mail address, and sends a link to it that confirms it.
                ///
                /// The link is valid for a day. The chat page opens it at `/#confirm-mail/` followed by its code. The mail is
                /// sent after the response, which does not tell whether that succeeds. A confirmed address stays until the
                /// new one is confirmed.
                ///
                /// Errors: `unauthenticated` if the password is wrong; `conflict` if the password was changed at the same
                /// time; `bad_request` if the account has no password; `switched_off` if this server sends no mail;
                /// `rate_limited` after too many wrong passwords.
                SetMail "set_mail" [PUT "/v1/me/mail" 200] (SetMail => MyMail)
                    mail::set_mail { closed: Nothing, way_in: Proves, pace: Passwords };
                /// Confirms a mail address with the link that was sent to it.
                ///
                /// Errors: `link_expired` if the link was used or replaced, has expired, or is older than a change of the
                /// password or a restore.
                ConfirmMail "confirm_mail" [POST "/v1/mail/confirm" 200] (ByAccountLink => Empty)
                    Service::confirm_mail { closed: Nothing, way_in: Proves, access: Public };
                /// Removes the caller's mail address. Links that were sent to it stop working.
                RemoveMail "remove_mail" [DELETE "/v1/me/mail" 200] (Empty => Empty)
                    Service::remove_mail { closed: Nothing, way_in: Fresh };
                /// Deletes the caller's account permanently.
                ///
                /// All sessions end at once, nobody can log in, and searches no longer find the account. Within seconds
                /// it leaves its rooms and all contact lists. Its saved messages and its chat with itself are deleted.
                /// The user name is never given to anybody else.
                ///
                /// A room that the user owned passes to the member with the highest role. A muted or suspended member
                /// becomes the owner only if the room has no other person. In a direct room, the other user can still
                /// read but not write.
                ///
                /// Without `messages`, messages, reactions and files stay in their rooms. They keep the user
                /// name in `user`. The profile of that user has `deleted: true` and the display name "Deleted user".
                ///
                /// Errors: `unauthenticated` if the password is wrong; `conflict` if the caller is the only admin, or the
                /// password was changed at the same time; `feature_off` if the server keeps the messages; `rate_limited`
                /// after too many wrong passwords.
                DeleteAccount "delete_account" [POST "/v1/me/delete" 200] (DeleteAccount => Empty)
                    Service::delete_account { closed: May(DeleteAccount), way_in: Fresh, pace: Passwords };
                /// Lists the caller's sessions, one for each login.
                Sessions "sessions" [GET "/v1/me/sessions" 200] (Empty => Sessions)
                    Service::sessions { closed: Nothing, way_in: No };
                /// Lets the caller's session expire after a time, as on a shared computer.
                ///
                /// Each call replaces the end that the last one has set, so call it again while the user is there. The
                /// server's own limits still apply.
                ///
                /// Errors: `bad_request` for a token of another issuer.
                LimitSession "limit_session" [POST "/v1/me/session-limit" 200] (LimitSession => Empty)
                    Service::limit_session { closed: Nothing, way_in: WithSession, place: Entry, without_factor, priority: Always };
                /// Ends one of the caller's sessions.
                ///
                /// With `wipe`, its token is then refused with the `reason` `wiped`, and the chat page and the TypeScript
                /// SDK delete their data. A device that never connects again, or runs another client, keeps them.
                ///
                /// Errors: `not_found`; `reauthentication_required` for a wipe without a fresh proof.
                Revoke "revoke" [DELETE "/v1/me/sessions/{session}" 200] (Revoke => Empty)
                    Service::revoke { closed: Nothing, way_in: WithSession, priority: Always };
                /// Returns whether the caller has a second factor, and whether the server demands one.
                ///
                /// If it is `required` and not `enabled`, the account can run only this operation, `me`, `logout`,
                /// `limit_session`, `begin_second_factor` and `confirm_second_factor`, over HTTP. Everything else fails with
                /// `second_factor_required`.
                SecondFactor "second_factor" [GET "/v1/me/second-factor" 200] (Empty => SecondFactor)
                    Service::second_factor { closed: Nothing, way_in: No, without_factor };
                /// Creates a key for an authenticator app (RFC 6238: SHA-1, six digits, 30 s).
                ///
                /// Logins need no code until the same session has run `confirm_second_factor`. Another request replaces
                /// the key.
                ///
                /// Errors: `unauthenticated` if the password is wrong; `bad_request` if the account has no password;
                /// `conflict` if it has a second factor already; `rate_limited` after too many wrong passwords.
                BeginSecondFactor "begin_second_factor" [POST "/v1/me/second-factor" 200] (BeginSecondFactor => AuthenticatorSetup)
                    Service::begin_second_factor { closed: Nothing, way_in: Proves, pace: Passwords, without_factor };
                /// Turns the second factor on, ends all other sessions, and returns ten recovery codes.
                ///
                /// Errors: `wrong_code`; `conflict` if this session has not run `begin_second_factor`, or if the account
                /// has a second factor already.
                ConfirmSecondFactor "confirm_second_factor" [POST "/v1/me/second-factor/confirm" 200] (ConfirmSecondFactor => RecoveryCodes)
                    Service::confirm_second_factor { closed: Nothing, way_in: Proves, place: Entry, without_factor };
                /// Replaces all recovery codes of the caller with ten new ones.
                ///
                /// Errors: `unauthenticated` if the password is wrong; `wrong_code`; `rate_limited` after too many wrong
                /// codes; `code_required` if `code` is empty; `conflict` if the account has no second factor.
                RenewRecoveryCodes "renew_recovery_codes" [POST "/v1/me/second-factor/recovery-codes" 200] (PasswordAndCode => RecoveryCodes)
                    Service::renew_recovery_codes { closed: Nothing, way_in: Proves, pace: Passwords };
                /// Turns the caller's second factor off.
                ///
                /// If the server demands one, the caller must set up a new one next. That is how to change to another app.
                ///
                /// Errors: `unauthenticated` if the password is wrong; `wrong_code`; `rate_limited` after too many wrong
                /// codes; `code_required` if `code` is empty; `conflict` if the account has no second factor.
                EndSecondFactor "end_second_factor" [POST "/v1/me/second-factor/end" 200] (PasswordAndCode => Empty)
                    Service::end_second_factor { closed: Nothing, way_in: Proves, pace: Passwords };
                /// Returns a user's profile. That of `_server` has the name of the system user, `product.name`.
                ///
                /// A server key with the scope `accounts` also gets the user's `subject`.
                ///
                /// Errors: `not_found`.
                Profile "profile" [GET "/v1/users/{user}" 200] (GetProfile => Profile)
                    Service::profile { closed: SeesUser, way_in: No, bots: Read + KeyAccounts };
            }
            "Rooms" {
                /// Creates a room, or returns the existing direct room of two users.
                ///
                /// The caller owns a new group or open room, and the users in `members` are invited to it. A direct
                /// room `with` the caller's own id is a chat with oneself: it has one member, nobody else can join it,
                /// and its messages never count as unread or cause notifications.
                ///
                /// With `secret`, a direct room or a group is encrypted end to end, and stays so. Two users can have both
                /// a plain and a secret direct room.
                ///
                /// Errors: `not_found` if one of the users does not exist; `forbidden` if one of the users has blocked
                /// the caller; `too_large` if a user has too many rooms or pending invitations; `secret_room` if it is
                /// secret and a bot or a server key takes part; `switched_off` if it is secret and `safety.secret_rooms`
                /// is off.
                CreateRoom "create_room" [POST "/v1/rooms" 201] (CreateRoom => Room)
                    Service::create_room { closed: CreatesRoom, way_in: No, bots: Rooms, pace: Requests, filtered };
                /// Lists the caller's rooms: pinned rooms first, then the others by their newest message.
                ///
                /// The room that was pinned last comes first. Later pages keep the order that the rooms had when the
                /// first page was requested, so no room is repeated or missed. To see rooms that were added since,
                /// request the first page again.
                Rooms "rooms" [GET "/v1/rooms" 200] (RoomsPage => Rooms)
                    Service::rooms { closed: Nothing, way_in: No, bots: Read, size: Pages(50) };
                /// Lists the open rooms, which anybody may join.
                ///
                /// Archived rooms, and rooms from which the caller is banned, are left out. In an `order` other than `title`, a
                /// room that changes between two pages may be on both or on neither. A `search` or such an order takes time for
                /// each open room, and is `partial` above 100,000 in a shard. A search sees the first 128 bytes of a title.
                OpenRooms "open_rooms" [GET "/v1/open-rooms" 200] (OpenRoomsPage => Rooms)
                    Service::open_rooms { closed: May(FindRooms), way_in: No, bots: Read, size: Pages(50) };
                /// Returns a room.
                ///
                /// Who: Members and invited users. For an open room, any user who is not banned from it.
                /// Errors: `not_found`.
                Room "room" [GET "/v1/rooms/{room}" 200] (InRoom => Room)
                    Service::room { closed: FindsRoom, way_in: No, bots: Read, size: Large, in_room };
                /// Changes a room's title, topic, picture or settings.
                ///
                /// Send only the fields that change. Lowering `places_max` removes no members.
                ///
                /// Who: Members with the right `describe` change the title, topic and picture. Moderators change
                /// `slow_mode_s` and `frozen`. Admins change the other fields, but cannot change a right from or to a role above their own.
                /// Errors: `not_found`; `muted`; `forbidden`; `archived`; `conflict` if it is a direct room; `too_large` if
                /// `places_max` is above `limits.room_places_max`; `secret_room` if the room is secret and `places_max`
                /// is above 100.
                SetRoom "set_room" [PATCH "/v1/rooms/{room}" 200] (SetRoom => Room)
                    Service::set_room { closed: Nothing, way_in: No, bots: Rooms, in_room, filtered };
                /// Joins an open room, or accepts an invitation.
                ///
                /// The first person to join an empty room becomes its owner.
                ///
                /// Errors: `not_found`; `banned`; `archived`; `conflict` if the room is full; `link_expired` if the
                /// inviter may no longer invite to this group (the invitation then ends, and another member can invite
                /// again); `too_large` if the caller has too many rooms; `muted` if the caller is a bot whose owner is
                /// muted in the room.
                Join "join" [POST "/v1/rooms/{room}/join" 200] (InRoom => Room)
                    Service::join { closed: FindsRoom, way_in: No, bots: Rooms + AsUser, in_room };
                /// Leaves a room, or declines an invitation.
                ///
                /// A direct room stays with the other user. That user's next message, or `create_room` by either of the
                /// two, brings it back with the history.
                ///
                /// Who: Members and invited users.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is the chat with oneself, or if the caller owns a room
                /// that has other members and must transfer ownership first.
                Leave "leave" [POST "/v1/rooms/{room}/leave" 200] (InRoom => Empty)
                    Service::leave { closed: LeavesRoom, way_in: No, bots: Rooms + AsUser, in_room };
                /// Invites a user to a room.
                ///
                /// Who: Members with the right `invite`.
                /// Errors: `not_found`; `forbidden` if the caller lacks the right or is blocked by the user; `banned`
                /// if the user is banned from the room; `archived`; `conflict` if the room is full or is a direct room;
                /// `too_large` if the user has too many pending invitations; `muted` if the caller is muted in the room,
                /// or the user is a bot whose owner is; `secret_room` if the room is secret and the user is a bot.
                Invite "invite" [POST "/v1/rooms/{room}/invite" 200] (UserInRoom => Empty)
                    Service::invite { closed: SeesUser, way_in: No, bots: Rooms + AsUser, pace: Requests, in_room };
                /// Removes a member from a room, together with that member's bots.
                ///
                /// Who: Moderators and above, for members with a lower role.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is a direct room.
                Kick "kick" [POST "/v1/rooms/{room}/kick" 200] (UserInRoom => Empty)
                    Service::kick { closed: Nothing, way_in: No, bots: Rooms, in_room, priority: Always };
                /// Changes a member's role.
                ///
                /// The role `owner` transfers ownership, and the former owner becomes an admin.
                ///
                /// Who: Admins and the owner, for members and roles below their own. Only the owner can transfer
                /// ownership.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is a direct room.
                SetRole "set_role" [POST "/v1/rooms/{room}/role" 200] (SetRole => Empty)
                    Service::set_role { closed: Nothing, way_in: No, bots: Rooms, in_room };
                /// Lists the members of a room, ordered by user id.
                ///
                /// With `search`, users whose id matches come first, then users whose display name matches, ordered by
                /// name. Nobody is listed twice, but a user who is renamed between two pages may be on both or on
                /// neither. Nicknames are not searched. On a closed server, a user without `find_people` sees the members of an
                /// open room only by their names there, and searches only their ids.
                ///
                /// Who: Members and invited users.
                /// Errors: `not_found`; `forbidden`; `bad_request` if `next` comes from a page with another `search`.
                Members "members" [GET "/v1/rooms/{room}/members" 200] (MembersPage => Members)
                    Service::members { closed: Nothing, way_in: No, bots: Read, size: Pages(100), in_room };
            }
            "Moderation" {
                /// Bans a user from a room, whether or not the user is a member.
                ///
                /// A banned user is removed from the room. Joining, being invited and using a link fail with `banned`,
                /// and reading the room fails with `not_found`.
                ///
                /// Who: Moderators and above, for users with a lower role. `delete_messages_ms` needs the right `delete_others`.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is a direct room; `too_large` if the room has
                /// 10,000 bans.
                Ban "ban" [POST "/v1/rooms/{room}/bans" 200] (Ban => BanOutcome)
                    Service::ban { closed: MeetsUser, way_in: No, bots: Rooms, in_room, filtered, priority: Always };
                /// Lifts a user's ban from a room.
                ///
                /// Who: Moderators and above.
                /// Errors: `not_found`; `forbidden`.
                Unban "unban" [DELETE "/v1/rooms/{room}/bans/{user}" 200] (UserInRoom => Empty)
                    Service::unban { closed: Nothing, way_in: No, bots: Rooms, in_room };
                /// Lists the users who are banned from a room.
                ///
                /// Who: Moderators and above.
                /// Errors: `not_found`; `forbidden`.
                Bans "bans" [GET "/v1/rooms/{room}/bans" 200] (BansPage => Bans)
                    Service::bans { closed: Nothing, way_in: No, bots: Rooms, size: Pages(100), in_room };
                /// Mutes a member, who can then read, delete and moderate, but not send, pin, invite or change the room.
                ///
                /// The mute continues if the member leaves or is invited again. It ends if the member becomes the
                /// owner.
                ///
                /// Who: Moderators and above, for members with a lower role.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is a direct room.
                Mute "mute" [POST "/v1/rooms/{room}/mutes" 200] (Mute => Empty)
                    Service::mute { closed: Nothing, way_in: No, bots: Rooms, in_room, priority: Always };
                /// Unmutes a member.
                ///
                /// Who: Moderators and above, for members with a lower role.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is a direct room.
                Unmute "unmute" [DELETE "/v1/rooms/{room}/mutes/{user}" 200] (UserInRoom => Empty)
                    Service::unmute { closed: Nothing, way_in: No, bots: Rooms, in_room };
                /// Creates an invitation link to a room.
                ///
                /// Who: Members with the right `invite`. With `sign_up`, the caller must also be a staff admin.
                /// Errors: `not_found`; `muted`; `forbidden`; `archived`; `conflict` if it is a direct room; `too_large` if
                /// the room has 50 links; `link_expired` if the link ended before it could be returned;
                /// `reauthentication_required` without a fresh proof, if the link would also allow signing up.
                CreateLink "create_link" [POST "/v1/rooms/{room}/links" 201] (CreateLink => LinkInfo)
                    Service::create_link { closed: Nothing, way_in: No, bots: Rooms + AsUser, in_room };
                /// Lists the valid invitation links of a room.
                ///
                /// Who: Members with the right `invite` see their own links. Admins see all links.
                /// Errors: `not_found`; `forbidden`; `reauthentication_required` without a fresh proof, if the response
                /// would have a code that allows signing up.
                Links "links" [GET "/v1/rooms/{room}/links" 200] (InRoom => Links)
                    Service::links { closed: Nothing, way_in: No, bots: Rooms, size: Large, in_room };
                /// Revokes an invitation link.
                ///
                /// Who: The member who created the link, and admins.
                /// Errors: `not_found`; `forbidden`.
                RevokeLink "revoke_link" [DELETE "/v1/rooms/{room}/links/{link}" 200] (RevokeLink => Empty)
                    Service::revoke_link { closed: Nothing, way_in: No, bots: Rooms, in_room, priority: Always };
                /// Returns the room that an invitation link leads to, without joining it.
                ///
                /// Errors: `link_expired`; `banned`.
                PreviewLink "preview_link" [GET "/v1/links/{code}" 200] (ByCode => Preview)
                    Service::preview_link { closed: Nothing, way_in: No, bots: Rooms };
                /// Returns what an invitation link shows to somebody without an account.
                ///
                /// One client address may make `limits.logins_per_minute` of these requests a minute.
                ///
                /// Errors: `link_expired`.
                LinkCard "link_card" [GET "/v1/links/{code}/card" 200] (ByCode => LinkCard)
                    Service::link_card { closed: Nothing, way_in: No, access: Public };
                /// Joins a room with an invitation link.
                ///
                /// Errors: `link_expired`; `banned`; `archived`; `conflict` if the room is full; `too_large` if the
                /// caller has too many rooms; `muted` if the caller is a bot whose owner is muted in the room;
                /// `secret_room` if the room is secret and the caller is a bot.
                JoinLink "join_link" [POST "/v1/links/{code}/join" 200] (ByCode => Room)
                    Service::join_link { closed: Nothing, way_in: No, bots: Rooms };
                /// Archives a room, which makes it read-only.
                ///
                /// An archived room can still be read, left, unarchived and deleted. It can also be moderated: members,
                /// roles and links can be managed, and messages can be deleted. Everything else, such as joining or
                /// `set_room`, fails with `archived`.
                ///
                /// It no longer counts towards `limits.rooms_per_user_max`, for up to 200 members and unless it is secret.
                /// It is still listed, counted and pushed like any other room. If a member has over 20,000 archived rooms,
                /// the oldest come last in `rooms`, have no pushes and are not counted as unread, and `search` is `partial`.
                /// Changes of presence and profiles go only through a member's 50 most recently archived rooms.
                ///
                /// Who: Admins and the owner.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is a direct room.
                Archive "archive" [POST "/v1/rooms/{room}/archive" 200] (InRoom => Room)
                    Service::archive { closed: Nothing, way_in: No, bots: Rooms, in_room, repeatable };
                /// Unarchives a room.
                ///
                /// Members may receive `room_added` for it, and always do if they had no pushes of it.
                ///
                /// Who: Admins and the owner.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is a direct room; `too_large` if a member has too
                /// many rooms.
                Unarchive "unarchive" [POST "/v1/rooms/{room}/unarchive" 200] (InRoom => Room)
                    Service::unarchive { closed: Nothing, way_in: No, bots: Rooms, in_room, repeatable };
                /// Deletes a room for everybody.
                ///
                /// Requests for the room fail with `not_found` at once. Its last event is `room_deleted`. Then its
                /// members receive the push `room_removed`, in batches if the room is large. Its data is removed from
                /// the disks in the background.
                ///
                /// Who: The owner.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is a direct room.
                DeleteRoom "delete_room" [DELETE "/v1/rooms/{room}" 200] (InRoom => Empty)
                    Service::delete_room { closed: Nothing, way_in: No, bots: Rooms, in_room };
                /// Changes the caller's own settings for a room: its notifications, and whether it is pinned in the
                /// room list.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`.
                SetMyRoom "set_my_room" [PATCH "/v1/rooms/{room}/my" 200] (SetMyRoom => Room)
                    Service::set_my_room { closed: Nothing, way_in: No, bots: Read + AsUser, in_room };
                /// Returns the sections into which the caller has sorted the list of rooms.
                Sections "sections" [GET "/v1/me/sections" 200] (Empty => Sections)
                    Service::sections { closed: Nothing, way_in: No, size: Large };
                /// Replaces the caller's sections. All devices of the caller receive the push `sections`.
                ///
                /// Errors: `conflict` if `version` is not the current one: read `sections`, and make the change again.
                SetSections "set_sections" [PUT "/v1/me/sections" 200] (SetSections => Sections)
                    Service::set_sections { closed: Nothing, way_in: No, size: Large, repeatable };
            }
            "Crowds" {
                /// Sends taps of one kind to an open room, such as hearts.
                ///
                /// They are summed up, pushed to the room's watchers in `crowd`, and never stored. Add up a user's taps for
                /// 300 ms, and drop those that are refused.
                ///
                /// Who: Whoever may `watch` the room and is not muted in it. A guest needs a link with `signals`.
                /// Errors: `not_found`; `forbidden`; `muted`; `archived`; `conflict` if it is no open room; `feature_off` if
                /// the room does not list this kind; `rate_limited` above 4 requests a second of a user in a room, or 100 of
                /// the guests at one address.
                Signal "signal" [POST "/v1/rooms/{room}/signals" 200] (SendSignal => Empty)
                    Service::signal
                    { closed: FindsRoom, way_in: No, bots: Send + AsUser + Guests, pace: Signals, place: Entry, in_room, history: Unchanged, priority: Typing };
                /// Creates a link that lets people watch an open room without an account.
                ///
                /// Its `code` takes the place of a token. `links` lists it, and `revoke_link` ends it. It works while the
                /// room has `preview`, and its creator could make it anew.
                ///
                /// Who: Admins and the owner.
                /// Errors: `not_found`; `forbidden`; `muted`; `archived`; `conflict` if it is no open room; `feature_off`
                /// without `preview`; `too_large` if the room has 50 links; `link_expired` if the link ended before it could
                /// be returned.
                CreateWatchLink "create_watch_link" [POST "/v1/rooms/{room}/watch-links" 201] (CreateWatchLink => LinkInfo)
                    Service::create_watch_link { closed: Nothing, way_in: No, bots: Rooms, in_room };
                /// Sets or removes the caller's nickname in an open room.
                ///
                /// It is shown with all messages of the caller there, and ends with the membership. It does not hide the
                /// user's id. Capitals, spaces and punctuation do not make a nickname a different one.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`; `muted`; `frozen`; `archived`; `conflict` if it is no open room;
                /// `already_exists` if another member has this nickname.
                SetNickname "set_nickname" [PUT "/v1/rooms/{room}/nickname" 200] (SetNickname => Empty)
                    Service::set_nickname
                    { closed: Nothing, way_in: No, bots: Send + AsUser, pace: Requests, in_room, filtered, repeatable };
                /// Removes a member's nickname. Mute the member too, to prevent a new one.
                ///
                /// Who: Moderators and above, for members with a lower role.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is no open room.
                ResetNickname "reset_nickname" [DELETE "/v1/rooms/{room}/nicknames/{user}" 200] (UserInRoom => Empty)
                    Service::reset_nickname { closed: Nothing, way_in: No, bots: Rooms, in_room, repeatable };
            }
            "Messages" {
                /// Sends a message.
                ///
                /// A successful response means that the message is permanently at `seq`, on stable storage on a
                /// majority of the room's nodes.
                ///
                /// If you receive no response, retry with the same `cid`, as often as you like and even if the sender
                /// has been muted since. The message is stored once, and the response to a retry has `dup: true` and
                /// the original `seq`.
                ///
                /// Sends to one room on one connection are logged in order. To keep that order across retries, put the
                /// `cid` of the previous send in `after`. After `out_of_order`, retry all sends from the first one that
                /// had no response.
                ///
                /// Who: Members with the right `send`. Mentioning everybody needs the right `mention_room`.
                /// Errors: `not_found`; `forbidden`; `muted`; `frozen`; `slow_mode`; `archived`; `cid_conflict`; `out_of_order`;
                /// `too_large` if the text or `custom` is too long; `feature_off` if it is a reply in a thread and the
                /// room has threads turned off; `gone` if the root of a new thread was deleted; `secret_room` if the
                /// room is secret.
                Send "send" [POST "/v1/rooms/{room}/messages" 201] (Send => Sent)
                    sending::send
                    { closed: Nothing, way_in: No, access: Ordered, bots: Send, place: RoomOwner, in_room, filtered, repeatable };
                /// Returns a page of a room's events, oldest first.
                ///
                /// Without a position or a time it returns the newest page. Members see the whole history that
                /// the room's retention keeps, and messages appear in their current state.
                ///
                /// Who: Members of the room. For an open room with the feature `preview`, also people who may join it, and guests.
                /// Errors: `not_found`; `forbidden`.
                History "history" [GET "/v1/rooms/{room}/messages" 200] (History => Page)
                    Service::history { closed: Nothing, way_in: No, bots: Read + Guests, size: Pages(50), in_room, priority: Read };
                /// Forwards a text or media message from a room that the caller has joined.
                ///
                /// The server adds the original author, so that cannot be forged. A forwarded message cannot be edited.
                ///
                /// Who: Members with the right `send`.
                /// Errors: `not_found`; `forbidden`; `gone`; `muted`; `frozen`; `slow_mode`; `archived`; `cid_conflict`;
                /// `out_of_order`; `conflict` if the original is a live message that has not ended; `content_refused`;
                /// `secret_room` if the room is secret.
                Forward "forward" [POST "/v1/rooms/{room}/forwards" 201] (Forward => Sent)
                    sending::forward { closed: Nothing, way_in: No, access: Ordered, bots: Send + Read, in_room, repeatable };
                /// Edits one of the caller's messages.
                ///
                /// Pages and resumed connections show only the current text. An opaque message stays opaque.
                /// A change of only `buttons` or `custom` is an edit like any other.
                ///
                /// Who: The sender, with the right `send`. A message with `server` is edited only by a server key, which
                /// edits no others.
                /// Errors: `not_found`; `forbidden`; `gone`; `muted`; `frozen`; `archived`; `cid_conflict`; `too_large` if the
                /// text is too long, or the message was edited 100 times; `conflict` if it is a poll or a live message
                /// that has not ended; `secret_room` if the room is secret.
                Edit "edit" [PATCH "/v1/rooms/{room}/messages/{seq}" 200] (Edit => Sent)
                    Service::edit { closed: May(EditMessages), way_in: No, bots: Send, in_room, filtered, repeatable_with: cid };
                /// Deletes a message for everybody.
                ///
                /// Its earlier versions, its reactions and its pin are deleted too. An empty message with `deleted`
                /// remains, and so do the replies in its thread. A retry of the original send still returns `dup:
                /// true`.
                ///
                /// Nobody is shown the text again, but it stays on the disks of running nodes for a while. It stays in
                /// the raft log for up to 20 times `raft.checkpoint_ms` (20 minutes), and its words stay in the search
                /// index for up to a day. It stays in the database until the file that holds it is compacted, which
                /// takes minutes in a small cluster and about 30 days in a large one. An attached file is deleted one
                /// or two hours later. A backup folder keeps the message for some weeks.
                ///
                /// Who: The sender; with `product.protect_sent` or `product.closed`, not if a server key has sent it
                /// in that user's name. Except in direct rooms, also
                /// members with the right `delete_others`; a bot also needs the scope `rooms` for that.
                /// Errors: `not_found`; `forbidden`.
                Delete "delete" [DELETE "/v1/rooms/{room}/messages/{seq}" 200] (AtMessage => Sent)
                    Service::delete { closed: DeletesMessage, way_in: No, bots: Send, in_room, repeatable };
                /// Lists the earlier versions of an edited message, oldest first.
                ///
                /// The list has no pages. It has up to 100 texts, which is 1.6 MiB with the default `limits.text_bytes_max`.
                ///
                /// Who: Moderators and above.
                /// Errors: `not_found`; `forbidden`.
                Edits "edits" [GET "/v1/rooms/{room}/messages/{seq}/edits" 200] (AtMessage => Edits)
                    Service::edits { closed: Nothing, way_in: No, bots: Read, size: Large, in_room };
                /// Adds or removes the caller's reaction to a message.
                ///
                /// A message has up to 20 different emojis, and each user can add each of them once. The server returns
                /// emojis in their fully qualified form (UTS #51).
                ///
                /// Who: Members of the room. Adding a reaction needs the right `send`.
                /// Errors: `not_found`; `forbidden`; `gone`; `muted`; `frozen`; `archived`; `feature_off`; `too_large` if the
                /// message has 20 other emojis; `secret_room` if the room is secret.
                React "react" [POST "/v1/rooms/{room}/messages/{seq}/reactions" 200] (React => Sent)
                    Service::react { closed: Nothing, way_in: No, bots: Send + AsUser, in_room, filtered, repeatable };
                /// Lists the reactions to a message, with the users who reacted.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`; `gone`.
                Reactions "reactions" [GET "/v1/rooms/{room}/messages/{seq}/reactions" 200] (ReactionsPage => Reactions)
                    Service::reactions { closed: Nothing, way_in: No, bots: Read, size: Pages(100), in_room };
                /// Pins or unpins a message.
                ///
                /// Who: Members with the right `pin`.
                /// Errors: `not_found`; `muted`; `forbidden`; `gone`; `archived`; `too_large` if the room has 50 pins.
                Pin "pin" [POST "/v1/rooms/{room}/messages/{seq}/pin" 200] (Pin => Sent)
                    Service::pin { closed: Nothing, way_in: No, bots: Rooms, in_room, repeatable };
                /// Lists the pinned messages of a room, newest pin first.
                ///
                /// The newest pin is the room's notice, which clients show above the messages. Read it with `limit: 1`.
                /// When that message is unpinned, deleted or expired, the pin before it becomes the notice. To make an
                /// older pin the notice, unpin the message and pin it again.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`.
                Pins "pins" [GET "/v1/rooms/{room}/pins" 200] (PinsPage => Pins)
                    Service::pins { closed: Nothing, way_in: No, bots: Read, size: Pages(50), in_room };
                /// Sets the caller's vote in a poll.
                ///
                /// The request replaces the caller's whole choice, and an empty list withdraws the vote. So it is safe
                /// to retry: `dup: true` means that the vote was already the same.
                ///
                /// A vote counts towards the rate limits of sends, but not towards slow mode. It sends no notification,
                /// does not count as unread, and does not mark the room as read. It stays counted if the voter leaves,
                /// is removed or deletes the account.
                ///
                /// Who: Members of the room, even without the right `send`.
                /// Errors: `not_found`; `forbidden`; `gone`; `muted` or `frozen` unless the caller withdraws a vote; `archived`;
                /// `bad_request` if the message is not a poll, or the poll does not allow this choice; `conflict` if
                /// the poll has ended.
                Vote "vote" [POST "/v1/rooms/{room}/messages/{seq}/votes" 200] (CastVote => Sent)
                    Service::vote { closed: Nothing, way_in: No, in_room, repeatable };
                /// Lists the votes in a poll, with the voters. For a secret poll it returns only the caller's own vote.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`; `gone`; `bad_request` if the message is not a poll.
                PollVotes "poll_votes" [GET "/v1/rooms/{room}/messages/{seq}/votes" 200] (PollVotesPage => PollVotes)
                    Service::poll_votes { closed: Nothing, way_in: No, bots: Read, size: Pages(100), in_room };
                /// Ends a poll.
                ///
                /// Who: The poll's sender, and moderators and above. A bot also needs the scope `rooms` to end somebody
                /// else's poll.
                /// Errors: `not_found`; `muted`; `forbidden`; `gone`; `archived`; `bad_request` if the message is not a poll.
                EndPoll "end_poll" [POST "/v1/rooms/{room}/messages/{seq}/end-poll" 200] (AtMessage => Sent)
                    Service::end_poll { closed: Nothing, way_in: No, bots: Send, in_room, repeatable };
                /// Returns a page of the replies in a thread. Paging works as in `history`.
                ///
                /// Who: Members of the room. For an open room with the feature `preview`, also people who may join it, and guests.
                /// Errors: `not_found`; `forbidden`.
                Thread "thread" [GET "/v1/rooms/{room}/messages/{seq}/thread" 200] (ThreadPage => Page)
                    Service::thread { closed: Nothing, way_in: No, bots: Read + Guests, size: Pages(50), in_room, priority: Read };
                /// Lists the messages that mention the caller in all joined rooms, newest first.
                ///
                /// Each message is listed once, and messages from users whom the caller has blocked are left out. The
                /// list has the newest 1,000 mentions by name. Of the mentions of everybody since the caller joined, it
                /// has the newest 20 from each room.
                Mentions "mentions" [GET "/v1/me/mentions" 200] (MentionsPage => MentionList)
                    Service::mentions { closed: Nothing, way_in: No, bots: Read, size: Pages(50) };
                /// Marks a room or a thread as read up to a message. The read marker only moves forwards.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`; `bad_request` if `thread` is not the root of a thread.
                MarkRead "mark_read" [POST "/v1/rooms/{room}/read" 200] (MarkRead => ReadMark)
                    Service::mark_read
                    { closed: Nothing, way_in: No, bots: Read + AsUser, in_room, repeatable, history: Unchanged, priority: Read };
                /// Marks a message, and the messages after it, as unread for the caller.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`; `gone`.
                MarkUnread "mark_unread" [POST "/v1/rooms/{room}/unread" 200] (AtMessage => ReadMark)
                    Service::mark_unread { closed: Nothing, way_in: No, bots: Read + AsUser, in_room, repeatable };
                /// Follows the thread under a message, so that its replies notify the caller.
                ///
                /// The message need not have replies yet.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`, also until an upgrade from 0.6.0 is finished; `bad_request` if the
                /// message is in a thread itself; `gone` if it is deleted and has no replies; `feature_off` if the room has
                /// threads turned off; `too_large` if 200 other members follow the thread by this operation.
                FollowThread "follow_thread" [POST "/v1/rooms/{room}/messages/{seq}/follow" 200] (AtMessage => ReadMark)
                    Service::follow_thread
                    { closed: Nothing, way_in: No, bots: Read + AsUser, in_room, repeatable, history: Unchanged };
                /// Unfollows the thread under a message, and marks it as read.
                ///
                /// Its replies then notify the caller only by a mention, even if the caller wrote the root. Replying in it, or
                /// being mentioned there by name, follows it again.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`, also until an upgrade from 0.6.0 is finished; `bad_request` if the
                /// message is in a thread itself.
                UnfollowThread "unfollow_thread" [DELETE "/v1/rooms/{room}/messages/{seq}/follow" 200] (AtMessage => ReadMark)
                    Service::unfollow_thread
                    { closed: Nothing, way_in: No, bots: Read + AsUser, in_room, repeatable, history: Unchanged };
                /// Lists the threads that the caller follows, in all rooms.
                ///
                /// Threads with unread replies come first. Both groups are ordered by their newest reply. Deleted replies do
                /// not count, and a thread without others is left out. The cost of the first page grows with the caller's rooms
                /// and threads. Later pages keep its order, and cost as much as the threads in their own rooms.
                Threads "threads" [GET "/v1/me/threads" 200] (FollowedThreadsPage => FollowedThreads)
                    Service::threads { closed: Nothing, way_in: No, bots: Read, size: Pages(50) };
                /// Adds a message to the caller's saved messages.
                ///
                /// The list is private, has up to 500 entries, and is the same on all devices, which receive the push
                /// `saved`. If it is full, the new entry replaces the oldest one whose message can no longer be read,
                /// and the response has that entry as `dropped`.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`; `gone`; `too_large` if the list is full and all its messages can
                /// still be read.
                SaveMessage "save_message" [POST "/v1/me/saved/{room}/{seq}" 200] (AtMessage => MessageSaved)
                    Service::save_message { closed: Nothing, way_in: No, in_room, repeatable };
                /// Removes a message from the caller's saved messages.
                UnsaveMessage "unsave_message" [DELETE "/v1/me/saved/{room}/{seq}" 200] (AtMessage => Empty)
                    Service::unsave_message { closed: Nothing, way_in: No, in_room, repeatable };
                /// Lists the caller's saved messages, most recently saved first.
                SavedMessages "saved_messages" [GET "/v1/me/saved" 200] (SavedMessagesPage => SavedMessages)
                    Service::saved_messages { closed: Nothing, way_in: No, size: Pages(50) };
                /// Returns a preview of a web page that a message links to.
                ///
                /// The node fetches the page, so the site does not learn who reads the message. There is no `preview`
                /// if the link is not an HTML page, if the page has no title, or if it does not load within 5 seconds.
                /// The node caches a preview for an hour, and the lack of one for five minutes. The response to
                /// `connect` has `web_previews: true` if the settings allow previews.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`; `gone`; `overloaded` if the request has waited for 5 seconds,
                /// because a node fetches up to four pages at a time for one user.
                WebPreview "web_preview" [GET "/v1/rooms/{room}/messages/{seq}/web-preview" 200] (GetWebPreview => WebPreview)
                    web_previews::preview { closed: Nothing, way_in: No, bots: Read, pace: WebPreviews, in_room, priority: List };
            }
            "Files and search" {
                /// Returns signed paths at which a browser can load a room's files without a token.
                ///
                /// Use them in `<img>` and `<audio>`, which cannot send a token. They work on every node for one to two
                /// hours, and only as long as the session lasts. A path stays the same for an hour, so that browsers
                /// can cache the file.
                ///
                /// A guest's paths contain the link's code instead, so whoever gets one can watch the room.
                ///
                /// Who: Members of the room, and guests whose link has `files`.
                /// Errors: `not_found`; `forbidden`.
                FileAddresses "file_addresses" [POST "/v1/rooms/{room}/file-addresses" 200] (GetFileAddresses => FileAddresses)
                    Service::file_addresses
                    { closed: Nothing, way_in: WithSession, bots: Read + OwnToken + Guests, size: Large, in_room, only_reads };
                /// Searches the messages of the rooms that the caller has joined, newest first.
                ///
                /// Errors: `not_found` if `room` does not exist or the caller may not see it; `forbidden` if the caller
                /// has not joined `room`.
                Search "search" [GET "/v1/search" 200] (SearchMessages => FoundMessages)
                    Service::search { closed: Nothing, way_in: No, bots: Read, pace: Searches, size: Pages(20) };
            }
            "People" {
                /// Reports that a room's messages have reached one of the caller's devices. The marker only moves
                /// forwards.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`.
                MarkReceived "mark_received" [POST "/v1/rooms/{room}/received" 200] (MarkReceived => ReceivedMark)
                    Service::mark_received
                    { closed: Nothing, way_in: No, bots: Read + AsUser, in_room, repeatable, history: Unchanged, priority: Read };
                /// Returns how far each member of a room has read and received its messages.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`; `feature_off`; `too_large` if the room has more than 200 members.
                Receipts "receipts" [GET "/v1/rooms/{room}/receipts" 200] (InRoom => Receipts)
                    Service::receipts { closed: Nothing, way_in: No, bots: Read, size: Large, in_room };
                /// Returns the caller's unread counts, added up over all joined rooms.
                ///
                /// Rooms whose notifications are turned off count like all others.
                Unread "unread" [GET "/v1/me/unread" 200] (Empty => Unread)
                    Service::unread { closed: Nothing, way_in: No, bots: Read, priority: List };
                /// Lists the caller's pending invitations to rooms, newest first.
                ///
                /// An invitation is pending until the user calls `join` or `decline`.
                Invitations "invitations" [GET "/v1/me/invitations" 200] (Empty => Invitations)
                    Service::invitations { closed: Nothing, way_in: No, bots: Read, size: Large };
                /// Declines an invitation. Unlike `leave`, it never removes a member who has joined.
                ///
                /// Who: Users who are invited to the room.
                /// Errors: `not_found`; `forbidden`.
                Decline "decline" [POST "/v1/rooms/{room}/decline" 200] (InRoom => Empty)
                    Service::decline { closed: Nothing, way_in: No, bots: Rooms + AsUser, in_room };
                /// Lists the caller's contacts and pending contact requests, ordered by user id.
                Contacts "contacts" [GET "/v1/me/contacts" 200] (PeoplePage => Contacts)
                    Service::contacts { closed: Nothing, way_in: No, size: Pages(100) };
                /// Sends a contact request to a user.
                ///
                /// If that user has already sent a request to the caller, this accepts it. If that user's list is full,
                /// the request is declined and may be sent again.
                ///
                /// Errors: `not_found`; `forbidden` if the user has blocked the caller or is a bot; `conflict` if the
                /// caller has blocked the user; `too_large` if the caller's list is full.
                RequestContact "request_contact" [POST "/v1/me/contacts/{user}" 200] (OfUser => Contact)
                    Service::request_contact { closed: May(FindPeople), way_in: No, pace: Requests };
                /// Accepts a contact request.
                ///
                /// Errors: `not_found`; `conflict` if there is no request from this user.
                AcceptContact "accept_contact" [POST "/v1/me/contacts/{user}/accept" 200] (OfUser => Contact)
                    Service::accept_contact { closed: May(FindPeople), way_in: No };
                /// Declines a contact request.
                ///
                /// Errors: `not_found`; `conflict` if there is no request from this user.
                DeclineContact "decline_contact" [POST "/v1/me/contacts/{user}/decline" 200] (OfUser => Contact)
                    Service::decline_contact { closed: KnowsUser, way_in: No };
                /// Removes a contact, or ends a contact request in either direction.
                ///
                /// Errors: `not_found`.
                RemoveContact "remove_contact" [DELETE "/v1/me/contacts/{user}" 200] (OfUser => Contact)
                    Service::remove_contact { closed: KnowsUser, way_in: No };
                /// Lists the users whom the caller has blocked, ordered by user id.
                Blocks "blocks" [GET "/v1/me/blocks" 200] (PeoplePage => Blocks)
                    Service::blocks { closed: Nothing, way_in: No, size: Pages(100) };
                /// Blocks a user.
                ///
                /// The blocked user cannot open or write in the direct room with the caller, invite the caller, send a
                /// contact request or see the caller's presence. Such requests fail with a plain `forbidden`. The
                /// caller cannot write in the direct room either. Pending invitations and contact requests from the
                /// blocked user are declined, and an existing contact is removed.
                ///
                /// The block also applies to the user's bots, which are added to `blocks` and removed from it together
                /// with the user. In other rooms, both users still receive each other's messages. The chat page
                /// collapses those of the blocked user.
                ///
                /// Errors: `not_found`; `too_large` if the caller has 5,000 blocks.
                Block "block" [POST "/v1/me/blocks/{user}" 200] (OfUser => Empty)
                    Service::block { closed: MeetsUser, way_in: No, priority: Always };
                /// Unblocks a user.
                Unblock "unblock" [DELETE "/v1/me/blocks/{user}" 200] (OfUser => Empty)
                    Service::unblock { closed: Nothing, way_in: No };
                /// Finds users by the beginning of their id, or of a word of their display name.
                ///
                /// Case and accents do not count. In Korean, Chinese and Japanese any character may begin a word.
                /// A user may be listed twice: once for the id and once for the name.
                FindUsers "find_users" [GET "/v1/users" 200] (FindUsers => People)
                    Service::find_users { closed: May(FindPeople), way_in: No, bots: Read, pace: Searches, size: Pages(20) };
                /// Lists the people on this server, ordered by display name.
                ///
                /// It leaves out bots, suspended users, users who are not `findable`, and users who have blocked the
                /// caller or whom the caller has blocked. It counts towards the rate limit of searches.
                ///
                /// Errors: `feature_off` if `safety.people_list` is off.
                People "people" [GET "/v1/people" 200] (ListPeople => People)
                    Service::people { closed: May(FindPeople), way_in: No, pace: Searches, size: Pages(50) };
                /// Returns the caller's privacy settings.
                Privacy "privacy" [GET "/v1/me/privacy" 200] (Empty => Privacy)
                    Service::privacy { closed: Nothing, way_in: No };
                /// Changes the caller's privacy settings.
                SetPrivacy "set_privacy" [PATCH "/v1/me/privacy" 200] (SetPrivacy => Privacy)
                    Service::set_privacy { closed: Nothing, way_in: No };
            }
            "Notifications" {
                /// Reports which room the user is looking at on this device.
                ///
                /// Send it at most every ten seconds, and only after real input from the user. It is valid for
                /// `notifications.focus_ms`. If the user seems to be looking at a room, notifications from that room are
                /// delayed by a minute (`notifications.later_ms`), and are dropped if the user has read the message by
                /// then.
                Focus "focus" [POST "/v1/me/focus" 200] (SetFocus => Empty)
                    Service::focus { closed: Nothing, way_in: No, place: Entry, repeatable };
                /// Subscribes this device to notifications.
                ///
                /// Call it each time the app starts. The subscription ends with the session, or when another user
                /// subscribes with the same endpoint or token.
                Subscribe "subscribe" [POST "/v1/me/push" 200] (Subscribe => Empty)
                    Service::subscribe { closed: Nothing, way_in: WithSession };
                /// Unsubscribes this device from notifications.
                Unsubscribe "unsubscribe" [DELETE "/v1/me/push" 200] (Empty => Empty)
                    Service::unsubscribe { closed: Nothing, way_in: No };
                /// Returns the caller's notification settings.
                NotificationSettings "notification_settings" [GET "/v1/me/notifications" 200] (Empty => NotificationSettings)
                    Service::notification_settings { closed: Nothing, way_in: No };
                /// Changes the caller's notification settings.
                SetNotifications "set_notification_settings" [PATCH "/v1/me/notifications" 200] (SetNotifications => NotificationSettings)
                    Service::set_notification_settings { closed: Nothing, way_in: No };
                /// Reports that this device has shown a notification itself, so that its push service does not deliver
                /// it again.
                NotificationShown "notification_shown" [POST "/v1/me/notifications/shown" 200] (NotificationShown => Empty)
                    Service::notification_shown { closed: Nothing, way_in: No, repeatable };
                /// Lists the entries of the caller's inbox, newest first.
                Inbox "inbox" [GET "/v1/me/inbox" 200] (InboxPage => Inbox)
                    Service::inbox { closed: Nothing, way_in: No, size: Pages(50) };
                /// Marks entries of the caller's inbox as read. It moves no read marker of a room.
                ReadInbox "read_inbox" [POST "/v1/me/inbox/read" 200] (ReadInbox => InboxUnread)
                    Service::read_inbox { closed: Nothing, way_in: No, repeatable };
            }
            "Staff" {
                /// Reports a message or a user to the staff.
                ///
                /// Send either `room` and `seq` of a message that the caller can read, or `user`. The message, and up
                /// to five messages on each side of it, are copied into the report at once. A new report appears in the
                /// inboxes of the staff. Reporting the same thing again returns the same report.
                ///
                /// The staff can read the message's file, even if the message or the room is deleted, until 30 days
                /// after the last report about it is closed (`safety.reported_files_ms`). Until then the file counts
                /// towards its sender's quota. The copied messages are deleted as long after their report is closed.
                ///
                /// Of a secret room the staff gets only the `words` that the caller hands over, and no file.
                ///
                /// Errors: `not_found`; `forbidden` if the caller has not joined the room; `bad_request` if there is no
                /// message at `seq`, or if the request has `words` and the room is not secret.
                Report "report" [POST "/v1/reports" 201] (MakeReport => Reported)
                    Service::report { closed: MeetsUser, way_in: No, pace: Reports };
                /// Lists the reports in one state, oldest first.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`.
                Reports "reports" [GET "/v1/reports" 200] (ReportsPage => Reports)
                    Service::reports { closed: Nothing, way_in: No, bots: Never + KeyModerate, size: Pages(20) };
                /// Changes the state of a report.
                ///
                /// A report moves from `open` to `taken`, and then to `resolved` or `dismissed`. The staff member who
                /// took it closes it or returns it to `open`. An admin may also take it over, or reopen it.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`; `not_found`; `conflict` for any other change of state.
                MoveReport "move_report" [PATCH "/v1/reports/{report}" 200] (MoveReport => Report)
                    Service::move_report { closed: Nothing, way_in: No, bots: Never + KeyModerate };
                /// Deletes the message that a report is about, and resolves the reports about it.
                ///
                /// A report that another moderator has taken stays with that moderator.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`; `not_found`.
                DeleteReported "delete_reported" [DELETE "/v1/reports/{report}/message" 200] (OfReport => Empty)
                    Service::delete_reported
                    { closed: Nothing, way_in: No, bots: Never + KeyModerate, history: OfAnyRoom, priority: Always };
                /// Lists the staff of the cluster.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`.
                Staff "staff" [GET "/v1/staff" 200] (Empty => Staff)
                    Service::staff { closed: Nothing, way_in: No };
                /// Gives a user a staff role. The role `none` dismisses the user from the staff.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`; `not_found`; `bad_request` if the user is a bot; `conflict` if the only admin
                /// would give the role up.
                Appoint "appoint" [POST "/v1/staff/{user}" 200] (Appoint => Empty)
                    Service::appoint { closed: Staff, way_in: Fresh };
                /// Suspends a user from the whole cluster.
                ///
                /// All sessions of the user end, and logins fail with `suspended` until the suspension ends. The user's
                /// messages stay. A retry replaces the suspension. A server key cannot replace a suspension by the staff.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`; `not_found`; `conflict` if the user is a staff member, who must be dismissed
                /// first.
                Suspend "suspend" [POST "/v1/suspensions/{user}" 200] (Suspend => Empty)
                    Service::suspend { closed: Staff, way_in: Fresh, bots: Never + KeyAccounts, priority: Always };
                /// Lifts a user's suspension; a server key only one by a key.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`.
                Restore "restore" [DELETE "/v1/suspensions/{user}" 200] (OfUser => Empty)
                    Service::restore { closed: Staff, way_in: Fresh, bots: Never + KeyAccounts, repeatable };
                /// Lists the suspended users, ordered by user id.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`.
                Suspensions "suspensions" [GET "/v1/suspensions" 200] (SuspensionsPage => Suspensions)
                    Service::suspensions { closed: Nothing, way_in: No, size: Pages(100) };
                /// Creates a sign-up invitation.
                ///
                /// An invitation is valid only while its creator is an admin. Each user name counts as one use, on whichever node it signs up.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`; `too_large` if there are 200 valid invitations; `link_expired` if the
                /// invitation ended before it could be returned.
                InviteToSignUp "invite_to_sign_up" [POST "/v1/sign-up/invitations" 201] (InviteToSignUp => SignUpInvitation)
                    Service::invite_to_sign_up { closed: Nothing, way_in: Fresh };
                /// Lists the valid sign-up invitations, oldest first.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`; `reauthentication_required` without a fresh proof, if the response would have a code
                /// that allows signing up.
                SignUpInvitations "sign_up_invitations" [GET "/v1/sign-up/invitations" 200] (Empty => SignUpInvitations)
                    Service::sign_up_invitations { closed: Nothing, way_in: No, size: Large };
                /// Revokes a sign-up invitation.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`.
                RevokeSignUpInvitation "revoke_sign_up_invitation" [DELETE "/v1/sign-up/invitations/{link}" 200] (RevokeSignUpInvitation => Empty)
                    Service::revoke_sign_up_invitation { closed: Nothing, way_in: No, priority: Always };
                /// Returns a page of the audit log, newest first.
                ///
                /// The log records what the staff, the moderators of rooms and server keys have done. Each entry is
                /// written together with its action. Entries outlast the message, room or account that they refer to.
                /// None is removed, except `sent` and `finished` of server keys if `retention.audit_sends_days` is set.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`.
                Audit "audit" [GET "/v1/audit" 200] (AuditPage => Audit)
                    Service::audit { closed: Nothing, way_in: No, size: Pages(50) };
                /// Lists the accounts of the cluster, ordered by user id, or by name with `search`.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`.
                Accounts "accounts" [GET "/v1/accounts" 200] (FindAccounts => Accounts)
                    Service::accounts { closed: Nothing, way_in: No, bots: Never + KeyAccounts, size: Pages(50) };
                /// Returns an account with its sessions.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`; `not_found`; `conflict` if a server key names a staff member.
                Account "account" [GET "/v1/accounts/{user}" 200] (OfUser => AccountWithSessions)
                    Service::account { closed: Staff, way_in: No, bots: Never + KeyAccounts };
                /// Ends one session of another user, which logs that device out.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`; `not_found`; `conflict` if the user is an admin, or if a moderator or a server
                /// key names a staff member.
                EndSession "end_session" [DELETE "/v1/accounts/{user}/sessions/{session}" 200] (EndSession => Empty)
                    Service::end_session { closed: Staff, way_in: Fresh, bots: Never + KeyAccounts, priority: Always };
                /// Gives another user a generated password, and logs all of that user's devices out.
                ///
                /// The response is the only place that shows the new password. The user's mail address is removed. With
                /// `create_reset_link` the admin does not learn the password.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`; `not_found`; `conflict` if the user is an admin, who must be dismissed
                /// first; `bad_request` if the user logs in by single sign-on and has no password yet.
                RenewPassword "renew_password" [POST "/v1/accounts/{user}/password" 200] (OfUser => RenewedPassword)
                    Service::renew_password { closed: Staff, way_in: Fresh, pace: Passwords };
                /// Removes the second factor of a user who has lost the app and the recovery codes.
                ///
                /// The password and the sessions stay. Nothing happens if the user has no second factor.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`; `not_found`; `conflict` if the user is an admin, who must be dismissed first.
                RemoveSecondFactor "remove_second_factor" [DELETE "/v1/accounts/{user}/second-factor" 200] (OfUser => Empty)
                    Service::remove_second_factor { closed: Staff, way_in: Fresh };
                /// Allows a single sign-on user to get a new account, after an operator has deleted the old one.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`; `not_found`; `bad_request` if it is not a single sign-on account that an
                /// operator has deleted.
                Readmit "readmit" [POST "/v1/accounts/{user}/readmit" 200] (OfUser => Empty)
                    Service::readmit { closed: Staff, way_in: Fresh };
                /// Lists all groups and open rooms of the cluster, newest first.
                ///
                /// A server key gets those in which it can act as the owner.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`.
                AllRooms "all_rooms" [GET "/v1/all-rooms" 200] (FindAllRooms => AllRooms)
                    Service::all_rooms { closed: Nothing, way_in: No, bots: Never + KeyRead, size: Pages(50) };
                /// Returns a group or open room with a page of its members, ordered by user id.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`; `not_found` if there is no such room, or it is a direct room.
                InspectRoom "inspect_room" [GET "/v1/all-rooms/{room}" 200] (InspectRoom => InspectedRoom)
                    Service::inspect_room { closed: Nothing, way_in: No, size: Pages(100), in_room };
                /// Archives any group or open room. The room's admins can unarchive it.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`; `not_found` if there is no such room, or it is a direct room.
                ArchiveAnyRoom "archive_any_room" [POST "/v1/all-rooms/{room}/archive" 200] (InRoom => Empty)
                    Service::archive_any_room { closed: Nothing, way_in: No, in_room, priority: Always };
                /// Unarchives any group or open room.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`; `not_found` if there is no such room, or it is a direct room; `too_large` if a
                /// member has too many rooms.
                UnarchiveAnyRoom "unarchive_any_room" [POST "/v1/all-rooms/{room}/unarchive" 200] (InRoom => Empty)
                    Service::unarchive_any_room { closed: Nothing, way_in: No, in_room };
                /// Deletes any group or open room.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`; `not_found` if there is no such room, or it is a direct room.
                DeleteAnyRoom "delete_any_room" [DELETE "/v1/all-rooms/{room}" 200] (InRoom => Empty)
                    Service::delete_any_room { closed: Nothing, way_in: No, in_room };
                /// Lists the default rooms, which every user joins automatically.
                ///
                /// Who: Staff.
                /// Errors: `forbidden`.
                DefaultRooms "default_rooms" [GET "/v1/default-rooms" 200] (Empty => DefaultRooms)
                    Service::default_rooms { closed: Nothing, way_in: No, size: Large };
                /// Makes a room a default room, or an ordinary room again.
                ///
                /// Who: Staff admins who have joined the room. In a group they also need the right `invite`.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is a direct room; `too_large` if there are 20
                /// default rooms; `secret_room` if the room is secret.
                SetDefaultRoom "set_default_room" [POST "/v1/default-rooms/{room}" 200] (SetDefaultRoom => Empty)
                    Service::set_default_room { closed: Nothing, way_in: No, in_room };
                /// While the cluster has no admin, returns the command that an operator runs to make the caller one.
                FirstAdmin "first_admin" [GET "/v1/first-admin" 200] (Empty => FirstAdmin)
                    accounts::first_admin { closed: Nothing, way_in: No };
                /// Returns the settings that can be changed while the cluster runs, and who changed them.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`.
                Tunables "tunables" [GET "/v1/tunables" 200] (Empty => TunedSettings)
                    tunables::list { closed: Nothing, way_in: No, size: Large, place: Entry, priority: Always };
                /// Changes a setting on all nodes.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`.
                Tune "tune" [PATCH "/v1/tunables" 200] (TuneSetting => TunedSettings)
                    tunables::tune { closed: Nothing, way_in: No, size: Large, place: Entry, priority: Always };
                /// Changes the team's name and the settings of the community, on all nodes and without a restart.
                ///
                /// A value that a node's own settings name wins on that node, and is listed in `configured.fixed`. The audit
                /// log gets an entry for each field of the request. The fresh proof is needed only for `sign_up`,
                /// `second_factor` and `strong_passwords`.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`, also if an admin who has a password and no second factor demands one.
                SetCommunity "set_community" [PATCH "/v1/community" 200] (SetCommunity => TunedSettings)
                    tunables::set_community { closed: Nothing, way_in: Fresh, size: Large, place: Entry, priority: Always };
                /// Removes the team's logo. `PUT` on the same path uploads one.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`.
                RemoveLogo "remove_logo" [DELETE "/v1/community/logo" 200] (Empty => ConfiguredSettings)
                    Service::remove_logo { closed: Nothing, way_in: No, place: Entry };
                /// Sends a test mail from this node, and waits up to 8 seconds for the SMTP server's reply.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`; `switched_off` if this server sends no mail; `rate_limited` after
                /// `mail.per_address_per_hour` tests.
                TestMail "test_mail" [POST "/v1/community/test-mail" 200] (TestMail => MailTested)
                    mail::test_mail { closed: Nothing, way_in: No, place: Entry };
            }
            "Bots and webhooks" {
                /// Creates a bot that belongs to the caller. With a server key it belongs to the product, which can have 100.
                ///
                /// Errors: `already_exists`; `too_large` if the caller has 20 bots (`limits.bots_per_user_max`).
                CreateBot "create_bot" [POST "/v1/me/bots" 201] (CreateBot => Profile)
                    Service::create_bot { closed: May(CreateBots), way_in: No, bots: Never + KeyBots, pace: Requests, filtered };
                /// Lists the caller's bots, oldest first.
                Bots "bots" [GET "/v1/me/bots" 200] (Empty => Bots)
                    Service::bots { closed: Nothing, way_in: No, bots: Never + KeyBots };
                /// Deletes one of the caller's bots. Its messages stay.
                ///
                /// Who: The bot's owner.
                /// Errors: `not_found`.
                DeleteBot "delete_bot" [DELETE "/v1/me/bots/{bot}" 200] (OfBot => Empty)
                    Service::delete_bot { closed: Nothing, way_in: Fresh, bots: Never + KeyBots };
                /// Creates a token for one of the caller's bots.
                ///
                /// The token is shown only once. It is valid until it is revoked or the owner's password changes. A
                /// change of the password keeps only the tokens that were created by the session that changes it.
                ///
                /// With a `secret`, the same request of the same session or key returns the same token, so every worker
                /// of a program can call this at its start. Once that token is revoked, it returns a different one.
                ///
                /// Who: The bot's owner.
                /// Errors: `not_found`; `too_large` if the bot has 20 tokens.
                CreateBotToken "create_bot_token" [POST "/v1/me/bots/{bot}/tokens" 201] (CreateBotToken => NewBotToken)
                    Service::create_bot_token { closed: Nothing, way_in: Fresh, bots: Never + KeyBots, repeatable_with: secret };
                /// Lists the tokens of one of the caller's bots, without their secrets.
                ///
                /// Who: The bot's owner.
                /// Errors: `not_found`.
                BotTokens "bot_tokens" [GET "/v1/me/bots/{bot}/tokens" 200] (OfBot => BotTokens)
                    Service::bot_tokens { closed: Nothing, way_in: No, bots: Never + KeyBots };
                /// Revokes a token of one of the caller's bots.
                ///
                /// Who: The bot's owner.
                /// Errors: `not_found`.
                RevokeBotToken "revoke_bot_token" [DELETE "/v1/me/bots/{bot}/tokens/{session}" 200] (RevokeBotToken => Empty)
                    Service::revoke_bot_token { closed: Nothing, way_in: WithSession, bots: Never + KeyBots, priority: Always };
                /// Creates a webhook for a room.
                ///
                /// Programs post messages to the `url` in the response. If the request has an `address`, the room's
                /// events are also posted to that address. The `url` and the `secret` are shown only once.
                ///
                /// Who: Admins and the owner of the room. With an `address`, a bot also needs the scope `read`.
                /// Errors: `not_found`; `muted`; `forbidden`; `archived`; `conflict` if it is a direct room; `too_large` if the
                /// room has 20 webhooks; `secret_room` if the room is secret.
                CreateWebhook "create_webhook" [POST "/v1/rooms/{room}/webhooks" 201] (CreateWebhook => NewWebhook)
                    webhooks::create
                    { closed: May(CreateBots), way_in: No, bots: Rooms + Send + OwnToken, pace: Requests, place: Entry, in_room, filtered };
                /// Lists the webhooks of a room, without their secrets.
                ///
                /// Who: Admins and the owner of the room.
                /// Errors: `not_found`; `forbidden`.
                Webhooks "webhooks" [GET "/v1/rooms/{room}/webhooks" 200] (InRoom => Webhooks)
                    Service::webhooks { closed: Nothing, way_in: No, bots: Rooms, size: Large, in_room };
                /// Deletes a webhook of a room.
                ///
                /// Who: Admins and the owner of the room.
                /// Errors: `not_found`; `forbidden`; `conflict` if it is a direct room.
                DeleteWebhook "delete_webhook" [DELETE "/v1/rooms/{room}/webhooks/{webhook}" 200] (OfWebhook => Empty)
                    Service::delete_webhook { closed: Nothing, way_in: No, bots: Rooms, in_room, priority: Always };
                /// Turns a webhook on again.
                ///
                /// A webhook that is `off` continues with the event at which it stopped, and one that is `failing` is
                /// retried at once. From then on, the caller counts as the webhook's creator.
                ///
                /// Who: Admins and the owner of the room.
                /// Errors: `not_found`; `muted`; `forbidden`; `conflict` if it is a direct room.
                ResumeWebhook "resume_webhook" [POST "/v1/rooms/{room}/webhooks/{webhook}/resume" 200] (OfWebhook => Empty)
                    Service::resume_webhook { closed: Nothing, way_in: No, bots: Rooms + OwnToken, in_room };
                /// Lists the webhooks that receive a room's events.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`.
                Listeners "listeners" [GET "/v1/rooms/{room}/listeners" 200] (InRoom => RoomListeners)
                    Service::listeners { closed: Nothing, way_in: No, bots: Read, in_room };
            }
            "Presence and typing" {
                /// Returns the presence of up to 100 users, in the order of the request.
                Presence "presence" [POST "/v1/presence" 200] (GetPresence => Presences)
                    Service::presence { closed: Nothing, way_in: No, bots: Read, size: Large, only_reads };
                /// Changes the caller's presence state, status, or both.
                ///
                /// `online` and `idle` apply to this device. A new connection counts as in use until it sends `idle`.
                /// `invisible` applies to all devices: others see the user as `offline` until one of the devices sends
                /// `visible`.
                ///
                /// Errors: `switched_off` if `presence.enabled` is off.
                SetPresence "set_presence" [PATCH "/v1/me/presence" 200] (SetPresence => MyPresence)
                    Service::set_presence { closed: SetsStatus, way_in: No, bots: Send + OwnToken, place: Entry, filtered };
                /// Reports that the caller is typing in a room, or has stopped.
                ///
                /// Send `on: true` when the user begins to type, and again every 4 seconds. Send `on: false` when the
                /// user discards the text, and nothing when the message is sent. Stop sending after `feature_off` or
                /// `switched_off`.
                ///
                /// Who: Members with the right `send`.
                /// Errors: `not_found`; `forbidden`; `muted`; `archived`; `feature_off`; `switched_off` if the room has
                /// more than 100 members; `rate_limited` above one request a second in a room, with bursts of five.
                Typing "typing" [POST "/v1/rooms/{room}/typing" 200] (SetTyping => Empty)
                    Service::typing
                    { closed: Nothing, way_in: No, bots: Send + AsUser, place: RoomOwner, in_room, history: Unchanged, priority: Typing };
            }
            "Server keys" {
                /// Lists the server keys, without their secrets.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`.
                ServerKeys "server_keys" [GET "/v1/server-keys" 200] (Empty => ServerKeys)
                    Service::server_keys { closed: Nothing, way_in: No, size: Large };
                /// Revokes a server key, and the bot tokens that it has made.
                ///
                /// Who: Staff admins.
                /// Errors: `forbidden`; `not_found`.
                RevokeServerKey "revoke_server_key" [DELETE "/v1/server-keys/{id}" 200] (OfServerKey => Empty)
                    Service::revoke_server_key { closed: Nothing, way_in: Fresh, priority: Always };
                /// Creates or updates the user who logs in with the product's tokens for this subject.
                ///
                /// Set `jwt.issuer` before you create users, because the same subject with another issuer is another
                /// user. `user` is only a preference for the id of a new user, so use the id in the response. A user
                /// who has deleted their own account gets a new one.
                ///
                /// Errors: `forbidden` if an operator has deleted the account and the user has not been readmitted;
                /// `bad_request` if two issuers are configured and `issuer` is absent.
                ServerUser "server_user" [POST "/v1/server/users" 200] (PutServerUser => Profile)
                    server::user { closed: Nothing, way_in: Fresh, bots: OnlyKeys + KeyUsers, filtered, repeatable };
                /// Deletes the account of a user of the product permanently.
                ///
                /// It has the effects of `delete_account`. `server_user`, or a newer token, gives the same subject a new
                /// account, unless a suspension by the staff still holds.
                ///
                /// Errors: `not_found`; `forbidden` if it is a bot or not a user of the product, or with `messages` if it
                /// was deleted without them; `conflict` if the user is a staff member, who must be dismissed first.
                ServerDeleteUser "server_delete_user" [DELETE "/v1/server/users/{user}" 200] (DeleteServerUser => Empty)
                    Service::server_delete_user { closed: Nothing, way_in: Fresh, bots: OnlyKeys + KeyAccounts, repeatable };
                /// Says why a user of the product was notified or not.
                ///
                /// It returns the user's devices with their last results, the settings, and the outcomes of the last
                /// notifications. It has no text of a message, and no token or endpoint of a device. The record is in
                /// the memory of one node, and begins anew when another node takes over.
                ///
                /// Errors: `not_found`; `forbidden` if it is a bot or not a user of the product; `conflict` if the user
                /// is a staff member.
                ServerNotifications "server_notifications" [GET "/v1/server/users/{user}/notifications" 200] (OfUser => NotificationReport)
                    Service::server_notifications
                    { closed: Nothing, way_in: No, bots: OnlyKeys + KeyAccounts + KeyRead, size: Large };
                /// Sends a test push to each subscribed device of a user of the product, and returns their results.
                ///
                /// It ignores the user's pause and quiet hours, and waits up to 4 s for the push services. The push has
                /// a fixed text, the tag `test` and the reason `account`. It is not retried, and removes no device.
                ///
                /// Errors: `not_found`; `forbidden` if it is a bot or not a user of the product; `conflict` if the user
                /// is a staff member; `rate_limited` after five tests for the user, who then gets one a minute.
                ServerTestPush "server_test_push" [POST "/v1/server/users/{user}/test-push" 200] (OfUser => TestedDevices)
                    Service::server_test_push { closed: Nothing, way_in: No, bots: OnlyKeys + KeyAccounts };
                /// Lists the rooms that server keys have made, ordered by id.
                ///
                /// With `field` and `value` it lists only those whose `custom` has this string, number or boolean at its
                /// top level. Archived rooms are listed too. A page may be shorter than `limit` although more follow.
                ///
                /// Errors: `too_large` if `field` has more than 128 bytes, or `value` more than 512.
                ServerRooms "server_rooms" [GET "/v1/server/rooms" 200] (ServerRoomsPage => Rooms)
                    Service::server_rooms { closed: Nothing, way_in: No, bots: OnlyKeys + KeyRead, size: Pages(50) };
                /// Creates a group or an open room that no person owns, or returns the room with this `key`.
                ///
                /// The users in `members` join at once, and cannot invite others. Requests with the same `key` return
                /// the same room and change nothing in it, even if they reach two nodes at the same time. After that
                /// room is deleted, the key creates a new room, up to 1,000 rooms in total.
                ///
                /// Errors: `not_found` if one of the users does not exist; `too_large` if a user has too many rooms, if
                /// `places_max` is above `limits.room_places_max`, or if the key has been used for 1,000 rooms; `conflict`
                /// if there are more members than places.
                ServerRoom "server_room" [POST "/v1/server/rooms" 200] (MakeServerRoom => Room)
                    Service::server_room { closed: Nothing, way_in: No, bots: OnlyKeys + KeyRooms, filtered, repeatable_with: key };
                /// Changes a room's title, topic or custom data. Members receive the event `changed`.
                ///
                /// Errors: `not_found`; `archived`; `conflict` if it is a direct room.
                ServerSetRoom "server_set_room" [PATCH "/v1/server/rooms/{room}" 200] (SetServerRoom => Room)
                    Service::server_set_room { closed: Nothing, way_in: No, bots: OnlyKeys + KeyRooms, in_room, filtered, repeatable };
                /// Adds a user to a room without an invitation, or changes a member's role.
                ///
                /// Errors: `not_found`; `banned`; `archived`; `conflict` if the room is full or is a direct room, or if
                /// the request would change who owns it; `too_large` if the user has too many rooms; `muted` if the
                /// user is a bot whose owner is muted in the room.
                ServerAddMember "server_add_member" [POST "/v1/server/rooms/{room}/members/{user}" 200] (AddServerMember => Empty)
                    Service::server_add_member { closed: Nothing, way_in: No, bots: OnlyKeys + KeyRooms, in_room, repeatable };
                /// Removes a member from a room, with the same effects as a kick.
                ///
                /// Errors: `not_found`; `conflict` if it is a direct room, or if the user owns a room that has other
                /// members.
                ServerRemoveMember "server_remove_member" [DELETE "/v1/server/rooms/{room}/members/{user}" 200] (UserInRoom => Empty)
                    Service::server_remove_member
                    { closed: Nothing, way_in: No, bots: OnlyKeys + KeyRooms, in_room, repeatable, priority: Always };
                /// Sends a message as a member of the room, or as the system.
                ///
                /// With `user`, the message is sent as that member and with that member's rights. Without it, the
                /// sender is the system, whose user id is `_server`. The message has `server: true`, and only a server
                /// key can edit it. It marks nothing as read for the member, and its `cid` is apart from the member's own.
                ///
                /// A node handles the sends of one key to one room one after the other. `limits.sends_per_second` (50
                /// to one room) applies separately to each member and to the system.
                ///
                /// Errors: `not_found`; `forbidden` if `user` is not a member or lacks the right `send`; `suspended` if
                /// `user` is suspended; `muted`; `frozen`; `slow_mode`; `archived`; `cid_conflict`; `out_of_order`; `feature_off`
                /// if it is a reply in a thread and the room has threads turned off; `gone` if the root of a new thread
                /// was deleted; `secret_room` if the room is secret.
                ServerSend "server_send" [POST "/v1/server/rooms/{room}/messages" 201] (ServerSend => Sent)
                    sending::server_send
                    { closed: Nothing, way_in: No, access: Ordered, bots: OnlyKeys + KeySend, in_room, filtered, repeatable };
            }
            "Buttons and commands" {
                /// Presses a button of a message.
                ///
                /// A press is logged as the event `pressed`, whose `user` is the caller. So it reaches the bot by push,
                /// resume and webhook, and all members can see it. It does not count as unread and sends no
                /// notification. A retry with the same `cid` is logged once. The event stays if its message is deleted,
                /// and is not part of an account's export.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`; `gone`; `muted`; `archived`; `cid_conflict`; `bad_request` if the
                /// message has no such button, or no longer has it.
                Press "press" [POST "/v1/rooms/{room}/messages/{seq}/presses" 200] (PressButton => Sent)
                    Service::press { closed: Nothing, way_in: No, in_room, repeatable };
                /// Sets the commands of the calling bot, replacing its earlier ones.
                ///
                /// Who: Only bots.
                /// Errors: `forbidden`.
                SetCommands "set_commands" [POST "/v1/me/commands" 200] (OwnCommands => OwnCommands)
                    Service::set_commands { closed: Nothing, way_in: No, bots: Send + OwnToken, filtered, repeatable };
                /// Lists the commands of the bots in a room.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`.
                Commands "commands" [GET "/v1/rooms/{room}/commands" 200] (InRoom => OfferedCommands)
                    Service::commands { closed: Nothing, way_in: No, bots: Read, size: Large, in_room };
            }
            "Account-wide webhook" {
                /// Sets the account-wide webhook of the calling bot, or of the product if the caller is a server key.
                ///
                /// Every worker of a program can call this at its start. Without a `secret`, the same token or key and
                /// the same `url` keep the secret that the webhook has, and others get a new one. An option that is left
                /// out is switched off. A webhook that is `off` goes on where it was.
                ///
                /// Who: Only bots and server keys.
                /// Errors: `forbidden`.
                SetMyWebhook "set_my_webhook" [POST "/v1/me/webhook" 200] (SetMyWebhook => MyWebhook)
                    Service::set_my_webhook
                    { closed: Nothing, way_in: No, bots: Read + KeyWebhook + OwnToken, pace: Requests, repeatable };
                /// Returns the account-wide webhook of the calling bot or of the product.
                ///
                /// Who: Only bots and server keys.
                /// Errors: `forbidden`; `not_found` if no webhook is set.
                MyWebhook "my_webhook" [GET "/v1/me/webhook" 200] (Empty => MyWebhook)
                    Service::my_webhook { closed: Nothing, way_in: No, bots: Read + KeyWebhook + OwnToken };
                /// Deletes the account-wide webhook of the calling bot or of the product.
                ///
                /// Who: Only bots and server keys.
                /// Errors: `forbidden`.
                DeleteMyWebhook "delete_my_webhook" [DELETE "/v1/me/webhook" 200] (Empty => Empty)
                    Service::delete_my_webhook { closed: Nothing, way_in: No, bots: Read + KeyWebhook + OwnToken, repeatable };
            }
            "Live messages" {
                /// Adds a part to a live message.
                ///
                /// Send the parts of a message one at a time, to any node. Repeated or overlapping parts are harmless.
                ///
                /// Who: The sender of the message, with the right `send`.
                /// Errors: `not_found`; `forbidden`; `gone`; `muted`; `frozen`; `archived`; `wrong_offset`; `live_ended`;
                /// `content_refused`; `bad_request` if it is not a live message; `too_large` if the whole text would
                /// exceed `limits.text_bytes_max`.
                Append "append" [POST "/v1/rooms/{room}/messages/{seq}/parts" 200] (AppendPart => PartAppended)
                    Service::append
                    { closed: Nothing, way_in: No, bots: Send + KeySend, pace: Parts, place: RoomOwner, in_room, repeatable };
                /// Adds the last part to a live message, and stores its whole text durably.
                ///
                /// Only now is the message indexed for search, notifications are sent, and the `mentions` of the
                /// original `send` take effect. The message is not marked as edited. A retry returns the same response.
                /// It is taken also while `append` is `overloaded`.
                ///
                /// Who: The sender of the message, with the right `send`.
                /// Errors: `not_found`; `forbidden`; `gone`; `muted`; `frozen`; `archived`; `wrong_offset`; `live_ended`;
                /// `bad_request` if it is not a live message.
                Finish "finish" [POST "/v1/rooms/{room}/messages/{seq}/finish" 200] (FinishMessage => Sent)
                    Service::finish
                    { closed: Nothing, way_in: No, bots: Send + KeySend, in_room, filtered, repeatable, priority: Always };
                /// Returns the text that a live message has so far.
                ///
                /// Who: Members of the room. A server key can read the messages that a server key has sent.
                /// Errors: `not_found`; `forbidden`; `gone`; `bad_request` if it is not a live message.
                LiveText "live_text" [GET "/v1/rooms/{room}/messages/{seq}/live" 200] (AtMessage => TextSoFar)
                    Service::live_text { closed: Nothing, way_in: No, bots: Read + KeySend, size: Large, in_room };
                /// Asks the sender of a live message to stop writing.
                ///
                /// The response to the sender's next `append` has `stop_asked`, and the sender should then call
                /// `finish`. After 5 seconds the server ends the message itself. In both cases `live` becomes
                /// `stopped`. `stopped_by` names the first who asked.
                ///
                /// Who: With the right `send`: the sender, moderators, and the users in `stop_by`. Without `stop_by`, the
                /// other user of a direct room, or the author of the message in `reply`, or else of the thread's root.
                /// Without all three, every member.
                /// Errors: `not_found`; `forbidden`; `gone`; `muted`; `archived`; `live_ended`; `bad_request` if it is
                /// not a live message.
                AskToStop "ask_to_stop" [POST "/v1/rooms/{room}/messages/{seq}/stop" 200] (AtMessage => Empty)
                    Service::ask_to_stop { closed: Nothing, way_in: No, bots: Send, in_room, repeatable };
            }
            "Secret rooms" {
                /// Returns the device of the caller's session, and how many of its key packages are left.
                SecretDevice "secret_device" [GET "/v1/me/secret-device" 200] (Empty => OwnSecretDevice)
                    Service::secret_device { closed: Nothing, way_in: No, priority: Write };
                /// Publishes key packages, with which others add the caller's device to secret rooms.
                ///
                /// All packages have the same signature key. A new key makes the session a new device, and ends the device that it
                /// was. A user has up to 10 devices: one more ends an unlinked one, or else the one seen longest ago. A device has up to
                /// 32 packages, and further ones are dropped. For a known key, a `batch` that is not above the stored one changes
                /// nothing.
                ///
                /// Errors: `bad_request` if a package is malformed or has another user's identity, if the keys differ, if another
                /// session has the key, or if a new key comes without `last_resort`; `too_large` if a package has more than 1,024
                /// bytes; `switched_off` if `safety.secret_rooms` is off.
                PublishKeyPackages "publish_key_packages" [POST "/v1/me/key-packages" 200] (PublishKeyPackages => OwnSecretDevice)
                    Service::publish_key_packages { closed: Nothing, way_in: WithSession, repeatable };
                /// Gives up the account's person key, so that the caller can start over with a new one.
                ///
                /// It ends all devices of the user, but no session, and raises `person_since_ms` of `secret_device`.
                ///
                /// Errors: `switched_off` if `safety.secret_rooms` is off.
                ResetPersonKey "reset_person_key" [DELETE "/v1/me/person-key" 200] (Empty => Empty)
                    Service::reset_person_key { closed: Nothing, way_in: Fresh };
                /// Returns the devices that may be in a secret room's group, and those that are.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found`; `forbidden`; `conflict` if the room is not secret.
                SecretRoom "secret_room" [GET "/v1/rooms/{room}/secret" 200] (InRoom => SecretRoomState)
                    Service::secret_room { closed: Nothing, way_in: No, size: Large, in_room, priority: Write };
                /// Hands out a key package of each of these devices, for the caller's next commit.
                ///
                /// The request takes the room's turn for 10 seconds, or until the next commit, so that members do not use up packages
                /// for the same change. Each package is handed out once, and a retry gets new ones. A device gives one user up to 8
                /// packages an hour. After that, or if it has none left, it gives its last resort.
                ///
                /// Who: Members of the room, on a device.
                /// Errors: `not_found`; `forbidden`; `archived`; `conflict` if the room is not secret; `no_device`; `stale_epoch`;
                /// `rate_limited` while another device has the turn; `too_large` if it names more than 200 devices; `unavailable` if
                /// the shard of one of the users is down; `switched_off` if `safety.secret_rooms` is off.
                ClaimKeyPackages "claim_key_packages" [POST "/v1/rooms/{room}/key-packages" 200] (ClaimKeyPackages => ClaimedKeyPackages)
                    Service::claim_key_packages { closed: Nothing, way_in: No, size: Large, in_room };
                /// Logs a commit of a secret room's group, or starts a new group.
                ///
                /// Of the commits with the same `previous`, the log takes exactly one. With `group` it is a restart, as the first
                /// commit of a room always is: the caller has created a new group and committed once. A retry with the same `cid` is
                /// logged once, and its response has `dup: true`. Over HTTP the body may have 1 MiB, even if
                /// `limits.frame_bytes_max` is lower.
                ///
                /// Who: Members of the room, on a device, even if they are muted.
                /// Errors: `not_found`; `forbidden`; `archived`; `cid_conflict`; `conflict` if the room is not secret; `no_device`;
                /// `stale_epoch` if `previous`, or the group or epoch of `commit`, is not the room's; `commit_needed` if `roster` has a
                /// device that may not be in the group, or if it is no restart and the caller's device is not in the group;
                /// `bad_request` if a value is malformed, `roster` lacks the caller's device, `welcome` is missing or needless, or
                /// `group` is not a new id for this room; `too_large` if `commit` and `welcome` together have more than 512 KiB,
                /// or more than 32 KiB and 4 KiB for each device of `roster`;
                /// `switched_off` if `safety.secret_rooms` is off.
                Commit "commit" [POST "/v1/rooms/{room}/commits" 201] (SubmitCommit => Sent)
                    Service::commit { closed: Nothing, way_in: No, place: Entry, in_room, repeatable };
                /// Returns a commit, or its welcome if it has added the caller's device.
                ///
                /// Who: Members of the room.
                /// Errors: `not_found` if there is no such room or commit, or retention has removed the commit; `forbidden`;
                /// `conflict` if the room is not secret.
                SecretCommit "secret_commit" [GET "/v1/rooms/{room}/commits/{seq}" 200] (AtCommit => LoggedCommit)
                    Service::secret_commit { closed: Nothing, way_in: No, size: Large, in_room, priority: Write };
                /// Sends an encrypted message, edit or reaction to a secret room.
                ///
                /// Without `target` it is logged as a message whose content is `opaque`, with the scheme `mls`. With `target` it is
                /// logged as `secret_change`, which never counts as unread and notifies nobody. If you receive no response, retry with
                /// the same `cid` and the same `data`. Encrypt again only after `stale_epoch` or `commit_needed`.
                ///
                /// Who: Members with the right `send`, on a device that is in the group.
                /// Errors: `not_found`; `forbidden`; `gone` if `target` was deleted; `muted`; `frozen`; `slow_mode`; `archived`; `cid_conflict`;
                /// `conflict` if the room is not secret; `no_device`; `stale_epoch` if `data` is not of the room's group and epoch;
                /// `commit_needed` if the room has no commit, a device of the group has lost its right, or the caller's device is not
                /// in the group; `switched_off` if `safety.secret_rooms` is off.
                SecretSend "secret_send" [POST "/v1/rooms/{room}/secret-messages" 201] (SendSecret => Sent)
                    Service::secret_send { closed: Nothing, way_in: No, in_room, repeatable };
            }
        }
    };
}
pub use for_each_operation;

//! The table of operations. Requests, answers, WebSocket frames, HTTP routes, rate limits, the OpenAPI
//! document and the dispatch are made from it, so they cannot disagree. A row without one of its columns does
//! not compile.

mod types;

pub use types::{Access, AnswerSize, BotAccess, Operation, Pace, Request, Response, Schemas};

/// Hands the table to the macro `$make`. It has a chapter for each subject of `docs/operations.md`. A row is
///
/// ```text
/// Variant "name on the wire" [METHOD "path" status] (Request => Response)
///     (access, bots, pace, answer size, words, handler);
/// ```
///
/// | column | means |
/// |---|---|
/// | access | who may use it: see [`Access`] |
/// | bots | what a bot's token or a server key needs: see [`BotAccess`]. `Send + Read`: both |
/// | pace | which rate limit by user counts it: see [`Pace`] |
/// | answer size | see [`AnswerSize`]; `Pages(50)`: 50 items if the client names no number |
/// | words | `Shown`: other people see words of the request, so the content filter checks them. Else `Hidden` |
/// | handler | the method of `Service` that carries it out, or a function in `node/src/operations` if it needs parts of the node |
#[macro_export]
macro_rules! for_each_operation {
    ($make:ident) => {
        $make! {
            "Connecting" {
                /// Opens a session on this connection.
                Connect "connect" [] (Connect => Connected)
                    (Public, Read + AnyKey, Commands, Small, Hidden, accounts::connect);
                /// Replaces the token of this connection before it expires.
                RenewToken "renew_token" [] (RenewToken => TokenRenewed)
                    (Session, Never, Commands, Small, Hidden, accounts::renew_token);
            }
            "Accounts" {
                /// Creates a user and logs in.
                SignUp "sign_up" [POST "/v1/users" 201] (SignUp => LoggedIn)
                    (Public, Never, Commands, Small, Shown, accounts::sign_up);
                /// Who may sign up here, and whether an invitation still admits somebody.
                SignUpPolicy "sign_up_policy" [GET "/v1/sign-up" 200] (GetSignUpPolicy => SignUpPolicyInfo)
                    (Public, Never, Commands, Small, Hidden, accounts::sign_up_policy);
                /// Logs in: creates a session with a token of its own.
                Login "login" [POST "/v1/login" 200] (Login => LoggedIn)
                    (Public, Never, Commands, Small, Hidden, accounts::login);
                /// The nodes to which the caller can connect, the best one first.
                Nodes "nodes" [GET "/v1/connect" 200] (Empty => Nodes)
                    (Session, Any + AnyKey, Commands, Small, Hidden, accounts::nodes);
                /// A ticket that opens an event stream (`GET /v1/stream`) without a token.
                StreamTicket "stream_ticket" [POST "/v1/stream-tickets" 201] (Empty => StreamTicket)
                    (Session, Read, Commands, Small, Hidden, Service::stream_ticket);
                /// Ends the session of the token.
                Logout "logout" [POST "/v1/logout" 200] (Empty => Empty)
                    (Session, Any, Commands, Small, Hidden, Service::logout);
                /// The caller's profile.
                Me "me" [GET "/v1/me" 200] (Empty => Profile)
                    (Session, Any, Commands, Small, Hidden, Service::me);
                /// Changes the caller's profile.
                SetProfile "set_profile" [PATCH "/v1/me" 200] (SetProfile => Profile)
                    (Session, Send, Commands, Small, Shown, Service::set_profile);
                /// Removes the caller's picture. `PUT` of the same path sets one.
                RemovePicture "remove_picture" [DELETE "/v1/me/picture" 200] (Empty => Profile)
                    (Session, Send, Commands, Small, Hidden, Service::remove_picture);
                /// Changes the password. Ends all other sessions, and the tokens of bots that they made.
                ChangePassword "change_password" [POST "/v1/me/password" 200] (ChangePassword => Empty)
                    (Session, Never, Passwords, Small, Hidden, Service::change_password);
                /// Deletes the caller's account permanently.
                DeleteAccount "delete_account" [POST "/v1/me/delete" 200] (DeleteAccount => Empty)
                    (Session, Never, Passwords, Small, Hidden, Service::delete_account);
                /// The caller's sessions.
                Sessions "sessions" [GET "/v1/me/sessions" 200] (Empty => Sessions)
                    (Session, Never, Commands, Small, Hidden, Service::sessions);
                /// Ends one of the caller's sessions.
                Revoke "revoke" [DELETE "/v1/me/sessions/{session}" 200] (Revoke => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::revoke);
                /// A user's profile.
                Profile "profile" [GET "/v1/users/{user}" 200] (GetProfile => Profile)
                    (Session, Read, Commands, Small, Hidden, Service::profile);
            }
            "Rooms" {
                /// Creates a room, or finds the direct room of two users.
                CreateRoom "create_room" [POST "/v1/rooms" 201] (CreateRoom => Room)
                    (Session, Rooms, Requests, Small, Shown, Service::create_room);
                /// The caller's rooms, newest activity first.
                Rooms "rooms" [GET "/v1/rooms" 200] (RoomsPage => Rooms)
                    (Session, Read, Commands, Pages(50), Hidden, Service::rooms);
                /// Open rooms that anybody may join, by title.
                OpenRooms "open_rooms" [GET "/v1/open-rooms" 200] (OpenRoomsPage => Rooms)
                    (Session, Read, Commands, Pages(50), Hidden, Service::open_rooms);
                /// A room.
                Room "room" [GET "/v1/rooms/{room}" 200] (InRoom => Room)
                    (Session, Read, Commands, Large, Hidden, Service::room);
                /// Changes a room's title, topic, picture or settings.
                SetRoom "set_room" [PATCH "/v1/rooms/{room}" 200] (SetRoom => Room)
                    (Session, Rooms, Commands, Small, Shown, Service::set_room);
                /// Joins an open room, or accepts an invitation.
                Join "join" [POST "/v1/rooms/{room}/join" 200] (InRoom => Room)
                    (Session, Rooms, Commands, Small, Hidden, Service::join);
                /// Leaves a room, or declines an invitation.
                Leave "leave" [POST "/v1/rooms/{room}/leave" 200] (InRoom => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::leave);
                /// Invites a user.
                Invite "invite" [POST "/v1/rooms/{room}/invite" 200] (UserInRoom => Empty)
                    (Session, Rooms, Requests, Small, Hidden, Service::invite);
                /// Removes a user from a room.
                Kick "kick" [POST "/v1/rooms/{room}/kick" 200] (UserInRoom => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::kick);
                /// Gives a member a role.
                SetRole "set_role" [POST "/v1/rooms/{room}/role" 200] (SetRole => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::set_role);
                /// The members of a room.
                Members "members" [GET "/v1/rooms/{room}/members" 200] (MembersPage => Members)
                    (Session, Read, Commands, Pages(100), Hidden, Service::members);
            }
            "Keeping rooms" {
                /// Bans a user from a room.
                Ban "ban" [POST "/v1/rooms/{room}/bans" 200] (Ban => Empty)
                    (Session, Rooms, Commands, Small, Shown, Service::ban);
                /// Lifts the ban of a user from a room.
                Unban "unban" [DELETE "/v1/rooms/{room}/bans/{user}" 200] (UserInRoom => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::unban);
                /// The users who are banned from a room.
                Bans "bans" [GET "/v1/rooms/{room}/bans" 200] (BansPage => Bans)
                    (Session, Rooms, Commands, Pages(100), Hidden, Service::bans);
                /// Mutes a member: the member can read but not send.
                Mute "mute" [POST "/v1/rooms/{room}/mutes" 200] (Mute => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::mute);
                /// Ends the mute of a member.
                Unmute "unmute" [DELETE "/v1/rooms/{room}/mutes/{user}" 200] (UserInRoom => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::unmute);
                /// Creates an invitation link to a room.
                CreateLink "create_link" [POST "/v1/rooms/{room}/links" 201] (CreateLink => LinkInfo)
                    (Session, Rooms, Commands, Small, Hidden, Service::create_link);
                /// The invitation links to a room.
                Links "links" [GET "/v1/rooms/{room}/links" 200] (InRoom => Links)
                    (Session, Rooms, Commands, Large, Hidden, Service::links);
                /// Revokes an invitation link to a room.
                RevokeLink "revoke_link" [DELETE "/v1/rooms/{room}/links/{link}" 200] (RevokeLink => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::revoke_link);
                /// The room to which an invitation link leads.
                PreviewLink "preview_link" [GET "/v1/links/{code}" 200] (ByCode => Preview)
                    (Session, Rooms, Commands, Small, Hidden, Service::preview_link);
                /// What an invitation link shows to somebody without an account.
                LinkCard "link_card" [GET "/v1/links/{code}/card" 200] (ByCode => LinkCard)
                    (Public, Never, Commands, Small, Hidden, Service::link_card);
                /// Joins a room with an invitation link.
                JoinLink "join_link" [POST "/v1/links/{code}/join" 200] (ByCode => Room)
                    (Session, Rooms, Commands, Small, Hidden, Service::join_link);
                /// Archives a room: it becomes read-only.
                Archive "archive" [POST "/v1/rooms/{room}/archive" 200] (InRoom => Room)
                    (Session, Rooms, Commands, Small, Hidden, Service::archive);
                /// Takes a room out of the archive.
                Unarchive "unarchive" [POST "/v1/rooms/{room}/unarchive" 200] (InRoom => Room)
                    (Session, Rooms, Commands, Small, Hidden, Service::unarchive);
                /// Deletes a room for everybody.
                DeleteRoom "delete_room" [DELETE "/v1/rooms/{room}" 200] (InRoom => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::delete_room);
                /// Changes the caller's preferences for a room: notifications, and the pin in the list.
                SetMyRoom "set_my_room" [PATCH "/v1/rooms/{room}/my" 200] (SetMyRoom => Room)
                    (Session, Read, Commands, Small, Hidden, Service::set_my_room);
            }
            "Messages" {
                /// Sends a message. The answer means that a majority has it on stable storage.
                Send "send" [POST "/v1/rooms/{room}/messages" 201] (Send => Sent)
                    (Ordered, Send, Commands, Small, Shown, sending::send);
                /// A page of a room's log.
                History "history" [GET "/v1/rooms/{room}/messages" 200] (History => Page)
                    (Session, Read, Commands, Pages(50), Hidden, Service::history);
                /// Forwards a message from another room.
                Forward "forward" [POST "/v1/rooms/{room}/forwards" 201] (Forward => Sent)
                    (Ordered, Send + Read, Commands, Small, Hidden, sending::forward);
                /// Edits a message of the caller.
                Edit "edit" [PATCH "/v1/rooms/{room}/messages/{seq}" 200] (Edit => Sent)
                    (Session, Send, Commands, Small, Shown, Service::edit);
                /// Deletes a message for everybody.
                Delete "delete" [DELETE "/v1/rooms/{room}/messages/{seq}" 200] (AtMessage => Sent)
                    (Session, Send, Commands, Small, Hidden, Service::delete);
                /// The earlier versions of an edited message, for moderators.
                Edits "edits" [GET "/v1/rooms/{room}/messages/{seq}/edits" 200] (AtMessage => Edits)
                    (Session, Read, Commands, Large, Hidden, Service::edits);
                /// Adds or removes the caller's reaction to a message.
                React "react" [POST "/v1/rooms/{room}/messages/{seq}/reactions" 200] (React => Sent)
                    (Session, Send, Commands, Small, Shown, Service::react);
                /// The reactions to a message, with their users.
                Reactions "reactions" [GET "/v1/rooms/{room}/messages/{seq}/reactions" 200] (ReactionsPage => Reactions)
                    (Session, Read, Commands, Pages(100), Hidden, Service::reactions);
                /// Pins or unpins a message.
                Pin "pin" [POST "/v1/rooms/{room}/messages/{seq}/pin" 200] (Pin => Sent)
                    (Session, Rooms, Commands, Small, Hidden, Service::pin);
                /// The pinned messages of a room. The newest pin is the room's notice.
                Pins "pins" [GET "/v1/rooms/{room}/pins" 200] (PinsPage => Pins)
                    (Session, Read, Commands, Pages(50), Hidden, Service::pins);
                /// Sets the caller's whole choice in a poll.
                Vote "vote" [POST "/v1/rooms/{room}/messages/{seq}/votes" 200] (CastVote => Sent)
                    (Session, Never, Commands, Small, Hidden, Service::vote);
                /// The votes in an open poll, with their users; of a secret one only the caller's own.
                PollVotes "poll_votes" [GET "/v1/rooms/{room}/messages/{seq}/votes" 200] (PollVotesPage => PollVotes)
                    (Session, Read, Commands, Pages(100), Hidden, Service::poll_votes);
                /// Ends a poll.
                EndPoll "end_poll" [POST "/v1/rooms/{room}/messages/{seq}/end-poll" 200] (AtMessage => Sent)
                    (Session, Send, Commands, Small, Hidden, Service::end_poll);
                /// A page of the replies in a thread.
                Thread "thread" [GET "/v1/rooms/{room}/messages/{seq}/thread" 200] (ThreadPage => Page)
                    (Session, Read, Commands, Pages(50), Hidden, Service::thread);
                /// The messages in all rooms that mention the caller, by name or with everybody.
                Mentions "mentions" [GET "/v1/me/mentions" 200] (MentionsPage => MentionList)
                    (Session, Read, Commands, Pages(50), Hidden, Service::mentions);
                /// Sets how far the caller has read in a room or a thread; moves only forwards.
                MarkRead "mark_read" [POST "/v1/rooms/{room}/read" 200] (MarkRead => ReadMark)
                    (Session, Read, Commands, Small, Hidden, Service::mark_read);
                /// Makes a message unread again for the caller, with what follows it.
                MarkUnread "mark_unread" [POST "/v1/rooms/{room}/unread" 200] (AtMessage => ReadMark)
                    (Session, Read, Commands, Small, Hidden, Service::mark_unread);
                /// The threads that the caller follows, in all rooms: first those with unread replies.
                Threads "threads" [GET "/v1/me/threads" 200] (FollowedThreadsPage => FollowedThreads)
                    (Session, Read, Commands, Pages(50), Hidden, Service::threads);
                /// Puts a message into the caller's saved ones.
                SaveMessage "save_message" [POST "/v1/me/saved/{room}/{seq}" 200] (AtMessage => MessageSaved)
                    (Session, Never, Commands, Small, Hidden, Service::save_message);
                /// Takes a message out of the caller's saved ones.
                UnsaveMessage "unsave_message" [DELETE "/v1/me/saved/{room}/{seq}" 200] (AtMessage => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::unsave_message);
                /// The caller's saved messages, the last saved first.
                SavedMessages "saved_messages" [GET "/v1/me/saved" 200] (SavedMessagesPage => SavedMessages)
                    (Session, Never, Commands, Pages(50), Hidden, Service::saved_messages);
                /// A preview of a web page to which a message links.
                WebPreview "web_preview" [GET "/v1/rooms/{room}/messages/{seq}/web-preview" 200] (GetWebPreview => WebPreview)
                    (Session, Read, WebPreviews, Small, Hidden, web_previews::preview);
            }
            "Files and search" {
                /// Addresses at which a browser can show uploaded files of a room without a token.
                FileAddresses "file_addresses" [POST "/v1/rooms/{room}/file-addresses" 200] (GetFileAddresses => FileAddresses)
                    (Session, Read, Commands, Large, Hidden, Service::file_addresses);
                /// Finds messages in all rooms that the caller is in.
                Search "search" [GET "/v1/search" 200] (SearchMessages => FoundMessages)
                    (Session, Read, Searches, Pages(20), Hidden, Service::search);
            }
            "People" {
                /// Sets how far a room's messages have reached the caller's devices; moves only forwards.
                MarkReceived "mark_received" [POST "/v1/rooms/{room}/received" 200] (MarkReceived => ReceivedMark)
                    (Session, Read, Commands, Small, Hidden, Service::mark_received);
                /// How far the members of a room have read and received.
                Receipts "receipts" [GET "/v1/rooms/{room}/receipts" 200] (InRoom => Receipts)
                    (Session, Read, Commands, Large, Hidden, Service::receipts);
                /// The number of unread messages and mentions in all rooms together.
                Unread "unread" [GET "/v1/me/unread" 200] (Empty => Unread)
                    (Session, Read, Commands, Small, Hidden, Service::unread);
                /// The invitations that the caller has not answered.
                Invitations "invitations" [GET "/v1/me/invitations" 200] (Empty => Invitations)
                    (Session, Read, Commands, Large, Hidden, Service::invitations);
                /// Declines an invitation.
                Decline "decline" [POST "/v1/rooms/{room}/decline" 200] (InRoom => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::decline);
                /// The caller's contacts, and the contact requests that wait.
                Contacts "contacts" [GET "/v1/me/contacts" 200] (PeoplePage => Contacts)
                    (Session, Never, Commands, Pages(100), Hidden, Service::contacts);
                /// Sends a contact request to a user.
                RequestContact "request_contact" [POST "/v1/me/contacts/{user}" 200] (OfUser => Contact)
                    (Session, Never, Requests, Small, Hidden, Service::request_contact);
                /// Accepts a contact request.
                AcceptContact "accept_contact" [POST "/v1/me/contacts/{user}/accept" 200] (OfUser => Contact)
                    (Session, Never, Commands, Small, Hidden, Service::accept_contact);
                /// Declines a contact request.
                DeclineContact "decline_contact" [POST "/v1/me/contacts/{user}/decline" 200] (OfUser => Contact)
                    (Session, Never, Commands, Small, Hidden, Service::decline_contact);
                /// Removes a contact, or withdraws a contact request.
                RemoveContact "remove_contact" [DELETE "/v1/me/contacts/{user}" 200] (OfUser => Contact)
                    (Session, Never, Commands, Small, Hidden, Service::remove_contact);
                /// The users whom the caller blocks.
                Blocks "blocks" [GET "/v1/me/blocks" 200] (PeoplePage => Blocks)
                    (Session, Never, Commands, Pages(100), Hidden, Service::blocks);
                /// Blocks a user.
                Block "block" [POST "/v1/me/blocks/{user}" 200] (OfUser => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::block);
                /// Unblocks a user.
                Unblock "unblock" [DELETE "/v1/me/blocks/{user}" 200] (OfUser => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::unblock);
                /// Finds users whose id or name begins with a text.
                FindUsers "find_users" [GET "/v1/users" 200] (FindUsers => People)
                    (Session, Read, Searches, Pages(20), Hidden, Service::find_users);
                /// The people of this server, by display name.
                People "people" [GET "/v1/people" 200] (ListPeople => People)
                    (Session, Never, Searches, Pages(50), Hidden, Service::people);
                /// The caller's privacy settings.
                Privacy "privacy" [GET "/v1/me/privacy" 200] (Empty => Privacy)
                    (Session, Never, Commands, Small, Hidden, Service::privacy);
                /// Changes the caller's privacy settings.
                SetPrivacy "set_privacy" [PATCH "/v1/me/privacy" 200] (SetPrivacy => Privacy)
                    (Session, Never, Commands, Small, Hidden, Service::set_privacy);
            }
            "Notifications" {
                /// Says which room the caller's device shows while somebody uses it.
                Focus "focus" [POST "/v1/me/focus" 200] (SetFocus => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::focus);
                /// Registers the caller's device for notifications.
                Subscribe "subscribe" [POST "/v1/me/push" 200] (Subscribe => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::subscribe);
                /// Ends the notifications of the caller's device.
                Unsubscribe "unsubscribe" [DELETE "/v1/me/push" 200] (Empty => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::unsubscribe);
                /// The caller's settings for notifications.
                NotificationSettings "notification_settings" [GET "/v1/me/notifications" 200] (Empty => NotificationSettings)
                    (Session, Never, Commands, Small, Hidden, Service::notification_settings);
                /// Changes the caller's settings for notifications.
                SetNotifications "set_notification_settings" [PATCH "/v1/me/notifications" 200] (SetNotifications => NotificationSettings)
                    (Session, Never, Commands, Small, Hidden, Service::set_notification_settings);
                /// Says that an open page showed a notification itself.
                NotificationShown "notification_shown" [POST "/v1/me/notifications/shown" 200] (NotificationShown => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::notification_shown);
                /// What concerned the caller, newest first.
                Inbox "inbox" [GET "/v1/me/inbox" 200] (InboxPage => Inbox)
                    (Session, Never, Commands, Pages(50), Hidden, Service::inbox);
                /// Marks entries of the caller's inbox as read.
                ReadInbox "read_inbox" [POST "/v1/me/inbox/read" 200] (ReadInbox => InboxUnread)
                    (Session, Never, Commands, Small, Hidden, Service::read_inbox);
            }
            "Safety" {
                /// Reports a message or a user to the staff.
                Report "report" [POST "/v1/reports" 201] (MakeReport => Reported)
                    (Session, Never, Reports, Small, Hidden, Service::report);
                /// The reports in one state, for the staff.
                Reports "reports" [GET "/v1/reports" 200] (ReportsPage => Reports)
                    (Session, Never, Commands, Pages(20), Hidden, Service::reports);
                /// Changes the state of a report.
                MoveReport "move_report" [PATCH "/v1/reports/{report}" 200] (MoveReport => Report)
                    (Session, Never, Commands, Small, Hidden, Service::move_report);
                /// Deletes the message that a report is about, for the staff.
                DeleteReported "delete_reported" [DELETE "/v1/reports/{report}/message" 200] (OfReport => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::delete_reported);
                /// The staff of the cluster.
                Staff "staff" [GET "/v1/staff" 200] (Empty => Staff)
                    (Session, Never, Commands, Small, Hidden, Service::staff);
                /// Gives a user a role in the staff, or takes it away.
                Appoint "appoint" [POST "/v1/staff/{user}" 200] (Appoint => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::appoint);
                /// Suspends a user from the whole cluster.
                Suspend "suspend" [POST "/v1/suspensions/{user}" 200] (Suspend => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::suspend);
                /// Lifts the suspension of a user.
                Restore "restore" [DELETE "/v1/suspensions/{user}" 200] (OfUser => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::restore);
                /// The suspended users.
                Suspensions "suspensions" [GET "/v1/suspensions" 200] (SuspensionsPage => Suspensions)
                    (Session, Never, Commands, Pages(100), Hidden, Service::suspensions);
                /// Makes an invitation to sign up, for admins.
                InviteToSignUp "invite_to_sign_up" [POST "/v1/sign-up/invitations" 201] (InviteToSignUp => SignUpInvitation)
                    (Session, Never, Commands, Small, Hidden, Service::invite_to_sign_up);
                /// The valid invitations to sign up, for the staff.
                SignUpInvitations "sign_up_invitations" [GET "/v1/sign-up/invitations" 200] (Empty => SignUpInvitations)
                    (Session, Never, Commands, Large, Hidden, Service::sign_up_invitations);
                /// Revokes an invitation to sign up, for admins.
                RevokeSignUpInvitation "revoke_sign_up_invitation" [DELETE "/v1/sign-up/invitations/{link}" 200] (RevokeSignUpInvitation => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::revoke_sign_up_invitation);
                /// The audit log: what the staff and the moderators of rooms did.
                Audit "audit" [GET "/v1/audit" 200] (AuditPage => Audit)
                    (Session, Never, Commands, Pages(50), Hidden, Service::audit);
                /// The accounts of the cluster, for the staff.
                Accounts "accounts" [GET "/v1/accounts" 200] (FindAccounts => Accounts)
                    (Session, Never, Commands, Pages(50), Hidden, Service::accounts);
                /// An account with its sessions, for the staff.
                Account "account" [GET "/v1/accounts/{user}" 200] (OfUser => AccountWithSessions)
                    (Session, Never, Commands, Small, Hidden, Service::account);
                /// Ends a session of another user, for the staff.
                EndSession "end_session" [DELETE "/v1/accounts/{user}/sessions/{session}" 200] (EndSession => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::end_session);
                /// Gives another user a new password, for admins.
                RenewPassword "renew_password" [POST "/v1/accounts/{user}/password" 200] (OfUser => RenewedPassword)
                    (Session, Never, Passwords, Small, Hidden, Service::renew_password);
                /// Lets somebody who logs in elsewhere have a new account after an operator deleted theirs, for admins.
                Readmit "readmit" [POST "/v1/accounts/{user}/readmit" 200] (OfUser => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::readmit);
                /// The rooms of the cluster but direct ones, for the staff.
                AllRooms "all_rooms" [GET "/v1/all-rooms" 200] (FindAllRooms => AllRooms)
                    (Session, Never, Commands, Pages(50), Hidden, Service::all_rooms);
                /// A room and its members, for the staff.
                InspectRoom "inspect_room" [GET "/v1/all-rooms/{room}" 200] (InspectRoom => InspectedRoom)
                    (Session, Never, Commands, Pages(100), Hidden, Service::inspect_room);
                /// Archives any room but a direct one, for the staff.
                ArchiveAnyRoom "archive_any_room" [POST "/v1/all-rooms/{room}/archive" 200] (InRoom => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::archive_any_room);
                /// Takes any room out of the archive, for the staff.
                UnarchiveAnyRoom "unarchive_any_room" [POST "/v1/all-rooms/{room}/unarchive" 200] (InRoom => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::unarchive_any_room);
                /// Deletes any room but a direct one, for admins.
                DeleteAnyRoom "delete_any_room" [DELETE "/v1/all-rooms/{room}" 200] (InRoom => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::delete_any_room);
                /// The rooms that everybody is brought into, for the staff.
                DefaultRooms "default_rooms" [GET "/v1/default-rooms" 200] (Empty => DefaultRooms)
                    (Session, Never, Commands, Large, Hidden, Service::default_rooms);
                /// Marks a room as one that everybody is brought into, or takes the mark away, for admins.
                SetDefaultRoom "set_default_room" [POST "/v1/default-rooms/{room}" 200] (SetDefaultRoom => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::set_default_room);
                /// While there is no admin: the command that makes the caller the first.
                FirstAdmin "first_admin" [GET "/v1/first-admin" 200] (Empty => FirstAdmin)
                    (Session, Never, Commands, Small, Hidden, accounts::first_admin);
                /// The settings of the running cluster and who changed them, for admins.
                Tunables "tunables" [GET "/v1/tunables" 200] (Empty => TunedSettings)
                    (Session, Never, Commands, Large, Hidden, tunables::list);
                /// Changes a setting on all nodes, for admins.
                Tune "tune" [PATCH "/v1/tunables" 200] (TuneSetting => TunedSettings)
                    (Session, Never, Commands, Large, Hidden, tunables::tune);
            }
            "Bots and webhooks" {
                /// Creates a bot that belongs to the caller.
                CreateBot "create_bot" [POST "/v1/me/bots" 201] (CreateBot => Profile)
                    (Session, Never, Requests, Small, Shown, Service::create_bot);
                /// The caller's bots.
                Bots "bots" [GET "/v1/me/bots" 200] (Empty => Bots)
                    (Session, Never, Commands, Small, Hidden, Service::bots);
                /// Deletes a bot of the caller.
                DeleteBot "delete_bot" [DELETE "/v1/me/bots/{bot}" 200] (OfBot => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::delete_bot);
                /// Gives a bot of the caller a token.
                CreateBotToken "create_bot_token" [POST "/v1/me/bots/{bot}/tokens" 201] (CreateBotToken => NewBotToken)
                    (Session, Never, Commands, Small, Hidden, Service::create_bot_token);
                /// The tokens of a bot of the caller.
                BotTokens "bot_tokens" [GET "/v1/me/bots/{bot}/tokens" 200] (OfBot => BotTokens)
                    (Session, Never, Commands, Small, Hidden, Service::bot_tokens);
                /// Ends a token of a bot of the caller.
                RevokeBotToken "revoke_bot_token" [DELETE "/v1/me/bots/{bot}/tokens/{session}" 200] (RevokeBotToken => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::revoke_bot_token);
                /// Creates a webhook of a room: a URL at which programs post messages, and on request an address to which
                /// the room's events are posted.
                CreateWebhook "create_webhook" [POST "/v1/rooms/{room}/webhooks" 201] (CreateWebhook => NewWebhook)
                    (Session, Rooms + Send, Requests, Small, Shown, webhooks::create);
                /// The webhooks of a room.
                Webhooks "webhooks" [GET "/v1/rooms/{room}/webhooks" 200] (InRoom => Webhooks)
                    (Session, Rooms, Commands, Large, Hidden, Service::webhooks);
                /// Deletes a webhook of a room.
                DeleteWebhook "delete_webhook" [DELETE "/v1/rooms/{room}/webhooks/{webhook}" 200] (OfWebhook => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::delete_webhook);
                /// Switches a webhook on again, from where it stopped, and makes it the caller's.
                ResumeWebhook "resume_webhook" [POST "/v1/rooms/{room}/webhooks/{webhook}/resume" 200] (OfWebhook => Empty)
                    (Session, Rooms, Commands, Small, Hidden, Service::resume_webhook);
                /// The programs to which a room's events are posted, for all its members.
                Listeners "listeners" [GET "/v1/rooms/{room}/listeners" 200] (InRoom => RoomListeners)
                    (Session, Read, Commands, Small, Hidden, Service::listeners);
            }
            "Presence and typing" {
                /// The presence of users.
                Presence "presence" [POST "/v1/presence" 200] (GetPresence => Presences)
                    (Session, Read, Commands, Large, Hidden, Service::presence);
                /// Changes the presence and status that others see of the caller.
                SetPresence "set_presence" [PATCH "/v1/me/presence" 200] (SetPresence => MyPresence)
                    (Session, Send, Commands, Small, Shown, Service::set_presence);
                /// Says whether the caller is typing in a room.
                Typing "typing" [POST "/v1/rooms/{room}/typing" 200] (SetTyping => Empty)
                    (Session, Send, Commands, Small, Hidden, Service::typing);
            }
            "Server keys" {
                /// The keys of products' servers, for admins.
                ServerKeys "server_keys" [GET "/v1/server-keys" 200] (Empty => ServerKeys)
                    (Session, Never, Commands, Large, Hidden, Service::server_keys);
                /// Ends a server key, for admins.
                RevokeServerKey "revoke_server_key" [DELETE "/v1/server-keys/{id}" 200] (OfServerKey => Empty)
                    (Session, Never, Commands, Small, Hidden, Service::revoke_server_key);
                /// Creates or updates the user to whom the product's tokens with this subject lead, for server keys.
                ServerUser "server_user" [POST "/v1/server/users" 200] (PutServerUser => Profile)
                    (Session, OnlyKeys + KeyUsers, Commands, Small, Shown, server::user);
                /// Makes a room with its members, or finds the one with this key, for server keys.
                ServerRoom "server_room" [POST "/v1/server/rooms" 200] (MakeServerRoom => Room)
                    (Session, OnlyKeys + KeyRooms, Commands, Small, Shown, Service::server_room);
                /// Changes a room's title, topic or data, for server keys.
                ServerSetRoom "server_set_room" [PATCH "/v1/server/rooms/{room}" 200] (SetServerRoom => Room)
                    (Session, OnlyKeys + KeyRooms, Commands, Small, Shown, Service::server_set_room);
                /// Makes a user a member without an invitation, for server keys.
                ServerAddMember "server_add_member" [POST "/v1/server/rooms/{room}/members/{user}" 200] (AddServerMember => Empty)
                    (Session, OnlyKeys + KeyRooms, Commands, Small, Hidden, Service::server_add_member);
                /// Removes a member, for server keys.
                ServerRemoveMember "server_remove_member" [DELETE "/v1/server/rooms/{room}/members/{user}" 200] (UserInRoom => Empty)
                    (Session, OnlyKeys + KeyRooms, Commands, Small, Hidden, Service::server_remove_member);
                /// Sends a message as a member or as the system, for server keys.
                ServerSend "server_send" [POST "/v1/server/rooms/{room}/messages" 201] (ServerSend => Sent)
                    (Ordered, OnlyKeys + KeySend, Commands, Small, Shown, sending::server_send);
            }
            "Buttons and commands" {
                /// Presses a button of a message.
                Press "press" [POST "/v1/rooms/{room}/messages/{seq}/presses" 200] (PressButton => Sent)
                    (Session, Never, Commands, Small, Hidden, Service::press);
                /// Names the commands of the calling bot.
                SetCommands "set_commands" [POST "/v1/me/commands" 200] (OwnCommands => OwnCommands)
                    (Session, Send, Commands, Small, Shown, Service::set_commands);
                /// The commands of a room's bots.
                Commands "commands" [GET "/v1/rooms/{room}/commands" 200] (InRoom => OfferedCommands)
                    (Session, Read, Commands, Large, Hidden, Service::commands);
            }
            "One webhook for all rooms" {
                /// Sets the address to which the events of a bot's rooms are posted; with a server key, of all rooms.
                SetMyWebhook "set_my_webhook" [POST "/v1/me/webhook" 200] (SetMyWebhook => MyWebhook)
                    (Session, Read + KeyWebhook, Requests, Small, Hidden, Service::set_my_webhook);
                /// The webhook of the calling bot, or of the product.
                MyWebhook "my_webhook" [GET "/v1/me/webhook" 200] (Empty => MyWebhook)
                    (Session, Read + KeyWebhook, Commands, Small, Hidden, Service::my_webhook);
                /// Deletes the webhook of the calling bot, or of the product.
                DeleteMyWebhook "delete_my_webhook" [DELETE "/v1/me/webhook" 200] (Empty => Empty)
                    (Session, Read + KeyWebhook, Commands, Small, Hidden, Service::delete_my_webhook);
            }
            "Live messages" {
                /// Adds a part to a message that was sent with `live`.
                Append "append" [POST "/v1/rooms/{room}/messages/{seq}/parts" 200] (AppendPart => PartAppended)
                    (Session, Send + KeySend, Parts, Small, Hidden, Service::append);
                /// Ends a live message. The answer means that its whole text is on stable storage.
                Finish "finish" [POST "/v1/rooms/{room}/messages/{seq}/finish" 200] (FinishMessage => Sent)
                    (Session, Send + KeySend, Commands, Small, Shown, Service::finish);
                /// The text of a live message so far.
                LiveText "live_text" [GET "/v1/rooms/{room}/messages/{seq}/live" 200] (AtMessage => TextSoFar)
                    (Session, Read + KeySend, Commands, Large, Hidden, Service::live_text);
                /// Asks the sender of a live message to stop.
                AskToStop "ask_to_stop" [POST "/v1/rooms/{room}/messages/{seq}/stop" 200] (AtMessage => Empty)
                    (Session, Send, Commands, Small, Hidden, Service::ask_to_stop);
            }
        }
    };
}
pub use for_each_operation;

//! The finer causes of errors, by which a client chooses its own words for its user.

macro_rules! reasons {
    ($( $(#[doc = $doc:literal])* $reason:ident = $name:literal; )*) => {
        /// The cause of an error whose kind has several.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum ErrorReason {
            $( $(#[doc = $doc])* $reason, )*
        }

        impl ErrorReason {
            /// All reasons.
            pub const ALL: &'static [Self] = &[$( Self::$reason, )*];

            /// The name.
            pub const fn name(self) -> &'static str {
                match self { $( Self::$reason => $name, )* }
            }
        }
    };
}

reasons! {
    /// A newer login has ended the session.
    TooManySessions = "too_many_sessions";
    /// The session was ended with `wipe`, or the account was deleted. Delete what you have stored.
    Wiped = "wiped";
    /// The caller is logged in, and has sent a wrong password.
    WrongPassword = "wrong_password";
    /// The password was handed out, and not changed in time.
    PasswordExpired = "password_expired";
    /// The new password has too few characters.
    PasswordShort = "password_short";
    /// The new password is too common.
    PasswordCommon = "password_common";
    /// The new password is too like a name.
    PasswordLikeName = "password_like_name";
    /// The new password is the old one.
    PasswordUnchanged = "password_unchanged";
    /// The password was changed meanwhile.
    PasswordChanged = "password_changed";
    /// The login at the provider is that of somebody else.
    OtherLogin = "other_login";
    /// Too many wrong passwords or codes were tried.
    TooManyAttempts = "too_many_attempts";
    /// Too many mails were sent.
    TooManyMails = "too_many_mails";
    /// The account has a second factor already.
    HasSecondFactor = "has_second_factor";
    /// The account has no such second factor.
    NoSecondFactor = "no_second_factor";
    /// The caller needs a second factor to demand one.
    NeedsSecondFactor = "needs_second_factor";
    /// There is no such user.
    NoUser = "no_user";
    /// There is no such room, or the caller may not see it.
    NoRoom = "no_room";
    /// There is no such message.
    NoMessage = "no_message";
    /// There is no such unsent upload.
    NoFile = "no_file";
    /// The caller, or the user, is not in the room.
    NotMember = "not_member";
    /// The room is entered by invitation.
    InviteOnly = "invite_only";
    /// Whoever sent the invitation may no longer invite.
    InviterLostRight = "inviter_lost_right";
    /// A direct room does not allow it.
    DirectRoom = "direct_room";
    /// The owner must hand the room over first.
    OwnerLeaves = "owner_leaves";
    /// The room has `limit` places, and all are taken.
    RoomFull = "room_full";
    /// Another member has the nickname.
    NicknameTaken = "nickname_taken";
    /// There are `limit` of these already.
    TooMany = "too_many";
    /// `user` is in `limit` rooms already.
    TooManyRooms = "too_many_rooms";
    /// `user` has `limit` invitations already.
    TooManyInvitations = "too_many_invitations";
    /// The file has more than `limit` bytes.
    FileTooLarge = "file_too_large";
    /// The user's files would take more than `limit` bytes.
    UserStorageFull = "user_storage_full";
    /// All files would take more than `limit` bytes.
    ServerStorageFull = "server_storage_full";
    /// The user has `limit` unfinished uploads.
    TooManyUploads = "too_many_uploads";
    /// The poll has ended.
    PollEnded = "poll_ended";
    /// The message no longer has the button.
    NoButton = "no_button";
    /// The live message has not ended.
    StillWriting = "still_writing";
    /// The user does not accept this from the caller.
    Private = "private";
    /// The caller has blocked the user.
    BlockedByYou = "blocked_by_you";
    /// The user has not asked to be a contact.
    NotAsked = "not_asked";
    /// The user is the caller.
    Yourself = "yourself";
    /// It is for the staff, or for its admins.
    NotStaff = "not_staff";
    /// The user is on the staff.
    OfStaff = "of_staff";
    /// Somebody else has taken the report.
    ReportTaken = "report_taken";
    /// The report must be taken first.
    ReportNotTaken = "report_not_taken";
    /// The report is closed.
    ReportClosed = "report_closed";
    /// The text has a word that is not allowed.
    ForbiddenWord = "forbidden_word";
    /// The text has a link that is not allowed.
    ForbiddenLink = "forbidden_link";
}

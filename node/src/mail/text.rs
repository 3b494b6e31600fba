//! What the mails say, as plain text.

use madang_model::id::UserId;
use madang_model::row::AccountChange;
use madang_protocol::people::notifications::Language;
use madang_service::notifications::account_change_text;
use madang_service::service::{MailedLink, MailedNotice};

/// A mail to a user.
pub enum OutgoingMail {
    /// The link that confirms an address.
    Confirm(MailedLink, Language),
    /// A reset link.
    Reset(MailedLink, Language),
    /// A change of the account. It is in both languages, since somebody else may have made the request.
    Notice(MailedNotice),
}

impl OutgoingMail {
    /// The account and the address.
    pub(super) fn recipient(&self) -> (&UserId, &str) {
        match self {
            Self::Confirm(link, _) | Self::Reset(link, _) => (&link.user, &link.address),
            Self::Notice(notice) => (&notice.user, &notice.address),
        }
    }

    /// The secret of its link, if it has one.
    pub fn code(&self) -> Option<&str> {
        match self {
            Self::Confirm(link, _) | Self::Reset(link, _) => Some(&link.code),
            Self::Notice(_) => None,
        }
    }
}

/// `page` is where the chat page is. Mail programs turn text into links, so a mail has no display name, and the user name
/// comes after the link.
pub(super) fn subject_and_body(mail: &OutgoingMail, page: &str) -> (&'static str, String) {
    let ((user, _), code) = (mail.recipient(), mail.code().unwrap_or_default());
    match mail {
        OutgoingMail::Notice(notice) => {
            let (english, korean) = account_change_text(notice.change);
            let (advice, korean_advice) = advice(notice.change);
            let body = format!(
                "{english}.\n{advice}\n\n{korean}.\n{korean_advice}\n\n\
                 {page}\n\nAccount / 계정: \"{user}\"\n"
            );
            ("A change of your account / 계정 보안 알림", body)
        }
        OutgoingMail::Confirm(_, Language::En) => (
            "Confirm your mail address",
            format!(
                "An account at {page} wants to use this address to reset a forgotten password.\n\n\
                 If that is you, open this link within 24 hours:\n\n{page}/#confirm-mail/{code}\n\n\
                 The account is \"{user}\". If it is not yours, ignore this mail.\n"
            ),
        ),
        OutgoingMail::Confirm(_, Language::Ko) => (
            "메일 주소를 확인해 주세요",
            format!(
                "{page} 의 한 계정이 비밀번호를 잊었을 때 쓸 주소로 이 주소를 등록했어요.\n\n\
                 본인이 맞다면 24시간 안에 아래 링크를 열어 주세요.\n\n{page}/#confirm-mail/{code}\n\n\
                 계정: \"{user}\"\n\n본인이 아니라면 이 메일을 무시해 주세요.\n"
            ),
        ),
        OutgoingMail::Reset(_, Language::En) => (
            "Choose a new password",
            format!(
                "To choose a new password, open this link within an \
                 hour. It works once.\n\n{page}/#reset/{code}\n\n\
                 Account: \"{user}\"\n\nIf you did not ask for it, ignore this mail. Your password stays as it is.\n"
            ),
        ),
        OutgoingMail::Reset(_, Language::Ko) => (
            "새 비밀번호를 정해 주세요",
            format!(
                "새 비밀번호를 정하려면 1시간 안에 아래 링크를 열어 \
                 주세요. 한 번만 쓸 수 있어요.\n\n{page}/#reset/{code}\n\n\
                 계정: \"{user}\"\n\n요청한 적이 없다면 이 메일을 무시해 주세요. 비밀번호는 바뀌지 않아요.\n"
            ),
        ),
    }
}

pub(super) fn of_test(page: &str) -> (&'static str, String) {
    (
        "Test mail / 테스트 메일",
        format!("This chat can send mail.\n이 채팅 서버에서 메일을 보낼 수 있어요.\n\n{page}\n"),
    )
}

/// What the user can do about a change, in English and in Korean.
fn advice(change: AccountChange) -> (&'static str, &'static str) {
    use AccountChange::{
        Deleted, MailRemoved, PasswordChanged, PasswordGiven, PasswordReset, Restored, RoleChanged, Suspended,
    };
    match change {
        MailRemoved => (
            "A new password removes an address that was entered on another device or before the last login. To get reset \
             links again, add the address in your account. If you changed nothing, ask an admin for help.",
            "비밀번호를 바꾸면 다른 기기나 이전 로그인에서 등록한 주소가 삭제돼요. 재설정 링크를 받으려면 계정에서 주소를 \
             다시 등록해 주세요. 바꾼 적이 없다면 관리자에게 알려 주세요.",
        ),
        PasswordChanged | PasswordReset | PasswordGiven | RoleChanged | Suspended | Restored | Deleted => {
            ("If you did not expect this, ask an admin.", "모르는 일이라면 관리자에게 문의해 주세요.")
        }
        _ => (
            "If you did not expect this, change your password now, or ask an admin for help.",
            "모르는 일이라면 지금 비밀번호를 바꾸거나 관리자에게 알려 주세요.",
        ),
    }
}

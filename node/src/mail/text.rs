//! What the mails say, as plain text.

use madang_protocol::people::notifications::Language;
use madang_service::service::MailedLink;

/// What a mail is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum MailKind {
    Confirm,
    Reset,
}

/// `page` is where the chat page is. Mail programs turn text into links, so a mail has no display name, and the user name
/// comes after the link.
pub(super) fn subject_and_body(
    kind: MailKind,
    link: &MailedLink,
    page: &str,
    language: Language,
) -> (&'static str, String) {
    let MailedLink { user, code, .. } = link;
    match (kind, language) {
        (MailKind::Confirm, Language::En) => (
            "Confirm your mail address",
            format!(
                "An account at {page} wants to use this address to reset a forgotten password.\n\n\
                 If that is you, open this link within 24 hours:\n\n{page}/#confirm-mail/{code}\n\n\
                 The account is \"{user}\". If it is not yours, ignore this mail.\n"
            ),
        ),
        (MailKind::Confirm, Language::Ko) => (
            "메일 주소를 확인해 주세요",
            format!(
                "{page} 의 한 계정이 비밀번호를 잊었을 때 쓸 주소로 이 주소를 등록했어요.\n\n\
                 본인이 맞다면 24시간 안에 아래 링크를 열어 주세요.\n\n{page}/#confirm-mail/{code}\n\n\
                 계정: \"{user}\"\n\n본인이 아니라면 이 메일을 무시해 주세요.\n"
            ),
        ),
        (MailKind::Reset, Language::En) => (
            "Choose a new password",
            format!(
                "To choose a new password, open this link within an \
                 hour. It works once.\n\n{page}/#reset/{code}\n\n\
                 Account: \"{user}\"\n\nIf you did not ask for it, ignore this mail. Your password stays as it is.\n"
            ),
        ),
        (MailKind::Reset, Language::Ko) => (
            "새 비밀번호를 정해 주세요",
            format!(
                "새 비밀번호를 정하려면 1시간 안에 아래 링크를 열어 \
                 주세요. 한 번만 쓸 수 있어요.\n\n{page}/#reset/{code}\n\n\
                 계정: \"{user}\"\n\n요청한 적이 없다면 이 메일을 무시해 주세요. 비밀번호는 바뀌지 않아요.\n"
            ),
        ),
    }
}

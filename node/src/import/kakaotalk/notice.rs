//! The lines that KakaoTalk itself writes between messages, in Korean and English.

/// What a notice says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NoticeKind {
    Joined,
    Invited,
    Left,
    Removed,
    /// Somebody has become the host.
    Host,
    /// A message was here.
    Deleted,
    /// Nothing that changes who is in the room.
    Other,
}

/// A notice is a whole line of one of these forms. The last `*` is whom it concerns.
const FORMS: [(&str, NoticeKind); 38] = [
    ("*님이 들어왔습니다.", NoticeKind::Joined),
    ("* joined this chatroom.", NoticeKind::Joined),
    ("* has joined.", NoticeKind::Joined),
    ("*님이 *님을 초대했습니다.", NoticeKind::Invited),
    ("*님이 *님을 초대하였습니다.", NoticeKind::Invited),
    ("*님을 초대했습니다.", NoticeKind::Invited),
    ("*님을 초대하였습니다.", NoticeKind::Invited),
    ("*님이 나갔습니다.", NoticeKind::Left),
    ("*님이 퇴장했습니다.", NoticeKind::Left),
    ("* left this chatroom.", NoticeKind::Left),
    ("* has left.", NoticeKind::Left),
    ("*님이 *님을 내보냈습니다.", NoticeKind::Removed),
    ("*님을 내보냈습니다.", NoticeKind::Removed),
    ("*님을 내보냈습니다", NoticeKind::Removed),
    ("* has been removed from this chatroom.", NoticeKind::Removed),
    ("*님이 방장이 되었습니다.", NoticeKind::Host),
    ("방장이 *님에서 *님으로 변경되었습니다.", NoticeKind::Host),
    ("The host has been reassigned from * to *.", NoticeKind::Host),
    ("삭제된 메시지입니다.", NoticeKind::Deleted),
    ("메시지가 삭제되었습니다.", NoticeKind::Deleted),
    ("관리자가 메시지를 가렸습니다.", NoticeKind::Deleted),
    ("채팅방 관리자가 메시지를 가렸습니다.", NoticeKind::Deleted),
    ("관리자가 *개의 메시지를 가렸습니다.", NoticeKind::Deleted),
    ("채팅방 관리자가 *개의 메시지를 가렸습니다.", NoticeKind::Deleted),
    ("This message was deleted.", NoticeKind::Deleted),
    ("The message has been deleted.", NoticeKind::Deleted),
    ("This message has been hidden by the chatroom managers.", NoticeKind::Deleted),
    ("*님이 부방장이 되었습니다.", NoticeKind::Other),
    ("*님이 부방장에서 해제되었습니다.", NoticeKind::Other),
    ("* has been assigned as the admin.", NoticeKind::Other),
    ("*님은 참여자 관리와 채팅방 관리에 신경써주세요!", NoticeKind::Other),
    ("관리자만 말하기 기능이 활성화되었습니다.", NoticeKind::Other),
    ("관리자만 말하기 기능이 해제되었습니다.", NoticeKind::Other),
    ("팀 이름이 변경되었습니다.", NoticeKind::Other),
    ("불법촬영물 식별 및 게재제한 안내", NoticeKind::Other),
    ("*님이 방장이 되어 팀채팅을 시작했어요!", NoticeKind::Host),
    ("*님이 방장이 되어 팀채팅을 시작했어요!🥳", NoticeKind::Host),
    ("* invited *.", NoticeKind::Invited),
];
/// How the warnings of open chats begin: behind a join, or in a line of their own.
const WARNINGS: [&str; 3] = [
    "타인, 기관 등의 사칭에 유의해 주세요.",
    "운영정책을 위반한 메시지로 신고 접수 시",
    "You may temporarily be banned from using KakaoTalk",
];
/// What stands between those who were invited at once.
const BETWEEN_NAMES: [&str; 4] = ["님, ", "님과 ", ", ", " and "];
/// No names, but how people begin sentences.
const PRONOUNS: [&str; 5] = ["I", "We", "He", "She", "They"];
/// A longer line is no notice, though it names all who were invited at once.
const LINE_BYTES_MAX: usize = 16 * 1024;

/// A line of a known form.
pub(super) struct ChatNotice<'a> {
    pub(super) kind: NoticeKind,
    /// The first name in it.
    pub(super) subject: &'a str,
    /// The last name, or list of names.
    whom: &'a str,
    form: &'static str,
}

impl<'a> ChatNotice<'a> {
    /// Reads one line.
    pub(super) fn read(line: &'a str) -> Option<Self> {
        let line = line.trim();
        if line.is_empty() || line.len() > LINE_BYTES_MAX || line.contains('\n') {
            return None;
        }
        let line = match WARNINGS.iter().find_map(|warning| line.split_once(warning)) {
            Some(("", _)) => return Some(Self { kind: NoticeKind::Other, subject: "", whom: "", form: "" }),
            Some((before, _)) => before.trim_end(),
            None => line,
        };
        FORMS.iter().find_map(|&(form, kind)| {
            let (subject, whom) = blanks(form, line)?;
            Some(Self { kind, subject: subject.trim(), whom: whom.trim(), form })
        })
    }

    /// Reads lines that must all be notices. The first one counts.
    pub(super) fn read_all(text: &'a str) -> Option<Self> {
        let mut notices = text.lines().filter(|line| !line.trim().is_empty()).map(Self::read);
        notices.next()?.filter(|_| notices.all(|notice| notice.is_some()))
    }

    /// Whom it concerns.
    pub(super) fn names(&self) -> Vec<&'a str> {
        if self.kind != NoticeKind::Invited {
            return vec![self.whom];
        }
        // macOS leaves the last name out.
        let mut names = vec![self.whom.strip_suffix(" and").unwrap_or(self.whom)];
        for between in BETWEEN_NAMES {
            names = names.into_iter().flat_map(|names| names.split(between)).collect();
        }
        names.into_iter().map(str::trim).collect()
    }

    /// Whether it reads like something that people say, unless its subject is somebody in the chat: "The last bus has
    /// left.", "We invited them."
    pub(super) fn is_everyday(&self) -> bool {
        let is_name = |name: &str| !name.starts_with(char::is_lowercase) && !PRONOUNS.contains(&name);
        match self.form {
            "* has joined." | "* has left." => true,
            "* invited *." => !self.subject.split(' ').all(is_name) || !self.names().into_iter().all(is_name),
            _ => false,
        }
    }
}

/// Whether a text stands where a message was deleted, with its author's name or without.
pub(super) fn is_deleted(text: &str) -> bool {
    let forms = FORMS.iter().filter(|(_, kind)| *kind == NoticeKind::Deleted);
    let mut counts = forms.filter_map(|(form, _)| blanks(form, text.trim()));
    counts.any(|(count, _)| count.bytes().all(|byte| byte.is_ascii_digit()))
}

/// What stands for the first and the last `*` of a form with at most two, if the line has that form.
pub(super) fn blanks<'a>(form: &str, line: &'a str) -> Option<(&'a str, &'a str)> {
    let Some((before, rest)) = form.split_once('*') else { return (form == line).then_some(("", "")) };
    let line = line.strip_prefix(before)?;
    match rest.split_once('*') {
        Some((between, behind)) => line.strip_suffix(behind)?.split_once(between),
        None => line.strip_suffix(rest).map(|name| (name, name)),
    }
}

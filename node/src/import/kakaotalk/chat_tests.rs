//! What a chat becomes: its room, its people, and its messages from one file or several.

use jiff::Timestamp;

use super::*;
use crate::import::remarks::LeftOut;

/// All that is read of a chat.
pub(super) struct ReadChat {
    export: KakaoTalkExport,
    pub(super) room: ExportedRoom,
    /// The messages as `day time name: text`.
    pub(super) said: Vec<String>,
    pub(super) people: Vec<String>,
    pub(super) remarks: Remarks,
}

impl ReadChat {
    pub(super) fn doubts(&self, words: &str) -> bool {
        self.remarks.doubts.iter().any(|doubt| doubt.contains(words))
    }
}

pub(super) fn read_files(files: &[(&str, &str)]) -> Result<ReadChat, ImportError> {
    let zone = TimeZone::get("Asia/Seoul").unwrap();
    let files =
        files.iter().map(|(name, text)| NamedText { name: (*name).to_owned(), text: (*text).to_owned() });
    let options = ReadOptions { unpacked_bytes_max: 1 << 20, time_zone: Some(zone.clone()), title: None };
    let export = KakaoTalkExport::read(Path::new("export"), files.collect(), &options)?;
    let shown = |message: &ExportedMessage| {
        let at =
            Timestamp::from_millisecond(message.at_ms.cast_signed()).unwrap().to_zoned_datetime(zone.clone());
        format!("{} {}: {}", at.strftime("%d %H:%M"), message.by, message.text)
    };
    let mut remarks = Remarks::default();
    let said = export.messages(0, &mut remarks).iter().map(shown).collect();
    Ok(ReadChat { room: export.room[0].clone(), said, people: export.people(), remarks, export })
}

pub(super) fn read(text: &str) -> ReadChat {
    read_files(&[("a.txt", text)]).unwrap()
}

pub(super) fn refusal(files: &[(&str, &str)]) -> String {
    read_files(files).err().expect("it is refused").to_string()
}

/// A file of 4 March 2025 that has these lines from line 5 on.
pub(super) fn windows(lines: &str) -> String {
    let day = "--------------- 2025년 3월 4일 화요일 ---------------";
    format!("산악회 님과 카카오톡 대화\n저장한 날짜 : 2025-03-10 09:00:00\n\n{day}\n{lines}\n")
        .replace('\n', "\r\n")
}

/// Likewise. `|` is between entries, which begin with their time.
pub(super) fn android(entries: &str) -> String {
    let heading = "산악회 3 카카오톡 대화\r\n저장한 날짜 : 2025년 3월 10일 오전 9:00\r\n\r\n2025년 3월 4일 오전 9:00\r\n";
    entries.split('|').fold(heading.to_owned(), |file, entry| file + "2025년 3월 4일 오전 " + entry + "\r\n")
}

/// A file of an iPhone, whose first line is its name.
fn iphone(name: &str, entries: &str) -> (String, String) {
    let heading = format!("{name}\r\n저장한 날짜 : 2025. 3. 10. 오전 9:00\r\n\r\n2025년 3월 4일 화요일\r\n");
    (name.to_owned(), entries.split('|').fold(heading, |file, entry| file + "2025. 3. 4. " + entry + "\r\n"))
}

fn borrowed(files: &[(String, String)]) -> Vec<(&str, &str)> {
    files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect()
}

#[test]
fn a_longer_export_of_a_chat_has_the_same_room_and_messages() {
    let short = "2024. 3. 2. 13:05, 민지 : ㅋㅋ\n2024. 3. 2. 13:05, 민지 : ㅋㅋ\n";
    let (long, short) = (read(&format!("{short}2024. 3. 2. 13:06, 회원님 : 응\n")), read(short));
    assert_eq!((short.room.id, &short.room.earlier_ids), (long.room.id, &Vec::new()));
    assert_eq!(short.export.messages[..], long.export.messages[..2]);
    assert_eq!(short.export.messages[0].at_ms, 1_709_352_300_000, "04:05 in UTC");
    // As every release has named them.
    let cids: Vec<&str> = short.export.messages.iter().map(|message| message.cid.as_str()).collect();
    assert_eq!(
        cids,
        ["kakaotalk-5f0302411e68aec4ee449dd79159c6f4", "kakaotalk-5f0302411e68aec4ee449dd79159c6f4-1"]
    );
}

#[test]
fn the_room_of_an_earlier_release_is_found_though_it_read_another_first_message() {
    let table = |rows: &str| {
        format!("Date,User,Message\n2025-03-04 9:00,{}", rows.replace('|', "\n2025-03-04 9:00,"))
    };
    for (file, was) in [
        (windows("[민지] [오전 9:00] 안내\n2025년 4월 12일 토요일\n북문"), "안내"),
        (windows("[민지] [오전 9:00] 안내\n둘\nThe bus has left.\n택시"), "안내\n둘"),
        (windows("[민지] [오전 9:00] 안내\nJun invited Bora."), "안내\nJun invited Bora."),
        (windows("[민지] [오전 9:00] 안내\n[] [오전 9:00] 응"), "안내\n[] [오전 9:00] 응"),
        (windows("[민지] [오전 9:00] 안내\n[솔] [오전 7:00] 응"), "안내"),
        (android("9:00,  : 응|9:00, 민지 : 안내"), "안내"),
        (android("9:00, 민지 : 삭제된 메시지입니다.|9:01, 하루 : 응"), "삭제된 메시지입니다."),
        (table("민지,민지 invited Bora.|민지,응"), "민지 invited Bora."),
        (table("Jun,Jun here: the bus has left.|민지,응"), "응"),
    ] {
        let first = names::hash(MESSAGE, PROGRAM, &["2025-03-04T09:00:00", "민지", was]);
        assert_eq!(read(&file).room.earlier_ids, [room_id(&cid(&first, 0).unwrap())], "{file}");
    }
}

#[test]
fn names_that_stand_for_many_are_other_people_in_each_chat() {
    let chats = ["a", "b"].map(|text| read(&android(&format!("9:00, 민지 : {text}"))).export);
    let is_same = |name: &str| chats[0].person(name).identity == chats[1].person(name).identity;
    assert!(is_same("민지"));
    for name in ["회원님", "You", "you", "(알 수 없음)", "(알수없음)", "(Unknown)"] {
        assert!(!is_same(name), "{name}");
    }
}

#[test]
fn a_message_without_a_name_is_kept_but_makes_no_member() {
    for text in [
        windows("[] [오전 9:00] a : b\n[(알 수 없음)] [오전 9:01] 둘\n[민지] [오전 9:02] 셋"),
        android("9:00,  : a : b|9:01, (알 수 없음) : 둘|9:02, 민지 : 셋"),
        "Date,User,Message\n2025-03-04 9:00,,a : b\n2025-03-04 9:01,(알 수 없음),둘\n2025-03-04 9:02,민지,셋"
            .to_owned(),
    ] {
        let chat = read(&text);
        assert_eq!(
            chat.said,
            ["04 09:00 (Unknown): a : b", "04 09:01 (알 수 없음): 둘", "04 09:02 민지: 셋"]
        );
        assert_eq!(chat.room.members, ["민지"]);
        assert_eq!(chat.people, ["민지", "(Unknown)", "(알 수 없음)"]);
    }
}

#[test]
fn members_and_the_owner_follow_the_notices() {
    // After messages of A and B: entries, members, who is gone, a doubt.
    for (entries, members, gone, doubt) in [
        ("you : 응", "you A B", "", ""),
        ("A님이 나갔습니다.", "B", "A", "left or were removed: A"),
        ("A님이 퇴장했습니다.|C left this chatroom.", "B", "A C", "removed: A, C"),
        ("B님이 A님을 내보냈습니다.", "B", "A", "removed: A"),
        ("A has been removed from this chatroom.", "B", "A", "removed: A"),
        ("A님이 나갔습니다.|A : 응", "A B", "", "could not read in KakaoTalk: A"),
        ("A님이 나갔습니다.|B님이 C님, A님과 D님을 초대했습니다.", "A B", "", "never wrote: C, D"),
        ("A left this chatroom.|B invited C and A.", "A B", "", "could not read in KakaoTalk: A"),
        ("C님이 들어왔습니다.\n타인, 기관 등의 사칭에 유의해 주세요.|C : 응", "A B C", "", "in KakaoTalk: C"),
        (
            "회원님 : 응|방장이 A님에서 B님으로 변경되었습니다.\nB님은 참여자 관리와 채팅방 관리에 신경써주세요!",
            "B 회원님 A",
            "",
            "",
        ),
        ("B님이 방장이 되었습니다.|B님이 나갔습니다.|B : 응", "A B", "", "in KakaoTalk: B"),
        ("C님이 방장이 되었습니다.", "A B", "", "never wrote: C"),
        ("C : 서울 : 응|C : 서울님이 나갔습니다.", "A B", "C", "removed: C"),
        ("B : B님이 방장이 되었습니다.|B : A님이 나갔습니다.", "A B", "", ""),
    ] {
        let chat =
            read(&android(&format!("9:00, A : 하나|9:00, B : 둘|9:01, {}", entries.replace('|', "|9:01, "))));
        assert_eq!(chat.room.members.join(" "), members, "{entries}");
        let gone = gone.split_whitespace().map(str::to_owned).collect();
        assert_eq!(chat.room.member_list, MemberList::Partial { gone }, "{entries}");
        let is_right = if doubt.is_empty() { chat.remarks.doubts.is_empty() } else { chat.doubts(doubt) };
        assert!(is_right, "{entries}: {:?}", chat.remarks);
    }
}

#[test]
fn a_notice_that_somebody_may_have_typed_gives_no_right() {
    let begins =
        "[광고맨] [오전 9:00] 대출\n광고맨님을 내보냈습니다.\n[민지] [오전 9:05] 정리\n[하루] [오전 9:06] 네";
    let typed = "광고맨님이 들어왔습니다.\n하루님이 방장이 되었습니다.";
    let table = "Date,User,Message\n2025-03-04 9:00,광고맨,대출\n2025-03-04 9:00,민지,광고맨님을 내보냈습니다.\n\
                 2025-03-04 9:05,민지,정리\n2025-03-04 9:06,하루,네\n2025-03-04 9:06,하루,하루님이 광고맨님을 초대했습니다.\n\
                 2025-03-04 9:06,하루,하루님이 방장이 되었습니다.";
    for text in [&windows(&format!("{begins}\n{typed}")), table] {
        let chat = read(text);
        assert_eq!(chat.room.members, ["민지", "하루"]);
        assert_eq!(chat.people, ["민지", "하루", "광고맨"]);
        assert!(
            chat.doubts("`하루` may have become the host") && chat.doubts("say so: 광고맨"),
            "{:?}",
            chat.remarks
        );
    }
    let below_a_day = format!("{begins}\n--------------- 2025년 3월 5일 수요일 ---------------\n{typed}");
    assert_eq!(read(&windows(&below_a_day)).room.members, ["하루", "광고맨", "민지"]);
}

#[test]
fn titles_are_read() {
    for (file, first_line, title) in [
        ("a.txt", "개발팀 3 카카오톡 대화", "개발팀 3"),
        ("a.txt", "민지 님과 카카오톡 대화", "민지"),
        ("a.txt", "Dev with KakaoTalk Chats", "Dev"),
        ("a.txt", "KakaoTalk Chats Dev (27)", "Dev (27)"),
        ("a.txt", "KakaoTalk Chats with Dev (4 people)-1.txt", "Dev (4 people)"),
        ("a.txt", "개발팀 (4명)과 카카오톡 대화-1.txt", "개발팀 (4명)"),
        ("a.txt", "민지님과 카카오톡 대화.txt", "민지"),
        ("Talk_2025.3.10 09:00-1.txt", "Talk_2025.3.10 09:00-1.txt", "민지, 하루"),
        ("가족.txt", "Talk_2025.3.10 09:00-1.txt", "가족"),
    ] {
        let (_, text) = iphone(first_line, "9:00, 민지 : 응|9:00, 회원님 : 응|9:00, 하루 : 응");
        assert_eq!(read_files(&[(file, &text)]).unwrap().room.title, title);
    }
    let of_macos = "KakaoTalk_Chat_a_\u{1100}\u{1161}_2025-03-10-09-00-00.csv";
    let chat = read_files(&[(of_macos, "Date,User,Message\n2025-03-04 9:00,a,b")]).unwrap();
    assert_eq!(chat.room.title, "a_가");
}

#[test]
fn the_parts_of_an_iphone_are_one_chat_in_any_order() {
    let part = |number: u32| {
        iphone(
            &format!("Talk_2025.3.10 09:00-{number}.txt"),
            &format!("9:00, 민지 : ㅋㅋ|9:00, 민지 : {number}"),
        )
    };
    let mut files: Vec<_> = (1..=10).map(part).collect();
    files.sort();
    let chat = read_files(&borrowed(&files)).unwrap();
    let said =
        (1..=10).flat_map(|number| ["04 09:00 민지: ㅋㅋ".to_owned(), format!("04 09:00 민지: {number}")]);
    assert_eq!(chat.said, said.collect::<Vec<_>>());
    assert_eq!(chat.remarks, Remarks::default());
    assert!(
        read_files(&borrowed(&[part(1), part(3)]))
            .unwrap()
            .doubts("part 2 of the chat is not among the files")
    );
}

#[test]
fn exports_that_overlap_give_the_messages_of_a_whole_one() {
    let all = [
        "9:00, A : 하나",
        "9:01, A : ㅋㅋ",
        "9:01, B : 둘",
        "9:01, A : ㅋㅋ",
        "9:02, B님이 나갔습니다.",
        "9:03, A : 셋",
    ];
    let whole = read(&android(&all.join("|")));
    for (until, from) in [(1, 1), (4, 4), (4, 1), (5, 2), (2, 0), (6, 0), (6, 3)] {
        let first = android(&all[..until].join("|"));
        let second = android(&all[from..].join("|")).replace("산악회 3", "산악회 2");
        let joined = format!("{first}{}", android(&all[from..].join("|")));
        for files in
            [&[("a", &*first), ("b", &*second)][..], &[("b", &*second), ("a", &*first)], &[("a", &*joined)]]
        {
            let chat = read_files(files).unwrap();
            assert_eq!(chat.export.messages, whole.export.messages, "{until} {from}");
            assert_eq!((chat.room.id, &chat.room.members), (whole.room.id, &whole.room.members));
            let repeated = chat.remarks.left_out.get(&LeftOut::Repeated).copied().unwrap_or_default();
            assert_eq!(repeated, (until - from) as u64, "{until} {from}");
            assert!(!chat.doubts("file"), "{until} {from}: {:?}", chat.remarks);
        }
    }
    let (first, second) = (android(&all[..4].join("|")), android(all[5]));
    let chat = read_files(&[("a", &first), ("b", &second)]).unwrap();
    assert_eq!(chat.room.earlier_ids, [read(&second).room.id], "it may have been imported by itself");

    let deleted = android(&all.join("|").replace("둘", "삭제된 메시지입니다."));
    let chat = read_files(&[("a", &android(&all.join("|"))), ("b", &deleted)]).unwrap();
    assert!(chat.said == whole.said && chat.doubts("a, line 7 is not in another file"), "{:?}", chat.remarks);
}

#[test]
fn files_of_different_chats_are_refused() {
    let ours = windows("[민지] [오전 9:00] 안녕");
    let said = refusal(&[("a", &ours), ("b", &ours.replace("산악회", "산악회 2"))]);
    assert!(said.contains("the title `산악회 2`, and a has `산악회`"), "{said}");

    let untitled =
        |first: &str, second: &str| [iphone("Talk_1-1.txt", first), iphone("Talk_2-1.txt", second)];
    for (first, second, why) in [
        (
            "9:00, 회원님 : 안녕|9:10, 하루 : 네",
            "9:00, 회원님 : 안녕|9:20, 보라 : 비밀",
            "Talk_1-1.txt, line 6",
        ),
        (
            "9:00, 회원님 : 안녕|9:00, 하루 : 네",
            "9:00, 회원님 : 안녕|9:00, 보라 : 비밀",
            "line 6 is not in another",
        ),
        ("9:00, 하루 : 하나|9:20, 하루 : 둘", "9:10, 하루 : 비밀", "Talk_2-1.txt, line 5"),
        ("9:00, 회원님 : 하나|9:01, 하루 : 네", "9:10, 회원님 : 둘|9:11, 보라 : 비밀", "none of its people"),
    ] {
        let said = refusal(&borrowed(&untitled(first, second)));
        assert!(said.contains(why), "{said}");
    }
    let chat = read_files(&borrowed(&untitled("9:00, 하루 : 하나", "9:10, 하루 : 둘"))).unwrap();
    assert!(chat.doubts("neither a title nor a message shows"), "{:?}", chat.remarks);
}

#[test]
fn a_chat_that_would_take_too_much_memory_is_refused_with_the_flag_that_allows_it() {
    let half = windows(&"[민지] [오후 1:05] a\n".repeat(600_000));
    let said = refusal(&[("a.txt", &half), ("b.txt", &half)]);
    assert!(said.contains("may take 719 MiB of memory; `--unpacked-max 288` allows that"), "{said}");
}

#[test]
fn the_bot_of_an_open_chat_is_an_author_but_neither_owner_nor_member() {
    for bot in PROGRAM_NAMES {
        let chat = read(&android(&format!("9:00, {bot} : 환영합니다|9:01, 민지 : 안녕")));
        assert_eq!(chat.room.members, ["민지"]);
        assert_eq!(chat.said[0], format!("04 09:00 {bot}: 환영합니다"));
        assert_eq!(chat.export.person(bot).kind, PersonKind::Program);
    }
}

#[test]
fn the_notice_of_several_hidden_messages_is_understood_and_left_out() {
    let hidden = "채팅방 관리자가 3개의 메시지를 가렸습니다.";
    for file in [
        android(&format!("9:00, 민지 : 안녕|9:01, {hidden}")),
        android("9:00, 민지 : 안녕|9:01, 관리자가 12개의 메시지를 가렸습니다."),
        windows(&format!("[민지] [오전 9:00] 안녕\n{hidden}")),
        format!("Date,User,Message\n2025-03-04 9:00,민지,안녕\n2025-03-04 9:01,채팅방 관리자,{hidden}"),
    ] {
        let chat = read(&file);
        assert_eq!(chat.said, ["04 09:00 민지: 안녕"], "{file}");
        assert!(!chat.doubts("not understood"), "{:?}", chat.remarks);
    }
    assert_eq!(read(&android("9:00, 민지 : 관리자가 몇 개의 메시지를 가렸습니다.")).said.len(), 1);
}

//! What the lines and rows of one file become.

use proptest::prelude::*;

use super::chat_tests::{ReadChat, android, read, read_files, refusal, windows};
use crate::import::export::TEXT_BYTES_MAX;
use crate::import::remarks::LeftOut;

const EXPECTED: [&str; 3] = ["02 13:05 민지: 안녕\n두 번째 줄", "02 13:05 jun: a : b", "03 00:10 민지: 자?"];

#[test]
fn the_files_of_all_devices_and_languages_are_read() {
    for text in [
        "개발팀 3 카카오톡 대화\r\n저장한 날짜 : 2024년 3월 4일 오후 1:05\r\n\r\n2024년 3월 2일 오후 1:05\r\n\
         2024년 3월 2일 오후 1:05, 민지 : 안녕\n두 번째 줄\r\n2024년 3월 2일 오후 1:05, jun : a : b\r\n\
         2024년 3월 2일 오후 1:06, haru님이 나갔습니다.\r\n\r\n2024년 3월 3일 오전 12:10\r\n\
         2024년 3월 3일 오전 12:10, 민지 : 자?\r\n",
        "KakaoTalk Chats with Dev\n1:05pm, March 2, 2024, 민지 : 안녕\n두 번째 줄\n\
         1:05pm, March 2, 2024, jun : a : b\n12:10am, March 3, 2024, 민지 : 자?",
        "민지님과 카카오톡 대화\n저장한 날짜 : 2024. 3. 4. 오후 1:05\n\n2024년 3월 2일 토요일\n\
         2024. 3. 2. 오후 1:05, 민지 : 안녕\n두 번째 줄\n2024. 3. 2. 13:05, jun : a : b\n\
         2024. 3. 2. 오후 1:06: haru님이 나갔습니다.\n2024. 3. 3. 오전 12:10, 민지 : 자?\n",
        "2024년 3월 2일 토요일\n오후 1:05, 민지 : 안녕\n두 번째 줄\n오후 1:05, jun : a : b\n\
         2024년 3월 3일 일요일\n오전 12:10, 민지 : 자?",
        "Mar 2, 2024, 1:05 PM, 민지 : 안녕\n두 번째 줄\nMar 2, 2024 at 13:05, jun : a : b\n\
         Mar 3, 2024 at 12:10\u{202f}AM, 민지 : 자?",
        "Talk_2024.3.3 00:10-1.txt\nDate Saved : 4 Mar 2024 at 09:00\n\nSaturday, 2 March 2024\n\
         2 Mar 2024 at 13:05, 민지 : 안녕\n두 번째 줄\n2 Mar 2024 at 13:05, jun : a : b\n\n\
         Sunday, 3 March 2024\n3 Mar 2024 at 00:10, 민지 : 자?",
        "トーク\n保存した日付 : 2024年3月4日 9:00\n\n2024年3月2日 土曜日\n2024年3月2日 午後1:05, 민지 : 안녕\n두 번째 줄\n\
         2024年3月2日 下午1:05, jun : a : b\n\n2024年3月3日 星期日\n2024年3月3日 上午12:10, 민지 : 자?",
        "KakaoTalk Chats with 개발팀\r\nDate Saved : 2024-03-04 13:05:10\r\n\r\n\
         --------------- 2024년 3월 2일 토요일 ---------------\r\nharu님이 들어왔습니다.\r\n\
         [민지] [오후 1:05] 안녕\r\n두 번째 줄\r\n[jun] [1:05 PM] a : b\r\nharu님이 나갔습니다.\r\n\
         --------------- Sunday, March 3, 2024 ---------------\r\n[민지] [오전 12:10] 자?\r\n",
        "Date,User,Message\n2024-03-02 13:05:10,\"민지\",\"안녕\n두 번째 줄\"\n\
         2024-03-02 13:05:11,\"jun\",\"a : b\"\n2024-03-02 13:06:00,\"haru\",\"haru님이 나갔습니다.\"\n\
         2024-03-03 00:10:00,\"민지\",\"자?\"\n",
    ] {
        let chat = read(text);
        assert_eq!(chat.said, EXPECTED, "{text}");
        assert!(!chat.doubts("line"), "{text}: {:?}", chat.remarks);
    }
    assert_eq!(
        read(&windows("[[팀] 민지] [오후 1:05] [오후 2:00] 회의")).said,
        ["04 13:05 [팀] 민지: [오후 2:00] 회의"]
    );
}

#[test]
fn files_that_an_editor_or_a_spreadsheet_has_saved_are_read_too() {
    let day = "--------------- 2024년 3월 2일 토요일 ---------------";
    let rows = "Date;User;Message\n2024/3/2 13:05;민지;안녕\n;;\n2024-03-02T13:06:00;jun;응\n";
    for text in [
        format!("{day}  \r\n[민지] [오후 1:05] 안녕\n[jun] [오후 1:06] 응"),
        format!("{day}\r[민지] [오후 1:05] 안녕\r[jun] [오후 1:06] 응\r"),
        "2024. 3. 2. 오후 1:05, 민지 : 안녕\r\n2024. 3. 2. 오후 1:06, jun : 응\n".to_owned(),
        "user;message;DATE;\n민지;안녕;2024/3/2 13:05;\njun;응;2024-03-02T13:06:00;\n".to_owned(),
        format!("sep=;\n{rows}"),
        format!("{}\n", rows.replace('\n', "\r")),
        format!("Our chat;;\n;;\n{rows}"),
    ] {
        let chat = read(&text);
        assert_eq!(chat.said, ["02 13:05 민지: 안녕", "02 13:06 jun: 응"], "{text}");
        assert_eq!(chat.remarks, Default::default(), "{text}");
    }
}

#[test]
fn lines_of_a_message_that_look_like_kakaotalks_own_stay_text() {
    for typed in [
        "2025년 4월 12일 토요일\n북문에서 만나요",
        "2025년 4월 12일 토요일",
        "2025년 4월 12일 오전 9:00",
        "--- 2025년 4월 12일 토요일 ---\n북문에서",
        "2025년 4월 12일 오전 9:00, 북문에서",
        "2025. 3. 4. 오전 9:01: 북문에서\n회비 2만 원",
        "The last bus has left.\nTake a taxi.",
        "The last bus has left.",
        "We invited Bora.",
        "하루님이 나갔습니다.\n라고 뜨네요",
        "메시지가 삭제되었습니다.\n라고 뜨네요",
    ] {
        let on_windows = windows(&format!("[민지] [오전 9:00] 안내\n{typed}\n[하루] [오전 9:05] 네"));
        let on_android = android(&format!("9:00, 민지 : 안내\n{typed}|9:05, 하루 : 네"));
        for text in [on_android.replace("\r\n", "\n"), on_android, on_windows] {
            let chat = read(&text);
            assert_eq!(chat.said, [&format!("04 09:00 민지: 안내\n{typed}"), "04 09:05 하루: 네"], "{text}");
            assert_eq!(chat.room.members, ["민지", "하루"], "{text}");
            assert!(chat.remarks.left_out.is_empty(), "{text}");
        }
    }
}

#[test]
fn notices_are_counted_and_are_nobodys_words() {
    for (notice, why) in [
        ("메시지가 삭제되었습니다.", LeftOut::Deleted),
        ("This message has been hidden by the chatroom managers.", LeftOut::Deleted),
        ("보라님이 부방장이 되었습니다.", LeftOut::Notice),
        ("Jun invited Bora.", LeftOut::Notice),
        ("Bora joined this chatroom.You may temporarily be banned from using KakaoTalk if", LeftOut::Notice),
        ("보라님이 퇴장했습니다.", LeftOut::Notice),
        (" 님이 나갔습니다.", LeftOut::Notice),
        ("보라님이 들어왔습니다.타인, 기관 등의 사칭에 유의해 주세요.", LeftOut::Notice),
        (
            "보라님이 들어왔습니다.운영정책을 위반한 메시지로 신고 접수 시 이용에 제한이 있을 수 있습니다. ",
            LeftOut::Notice,
        ),
    ] {
        for text in [
            windows(&format!("[민지] [오전 9:00] 하나\n{notice}\n[하루] [오전 9:05] 둘")),
            android(&format!("9:00, 민지 : 하나|9:01, {notice}|9:05, 하루 : 둘")),
            format!(
                "Date,User,Message\n2025-03-04 9:00,민지,하나\n,\"\",\"{notice}\"\n2025-03-04 9:05,하루,둘"
            ),
        ] {
            let chat = read(&text);
            assert_eq!(chat.said, ["04 09:00 민지: 하나", "04 09:05 하루: 둘"], "{text}");
            assert_eq!(chat.remarks.left_out, [(why, 1)].into(), "{text}");
        }
    }
}

#[test]
fn a_row_is_a_notice_only_as_a_whole() {
    let chat = read(
        "Date,User,Message\n2025-03-04 09:00:00,Jun,Jun invited Bora and Haru.\n\
         2025-03-04 09:01:00,Jun,Bora has been removed from this chatroom.\n\
         2025-03-04 09:02:00,Jun,Jun here: the last bus has left.\n2025-03-04 09:03:00,Haru,손님이 나갔습니다.\n",
    );
    assert_eq!(
        chat.said,
        ["04 09:02 Jun: Jun here: the last bus has left.", "04 09:03 Haru: 손님이 나갔습니다."]
    );
    assert_eq!(chat.remarks.left_out, [(LeftOut::Notice, 2)].into());
}

#[test]
fn what_is_not_imported_is_counted_and_what_is_not_understood_is_named() {
    let chat = read(&android(
        "9:00, 민지 : 삭제된 메시지입니다.|9:01, 민지 : |9:02, 민지 : 응|9:03, 하루さんが退室しました。",
    ));
    assert_eq!(chat.said, ["04 09:02 민지: 응"]);
    assert_eq!(
        chat.remarks.left_out,
        [(LeftOut::Notice, 1), (LeftOut::Deleted, 1), (LeftOut::Empty, 1)].into()
    );
    assert!(
        chat.doubts("a.txt, line 8: the notice `하루さんが退室しました。` is not understood"),
        "{:?}",
        chat.remarks
    );

    let chat = read(
        "끝난 말\n[보라] [오전 8:00] 어제\n- 2025년 3월 4일 -\n\n새 알림\n[민지] [오전 9:00] 응\n[하루] [아침 9:01] 네",
    );
    assert_eq!(chat.said, ["04 09:00 민지: 응\n[하루] [아침 9:01] 네"]);
    assert_eq!(chat.remarks.left_out, [(LeftOut::NoAuthor, 2), (LeftOut::NoTime, 1)].into());
    for named in
        ["line 1: `끝난 말`", "line 2: no line above names the day", "line 5: `새 알림`", "line 7: `[하루]"]
    {
        assert!(chat.doubts(named), "{named}: {:?}", chat.remarks);
    }
}

#[test]
fn a_pasted_chat_stays_one_message_and_makes_no_member() {
    let on_windows =
        |pasted: &str| windows(&format!("[민지] [오전 9:00] 봐\n{pasted}\n[민지] [오전 9:01] 끝"));
    let on_android = |pasted: &str| android(&format!("9:00, 민지 : 봐\n{pasted}|9:01, 민지 : 끝"));
    let without_cr = |pasted: &str| on_android(pasted).replace("\r\n", "\n");
    type FileAround<'a> = &'a dyn Fn(&str) -> String;
    let files: [(FileAround<'_>, &str); 8] = [
        (&on_windows, "[솔] [오후 9:00] 둘"),
        (&on_windows, "[솔] [오전 8:00] 둘\n[솔] [오전 8:30] 셋"),
        (&on_windows, "[민지] [오전 7:00] 둘"),
        (&on_windows, "--------------- 2025년 3월 1일 토요일 ---------------\n[솔] [오후 9:00] 둘"),
        (&on_android, "2025년 3월 4일 오전 9:00, 솔 : 둘"),
        (
            &without_cr,
            "2023년 1월 1일 오후 1:00, 솔 : 둘\n2023년 1월 1일 오후 1:00, 솔님이 방장이 되었습니다.",
        ),
        (&without_cr, "[솔] [오전 9:00] 둘"),
        (&without_cr, "2025. 3. 4.\u{a0}오전 9:00, 솔\u{a0}:\u{a0}둘"),
    ];
    for (file, pasted) in files {
        let chat = read(&file(pasted));
        assert_eq!(chat.said, [&format!("04 09:00 민지: 봐\n{pasted}"), "04 09:01 민지: 끝"]);
        assert_eq!(chat.people, ["민지"], "{pasted}");
        assert!(chat.doubts("a.txt, line 6: `"), "{:?}", chat.remarks);
    }
}

#[test]
fn lines_that_may_be_pasted_are_named_and_make_no_member() {
    let chat = read(&windows("[민지] [오전 9:00] 하나\n[솔] [오후 9:00] 둘\n[하루] [오전 9:01] 셋"));
    assert_eq!((chat.said.len(), &chat.room.members), (3, &vec!["민지".to_owned()]));
    assert!(chat.doubts("line 6: after this message time runs backwards") && chat.doubts("so: 솔, 하루"));

    let autumn = read(&windows("[민지] [오전 1:50] 하나\n[하루] [오전 1:10] 둘\n[하루] [오전 2:10] 셋"));
    assert_eq!(autumn.said.len(), 3, "clocks are set back");
}

#[test]
fn what_cannot_be_read_is_refused_with_its_line() {
    let long = "a".repeat(TEXT_BYTES_MAX + 1);
    for (text, begins) in [
        (
            android(&format!("9:00, 민지 : a\nb|9:01, 민지 : {long}")),
            "a.txt, line 7: a message of more than 256 KiB",
        ),
        (
            format!(
                "sep=,\r\nDate,User,Message\r\n2025-03-04 9:00,a,\"b\nc\"\r\n\r\n2025-03-04 9:00,a,{long}"
            ),
            "a.txt, line 6: a message of",
        ),
        (format!("Date,User,Message\n2025-03-04 9:00,{long},a"), "a.txt, line 2: a message of"),
        ("Date,User,Message\n02.03.2024,a,b".to_owned(), "a.txt, line 2: `02.03.2024` is no date"),
        (
            "Chat\nSaved : 2025-03-10 9:00\n\n4 mars 2025 à 09:00, a : b".to_owned(),
            "a.txt, line 4: `4 mars 2025 à 09:00, a : b`",
        ),
        (String::new(), "export is in no known format"),
    ] {
        let said = refusal(&[("a.txt", &text)]);
        assert!(said.starts_with(begins), "{said}");
    }
}

/// Whether each `word` of a file is in a message, or something is named as left out.
fn is_accounted_for(text: &str, chat: &ReadChat) -> bool {
    let said = chat.said.join("\n");
    text.matches("word").count() == said.matches("word").count() || chat.doubts("left out")
}

proptest! {
    #[test]
    fn every_message_is_read_as_it_was_written(
        texts in prop::collection::vec("[a-z가-힣:,\\[\\]][a-z가-힣 :,\n]{0,20}[a-z가-힣]", 1..8),
    ) {
        let line = |(minute, text): (usize, &String)| format!("2024. 3. 2. 오후 1:{minute:02}, 민지 : {text}\r\n");
        let file: String = texts.iter().enumerate().map(line).collect();
        let said = texts.iter().enumerate().map(|(minute, text)| format!("02 13:{minute:02} 민지: {text}"));
        prop_assert_eq!(read(&file).said, said.collect::<Vec<_>>());
    }

    #[test]
    fn no_words_are_lost_in_silence(
        text in "((\\[[ab]?\\] \\[1[0-3]:00\\] word|2025\\. 3\\. [3-5]\\. 1[0-3]:00(, [ab]? : word|: a님이 나갔습니다\\.|)\
                 |(---)?2025년 3월 [3-5]일 화요일|a님이 나갔습니다\\.|word|)\r?\n){1,12}",
    ) {
        crate::import::fuzz::kakaotalk_file(&text);
        if let Ok(chat) = read_files(&[("a.txt", &text)]) {
            prop_assert!(is_accounted_for(&text, &chat), "{:?} {:?}", chat.said, chat.remarks);
        }
    }
}

#[test]
fn a_day_without_messages_is_no_text_of_the_message_above() {
    let file = |between: &str| {
        format!(
            "2025년 3월 4일 오전 9:05\n2025년 3월 4일 오전 9:05, 민지 : 아침\n{between}\n\n\
             2025년 3월 7일 오후 1:15\n2025년 3월 7일 오후 1:15, 하루 : 안녕\n"
        )
    };
    let empty_days = read(&file("\n2025년 3월 5일 오전 7:30\n\n2025년 3월 6일 오전 7:30"));
    assert_eq!(empty_days.said, ["04 09:05 민지: 아침", "07 13:15 하루: 안녕"]);
    for typed in ["2025년 3월 5일 오전 7:30", "\n2025년 3월 9일 오전 7:30"] {
        assert_eq!(read(&file(typed)).said[0], format!("04 09:05 민지: 아침\n{typed}"));
    }
}

#[test]
fn a_table_is_read_without_the_names_of_its_columns() {
    let chat = read("2025-03-04 09:05:10,\"민지\",\"a : b\"\n2025-03-04 09:06:00,\"하루\",\"안녕\"\n");
    assert_eq!(chat.said, ["04 09:05 민지: a : b", "04 09:06 하루: 안녕"]);
}

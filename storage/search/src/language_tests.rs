//! What is found in which language.

use crate::test_index::{ROOM, TestIndex, added, message};
use crate::{IndexChange, IndexOptions, IndexedMessage, WordReading};

/// For each query, the messages that it finds, by their place in `messages`. Asked twice: while the messages
/// wait, and when they are committed.
#[track_caller]
fn check(messages: &[&str], rows: &[(&str, &[u64])]) {
    check_as(&WordReading::default(), messages, rows);
}

#[track_caller]
fn check_as(reading: &WordReading, messages: &[&str], rows: &[(&str, &[u64])]) {
    let test = TestIndex::new(IndexOptions::default());
    test.feed(1, (0..).zip(messages).map(|(seq, text)| added(seq, text)).collect());
    for state in ["waiting", "committed"] {
        for (words, expected) in rows {
            let mut found = test.find_as(words, reading);
            found.reverse();
            assert_eq!(found, *expected, "{words:?} among {state} messages");
        }
        test.commit();
    }
}

#[test]
fn korean_is_found_by_parts_of_words() {
    check(
        &[
            "오늘 점심모임에서 만나요",
            "우리집 앞으로 와",
            "집에 가는 길",
            "점 심판",
            "3시에 봐, 10분 늦어",
            "10시 3분",
            "ㅋㅋㅋㅋ 진짜?",
            "\u{1100}\u{1161}\u{1102}\u{1161}다 라마바사",
            "에어팟 샀어",
        ],
        &[
            ("점심", &[0, 3]),
            ("\"점심\"", &[0]),
            ("점심모임", &[0]),
            ("심모임", &[0]),
            ("임에서", &[0]),
            ("집", &[1, 2]),
            ("집 우리", &[1]),
            ("우리집앞", &[1]),
            ("\"우리집 앞\"", &[1]),
            ("\"앞 우리집\"", &[]),
            ("\"집 앞\"", &[1]),
            ("\"집에 가\"", &[2]),
            ("3시", &[4]),
            ("10시", &[5]),
            ("10", &[4, 5]),
            ("ㅋㅋ", &[6]),
            ("가나다", &[7]),
            ("나다 사", &[7]),
            ("팟", &[8]),
            ("없는말", &[]),
        ],
    );
}

#[test]
fn korean_is_found_whatever_its_spacing() {
    check(
        &[
            "된장 찌개 먹자",
            "된장찌개",
            "3월 5일에",
            "3월5일",
            "할 수 있 어",
            "그것이 사실",
            "내일 이사",
            "된장 말고 찌개",
        ],
        &[
            ("된장찌개", &[0, 1]),
            ("장찌개", &[0, 1]),
            ("된장찌", &[0, 1]),
            ("된장 찌개", &[0, 1, 7]),
            ("\"된장 찌개\"", &[0, 1]),
            ("3월5일", &[2, 3]),
            ("3월 5일", &[2, 3]),
            ("3월6일", &[]),
            ("할수있어", &[4]),
            ("할수", &[4]),
            ("이사", &[6]),
            ("\"이 사\"", &[5, 6]),
            ("것이사실", &[5]),
        ],
    );
}

#[test]
fn korean_is_found_with_another_particle() {
    check(
        &[
            "회의는 3시",
            "회의를 하자",
            "회의 끝",
            "집으로 가",
            "집중",
            "API가 느려",
            "apis",
            "사는 곳",
            "1,250,000원",
            "이 집을 봐",
        ],
        &[
            ("회의를", &[0, 1, 2]),
            ("회의에서는 3시에", &[0]),
            ("\"회의를\"", &[1]),
            ("집에", &[3, 9]),
            ("api를", &[5]),
            ("사과", &[]),
            ("이집을", &[9]),
            ("1250000원을", &[8]),
        ],
    );
}

#[test]
fn korean_is_found_while_its_last_syllable_is_typed() {
    let messages = ["회의실 예약", "회의는 끝", "회의 시작", "회사", "3시에", "닭갈비"];
    check(&messages, &[("회으", &[]), ("회읫", &[]), ("회의ㅅ", &[])]);
    check_as(
        &WordReading { is_unfinished: true, ..WordReading::default() },
        &messages,
        &[
            ("호", &[0, 1, 2, 3]),
            ("횡", &[0, 1, 2]),
            ("회으", &[0, 1, 2]),
            ("회읫", &[0, 2]),
            ("회의ㅅ", &[0, 2]),
            ("회의시", &[0, 2]),
            ("예약 회으", &[0]),
            ("회으 예약", &[]),
            ("\"회으\"", &[]),
            ("3ㅅ", &[4]),
            ("닭갋", &[5]),
            ("ㅎ", &[]),
        ],
    );
}

#[test]
fn numbers_and_words_are_found_with_or_without_separators() {
    check(
        &[
            "call 010-1234-5678",
            "01012345678로 전화",
            "3 010 1234 5678",
            "금액 1,250,000원",
            "금액1250000원",
            "free-Wi-Fi",
            "wifi가 느려",
            "v2.7.1 is out",
            "1.5 at 10:30, 3-4",
            "the rapist",
        ],
        &[
            ("01012345678", &[0, 1, 2]),
            ("010-1234-5678", &[0, 1, 2]),
            ("010.1234.5678", &[0, 1, 2]),
            ("010 1234 5678", &[0, 1, 2]),
            ("0101234", &[0, 1, 2]),
            ("12345678", &[0, 2]),
            ("01012345679", &[]),
            ("1250000", &[3, 4]),
            ("1,250,000", &[3, 4]),
            ("금액1250000원", &[3, 4]),
            ("1,250,000원", &[3, 4]),
            ("wifi", &[5, 6]),
            ("wi-fi", &[5, 6]),
            ("wi-fi는", &[5, 6]),
            ("\"wi-fi\"", &[5]),
            ("2.7.1", &[7]),
            ("v2.7", &[7]),
            ("271", &[]),
            ("15", &[]),
            ("1030", &[]),
            ("34", &[]),
            ("therapist", &[]),
        ],
    );
}

#[test]
fn a_word_that_ends_in_a_sign_is_whole() {
    check(
        &["C++ is hard", "C#으로 짰어", "C is old", "come", "c/c++17", "Ctrl + C", "ctrl+c"],
        &[
            ("C++", &[0, 4]),
            ("c+", &[0, 4]),
            ("C#", &[1]),
            ("C#을", &[1]),
            ("c++17", &[4]),
            ("\"c++ is\"", &[0]),
            ("c", &[0, 1, 2, 3, 4, 5, 6]),
            ("ctrl+c", &[5, 6]),
        ],
    );
}

#[test]
fn who_is_mentioned_is_listed_by_room_and_found_by_name() {
    let test = TestIndex::new(IndexOptions::default());
    let calls = |room, seq, text, user: &str| {
        IndexChange::Added(IndexedMessage { room, mentions: vec![user.to_owned()], ..message(seq, text) })
    };
    test.feed(
        1,
        vec![
            calls(ROOM, 1, "@jisu 안녕", "jisu"),
            calls(ROOM, 2, "@jun 지수 봤어?", "jun"),
            calls(ROOM, 3, "no name is shown", "jisu"),
            added(4, "@jisu is only text"),
            calls([3; 16], 5, "@haru", "haru"),
            calls([5; 16], 6, "@mina", "mina"),
        ],
    );
    let names =
        [("jisu", "김지수"), ("jun", "Jun Park")].map(|(user, name)| (user.to_owned(), name.to_owned()));
    let reading = WordReading { names: names.into(), ..WordReading::default() };
    for _ in ["waiting", "committed"] {
        assert_eq!(test.mentioned(&[ROOM]), ["jisu", "jun"]);
        assert_eq!(test.mentioned(&[9, 5, 4, 2].map(|room| [room; 16])), ["mina"]);
        for (words, expected) in
            [("지수", &[2, 1][..]), ("@김지수님 안녕", &[1]), ("\"jun park\" 봤어", &[2]), ("park 안녕", &[])]
        {
            assert_eq!(test.find_as(words, &reading), expected, "{words}");
        }
        test.commit();
    }
}

#[test]
fn japanese_and_chinese_are_found_by_parts_of_words() {
    check(
        &[
            "東京駅で会いましょう",
            "ｶﾞｿﾘﾝ スタンド",
            "これが好き",
            "これか",
            "コーヒーを飲む",
            "我们明天见",
            "京都の東",
        ],
        &[
            ("駅", &[0]),
            ("東京", &[0]),
            ("京", &[0, 6]),
            ("ガソリン", &[1]),
            ("ﾘﾝ", &[1]),
            ("が", &[2]),
            ("か", &[3]),
            ("コーヒー", &[4]),
            ("ヒー", &[4]),
            ("明天", &[5]),
            ("東 京", &[0, 6]),
        ],
    );
}

#[test]
fn other_scripts_are_found_by_words_and_their_beginnings() {
    check(
        &[
            "Hello World, see README.md",
            "othello is a game",
            "Das Café in der Hauptstraße",
            "CAFE creme à la française",
            "İstanbul'a gidiyorum, ILIK çay",
            "Привет, ёлка и Йод",
            "Καλημέρα ΚΌΣΜΕ",
            "run docker-compose up (v2.0.1)",
            "up run: compose docker",
            "نص مُشَكَّل",
            "हिन्दी में",
        ],
        &[
            ("hello", &[0]),
            ("HEL wor", &[0]),
            ("ello", &[]),
            ("readme.md", &[0]),
            ("café", &[2, 3]),
            ("cafe hauptstrasse", &[2]),
            ("HAUPTSTRASSE", &[2]),
            ("hauptstraß", &[2]),
            ("francais", &[3]),
            ("istanbul", &[4]),
            ("ISTANBUL ılık", &[4]),
            ("ПРИВЕТ елка", &[5]),
            ("йод", &[5]),
            ("иод", &[]),
            ("κοσμε", &[6]),
            ("docker-comp", &[7]),
            ("docker compose", &[7, 8]),
            ("\"docker compose\"", &[7]),
            ("\"docker comp\"", &[]),
            ("v2.0", &[7]),
            ("مشكل", &[9]),
            ("हिन्दी", &[10]),
        ],
    );
}

#[test]
fn signs_emojis_and_long_words_are_plain_text() {
    let long = "x".repeat(70_000);
    let longer = format!("{long}y");
    check(
        &["👍🏽 great", "👩‍💻 at work", "🇰🇷 vs 🇯🇵", "50% off: (a:b) -c \"d", &longer, "❤️❤️", "a long day"],
        &[
            ("👍", &[0]),
            ("👩", &[]),
            ("👩‍💻", &[1]),
            ("🇯🇵", &[2]),
            ("❤", &[5]),
            ("50", &[3]),
            ("off:", &[3]),
            ("-c", &[3]),
            ("(a:b)", &[3]),
            ("\"d", &[3, 6]),
            ("text:off", &[]),
            ("a", &[1, 3, 6]),
            (":)", &[]),
            (&long[..1000], &[4]),
            ("", &[0, 1, 2, 3, 4, 5, 6]),
        ],
    );
}

#[test]
fn a_beginning_finds_any_number_of_words_and_ends_of_phrases() {
    let mut words: Vec<_> =
        (0..3000).map(|n| format!("go{n:04}x 시{}", char::from_u32(0xac00 + n).unwrap())).collect();
    words[..3].clone_from_slice(&["go 시 시 go1", "go 시 x", "x 시"].map(str::to_owned));
    let messages: Vec<_> = words.iter().map(String::as_str).collect();
    let test = TestIndex::new(IndexOptions::default());
    test.feed(1, (0..).zip(&messages).map(|(seq, text)| added(seq, text)).collect());
    test.commit();
    let expected: Vec<_> = (2900..3000).rev().collect();
    assert_eq!(test.find("go"), expected);
    assert_eq!(test.find("시"), expected);
    assert_eq!(test.find("go0007x-시"), [7]);
    assert_eq!((test.find("시-go"), test.find("x-시")), (vec![0], vec![2]));
}

#[test]
fn english_is_found_in_the_singular_and_whatever_its_apostrophes() {
    check(
        &[
            "the invoice",
            "a travel policy",
            "What's the plan?",
            "don’t forget",
            "dont",
            "new boxer",
            "one box",
        ],
        &[
            ("invoices", &[0]),
            ("\"invoices\"", &[]),
            ("policies", &[1]),
            ("whats the plan", &[2]),
            ("dont", &[3, 4]),
            ("don't", &[3, 4]),
            ("\"dont\"", &[4]),
            ("news", &[]),
            ("boxes", &[6]),
        ],
    );
}

#[test]
fn a_loose_reading_finds_other_spaces_and_endings() {
    let messages = [
        "the healthcheck",
        "a road map",
        "자료를 보냈어요",
        "면접에서 떨어졌어요",
        "map of the road",
        "확인했습니다",
    ];
    let rows: [(&str, &[u64]); 5] = [
        ("health check", &[0]),
        ("roadmap", &[1]),
        ("자료 보내기", &[2]),
        ("면접 떨어짐", &[3]),
        ("확인하기", &[5]),
    ];
    let loose = WordReading { is_loose: true, ..WordReading::default() };
    check_as(&loose, &messages, &rows);
    check_as(&loose, &messages, &[("\"roadmap\"", &[]), ("\"health\" check", &[]), ("\"보내기\"", &[])]);
    for (words, _) in rows {
        check(&messages, &[(words, &[])]);
    }
}

//! Parsers of bytes that madang did not write itself, or that may be damaged: what clients, programs, other nodes and
//! disks send, and what people write into files. Each must end, without a panic, with a result that makes sense.
//!
//! `make fuzz` searches for inputs that break one. The test beside this crate runs the same targets on inputs from a fixed
//! seed. What a target does stands in the file `fuzz.rs` beside its parser, or in [`public`] if the parser is public.

mod public;
mod target;

pub use target::FuzzTarget;

use madang_link::fuzz as link;
use madang_node::{client, config, edge, identity, import, push_services, stomp, web_previews};
use madang_protocol::mls;
use madang_service::service::fuzz as service;

use target::{binary, bytes, text};

/// A picture in each format, a sound and a film, as small as they can be.
const FILES: &[&str] = &[
    "89504e470d0a1a0a 0000000d49484452000000010000000108000000003a7e9b55 0000000974455874417574686f72006d65062070fa
     0000000a49444154789c63a8070000810080d394534a 0000000049454e44ae426082",
    "47494638396101000100800000000000ffffff 21fe02686900 2c00000000010001000002024401003b",
    "ffd8 ffe10034 457869660000 49492a0008000000 0200 120103000100000006000000 258804000100000026000000 00000000
     0000 00000000 ffc0000b080001000101011100 ffda0008010100003f0000 ffd9",
    "00000014667479704d3441200000000069736f6d 0000001d6d6f6f76 000000156d76686400000000000000000000000000
     0000000c6d64617461626364",
    "524946462200000057454250 565038580a00000008000000000000000000 455849460400000049492a00",
    "1a45dfa3844282 8177 18538067 89 1549a966 84 44898101",
    "424d3a000000000000003600000028000000010000000100000001001800 00000000040000000000000000000000000000000000000000ff00",
    "49492a0008000000 0300 110104000100000044000000 bc0201000600000032000000 258804000100000038000000 00000000
     3c786d702f3e 0100 01000200020000004e00 ffd8ffe10008457869660000ffd9",
    "0000000c4a584c200d0a870a 0000000c4578696600000000 0000000a6a786c63ff0a",
];

/// A key package, a commit with a path, a message and a welcome.
const MLS_MESSAGES: &[&str] = &[
    "00010005 00010001 0101 0102 200707070707070707070707070707070707070707070707070707070707070707 0001 036a756e
     020001 020001 02000a 00 020001 01 0000000000000000 7fffffffffffffff 00 0103 00 0104",
    "00010001 0167 0000000000000001 0100000000 00 03 07010003 00000001 01 0102
     200707070707070707070707070707070707070707070707070707070707070707 0001 036a756e 020001 020001 02000a 00 020001
     03 00 00 0103 00 0104 0105 0106",
    "00010002 0167 0000000000000001 01 00 0101 0102",
    "00010003 0001 0101 0102",
];

/// All targets.
pub const TARGETS: &[FuzzTarget] = &[
    // Clients.
    binary(
        "websocket_frames",
        edge::fuzz::websocket_frames,
        &[
            "818500000000 68656c6c6f",
            "01810000000061 8900000000 80810000000062",
            "81fe007e 00000000",
            "82ff 0000010000000000 00000000",
            "888200000000 03e8",
        ],
    ),
    text(
        "client_commands",
        public::client_commands,
        &[
            r#"{"id":7,"send":{"room":"01ARZ3NDEKTSV4RRFFQ69G5FAV","cid":"c1","text":"hi","after":"c0"}}"#,
            r#"{"id":1,"login":{"user":"minji","password":"correct-horse"}}"#,
            r#"{"id":2,"rooms":{"limit":80.0}}"#,
            "{}",
        ],
    ),
    text(
        "queries",
        public::queries,
        &["limit=5&after=7", "user=minji&password=%ED%95%9C", "text=a+b&text=c"],
    ),
    bytes(
        "stomp_stream",
        stomp::fuzz::stomp_stream,
        &[
            "CONNECT\naccept-version:1.0,1.1,1.2\nhost:madang\nlogin:minji\npasscode:correct-horse\nheart-beat:0,0\n\n\0",
            "SEND\r\ndestination:/room/01ARZ3NDEKTSV4RRFFQ69G5FAV\r\ncontent-length:5\r\nreceipt:a\\cb\r\n\r\na\0b\nc\0\n\n",
            "SUBSCRIBE\nid:0\ndestination:/pushes\nack:auto\n\n\0UNSUBSCRIBE\nid:0\n\n\0",
        ],
    ),
    text(
        "client_headers",
        client::fuzz::client_headers,
        &[
            "for=192.0.2.43, for=\"[2001:db8::1]:4711\";proto=https;by=\"a;\\\"\"",
            "192.0.2.43:47011, 2001:db8:cafe::17",
            "10.0.0.0/8",
            "https://chat.example.org:8443",
        ],
    ),
    text(
        "page_cursors",
        service::page_cursors,
        &[
            "AAAAAAAAAAAAAAGZ0n8IAAECAwQFBgcICQoLDA0ODxA",
            "AAABmdJ_CAAAAAAAAAAABw",
            "bWluamk",
            "S2ltAG1pbmpp",
            "8J-RjQBtaW5qaQ",
        ],
    ),
    text(
        "tokens_and_ids",
        public::tokens_and_ids,
        &[
            "md1.bWluamk.01ARZ3NDEKTSV4RRFFQ69G5FAV.BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc",
            "01ARZ3NDEKTSV4RRFFQ69G5FAV.1763784900000-1763784960000.c2ln.minji",
            "01ARZ3NDEKTSV4RRFFQ69G5FAV01ARZ3NDEKTSV4RRFFQ69G5FAV",
            "AQECAwQBAgOAAQ",
            "minji",
        ],
    ),
    text(
        "json_web_token",
        identity::fuzz::json_web_token,
        &[
            "eyJhbGciOiJIUzI1NiJ9.eyJpc3MiOiJhIiwic3ViIjoiNDcxMSIsImV4cCI6MTc2Mzc4NDkwMH0.c2ln",
            "eyJhbGciOiJub25lIn0.e30.",
            "eyJhbGciOiJFZERTQSIsImtpZCI6IjEifQ.e30.c2ln",
        ],
    ),
    text(
        "search_words",
        public::search_words,
        &["hello \"docker-compose up\" 안녕", "3시 “good day” x", "👍 🇰🇷"],
    ),
    binary("mls_messages", mls::fuzz::mls_messages, MLS_MESSAGES),
    // Programs and pages.
    bytes(
        "webhook_message",
        public::webhook_message,
        &[
            r#"{"text":"<!here> see <https://ci.example.org/7|build 7> &amp; <@minji>","username":"ci"}"#,
            r#"{"blocks":[{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[{"type":"user","user_id":"U1"}]}]}]}"#,
            r#"{"attachments":[{"title":"t","title_link":"https://a.b","fields":[{"title":"f","value":7}]}]}"#,
            "payload=%7B%22text%22%3A%22hi%22%7D&username=x",
        ],
    ),
    bytes(
        "web_page",
        web_previews::fuzz::web_page,
        &[
            "text/html; charset=euc-kr\n<title>a &amp; b</title><meta property='og:title' content=\"x\">",
            "text/html\n<meta charset=utf-8><script><title>no</title></script><meta name=description content='y\nz'>",
        ],
    ),
    bytes(
        "key_set",
        identity::fuzz::key_set,
        &[
            r#"{"keys":[{"kty":"OKP","crv":"Ed25519","kid":"1","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}"#,
            r#"{"keys":[{"kty":"RSA","use":"sig","n":"AQAB","e":"AQAB"},{"kty":"oct","k":"AQ"}]}"#,
        ],
    ),
    binary("uploaded_file", public::uploaded_file, FILES),
    // Other nodes.
    binary(
        "handshake",
        link::handshake,
        &[
            "6d6164616e670d0a 00000029 81a13193 0401dc0020 0000000000000000000000000000000000000000000000000000000000000000",
            "00000009 81a13792a131a2 6e6f",
            "00000006 81a133c40161",
        ],
    ),
    binary(
        "envelopes",
        link::envelopes,
        &[
            "07070707070707070707070707070707 92cd012c95 81a131930102c40171 81a1329203c40161 81a1339204a26e6f 81a13405 81a1359206c40174",
        ],
    ),
    binary("peer_messages", madang_cluster::peer_messages, &["81a13190", "81a13291a131", "a131", "a132"]),
    // The disk.
    binary(
        "commands",
        public::commands,
        &[
            "92 01 81a13193 c41001010101010101010101010101010101 a56d696e6a69 81a13293a163a178c0",
            "92 01 81a13193 c41001010101010101010101010101010101 a56d696e6a69 a133",
            "92 01 81a13292 a56d696e6a69 a133",
        ],
    ),
    binary(
        "rows",
        public::rows,
        &[
            "9501a56d696e6a69020381a13192a26331a26869",
            "9501a56d696e6a69020381a13897a174c0c09090c0c0",
            "99a132a13301029001010000",
            "93a13293a174a1650907",
        ],
    ),
    binary(
        "records_and_keys",
        public::records_and_keys,
        &[
            "01ee716870313233343536373839",
            "04 0102 0000000000000a0b",
            "0102 03040506 07 0000000000000008 09090909090909090909090909090909 6100ff620001",
        ],
    ),
    binary(
        "wal_end",
        madang_storage::log_fuzz::wal_end,
        &[
            "5f96cb5b 0c00 01 7477656c7665206279746573 9a9ab7fb 0f00 01 616e64207477656c7665206d6f7265",
            "5f96cb5b 0c00 01 7477656c7665206279746573 5df61fad 0c00 01 6375",
        ],
    ),
    // Files that people write.
    binary("text_file", public::text_file, &["efbbbf61", "fffe61000a00", "feff0061", "61ff0a"]),
    text(
        "settings",
        config::fuzz::settings,
        &[
            "[http]\nlisten = \"127.0.0.1:7300\"\nallowed_origins = [\"https://a.b\"]\n",
            "[\"a\", 'b']",
            "[::1]:7300",
            "a, b",
            "~/data",
        ],
    ),
    text(
        "kakaotalk_file",
        import::fuzz::kakaotalk_file,
        &[
            "a 카카오톡 대화\r\n2024년 3월 2일 오후 1:05, a : b\nc\r\n2024년 3월 2일 오후 1:05, a님이 나갔습니다.\r\n",
            "2024년 3월 2일 토요일\n오후 1:05, a : b\n1:05 PM, a : b\n",
            "--------------- Saturday, March 2, 2024 ---------------\n[a] [1:05 PM] b\n[a] [13:05] b\n",
            "Date,User,Message\n2024-03-02 13:05:10,\"a\",\"b\nc\"\n",
            "Mar 2, 2024 at 1:05 PM, a : b\n1:05pm, March 2, 2024, a : b",
            "T-1.txt\nSaved : 2024/3/4\n2 Mar 2024 at 13:05, a : b\u{c}T-2.txt\n2024年3月2日 午後1:05: a invited b.",
        ],
    ),
    text(
        "madang_lines",
        import::fuzz::madang_lines,
        &[r#"{"type":"madang","version":1,"source":"s"}
             {"type":"user","id":1,"display_name":"A","custom":{"a":1.50}}
             {"type":"message","room":"r","id":"m","at_ms":1700000000000,"user":1,"attachment":{"path":"a.txt"},"reactions":[{"emoji":"x","users":[1]}]}
             {"type":"member","room":"r","user":1,"role":"owner","read":"m","threads":[{"thread":"m","follows":true}]}
             {"type":"room","id":"r","kind":"open","features":{"preview":true},"complete":true}"#],
    ),
    text(
        "mattermost_lines",
        import::fuzz::mattermost_lines,
        &[
            r#"{"type":"version","version":1}
               {"type":"channel","channel":{"team":"t","name":"c","type":"P","key":"k","custom":{"a":1}}}
               {"type":"user","user":{"username":"a","subject":"1","teams":[{"name":"t","channels":[{"name":"c"}]}]}}
               {"type":"post","post":{"team":"t","channel":"c","user":"a","create_at":1700000000000,"attachments":[{"path":"a.txt"},{"path":"b"}]}}"#,
            r#"{"type":"version","version":1}
               {"type":"direct_post","direct_post":{"channel_members":["a","b"],"user":"a","create_at":1700000000000,"replies":[{"user":"a","message":":+1:","create_at":1700000000000,"reactions":[{"user":"b","emoji_name":"tada"}]}]}}"#,
        ],
    ),
    text(
        "slack_day",
        import::fuzz::slack_day,
        &[
            r#"[{"ts":"1700000001.1","user":"U000000001","text":"hi <@U000000001>","thread_ts":"1700000001.1"},
                {"ts":"1700000002.1","user":"U2","text":"a","thread_ts":"1700000001.1","files":[{"name":"f"}]}]"#,
            r#"[{"ts":"1.5","bot_id":"B1","username":"CI","blocks":[{"type":"section","text":{"text":"b"}}]}]"#,
        ],
    ),
    text(
        "notification_text",
        push_services::fuzz_plain_text,
        &[
            "## a ***b*** _c_ ~~d~~ `e` \\* [f](https://g.h)\n- [x] i\n```j\nk\n```",
            "> a\n---\n| a | b |\n|-|:-|\n| c | d |",
        ],
    ),
    text(
        "certificates",
        public::certificates,
        &[
            "-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n",
            "Bag Attributes\n-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nMAA=\n-----END RSA PRIVATE KEY-----\n",
        ],
    ),
    bytes(
        "irc_log",
        public::irc_log,
        &["[12:30] <minji> hi", "2024-03-02 13:05:07 -!- jun [~j@h] has joined #a", "12:30 * minji waves"],
    ),
];

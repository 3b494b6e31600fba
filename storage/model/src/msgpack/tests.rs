//! Compares the adapter with plain `rmp_serde`, which earlier releases use.

use std::collections::BTreeMap;
use std::fmt::Debug;

use bytes::Bytes;
use serde::de::{DeserializeOwned, IgnoredAny};

use super::*;

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Shape {
    #[serde(rename = "1")]
    Unit,
    Newtype(Option<u16>),
    Tuple(i64, bool),
    Struct {
        #[serde(default)]
        text: String,
        #[serde(default)]
        list: Vec<u8>,
    },
    Nested(BTreeMap<u64, Shape>),
    Rare(f32, u128, Nothing, Bytes),
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Nothing;

/// Asserts that both decoders agree, and returns whether they accept the bytes.
#[track_caller]
fn decodes<T: DeserializeOwned + Debug>(bytes: &[u8]) -> bool {
    let (ours, theirs) = (from_slice::<T>(bytes).ok(), rmp_serde::from_slice::<T>(bytes).ok());
    // As text, since a float may not equal itself.
    assert_eq!(format!("{ours:?}"), format!("{theirs:?}"), "{bytes:02x?}");
    ours.is_some()
}

#[test]
fn every_changed_byte_and_every_cut_has_the_same_result() {
    let shapes = [
        Shape::Unit,
        Shape::Newtype(Some(300)),
        Shape::Tuple(-70_000, true),
        Shape::Struct { text: "안녕".into(), list: vec![1, 200] },
        Shape::Nested([(70_000, Shape::Unit), (1 << 40, Shape::Newtype(None))].into()),
        Shape::Rare(1.5, 7, Nothing, Bytes::from_static(b"ab")),
    ];
    // The number after it shows where a decoder went on.
    for value in shapes.map(|shape| (shape, 7_u8)) {
        let plain = to_vec(&value).unwrap();
        assert_eq!(plain, rmp_serde::to_vec(&value).unwrap());
        for bytes in [plain, rmp_serde::to_vec_named(&value).unwrap()] {
            assert_eq!(from_slice::<(Shape, u8)>(&bytes).unwrap(), value);
            for at in 0..bytes.len() {
                assert!(!decodes::<(Shape, u8)>(&bytes[..at]));
                for (byte, replaced) in (0..=u8::MAX).flat_map(|byte| [(byte, 0), (byte, 1)]) {
                    let changed = [&bytes[..at], &[byte], &bytes[at + replaced..]].concat();
                    decodes::<(Shape, u8)>(&changed);
                    decodes::<(IgnoredAny, u8)>(&changed);
                }
            }
        }
    }
}

#[test]
fn forms_that_the_encoder_does_not_choose_are_read() {
    let forms: [&[u8]; 7] = [
        b"\x00",
        b"\xde\0\x01\xd9\x011\xc0",
        b"\xdf\0\0\0\x01\xc4\x011\xc0",
        b"\x81\x03\xdc\0\x02\xda\0\x01a\xc5\0\x02\x01\xff",
        b"\x81\x03\xdd\0\0\0\x02\xdb\0\0\0\x01a\xc6\0\0\0\x01\xff",
        b"\x81\x03\xde\0\x02\x01\x91\xd0\x05\xa1\xff\xd4\x01\x02",
        b"\x81\x04\xdf\0\0\0\x01\xcf\0\0\0\0\0\0\0\x01\x00",
    ];
    for form in forms {
        assert!(decodes::<(Shape, u8)>(&[b"\x92", form, b"\x07"].concat()), "{form:02x?}");
    }
}

#[test]
fn nesting_and_lengths_are_bounded() {
    #[derive(Debug, Deserialize)]
    struct Lists(#[expect(dead_code, reason = "only compared as text")] Vec<Lists>);
    let nested = |depth: usize| [vec![0x91; depth - 1], vec![0x90]].concat();
    assert!(decodes::<Lists>(&nested(1023)));
    assert!(!decodes::<Lists>(&nested(1024)));
    assert!(!decodes::<Vec<Nothing>>(b"\xdd\xff\xff\xff\xff\x90"));
}

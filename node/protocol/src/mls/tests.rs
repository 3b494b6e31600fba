//! The framing against bytes that ts-mls 1.6.4 has written.

use super::*;

const GROUP: &[u8] = b"01K9ZZZZZZZZZZZZZZZZZZZZZZ0123456789abcdef";
const KEY_OF_JUN: &str = "6e2c8f01fa2f588595e275a57dc3a477e16767e5d1ea323582c407202e168426";

/// A last resort.
const PACKAGE_OF_JUN: &str = "
    000100050001000120888ff2181d5303bfd3624f632d092484cb2f24370b212078971ffd8b126ebe782047056bf52174859f
    d9611b9b22ab2d4456af015f490a93f186db580221f79c19206e2c8f01fa2f588595e275a57dc3a477e16767e5d1ea323582
    c407202e1684260001036a756e02000102000102000a000200010100000000000000007fffffffffffffff004040015add0b
    9b2d7d0b55574a060126de57015f2113e34b096278cc36fe5b7dfc961aa8399c1869e25ff4e439b8251580de3bd8b0659acb
    42fab97605fe215fd30203000a004040e1d72ab79d010344fa229652995172fa8678411e74e9100fbcdb28e47b496320fe85
    3d369170e9e8d10ccb2f0c93ed069cff5611994e5ddd3ea4d12e8c50a108";

/// A commit without a path.
const ADD: &str = "
    000100012a30314b395a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a30313233343536373839616263646566000000
    00000000000100000000000341170100010001000120888ff2181d5303bfd3624f632d092484cb2f24370b212078971ffd8b
    126ebe782047056bf52174859fd9611b9b22ab2d4456af015f490a93f186db580221f79c19206e2c8f01fa2f588595e275a5
    7dc3a477e16767e5d1ea323582c407202e1684260001036a756e02000102000102000a000200010100000000000000007fff
    ffffffffffff004040015add0b9b2d7d0b55574a060126de57015f2113e34b096278cc36fe5b7dfc961aa8399c1869e25ff4
    e439b8251580de3bd8b0659acb42fab97605fe215fd30203000a004040e1d72ab79d010344fa229652995172fa8678411e74
    e9100fbcdb28e47b496320fe853d369170e9e8d10ccb2f0c93ed069cff5611994e5ddd3ea4d12e8c50a1080040408fa019c2
    d51253c390832f3c19237955db170e7949b8e861aafed33f6d7107fc6bd98f426748e365c5dc2f9bcb59232f4f5669179900
    773105de133a2fcc9d0220e27c40b6b3c294e57892f16d871eabb9e0cfdc6475b6fd04fca35d6cbc9b380120d4c224e18010
    268e00558c288e1918d9979961d92d1ee7ea5663f2b6480a67de";

/// Its welcome.
const INVITATION: &str = "
    0001000300014076207c5d8db4c07460aff22a68f2b6fa9a85738fec48b909b1471a80d3f6eba430ff202c7dd363fdeceb10
    260e99c5ec941da95b4c1188d6a24072d38552cad9ba4322336e1c08245b2876ba5ebdf935a228a648621a35b8229ddfc688
    f4ee4c92b2de3d8762ae5e140c4041e2b68d0b515eb47d3d9f8642520008a7745a9c312ec2b88413a05d13f0cc9265b4305f
    da7bab252db6782abad6b69cbe058c4fabc14fb10df6f37d722cabd1beba3bb41d9c589f4d9a68e2880e9ba81a9c082c2384
    db77222d67df94e25ea3ae5499e784df2663908f6658e9cc02ac6e0cce28e026a42d0f2c74e43b1f44fa97037508900849cf
    ab830b74b645d44ff465c19cfb17daee7286ea469bc94ce9e28199c600e7550fd3ba2d13f7f8ae971bcab4f585a1f870de6d
    a1b30ce4e264c878ebd287c055c8620cf239d565dafed9779ec30808fc3fe19d45ffb46a094de9c8033166ea47796cafa6f2
    dc88e57dd0d75456751ebba567fd33ca7ab3bb1d4067f48c541689e7b91ac2cef001fa4babeaf0cc04154afe0818aed8ccbf
    45584e6927a40914755836028664275293f8fef074d7e80696ce153f2425e0b1fcf313a6b76fd3f245f5a56f68102ff5b79c
    f4e919c470f974afbb19f00ee5e05d723a574661adde534d0e1ae3677917f28261545487989c6c2e1249505a15abe6ac72b8
    32c0ddd83970bbdea37a9f3140020bb3b0249f11021fbcb435723fa99c2e851ac7b69d79999638374755fc1fdc4fbf03b5fb
    9ab3e11e9d0c7c9dd21f8e5409823784f8bdaf61cee4b07a73429eeca6370fd29caed4176a101f6dfdb633c89b7155d1726b
    c22fe9a6a9db1c434e7ec3863a989bf15a6bd6def3529719b2def365515c95a28b30a33c3618452aa1786bf5617f5b083e6a
    2cf983703b1a33d75bb9dc23187b7740d98664396878bc5872420f365a1a4dcbf1cdc91fe3b834e1dae5e14be2ada38726a4
    6262064165b6103dadfeb15758894f3c9f03dfe9a2c6";

/// A message in the epoch after it.
const HELLO: &str = "
    000100022a30314b395a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a30313233343536373839616263646566000000
    000000000101001c80a0a567711ec250f39da6c1158fca06ff88c363832ca7aee82fc8d44110975673affe79ec8a3b90df20
    7ddebcac57e3e990a6232a681f97072df476d44a1e6adfedc61f5c6c98137fd0637a8b2110b6c95f99242c2ef496f822ecb3
    2d41eb8fbceeb5d5dfb1e7093c771a92feabc7ac2e472560cf89c7ac7bce7046a983a18c5d20cbb30a628ab746d115c5c3d9
    337eedc81de2201b17850fcdbe111f81115ee14c9a98b8c72fd6d525eaea6b8315c23dc2d3d89f1be33388d55104ee1ed975
    c14bc930fe0e8d575407f7e700c02acab379657c67db3ae70b81bce755a71d74ea8c613ce895ec4eba9770cbd4ddfeec5b6e
    b5bc00b4c174bb703b56c9fb793d06fbc53ef39df20f3a8a3b13965fbdedba0dfe1ad405e0de74c1add5e776e1128d4eede4
    587aac0b05cbfb1c9dbf";

/// A commit with a path.
const REMOVE: &str = "
    000100012a30314b395a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a30313233343536373839616263646566000000
    000000000101000000000003070100030000000101207bf753f812999795def48dbb8cfeeba32daa5a13f68cacccc80932b5
    fd2ebf0520ed214964dbfae382048cf8ef63fce83805140b1802e9b4199f7e677e4ef55dac0001056d696e6a690200010200
    0102000a000200010300004040b20662d4a252f2ff39739ff49936f0fe6774722e8f52915ed6c80343fbea26f5e1c7c758ce
    dc149bdff9abc8c9373c49b86c4c17fe239e826a997fef55a2040a0040409fc357a0309812968350abc2c3787b236eb434ac
    19859c07969be073c7e725b31d6bb98d9d6a869d276dfc42a0ea150140ea1782a3bfff11f8e4c3e31d5283052013532a5010
    3cf622250b0abed2095f6d634a5afc03cc5af8f93657e9632f493e20157aa7158aec21ec862ca2bb6196f13ab3754d5e3e2f
    9adab8f34aa64b898d38";

fn bytes(hex: &str) -> Vec<u8> {
    let digits: Vec<u32> = hex.chars().filter_map(|digit| digit.to_digit(16)).collect();
    digits.chunks(2).map(|pair| u8::try_from(pair[0] * 16 + pair[1]).unwrap()).collect()
}

fn changed(hex: &str, at: usize, to: u8) -> Vec<u8> {
    let mut bytes = bytes(hex);
    bytes[at] = to;
    bytes
}

#[test]
fn what_a_library_writes_is_read() {
    let (identity, key) = key_package(&bytes(PACKAGE_OF_JUN)).unwrap();
    assert_eq!((identity, key.0.to_vec()), (b"jun".to_vec(), bytes(KEY_OF_JUN)));
    let at = |epoch| GroupEpoch { group: GROUP.to_vec().into(), epoch };
    assert_eq!(commit(&bytes(ADD)).unwrap(), at(0));
    assert_eq!(commit(&bytes(REMOVE)).unwrap(), at(1));
    assert_eq!(message(&bytes(HELLO)).unwrap(), at(1));
    welcome(&bytes(INVITATION)).unwrap();
}

#[test]
fn a_message_is_of_one_kind_and_has_one_length() {
    for hex in [PACKAGE_OF_JUN, ADD, INVITATION, HELLO, REMOVE] {
        let whole = bytes(hex);
        for length in 0..=whole.len() {
            fuzz::mls_messages(&whole[..length]);
        }
    }
}

#[test]
fn what_is_outside_the_profile_is_refused_with_its_cause() {
    let package = |at, to| key_package(&changed(PACKAGE_OF_JUN, at, to)).unwrap_err();
    let add = |at, to| commit(&changed(ADD, at, to)).unwrap_err();
    for (error, cause) in [
        (package(1, 2), "the protocol version"),
        (package(7, 3), "the cipher suite is 1, not 3"),
        (package(74, 31), "32 bytes, not 31"),
        (package(108, 2), "basic credential"),
        (package(134, 1), "the start of the lifetime"),
        (package(135, 0), "the end of the lifetime"),
        (add(3, 2), "the wire format of a PublicMessage"),
        (add(55, 4), "the sender type"),
        (add(60, 1), "authenticated_data"),
        (add(61, 2), "the content type of a commit"),
        (message(&changed(HELLO, 55, 3)).unwrap_err(), "the content type of application data"),
        (message(&changed(HELLO, 56, 1)).unwrap_err(), "authenticated_data"),
        (welcome(&changed(INVITATION, 5, 2)).unwrap_err(), "the cipher suite"),
        (welcome(&bytes(INVITATION)[..100]).unwrap_err(), "ends within"),
        (welcome(&[bytes(INVITATION), vec![0; 2]].concat()).unwrap_err(), "2 bytes follow"),
    ] {
        assert!(error.contains(cause), "{cause}: {error}");
    }
}

#[test]
fn a_length_has_only_its_shortest_form() {
    let with = |length: &str, count: usize| {
        welcome(&[bytes("0001 0003 0001 00"), bytes(length), vec![7; count]].concat()).is_ok()
    };
    assert!(with("3f", 63) && with("4040", 64) && with("7fff", 16_383) && with("80004000", 16_384));
    assert!(!with("403f", 63) && !with("80003fff", 16_383) && !with("c000000000000001", 1));
}

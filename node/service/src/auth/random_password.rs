//! Secrets that people type: generated passwords and recovery codes.

use rand::seq::IndexedRandom;

/// The characters of generated passwords: none is taken for another one.
const PASSWORD_LETTERS: &[u8] = b"abcdefghjkmnpqrstuvwxyz23456789";
/// 79 random bits.
const PASSWORD_GROUPS: usize = 4;
/// 118 random bits.
const RECOVERY_GROUPS: usize = 6;
const PASSWORD_GROUP: usize = 4;

/// Four groups of four characters, joined by dashes.
pub(crate) fn random_password() -> String {
    random_groups(PASSWORD_GROUPS)
}

/// Six such groups.
pub(crate) fn random_recovery_code() -> String {
    random_groups(RECOVERY_GROUPS)
}

/// Whether a text without dashes could be a recovery code. Those of format 12 are as long as a password.
pub(super) fn is_like_recovery_code(text: &str) -> bool {
    [PASSWORD_GROUPS, RECOVERY_GROUPS].map(|groups| groups * PASSWORD_GROUP).contains(&text.len())
        && text.bytes().all(|letter| letter.is_ascii_alphanumeric())
}

fn random_groups(count: usize) -> String {
    let mut random = rand::rng();
    let groups = (0..count).map(|_| {
        let letters = (0..PASSWORD_GROUP).filter_map(|_| PASSWORD_LETTERS.choose(&mut random));
        letters.map(|letter| char::from(*letter)).collect::<String>()
    });
    groups.collect::<Vec<_>>().join("-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_passwords_differ_and_can_be_read_aloud() {
        let password = random_password();
        assert_eq!(password.len(), PASSWORD_GROUPS * (PASSWORD_GROUP + 1) - 1);
        assert!(password.bytes().all(|letter| letter == b'-' || PASSWORD_LETTERS.contains(&letter)));
        assert_ne!(password, random_password());
    }
}

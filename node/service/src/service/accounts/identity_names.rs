//! Which user names somebody may get who logs in elsewhere.

use madang_model::id::{IdentityId, UserId};
use madang_model::reserved_names::check_new_name;

/// Bytes of an identity in the suffix of a name, one name after the other.
const SUFFIX_BYTES: [usize; 3] = [2, 5, 10];
/// The longest part before a suffix.
const STEM_BYTES_MAX: usize = 11;
/// The stem of somebody of whose name nothing can be used.
const NO_STEM: &str = "user";

/// The names for an identity, the best one first: what the issuer calls the user if that is a user name, then names
/// made from it with a suffix. The last suffix is random, since others can work out the rest and take these names.
pub(crate) fn names(wished: Option<&str>, identity: &IdentityId, random: [u8; 10]) -> Vec<UserId> {
    let first = wished.and_then(|name| UserId::typed(name).ok()).filter(|name| check_new_name(name).is_ok());
    let stem = stem(wished.unwrap_or_default());
    let suffixes =
        SUFFIX_BYTES.iter().filter_map(|bytes| identity.0.get(..*bytes)).chain([random.as_slice()]);
    let made = suffixes.filter_map(|suffix| {
        let hex: String = suffix.iter().map(|byte| format!("{byte:02x}")).collect();
        UserId::parse(&format!("{stem}-{hex}")).ok()
    });
    first.into_iter().chain(made).collect()
}

/// What of a name fits into a user name. Of an e-mail address that is what stands before the `@`.
fn stem(name: &str) -> String {
    let own = name.split('@').find(|part| !part.trim().is_empty()).unwrap_or_default().to_lowercase();
    let kept: String = own.chars().filter(|c| c.is_ascii_alphanumeric() || ".-_".contains(*c)).collect();
    let begins = kept.trim_start_matches(['.', '-', '_']);
    let short: String = begins.chars().take(STEM_BYTES_MAX).collect();
    match short.trim_end_matches(['.', '-', '_']) {
        "" => NO_STEM.to_owned(),
        stem => stem.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn names_of(wished: &str) -> Vec<String> {
        names(Some(wished), &IdentityId([0xab; 32]), [7; 10]).iter().map(ToString::to_string).collect()
    }

    #[test]
    fn a_name_is_taken_as_it_is_or_made_from_what_fits() {
        assert_eq!(names_of("Minji")[..2], ["minji", "minji-abab"]);
        assert_eq!(names_of("min.ji@example.org")[0], "min.ji-abab");
        assert_eq!(names_of("민지")[0], "user-abab");
        assert_eq!(names_of("Ann Lee-Smithson")[0], "annlee-smit-abab");
        for reserved in ["everyone", "operator"] {
            assert!(!names_of(reserved).contains(&reserved.to_owned()));
        }
        assert_eq!(names(None, &IdentityId([0; 32]), [7; 10])[0].as_str(), "user-0000");
    }

    #[test]
    fn nobody_can_take_all_names_in_advance() {
        let last = |random| names(Some("minji"), &IdentityId([0xab; 32]), random).pop().unwrap();
        assert_eq!(last([7; 10]).as_str(), "minji-07070707070707070707");
        assert_ne!(last([7; 10]), last([8; 10]));
    }

    proptest! {
        #[test]
        fn everybody_gets_a_name(wished in ".{0,80}", identity in any::<[u8; 32]>()) {
            prop_assert!(names(Some(&wished), &IdentityId(identity), [7; 10]).len() > SUFFIX_BYTES.len());
        }
    }
}

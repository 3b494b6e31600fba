//! Links in messages, as people write them: also `example.org` without `https://`.

use madang_protocol::web_previews::LINK_BYTES_MAX;
use reqwest::Url;

use crate::public_http::{AddressError, PublicHttp};

/// Whether a link stands in a text as it is written there. Without `https://` it must not be the end of a longer address.
/// It may begin where the chat page finds links (`node/web/js/text/links.js`).
pub fn has_link(text: &str, link: &str) -> bool {
    let is_within_word = |at: usize| {
        let before = text.get(..at).and_then(|before| before.chars().next_back());
        before.is_some_and(|c| c.is_ascii_alphanumeric() || "@./_-".contains(c))
    };
    !link.is_empty() && text.match_indices(link).any(|(at, _)| has_scheme(link) || !is_within_word(at))
}

/// The address that is called for a link. `None`: there is none, or it may not be called.
pub(super) fn address(http: &PublicHttp, link: &str) -> Option<Url> {
    let written = match link.contains("://") {
        true => link.to_owned(),
        false => format!("https://{link}"),
    };
    let mut url = Url::parse(&written).ok().filter(|url| url.as_str().len() <= LINK_BYTES_MAX)?;
    // With a name and a password the page may be one that only some people should see.
    if !url.username().is_empty() || url.password().is_some() {
        return None;
    }
    url.set_fragment(None);
    // As browsers do, TLS is tried where the link has none.
    if url.scheme() == "http" && http.check(url.as_str()) == Err(AddressError::NotHttps) {
        url.set_scheme("https").ok()?;
    }
    http.check(url.as_str()).ok()
}

fn has_scheme(link: &str) -> bool {
    let begins =
        |scheme: &str| link.get(..scheme.len()).is_some_and(|start| start.eq_ignore_ascii_case(scheme));
    begins("https://") || begins("http://")
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use proptest::prelude::*;

    use super::*;

    fn called(link: &str) -> Option<String> {
        let http = PublicHttp::new(&["intra.example".to_owned()], Duration::from_secs(1), 0).unwrap();
        address(&http, link).map(String::from)
    }

    #[test]
    fn a_link_is_found_as_it_is_written_and_not_within_another() {
        let text = "보세요: https://example.org/a?b=c에서, naver.com and min@mail.example.org, 메뉴:daum.net";
        for link in ["https://example.org/a?b=c", "naver.com", "daum.net", "https://example.org/a"] {
            assert!(has_link(text, link), "{link}");
        }
        for link in ["", "example.org/a", "mail.example.org", "https://example.com", "Naver.com", "com"] {
            assert!(!has_link(text, link), "{link}");
        }
    }

    #[test]
    fn a_link_is_called_with_tls_and_without_what_the_server_does_not_need() {
        for (link, address) in [
            ("naver.com", Some("https://naver.com/")),
            ("http://naver.com/a#b", Some("https://naver.com/a")),
            ("HTTPS://한국.example/가", Some("https://xn--3e0b707e.example/%EA%B0%80")),
            ("http://intra.example:81/", Some("http://intra.example:81/")),
            ("https://min:secret@example.org/", None),
            ("http://127.0.0.1/", None),
            ("10.0.0.1/a", None),
            ("ftp://example.org/", None),
            ("javascript:alert(1)", None),
            ("", None),
        ] {
            assert_eq!(called(link).as_deref(), address, "{link}");
        }
        assert_eq!(called(&format!("example.org/{}", "a".repeat(LINK_BYTES_MAX))), None);
    }

    proptest! {
        #[test]
        fn any_link_is_found_in_a_sentence_and_called_by_its_address(
            before in "([가-힣a-z ]{0,9}[ (\"])?", link in "(https://)?[a-z]{1,9}\\.org(/[!-~가-힣]{0,20})?", after in "\\PC{0,9}"
        ) {
            let text = format!("{before}{link}{after}");
            prop_assert!(has_link(&text, &link));
            if let Some(address) = called(&link) {
                prop_assert!(address.starts_with("https://") && !address.contains('#'));
            }
        }
    }
}

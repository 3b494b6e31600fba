//! Web origins in a normal form, so that they can be compared.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use url::{Position, Url};

/// Scheme, host and port of a page (RFC 6454), written as browsers do: lower case, names in punycode, no port
/// if it is the scheme's default. The page of an app may have a scheme of its own, such as `capacitor://localhost`.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct WebOrigin(String);

/// The error for a text that is not an origin, with a suggestion.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "`{text}` is not an origin; write scheme and host, and the port if it is not the usual one, such as \"{meant}\""
)]
pub struct NotAnOrigin {
    text: String,
    meant: String,
}

impl WebOrigin {
    /// Parses the `Origin` header of a request.
    pub fn of_page(header: &str) -> Option<Self> {
        header.parse().ok()
    }

    /// The origin for `authority` (`host` or `host:port`) with this origin's scheme. A proxy in front of a node
    /// may use another scheme than the node itself. `None` for an app's scheme: no node serves that.
    pub fn with_authority(&self, authority: &str) -> Option<Self> {
        let (scheme, _) = self.0.split_once("://").filter(|_| self.is_web())?;
        format!("{scheme}://{authority}").parse().ok()
    }

    /// Whether its scheme is http or https.
    pub fn is_web(&self) -> bool {
        self.0.starts_with("http://") || self.0.starts_with("https://")
    }

    /// The origin as browsers write it.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for WebOrigin {
    type Err = NotAnOrigin;

    fn from_str(text: &str) -> Result<Self, NotAnOrigin> {
        let wrong = |meant: String| NotAnOrigin { text: text.to_owned(), meant };
        let Some(url) = read(text) else {
            let authority = text.split_once("://").map_or(text, |(_, rest)| rest);
            let meant = read(&format!("https://{authority}")).map(|url| url.origin().ascii_serialization());
            return Err(wrong(meant.unwrap_or_else(|| "https://chat.example.org".to_owned())));
        };
        // The standard gives other schemes no origin, but the web views of apps do.
        let origin =
            format!("{}://{}", url.scheme(), &url[Position::BeforeHost..Position::AfterPort]).to_lowercase();
        // Addresses copied from a browser end with a slash.
        let is_bare = matches!(&url[Position::BeforePath..], "" | "/") && !text.contains('@');
        if is_bare { Ok(Self(origin)) } else { Err(wrong(origin)) }
    }
}

/// Parses the address of a web page or of an app's page. The parser would accept `*` in a name, but no page has such a host.
fn read(text: &str) -> Option<Url> {
    // The parser would drop spaces and line breaks anywhere in the text.
    if text.contains(|c: char| c.is_whitespace() || c.is_control() || c == '*' || c == '\\') {
        return None;
    }
    let (scheme, authority) = text.split_once("://")?;
    let url =
        Url::parse(text).ok().filter(|url| url.has_host() && url.scheme().eq_ignore_ascii_case(scheme))?;
    let has_pages = !matches!(url.scheme(), "ws" | "wss" | "ftp" | "file");
    // The parser would skip additional slashes.
    (has_pages && !authority.starts_with('/')).then_some(url)
}

impl fmt::Display for WebOrigin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl PartialEq<&str> for WebOrigin {
    fn eq(&self, other: &&str) -> bool {
        self.0 == *other
    }
}

impl Serialize for WebOrigin {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for WebOrigin {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        String::deserialize(from)?.parse().map_err(de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn all_spellings_of_an_origin_are_one() {
        for (text, origin) in [
            ("https://chat.example", "https://chat.example"),
            ("HTTPS://Chat.Example:443/", "https://chat.example"),
            ("http://10.0.0.1:80", "http://10.0.0.1"),
            ("http://chat.example:443", "http://chat.example:443"),
            ("https://마당.kr", "https://xn--ok1b32k.kr"),
            ("https://xn--OK1B32K.kr", "https://xn--ok1b32k.kr"),
            ("http://[2001:DB8::1]:7300", "http://[2001:db8::1]:7300"),
            ("capacitor://localhost", "capacitor://localhost"),
            ("Shop-App://Localhost:8100/", "shop-app://localhost:8100"),
        ] {
            assert_eq!(text.parse::<WebOrigin>().unwrap(), origin);
        }
    }

    #[test]
    fn what_is_no_origin_is_told_how_it_is_written() {
        for (text, meant) in [
            ("chat.example", "https://chat.example"),
            ("Chat.Example:8443", "https://chat.example:8443"),
            ("https://chat.example/app", "https://chat.example"),
            ("https://chat.example?x", "https://chat.example"),
            ("https://minji@chat.example", "https://chat.example"),
            ("https://*.example", "https://chat.example.org"),
            ("ws://chat.example", "https://chat.example"),
            ("https:///chat.example", "https://chat.example.org"),
            ("https://chat example", "https://chat.example.org"),
            ("null", "https://null"),
            ("file://chat.example", "https://chat.example"),
            ("capacitor://", "https://chat.example.org"),
            ("capacitor://localhost/shop", "capacitor://localhost"),
            ("", "https://chat.example.org"),
        ] {
            let wrong = text.parse::<WebOrigin>().unwrap_err().to_string();
            assert!(wrong.starts_with(&format!("`{text}` is not an origin")), "{wrong}");
            assert!(wrong.ends_with(&format!("such as \"{meant}\"")), "{wrong}");
        }
    }

    #[test]
    fn a_page_may_come_by_another_scheme_than_its_node_speaks() {
        let page: WebOrigin = "https://chat.example".parse().unwrap();
        assert_eq!(page.with_authority("Chat.example:443"), Some(page.clone()));
        assert_ne!(page.with_authority("chat.example:80"), Some(page.clone()));
        assert_eq!(page.with_authority("chat.example/x"), None);
        let app: WebOrigin = "capacitor://chat.example".parse().unwrap();
        assert_eq!(app.with_authority("chat.example"), None, "an app must be listed");
    }

    proptest! {
        #[test]
        fn the_normal_form_is_its_own(text in "(https?://|app://)?[a-zA-Z0-9.:\\[\\]/@*마-맣-]{0,30}") {
            if let Ok(origin) = text.parse::<WebOrigin>() {
                prop_assert_eq!(origin.as_str().parse::<WebOrigin>(), Ok(origin.clone()));
            }
        }
    }
}

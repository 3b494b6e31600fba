//! Finds links in texts and checks their hosts.

use reqwest::Url;

use crate::config::{LinkRule, Safety};

/// On the chat page, these end an address within its host (`node/web/js/text/links.js`).
const HOST_ENDS: &str = "'`“”‘’「」『』《》〈〉【】。、，！？…\u{feff}";
/// At the end of a host, these belong to the sentence.
const SENTENCE: &str = ".,;:!*_~|)]}";

/// The rule for links, with the allowed hosts.
pub(super) struct LinkFilter {
    rule: LinkRule,
    hosts: Vec<String>,
}

impl LinkFilter {
    pub(super) fn new(settings: &Safety) -> Self {
        // What is no host allows nothing; the start warns of it.
        let hosts = settings.link_hosts.iter().filter_map(|host| parse_host(host).ok()).collect();
        Self { rule: settings.links, hosts }
    }

    pub(super) fn allows_all(&self) -> bool {
        matches!(self.rule, LinkRule::Allow)
    }

    /// Whether all links in a text are allowed.
    pub(super) fn allow(&self, text: &str) -> bool {
        match self.rule {
            LinkRule::Allow => true,
            LinkRule::Listed => hosts(text).all(|host| self.is_listed(host)),
            LinkRule::Refuse => hosts(text).next().is_none(),
        }
    }

    fn is_listed(&self, host: &str) -> bool {
        normal(host).is_some_and(|host| self.hosts.iter().any(|known| is_below(&host, known)))
    }
}

/// Parses an item of `safety.link_hosts`: a host, an address without a path, or `*.` and a host.
///
/// # Errors
/// What to write instead.
pub fn parse_host(item: &str) -> Result<String, String> {
    let address = item.trim();
    let rest = address.split_once("://").map_or(address, |(_, rest)| rest);
    let rest = rest.strip_prefix("*.").or_else(|| rest.strip_prefix('.')).unwrap_or(rest);
    let name = rest.strip_suffix('/').unwrap_or(rest);
    let is_one = !name.contains(|c: char| c.is_whitespace() || matches!(c, '*' | ';' | ','));
    match normal(host(name)).filter(|_| is_one) {
        Some(host) if self::host(name).len() == name.len() => Ok(host),
        Some(host) => Err(format!(
            "safety.link_hosts: `{item}` is more than a host; write \"{host}\", which allows all links to it and to \
             its subdomains"
        )),
        None => Err(format!("safety.link_hosts: `{item}` is no host; write one such as \"example.org\"")),
    }
}

/// The hosts of all links in a text: what follows `://`, and words that begin with `www.`.
fn hosts(text: &str) -> impl Iterator<Item = &str> {
    let with_scheme = text.match_indices("://").filter_map(|(at, mark)| text.get(at + mark.len()..));
    let with_www = text
        .split(|c: char| c.is_whitespace() || matches!(c, '(' | '<' | '"' | '\''))
        .filter(|word| word.get(..4).is_some_and(|start| start.eq_ignore_ascii_case("www.")));
    with_scheme.chain(with_www).map(authority).flat_map(|all| [Some(host(all)), shorter_host(all)]).flatten()
}

/// The host to which the chat page links, if it ends the address earlier than other readers: at a quote, or where
/// Hangul begins.
fn shorter_host(authority: &str) -> Option<&str> {
    let is_hangul = |c| matches!(c, '\u{1100}'..='\u{11ff}' | '\u{3130}'..='\u{318f}' | '가'..='힣');
    let mut pairs = authority.chars().zip(authority.char_indices().skip(1));
    let (_, (end, _)) = pairs.find(|&(before, (_, c))| {
        HOST_ENDS.contains(c) || (is_hangul(c) && !is_hangul(before) && !"=_-+".contains(before))
    })?;
    // The `www` of `www.마당.example` is no other site.
    let start = authority.get(..end)?;
    let is_label =
        start.trim_end_matches('.').bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
            && start.starts_with(|c: char| c.is_ascii_alphabetic());
    (!is_label).then(|| host(start))
}

/// The user, host and port at the start of an address without its scheme.
fn authority(rest: &str) -> &str {
    let is_end = |c: char| c.is_whitespace() || matches!(c, '/' | '?' | '#' | '\\' | '"' | '<' | '>');
    rest.split(is_end).next().unwrap_or(rest)
}

/// The host at the start of an address without its scheme; user and port are dropped. Empty if readers may disagree
/// about it: on the chat page, `)` ends the address of a named link and `||` that in a spoiler.
fn host(rest: &str) -> &str {
    let authority = authority(rest).trim_end_matches(|c| SENTENCE.contains(c) || HOST_ENDS.contains(c));
    if authority.contains([')', '|']) {
        return "";
    }
    let host = authority.rsplit('@').next().unwrap_or(authority);
    host.split(':').next().unwrap_or(host).trim_end_matches('.')
}

/// Normalises a host as browsers do, so that no spelling hides it.
fn normal(host: &str) -> Option<String> {
    let url = Url::parse(&format!("http://{host}/")).ok()?;
    Some(url.host_str()?.trim_end_matches('.').to_owned()).filter(|host| !host.is_empty())
}

/// Whether `host` is `known` or one of its subdomains.
fn is_below(host: &str, known: &str) -> bool {
    host.strip_suffix(known).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn links(rule: LinkRule, hosts: &[&str]) -> LinkFilter {
        let link_hosts = hosts.iter().map(|host| (*host).to_owned()).collect();
        LinkFilter::new(&Safety { links: rule, link_hosts, ..Safety::default() })
    }

    #[test]
    fn links_are_told_by_their_hosts_and_nothing_hides_one() {
        let listed = links(LinkRule::Listed, &["example.org", "마당.example"]);
        for good in [
            "https://example.org/a?b",
            "see http://a.b.EXAMPLE.org:80.",
            "no link",
            "https://ｅxample.org",
            "http://\u{1106}\u{1161}당.example",
            "WWW.example.org",
            "https://www.마당.example",
            "'https://example.org', [https://example.org] **https://example.org** “https://example.org”",
            "[[T-1] a](https://example.org/Moore's_law?a[]=(b()))",
            "[a](https://example.org), ||https://example.org||",
        ] {
            assert!(listed.allow(good), "{good}");
        }
        for bad in [
            "a://",
            "https://evil.org",
            "https://notexample.org",
            "https://example.org@evil.org/",
            "https://example.org.evil.org",
            "(www.evil.org)",
            "[a](https://evil.org)@example.org",
            "[a](https://evil.org).example.org",
            "||https://evil.org||@example.org",
            "WWW.evil.org",
            "https://evil.org'@example.org",
            "https://example.org'@evil.org",
            "https://evil.org`.example.org",
            "https://evil.org。example.org",
            "https://evil.org가.example.org",
            "https://example.org and ftp://evil.org",
            "http://evil.org\\@example.org",
        ] {
            assert!(!listed.allow(bad), "{bad}");
        }
        assert!(!links(LinkRule::Refuse, &[]).allow("http://example.org"));
        assert!(links(LinkRule::Allow, &[]).allow("http://example.org"));
    }

    #[test]
    fn a_listed_host_is_taken_as_people_write_it_or_refused_with_the_right_spelling() {
        for item in
            ["example.org", " Example.ORG ", "https://example.org", "https://example.org/", "*.example.org"]
        {
            assert_eq!(parse_host(item).as_deref(), Ok("example.org"), "{item}");
        }
        for (item, advice) in [
            ("https://example.org/blog", "write \"example.org\""),
            ("example.org:8080", "write \"example.org\""),
            ("exa mple.org", "is no host"),
            ("", "is no host"),
            ("a.example;b.example", "is no host"),
            ("*", "is no host"),
            ("example.*", "is no host"),
        ] {
            let refused = parse_host(item).unwrap_err();
            assert!(refused.contains(advice), "{item}: {refused}");
        }
        let rule = links(LinkRule::Listed, &["https://example.org", "*.example.net"]);
        assert!(rule.allow("https://example.org/a and http://www.example.net"));
    }

    proptest! {
        #[test]
        fn any_text_is_taken_or_refused_but_never_more(text in "(.|://|www\\.|[@:/.]){0,50}") {
            let _ = links(LinkRule::Listed, &["b.c"]).allow(&text);
            let _ = parse_host(&text);
        }
    }
}

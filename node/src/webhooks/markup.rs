//! Reads the marks of texts that were written for Slack: links, mentions and three escaped characters. All else
//! stays as it is, also what only looks like a mark.

use madang_model::id::UserId;
use madang_model::row::{Everybody, Mentions};

/// The most users whom one message mentions.
const USERS_MAX: usize = 50;
const SCHEMES: [&str; 4] = ["https://", "http://", "mailto:", "tel:"];

/// The text as people read it. Whom it mentions is added to `mentions`.
pub(super) fn read(text: &str, mentions: &mut Mentions) -> String {
    let (mut shown, mut rest) = (String::with_capacity(text.len()), text);
    while let Some((before, tail)) = rest.split_once('<') {
        shown.push_str(&unescape(before));
        let mark = tail.find(['<', '>', '\n']).and_then(|end| {
            let (inner, behind) = tail.split_at_checked(end)?;
            Some((mark(inner, mentions)?, behind.strip_prefix('>')?))
        });
        match mark {
            Some((words, behind)) => {
                shown.push_str(&words);
                rest = behind;
            }
            None => {
                shown.push('<');
                rest = tail;
            }
        }
    }
    shown.push_str(&unescape(rest));
    shown
}

/// What stands between `<` and `>`; `None`: it is no mark.
fn mark(inner: &str, mentions: &mut Mentions) -> Option<String> {
    let (target, label) = match inner.split_once('|') {
        Some((target, label)) => (target, Some(unescape(label)).filter(|label| !label.is_empty())),
        None => (inner, None),
    };
    if let Some(command) = target.strip_prefix('!') {
        return special(command, label, mentions);
    }
    if let Some(user) = target.strip_prefix('@') {
        if let Ok(user) = UserId::parse(user)
            && !mentions.users.contains(&user)
            && mentions.users.len() < USERS_MAX
        {
            mentions.users.push(user);
        }
        return (!user.is_empty()).then(|| format!("@{}", label.as_deref().unwrap_or(user)));
    }
    if let Some(room) = target.strip_prefix('#') {
        return (!room.is_empty()).then(|| format!("#{}", label.as_deref().unwrap_or(room)));
    }
    if !SCHEMES.iter().any(|scheme| target.starts_with(scheme)) {
        return None;
    }
    let address = unescape(target);
    let plain = address.strip_prefix("mailto:").or_else(|| address.strip_prefix("tel:")).unwrap_or(&address);
    match label {
        Some(label) if label != address && label != plain => Some(format!("{label} ({plain})")),
        _ => Some(plain.to_owned()),
    }
}

/// `<!here>` and its like, and dates with a text for those who cannot read them.
fn special(command: &str, label: Option<String>, mentions: &mut Mentions) -> Option<String> {
    let name = command.split('^').next().unwrap_or_default();
    match name {
        "here" | "channel" | "everyone" => {
            mentions.everybody = Everybody::Yes;
            Some(format!("@{name}"))
        }
        "subteam" | "date" => label,
        _ => None,
    }
}

fn unescape(text: &str) -> String {
    text.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn shown(text: &str) -> String {
        read(text, &mut Mentions::default())
    }

    #[test]
    fn links_and_escaped_characters_are_read() {
        let rows = [
            ("see <https://ci.example.org/7|build 7>!", "see build 7 (https://ci.example.org/7)!"),
            ("<https://example.org/?a=1&amp;b=2>", "https://example.org/?a=1&b=2"),
            ("<https://example.org|https://example.org>", "https://example.org"),
            ("<mailto:ops@example.org|ops@example.org>", "ops@example.org"),
            ("a &lt;b&gt; &amp;amp; c", "a <b> &amp; c"),
            ("<#C024|general> and <!date^1392734382^{date}|18 Feb>", "#general and 18 Feb"),
        ];
        for (text, expected) in rows {
            assert_eq!(shown(text), expected);
        }
    }

    #[test]
    fn what_only_looks_like_a_mark_stays() {
        for text in
            ["Vec<String>", "1 < 2 > 0", "<", "a <https://example.org", "<b>bold</b>", "<@>", "<<a>>", "<!x>"]
        {
            assert_eq!(shown(text), text);
        }
    }

    #[test]
    fn users_and_everybody_are_mentioned() {
        let mut mentions = Mentions::default();
        let text = read("<!here> <@minji> <@U024BE7LH|jun> <@minji>", &mut mentions);
        assert_eq!(text, "@here @minji @jun @minji");
        assert_eq!(mentions.everybody, Everybody::Yes);
        assert_eq!(mentions.users, [UserId::parse("minji").unwrap()]);
    }

    proptest! {
        #[test]
        fn a_text_grows_by_little_when_it_is_read(text in "[<>|@#!&a:/ht;p\n]{0,300}") {
            prop_assert!(shown(&text).len() <= text.len() + 2 * text.matches('<').count() + 2);
        }
    }
}

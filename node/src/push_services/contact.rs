//! Whom push services write to if something is wrong with this server's messages (RFC 8292, section 2.1).

use reqwest::Url;

/// The contact as the services want it: `mailto:` or `https:`. Some refuse all messages otherwise, without saying why.
/// Errors: what to write instead.
pub(crate) fn vapid_subject(contact: &str) -> Result<String, String> {
    let contact = contact.trim();
    let is_bare = !contact.contains(':');
    let subject = if is_bare { format!("mailto:{contact}") } else { contact.to_owned() };
    let host = match subject.strip_prefix("mailto:") {
        Some(mail) => {
            mail.split_once('@').filter(|(name, _)| !name.is_empty()).map(|(_, host)| host.to_owned())
        }
        None => Url::parse(&subject)
            .ok()
            .filter(|url| url.scheme() == "https")
            .and_then(|url| url.host_str().map(str::to_owned)),
    };
    let is_known = |host: &String| host.contains('.') && !host.contains('@');
    if host.filter(is_known).is_none() || subject.contains(char::is_whitespace) {
        return Err(format!(
            "`{contact}` is no address that push services can write to; give one such as \"admin@example.org\" or \
             \"https://example.org/contact\""
        ));
    }
    Ok(subject)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_contact_is_a_mail_or_https_address_outside_this_machine() {
        for (contact, subject) in [
            ("admin@example.org", "mailto:admin@example.org"),
            (" mailto:admin@example.org ", "mailto:admin@example.org"),
            ("https://example.org/contact", "https://example.org/contact"),
        ] {
            assert_eq!(vapid_subject(contact).as_deref(), Ok(subject));
        }
        for wrong in [
            "admin",
            "@example.org",
            "admin@localhost",
            "admin @example.org",
            "mailto: admin@example.org",
            "https://localhost",
            "http://example.org",
            "tel:123",
        ] {
            assert!(vapid_subject(wrong).is_err(), "{wrong}");
        }
    }
}

//! Checks the settings of users who log in elsewhere.

use std::path::Path;

use crate::client::WebOrigin;
use crate::config::address::url;
use crate::config::section::{Jwt, Openid};

/// All errors, each as a sentence that says what to do.
pub(super) fn errors(jwt: &Jwt, openid: &Openid) -> Vec<String> {
    let claims =
        claim_errors("jwt", &jwt.required_claims).chain(claim_errors("openid", &openid.required_claims));
    jwt_errors(jwt).into_iter().chain(openid_errors(openid)).chain(claims).collect()
}

fn claim_errors(section: &str, claims: &[String]) -> impl Iterator<Item = String> {
    let is_pair = |text: &str| {
        text.split_once('=').is_some_and(|(name, value)| !name.trim().is_empty() && !value.trim().is_empty())
    };
    claims.iter().filter(move |text| !is_pair(text)).map(move |text| {
        format!("{section}.required_claims: `{text}` is not a claim with a value, such as \"hd=example.org\"")
    })
}

fn jwt_errors(jwt: &Jwt) -> Vec<String> {
    let is_set = |path: &Path| !path.as_os_str().is_empty();
    let keys = [is_set(&jwt.secret_file), is_set(&jwt.keys_file), !jwt.keys_url.is_empty()];
    let mut wrong = Vec::new();
    match (jwt.issuer.is_empty(), keys.iter().filter(|set| **set).count()) {
        (true, 0) => return wrong,
        (true, _) => wrong.push("jwt.issuer is missing: what the tokens say in `iss`".to_owned()),
        (false, 1) => {}
        (false, _) => wrong.push(
            "jwt needs exactly one source of its issuer's keys: set one of jwt.secret_file, jwt.keys_file and \
             jwt.keys_url"
                .to_owned(),
        ),
    }
    if jwt.audience.is_empty() {
        wrong.push("jwt.audience is missing: what the tokens say in `aud`, such as \"madang\"".to_owned());
    }
    wrong.extend(url_error("jwt.keys_url", &jwt.keys_url));
    wrong
}

fn openid_errors(openid: &Openid) -> Vec<String> {
    if openid.issuer.is_empty() {
        return Vec::new();
    }
    let mut wrong: Vec<String> = url_error("openid.issuer", &openid.issuer).into_iter().collect();
    if openid.client_id.is_empty() {
        wrong.push("openid.client_id is missing: the provider gives it to you".to_owned());
    }
    if openid.label.trim().is_empty() {
        wrong.push("openid.label is missing: the provider's name on the button".to_owned());
    }
    if !openid.address.parse::<WebOrigin>().is_ok_and(|origin| origin.is_web()) {
        wrong.push(format!(
            "openid.address: `{}` is not an origin, such as \"https://chat.example.org\": correct it, or set http.public_url instead",
            openid.address
        ));
    }
    wrong
}

pub(super) fn url_error(setting: &str, address: &str) -> Option<String> {
    url(address).err().filter(|_| !address.is_empty()).map(|why| format!("{setting}: {why}"))
}

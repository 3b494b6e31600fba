//! The settings of users who log in elsewhere.

use std::path::PathBuf;

use crate::config::setting::{ValueShape, section};

section! {
    /// Single sign-on for a product that has accounts of its own: its users chat with its JSON Web Tokens (JWT),
    /// without a password here. All nodes need the same. See docs/operating/single-sign-on.md.
    Jwt = "jwt" {
        /// The issuer whose tokens are accepted: their `iss`. Empty: no tokens are accepted. With another issuer
        /// everybody gets a new, empty account.
        issuer: String = String::new(), ValueShape::Text("issuer"), Restart, Common;
        /// What the tokens must say in `aud`, so that those for other services do not count here.
        audience: String = String::new(), ValueShape::Text("audience"), Restart, Common;
        /// A file with the secret that the issuer signs with (HS256), at least 32 bytes.
        secret_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Common;
        /// A file with the issuer's public keys (RS256, ES256, EdDSA): PEM, or a JWK set.
        keys_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Common;
        /// The address at which the issuer publishes its keys (JWKS). They are fetched again when they change.
        keys_url: String = String::new(), ValueShape::Text("URL"), Restart, Common;
        /// The claim that a new account gets its user name from. If the name is taken or not valid, a similar one is
        /// generated.
        user_name_claim: String = "preferred_username".to_owned(), ValueShape::Text("claim"), Restart;
        /// The claim that tells a user's devices apart, the same in all tokens of a device. Without it all devices of a
        /// user are one: they log out together, and only one of them is notified.
        device_claim: String = "sid".to_owned(), ValueShape::Text("claim"), Restart;
        /// Claims that the tokens must have, each as "claim=value", such as "groups=chat". Of the values of one claim,
        /// one is enough. `email` counts only with `email_verified`. Empty: everybody whom the issuer knows gets in.
        required_claims: Vec<String> = Vec::new(), ValueShape::List("claims"), Restart, Common;
    }
}

section! {
    /// Logging in on the chat page with an OpenID Connect provider, such as Keycloak, Entra ID or Google. All nodes
    /// need the same. See docs/operating/single-sign-on.md.
    Openid = "openid" {
        /// The provider's issuer URL. The rest is discovered at `<issuer>/.well-known/openid-configuration`.
        /// Empty: there is no such login. With another issuer everybody gets a new, empty account.
        issuer: String = String::new(), ValueShape::Text("URL"), Restart, Common;
        /// The id that the provider gave this chat.
        client_id: String = String::new(), ValueShape::Text("id"), Restart, Common;
        /// A file with the secret that belongs to it. Empty: it has none (a public client).
        client_secret_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Common;
        /// The provider's name on the button, such as "Example Inc.".
        label: String = String::new(), ValueShape::Text("name"), Restart, Common;
        /// The origin at which people open the chat page, such as "https://chat.example.org". The provider sends them
        /// back to `<address>/v1/openid/callback`.
        address: String = String::new(), ValueShape::Text("origin"), Restart, Common;
        /// The scopes to request, in addition to `openid`.
        scopes: Vec<String> = vec!["profile".to_owned()], ValueShape::List("scopes"), Restart;
        /// Claims that the ID token must have, each as "claim=value", such as "groups=chat". Of the values of one
        /// claim, one is enough. `email` counts only with `email_verified`. Empty: everybody whom the provider knows
        /// gets in.
        required_claims: Vec<String> = Vec::new(), ValueShape::List("claims"), Restart, Common;
        /// The claim that a new account gets its user name from. If the name is taken or not valid, a similar one is
        /// generated.
        user_name_claim: String = "preferred_username".to_owned(), ValueShape::Text("claim"), Restart;
    }
}

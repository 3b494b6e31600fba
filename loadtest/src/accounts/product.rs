//! The load tester as the product of a closed server: it creates its users with a server key, and signs their tokens.

use std::fs::File;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::sync::OnceLock;
use std::time::Duration;

use anyhow::{Context, ensure};
use jsonwebtoken::{Algorithm, EncodingKey, Header};
use reqwest::Method;
use serde_json::{Value, json};

use super::{Applicant, patiently};
use crate::client::{ClientError, ClientProfile, HttpClient, Session};
use crate::local::LocalCluster;
use crate::report::now_ms;

/// What the scenarios' users do that a closed server does not allow by default.
const PERMISSIONS: [&str; 3] = ["find_people", "create_rooms", "leave_rooms"];
/// Tokens are not renewed, so they outlast any run.
const TOKEN_LIFE_S: u64 = 2 * 86_400;
const SECRET_BYTES_MAX: u64 = 64 << 10;
const ISSUER_VARIABLE: &str = "MADANG_JWT__ISSUER";
const AUDIENCE_VARIABLE: &str = "MADANG_JWT__AUDIENCE";
const SECRET_FILE_VARIABLE: &str = "MADANG_JWT__SECRET_FILE";
/// The issuer, the audience and the secret for nodes that a run starts for itself.
const OWN_ISSUER: &str = "https://loadtest.example";
const OWN_AUDIENCE: &str = "madang";
const OWN_SECRET: &str = "a secret of a load test on one machine";

static PRODUCT: OnceLock<LoadProduct> = OnceLock::new();

pub(crate) struct LoadProduct {
    key: String,
    issuer: String,
    audience: String,
    secret: String,
}

impl LoadProduct {
    /// The product of a running cluster: its key, and the same variables as its nodes have.
    pub(crate) fn from_environment() -> anyhow::Result<Self> {
        let variable = |name: &str| {
            std::env::var(name).with_context(|| format!("--closed-server needs the variable {name}"))
        };
        let secret_file = variable(SECRET_FILE_VARIABLE)?;
        Ok(Self {
            key: variable("MADANG_KEY")?,
            issuer: variable(ISSUER_VARIABLE)?,
            audience: variable(AUDIENCE_VARIABLE)?,
            secret: madang_text::read_value(Path::new(&secret_file), SECRET_BYTES_MAX)?,
        })
    }

    /// Makes nodes that have not started yet a closed server.
    pub(crate) fn close(cluster: &mut LocalCluster) -> anyhow::Result<()> {
        let path = cluster.folder().join("jwt-secret");
        File::options()
            .write(true)
            .create_new(true)
            .mode(0o600)
            .open(&path)?
            .write_all(OWN_SECRET.as_bytes())?;
        let path = path.to_string_lossy();
        let settings = [
            ("MADANG_PRODUCT__CLOSED", "true"),
            (ISSUER_VARIABLE, OWN_ISSUER),
            (AUDIENCE_VARIABLE, OWN_AUDIENCE),
            (SECRET_FILE_VARIABLE, &*path),
        ];
        (0..cluster.len()).try_for_each(|node| cluster.set(node, &settings))
    }

    /// The product of nodes that [`Self::close`] has closed, with a new key.
    pub(crate) fn of_own(cluster: &LocalCluster) -> anyhow::Result<Self> {
        let printed = cluster.command(0, &["key", "create", "loadtest", "--scopes", "users"])?.printed()?;
        Ok(Self {
            key: printed.trim().to_owned(),
            issuer: OWN_ISSUER.to_owned(),
            audience: OWN_AUDIENCE.to_owned(),
            secret: OWN_SECRET.to_owned(),
        })
    }

    /// From now on all users of this process are this product's.
    pub(crate) fn install(self) -> anyhow::Result<()> {
        ensure!(PRODUCT.set(self).is_ok(), "the run has a product already");
        Ok(())
    }

    pub(super) fn installed() -> Option<&'static Self> {
        PRODUCT.get()
    }

    /// Creates or finds the user, and opens a session. The session's name is not known.
    pub(super) async fn enter(
        &self,
        http: &HttpClient,
        applicant: &Applicant,
        patience: Duration,
    ) -> Result<Session, ClientError> {
        let Applicant { user, display_name } = applicant;
        let fields = json!({ "subject": user, "user": user, "name": display_name, "may": PERMISSIONS });
        let (as_key, query) = (http.with_token(&self.key), Value::Null);
        let create =
            || as_key.request::<ClientProfile>(Method::POST, "/v1/server/users", &query, Some(&fields));
        let profile = patiently(patience, create).await?;
        let token = self.token(user).map_err(|error| ClientError::Local(format!("no token: {error}")))?;
        // A token's first use writes its session, which is not to be measured.
        let as_user = http.with_token(&token);
        patiently(patience, || as_user.me()).await?;
        Ok(Session { user: profile.user, session: String::new(), token, nodes: Vec::new() })
    }

    fn token(&self, subject: &str) -> jsonwebtoken::errors::Result<String> {
        let now_s = now_ms() / 1_000;
        let claims = json!({
            "iss": self.issuer,
            "aud": self.audience,
            "sub": subject,
            "sid": "loadtest",
            "iat": now_s,
            "exp": now_s + TOKEN_LIFE_S,
        });
        let key = EncodingKey::from_secret(self.secret.as_bytes())?;
        jsonwebtoken::encode(&Header::new(Algorithm::HS256), &claims, &key)
    }
}

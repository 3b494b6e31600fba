//! One order: the account, the proof that the names lead here, and the certificate.

use std::time::Duration;

use instant_acme::{
    Account, AuthorizationStatus, ChallengeType, Identifier, Key, NewOrder, Order, OrderStatus, RetryPolicy,
};
use madang_link::pem::PemError;
use rcgen::{CertificateParams, CertificateSigningRequest, DistinguishedName, KeyPair};
use rustls_pki_types::PrivateKeyDer;

use super::advice::{self, RenewalAdvice};
use super::http::AcmeHttp;
use super::keys::AcmeKeys;
use crate::config::Http;

/// How long the authority may take to ask this cluster, and then to issue the certificate.
const PATIENCE: RetryPolicy = RetryPolicy::new()
    .initial_delay(Duration::from_millis(500))
    .backoff(1.5)
    .timeout(Duration::from_secs(120));

/// Why there is no new certificate.
#[derive(Debug, thiserror::Error)]
pub enum AcmeError {
    /// `http.acme_directory_ca` cannot be used.
    #[error("http.acme_directory_ca: {0}")]
    Trusted(#[from] PemError),
    /// The HTTP client.
    #[error("the HTTP client: {0}")]
    Http(#[from] reqwest::Error),
    /// The name is that of the cluster of which this one is a trial.
    #[error("this cluster is a trial, and {0} belongs to the real one: set other `http.acme_names`, or none")]
    Trial(String),
    /// No keys can be derived from the cluster's secret.
    #[error("the cluster's secret gives no keys")]
    Keys,
    /// The authority refuses the request or cannot be reached.
    #[error("{directory}: {error}")]
    Authority {
        /// The authority's address.
        directory: String,
        /// What it said.
        error: instant_acme::Error,
    },
    /// There is no directory of an authority at the address.
    #[error("http.acme_directory: no certificate authority answers at {directory}: {why}")]
    Directory {
        /// The address.
        directory: String,
        /// What came instead.
        why: String,
    },
    /// The authority opens no account for the cluster's key.
    #[error(
        "{directory} refuses this cluster's account: {error}. A certificate authority that requires external \
         account binding cannot be used; another peer.secret makes another account"
    )]
    Account {
        /// The authority's address.
        directory: String,
        /// What it said.
        error: instant_acme::Error,
    },
    /// The authority does not take the mail address.
    #[error("http.acme_contact: the certificate authority refuses it: {0}")]
    Contact(instant_acme::Error),
    /// The authority offers no proof over HTTP.
    #[error("{0} offers no proof by HTTP (HTTP-01), such as for names with `*`")]
    NoChallenge(String),
    /// The authority did not find this cluster under a name.
    #[error(
        "{name} does not lead here: {why}. Port 80 of each name must reach `http.acme_listen` of the nodes"
    )]
    NotProven {
        /// The name.
        name: String,
        /// What the authority said.
        why: String,
    },
    /// No request for a certificate can be made.
    #[error("http.acme_names: {0}")]
    Names(#[from] rcgen::Error),
    /// The authority's answer, or the certificate in it, cannot be used.
    #[error("the certificate authority's answer cannot be used: {0}")]
    Answer(String),
    /// The order took too long.
    #[error("the certificate authority took too long")]
    Timeout,
    /// META did not take the certificate.
    #[error("the nodes did not get it: {0}")]
    Shared(String),
}

/// The authority that issues certificates.
pub(super) struct CertificateAuthority {
    directory: String,
    http: AcmeHttp,
    contact: Option<String>,
}

impl CertificateAuthority {
    pub(super) fn new(http: &Http) -> Result<Self, AcmeError> {
        Ok(Self {
            directory: http.acme_directory.clone(),
            http: AcmeHttp::new(&http.acme_directory_ca)?,
            contact: (!http.acme_contact.is_empty()).then(|| format!("mailto:{}", http.acme_contact)),
        })
    }

    /// The address of its directory.
    pub(super) fn directory(&self) -> &str {
        &self.directory
    }

    /// When it wants this certificate (PEM) renewed. `None`: it gives no advice.
    pub(super) async fn advice(&self, chain: &str) -> Result<Option<RenewalAdvice>, AcmeError> {
        advice::ask(&self.http, &self.directory, chain).await
    }

    /// How long it wants to be left alone after the order that has just failed.
    pub(super) fn take_wanted_pause(&self) -> Option<Duration> {
        self.http.take_wanted_pause()
    }

    /// Orders a certificate and returns it with its chain (PEM). `replaced`: the one whose renewal it has advised; such
    /// an order does not count for its limits.
    pub(super) async fn order(
        &self,
        keys: &AcmeKeys,
        names: &[String],
        replaced: Option<&str>,
    ) -> Result<String, AcmeError> {
        let failed = |error| AcmeError::Authority { directory: self.directory.clone(), error };
        let request = signing_request(keys, names)?;
        let account = self.account(keys).await?;
        let names: Vec<Identifier> = names.iter().cloned().map(Identifier::Dns).collect();
        let wanted = match replaced.and_then(advice::identifier) {
            Some(replaced) => NewOrder::new(&names).replaces(replaced),
            None => NewOrder::new(&names),
        };
        let mut order = account.new_order(&wanted).await.map_err(failed)?;
        self.prove(&mut order).await?;
        order.finalize_csr(request.der()).await.map_err(failed)?;
        order.poll_certificate(&PATIENCE).await.map_err(failed)
    }

    /// The account with this key, which the authority makes if there is none.
    async fn account(&self, keys: &AcmeKeys) -> Result<Account, AcmeError> {
        use instant_acme::Error;

        let directory = || self.directory.clone();
        let key = Key::from_pkcs8_der(keys.account()).map_err(|_| AcmeError::Keys)?;
        let builder = Account::builder_with_http(Box::new(self.http.clone()));
        let made = builder.create_from_key((key, PrivateKeyDer::Pkcs8(keys.account())), directory()).await;
        let (account, _) = made.map_err(|error| match error {
            error if is_refusal(&error) => AcmeError::Account { directory: directory(), error },
            Error::Api(_) => AcmeError::Authority { directory: directory(), error },
            other => AcmeError::Directory { directory: directory(), why: other.to_string() },
        })?;
        if let Some(contact) = &self.contact {
            account.update_contacts(&[contact.as_str()]).await.map_err(|error| match is_refusal(&error) {
                true => AcmeError::Contact(error),
                false => AcmeError::Authority { directory: directory(), error },
            })?;
        }
        Ok(account)
    }

    /// Has the authority ask for each name, and waits for what it finds.
    async fn prove(&self, order: &mut Order) -> Result<(), AcmeError> {
        let failed = |error| AcmeError::Authority { directory: self.directory.clone(), error };
        let mut authorizations = order.authorizations();
        while let Some(authorization) = authorizations.next().await {
            let mut authorization = authorization.map_err(failed)?;
            if authorization.status == AuthorizationStatus::Valid {
                continue;
            }
            let challenge = authorization.challenge(ChallengeType::Http01);
            let mut challenge = challenge.ok_or_else(|| AcmeError::NoChallenge(self.directory.clone()))?;
            challenge.set_ready().await.map_err(failed)?;
        }
        match order.poll_ready(&PATIENCE).await.map_err(failed)? {
            OrderStatus::Ready | OrderStatus::Valid => Ok(()),
            _ => Err(self.why_not_proven(order).await),
        }
    }

    /// What the authority says of the first name that it did not find.
    async fn why_not_proven(&self, order: &mut Order) -> AcmeError {
        let failed = |error| AcmeError::Authority { directory: self.directory.clone(), error };
        let mut authorizations = order.authorizations();
        while let Some(authorization) = authorizations.next().await {
            let mut authorization = match authorization {
                Ok(authorization) => authorization,
                Err(error) => return failed(error),
            };
            let state = match authorization.refresh().await {
                Ok(state) => state,
                Err(error) => return failed(error),
            };
            if let Some(problem) = state.challenges.iter().find_map(|challenge| challenge.error.as_ref()) {
                return AcmeError::NotProven {
                    name: state.identifier().to_string(),
                    why: problem.to_string(),
                };
            }
        }
        AcmeError::Timeout
    }
}

/// Whether the authority objects to what it was sent, and is not just busy or broken.
fn is_refusal(error: &instant_acme::Error) -> bool {
    matches!(error, instant_acme::Error::Api(problem) if matches!(problem.status, Some(400..=403)))
}

/// The request for a certificate. It has no subject: authorities count a common name as one more name.
fn signing_request(keys: &AcmeKeys, names: &[String]) -> Result<CertificateSigningRequest, rcgen::Error> {
    let mut params = CertificateParams::new(names)?;
    params.distinguished_name = DistinguishedName::new();
    params.serialize_request(&KeyPair::try_from(&keys.certificate())?)
}

#[cfg(test)]
mod tests {
    use madang_rules::meta::ClusterKey;
    use madang_test_support::push_service::PushService as Server;
    use serde_json::json;
    use x509_parser::prelude::{FromDer, GeneralName, ParsedExtension, X509CertificationRequest};

    use super::*;

    #[tokio::test]
    async fn the_error_names_the_setting_that_the_authority_objects_to() {
        let server = Server::start(|request| {
            let (host, path) = (request.header("host"), request.path.as_str());
            let at = |path: &str| format!("http://{host}{path}");
            let problem = |status: u16| (status, json!({ "status": status, "detail": "no" }));
            let (status, body) = match path.strip_prefix("/directory") {
                Some(account) => (
                    200,
                    json!({ "newNonce": at("/nonce"), "newAccount": at(account), "newOrder": at("/order") }),
                ),
                None if ["/nonce", "/open"].contains(&path) => (200, json!({ "status": "valid" })),
                None if path == "/busy" => problem(429),
                None => problem(400),
            };
            (status, vec![("replay-nonce", "n".to_owned()), ("location", at("/account"))], body.to_string())
        })
        .await;
        let keys = AcmeKeys::derive(&ClusterKey::new([1; 32]), None).unwrap();
        for (path, named) in [
            ("/elsewhere", "http.acme_directory: "),
            ("/directory/closed", "refuses this cluster's account"),
            ("/directory/open", "http.acme_contact: "),
            ("/directory/busy", "/directory/busy: API error"),
        ] {
            let http =
                Http { acme_directory: server.url(path), acme_contact: "me".into(), ..Http::default() };
            let authority = CertificateAuthority::new(&http).unwrap();
            let error = authority.order(&keys, &["chat.example.org".to_owned()], None).await.unwrap_err();
            assert!(error.to_string().contains(named), "{path}: {error}");
        }
    }

    #[test]
    fn a_request_has_no_subject_and_exactly_the_names() {
        let names = ["chat.example.org", "www.chat.example.org"];
        let keys = AcmeKeys::derive(&ClusterKey::new([1; 32]), None).unwrap();
        let request = signing_request(&keys, &names.map(str::to_owned)).unwrap();
        let (_, request) = X509CertificationRequest::from_der(request.der()).unwrap();
        assert_eq!(request.certification_request_info.subject.to_string(), "");
        let extensions: Vec<_> = request.requested_extensions().unwrap().collect();
        let [ParsedExtension::SubjectAlternativeName(asked)] = extensions[..] else {
            panic!("{extensions:?}")
        };
        assert_eq!(asked.general_names, names.map(GeneralName::DNSName));
    }
}

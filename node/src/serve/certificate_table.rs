//! All certificates that the settings name. The metric, the log, `madang status` and `madang config check` read this table.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::Path;
use std::sync::Arc;

use madang_link::pem;
use rustls::RootCertStore;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::ServerCertVerifier;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::server::WebPkiClientVerifier;
use rustls_pki_types::{CertificateDer, ServerName, UnixTime};
use x509_parser::parse_x509_certificate;

use super::advertise;
use crate::config::Config;
use crate::config::address::host_and_port;
use crate::edge::{Tls, Validity};

/// The certificates in force.
#[derive(Clone, Default)]
pub(super) struct CertificateTable {
    /// By setting.
    pub(super) rows: BTreeMap<&'static str, Validity>,
    chain: Vec<CertificateDer<'static>>,
    pub(super) authorities: Vec<CertificateDer<'static>>,
    /// The `host:port` that other nodes dial. Empty: the certificate's host is not checked.
    pub(super) advertised: String,
}

impl CertificateTable {
    pub(super) fn read(config: &Config) -> Self {
        let mut table = Self::default();
        for (setting, file) in [
            ("mail.ca_file", &config.mail.ca_file),
            ("http.acme_directory_ca", &config.http.acme_directory_ca),
        ] {
            table.rows.extend(last_to_end(certificates(file).iter()).map(|valid| (setting, valid)));
        }
        table.read_peer(config);
        if !table.chain.is_empty() {
            table.advertised = advertise::for_nodes(&config.peer).unwrap_or_default();
        }
        table
    }

    /// This table with the files between nodes as they are now. Errors: those would be refused, and these are not.
    pub(super) fn renewed(&self, config: &Config) -> Result<Self, String> {
        let mut new = self.clone();
        new.read_peer(config);
        if new.verify(config).is_ok() || self.verify(config).is_err() {
            return Ok(new);
        }
        Err(new.refusal(config).unwrap_or_else(|| "`peer.tls_certificate` is not valid now".to_owned()))
    }

    /// A chain ends with its first certificate that does. Of several authorities, the one counts that has signed it.
    fn read_peer(&mut self, config: &Config) {
        self.chain = certificates(&config.peer.tls_certificate);
        self.authorities = certificates(&config.peer.tls_ca);
        let own =
            self.chain.iter().filter_map(|der| Validity::of(der)).min_by_key(|valid| valid.seconds().end);
        let signers = self
            .authorities
            .iter()
            .filter(|authority| self.chain.iter().any(|der| is_issuer(authority, der)));
        let authority = last_to_end(signers).or_else(|| last_to_end(self.authorities.iter()));
        self.rows.extend(own.map(|valid| ("peer.tls_certificate", valid)));
        self.rows.extend(authority.map(|valid| ("peer.tls_ca", valid)));
    }

    pub(super) fn note_for_clients(&mut self, config: &Config, tls: Option<&Tls>) {
        let setting =
            if config.http.acme_names.is_empty() { "http.tls_certificate" } else { "http.acme_names" };
        self.rows.extend(tls.map(|tls| (setting, tls.validity())));
    }

    /// A sentence for each certificate that is not valid now, or ends soon.
    pub(super) fn concerns(&self) -> impl Iterator<Item = String> {
        let now = UnixTime::now().as_secs();
        self.rows.iter().filter_map(move |(setting, valid)| {
            Some(format!("the certificate of `{setting}` {}", valid.concern(now)?))
        })
    }

    /// Why a node with the same authority would refuse this machine, apart from the date.
    pub(super) fn refusal(&self, config: &Config) -> Option<String> {
        let why = self.verify(config).err().filter(|_| !self.is_peer_out_of_date())?;
        Some(format!(
            "`peer.tls_certificate` must be signed by `peer.tls_ca`, for the host of `peer.advertise`, and for servers and clients: {why}"
        ))
    }

    pub(super) fn is_peer_out_of_date(&self) -> bool {
        self.rows
            .get("peer.tls_certificate")
            .is_some_and(|valid| !valid.seconds().contains(&UnixTime::now().as_secs()))
    }

    fn verify(&self, config: &Config) -> Result<(), Box<dyn Error>> {
        let Some((own, between)) = self.chain.split_first().filter(|_| !self.authorities.is_empty()) else {
            return Ok(());
        };
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(self.authorities.iter().cloned());
        let (roots, provider, now) = (Arc::new(roots), Arc::new(default_provider()), UnixTime::now());
        WebPkiClientVerifier::builder_with_provider(roots.clone(), provider.clone())
            .build()?
            .verify_client_cert(own, between, now)?;
        if !config.gateway.enabled
            && let Ok((host, _)) = host_and_port(&self.advertised)
        {
            let verifier = WebPkiServerVerifier::builder_with_provider(roots, provider).build()?;
            verifier.verify_server_cert(own, between, &ServerName::try_from(host)?, &[], now)?;
        }
        Ok(())
    }
}

/// None of a pipe, which can be read only once. The part that uses a file reports its errors.
fn certificates(file: &Path) -> Vec<CertificateDer<'static>> {
    if file.is_file() { pem::certificates(file).unwrap_or_default() } else { Vec::new() }
}

fn last_to_end<'a>(all: impl Iterator<Item = &'a CertificateDer<'static>>) -> Option<Validity> {
    all.filter_map(|der| Validity::of(der)).max_by_key(|valid| valid.seconds().end)
}

fn is_issuer(authority: &[u8], of: &[u8]) -> bool {
    let both = parse_x509_certificate(authority).ok().zip(parse_x509_certificate(of).ok());
    both.is_some_and(|((_, authority), (_, of))| authority.subject().as_raw() == of.issuer().as_raw())
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair, date_time_ymd};

    use super::*;

    #[test]
    fn files_that_other_nodes_would_refuse_replace_only_such_that_they_refuse_already() {
        let authorities = [(); 2].map(|()| {
            let mut params = CertificateParams::default();
            params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap()
        });
        let (folder, mut config) = (tempfile::tempdir().unwrap(), Config::default());
        [config.peer.tls_certificate, config.peer.tls_ca] =
            ["a.pem", "ca.pem"].map(|it| folder.path().join(it));
        config.peer.advertise = "a.example:7400".to_owned();
        let write = |(host, until, signer, trusted): (&str, i32, usize, usize)| {
            let mut params = CertificateParams::new([host.to_owned()]).unwrap();
            params.not_after = date_time_ymd(until, 1, 1);
            let signed = params.signed_by(&KeyPair::generate().unwrap(), &authorities[signer]).unwrap();
            std::fs::write(&config.peer.tls_certificate, signed.pem()).unwrap();
            std::fs::write(&config.peer.tls_ca, authorities[trusted].pem()).unwrap();
        };
        write(("a.example", 2020, 0, 0));
        let expired = CertificateTable::read(&config);
        write(("a.example", 3000, 0, 0));
        let sound = CertificateTable::read(&config);
        for (files, refusal) in [
            (("a.example", 3001, 0, 0), None),
            (("a.example", 3000, 1, 1), None),
            (("a.example", 3000, 1, 0), Some("must be signed by")),
            (("a.example", 3000, 0, 1), Some("must be signed by")),
            (("b.example", 3000, 0, 0), Some("not valid for name")),
            (("a.example", 2020, 0, 0), Some("not valid now")),
        ] {
            write(files);
            let said = sound.renewed(&config).err();
            assert_eq!(said.is_some(), refusal.is_some(), "{files:?}: {said:?}");
            assert!(said.unwrap_or_default().contains(refusal.unwrap_or_default()), "{files:?}");
            assert!(expired.renewed(&config).is_ok(), "{files:?}");
        }
    }
}

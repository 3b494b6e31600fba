//! Asks the authority when to renew a certificate (ARI, RFC 9773). That is how it tells of a revocation.

use std::ops::RangeInclusive;
use std::time::Duration;

use instant_acme::CertificateIdentifier;
use jiff::Timestamp;
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, Der};
use serde_json::Value;
use x509_parser::extensions::ParsedExtension;

use super::http::AcmeHttp;
use super::order::AcmeError;

/// What the authority says of a certificate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct RenewalAdvice {
    /// When to renew it, in seconds since 1970.
    pub(super) window: RangeInclusive<u64>,
    /// When to ask again.
    pub(super) again_after: Option<Duration>,
}

/// `None`: this authority gives no advice.
pub(super) async fn ask(
    http: &AcmeHttp,
    directory: &str,
    chain: &str,
) -> Result<Option<RenewalAdvice>, AcmeError> {
    let (directory, _) = http.get(directory).await?;
    let address = directory.get("renewalInfo").and_then(Value::as_str);
    let (Some(address), Some(certificate)) = (address, identifier(chain)) else { return Ok(None) };
    let (answer, again_after) = http.get(&format!("{}/{certificate}", address.trim_end_matches('/'))).await?;
    let window = window(&answer).ok_or_else(|| AcmeError::Answer("it names no time to renew".to_owned()))?;
    Ok(Some(RenewalAdvice { window, again_after }))
}

/// What the authority calls the first certificate of a chain (PEM).
pub(super) fn identifier(chain: &str) -> Option<CertificateIdentifier<'static>> {
    let first = CertificateDer::from_pem_slice(chain.as_bytes()).ok()?;
    let (_, certificate) = x509_parser::parse_x509_certificate(&first).ok()?;
    let authority =
        certificate.extensions().iter().find_map(|extension| match extension.parsed_extension() {
            ParsedExtension::AuthorityKeyIdentifier(authority) => Some(authority.key_identifier.as_ref()?.0),
            _ => None,
        })?;
    Some(CertificateIdentifier::new(Der::from(authority), Der::from(certificate.raw_serial())).into_owned())
}

fn window(answer: &Value) -> Option<RangeInclusive<u64>> {
    let seconds = |end: &str| {
        let time: Timestamp = answer.get("suggestedWindow")?.get(end)?.as_str()?.parse().ok()?;
        u64::try_from(time.as_second()).ok()
    };
    Some(seconds("start")?..=seconds("end")?).filter(|window| !window.is_empty())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_window_has_both_ends_in_their_order() {
        let of =
            |start: &str, end: &str| window(&json!({ "suggestedWindow": { "start": start, "end": end } }));
        let (first, second) = ("2025-01-02T04:00:00Z", "2025-01-03T05:00:00.5+01:00");
        assert_eq!(of(first, second), Some(1_735_790_400..=1_735_876_800));
        assert_eq!(of(second, first), None);
        assert_eq!(of(first, "soon"), None);
    }

    #[test]
    fn a_certificate_is_named_by_its_authoritys_key_and_its_serial_number() {
        // The example of RFC 9773, section 4.1.
        let mut params = rcgen::CertificateParams::new(["example.com".to_owned()]).unwrap();
        let key_id = b"\x69\x88\x5b\x6b\x87\x46\x40\x41\xe1\xb3\x7b\x84\x7b\xa0\xae\x2c\xde\x01\xc8\xd4";
        params.key_identifier_method = rcgen::KeyIdMethod::PreSpecified(key_id.to_vec());
        params.use_authority_key_identifier_extension = true;
        params.serial_number = Some(0x8765_4321_u64.into());
        let pem = params.self_signed(&rcgen::KeyPair::generate().unwrap()).unwrap().pem();
        assert_eq!(identifier(&pem).unwrap().to_string(), "aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE");
    }
}

//! Recognizes certificates and keys in other formats than PEM, by how their first value begins (DER, X.690).

const INTEGER: u8 = 0x02;
const OBJECT_ID: u8 = 0x06;
const SEQUENCE: u8 = 0x30;

/// The format of `bytes` with the command that converts it to PEM; `None` if it is not recognized.
pub(super) fn name(bytes: &[u8]) -> Option<&'static str> {
    let outer = inside(bytes)?;
    match (*outer.first()?, inside(outer).and_then(|inner| inner.first())) {
        // The version of PKCS #12.
        (INTEGER, _) if outer.starts_with(&[INTEGER, 1, 3]) => Some(
            "it is PKCS #12 (.p12, .pfx): `openssl pkcs12 -in FILE -nokeys -out NEW.pem` takes the certificates out, \
             with `-nocerts -nodes` in place of `-nokeys` the key",
        ),
        (INTEGER, _) => {
            Some("it is a key as DER: `openssl pkey -inform DER -in FILE -out NEW.pem` writes it as PEM")
        }
        (OBJECT_ID, _) => Some(
            "it is PKCS #7 (.p7b): `openssl pkcs7 -inform DER -print_certs -in FILE -out NEW.pem` takes the \
             certificates out",
        ),
        (SEQUENCE, Some(&OBJECT_ID)) => Some(
            "it is a key as DER, public or with a passphrase: a private one without a passphrase, as PEM, is wanted",
        ),
        (SEQUENCE, _) => Some(
            "it is a certificate as DER: `openssl x509 -inform DER -in FILE -out NEW.pem` writes it as PEM",
        ),
        _ => None,
    }
}

/// The content of a sequence.
fn inside(der: &[u8]) -> Option<&[u8]> {
    let (&[tag, length], rest) = der.split_first_chunk::<2>()?;
    // The long form of a length begins with the number of its bytes.
    let more = if length & 0x80 == 0 { 0 } else { usize::from(length & 0x7f) };
    if tag == SEQUENCE && more <= 4 { rest.get(more..) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_forms_are_named_with_what_makes_pem_of_them() {
        for (begins, said) in [
            (&[0x30, 0x82, 9, 9, 2, 1, 3, 0x30][..], "pkcs12 -in"),
            (&[0x30, 0x80, 2, 1, 3], "pkcs12 -in"),
            (&[0x30, 0x82, 9, 9, 2, 1, 0, 0x30], "pkey -inform DER"),
            (&[0x30, 0x77, 2, 1, 1, 4], "pkey -inform DER"),
            (&[0x30, 0x82, 9, 9, 6, 9, 0x2a], "pkcs7 -inform DER"),
            (&[0x30, 0x82, 9, 9, 0x30, 0x57, 6, 9], "passphrase"),
            (&[0x30, 0x82, 9, 9, 0x30, 0x82, 9, 9, 0xa0, 3], "x509 -inform DER"),
        ] {
            let form = name(begins).unwrap_or_default();
            assert!(form.contains(said), "{begins:?}: {form}");
        }
        for text in [&b""[..], b"0", b"0.1.2\n", b"-----BEGIN CERTIFICATE-----", b"\xef\xbb\xbf-----"] {
            assert_eq!(name(text), None, "{text:?}");
        }
    }
}

//! A device: its signature key and its key packages, and what "The MLS profile" says about leaves.

use anyhow::{Result, bail, ensure};
use base64::Engine;
use base64::prelude::BASE64_STANDARD as BASE64;
use openmls::prelude::tls_codec::Deserialize as _;
use openmls::prelude::*;
use openmls_basic_credential::SignatureKeyPair;
use openmls_rust_crypto::OpenMlsRustCrypto;
use serde_json::{Value, json};

use crate::http::Http;
use crate::person::PersonKey;

pub const SUITE: Ciphersuite = Ciphersuite::MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519;
const PROFILE_2: ExtensionType = ExtensionType::Unknown(0xf002);

/// A user, and the key of one of that user's devices in base64.
pub type DeviceId = (String, String);

pub struct Device {
    pub http: Http,
    pub user: String,
    pub provider: OpenMlsRustCrypto,
    pub signer: SignatureKeyPair,
    pub person: PersonKey,
}

impl Device {
    /// Without `person` it is a first device.
    pub fn new(http: Http, user: &str, person: Option<PersonKey>) -> Result<Self> {
        let provider = OpenMlsRustCrypto::default();
        let (private, public) = provider.crypto().signature_key_gen(SUITE.signature_algorithm())?;
        let person = person.unwrap_or_else(|| PersonKey::new(&private, &public));
        let signer = SignatureKeyPair::from_raw(SUITE.signature_algorithm(), private, public);
        Ok(Self { http, user: user.to_owned(), provider, signer, person })
    }

    pub fn key(&self) -> String {
        BASE64.encode(self.signer.public())
    }

    pub fn id(&self) -> DeviceId {
        (self.user.clone(), self.key())
    }

    pub fn credential(&self) -> CredentialWithKey {
        CredentialWithKey {
            credential: BasicCredential::new(self.user.clone().into_bytes()).into(),
            signature_key: self.signer.public().into(),
        }
    }

    pub fn capabilities(&self) -> Result<Capabilities> {
        let is_signed = self.person.key != self.key();
        let certificate =
            is_signed.then(|| self.person.certify(self.provider.crypto(), &self.id())).transpose()?;
        let extensions = [ExtensionType::LastResort, PROFILE_2];
        Ok(Capabilities::new(None, Some(&[SUITE]), Some(&extensions), certificate.as_deref(), None))
    }

    pub fn sha256(&self, bytes: &[u8]) -> Result<Vec<u8>> {
        Ok(self.provider.crypto().hash(HashType::Sha2_256, bytes)?)
    }

    pub fn publish(&self, count: usize) -> Result<()> {
        let known: Value = self.http.get("/v1/me/secret-device")?;
        let packages: Result<Vec<_>> = (0..count).map(|_| self.package(KeyPackage::builder())).collect();
        let request = json!({
            "batch": known["batch"].as_u64().unwrap_or(0) + 1,
            "packages": packages?,
            "last_resort": self.package(KeyPackage::builder().mark_as_last_resort())?,
        });
        let published: Value = self.http.post("/v1/me/key-packages", &request)?;
        ensure!(published["key"] == self.key(), "the server has another key: {published}");
        Ok(())
    }

    /// Checks a key package that was claimed for the device `id`.
    pub fn check_package(&self, id: &DeviceId, package: &str) -> Result<KeyPackage> {
        let MlsMessageBodyIn::KeyPackage(package) = decode(package)?.extract() else {
            bail!("not a key package")
        };
        let package = package.validate(self.provider.crypto(), ProtocolVersion::Mls10)?;
        ensure!(package.ciphersuite() == SUITE, "a key package has another suite");
        let others =
            package.extensions().iter().filter(|it| it.extension_type() != ExtensionType::LastResort);
        ensure!(others.count() == 0, "a key package has an unknown extension");
        ensure!(check_leaf(package.leaf_node())? == *id, "a key package is not of {id:?}");
        Ok(package)
    }

    fn package(&self, builder: KeyPackageBuilder) -> Result<String> {
        let bundle = builder
            .key_package_lifetime(lifetime())
            .leaf_node_capabilities(self.capabilities()?)
            .build(SUITE, &self.provider, &self.signer, self.credential())?;
        encode(&bundle.into_key_package().into())
    }
}

pub fn lifetime() -> Lifetime {
    Lifetime::init(0, i64::MAX.unsigned_abs())
}

/// Returns the device of a leaf that is within the profile.
pub fn check_leaf(leaf: &LeafNode) -> Result<DeviceId> {
    let offered = leaf.capabilities();
    ensure!(
        offered.versions().contains(&ProtocolVersion::Mls10)
            && offered.ciphersuites().contains(&SUITE.into())
            && offered.credentials().contains(&CredentialType::Basic)
            && offered.extensions().contains(&ExtensionType::LastResort),
        "a leaf lacks a capability: {offered:?}"
    );
    // A receiver may meet unknown ones, but no client of this profile sends any.
    ensure!(leaf.extensions().iter().count() == 0, "a leaf has an extension");
    if let openmls::treesync::LeafNodeSource::KeyPackage(its) = leaf.leaf_node_source() {
        ensure!(*its == lifetime(), "a leaf has another lifetime: {its:?}");
    }
    Ok((user_of(leaf.credential())?, BASE64.encode(leaf.signature_key().as_slice())))
}

pub fn user_of(credential: &Credential) -> Result<String> {
    Ok(String::from_utf8(BasicCredential::try_from(credential.clone())?.identity().to_vec())?)
}

pub fn encode(message: &MlsMessageOut) -> Result<String> {
    Ok(BASE64.encode(message.to_bytes()?))
}

pub fn decode(text: &str) -> Result<MlsMessageIn> {
    Ok(MlsMessageIn::tls_deserialize_exact(BASE64.decode(text)?)?)
}

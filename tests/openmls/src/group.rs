//! One MLS group of a room, with the checks that a receiver makes.

use std::collections::BTreeSet;

use anyhow::{Context, Result, bail, ensure};
use base64::Engine;
use base64::prelude::BASE64_STANDARD as BASE64;
use openmls::prelude::*;
use serde_json::{Value, json};

use crate::device::{Device, DeviceId, SUITE, check_leaf, decode, encode, lifetime, user_of};
use crate::person::{People, person_of, safety_number};

pub type Roster = BTreeSet<DeviceId>;

/// A commit that is pending in its group.
pub struct Staged {
    pub commit: String,
    pub welcome: Option<String>,
}

pub struct Group<'a> {
    device: &'a Device,
    mls: MlsGroup,
}

impl<'a> Group<'a> {
    pub fn create(device: &'a Device, room: &str) -> Result<Self> {
        let id = [room.as_bytes(), &device.provider.rand().random_vec(16)?].concat();
        let mut mls = MlsGroup::builder()
            .with_group_id(GroupId::from_slice(&id))
            .ciphersuite(SUITE)
            .with_capabilities(device.capabilities()?)
            .lifetime(lifetime())
            .build(&device.provider, &device.signer, device.credential())?;
        mls.set_configuration(device.provider.storage(), &configuration())?;
        Ok(Self { device, mls })
    }

    /// Joins by a welcome that `user` has sent.
    pub fn join(device: &'a Device, welcome: &str, user: &str) -> Result<Self> {
        let MlsMessageBodyIn::Welcome(welcome) = decode(welcome)?.extract() else { bail!("not a welcome") };
        let staged = StagedWelcome::new_from_welcome(&device.provider, &configuration(), welcome, None)?;
        ensure!(user_of(staged.welcome_sender()?.credential())? == user, "the welcome is not from {user}");
        Ok(Self { device, mls: staged.into_group(&device.provider)? })
    }

    pub fn id(&self) -> String {
        BASE64.encode(self.mls.group_id().as_slice())
    }

    pub fn roster(&self) -> Result<Roster> {
        self.mls.export_ratchet_tree().leaves().map(check_leaf).collect()
    }

    /// Checks the group against its room, and against the roster that its last commit has declared.
    pub fn check(&self, room: &str, roster: &Roster) -> Result<()> {
        let suffix = self.mls.group_id().as_slice().strip_prefix(room.as_bytes());
        ensure!(suffix.is_some_and(|random| random.len() == 16), "the group is not of this room");
        ensure!(self.mls.ciphersuite() == SUITE, "the group has another suite");
        ensure!(self.mls.extensions().iter().count() == 0, "the group has an extension");
        let leaves = self.roster()?;
        ensure!(leaves == *roster, "the leaves {leaves:?} are not the roster {roster:?}");
        Ok(())
    }

    /// Like the library's default, a commit that only adds has no path.
    pub fn stage(&mut self, adds: Vec<KeyPackage>, removals: &Roster) -> Result<Staged> {
        let Device { provider, signer, .. } = self.device;
        let mut leaves = Vec::new();
        for member in self.mls.members() {
            if removals.contains(&(user_of(&member.credential)?, BASE64.encode(&member.signature_key))) {
                leaves.push(member.index);
            }
        }
        let bundle = (self.mls.commit_builder().propose_adds(adds).propose_removals(leaves))
            .load_psks(provider.storage())?
            .build(provider.rand(), provider.crypto(), signer, |_| true)?
            .stage_commit(provider)?;
        let welcome = bundle.to_welcome_msg().as_ref().map(encode).transpose()?;
        Ok(Staged { commit: encode(bundle.commit())?, welcome })
    }

    pub fn adopt_staged(&mut self) -> Result<()> {
        Ok(self.mls.merge_pending_commit(&self.device.provider)?)
    }

    pub fn discard_staged(&mut self) -> Result<()> {
        Ok(self.mls.clear_pending_commit(self.device.provider.storage())?)
    }

    /// Processes a commit that `user` has sent.
    pub fn follow(&mut self, commit: &str, user: &str) -> Result<()> {
        let ProcessedMessageContent::StagedCommitMessage(staged) = self.process_from(commit, user)? else {
            bail!("not a commit")
        };
        for queued in staged.queued_proposals() {
            let is_allowed = matches!(queued.proposal(), Proposal::Add(_) | Proposal::Remove(_));
            ensure!(is_allowed, "a commit has another proposal than Add and Remove");
        }
        Ok(self.mls.merge_staged_commit(&self.device.provider, *staged)?)
    }

    pub fn encrypt(&mut self, plaintext: &Value) -> Result<String> {
        let Device { provider, signer, .. } = self.device;
        encode(&self.mls.create_message(provider, signer, plaintext.to_string().as_bytes())?)
    }

    /// Decrypts a message that `user` has sent.
    pub fn decrypt(&mut self, data: &str, user: &str) -> Result<Value> {
        let ProcessedMessageContent::ApplicationMessage(message) = self.process_from(data, user)? else {
            bail!("not application data")
        };
        Ok(serde_json::from_slice(&message.into_bytes())?)
    }

    /// Returns the plaintext of a message, or whether a commit has removed this device and has a path.
    pub fn overhear(&mut self, data: &str) -> Result<Value> {
        match self.process(data)?.into_content() {
            ProcessedMessageContent::ApplicationMessage(it) => Ok(serde_json::from_slice(&it.into_bytes())?),
            ProcessedMessageContent::StagedCommitMessage(staged) => {
                let path = staged.update_path_leaf_node().is_some();
                self.mls.merge_staged_commit(&self.device.provider, *staged)?;
                Ok(json!({ "removed": !self.mls.is_active(), "path": path }))
            }
            _ => bail!("neither a message nor a commit"),
        }
    }

    pub fn people(&self) -> Result<People> {
        let mut people = People::new();
        for leaf in self.mls.export_ratchet_tree().leaves() {
            let id = check_leaf(leaf)?;
            let person = person_of(self.device.provider.crypto(), leaf, &id)?;
            people.entry(id.0).or_default().insert(person);
        }
        Ok(people)
    }

    pub fn safety_number(&self) -> Result<String> {
        let mut people = self.people()?;
        people.insert(self.device.user.clone(), BTreeSet::from([self.device.person.key.clone()]));
        safety_number(self.device.provider.crypto(), &people)
    }

    pub fn delete(mut self) -> Result<()> {
        Ok(self.mls.delete(self.device.provider.storage())?)
    }

    fn process_from(&mut self, data: &str, user: &str) -> Result<ProcessedMessageContent> {
        let processed = self.process(data)?;
        ensure!(user_of(processed.credential())? == user, "the sender is not {user}");
        ensure!(processed.aad().is_empty(), "there is authenticated data");
        Ok(processed.into_content())
    }

    fn process(&mut self, data: &str) -> Result<ProcessedMessage> {
        let message = decode(data)?.try_into_protocol_message()?;
        self.mls.process_message(&self.device.provider, message).context("MLS refuses it")
    }
}

/// The policy of wire formats applies to commits only.
fn configuration() -> MlsGroupJoinConfig {
    MlsGroupJoinConfig::builder()
        .wire_format_policy(PURE_PLAINTEXT_WIRE_FORMAT_POLICY)
        .use_ratchet_tree_extension(true)
        .sender_ratchet_configuration(SenderRatchetConfiguration::new(0, 1000))
        .build()
}

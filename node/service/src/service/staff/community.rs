//! The settings that admins change for all nodes, and the team's name and logo.
//!
//! A change takes two commands. The staff's shard checks the admin's role, writes the audit log and stores the logo; then
//! META stores the values, so that every node has them without a read. If the second command fails, the admin gets an
//! error and the log has an entry too many. No value changes without an entry.

use bytes::Bytes;
use madang_model::id::FileId;
use madang_model::row::{CommunityValues, TeamLogo};
use madang_protocol::ErrorReason;
use madang_protocol::accounts::Empty;
use madang_protocol::accounts::invitations::SignUpBy;
use madang_protocol::rows::logo_path;
use madang_protocol::staff::community::{ConfiguredSettings, SecondFactorPolicy, SetCommunity};
use madang_rules::command::{Refusal, StaffOp};

use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, fresh_id};

/// The largest picture that is taken in as a logo, in bytes. It is held in memory.
const LOGO_UPLOAD_BYTES_MAX: u64 = 5_000_000;
/// Pixels of a logo's longer side.
const LOGO_SIDE_MAX: u32 = 192;
/// The largest stored logo, in bytes. Its pixels always fit, but a colour profile may not.
const LOGO_BYTES_MAX: u64 = 200_000;

/// One of the cluster's settings that admins can change too.
#[derive(Debug, Clone)]
pub struct NodeSetting<T> {
    /// The operator's value, or else the default.
    pub value: T,
    /// Whether the operator has named the value. It then wins, even if it equals the default.
    pub is_fixed: bool,
}

impl<T: Clone> NodeSetting<T> {
    /// The value in force, given the one that admins have stored.
    pub fn in_force(&self, stored: Option<T>) -> T {
        stored.filter(|_| !self.is_fixed).unwrap_or_else(|| self.value.clone())
    }
}

/// All such settings, by the names of their fields in [`SetCommunity`].
#[derive(Debug, Clone)]
pub struct CommunityOptions {
    pub sign_up: NodeSetting<SignUpBy>,
    pub web_previews: NodeSetting<bool>,
    pub push_contact: NodeSetting<String>,
    pub file_bytes_max: NodeSetting<u64>,
    pub user_bytes_max: NodeSetting<u64>,
    pub second_factor: NodeSetting<SecondFactorPolicy>,
    pub strong_passwords: NodeSetting<bool>,
}

impl<T: PartialEq> NodeSetting<T> {
    fn overrides(&self, stored: Option<T>) -> bool {
        self.is_fixed && stored.is_some_and(|stored| stored != self.value)
    }
}

impl CommunityOptions {
    fn fixed(&self) -> Vec<String> {
        let fields = [
            ("sign_up", self.sign_up.is_fixed),
            ("web_previews", self.web_previews.is_fixed),
            ("push_contact", self.push_contact.is_fixed),
            ("file_bytes_max", self.file_bytes_max.is_fixed),
            ("user_bytes_max", self.user_bytes_max.is_fixed),
            ("second_factor", self.second_factor.is_fixed),
            ("strong_passwords", self.strong_passwords.is_fixed),
        ];
        fields.into_iter().filter(|(_, is_fixed)| *is_fixed).map(|(field, _)| field.to_owned()).collect()
    }
}

impl Service {
    /// All values that are in force on this node now.
    pub fn community(&self) -> ConfiguredSettings {
        let (own, stored) = (&self.0.options.community, self.stored(CommunityValues::clone));
        let push_contact = own.push_contact.in_force(stored.push_contact);
        ConfiguredSettings {
            team_name: stored.team_name.unwrap_or_default(),
            team_logo: stored.team_logo.filter(|id| !id.is_empty()).map(|id| logo_path(&id)),
            sign_up: self.sign_up_by(),
            web_previews: self.has_web_previews(),
            web_push: !push_contact.is_empty(),
            push_contact,
            file_bytes_max: self.file_bytes_max(),
            user_bytes_max: self.user_bytes_max(),
            second_factor: self.second_factor_policy(),
            strong_passwords: self.demands_strong_passwords(),
            layout: stored.layout.map(Into::into),
            fixed: own.fixed(),
        }
    }

    /// The settings of this node that win over another value which admins have chosen.
    pub fn overriding_settings(&self) -> Vec<&'static str> {
        let (own, stored) = (&self.0.options.community, self.stored(CommunityValues::clone));
        let settings = [
            ("auth.sign_up", own.sign_up.overrides(stored.sign_up.map(Into::into))),
            ("auth.second_factor", own.second_factor.overrides(stored.second_factor.map(Into::into))),
            ("auth.strong_passwords", own.strong_passwords.overrides(stored.strong_passwords)),
            ("safety.web_previews", own.web_previews.overrides(stored.web_previews)),
            ("push.contact", own.push_contact.overrides(stored.push_contact)),
            ("files.file_bytes_max", own.file_bytes_max.overrides(stored.file_bytes_max)),
            ("files.user_bytes_max", own.user_bytes_max.overrides(stored.user_bytes_max)),
        ];
        settings.into_iter().filter(|(_, overrides)| *overrides).map(|(setting, _)| setting).collect()
    }

    /// Who may sign up now.
    pub fn sign_up_by(&self) -> SignUpBy {
        self.0.options.community.sign_up.in_force(self.stored(|values| values.sign_up).map(Into::into))
    }

    /// Whether links get previews now.
    pub fn has_web_previews(&self) -> bool {
        self.0.options.community.web_previews.in_force(self.stored(|values| values.web_previews))
    }

    /// How large one file may be now; 0: there are no uploads.
    pub fn file_bytes_max(&self) -> u64 {
        self.0.options.community.file_bytes_max.in_force(self.stored(|values| values.file_bytes_max))
    }

    /// How large all files of one user may be now; 0: no limit.
    pub(crate) fn user_bytes_max(&self) -> u64 {
        self.0.options.community.user_bytes_max.in_force(self.stored(|values| values.user_bytes_max))
    }

    /// Who must use a second factor now.
    pub fn second_factor_policy(&self) -> SecondFactorPolicy {
        let stored = self.stored(|values| values.second_factor);
        self.0.options.community.second_factor.in_force(stored.map(Into::into))
    }

    /// Whether weak new passwords are refused now.
    pub(crate) fn demands_strong_passwords(&self) -> bool {
        self.0.options.community.strong_passwords.in_force(self.stored(|values| values.strong_passwords))
    }

    /// Whether passwords that were handed out expire. Programs may log in with one, so the default never ends it.
    pub(crate) fn has_chosen_strong_passwords(&self) -> bool {
        let is_chosen = self.0.options.community.strong_passwords.is_fixed
            || self.stored(|values| values.strong_passwords).is_some();
        is_chosen && self.demands_strong_passwords()
    }

    /// Changes the stored values, also those that the operator's settings fix for now. Only for admins.
    pub async fn set_community(&self, caller: &Caller, request: SetCommunity) -> Result<(), ServiceError> {
        if request.second_factor.is_some_and(|policy| policy != SecondFactorPolicy::Optional) {
            self.check_admin(caller).await?;
            if self.has_password(caller).await? && !self.has_second_factor(&caller.user).await? {
                let why = "you have no second factor, and the demand would hold you back: set one up first";
                return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why }
                    .with_reason(ErrorReason::NeedsSecondFactor));
            }
        }
        self.change_community(caller, request.into(), None).await
    }

    /// Refuses a logo of this size before its bytes arrive.
    pub async fn check_logo(&self, caller: &Caller, bytes: u64) -> Result<(), ServiceError> {
        self.check_admin(caller).await?;
        if bytes > LOGO_UPLOAD_BYTES_MAX {
            return Err(ServiceError::TooLarge {
                what: "the size of the logo in bytes",
                limit: LOGO_UPLOAD_BYTES_MAX,
            });
        }
        Ok(())
    }

    /// Stores a small copy of a picture as the logo. Only for admins. Errors: [`ServiceError::BadRequest`] if it is none
    /// that can be decoded, such as SVG.
    pub async fn set_logo(&self, caller: &Caller, file: Bytes) -> Result<ConfiguredSettings, ServiceError> {
        let small = self.0.files.shrink_picture(&caller.user, file, LOGO_SIDE_MAX).await?;
        if small.bytes.len() as u64 > LOGO_BYTES_MAX {
            let what = "the small copy of the logo, with its colour profile,";
            return Err(ServiceError::TooLarge { what, limit: LOGO_BYTES_MAX });
        }
        let id = FileId(fresh_id(self.now_ms())).to_string();
        let values = CommunityValues { team_logo: Some(id.clone()), ..CommunityValues::default() };
        let logo = TeamLogo { id, mime: small.mime.to_owned(), bytes: small.bytes.into() };
        self.change_community(caller, values, Some(Box::new(logo))).await?;
        Ok(self.community())
    }

    /// Removes the logo. Only for admins.
    pub async fn remove_logo(&self, caller: &Caller, _: Empty) -> Result<ConfiguredSettings, ServiceError> {
        let values = CommunityValues { team_logo: Some(String::new()), ..CommunityValues::default() };
        self.change_community(caller, values, None).await?;
        Ok(self.community())
    }

    /// The logo, for anybody.
    pub async fn team_logo(&self) -> Result<Option<TeamLogo>, ServiceError> {
        Ok(self.staff_reader().await?.team_logo().await?)
    }

    async fn change_community(
        &self,
        caller: &Caller,
        values: CommunityValues,
        logo: Option<Box<TeamLogo>>,
    ) -> Result<(), ServiceError> {
        let op = StaffOp::ChangeCommunity { change: rand::random(), values: Box::new(values.clone()), logo };
        self.change_staff(caller, op).await?;
        self.0.cluster.set_community(values).await??;
        Ok(())
    }

    /// Reads from what admins have stored, as this node knows it.
    pub(in crate::service) fn stored<T>(&self, read: impl FnOnce(&CommunityValues) -> T) -> T {
        let meta = self.0.cluster.meta();
        let row = meta.borrow();
        read(&row.community)
    }
}

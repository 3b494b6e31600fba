//! The blocks and the accounts of an export, in the order of the user names.

use madang_model::id::UserId;
use madang_model::row::{AccountIdentityRow, Findable, ReadPrivacy, SuspensionRow, UserRow};
use madang_protocol::custom::Custom;
use madang_protocol::server::Permission;
use madang_protocol::transfer::{BlockLine, SourceId, TransferLine, UserLine};
use madang_rules::account::NO_PASSWORD;

use super::wire::ExportPosition;
use super::{PageWriter, id_of, person};
use crate::service::{ServiceError, VouchedIdentity};
use crate::unread_counts::read_blocked;

const ACCOUNTS_AT_ONCE: usize = 500;

impl PageWriter<'_> {
    pub(super) async fn blocks(&mut self, after: Option<UserId>) -> Result<ExportPosition, ServiceError> {
        let mut position = ExportPosition::Users { after: None };
        for (user, row) in self.accounts_after(after).await? {
            if !row.is_deleted() {
                let all = read_blocked(self.readers.of_user(&user).await?, &user).await?;
                for blocked in all.iter().filter_map(person) {
                    self.write(&TransferLine::Block(BlockLine {
                        user: id_of(&user),
                        blocked,
                        lifted: false,
                    }))?;
                }
            }
            position = ExportPosition::Blocks { after: Some(user) };
            if self.is_full() {
                break;
            }
        }
        Ok(position)
    }

    pub(super) async fn users(
        &mut self,
        after: Option<UserId>,
    ) -> Result<Option<ExportPosition>, ServiceError> {
        let accounts = self.accounts_after(after).await?;
        let users = accounts.iter().map(|(user, _)| user.clone()).collect();
        let suspensions = self.readers.of_staff().await?.suspensions_of(users).await?;
        let mut position = None;
        for (user, row) in accounts {
            if !user.is_server() {
                let suspension = suspensions.iter().find(|(suspended, _)| *suspended == user);
                let line = self.user(&user, row, suspension.map(|(_, row)| row)).await?;
                self.write(&TransferLine::User(Box::new(line)))?;
            }
            position = Some(ExportPosition::Users { after: Some(user) });
            if self.is_full() {
                break;
            }
        }
        Ok(position)
    }

    async fn accounts_after(&self, after: Option<UserId>) -> Result<Vec<(UserId, UserRow)>, ServiceError> {
        let mut accounts = Vec::new();
        for shard in self.readers.shards() {
            accounts
                .extend(self.readers.of(shard).await?.accounts_after(after.clone(), ACCOUNTS_AT_ONCE).await?);
            accounts.sort_unstable_by(|(one, _), (other, _)| one.cmp(other));
            accounts.dedup_by(|(one, _), (other, _)| one == other);
            accounts.truncate(ACCOUNTS_AT_ONCE);
        }
        Ok(accounts)
    }

    async fn user(
        &self,
        user: &UserId,
        row: UserRow,
        suspension: Option<&SuspensionRow>,
    ) -> Result<UserLine, ServiceError> {
        let mut line = UserLine { id: id_of(user), deleted: row.is_deleted(), ..UserLine::default() };
        if line.deleted {
            return Ok(line);
        }
        let reader = self.readers.of_user(user).await?;
        line.display_name = Some(row.display_name);
        line.custom = row.custom.and_then(|custom| Custom::stored(&custom.0));
        let privacy = reader.people(user).await?.unwrap_or_default();
        line.hides_reading = privacy.reading == ReadPrivacy::Private;
        line.hides_from_search = privacy.findable == Findable::No;
        if let Some(suspension) = suspension.filter(|suspension| suspension.until.holds(self.now_ms)) {
            line.suspended = true;
            line.suspended_until_ms = suspension.until.end_ms();
            line.suspended_reason.clone_from(&suspension.reason);
        }
        if let Some(link) = reader.account_identity(user).await? {
            self.add_identity(&mut line, link);
        }
        if line.subject.is_none() && line.openid_subject.is_none() {
            line.mail = reader.mail(user).await?.filter(|mail| mail.is_confirmed).map(|mail| mail.address);
        }
        if self.scope.has_password_hashes && row.password_hash != NO_PASSWORD {
            line.password_hash = Some(row.password_hash);
        }
        Ok(line)
    }

    /// A subject of an issuer that the cluster no longer has could be somebody else's at the present one.
    fn add_identity(&self, line: &mut UserLine, link: AccountIdentityRow) {
        let may: Vec<_> =
            Permission::ALL.into_iter().filter(|may| link.permits.contains(&may.stored())).collect();
        line.may = (link.subject.is_some() || !may.is_empty()).then_some(may);
        let Some(subject) = link.subject else { return };
        let options = &self.service.0.options;
        if link.identity == VouchedIdentity::id_of(&options.import_issuer, &subject) {
            line.subject = Some(SourceId(subject));
        } else if link.identity == VouchedIdentity::id_of(&options.openid_issuer, &subject) {
            line.openid_subject = Some(SourceId(subject));
        }
    }
}

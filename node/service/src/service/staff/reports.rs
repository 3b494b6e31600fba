//! Reports, and the staff and the server keys that handle them.

use std::borrow::Cow;

use madang_cluster::{LogPage, ReportPosition};
use madang_model::id::{ReportId, RoomId, UserId};
use madang_model::row::{
    BotScope, Content, EventBody, Extra, MediaPlace, MemberState, NotificationReason, NotificationSubject,
    ReportQuote, ReportRow, ReportState, ReportTarget, StaffRole,
};
use madang_protocol::accounts::Empty;
use madang_protocol::fields::{Note, ReportedWords};
use madang_protocol::staff::{
    Appoint, MakeReport, MoveReport, OfReport, Report, Reported, Reports, ReportsPage, Staff, StaffMember,
};
use madang_protocol::{Operation, staff as json};
use madang_rules::command::{Authority, MessageOp, Op, Refusal, Reply, RoomOp, StaffOp, StaffRoomOp};
use sha2::{Digest, Sha256};

use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, json_size, page_cursor};
use crate::splits;

/// Messages that are copied into a report, including the reported one.
const CONTEXT_EVENTS: usize = 11;
/// Bytes of a long message that are copied.
const QUOTED_BYTES_MAX: usize = 2_000;
/// Bytes of the log that are read for the copied messages.
const CONTEXT_BYTES_MAX: usize = 256 * 1024;
/// How often a user may report the same target again after a report was closed.
const REPORTS_AGAIN_MAX: usize = 20;
/// Reports that are read at once in search of those about one message.
const REPORTS_AT_ONCE: usize = 50;

impl Service {
    /// Reports a message or a user to the staff. A repeated report changes nothing while the first one is
    /// open. After that it is a new report.
    pub async fn report(&self, caller: &Caller, request: MakeReport) -> Result<Reported, ServiceError> {
        let MakeReport { room, seq, user, reason, note, words } = request;
        let (reason, note) = (reason.into(), note.map_or_else(String::new, Note::into_string));
        let words = words.map(ReportedWords::into_string).filter(|words| !words.is_empty());
        let is_unverified = words.is_some();
        let (target, context) = match (room, seq, user) {
            (Some(room), Some(seq), _) => {
                let found = self.message_and_context(caller, (room, seq), words).await?;
                self.keep_reported_file(caller, room, seq).await?;
                found
            }
            (_, _, Some(user)) => {
                self.readers().profile(&user).await?;
                (ReportTarget::User(user), Vec::new())
            }
            _ => {
                let what = "either a message or a user is reported".to_owned();
                return Err(ServiceError::BadRequest { what });
            }
        };
        let report = self.open_report(report_id(&caller.user, &target)).await?;
        let op = StaffOp::Report { report, target, reason, note, context, is_unverified };
        let is_new = self.staff_reader().await?.report(&report).await?.is_none();
        self.change_staff(caller, op).await?;
        if is_new {
            self.tell_staff(caller).await;
        }
        Ok(Reported { report })
    }

    /// Puts a new report into the inboxes of the staff. If this is lost, it still waits in their queue.
    async fn tell_staff(&self, caller: &Caller) {
        let staff = self.all_staff().await.unwrap_or_default();
        for member in staff.iter().filter(|member| member.user != caller.user) {
            let (subject, reason) = (NotificationSubject::Reports, NotificationReason::Report);
            self.0.notifications.concern(&member.user, subject, reason, &caller.user).await;
        }
    }

    /// Deletes the message that a report is about, in any room, and resolves the reports about it.
    ///
    /// A deletion by the author or by the room's moderators resolves nothing: it must not hide a report from the staff.
    pub async fn delete_reported(&self, caller: &Caller, request: OfReport) -> Result<(), ServiceError> {
        let OfReport { report } = request;
        let row = self.handled_report(caller, report).await?;
        let ReportTarget::Message { room, seq, .. } = row.target else {
            let what = "field `report`: it is about a user, not a message".to_owned();
            return Err(ServiceError::BadRequest { what });
        };
        match self.key_over_reports(caller).await? {
            Some(key) => {
                let op = Box::new(RoomOp::Message(MessageOp::DeleteCounted { target: seq }));
                self.change_room(room, &caller.user, RoomOp::ByOwningKey { key, op }).await?;
            }
            None => self.act_on_room(caller, room, StaffRoomOp::DeleteCounted(seq)).await?,
        }
        for state in [ReportState::Taken, ReportState::Open] {
            let mut after = None;
            loop {
                let page = self.staff_reader().await?.queue(state, after, REPORTS_AT_ONCE).await?;
                let Some((last, _)) = page.last() else { break };
                after = Some(*last);
                for ((_, report), other) in &page {
                    if other.target == row.target {
                        self.resolve_report(caller, *report, other).await?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Resolves a report, unless another member of the staff has taken or closed it.
    async fn resolve_report(
        &self,
        caller: &Caller,
        report: ReportId,
        row: &ReportRow,
    ) -> Result<(), ServiceError> {
        let is_callers = row.steps.last().is_some_and(|step| step.by == caller.user);
        if row.state != ReportState::Open && !is_callers {
            return Ok(());
        }
        for to in [ReportState::Taken, ReportState::Resolved] {
            match self.change_report(caller, StaffOp::Move { report, to, note: String::new() }).await {
                Err(ServiceError::Refused(Refusal::ReportTaken | Refusal::ReportClosed)) => break,
                moved => moved?,
            }
        }
        Ok(())
    }

    /// The first of a user's reports on one target that is not closed. Each id is derived from the one
    /// before.
    async fn open_report(&self, first: ReportId) -> Result<ReportId, ServiceError> {
        let desk = self.staff_reader().await?;
        let mut report = first;
        for _ in 0..REPORTS_AGAIN_MAX {
            let is_closed =
                |row: ReportRow| matches!(row.state, ReportState::Resolved | ReportState::Dismissed);
            if !desk.report(&report).await?.is_some_and(is_closed) {
                return Ok(report);
            }
            report = id_of(Sha256::new().chain_update("again").chain_update(report.0));
        }
        let what = "the number of your closed reports about the same";
        Err(ServiceError::TooLarge { what, limit: REPORTS_AGAIN_MAX as u64 })
    }

    /// The reports in one state, oldest first.
    pub async fn reports(&self, caller: &Caller, request: ReportsPage) -> Result<Reports, ServiceError> {
        let limit = Operation::Reports.page_items(request.limit);
        let state = request.state.map_or(ReportState::Open, Into::into);
        let after = page_cursor::parse::<ReportPosition>(request.next.as_deref())?;
        self.key_over_reports(caller).await?;
        let readers = self.readers();
        let mut rows = readers.of_staff().await?.queue(state, after, limit + 1).await?;
        // A report has a dozen messages, so a page is also limited in bytes.
        let bytes_max = self.0.options.history_bytes_max;
        let fitting =
            json_size::fitting(rows.iter().map(|(_, row)| json_size::report(row)), bytes_max).min(limit);
        let next = page_cursor::cut(&mut rows, fitting, |(position, _)| *position);
        let mut reports = Vec::new();
        for ((_, report), row) in rows {
            if !caller.is_server() || self.is_report_for_keys(&row.by, &row.target).await? {
                reports.push(shown_report(caller, report, row));
            }
        }
        let rooms = reports.iter().filter_map(|report| report.room).collect();
        let titles = super::audit::titles(&readers, rooms).await?;
        for report in &mut reports {
            report.room_title = report.room.and_then(|room| titles.get(&room).cloned());
        }
        Ok(Reports { reports, next })
    }

    /// Changes a report's state.
    pub async fn move_report(&self, caller: &Caller, request: MoveReport) -> Result<Report, ServiceError> {
        let (report, to) = (request.report, request.state.into());
        let note = request.note.map_or_else(String::new, Note::into_string);
        if caller.is_server() {
            self.handled_report(caller, report).await?;
        }
        self.change_report(caller, StaffOp::Move { report, to, note }).await?;
        let row = self.staff_reader().await?.report(&report).await?.ok_or(Refusal::NoReport)?;
        Ok(shown_report(caller, report, row))
    }

    /// The name of the caller's key; `None` for the staff. Refuses all others.
    async fn key_over_reports(&self, caller: &Caller) -> Result<Option<String>, ServiceError> {
        if !caller.is_server() {
            return self.check_staff(caller).await.map(|()| None);
        }
        self.key_name(caller, BotScope::Moderate).await.map(Some)
    }

    /// A report that the caller may handle.
    async fn handled_report(&self, caller: &Caller, report: ReportId) -> Result<ReportRow, ServiceError> {
        let key = self.key_over_reports(caller).await?;
        let row = self.staff_reader().await?.report(&report).await?.ok_or(Refusal::NoReport)?;
        if key.is_some() && !self.is_report_for_keys(&row.by, &row.target).await? {
            return Err(Refusal::NoReport.into());
        }
        Ok(row)
    }

    /// A key has the rank of a moderator.
    async fn change_report(&self, caller: &Caller, mut op: StaffOp) -> Result<(), ServiceError> {
        if caller.is_server() {
            op = StaffOp::ByKey { key: self.key_name(caller, BotScope::Moderate).await?, op: Box::new(op) };
        }
        self.change_staff(caller, op).await
    }

    /// All members of the staff, including those whom this node's settings name. Only for the staff.
    pub async fn staff(&self, caller: &Caller, _: Empty) -> Result<Staff, ServiceError> {
        self.check_staff(caller).await?;
        Ok(Staff { staff: self.all_staff().await? })
    }

    pub(in crate::service) async fn all_staff(&self) -> Result<Vec<StaffMember>, ServiceError> {
        let mut staff = Vec::new();
        for user in &self.0.options.admins {
            if self.is_named_admin(user).await? {
                staff.push(StaffMember { user: user.clone(), role: json::StaffRole::Admin, by: None });
            }
        }
        for (user, row) in self.staff_reader().await?.all_staff().await? {
            if staff.iter().all(|known| known.user != user) {
                staff.push(StaffMember { user, role: Some(row.role).into(), by: Some(row.by) });
            }
        }
        Ok(staff)
    }

    /// Gives a user a role in the staff, or removes it. Only for admins.
    pub async fn appoint(&self, caller: &Caller, request: Appoint) -> Result<(), ServiceError> {
        let user = request.user;
        let role: Option<StaffRole> = request.role.into();
        self.check_appointable(&user, role).await?;
        // An admin of the settings stays one.
        let steps_down = user == caller.user
            && role != Some(StaffRole::Admin)
            && self.standing(caller) == Authority::Listed
            && self.current_staff_role(&user).await? == Some(StaffRole::Admin);
        if steps_down {
            return self.step_down(caller, role).await;
        }
        self.change_staff(caller, StaffOp::Appoint { user, role }).await
    }

    pub(crate) async fn staff_reader(&self) -> Result<madang_cluster::ShardReader, ServiceError> {
        Ok(self.0.cluster.reader(self.0.cluster.slots().staff_shard()).await?)
    }

    /// Submits a command to the staff's shard, and waits until the shards of all users concerned have applied
    /// its effects.
    pub(crate) async fn change_staff(&self, caller: &Caller, op: StaffOp) -> Result<(), ServiceError> {
        self.change_staff_as((caller.user.clone(), self.standing(caller)), op).await
    }

    /// The same for anybody with this authority.
    pub(crate) async fn change_staff_as(
        &self,
        (by, standing): (UserId, Authority),
        op: StaffOp,
    ) -> Result<(), ServiceError> {
        let changes_role = matches!(op, StaffOp::Appoint { .. } | StaffOp::StepDown { .. });
        let change = self.change_by_staff(&by, &op).await?;
        let op = Op::Staff { by: by.clone(), standing, op };
        let desk = self.0.cluster.slots().staff_shard();
        if let Reply::Done { outbox } = self.0.cluster.propose(desk, op).await?? {
            splits::settle(&self.0.cluster, desk, self.0.cluster.slots().staff_shard(), &outbox).await;
        }
        if changes_role {
            self.0.met_demands.forget();
        }
        if let Some((user, change)) = change {
            self.announce(&user, change, &by).await;
        }
        Ok(())
    }

    pub(crate) fn standing(&self, caller: &Caller) -> Authority {
        let is_named = caller.scopes.is_none() && self.0.options.admins.contains(&caller.user);
        if is_named { Authority::Named } else { Authority::Listed }
    }

    /// Whether the settings make the user an admin. A bot may have had the name before they named it.
    pub(crate) async fn is_named_admin(&self, user: &UserId) -> Result<bool, ServiceError> {
        Ok(self.0.options.admins.contains(user)
            && self
                .readers()
                .of_user(user)
                .await?
                .user(user)
                .await?
                .is_none_or(|row| row.bot_owner().is_none()))
    }

    /// Refuses if there is no such user, or if a bot would get a role.
    pub(crate) async fn check_appointable(
        &self,
        user: &UserId,
        role: Option<StaffRole>,
    ) -> Result<(), ServiceError> {
        let readers = self.readers();
        readers.existing(user).await?;
        if role.is_some() && readers.profile(user).await?.bot_owner.is_some() {
            return Err(ServiceError::BadRequest {
                what: "field `user`: a bot cannot be on the staff".to_owned(),
            });
        }
        Ok(())
    }

    /// Refuses a caller who is not in the staff.
    pub(crate) async fn check_staff(&self, caller: &Caller) -> Result<(), ServiceError> {
        self.staff_role(caller).await.map(drop)
    }

    /// Refuses a caller who is no admin.
    pub async fn check_admin(&self, caller: &Caller) -> Result<(), ServiceError> {
        match self.staff_role(caller).await? {
            StaffRole::Admin => Ok(()),
            StaffRole::Moderator => {
                let why = "that is for the admins of the staff, not for moderators";
                Err(ServiceError::RefusedBecause { refusal: Refusal::NotStaff, why })
            }
        }
    }

    /// The caller's role, or a refusal.
    pub(crate) async fn staff_role(&self, caller: &Caller) -> Result<StaffRole, ServiceError> {
        if caller.scopes.is_some() {
            return Err(Refusal::NotStaff.into());
        }
        if self.standing(caller) == Authority::Named {
            return Ok(StaffRole::Admin);
        }
        let row = self.staff_reader().await?.staff(&caller.user).await?;
        Ok(row.ok_or(Refusal::NotStaff)?.role)
    }

    /// A message that the caller can read, with the messages around it. In a secret room, `words` stand for its text.
    async fn message_and_context(
        &self,
        caller: &Caller,
        (room, seq): (RoomId, u64),
        words: Option<String>,
    ) -> Result<(ReportTarget, Vec<ReportQuote>), ServiceError> {
        let readers = self.readers();
        let (room_row, me) = readers.visible_room(&caller.user, &room).await?;
        if me.is_none_or(|me| me.state != MemberState::Joined) {
            return Err(Refusal::NotMember.into());
        }
        if words.is_some() && !room_row.is_secret {
            let what = "field `words`: only with a message of a secret room".to_owned();
            return Err(ServiceError::BadRequest { what });
        }
        let reader = readers.of_room(&room).await?;
        let mut page = reader.events(&room, LogPage::Around(seq), CONTEXT_EVENTS, CONTEXT_BYTES_MAX).await?;
        // Parts are in no log, and go with a deletion. Each quote is cut below.
        self.add_live_texts(&mut page.events, usize::MAX).await;
        let is_message = |body: &EventBody| matches!(body, EventBody::Message { .. });
        let reported = page.events.iter().find(|event| event.seq == seq && is_message(&event.row.body));
        let user = reported.map(|event| event.row.user.clone());
        let user = user.ok_or_else(|| ServiceError::BadRequest {
            what: "field `seq`: there is no message at this place".to_owned(),
        })?;
        let quoted = page.events.iter().filter_map(|event| match &event.row.body {
            EventBody::Message { text, extra, .. } => Some(ReportQuote {
                seq: event.seq,
                at_ms: event.row.at_ms,
                user: event.row.user.clone(),
                text: match &words {
                    Some(words) if event.seq == seq => words.clone(),
                    _ => cut(&evidence(text, extra.as_deref())).to_owned(),
                },
            }),
            _ => None,
        });
        Ok((ReportTarget::Message { room, seq, user }, quoted.collect()))
    }
}

/// The notes of the staff are not for keys.
fn shown_report(caller: &Caller, report: ReportId, mut row: ReportRow) -> Report {
    for step in row.steps.iter_mut().filter(|step| caller.is_server() && !step.by.is_server()) {
        step.note.clear();
    }
    Report::from((report, row))
}

/// The id of a report: the first half of a hash over reporter and target, so that a repeated report is the
/// same.
fn report_id(by: &UserId, target: &ReportTarget) -> ReportId {
    let mut hash = Sha256::new();
    hash.update("report");
    hash.update(by.as_str());
    match target {
        ReportTarget::Message { room, seq, .. } => {
            hash.update([0]);
            hash.update(room.0);
            hash.update(seq.to_be_bytes());
        }
        ReportTarget::User(user) => {
            hash.update([1]);
            hash.update(user.as_str());
        }
    }
    id_of(hash)
}

fn id_of(hash: Sha256) -> ReportId {
    let digest: [u8; 32] = hash.finalize().into();
    let mut id = [0; 16];
    for (to, from) in id.iter_mut().zip(digest) {
        *to = from;
    }
    ReportId(id)
}

/// The text of a message, and where its media is stored, because the author may delete the message meanwhile.
fn evidence<'a>(text: &'a str, extra: Option<&'a Extra>) -> Cow<'a, str> {
    match extra.map(|extra| &extra.content) {
        Some(Content::Image(media) | Content::Voice(media) | Content::File(media)) => {
            let place = match &media.place {
                MediaPlace::Url(url) => url.clone(),
                MediaPlace::Id(id) => id.clone(),
                MediaPlace::File(file) => file.to_string(),
            };
            let parts = [place.as_str(), media.name.as_str(), text];
            Cow::Owned(parts.iter().filter(|part| !part.is_empty()).copied().collect::<Vec<_>>().join("\n"))
        }
        Some(Content::Poll(poll)) => Cow::Owned(format!("{text}\n- {}", poll.answers.join("\n- "))),
        _ => Cow::Borrowed(text),
    }
}

/// The beginning of a text, cut at a character boundary.
fn cut(text: &str) -> &str {
    text.get(..text.floor_char_boundary(QUOTED_BYTES_MAX)).unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_report_for_each_reporter_and_target() {
        let user = |name| UserId::parse(name).unwrap();
        let target = |name| ReportTarget::User(user(name));
        let message = |seq| ReportTarget::Message { room: RoomId([1; 16]), seq, user: user("bad") };
        let id = report_id(&user("jun"), &target("bad"));
        assert_eq!(id, report_id(&user("jun"), &target("bad")));
        for other in [target("worse"), message(1), message(2)] {
            assert_ne!(id, report_id(&user("jun"), &other));
        }
        assert_ne!(id, report_id(&user("minji"), &target("bad")));
    }

    #[test]
    fn what_is_quoted_ends_at_a_character() {
        let long = "한".repeat(1_000);
        assert_eq!(cut(&long).len(), 1_998);
        assert_eq!(cut("short"), "short");
    }
}

//! The reads with which a watch begins, and signals. The hub of the connection's thread pushes what follows.

use madang_actors::room::crowd::Crowds;
use madang_cluster::Freshness;
use madang_model::id::RoomId;
use madang_model::row::{RoomKind, RoomLife, RoomRow};
use madang_protocol::Operation;
use madang_protocol::watching::{SendSignal, Watch, Watching};
use madang_rules::command::Refusal;

use super::guests::NO_LINK;
use crate::caller::Caller;
use crate::readers::ShardReaders;
use crate::service::messages::conversation::ConversationRequest;
use crate::service::rooms::preview::RoomReader;
use crate::service::{Service, ServiceError, responses};

impl Service {
    /// The watchers and signals of this node.
    pub fn crowds(&self) -> &Crowds {
        &self.0.crowds
    }

    /// The room and its newest page, if the caller may watch it. The rights are read after the room's `last_seq`, so only a
    /// later event can end them.
    pub async fn watch(&self, caller: &Caller, request: Watch) -> Result<Watching, ServiceError> {
        let Watch { room, after, limit } = request;
        self.check_crowds_format()?;
        let readers = self.readers();
        if readers.of_room(&room).await?.freshness() == Freshness::Stale {
            let why =
                "this node cannot reach the room's shard, so it cannot tell who may watch: use another node";
            return Err(ServiceError::Unavailable(why.to_owned()));
        }
        let view = readers.room(&caller.user, &room).await.map_err(|error| hide_room(caller, error))?;
        if view.head.kind != RoomKind::Open {
            return Err(Refusal::NotOpen.into());
        }
        let reader = self.check_reads_history(&readers, caller, &room).await?;
        let may_signal = match self.check_may_signal(&readers, caller, (room, &view.head), reader).await {
            Ok(()) => true,
            Err(ServiceError::Refused(_) | ServiceError::RefusedBecause { .. }) => false,
            Err(error) => return Err(error),
        };
        let limit_max = self.0.options.history_page_max;
        let limit = match (limit, after) {
            (None, Some(_)) => limit_max,
            (None, None) => Operation::History.page_items(limit).min(limit_max),
            (Some(_), _) => self.check_page_limit(Operation::History.page_items(limit))?,
        };
        let newest = ConversationRequest::newest_after(after.unwrap_or(0), limit);
        let page = self.conversation(&readers, (caller, room), newest).await?;
        Ok(Watching {
            room: responses::room(view),
            page,
            watchers: self.0.crowds.watchers(&room),
            may_signal,
        })
    }

    /// Counts a signal, if the room's rows allow it.
    pub async fn signal(&self, caller: &Caller, request: SendSignal) -> Result<(), ServiceError> {
        let (room, readers) = (request.room, self.readers());
        let (row, _) =
            readers.visible_room(&caller.user, &room).await.map_err(|error| hide_room(caller, error))?;
        if row.kind != RoomKind::Open {
            return Err(Refusal::NotOpen.into());
        }
        let reader = self.check_reads_history(&readers, caller, &room).await?;
        if !row.signals.contains(&request.kind) {
            let why =
                "this room has no signal of that kind: its admins list them in `signals` with `set_room`";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::FeatureOff, why });
        }
        self.check_may_signal(&readers, caller, (room, &row), reader).await?;
        readers.check_current()?;
        self.count_signal(caller, &request)
    }

    /// Counts a signal of a caller who is known to have the right.
    pub fn count_signal(&self, caller: &Caller, request: &SendSignal) -> Result<(), ServiceError> {
        let taps = request.count.map_or(1, |count| count.get());
        Ok(self.0.crowds.signal(request.room, &caller.user, &request.kind, taps.into())?)
    }

    async fn check_may_signal(
        &self,
        readers: &ShardReaders,
        caller: &Caller,
        (room, row): (RoomId, &RoomRow),
        reader: RoomReader,
    ) -> Result<(), ServiceError> {
        if row.life != RoomLife::Live {
            return Err(Refusal::Archived.into());
        }
        let muted = match reader {
            RoomReader::Guest(terms) if terms.has_signals => return Ok(()),
            RoomReader::Guest(_) => {
                let why = "this watch link allows no signals: make one with `signals`";
                return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why });
            }
            RoomReader::Member { muted } | RoomReader::Invited { muted } => muted,
            // Leaving does not end a mute.
            RoomReader::Stranger => {
                let former = readers.of_room(&room).await?.former_member(&room, &caller.user).await?;
                former.map(|former| former.muted).unwrap_or_default()
            }
        };
        let now_ms = self.now_ms();
        if muted.holds(now_ms) {
            return Err(Refusal::Muted { retry_after_ms: muted.remaining_ms(now_ms) }.into());
        }
        Ok(())
    }
}

/// A guest gets the same refusal for every other room.
fn hide_room(caller: &Caller, error: ServiceError) -> ServiceError {
    if caller.is_guest() && matches!(error, ServiceError::NoRoom(_)) { NO_LINK } else { error }
}

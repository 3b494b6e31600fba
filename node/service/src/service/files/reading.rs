//! Reading files, with a token or with a signed address.

use std::collections::BTreeMap;
use std::ops::Range;

use futures_util::future::join;
use madang_cluster::Freshness;
use madang_model::id::{FileId, RoomId, UserId};
use madang_model::row::{BotScope, FileRow, FileState, MemberState, RoomLife, SessionRow, StoredFile};
use madang_protocol::files::{FileAddresses, GetFileAddresses};
use madang_rules::command::Refusal;
use madang_rules::room::evidence_room;

use crate::auth::FileAddress;
use crate::files::FileReader;
use crate::readers::ShardReaders;
use crate::service::accounts::sessions::WRONG_TOKEN;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

/// Signed addresses are valid for one to two hours.
const VALID_MS: u64 = 3_600_000;

impl Service {
    /// A file that the caller may read: of a message in a room that the caller has joined, or an own upload.
    /// The staff may also read what was reported.
    pub async fn file(&self, caller: &Caller, room: RoomId, file: FileId) -> Result<FileRow, ServiceError> {
        if caller.is_guest() {
            return Box::pin(self.file_for_guest(caller, room, file)).await;
        }
        // A key's standing in a room changes without an event.
        let cache = self.0.cache.as_ref().filter(|_| !caller.is_key());
        let cache = cache.and_then(|cache| Some((cache, cache.validity.room_stamp(&room)?)));
        if let Some((cache, stamp)) = cache
            && cache.members.get(&(room, caller.user.clone()), stamp).is_some()
            && let Some(row) = cache.files.get(&(room, file), stamp)
        {
            return Ok(row);
        }
        let readers = self.readers();
        let reader = readers.of_room(&room).await?;
        let (row, is_joined) =
            join(reader.file(&room, &file), readers.is_member_now(&caller.user, &room)).await;
        let row = match row? {
            None => reader.file(&evidence_room(&room), &file).await?,
            row => row,
        };
        let Some(row) = row else { return Err(Refusal::NoFile.into()) };
        if let Some((cache, stamp)) = cache
            && is_joined
            && matches!(row.state, FileState::Sent { .. })
            && readers.freshness() == Freshness::Current
        {
            cache.members.keep((room, caller.user.clone()), stamp, ());
            cache.files.keep((room, file), stamp, row.clone());
        }
        let may_read = match row.state {
            FileState::Waiting => is_joined && row.user == caller.user,
            FileState::Sent { .. } => is_joined,
            FileState::Reported { .. } | FileState::Held { .. } => {
                is_joined || self.check_staff(caller).await.is_ok()
            }
            FileState::Evidence => self.check_staff(caller).await.is_ok(),
        };
        if may_read { Ok(row) } else { Err(Refusal::NoFile.into()) }
    }

    /// The file of a message that is not deleted.
    async fn file_for_guest(
        &self,
        guest: &Caller,
        room: RoomId,
        file: FileId,
    ) -> Result<FileRow, ServiceError> {
        self.code_for_files(guest, room).await?;
        let row = self.readers().of_room(&room).await?.file(&room, &file).await?;
        let is_sent = |row: &FileRow| {
            matches!(row.state, FileState::Sent { .. } | FileState::Reported { .. } | FileState::Held { .. })
        };
        Ok(row.filter(is_sent).ok_or(Refusal::NoFile)?)
    }

    /// Signed addresses of those of these files that the caller may read.
    pub async fn file_addresses(
        &self,
        caller: &Caller,
        GetFileAddresses { room, files }: GetFileAddresses,
    ) -> Result<FileAddresses, ServiceError> {
        if caller.is_guest() {
            // The code is all that a guest has, and the page that shows the files has it too.
            let code = self.code_for_files(caller, room).await?;
            let address = |file| (file, format!("/v1/rooms/{room}/files/{file}?code={code}"));
            return Ok(FileAddresses {
                addresses: files.into_iter().map(address).collect(),
                valid_ms: VALID_MS,
            });
        }
        let readers = self.readers();
        let session = readers.of_user(&caller.user).await?.session(&caller.user, &caller.session).await?;
        let key = self.signing_key(&session.ok_or(ServiceError::Unauthenticated(WRONG_TOKEN))?.token_hash);
        let mut addresses = BTreeMap::new();
        // Rights are checked when a file is read. An outsider learns nothing about the room here.
        let is_joined =
            readers.member_row(&caller.user, &room).await.map(|me| me.state == MemberState::Joined);
        if !is_joined.unwrap_or(false) && self.check_staff(caller).await.is_err() {
            return Err(Refusal::NotMember.into());
        }
        for file in files {
            let who = (caller.user.clone(), caller.session);
            let FileAddress { user, session, until_h, signature } =
                FileAddress::sign(who, &key, (&room, &file), self.now_ms());
            let query = format!("as={user}&session={session}&until={until_h}&sign={signature}");
            addresses.insert(file, format!("/v1/rooms/{room}/files/{file}?{query}"));
        }
        Ok(FileAddresses { addresses, valid_ms: VALID_MS })
    }

    /// The session that signed this address. Errors: it is wrong, expired, or the session has ended or may not
    /// read.
    pub async fn signer(
        &self,
        room: RoomId,
        file: FileId,
        address: FileAddress,
    ) -> Result<Caller, ServiceError> {
        const WRONG: ServiceError =
            ServiceError::Unauthenticated("this address of a file is not valid (any more): get a new one");
        let row = self.session_row_for_download(&address.user, &address.session).await?.ok_or(WRONG)?;
        let SessionRow { token_hash, scopes, .. } = row;
        self.key_that_signed(&token_hash, |key| address.is_valid(key, (&room, &file), self.now_ms()))
            .ok_or(WRONG)?;
        self.check_expiry(&address.user, address.session, &row).await?;
        let caller = self.caller(address.user, address.session, scopes).await?;
        // While older signatures count, whoever has a token can sign addresses with it.
        caller.check_scope(BotScope::Read).map(|()| caller)
    }

    /// Opens a range of a file that [`Self::file`] has answered.
    pub async fn open_file(
        &self,
        room: RoomId,
        stored: StoredFile,
        range: Range<u64>,
    ) -> Result<FileReader, ServiceError> {
        Ok(self.0.files.open(self.0.cluster.slots().of_room(&room), stored, range, self.part_cache()).await?)
    }
}

impl ShardReaders {
    /// Whether [`Self::joined`] succeeds, found with one round trip from a gateway.
    async fn is_member_now(&self, user: &UserId, room: &RoomId) -> bool {
        if user.is_server() {
            return self.joined(user, room).await.is_ok();
        }
        let Ok(reader) = self.of_room(room).await else { return false };
        let (Ok(Some(room)), Ok(Some(member))) = join(reader.room(room), reader.member(room, user)).await
        else {
            return false;
        };
        room.life != RoomLife::Deleted && member.state == MemberState::Joined
    }
}

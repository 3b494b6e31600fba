//! The list of all people, by display name. It has nobody whom a search for users would not find.

use futures_util::TryStreamExt;
use madang_cluster::Name;
use madang_model::id::UserId;
use madang_protocol::Operation;
use madang_protocol::people::{ListPeople, People, Person};
use madang_protocol::rows::picture_path;
use madang_rules::command::Refusal;

use super::contacts::blocks_any;
use super::search::NameIndex;
use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, page_cursor};

/// Names of the index that are looked at for each person of a page: a user has up to five.
const NAMES_PER_PERSON: usize = 6;

impl Service {
    /// The people who let themselves be found, without bots, suspended users, and those with a block between them and the
    /// caller. A page may have fewer than `limit` although more follow.
    pub async fn people(&self, caller: &Caller, request: ListPeople) -> Result<People, ServiceError> {
        let limit = Operation::People.page_items(request.limit);
        if !self.options().people_list {
            let why =
                "this server has no list of its people (safety.people_list): `find_users` finds them by name";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::FeatureOff, why });
        }
        let (after, readers) = (page_cursor::parse::<Name>(request.next.as_deref())?, self.readers());
        let names_max = limit * NAMES_PER_PERSON;
        let names = readers.names(NameIndex::Public, "", after.as_ref(), names_max).await?;
        let mut last = names.last().filter(|_| names.len() == names_max).cloned();
        let own = readers.of_user(&caller.user).await?;
        let mut found =
            readers.look_up(&LISTED_PEOPLE, &caller.user, names.into_iter().map(|(name, user)| (user, name)));
        let (mut items, mut last_listed) = (Vec::new(), None);
        while let Some(((user, name), shown)) = found.try_next().await? {
            let Some((display_name, picture)) = shown.flatten() else { continue };
            if blocks_any(own, &caller.user, std::slice::from_ref(&user)).await? {
                continue;
            }
            if items.len() == limit {
                last = last_listed;
                break;
            }
            items.push(Person { user: user.clone(), display_name, picture, bot: false });
            last_listed = Some((name, user));
        }
        let (stale, partial) = readers.stale_and_partial();
        Ok(People { users: items, next: last.as_ref().map(page_cursor::text), stale, partial })
    }
}

lookup! {
    /// The display name and the picture of the person who stands in the list at this entry of the index: each at the whole name.
    LISTED_PEOPLE version 1 (readers, viewer: UserId, (user, name): (UserId, String)) -> Option<(String, Option<String>)> {
        let reader = readers.of_user(user).await?;
        let names = reader.people(user).await?.unwrap_or_default().names;
        if names.iter().max_by_key(|name| name.len()).map_or(user.as_str(), String::as_str) != name {
            return Ok(None);
        }
        let row = reader.user(user).await?.filter(|row| !row.is_deleted() && row.bot_owner().is_none());
        let Some(row) = row else { return Ok(None) };
        let is_hidden = reader.bot_suspensions(user).await?.iter().any(|row| row.until.holds(readers.now_ms()))
            || blocks_any(reader, user, std::slice::from_ref(viewer)).await?;
        Ok((!is_hidden).then(|| (row.display_name, picture_path(user, row.picture))))
    }
}

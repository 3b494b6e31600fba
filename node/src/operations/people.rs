//! The handlers of contacts, blocks, the search for people, and privacy.

use madang_model::row::{Findable, ReadPrivacy, Relation};
use madang_protocol::accounts::Empty;
use madang_protocol::{Operation, people as json};
use madang_service::service::caller::Caller;
use madang_service::service::{ContactStep, ContactView, PeopleList, PersonView, PrivacyView, ServiceError};

use super::dispatch::Operations;
use super::page_items;
use super::responses::picture_path;

pub(super) async fn contacts(
    operations: &Operations,
    caller: &Caller,
    ask: json::PeoplePage,
) -> Result<json::Contacts, ServiceError> {
    let items = page_items(Operation::Contacts, ask.limit);
    let page = operations.service.contacts(caller, items, ask.next.as_deref()).await?;
    Ok(json::Contacts {
        contacts: page.items.into_iter().map(contact).collect(),
        next: page.next,
        stale: page.completeness.is_stale(),
        partial: page.completeness.is_partial(),
    })
}

pub(super) async fn request_contact(
    operations: &Operations,
    caller: &Caller,
    ask: json::OfUser,
) -> Result<json::Contact, ServiceError> {
    Ok(contact(operations.service.contact(caller, ask.user, ContactStep::Request).await?))
}

pub(super) async fn accept_contact(
    operations: &Operations,
    caller: &Caller,
    ask: json::OfUser,
) -> Result<json::Contact, ServiceError> {
    Ok(contact(operations.service.contact(caller, ask.user, ContactStep::Accept).await?))
}

pub(super) async fn decline_contact(
    operations: &Operations,
    caller: &Caller,
    ask: json::OfUser,
) -> Result<json::Contact, ServiceError> {
    Ok(contact(operations.service.contact(caller, ask.user, ContactStep::Decline).await?))
}

pub(super) async fn remove_contact(
    operations: &Operations,
    caller: &Caller,
    ask: json::OfUser,
) -> Result<json::Contact, ServiceError> {
    Ok(contact(operations.service.contact(caller, ask.user, ContactStep::Remove).await?))
}

pub(super) async fn blocks(
    operations: &Operations,
    caller: &Caller,
    ask: json::PeoplePage,
) -> Result<json::Blocks, ServiceError> {
    let items = page_items(Operation::Blocks, ask.limit);
    let PeopleList { items, next, .. } =
        operations.service.blocks(caller, items, ask.next.as_deref()).await?;
    let blocks = items.into_iter().map(|block| json::BlockInfo { user: block.user, at_ms: block.at_ms });
    Ok(json::Blocks { blocks: blocks.collect(), next })
}

pub(super) async fn block(
    operations: &Operations,
    caller: &Caller,
    ask: json::OfUser,
) -> Result<Empty, ServiceError> {
    operations.service.block(caller, ask.user).await?;
    Ok(Empty {})
}

pub(super) async fn unblock(
    operations: &Operations,
    caller: &Caller,
    ask: json::OfUser,
) -> Result<Empty, ServiceError> {
    operations.service.unblock(caller, ask.user).await?;
    Ok(Empty {})
}

pub(super) async fn find_users(
    operations: &Operations,
    _: &Caller,
    ask: json::FindUsers,
) -> Result<json::People, ServiceError> {
    let items = page_items(Operation::FindUsers, ask.limit);
    let found = operations.service.find_users(ask.prefix.as_str(), items, ask.next.as_deref()).await?;
    Ok(people_answer(found))
}

pub(super) async fn list(
    operations: &Operations,
    caller: &Caller,
    ask: json::ListPeople,
) -> Result<json::People, ServiceError> {
    let items = page_items(Operation::People, ask.limit);
    Ok(people_answer(operations.service.all_people(caller, items, ask.next.as_deref()).await?))
}

fn people_answer(found: PeopleList<PersonView>) -> json::People {
    let person = |PersonView { user, display_name, picture, is_bot }| {
        let picture = picture_path(&user, picture);
        json::Person { user, display_name, picture, bot: is_bot }
    };
    json::People {
        users: found.items.into_iter().map(person).collect(),
        next: found.next,
        stale: found.completeness.is_stale(),
        partial: found.completeness.is_partial(),
    }
}

pub(super) async fn privacy(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<json::Privacy, ServiceError> {
    Ok(privacy_answer(operations.service.privacy(caller).await?))
}

pub(super) async fn set_privacy(
    operations: &Operations,
    caller: &Caller,
    ask: json::SetPrivacy,
) -> Result<json::Privacy, ServiceError> {
    let reading = ask.private_reading.map(|yes| if yes { ReadPrivacy::Private } else { ReadPrivacy::Shown });
    let findable = ask.findable.map(|yes| if yes { Findable::Yes } else { Findable::No });
    Ok(privacy_answer(operations.service.set_privacy(caller, reading, findable).await?))
}

fn contact(view: ContactView) -> json::Contact {
    let ContactView { user, display_name, picture, relation, at_ms } = view;
    let picture = picture_path(&user, picture);
    json::Contact { user, display_name, picture, state: contact_state(relation), at_ms }
}

/// The relation between two users, as pushes and answers show it.
pub fn contact_state(relation: Relation) -> json::ContactState {
    match relation {
        Relation::None => json::ContactState::None,
        Relation::RequestSent => json::ContactState::Asked,
        Relation::RequestReceived => json::ContactState::Asking,
        Relation::Contact => json::ContactState::Contact,
    }
}

fn privacy_answer(privacy: PrivacyView) -> json::Privacy {
    json::Privacy {
        private_reading: privacy.reading == ReadPrivacy::Private,
        findable: privacy.findable == Findable::Yes,
    }
}

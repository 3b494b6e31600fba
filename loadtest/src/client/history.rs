//! Reads the whole log of a room, page by page, from wherever the caller gets pages.

use super::error::ClientError;
use super::model::{ClientEvent, ClientHistoryPage, ClientPage};

/// Most events on a page of history; the protocol's limit.
pub const PAGE_MAX: usize = 200;

/// The whole log, oldest event first, read from its beginning.
pub async fn read_log_forwards<F>(page_at: impl Fn(ClientPage) -> F) -> Result<Vec<ClientEvent>, ClientError>
where
    F: Future<Output = Result<ClientHistoryPage, ClientError>>,
{
    let (mut events, mut position) = (Vec::new(), ClientPage::After(0));
    loop {
        let mut page = page_at(position).await?;
        let last = page.events.last().map(|event| event.seq);
        events.append(&mut page.events);
        if !page.more {
            return Ok(events);
        }
        position = ClientPage::After(last.ok_or_else(empty_page)?);
    }
}

/// The whole log, oldest event first, read from its newest page.
pub async fn read_log_backwards<F>(page_at: impl Fn(ClientPage) -> F) -> Result<Vec<ClientEvent>, ClientError>
where
    F: Future<Output = Result<ClientHistoryPage, ClientError>>,
{
    let (mut pages, mut position) = (Vec::new(), ClientPage::Newest);
    loop {
        let page = page_at(position).await?;
        let first = page.events.first().map(|event| event.seq);
        pages.push(page.events);
        if !page.more {
            return Ok(pages.into_iter().rev().flatten().collect());
        }
        position = ClientPage::Before(first.ok_or_else(empty_page)?);
    }
}

fn empty_page() -> ClientError {
    ClientError::Protocol("an empty page of history that says there is more".to_owned())
}

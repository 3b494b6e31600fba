//! Previews of web pages that messages link to: title, description, and a small picture.
//!
//! The node fetches pages and pictures, so that clients need no other hosts and nobody learns who reads. The addresses
//! come from users, so they are called by [`PublicHttp`]. What is fetched stays in memory for a while, so many readers
//! cause one request. Who may ask for which page is decided before: by the message that has the link
//! (`crate::operations`), and by the signature of a picture's address.
//!
//! Reading order: `link` (which address is called), `request_limits`, `download`, `charset`, `html` (what a page says about
//! itself), `line`, then this file.

mod charset;
mod download;
#[doc(hidden)]
pub mod fuzz;
mod html;
mod line;
pub mod link;
mod request_limits;

use std::sync::Arc;
use std::time::{Duration, Instant};

use madang_media::{MediaLimits, Thumbnail, thumbnail};
use madang_model::id::UserId;
use madang_protocol::web_previews::LINK_BYTES_MAX;
use madang_text::unicode::is_visible;
use moka::Expiry;
use moka::future::Cache;
use reqwest::Url;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::config::Safety;
use crate::content_filter::ContentFilter;
use crate::content_filter::shown_text::ShownText;
use crate::public_http::PublicHttp;
use download::{Download, DownloadError, Wanted};
use html::PageTags;
use request_limits::RequestLimits;

/// How long a page or a picture may take, redirects included.
const FETCHED_WITHIN: Duration = Duration::from_secs(5);
const REDIRECTS_MAX: usize = 3;

/// The part of a page that is read. What a page says about itself comes early.
const PAGE: Wanted = Wanted { accept: "text/html", bytes_max: 1 << 20, in_part: true };
const PICTURE: Wanted = Wanted { accept: "image/", bytes_max: 5 << 20, in_part: false };
/// Sites make pictures for previews with one or two megapixels.
const PICTURE_LIMITS: MediaLimits = MediaLimits { pixels_max: 25_000_000, memory_bytes_max: 128 << 20 };

/// How long a preview or a picture is kept …
const KEPT: Duration = Duration::from_secs(3_600);
/// … and how long it is remembered that there is none.
const ABSENCE_KEPT: Duration = Duration::from_secs(300);
const PAGES_BYTES_MAX: u64 = 8 << 20;
const PICTURES_BYTES_MAX: u64 = 32 << 20;
/// What an entry takes besides its texts, roughly.
const ENTRY_BYTES: usize = 256;

const TITLE_BYTES_MAX: usize = 300;
const TEXT_BYTES_MAX: usize = 600;

/// What a card about a web page shows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WebPage {
    /// Its address, after redirects.
    pub url: String,
    /// Its host. A page can claim any name for its site, but no other host.
    pub site: String,
    /// Its title.
    pub title: String,
    /// What it says it is about; may be empty.
    pub text: String,
    /// The address of its picture.
    pub picture: Option<String>,
}

/// Too many other pages are being fetched.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("too many web pages are being fetched")]
pub struct TooManyRequests;

/// The previews of a node. Clones share them.
#[derive(Clone)]
pub struct WebPreviews(Arc<PreviewsShared>);

struct PreviewsShared {
    http: PublicHttp,
    filter: ContentFilter,
    pages: Cache<String, Option<Arc<WebPage>>>,
    pictures: Cache<String, Option<Arc<Thumbnail>>>,
    requests: RequestLimits,
    /// A decoded picture takes far more memory than its file, so there is one at a time.
    shrinking: Arc<Semaphore>,
}

impl WebPreviews {
    /// They fetch nothing by themselves, so they exist also while previews are off. Errors: TLS cannot be set up.
    pub fn new(settings: &Safety, filter: ContentFilter) -> Result<Self, reqwest::Error> {
        let private_hosts = if settings.private_previews { settings.private_hosts.as_slice() } else { &[] };
        let pages = Cache::builder()
            .max_capacity(PAGES_BYTES_MAX)
            .weigher(|url: &String, page: &Option<Arc<WebPage>>| {
                weight(url, page.as_ref().map(|page| page.bytes()))
            })
            .expire_after(Lifetime)
            .build();
        let pictures = Cache::builder()
            .max_capacity(PICTURES_BYTES_MAX)
            .weigher(|url: &String, picture: &Option<Arc<Thumbnail>>| {
                weight(url, picture.as_ref().map(|picture| picture.bytes.len()))
            })
            .expire_after(Lifetime)
            .build();
        Ok(Self(Arc::new(PreviewsShared {
            http: PublicHttp::new(private_hosts, FETCHED_WITHIN, REDIRECTS_MAX)?,
            filter,
            pages,
            pictures,
            requests: RequestLimits::new(),
            shrinking: Arc::new(Semaphore::new(1)),
        })))
    }

    /// The preview of the page to which a link in a message leads, if it has one. `reader`: who asks.
    pub async fn page(&self, reader: &UserId, link: &str) -> Result<Option<Arc<WebPage>>, TooManyRequests> {
        let Some(url) = link::address(&self.0.http, link) else { return Ok(None) };
        if let Some(known) = self.0.pages.get(url.as_str()).await {
            return Ok(known);
        }
        let until = RequestLimits::deadline();
        // Outside of the cache: others who ask for this page do not wait for this user's permit.
        let _permit = self.0.requests.user(reader, until).await?;
        let fetched = self.0.pages.try_get_with_by_ref(url.as_str(), async {
            let permit = self.0.requests.page(until).await?;
            let page = self.0.fetch_page(&url, permit).await;
            Ok(page.map_err(|error| absent("page", &error)).ok().flatten())
        });
        fetched.await.map_err(|error: Arc<TooManyRequests>| *error)
    }

    /// A small copy of the picture at this address, if it is one.
    pub async fn picture(&self, url: &str) -> Result<Option<Arc<Thumbnail>>, TooManyRequests> {
        let fetched = self.0.pictures.try_get_with_by_ref(url, async {
            let permit = self.0.requests.picture(RequestLimits::deadline()).await?;
            match download::download(&self.0.http, url, &PICTURE).await {
                Ok(picture) => Ok(self.0.shrink(picture, permit).await),
                Err(error) => {
                    absent("picture", &error);
                    Ok(None)
                }
            }
        });
        fetched.await.map_err(|error: Arc<TooManyRequests>| *error)
    }
}

impl PreviewsShared {
    async fn fetch_page(
        &self,
        url: &Url,
        permit: OwnedSemaphorePermit,
    ) -> Result<Option<Arc<WebPage>>, DownloadError> {
        let page = download::download(&self.http, url.as_str(), &PAGE).await?;
        let address = page.url.clone();
        // A megabyte of HTML takes some milliseconds, in which this thread has other people's messages.
        let read = madang_system::blocking(move || {
            let _held = permit;
            html::read(&charset::decode(&page.content_type, &page.bytes))
        });
        let Ok(tags) = read.await else { return Ok(None) };
        Ok(self.preview(&address, &tags).map(Arc::new))
    }

    fn preview(&self, url: &Url, tags: &PageTags) -> Option<WebPage> {
        let title = line::one_line(tags.title()?, TITLE_BYTES_MAX);
        let text = line::one_line(tags.text().unwrap_or_default(), TEXT_BYTES_MAX);
        let site = url.host_str()?.trim_start_matches("www.").to_owned();
        let is_allowed =
            |texts: &[&str]| self.filter.check_rules(&ShownText::web_page(texts.iter().copied())).is_ok();
        let is_short = url.as_str().len() <= LINK_BYTES_MAX;
        if !is_short || !is_visible(&title) || !is_allowed(&[url.as_str(), &title, &text]) {
            return None;
        }
        let picture = tags.picture().and_then(|at| url.join(at).ok());
        let picture = picture.and_then(|at| link::address(&self.http, at.as_str())).map(String::from);
        let picture = picture.filter(|at| is_allowed(&[at.as_str()]));
        Some(WebPage { url: url.to_string(), site, title, text, picture })
    }

    /// The permits are released when the work ends, not when the reader leaves, so that few large pictures are in memory.
    async fn shrink(&self, picture: Download, permit: OwnedSemaphorePermit) -> Option<Arc<Thumbnail>> {
        // Never closed.
        let turn = Arc::clone(&self.shrinking).acquire_owned().await.ok()?;
        let small = madang_system::blocking(move || {
            let _held = (permit, turn);
            thumbnail(&picture.bytes, &PICTURE_LIMITS)
        });
        small.await.ok().flatten().map(Arc::new)
    }
}

impl WebPage {
    fn bytes(&self) -> usize {
        let picture = self.picture.as_ref().map_or(0, String::len);
        self.url.len() + self.site.len() + self.title.len() + self.text.len() + picture
    }
}

/// Logs why there is no preview. The address is a part of what people write, so it is not logged.
fn absent(what: &'static str, error: &DownloadError) {
    tracing::debug!(what, %error, "there is no web preview");
}

fn weight(url: &str, bytes: Option<usize>) -> u32 {
    u32::try_from(ENTRY_BYTES + url.len() + bytes.unwrap_or_default()).unwrap_or(u32::MAX)
}

/// How long an entry is kept.
struct Lifetime;

impl<V> Expiry<String, Option<V>> for Lifetime {
    fn expire_after_create(&self, _: &String, found: &Option<V>, _: Instant) -> Option<Duration> {
        Some(if found.is_some() { KEPT } else { ABSENCE_KEPT })
    }
}

#[cfg(test)]
mod tests;

//! Request and response of the previews of web pages.

use madang_model::id::RoomId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::fields::Check;

/// The longest address that is fetched.
pub const LINK_BYTES_MAX: usize = 2_048;

/// Asks for the preview of a web page to which a message links.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct GetWebPreview {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The seq of the message.
    pub seq: u64,
    /// The link exactly as it appears in the message's text, which may be without `https://`; up to 2,048 bytes.
    #[schema(max_length = 2048)]
    pub link: String,
}

impl Check for GetWebPreview {
    fn check(&self) -> Result<(), String> {
        if self.link.len() > LINK_BYTES_MAX {
            return Err(format!("field `link`: up to {LINK_BYTES_MAX} bytes"));
        }
        Ok(())
    }
}

/// The preview, if there is one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct WebPreview {
    /// Absent if the page cannot be read or has no title, or if previews are turned off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preview: Option<WebPageCard>,
}

/// What a card about a web page shows. All texts are on one line.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct WebPageCard {
    /// The page's URL after redirects. The card should link to it, because a site can redirect the node to another page
    /// than its visitors.
    pub url: String,
    /// The page's host.
    pub site: String,
    /// The page's title.
    pub title: String,
    /// The page's description; may be empty.
    pub text: String,
    /// The path of a small copy of the page's picture. Every node serves it without a token, for one or two days.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
}

//! The handler of the previews of web pages. Their pictures come from `node/src/http/web_pictures.rs`.

use madang_protocol::messages::annotations::AtMessage;
use madang_protocol::web_previews::{GetWebPreview, WebPageCard, WebPreview};
use madang_service::auth::WebPictureAddress;
use madang_service::service::ServiceError;
use madang_service::service::caller::Caller;

use super::dispatch::Operations;
use crate::web_previews::WebPreviews;
use crate::web_previews::link::has_link;

/// The message must have the link, so that nobody lets the node call an address without leaving a trace.
pub(super) async fn preview(
    operations: &Operations,
    caller: &Caller,
    request: GetWebPreview,
) -> Result<WebPreview, ServiceError> {
    let GetWebPreview { room, seq, link } = request;
    let text = operations.service.message_text(caller, AtMessage { room, seq }).await?;
    if !has_link(&text, &link) {
        return Err(ServiceError::BadRequest {
            what: "field `link`: the message has no such link".to_owned(),
        });
    }
    let Some(previews) = operations.web_previews() else { return Ok(WebPreview { preview: None }) };
    let holder = operations.service.share_holder(caller).await;
    let page = previews.page(&holder, &link).await.map_err(|_| ServiceError::Overloaded)?;
    let card = page.map(|page| WebPageCard {
        url: page.url.clone(),
        site: page.site.clone(),
        title: page.title.clone(),
        text: page.text.clone(),
        picture: page
            .picture
            .clone()
            .and_then(|url| operations.service.sign_web_picture(url))
            .map(|address| path(&address)),
    });
    Ok(WebPreview { preview: card })
}

fn path(address: &WebPictureAddress) -> String {
    let query = form_urlencoded::Serializer::new(String::new())
        .append_pair("url", &address.url)
        .append_pair("until", &address.until_day.to_string())
        .append_pair("sign", &address.signature)
        .finish();
    format!("/v1/web-pictures?{query}")
}

impl Operations {
    /// The previews of web pages; `None`: they are off.
    pub fn web_previews(&self) -> Option<&WebPreviews> {
        self.service.has_web_previews().then_some(&self.web_previews)
    }
}

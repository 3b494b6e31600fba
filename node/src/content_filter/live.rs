//! The content filter as the service asks it about messages that are written live.

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_model::id::{RoomId, UserId};
use madang_protocol::ErrorKind;
use madang_service::live::{LiveChecks, LiveFilter};
use madang_service::service::ServiceError;

use super::ContentFilter;
use super::shown_text::ShownText;

impl LiveFilter for ContentFilter {
    fn checks(&self) -> LiveChecks {
        match &self.0.checks.rules {
            _ if self.0.checks.hook.is_some() => LiveChecks::AtEnd,
            rules if rules.allows_all() => LiveChecks::None,
            rules => LiveChecks::Rules { spaces: rules.spaces_max() },
        }
    }

    fn check(&self, text: &str) -> Result<(), &'static str> {
        self.0.checks.rules.check(text)
    }

    fn ask_hook(
        &self,
        user: UserId,
        room: RoomId,
        text: String,
    ) -> BoxFuture<'static, Result<(), ServiceError>> {
        let filter = self.clone();
        async move {
            let verdict = filter.ask_webhook(&user, &ShownText::written_live(room, &text)).await;
            verdict.map_err(|error| match error.kind {
                ErrorKind::ContentRefused => ServiceError::ContentRefused(error.message),
                _ => ServiceError::Unavailable(error.message),
            })
        }
        .boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{LinkRule, Safety};

    #[test]
    fn parts_are_checked_as_far_back_as_the_longest_phrase_goes() {
        let checks = |settings: Safety| ContentFilter::new(&settings).unwrap().checks();
        assert!(matches!(checks(Safety::default()), LiveChecks::None));
        let links = Safety { links: LinkRule::Refuse, ..Safety::default() };
        assert!(matches!(checks(links), LiveChecks::Rules { spaces: 0 }));
        let words = Safety { words: vec!["casino".into(), " get rich now ".into()], ..Safety::default() };
        assert!(matches!(checks(words), LiveChecks::Rules { spaces: 2 }));
    }
}

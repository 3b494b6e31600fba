//! Short stories of what a phone gets through the push webhook, and what `inbox` says. They need only the nodes' URLs, so
//! they run in the simulator and against processes of any release.
//!
//! The promises are those of `docs/api/notifications.md`, `docs/operating/notifications.md` and `docs/guides/inbox.md`.
//! Where the manual gives no wording, such as for titles, the released one is expected. Each story has people of its own,
//! and accounts for every post to their phones: one too many fails it, however late.

use futures_util::future::{LocalBoxFuture, join_all};
use tokio::time::sleep;

type Story = (&'static str, fn(Stage) -> LocalBoxFuture<'static, ()>);

/// Lists the stories of a file. One that is forgotten here is dead code, which the compiler reports.
macro_rules! stories {
    ($($name:ident),+ $(,)?) => {
        pub(super) const STORIES: &[super::Story] = &[$((stringify!($name), |stage| Box::pin($name(stage)))),+];
    };
}

mod stage;

mod reasons;

mod changes;

mod choices;

mod outages;

pub use outages::Outage;
pub use stage::{PhonePosts, SETTINGS, Stage};

/// Plays all stories at the same time.
pub async fn play_all(stage: &Stage) {
    let all = [reasons::STORIES, changes::STORIES, choices::STORIES, outages::STORIES].concat();
    join_all(all.into_iter().map(|(name, play)| play(stage.of_story(name)))).await;
    sleep(stage::LATER + stage::CALM).await;
    stage.assert_nothing_else_came();
}

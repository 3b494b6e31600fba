//! The section of admins, the content filter, and the addresses to which nodes may connect.

use crate::config::choice::{HookDown, LinkRule};
use crate::config::setting::{ValueShape, number, section};

section! {
    /// Safety: the first admins, the content filter, and the addresses to which nodes may connect.
    Safety = "safety" {
        /// User ids that are admins as long as they are listed here. They appoint the rest of the staff. Let them
        /// sign up before anybody else can take the names.
        admins: Vec<String> = Vec::new(), ValueShape::List("user ids"), Restart, Common;
        /// Whether users get a list of all people who let themselves be found. Without it they find them by name only. The
        /// same on all nodes.
        people_list: bool = true, ValueShape::Flag, Restart;
        /// Forbidden words in messages, names, titles, topics, statuses and reactions, in any case, width or Unicode
        /// composition. Words in Latin letters match whole words only, all others match anywhere.
        words: Vec<String> = Vec::new(), ValueShape::List("words"), Restart, Common;
        /// Which links are allowed in what others would see, media and pictures included: all, only those to
        /// `link_hosts`, or none.
        links: LinkRule = LinkRule::Allow, ValueShape::Word(&["allow", "listed", "refuse"]), Restart;
        /// Hosts to which links may lead, with their subdomains: `example.org`. `https://example.org` and
        /// `*.example.org` are the same.
        link_hosts: Vec<String> = Vec::new(), ValueShape::List("hosts"), Restart;
        /// The URL (http or https) of a moderation hook, which must allow each message, name, title, topic and status:
        /// see "Safety" in docs/operations.md. Empty: no hook.
        hook_url: String = String::new(), ValueShape::Text("address"), Restart;
        /// How long it may take to answer.
        hook_timeout_ms: u64 = 1_000, number("milliseconds", 10, 60_000), Restart;
        /// Concurrent requests to the hook. Further ones wait, for `hook_timeout_ms` at most.
        hook_concurrency_max: usize = 64, number("questions", 1, 10_000), Restart;
        /// What happens to a message when the hook does not answer: `open` accepts it, `closed` refuses it as
        /// unavailable.
        hook_down: HookDown = HookDown::Open, ValueShape::Word(&["open", "closed"]), Restart;
        /// Hosts in your own network (names or addresses) to which the node may connect when any user names them, such
        /// as the receiver of a webhook, also without TLS. `ci.internal:8080` opens one port, `ci.internal` all. All
        /// others must be on the public internet.
        private_hosts: Vec<String> = Vec::new(), ValueShape::List("hosts"), Restart, Common;
        /// Whether messages get link previews. The node then fetches addresses that users choose: see "Previews of
        /// links" in docs/operating/webhooks.md.
        web_previews: bool = false, ValueShape::Flag, Restart, Common;
        /// Whether pages of `private_hosts` get link previews too. Every user can then read their titles.
        private_previews: bool = true, ValueShape::Flag, Restart;
        /// How long the staff can still read a reported file after its last report was closed.
        reported_files_ms: u64 = 2_592_000_000, number("milliseconds", 0, 315_360_000_000), Restart;
    }
}

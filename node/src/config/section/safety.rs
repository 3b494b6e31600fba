//! The section of admins, the content filter, and the addresses to which nodes may connect.

use std::path::PathBuf;

use crate::config::choice::{HookDown, LinkRule};
use crate::config::setting::{ValueShape, number, section};
use crate::config::word_list::{self, WordListError};

section! {
    /// Safety: the first admins, the content filter, and the addresses to which nodes may connect.
    Safety = "safety" {
        /// The ids of users who are admins for as long as they are listed here. They can appoint the rest of the staff.
        /// Make sure that they sign up before anybody else can take these names.
        admins: Vec<String> = Vec::new(), ValueShape::List("user ids"), Restart, Rule(Intersection), Common;
        /// Whether users can list all people who allow themselves to be found. If not, they can only search for people
        /// by name.
        people_list: bool = true, ValueShape::Flag, Restart, Rule(Lowest);
        /// Whether users and `madang user delete` can delete an account with its messages. A server key always can.
        erase_messages: bool = true, ValueShape::Flag, Restart, Rule(Lowest);
        /// Whether people can use secret rooms, which are encrypted end to end, so that neither the content filter nor the
        /// staff can read them. If not, existing ones can still be read and deleted.
        secret_rooms: bool = true, ValueShape::Flag, Restart, Rule(Lowest);
        /// Words that are forbidden in messages, names, titles, topics, statuses and reactions. Matching ignores case,
        /// character width and Unicode composition. A word in Latin letters matches only as a whole word; other words
        /// also match inside longer ones.
        words: Vec<String> = Vec::new(), ValueShape::List("words"), Restart, Rule(Union), Common;
        /// A file of up to 256 KiB with more such words: one on each line, or a JSON list of strings. They count as this
        /// machine's `words`.
        words_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Machine, Common;
        /// Which links are allowed in content that other users can see, including links to media and pictures. `allow`:
        /// all links. `listed`: only links to `link_hosts`. `refuse`: none.
        links: LinkRule = LinkRule::Allow, ValueShape::Word(&["allow", "listed", "refuse"]), Restart, Rule(Highest);
        /// The hosts to which links may point if `links` is `listed`, such as `example.org`. Subdomains are included.
        /// `https://example.org` and `*.example.org` mean the same.
        link_hosts: Vec<String> = Vec::new(), ValueShape::List("hosts"), Restart, Rule(Intersection);
        /// The URL (http or https) of a moderation hook, which must approve each message, name, title, topic and
        /// status. See docs/api/staff.md#content-filter. Empty: no hook.
        hook_url: String = String::new(), ValueShape::Url, Restart, Rule(Given);
        /// How long the moderation hook may take to respond, from the moment at which the request is sent.
        hook_timeout_ms: u64 = 1_000, number("milliseconds", 10, 60_000), Restart, Cluster;
        /// The maximum number of concurrent requests to the moderation hook. Further ones wait for up to
        /// `hook_timeout_ms`. One user may have half of them.
        hook_concurrency_max: usize = 64, number("requests", 1, 10_000), Restart, Machine;
        /// What happens to a message if the moderation hook does not respond. `closed` refuses it as unavailable, and
        /// `open` publishes it unchecked.
        hook_down: HookDown = HookDown::Closed, ValueShape::Word(&["open", "closed"]), Restart, Rule(Highest);
        /// Hosts in your own network (names or IP addresses) to which any user can make the node connect, for example
        /// by giving one as the URL of a webhook. These connections do not need TLS. `ci.internal:8080` allows one
        /// port, and `ci.internal` allows all ports. All other hosts that users give must be on the public internet.
        private_hosts: Vec<String> = Vec::new(), ValueShape::List("hosts"), Restart, Cluster, Common;
        /// Whether messages get link previews. The node then fetches URLs that users choose: see "Previews of links" in
        /// docs/operating/webhooks.md.
        web_previews: bool = false, ValueShape::Flag, Restart, Rule(Lowest), Common;
        /// Whether pages on `private_hosts` get link previews too. Every user can then read the titles of those pages.
        private_previews: bool = false, ValueShape::Flag, Restart, Cluster;
        /// How long the staff can still read the messages that a report quotes, and open its file, after it was closed.
        reported_files_ms: u64 = 2_592_000_000, number("milliseconds", 0, 315_360_000_000), Restart, Cluster;
    }
}

/// Machines send each other all words in one message.
const WORDS_BYTES_MAX: u64 = 256 << 10;

impl Safety {
    /// Reads `words_file`, without its comments.
    pub(crate) fn words_of_file(&self) -> Result<Vec<String>, WordListError> {
        if self.words_file.as_os_str().is_empty() {
            return Ok(Vec::new());
        }
        let text = madang_text::read(&self.words_file, WORDS_BYTES_MAX)
            .map_err(|error| WordListError::Unreadable(error.to_string()))?;
        word_list::parse(&text)
    }
}

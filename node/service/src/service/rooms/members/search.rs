//! Searches a large room's members: first those whose id begins with the search text, by id, then those of
//! whom only a name does, by name.
//!
//! Ids come from the room's own rows. Names are stored in their users' shards, so they come from the name
//! indexes of all shards, a portion at a time and for all users; then the room's rows show who of them is a
//! member. So a page costs a bounded number of rows however large the room is, and it may be short or empty
//! if few users with such names are members. Pure: `members.rs` reads what [`Walk::next_request`] requests.

use madang_cluster::Name;
use madang_model::id::UserId;
use madang_model::row::MemberRow;

/// The members found, and the position of the last one if there is a next page.
pub(super) type MatchPage = (Vec<(UserId, MemberRow)>, Option<FoundBy>);

/// What matched a member, in the order of the pages.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::service) enum FoundBy {
    /// The user's id.
    Id(UserId),
    /// The first of the user's names that matches; the id does not match.
    Name(Name),
}

impl FoundBy {
    /// How `prefix` matches a user with these names; `None`: not at all. There is only one result, so that no
    /// user appears twice.
    pub(super) fn of(prefix: &str, user: &UserId, names: &[String]) -> Option<Self> {
        if user.as_str().starts_with(prefix) {
            return Some(Self::Id(user.clone()));
        }
        let name = names.iter().filter(|name| name.starts_with(prefix)).min()?;
        Some(Self::Name((name.clone(), user.clone())))
    }

    /// Whether a search for `prefix` can return this position.
    pub(in crate::service) fn is_of(&self, prefix: &str) -> bool {
        match self {
            Self::Id(user) => user.as_str().starts_with(prefix),
            Self::Name((name, _)) => name.starts_with(prefix),
        }
    }
}

/// The page behind `after` of a search that read all members, and the position of the last one if there is a
/// next page. The order is the same as that of a walk.
pub(super) fn page_of(
    mut all: Vec<(FoundBy, MemberRow)>,
    after: Option<&FoundBy>,
    limit: usize,
) -> MatchPage {
    all.retain(|(by, _)| after.is_none_or(|after| by > after));
    all.sort_unstable_by(|(a, _), (b, _)| a.cmp(b));
    let more = all.len() > limit;
    all.truncate(limit);
    let next = all.last().filter(|_| more).map(|(by, _)| by.clone());
    let rows = all.into_iter().map(|(by, row)| match by {
        FoundBy::Id(user) | FoundBy::Name((_, user)) => (user, row),
    });
    (rows.collect(), next)
}

/// How many names a page reads.
#[derive(Debug, Clone, Copy)]
pub(super) struct WalkBounds {
    /// Names in one round, over all shards together.
    pub(super) at_once: usize,
    /// Names from each shard in one round at least. Names of one shard that are far ahead of the others are
    /// read again later.
    pub(super) of_each_min: usize,
    /// After this many names the page ends.
    pub(super) enough: usize,
}

/// What a walk needs next.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum WalkRequest {
    /// Members whose id matches, starting behind `after`.
    Ids { after: Option<UserId>, limit: usize },
    /// This many matching names from each shard, starting behind `after`.
    Names { after: Option<Name>, of_each: usize },
}

/// Names of all shards in one order, without a gap.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Portion {
    pub(super) names: Vec<Name>,
    /// The position up to which they are complete; `None`: there are no more.
    pub(super) end: Option<Name>,
}

impl Portion {
    /// Merges the shards' answers. Each is sorted and has up to `of_each` names.
    pub(super) fn of(answers: Vec<Vec<Name>>, of_each: usize) -> Self {
        // A shard that returned as many names as it was asked for may have more behind the last one.
        let cut = answers.iter().filter(|names| names.len() >= of_each);
        let end = cut.filter_map(|names| names.last()).min().cloned();
        let known = |name: &Name| end.as_ref().is_none_or(|end| name <= end);
        let mut names: Vec<Name> = answers.into_iter().flatten().filter(known).collect();
        names.sort_unstable();
        Self { names, end }
    }
}

/// The position of a walk.
#[derive(Debug, Clone, PartialEq, Eq)]
enum WalkStage {
    Ids(Option<UserId>),
    Names(Option<Name>),
    Over,
}

/// One page of a search.
#[derive(Debug)]
pub(super) struct Walk {
    prefix: String,
    limit: usize,
    bounds: WalkBounds,
    shards: usize,
    stage: WalkStage,
    names_asked: usize,
    found: Vec<(UserId, MemberRow)>,
}

impl Walk {
    /// The page of `limit` members behind `after`. `prefix` must be normalized as names are.
    pub(super) fn new(
        prefix: String,
        after: Option<FoundBy>,
        limit: usize,
        shards: usize,
        bounds: WalkBounds,
    ) -> Self {
        let stage = match after {
            None => WalkStage::Ids(None),
            Some(FoundBy::Id(user)) => WalkStage::Ids(Some(user)),
            Some(FoundBy::Name(name)) => WalkStage::Names(Some(name)),
        };
        let shards = shards.max(1);
        Self { prefix, limit, bounds, shards, stage, names_asked: 0, found: Vec::new() }
    }

    /// The normalized search text.
    pub(super) fn prefix(&self) -> &str {
        &self.prefix
    }

    /// What the page needs next; `None`: it is complete.
    pub(super) fn next_request(&self) -> Option<WalkRequest> {
        if self.is_full() {
            return None;
        }
        match &self.stage {
            WalkStage::Ids(after) => Some(WalkRequest::Ids { after: after.clone(), limit: self.limit }),
            WalkStage::Names(after) if self.names_asked < self.bounds.enough => {
                Some(WalkRequest::Names { after: after.clone(), of_each: self.of_each() })
            }
            WalkStage::Names(_) | WalkStage::Over => None,
        }
    }

    /// Takes the members that were asked for.
    pub(super) fn take_ids(&mut self, rows: Vec<(UserId, MemberRow)>) {
        self.found.extend(rows);
        self.stage = match self.found.last() {
            Some((last, _)) if self.is_full() => WalkStage::Ids(Some(last.clone())),
            _ => WalkStage::Names(None),
        };
    }

    /// Takes the names that were asked for. The caller looks up which of the returned users are members and
    /// all their names, passes each to [`meet`](Self::meet), and then the end to [`pass`](Self::pass).
    pub(super) fn take_names(&mut self, answers: Vec<Vec<Name>>) -> Portion {
        let of_each = self.of_each();
        self.names_asked += of_each * self.shards;
        let mut portion = Portion::of(answers, of_each);
        // These users were already found by id.
        portion.names.retain(|(_, user)| !user.as_str().starts_with(&self.prefix));
        portion
    }

    /// Whether the page is full.
    pub(super) fn is_full(&self) -> bool {
        self.found.len() >= self.limit
    }

    /// Takes a member with a matching name, in the order of the portion. A member with several matching names
    /// counts at the first one.
    pub(super) fn meet(&mut self, name: Name, row: MemberRow, names: &[String]) {
        let by = FoundBy::of(&self.prefix, &name.1, names);
        if by.is_some_and(|by| by == FoundBy::Name(name.clone())) {
            self.found.push((name.1.clone(), row));
        }
        self.stage = WalkStage::Names(Some(name));
    }

    /// All members of the portion were taken.
    pub(super) fn pass(&mut self, end: Option<Name>) {
        self.stage = end.map_or(WalkStage::Over, |end| WalkStage::Names(Some(end)));
    }

    /// The finished page.
    pub(super) fn page(self) -> MatchPage {
        let next = match self.stage {
            WalkStage::Ids(last) => last.map(FoundBy::Id),
            WalkStage::Names(last) => last.map(FoundBy::Name),
            WalkStage::Over => None,
        };
        (self.found, next)
    }

    fn of_each(&self) -> usize {
        self.bounds.at_once.div_ceil(self.shards).max(self.bounds.of_each_min)
    }
}

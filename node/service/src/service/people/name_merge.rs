//! Finds the first names of several sorted sources. Each is read for a little more than its share of the page, and again
//! only if more of its names may belong to the page. So a page costs about the same with any number of sources. Pure.

use madang_cluster::Name;

/// Each further read of a source takes so many times the names of the one before.
const GROWTH: usize = 4;

/// A read of the next `count` names of a source.
pub(super) struct NameRead {
    pub(super) source: usize,
    pub(super) after: Option<Name>,
    pub(super) count: usize,
}

/// A page that is being collected.
pub(super) struct NameMerge {
    /// The first names so far, in order.
    pub(super) names: Vec<Name>,
    /// What to read next. The page is complete when there is nothing.
    pub(super) reads: Vec<NameRead>,
    limit: usize,
}

impl NameMerge {
    /// Begins a page of `limit` names after `after`. `sizes`: how large the sources are, relative to each other.
    pub(super) fn new(sizes: &[usize], after: Option<&Name>, limit: usize) -> Self {
        let total = sizes.iter().sum::<usize>().max(1);
        let reads = sizes.iter().enumerate().map(|(source, size)| {
            let count = ((3 * limit * size).div_ceil(2 * total) + 1).min(limit);
            NameRead { source, after: after.cloned(), count }
        });
        Self { names: Vec::new(), reads: reads.collect(), limit }
    }

    /// Takes what the reads have found, in their order.
    pub(super) fn take(&mut self, pages: Vec<Vec<Name>>) {
        let mut unfinished = Vec::new();
        for (read, page) in std::mem::take(&mut self.reads).into_iter().zip(pages) {
            if let Some(last) = page.last().filter(|_| page.len() >= read.count) {
                unfinished.push((read, last.clone()));
            }
            self.names.extend(page);
        }
        self.names.sort_unstable();
        self.names.truncate(self.limit);
        for (read, last) in unfinished {
            let places_behind = self.limit - self.names.partition_point(|name| *name <= last);
            if places_behind > 0 {
                let count = places_behind.min(GROWTH * read.count);
                self.reads.push(NameRead { source: read.source, after: Some(last), count });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::UserId;

    use super::*;

    const PAGE: usize = 300;

    fn name(number: usize) -> Name {
        (format!("{number:05}"), UserId::parse("minji").unwrap())
    }

    /// Checks a page of the names after number 9, of `total` in all. Returns how many were read.
    fn check(sources: usize, total: usize, source_of: impl Fn(usize) -> usize) -> usize {
        let mut all = vec![Vec::new(); sources];
        for number in 0..total {
            all[source_of(number)].push(name(number));
        }
        let (mut merge, mut rows) = (NameMerge::new(&vec![1; sources], Some(&name(9)), PAGE), 0);
        while !merge.reads.is_empty() {
            let mut pages: Vec<Vec<Name>> = Vec::new();
            for read in &merge.reads {
                let rest = all[read.source].iter().filter(|name| Some(*name) > read.after.as_ref());
                pages.push(rest.take(read.count).cloned().collect());
            }
            rows += pages.iter().map(Vec::len).sum::<usize>();
            merge.take(pages);
        }
        assert_eq!(merge.names, (10..total).take(PAGE).map(name).collect::<Vec<_>>());
        rows
    }

    #[test]
    fn a_page_reads_about_as_many_names_from_many_sources_as_from_few() {
        assert_eq!(check(1, 10_000, |_| 0), PAGE);
        for sources in [8, 128] {
            let rows = check(sources, 10_000, |number| number % sources);
            assert!(rows <= 3 * PAGE, "{rows} of {sources} sources");
        }
    }

    #[test]
    fn a_page_has_the_first_names_however_unevenly_they_are_spread() {
        for total in [0, 50, 310, 10_000] {
            check(128, total, |number| number / 200);
            check(128, total, |number| if number < 1_000 { 7 } else { number % 128 });
            check(8, total, |number| number * number % 7);
        }
    }
}

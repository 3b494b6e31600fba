//! Which segments are merged. A merge costs about as much as writing its messages first did, so it takes many segments at
//! once: the commits of a busy node are merged a single time.

use tantivy::index::SegmentMeta;
use tantivy::indexer::{MergeCandidate, MergePolicy};

/// So many segments of a tier are merged.
const MERGED_AT_ONCE: usize = 16;
/// A segment is in the first tier whose number its messages do not reach. Beyond the last one it is merged no further.
const TIER_ENDS: [u32; 3] = [1_500, 24_000, 384_000];
/// Fewer segments are merged if they have so many messages. A merge takes about 20 bytes of memory for each.
const MERGED_MESSAGES: u32 = 1_000_000;
/// A segment is written anew early if one of so many of its messages is deleted …
const DELETED_SHARE: u32 = 5;
/// … and at most so many are left.
const REWRITTEN_MESSAGES_MAX: u32 = 500_000;

/// Merges segments of about the same size.
#[derive(Debug)]
pub(crate) struct TieredMerges;

impl MergePolicy for TieredMerges {
    fn compute_merge_candidates(&self, segments: &[SegmentMeta]) -> Vec<MergeCandidate> {
        let mut tiers = TIER_ENDS.map(|end| (end, Vec::new()));
        let (mut merges, mut left) = (Vec::new(), Vec::new());
        for segment in segments {
            let Some((_, tier)) = tiers.iter_mut().find(|(end, _)| segment.num_docs() < *end) else {
                left.push(segment);
                continue;
            };
            tier.push(segment);
            let messages: u32 = tier.iter().map(|segment| segment.num_docs()).sum();
            if tier.len() >= MERGED_AT_ONCE || messages >= MERGED_MESSAGES {
                merges.push(MergeCandidate(tier.drain(..).map(SegmentMeta::id).collect()));
            }
        }
        left.extend(tiers.into_iter().flat_map(|(_, tier)| tier));
        left.retain(|segment| {
            segment.num_deleted_docs() > segment.max_doc() / DELETED_SHARE
                && segment.num_docs() <= REWRITTEN_MESSAGES_MAX
        });
        merges.extend(left.into_iter().map(|segment| MergeCandidate(vec![segment.id()])));
        merges
    }
}

#[cfg(test)]
mod tests {
    use tantivy::index::SegmentId;

    use super::*;
    use crate::schema::IndexFields;

    /// Segments as their count, their messages and how many of those are deleted; merges as the messages that they write.
    #[track_caller]
    fn check(segments: &[(usize, u32, u32)], expected: &[u32]) {
        let index = IndexFields::new().1.create_in_ram().unwrap();
        let segment = |(_, all, deleted): &(usize, u32, u32)| {
            index.new_segment_meta(SegmentId::generate_random(), *all).with_delete_meta(*deleted, 0)
        };
        let segments: Vec<_> =
            segments.iter().flat_map(|kind| std::iter::repeat_n(kind, kind.0)).map(segment).collect();
        let written = |merge: &MergeCandidate| {
            segments.iter().filter(|segment| merge.0.contains(&segment.id())).map(SegmentMeta::num_docs).sum()
        };
        let merges: Vec<u32> = TieredMerges.compute_merge_candidates(&segments).iter().map(written).collect();
        assert_eq!(merges, expected);
    }

    #[test]
    fn a_full_tier_is_merged_and_large_segments_stay() {
        check(&[(15, 10, 0), (15, 2_000, 0), (15, 40_000, 0), (99, 384_000, 0)], &[]);
        check(&[(16, 10, 0), (15, 2_000, 0)], &[160]);
        check(&[(33, 40_000, 0)], &[640_000, 640_000]);
        check(&[(5, 300_000, 0)], &[1_200_000]);
    }

    #[test]
    fn a_segment_with_many_deletions_is_written_anew_once() {
        check(
            &[(1, 1_000, 200), (1, 1_000, 201), (1, 640_000, 200_000), (1, 900_000, 300_000)],
            &[440_000, 799],
        );
        check(&[(15, 10, 0), (1, 10, 9)], &[151]);
    }
}

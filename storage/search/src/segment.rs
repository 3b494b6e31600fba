//! One segment of the committed index: its files, its columns and its rooms.

use std::collections::HashMap;
use std::fs;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use tantivy::columnar::{BytesColumn, ColumnValues};
use tantivy::directory::META_LOCK;
use tantivy::index::{SegmentComponent, SegmentId, SegmentReader};
use tantivy::{Directory, DocId, Index, Segment};

use crate::damage::{check_file, damaged, guarded};
use crate::mentions::MentionedUsers;
use crate::query::{SearchHit, SearchRequest};
use crate::room_filter::{RoomFilter, RoomHash};
use crate::schema::{AT_MS, IndexFields, Label, MENTIONS_IN, ROOM, SEQ};

/// The newest segments have filters for so many rooms together, at six to eight bytes each.
const FILTERED_ROOMS_MAX: usize = 4_000_000;
/// Filters for about so many rooms are built at once.
const FILTERED_AT_ONCE: usize = 400_000;

/// A segment with what a search needs of its columns.
#[derive(Clone)]
pub(crate) struct SegmentView {
    pub(crate) reader: SegmentReader,
    pub(crate) fields: IndexFields,
    at_ms: Arc<dyn ColumnValues<u64>>,
    seqs: Arc<dyn ColumnValues<u64>>,
    rooms: BytesColumn,
    /// With their sizes.
    files: Arc<[(PathBuf, u64)]>,
    filters: Option<Arc<SegmentFilters>>,
    /// Whether a read has failed since its files were last checked.
    is_suspect: Arc<AtomicBool>,
}

struct SegmentFilters {
    rooms: RoomFilter,
    rooms_with_mentions: RoomFilter,
    /// By the number that a room has in the column.
    hashes: Vec<RoomHash>,
}

impl SegmentView {
    /// Opens all segments of the last commit, the newest first. What did not change is taken from `before`.
    pub(crate) fn open_all(
        index: &Index,
        folder: &Path,
        fields: IndexFields,
        before: &[Self],
    ) -> tantivy::Result<Vec<Self>> {
        let before: HashMap<_, _> = before.iter().map(|known| (known.id(), known)).collect();
        let mut segments = each_segment(index, |segment| match before.get(&segment.id()).copied() {
            Some(known) if known.reader.num_docs() == segment.meta().num_docs() => Ok(known.clone()),
            known => Self::open(segment, folder, fields, known),
        })?;
        segments.sort_by_key(|segment| std::cmp::Reverse(segment.at_ms.max_value()));
        Ok(segments)
    }

    /// Reads what a commit with deletions will read on a thread of the library, where a panic would end the process.
    pub(crate) fn check_deletions(index: &Index, folder: &Path) -> tantivy::Result<()> {
        each_segment(index, |segment| open_reader(segment, folder).map(drop)).map(drop)
    }

    /// `known` is the same segment with fewer deletions.
    fn open(
        segment: &Segment,
        folder: &Path,
        fields: IndexFields,
        known: Option<&Self>,
    ) -> tantivy::Result<Self> {
        use SegmentComponent::{Delete, FastFields, FieldNorms, Positions, Postings, Store, Terms};
        let (reader, meta) = (open_reader(segment, folder)?, segment.meta());
        let columns = reader.fast_fields();
        let rooms = columns.bytes(ROOM)?.ok_or_else(|| damaged("a segment without rooms"))?;
        // The list of segments has no checksum.
        if (rooms.num_rows(), reader.num_docs()) != (meta.max_doc(), meta.num_docs()) {
            return Err(damaged("a segment with another number of messages"));
        }
        let kinds = [Terms, Postings, Positions, FastFields, FieldNorms, Store]
            .into_iter()
            .chain(meta.has_deletes().then_some(Delete));
        let paths = kinds.map(|kind| folder.join(meta.relative_path(kind)));
        Ok(Self {
            fields,
            at_ms: columns.u64(AT_MS)?.first_or_default_col(0),
            seqs: columns.u64(SEQ)?.first_or_default_col(0),
            rooms,
            files: paths
                .map(|path| fs::metadata(&path).map(|file| (path, file.len())))
                .collect::<Result<_, _>>()?,
            filters: known.and_then(|known| known.filters.clone()),
            is_suspect: known.map(|known| Arc::clone(&known.is_suspect)).unwrap_or_default(),
            reader,
        })
    }

    /// Builds some of the filters that the newest segments lack, and drops those of the older ones.
    pub(crate) fn keep_filters(segments: &mut [Self]) -> tantivy::Result<()> {
        let (mut rooms, mut built) = (0_usize, 0);
        for segment in segments {
            rooms = rooms.saturating_add(segment.rooms.num_terms());
            if rooms > FILTERED_ROOMS_MAX {
                segment.filters = None;
            } else if segment.filters.is_none() && built < FILTERED_AT_ONCE {
                segment.filters = Some(Arc::new(guarded(|| segment.build_filters())?));
                built += segment.rooms.num_terms();
            }
        }
        Ok(())
    }

    fn build_filters(&self) -> tantivy::Result<SegmentFilters> {
        let (labels, mut with_mentions) = (self.reader.inverted_index(self.fields.labels)?, Vec::new());
        let mut terms = labels.terms().range().ge([MENTIONS_IN]).lt([MENTIONS_IN + 1]).into_stream()?;
        while let Some(room) = terms.next().and_then(|(label, _)| label.get(1..)?.first_chunk()) {
            if with_mentions.last() != Some(room) {
                with_mentions.push(*room);
            }
        }
        let hashes: Vec<_> = self.rooms()?.iter().copied().map(RoomHash::of).collect();
        Ok(SegmentFilters {
            rooms: RoomFilter::of(hashes.iter().map(|hash| hash.bits())),
            rooms_with_mentions: RoomFilter::of(with_mentions.iter().map(|room| RoomHash::of(*room).bits())),
            hashes,
        })
    }

    pub(crate) fn id(&self) -> SegmentId {
        self.reader.segment_id()
    }

    pub(crate) fn files(&self) -> &[(PathBuf, u64)] {
        &self.files
    }

    pub(crate) fn bytes(&self) -> u64 {
        self.files.iter().map(|(_, bytes)| bytes).sum()
    }

    /// Runs a part of a search. If that fails, the checksums decide whether the segment is damaged: no query may cost
    /// the node its index.
    pub(crate) fn read<T>(&self, read: impl FnOnce() -> tantivy::Result<T>) -> tantivy::Result<T> {
        guarded(read).inspect_err(|_| self.is_suspect.store(true, Ordering::Relaxed))
    }

    pub(crate) fn is_suspect(&self) -> bool {
        self.is_suspect.load(Ordering::Relaxed)
    }

    /// Compares all its files with their checksums.
    pub(crate) fn check(&self) -> tantivy::Result<()> {
        self.is_suspect.store(false, Ordering::Relaxed);
        self.files.iter().try_for_each(|(file, _)| check_file(file))
    }

    /// The rooms of which it has messages, or had.
    pub(crate) fn rooms(&self) -> tantivy::Result<Vec<[u8; 16]>> {
        let (mut rooms, mut stream) = (Vec::new(), self.rooms.dictionary().stream()?);
        while stream.advance() {
            rooms.push(stream.key().try_into().unwrap_or_default());
        }
        Ok(rooms)
    }

    /// The rooms of a search that it may have, in order.
    pub(crate) fn searched_rooms(&self, request: &SearchRequest<'_>) -> Vec<[u8; 16]> {
        let Some(filters) = &self.filters else {
            return request.room_bits.iter().map(|(room, _)| *room).collect();
        };
        let mut rooms = Vec::new();
        for (room, bits) in &request.room_bits {
            if filters.rooms.may_have(*bits) {
                rooms.push(*room);
            }
        }
        rooms
    }

    pub(crate) fn has_filters(&self) -> bool {
        self.filters.is_some()
    }

    /// Whether a document may be in a room of a search. Without filters, any may.
    pub(crate) fn may_be_searched(&self, doc: DocId, request: &SearchRequest<'_>) -> bool {
        let number = self.rooms.ords().first(doc).and_then(|number| usize::try_from(number).ok());
        let hash = self.filters.as_ref().and_then(|filters| filters.hashes.get(number?));
        hash.is_none_or(|hash| request.room_filter.may_have(hash.bits()))
    }

    /// Offers who is mentioned in some rooms, which are in order.
    pub(crate) fn mentioned(
        &self,
        request: &SearchRequest<'_>,
        rooms: &[[u8; 16]],
        mentioned: &mut MentionedUsers,
    ) -> tantivy::Result<()> {
        let labels = self.reader.inverted_index(self.fields.labels)?;
        // Nobody is mentioned in the rooms between the last one that was read and this one.
        let mut next = [0; 16];
        for room in rooms {
            let bits = RoomHash::of(*room).bits();
            if *room < next || self.filters.as_ref().is_some_and(|it| !it.rooms_with_mentions.may_have(bits))
            {
                continue;
            }
            let from = Label::MentionsIn(*room, "").bytes();
            let mut terms = labels.terms().range().ge(from).lt([MENTIONS_IN + 1]).into_stream()?;
            loop {
                request.count(1);
                let label = terms.next().and_then(|(label, _)| label.get(1..)?.split_first_chunk());
                let Some((of_room, user)) = label else { return Ok(()) };
                next = *of_room;
                if next != *room || !mentioned.offer(next, &String::from_utf8_lossy(user)) {
                    break;
                }
            }
        }
        Ok(())
    }

    /// From its oldest message to its newest.
    pub(crate) fn times(&self) -> RangeInclusive<u64> {
        self.at_ms.min_value()..=self.at_ms.max_value()
    }

    /// `None` behind the last document.
    pub(crate) fn time_of(&self, doc: DocId) -> Option<u64> {
        (doc < self.reader.max_doc()).then(|| self.at_ms.get_val(doc))
    }

    pub(crate) fn hit(&self, doc: DocId) -> tantivy::Result<SearchHit> {
        let mut room = Vec::new();
        self.rooms.ord_to_bytes(self.rooms.ords().first(doc).unwrap_or_default(), &mut room)?;
        let room = room.try_into().map_err(|_| damaged("a message without a room"))?;
        Ok(SearchHit { at_ms: self.at_ms.get_val(doc), room, seq: self.seqs.get_val(doc) })
    }

    /// The first document that is not newer than a time.
    pub(crate) fn first_until(&self, at_ms: u64) -> DocId {
        if at_ms >= self.at_ms.max_value() {
            return 0;
        }
        let (mut start, mut end) = (0, self.reader.max_doc());
        while start < end {
            let middle = start + (end - start) / 2;
            match self.at_ms.get_val(middle) > at_ms {
                true => start = middle + 1,
                false => end = middle,
            }
        }
        start
    }
}

fn each_segment<T>(index: &Index, read: impl Fn(&Segment) -> tantivy::Result<T>) -> tantivy::Result<Vec<T>> {
    // While it is held, merges delete no files.
    let _lock = index.directory().acquire_lock(&META_LOCK)?;
    guarded(|| index.searchable_segments()?.iter().map(read).collect())
}

fn open_reader(segment: &Segment, folder: &Path) -> tantivy::Result<SegmentReader> {
    if segment.meta().has_deletes() {
        check_file(&folder.join(segment.meta().relative_path(SegmentComponent::Delete)))?;
    }
    SegmentReader::open(segment)
}

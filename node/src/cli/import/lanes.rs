//! Sends the rooms of a spool. Each of a few lanes has one request under way, which it fills with many small rooms, or with the
//! next part of a large one. So the steps of a room keep their order, and what waits in the cluster is bounded.

use std::cell::RefCell;
use std::io::{self, Read, Seek};
use std::ops::Range;

use anyhow::Context;
use futures_util::future::try_join_all;
use madang_cluster::Operator;
use madang_model::id::{FileId, RoomId};
use madang_rules::command::{ImportItem, MergeCounts, MergedMessage};
use madang_service::service::import::{ImportRequest, RoomOutcome, RoomStep, StepBatch, client};

use super::spool::{RecordReader, RoomSpool, SpooledRoom, SpooledStep};
use crate::cli::operator::stopped;
use crate::cli::patience::patiently;
use crate::cli::progress::CommandProgress;
use crate::import::ExportedFile;

const LANES: usize = 4;
/// A request ends with the step that reaches one of these. More would be faster, and delay other people's commands.
const STEPS_AT_ONCE: usize = 100;
const BYTES_AT_ONCE: usize = 256 * 1024;
/// Bytes of a file in one request, which may have 1 MiB.
const FILE_BYTES_AT_ONCE: u64 = 768 * 1024;

/// Where the files of messages come from, and what learns of each room that is done.
pub(super) trait RoomSource {
    fn file(&mut self, file: &ExportedFile) -> io::Result<Box<dyn Read + '_>>;

    /// [`RoomOutcome::Merged`] has the counts of the whole room.
    fn done(&mut self, room: &SpooledRoom, outcome: RoomOutcome);
}

/// What the lanes share. None holds a borrow while it waits.
struct RoomLanes<'a> {
    node: &'a Operator,
    spool: &'a RoomSpool,
    rooms: RefCell<RecordReader<'a>>,
    source: RefCell<&'a mut dyn RoomSource>,
    progress: RefCell<CommandProgress>,
}

/// A room that a lane has begun.
struct RoomInLane<'a> {
    room: SpooledRoom,
    steps: RecordReader<'a>,
    counts: MergeCounts,
}

/// A request while it is filled.
#[derive(Default)]
struct LaneRequest<'a> {
    rooms: Vec<RoomInLane<'a>>,
    batches: Vec<StepBatch>,
    steps: usize,
    bytes: usize,
}

pub(super) async fn send(
    node: &Operator,
    mut spool: RoomSpool,
    source: &mut dyn RoomSource,
) -> anyhow::Result<()> {
    spool.finish()?;
    let progress = RefCell::new(CommandProgress::begin("rooms", spool.step_count));
    let lanes = RoomLanes {
        node,
        spool: &spool,
        rooms: RefCell::new(spool.rooms.all()),
        source: RefCell::new(source),
        progress,
    };
    try_join_all((0..LANES).map(|_| lanes.run())).await?;
    Ok(())
}

impl LaneRequest<'_> {
    fn is_full(&self) -> bool {
        self.steps >= STEPS_AT_ONCE || self.bytes >= BYTES_AT_ONCE
    }
}

impl<'a> RoomLanes<'a> {
    async fn run(&self) -> anyhow::Result<()> {
        let mut unfinished = None;
        loop {
            let LaneRequest { rooms, batches, steps, .. } = self.fill(unfinished.take()).await?;
            if rooms.is_empty() {
                return Ok(());
            }
            let outcomes =
                patiently(async || client::merge(self.node, batches.clone()).await).await.map_err(stopped)?;
            for (mut open, mut outcome) in rooms.into_iter().zip(outcomes) {
                if let RoomOutcome::Merged(counts) = &mut outcome {
                    open.counts += *counts;
                    *counts = open.counts;
                    if !open.steps.is_at_end()? {
                        unfinished = Some(open);
                        continue;
                    }
                }
                self.source.borrow_mut().done(&open.room, outcome);
            }
            self.progress.borrow_mut().advance(steps as u64, || "rooms and messages".to_owned());
        }
    }

    /// Only the last room of a request may have steps left.
    async fn fill(&self, mut next: Option<RoomInLane<'a>>) -> anyhow::Result<LaneRequest<'a>> {
        let mut request = LaneRequest::default();
        while !request.is_full() {
            let Some(mut open) = next.take().map_or_else(|| self.next_room(), |open| Ok(Some(open)))? else {
                break;
            };
            let mut batch = StepBatch { room: open.room.id, steps: Vec::new() };
            while !request.is_full()
                && let Some((step, bytes)) = open.steps.read()?
            {
                request.steps += 1;
                request.bytes += bytes;
                batch.steps.push(match step {
                    SpooledStep::Ready(step) => step,
                    SpooledStep::WithFile(file, message) => {
                        // The node looks at each file, and makes previews of a picture, before it responds.
                        request.bytes = BYTES_AT_ONCE;
                        self.with_file(batch.room, &file, message).await?
                    }
                });
            }
            request.rooms.push(open);
            request.batches.push(batch);
        }
        Ok(request)
    }

    fn next_room(&self) -> io::Result<Option<RoomInLane<'a>>> {
        let next = self.rooms.borrow_mut().read::<(SpooledRoom, Range<u64>)>()?;
        Ok(next.map(|((room, range), _)| RoomInLane {
            room,
            steps: self.spool.steps.part(range),
            counts: MergeCounts::default(),
        }))
    }

    /// Uploads the file, unless the room has its message.
    async fn with_file(
        &self,
        room: RoomId,
        file: &ExportedFile,
        message: Box<MergedMessage>,
    ) -> anyhow::Result<RoomStep> {
        let asked = Vec::from_iter(message.key.cid().map(|cid| (message.user.clone(), cid)));
        let known =
            patiently(async || client::known(self.node, room, asked.clone()).await).await.map_err(stopped)?;
        if known.contains(&true) {
            return Ok(RoomStep::Item(ImportItem::Message(message)));
        }
        let id = self.upload(room, file, &message).await?;
        Ok(RoomStep::Uploaded(id, message))
    }

    async fn upload(
        &self,
        room: RoomId,
        file: &ExportedFile,
        message: &MergedMessage,
    ) -> anyhow::Result<FileId> {
        // A ZIP file is read in one place at a time, so the lane takes a copy.
        let mut copy = tempfile::tempfile()?;
        let changed =
            || format!("{} has changed during the import. Run the same command again to resume", file.path);
        let bytes = io::copy(&mut self.source.borrow_mut().file(file).with_context(changed)?, &mut copy)?;
        copy.rewind()?;

        let begin = async || {
            client::begin_file(self.node, room, message.user.clone(), file.name.clone(), bytes).await
        };
        let id = patiently(begin).await.map_err(stopped)?;
        let mut at = 0;
        while at < bytes {
            let mut part = Vec::new();
            let length = (&mut copy).take(FILE_BYTES_AT_ONCE).read_to_end(&mut part)?;
            let request = ImportRequest::WriteFile(room, id, at, part.into());
            patiently(async || client::carry_out(self.node, &request).await).await.map_err(stopped)?;
            at += length as u64;
        }
        Ok(id)
    }
}

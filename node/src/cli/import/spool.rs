//! The steps of all rooms in temporary files, so that many rooms can be sent at once and none is in memory.

use std::fs::File;
use std::io::{self, BufRead, BufWriter, Read, Write};
use std::ops::Range;

use madang_actors::runtime::wire;
use madang_model::id::RoomId;
use madang_rules::command::{ImportItem, MergedMessage};
use madang_service::service::import::RoomStep;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::import::{ExportedFile, read_range};

/// A step before its file is uploaded.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum SpooledStep {
    Ready(RoomStep),
    WithFile(ExportedFile, Box<MergedMessage>),
}

/// A room in the spool.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SpooledRoom {
    pub(super) id: RoomId,
    /// What the report calls it.
    pub(super) name: String,
    /// Its place in the export.
    pub(super) index: usize,
    /// Whether the export deletes it.
    pub(super) is_deleted: bool,
}

/// Records that are read in the order in which they were written.
pub(super) struct RecordFile {
    writer: BufWriter<File>,
    bytes: u64,
}

/// The rooms, and their steps.
pub(super) struct RoomSpool {
    /// Each with the range of its steps.
    pub(super) rooms: RecordFile,
    pub(super) steps: RecordFile,
    pub(super) step_count: u64,
    /// Where the steps of the next room begin.
    room_start: u64,
}

impl RecordFile {
    pub(super) fn new() -> io::Result<Self> {
        Ok(Self { writer: BufWriter::new(tempfile::tempfile()?), bytes: 0 })
    }

    pub(super) fn write(&mut self, record: &impl Serialize) -> io::Result<()> {
        let bytes = wire::write(record).map_err(io::Error::other)?;
        let length = (bytes.len() as u64).to_be_bytes();
        self.writer.write_all(&length)?;
        self.writer.write_all(&bytes)?;
        self.bytes += (length.len() + bytes.len()) as u64;
        Ok(())
    }

    /// Call it after the last write.
    pub(super) fn finish(&mut self) -> io::Result<()> {
        self.writer.flush()
    }

    pub(super) fn all(&self) -> RecordReader<'_> {
        self.part(0..self.bytes)
    }

    pub(super) fn part(&self, range: Range<u64>) -> RecordReader<'_> {
        RecordReader(Box::new(read_range(self.writer.get_ref(), range)))
    }
}

pub(super) struct RecordReader<'a>(Box<dyn BufRead + 'a>);

impl RecordReader<'_> {
    pub(super) fn is_at_end(&mut self) -> io::Result<bool> {
        Ok(self.0.fill_buf()?.is_empty())
    }

    /// The next record, and its size.
    pub(super) fn read<T: DeserializeOwned>(&mut self) -> io::Result<Option<(T, usize)>> {
        if self.is_at_end()? {
            return Ok(None);
        }
        let mut length = [0; 8];
        self.0.read_exact(&mut length)?;
        let mut bytes = vec![0; usize::try_from(u64::from_be_bytes(length)).map_err(io::Error::other)?];
        self.0.read_exact(&mut bytes)?;
        let size = bytes.len();
        Ok(Some((wire::read(&bytes::Bytes::from(bytes)).map_err(io::Error::other)?, size)))
    }
}

impl RoomSpool {
    pub(super) fn new() -> io::Result<Self> {
        Ok(Self { rooms: RecordFile::new()?, steps: RecordFile::new()?, step_count: 0, room_start: 0 })
    }

    pub(super) fn step(&mut self, step: RoomStep) -> io::Result<()> {
        self.write(&SpooledStep::Ready(step))
    }

    pub(super) fn item(&mut self, item: ImportItem) -> io::Result<()> {
        self.step(RoomStep::Item(item))
    }

    pub(super) fn message(&mut self, message: MergedMessage, file: Option<ExportedFile>) -> io::Result<()> {
        match file {
            Some(file) => self.write(&SpooledStep::WithFile(file, Box::new(message))),
            None => self.item(ImportItem::Message(Box::new(message))),
        }
    }

    /// Says whose the steps since the last room are.
    pub(super) fn end_room(&mut self, room: &SpooledRoom) -> io::Result<()> {
        let range = self.room_start..self.steps.bytes;
        self.room_start = range.end;
        self.rooms.write(&(room, range))
    }

    pub(super) fn finish(&mut self) -> io::Result<()> {
        self.rooms.finish()?;
        self.steps.finish()
    }

    fn write(&mut self, step: &SpooledStep) -> io::Result<()> {
        self.step_count += 1;
        self.steps.write(step)
    }
}

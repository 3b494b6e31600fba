//! Sorts more lines than fit into memory: sorted runs go to a temporary file, and are merged from there.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Read, Write};
use std::ops::Range;
use std::os::unix::fs::FileExt;

pub(super) struct LineSorter {
    file: File,
    runs: Vec<Range<u64>>,
    /// The run that is not written yet, and its size.
    lines: Vec<String>,
    bytes: usize,
    run_bytes_max: usize,
}

/// A part of a file with a position of its own.
struct FileRangeReader<'a>(&'a File, Range<u64>);

impl LineSorter {
    pub(super) fn new(run_bytes_max: usize) -> io::Result<Self> {
        Ok(Self { file: tempfile::tempfile()?, runs: Vec::new(), lines: Vec::new(), bytes: 0, run_bytes_max })
    }

    pub(super) fn add(&mut self, line: String) -> io::Result<()> {
        self.bytes += line.len() + 1;
        self.lines.push(line);
        if self.bytes < self.run_bytes_max { Ok(()) } else { self.write_run() }
    }

    /// Hands all lines out, in order.
    pub(super) fn for_each<E: From<io::Error>>(
        &mut self,
        mut each: impl FnMut(&str) -> Result<(), E>,
    ) -> Result<(), E> {
        self.write_run()?;
        let mut runs: Vec<_> =
            self.runs.iter().map(|run| read_range(&self.file, run.clone()).lines()).collect();
        let mut next_of = |run: usize| -> io::Result<_> {
            Ok(runs.get_mut(run).and_then(Iterator::next).transpose()?.map(|line| Reverse((line, run))))
        };
        let mut heads = BinaryHeap::<Reverse<(String, usize)>>::new();
        for run in 0..self.runs.len() {
            heads.extend(next_of(run)?);
        }
        while let Some(Reverse((line, run))) = heads.pop() {
            each(&line)?;
            heads.extend(next_of(run)?);
        }
        Ok(())
    }

    fn write_run(&mut self) -> io::Result<()> {
        self.lines.sort_unstable();
        let (mut writer, start) = (BufWriter::new(&self.file), self.runs.last().map_or(0, |run| run.end));
        self.lines.drain(..).try_for_each(|line| writeln!(writer, "{line}"))?;
        self.runs.push(start..start + std::mem::take(&mut self.bytes) as u64);
        writer.flush()
    }
}

/// Reads a part of a file, whatever others read of it meanwhile.
pub fn read_range(file: &File, range: Range<u64>) -> impl BufRead {
    BufReader::with_capacity(4_096, FileRangeReader(file, range))
}

impl Read for FileRangeReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = usize::try_from(self.1.end - self.1.start).unwrap_or(usize::MAX).min(buffer.len());
        let read = self.0.read_at(buffer.split_at_mut(length).0, self.1.start)?;
        self.1.start += read as u64;
        Ok(read)
    }
}

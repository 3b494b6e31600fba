//! The files of a bulk export, which is JSON Lines: Mattermost's, or madang's own. An attachment is read only from the export's ZIP file or folder. A file of lines that is
//! named by itself may lie anywhere, so only the folder `data` beside it belongs to it.

use std::collections::HashMap;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read};
use std::path::{Path, PathBuf};

use encoding_rs_io::DecodeReaderBytesBuilder;

use crate::import::ImportError;
use crate::import::error::{head_of, refuse_other_program};
use crate::import::export::is_of_kakaotalk;
use crate::import::files::{ExportFiles, is_of_the_system, unreadable};
use crate::import::memory::{check_memory, memory_max, memory_of};
use crate::import::names::one_line;
use crate::import::slack::SlackExport;

/// The first two bytes of gzip, of which the second is no UTF-8.
const GZIP_AS_TEXT: &str = "\u{1f}\u{fffd}";

pub(super) struct BulkSource {
    files: ExportFiles,
    /// Which of them has the lines.
    number: usize,
    attachments: AttachmentPlace,
    /// The most bytes of a line or an attachment.
    bytes_max: u64,
}

enum AttachmentPlace {
    /// The real path of the folder with the lines, and the part of it that may be read.
    Folder(PathBuf, &'static str),
    /// The numbers of the files in the ZIP file, by their paths from the folder of the lines.
    Packed(HashMap<String, usize>),
}

pub(super) struct BulkLines<'a> {
    reader: BufReader<Box<dyn Read + 'a>>,
    file: String,
    bytes_max: u64,
    pub(super) memory_max: u64,
    /// Of the last line that was read, from 1.
    pub(super) number: u64,
}

impl BulkSource {
    /// None if this is no bulk export. The files of a folder are in the order of their names, the shorter first.
    pub(super) fn find(path: &Path, bytes_max: u64) -> Result<Vec<Self>, ImportError> {
        if path.is_dir() {
            // The attachments are not listed: there may be millions, each in a folder of its own.
            let within = |name: String| {
                let mut names: Vec<String> =
                    names_in(&path.join(&name)).iter().map(|inner| format!("{name}/{inner}")).collect();
                names.push(name);
                names
            };
            let mut names: Vec<String> = names_in(path).into_iter().flat_map(within).collect();
            names.sort_by_cached_key(|name| (name.len(), name.clone()));
            let found =
                files_of_lines(&names).into_iter().filter_map(|number| Some(path.join(names.get(number)?)));
            return found
                .filter(|path| path.is_file())
                .map(|path| Self::on_disk(&path, "", bytes_max))
                .collect();
        }
        let mut files = ExportFiles::new(bytes_max);
        if !files.add(path)? {
            return Self::in_zip(files, bytes_max).map(Vec::from_iter);
        }
        // A pipe is not looked into, since it can be read only once.
        let head = if path.is_file() { head_of(&mut files, 0) } else { String::new() };
        refuse_other_program(&files.shown(0), &head)?;
        if head.starts_with(GZIP_AS_TEXT) {
            let why = "it is packed with gzip, and must be unpacked first";
            return Err(ImportError::Unknown { file: path.to_owned(), why });
        }
        if is_other_json(&head) || begins_with(&head, r#"[{"type":"madang""#) {
            let why = "it is one JSON document, where JSON Lines has a whole object on each line";
            return Err(ImportError::Unknown { file: path.to_owned(), why });
        }
        if !is_named_so(&files.shown(0)) && !begins_with(&head, "{\"") {
            return Ok(Vec::new());
        }
        Ok(vec![Self::on_disk(path, "data", bytes_max)?])
    }

    fn on_disk(path: &Path, within: &'static str, bytes_max: u64) -> Result<Self, ImportError> {
        let mut files = ExportFiles::new(bytes_max);
        files.add(path)?;
        let folder = fs::canonicalize(path.with_file_name(".")).map_err(|error| unreadable(path, &error))?;
        Ok(Self { files, number: 0, attachments: AttachmentPlace::Folder(folder, within), bytes_max })
    }

    pub(super) fn in_zip(files: ExportFiles, bytes_max: u64) -> Result<Option<Self>, ImportError> {
        let number = match *files_of_lines(files.names()) {
            [] => return Ok(None),
            [number] => number,
            _ => return Err(ImportError::SeveralExports),
        };
        let folder = files.names().get(number).map_or("", |name| name.trim_end_matches(|c| c != '/'));
        let others = files.names().iter().enumerate().filter(|(other, _)| *other != number);
        let paths = others.filter_map(|(other, name)| Some((name.strip_prefix(folder)?.to_owned(), other)));
        let attachments = AttachmentPlace::Packed(paths.collect());
        Ok(Some(Self { files, number, attachments, bytes_max }))
    }

    /// The file of the lines, as messages call it.
    pub(super) fn name(&self) -> String {
        self.files.shown(self.number)
    }

    pub(super) fn lines(&mut self) -> Result<BulkLines<'_>, ImportError> {
        let file = self.files.shown(self.number);
        let failed = |error: io::Error| unreadable(Path::new(&file), &error);
        let saved = self.files.reader(self.number).map_err(failed)?;
        // Only UTF-16 is converted, so that a line in another encoding is refused and not read with replacements.
        let utf8: Box<dyn Read + '_> =
            Box::new(DecodeReaderBytesBuilder::new().utf8_passthru(true).build(saved));
        let memory_max = memory_max(self.bytes_max);
        // `memory_of` would refuse a longer line, so it is not read to its end.
        let bytes_max = self.bytes_max.min(memory_max / 6);
        Ok(BulkLines { reader: BufReader::new(utf8), file, bytes_max, memory_max, number: 0 })
    }

    /// Mattermost's paths begin below `data`. Other programs write that folder too.
    pub(super) fn attachment(&mut self, path: &str) -> io::Result<Box<dyn Read + '_>> {
        let path = path.trim_start_matches("./");
        let mut paths = [format!("data/{}", path.trim_start_matches('/')), path.to_owned()].into_iter();
        match &self.attachments {
            AttachmentPlace::Packed(numbers) => {
                self.files.reader(*paths.find_map(|path| numbers.get(&path)).ok_or(io::ErrorKind::NotFound)?)
            }
            AttachmentPlace::Folder(folder, within) => {
                let mut real = paths.filter_map(|path| folder.join(path).canonicalize().ok());
                let inside = real.find(|path| path.starts_with(folder.join(within)) && path.is_file());
                Ok(Box::new(File::open(inside.ok_or(io::ErrorKind::NotFound)?)?))
            }
        }
    }

    /// `None`: the export lacks this attachment. It is read to its end, so that damage is found before the import.
    pub(super) fn size_of(&mut self, path: &str) -> Result<Option<u64>, ImportError> {
        let (limit, file) = (self.bytes_max, one_line(path, 200));
        match self.attachment(path).and_then(|reader| io::copy(&mut reader.take(limit + 1), &mut io::sink()))
        {
            Ok(bytes) if bytes > limit => Err(ImportError::TooLarge { file, limit_mib: limit >> 20 }),
            Ok(bytes) => Ok(Some(bytes)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(unreadable(Path::new(&file), &error)),
        }
    }
}

impl BulkLines<'_> {
    /// The next line that is not blank.
    pub(super) fn read(&mut self) -> Result<Option<String>, ImportError> {
        loop {
            self.number += 1;
            let bytes =
                self.read_bytes().map_err(|error| self.refusal(format!("it cannot be read: {error}")))?;
            if bytes.is_empty() {
                return Ok(None);
            }
            if bytes.len() as u64 > self.bytes_max {
                return Err(ImportError::TooLarge { file: self.place(), limit_mib: self.bytes_max >> 20 });
            }
            let why = "it is cut off within a character, or the file is not saved as UTF-8";
            let text = madang_text::decode(&bytes).map_err(|_| self.refusal(why.to_owned()))?;
            check_memory(memory_of(&text), self.memory_max).map_err(|why| self.refusal(why))?;
            if !madang_text::trim(&text).is_empty() {
                return Ok(Some(text));
            }
        }
    }

    pub(super) fn refusal(&self, why: String) -> ImportError {
        ImportError::BadLine { place: self.place(), why }
    }

    pub(super) fn place(&self) -> String {
        format!("{}, line {}", self.file, self.number)
    }

    fn read_bytes(&mut self) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        (&mut self.reader).take(self.bytes_max + 1).read_until(b'\n', &mut bytes)?;
        Ok(bytes)
    }
}

/// Which files have the lines. In the exports of other programs such a file is one that somebody has sent.
fn files_of_lines(names: &[String]) -> Vec<usize> {
    let down_to =
        |depth: usize| names.iter().enumerate().filter(move |(_, name)| name.matches('/').count() <= depth);
    for depth in 0..2 {
        let near: Vec<String> = down_to(depth).map(|(_, name)| name.clone()).collect();
        if SlackExport::is_among(&near) || near.iter().any(|name| is_of_kakaotalk(name)) {
            break;
        }
        let found: Vec<_> =
            down_to(depth).filter(|(_, name)| is_named_so(name)).map(|(number, _)| number).collect();
        if !found.is_empty() {
            return found;
        }
    }
    Vec::new()
}

fn is_named_so(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or_default().to_ascii_lowercase();
    name.ends_with(".jsonl") || name == "export.json"
}

/// Whether a file is an indented object, and no bulk export that somebody has indented.
fn is_other_json(head: &str) -> bool {
    head.lines().next().is_some_and(|line| line.trim() == "{") && !begins_with(head, "{\"type\":")
}

/// Whether a file begins so, apart from white space.
fn begins_with(head: &str, beginning: &str) -> bool {
    head.split_whitespace().collect::<String>().starts_with(beginning)
}

fn names_in(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries
        .filter_map(|entry| entry.file_name().into_string().ok())
        .filter(|name| !is_of_the_system(name))
        .collect()
}

//! Finds files in the ZIP file and unpacks one at a time, up to a limit.

use std::collections::BTreeMap;
use std::io::{Read, Seek};
use std::path::Path;

use zip::ZipArchive;
use zip::result::ZipError;

use crate::import::ImportError;

/// By this file Slack's exports are known.
const USERS: &str = "users.json";

/// The ZIP file.
pub(super) struct SlackArchive<R> {
    zip: ZipArchive<R>,
    /// The lists, by name.
    lists: BTreeMap<String, usize>,
    /// The days of each folder with their numbers in the archive, oldest first.
    days: BTreeMap<String, Vec<(String, usize)>>,
    bytes_max: u64,
}

impl<R: Read + Seek> SlackArchive<R> {
    pub(super) fn open(file: R, path: &Path, bytes_max: u64) -> Result<Self, ImportError> {
        let damaged = |error: ZipError| ImportError::Damaged {
            file: path.display().to_string(),
            why: error.to_string(),
        };
        let zip = ZipArchive::new(file).map_err(damaged)?;
        // Slack does not say that the names are in UTF-8, which they are.
        let names: Vec<String> =
            zip.file_names_raw().map(|name| String::from_utf8_lossy(name).into_owned()).collect();
        // Who packs the folder again puts another one around all.
        let around = names.iter().filter_map(|name| name.strip_suffix(USERS));
        let around = around.filter(|around| around.is_empty() || around.ends_with('/'));
        let Some(around) = around.min_by_key(|around| around.len()).map(str::to_owned) else {
            let why = "the ZIP file has no users.json";
            return Err(ImportError::Unknown { file: path.to_owned(), why });
        };
        let (mut lists, mut days) = (BTreeMap::new(), BTreeMap::<String, Vec<(String, usize)>>::new());
        for (index, name) in names.iter().enumerate() {
            let Some(name) = name.strip_prefix(&around).filter(|name| name.ends_with(".json")) else {
                continue;
            };
            match name.split_once('/') {
                None => drop(lists.insert(name.to_owned(), index)),
                Some((folder, day)) if !day.contains('/') => {
                    days.entry(folder.to_owned()).or_default().push((day.to_owned(), index));
                }
                Some(_) => {}
            }
        }
        days.values_mut().for_each(|days| days.sort());
        Ok(Self { zip, lists, days, bytes_max })
    }

    /// The text of a list; `None`: the export has none.
    pub(super) fn read(&mut self, list: &str) -> Result<Option<String>, ImportError> {
        self.lists.get(list).copied().map(|index| self.unpack(list, index)).transpose()
    }

    /// How many days a folder has.
    pub(super) fn days(&self, folder: &str) -> usize {
        self.days.get(folder).map_or(0, Vec::len)
    }

    /// The name and text of a day's file. Without such a day it is an empty list.
    pub(super) fn day(&mut self, folder: &str, number: usize) -> Result<(String, String), ImportError> {
        match self.days.get(folder).and_then(|days| days.get(number)).cloned() {
            Some((day, index)) => {
                let name = format!("{folder}/{day}");
                let text = self.unpack(&name, index)?;
                Ok((name, text))
            }
            None => Ok((folder.to_owned(), "[]".to_owned())),
        }
    }

    /// What a header says of the size may be wrong, so what counts is what comes out.
    fn unpack(&mut self, name: &str, index: usize) -> Result<String, ImportError> {
        let damaged = |why: String| ImportError::Damaged { file: name.to_owned(), why };
        let file = self.zip.by_index(index).map_err(|error| damaged(error.to_string()))?;
        let mut bytes = Vec::new();
        file.take(self.bytes_max.saturating_add(1))
            .read_to_end(&mut bytes)
            .map_err(|error| damaged(error.to_string()))?;
        if bytes.len() as u64 > self.bytes_max {
            return Err(ImportError::TooLarge { file: name.to_owned(), limit_mib: self.bytes_max >> 20 });
        }
        madang_text::decode(&bytes).map_err(|error| damaged(error.to_string()))
    }
}

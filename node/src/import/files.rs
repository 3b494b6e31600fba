//! The files of an export, whether they come in a ZIP file, in a folder or one by one. A file is read only if its size
//! is within the limit.

use std::fs::{self, File};
use std::io::{self, Read, Seek};
use std::path::{Path, PathBuf};

use madang_text::{TextError, TextProblem};
use zip::ZipArchive;

use super::ImportError;
use super::names::one_line;

/// With what a ZIP file begins: its first entry, or its end if it has none.
const ZIP: [&[u8]; 2] = [b"PK\x03\x04", b"PK\x05\x06"];
/// Folders within folders that are looked into. Enterprise Grid has three.
const DEPTH_MAX: usize = 6;
/// Files of a folder. A workspace has one for each day of each channel.
const FILES_MAX: usize = 2_000_000;

/// What a ZIP file is read from.
pub(super) trait ZipSource: Read + Seek + Send {}
impl<T: Read + Seek + Send> ZipSource for T {}

/// The text of a file.
pub(super) struct NamedText {
    /// The file's name, without folders.
    pub(super) name: String,
    pub(super) text: String,
}

/// Where a file is.
enum FilePlace {
    Disk(PathBuf),
    /// The number of the ZIP file, and the number within it.
    Packed(usize, usize),
}

/// The files, by their number.
pub(super) struct ExportFiles {
    /// Their paths within the ZIP file or folder, with `/`.
    names: Vec<String>,
    places: Vec<FilePlace>,
    zips: Vec<ZipArchive<Box<dyn ZipSource>>>,
    pub(super) bytes_max: u64,
}

impl ExportFiles {
    pub(super) fn new(bytes_max: u64) -> Self {
        Self { names: Vec::new(), places: Vec::new(), zips: Vec::new(), bytes_max }
    }

    /// Adds a file, or what is in a ZIP file or a folder. Answers whether it is a file by itself.
    pub(super) fn add(&mut self, path: &Path) -> Result<bool, ImportError> {
        let about = fs::metadata(path).map_err(|error| unreadable(path, &error))?;
        if about.is_dir() {
            return self.add_folder(path, "", 0).map(|()| false);
        }
        // A pipe can be read only once.
        if about.is_file() {
            let (mut begins, file) =
                (Vec::new(), File::open(path).map_err(|error| unreadable(path, &error))?);
            (&file).take(4).read_to_end(&mut begins).map_err(|error| unreadable(path, &error))?;
            if ZIP.contains(&begins.as_slice()) {
                return self.add_zip(Box::new(file), path).map(|()| false);
            }
        }
        self.names.push(path.file_name().unwrap_or_default().to_string_lossy().into_owned());
        self.places.push(FilePlace::Disk(path.to_owned()));
        Ok(true)
    }

    /// Adds what is in a ZIP file. `path` is named in errors.
    pub(super) fn add_zip(&mut self, file: Box<dyn ZipSource>, path: &Path) -> Result<(), ImportError> {
        let zip = ZipArchive::new(file).map_err(|error| ImportError::Damaged {
            file: path.display().to_string(),
            why: error.to_string(),
        })?;
        for (index, name) in zip.file_names_raw().enumerate() {
            // Slack does not say that the names are in UTF-8, which they are. Windows may write `\`.
            let name = String::from_utf8_lossy(name).replace('\\', "/");
            if !name.ends_with('/') && !name.split('/').any(is_of_the_system) {
                self.names.push(name);
                self.places.push(FilePlace::Packed(self.zips.len(), index));
            }
        }
        self.zips.push(zip);
        Ok(())
    }

    fn add_folder(&mut self, folder: &Path, within: &str, depth: usize) -> Result<(), ImportError> {
        let entries = fs::read_dir(folder).and_then(Iterator::collect::<io::Result<Vec<_>>>);
        let mut entries = entries.map_err(|error| unreadable(folder, &error))?;
        if depth > DEPTH_MAX || self.names.len() + entries.len() > FILES_MAX {
            let why =
                "it has more files or folders within folders than an export; name the export's own folder";
            return Err(ImportError::Unknown { file: folder.to_owned(), why });
        }
        entries.sort_by_key(fs::DirEntry::file_name);
        for entry in entries.iter().filter(|entry| !is_of_the_system(&entry.file_name().to_string_lossy())) {
            let (path, name) = (entry.path(), format!("{within}{}", entry.file_name().to_string_lossy()));
            if path.is_dir() {
                self.add_folder(&path, &format!("{name}/"), depth + 1)?;
            } else {
                self.names.push(name);
                self.places.push(FilePlace::Disk(path));
            }
        }
        Ok(())
    }

    /// The paths of the files.
    pub(super) fn names(&self) -> &[String] {
        &self.names
    }

    /// The same from a number on, to be changed.
    pub(super) fn names_from(&mut self, first: usize) -> &mut [String] {
        self.names.get_mut(first..).unwrap_or_default()
    }

    /// The path of a file, fit to be shown.
    pub(super) fn shown(&self, number: usize) -> String {
        one_line(self.names.get(number).map_or("", String::as_str), 200)
    }

    /// The texts of files that are in memory together, so that the limit is for their sum.
    pub(super) fn texts(&mut self, numbers: &[usize]) -> Result<Vec<NamedText>, ImportError> {
        let mut bytes = 0_u64;
        for number in numbers {
            bytes = bytes.saturating_add(self.size(*number)?);
            if bytes > self.bytes_max {
                let file = self.shown(*number);
                let with_others = numbers.first() != Some(number);
                return Err(self.too_large(if with_others {
                    format!("{file} with the files before it")
                } else {
                    file
                }));
            }
        }
        let named = |number: &usize| {
            let name = self.names.get(*number).and_then(|name| name.rsplit('/').next()).unwrap_or_default();
            Ok(NamedText { name: name.to_owned(), text: self.text(*number)? })
        };
        numbers.iter().map(named).collect()
    }

    /// The text of a file.
    pub(super) fn text(&mut self, number: usize) -> Result<String, ImportError> {
        let (size, file) = (self.size(number)?, self.shown(number));
        if size > self.bytes_max {
            return Err(self.too_large(file));
        }
        let (zip, index) = match self.places.get(number) {
            Some(FilePlace::Disk(path)) => {
                return madang_text::read(path, self.bytes_max).map_err(|error| match error.why {
                    TextProblem::TooLarge { .. } => self.too_large(file),
                    _ => error.into(),
                });
            }
            Some(FilePlace::Packed(zip, index)) => (*zip, *index),
            None => return Ok(String::new()),
        };
        let Some(zip) = self.zips.get_mut(zip) else { return Ok(String::new()) };
        let damaged = |why: String| ImportError::Damaged { file: file.clone(), why };
        let packed = zip.by_index(index).map_err(|error| damaged(error.to_string()))?;
        let mut bytes = Vec::new();
        packed
            .take(size.saturating_add(1))
            .read_to_end(&mut bytes)
            .map_err(|error| damaged(error.to_string()))?;
        if bytes.len() as u64 > size {
            return Err(damaged(format!("it is longer than the {size} bytes that the ZIP file says")));
        }
        madang_text::decode(&bytes).map_err(|why| TextError { path: file.into(), why }.into())
    }

    /// Opens a file, whatever its size.
    pub(super) fn reader(&mut self, number: usize) -> io::Result<Box<dyn Read + '_>> {
        match self.places.get(number).ok_or(io::ErrorKind::NotFound)? {
            FilePlace::Disk(path) => Ok(Box::new(File::open(path)?)),
            FilePlace::Packed(zip, index) => {
                Ok(Box::new(self.zips.get_mut(*zip).ok_or(io::ErrorKind::NotFound)?.by_index(*index)?))
            }
        }
    }

    /// The bytes of a file when it is unpacked; 0 of a pipe.
    fn size(&mut self, number: usize) -> Result<u64, ImportError> {
        let file = self.shown(number);
        match self.places.get(number) {
            Some(FilePlace::Disk(path)) => {
                fs::metadata(path).map(|about| about.len()).map_err(|error| unreadable(path, &error))
            }
            Some(FilePlace::Packed(zip, index)) => {
                let Some(zip) = self.zips.get_mut(*zip) else { return Ok(0) };
                let size = zip.by_index_raw(*index).map(|packed| packed.size());
                size.map_err(|error| ImportError::Damaged { file, why: error.to_string() })
            }
            None => Ok(0),
        }
    }

    fn too_large(&self, file: String) -> ImportError {
        ImportError::TooLarge { file, limit_mib: self.bytes_max >> 20 }
    }
}

/// Whether macOS, Windows or a program keeps this file or folder for itself.
pub(super) fn is_of_the_system(name: &str) -> bool {
    name.starts_with("._") || ["__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini", ".git"].contains(&name)
}

pub(super) fn unreadable(path: &Path, error: &io::Error) -> ImportError {
    TextError { path: path.to_owned(), why: TextProblem::System(error.to_string()) }.into()
}

#[cfg(test)]
mod tests {
    use std::io::{Cursor, Write};

    use zip::ZipWriter;
    use zip::write::SimpleFileOptions;

    use super::*;

    const LIMIT: u64 = 1 << 20;

    #[test]
    fn a_file_over_the_limit_is_refused_by_its_size_unread() {
        // Sparse and made of zeros: whoever read it would fill memory, and find no text.
        let file = tempfile::NamedTempFile::new().unwrap();
        file.as_file().set_len(8 << 30).unwrap();
        let mut files = ExportFiles::new(4 << 30);
        files.add(file.path()).unwrap();
        let said = files.text(0).unwrap_err().to_string();
        assert!(said.contains("more than 4096 MiB") && said.contains("--unpacked-max"), "{said}");
    }

    #[test]
    fn the_size_in_a_zip_file_is_the_most_that_is_unpacked() {
        let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
        for name in ["a.txt", "__MACOSX/._a.txt", "b.txt"] {
            zip.start_file(name, SimpleFileOptions::default()).unwrap();
            zip.write_all(&vec![b'a'; 600_000]).unwrap();
        }
        let bytes = zip.finish().unwrap().into_inner();
        let saying = |size: u32| {
            let mut bytes = bytes.clone();
            let entry = bytes.windows(4).position(|mark| mark == b"PK\x01\x02").unwrap();
            bytes[entry + 24..entry + 28].copy_from_slice(&size.to_le_bytes());
            let mut files = ExportFiles::new(LIMIT);
            files.add_zip(Box::new(Cursor::new(bytes)), Path::new("a.zip")).unwrap();
            files
        };
        assert_eq!(saying(600_000).names(), ["a.txt", "b.txt"]);
        assert_eq!(saying(600_000).text(0).unwrap().len(), 600_000);
        assert!(matches!(saying(2_000_000).text(0), Err(ImportError::TooLarge { .. })));
        assert!(matches!(saying(10).text(0), Err(ImportError::Damaged { .. })));
        let together = saying(600_000).texts(&[0, 1]).err().unwrap().to_string();
        assert!(together.starts_with("b.txt with the files before it has more than 1 MiB"), "{together}");
    }
}

//! Measures the memory that files take, alone in its process.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

use std::alloc::System;
use std::fs::{self, File};
use std::io::{Cursor, Write};
use std::path::Path;

use cap::Cap;
use image::{ImageFormat, RgbaImage};
use madang_media::{MediaLimits, UploadedFile, prepare};

#[global_allocator]
static ALLOCATOR: Cap<System> = Cap::new(System, usize::MAX);

/// What the crate needs besides the picture: a small preview, tables and buffers.
const OTHER_BYTES: usize = 4 << 20;
const LIMITS: MediaLimits = MediaLimits { pixels_max: 10_000_000, memory_bytes_max: 13_000_000 };

/// Prepares a file with a ceiling above which an allocation ends the process. Returns how many previews there are.
fn previews(path: &Path) -> usize {
    let memory_bytes = usize::try_from(LIMITS.memory_bytes_max).unwrap();
    ALLOCATOR.set_limit(ALLOCATOR.allocated() + memory_bytes + OTHER_BYTES).unwrap();
    let upload = UploadedFile { path, name: "", declared_type: "" };
    let prepared = prepare(&upload, path.parent().unwrap(), &LIMITS).unwrap();
    ALLOCATOR.set_limit(usize::MAX).unwrap();
    prepared.previews.len()
}

#[test]
fn no_file_takes_more_memory_than_the_limit() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("upload");

    // Transparent pictures take four bytes a pixel, almost three times.
    for (height, expected) in [(1000, 1), (1100, 0)] {
        let image =
            RgbaImage::from_fn(1000, height, |x, y| image::Rgba([x as u8, y as u8, (x * y) as u8, 9]));
        let mut png = Cursor::new(Vec::new());
        image.write_to(&mut png, ImageFormat::Png).unwrap();
        drop(image);
        fs::write(&path, png.into_inner()).unwrap();
        assert_eq!(previews(&path), expected, "{height}");
    }

    // A frame that is larger than the picture it belongs to.
    let frame = b"\x2c\0\0\0\0\xff\xff\xff\xff\0\x08\x01\0\0\x3b";
    fs::write(&path, [b"GIF89a\x00\x03\x00\x03\0\0\0".as_slice(), frame].concat()).unwrap();
    assert_eq!(previews(&path), 0);

    // Large files, in which only the beginning is written. What follows looks like millions of empty parts.
    for beginning in [
        b"\0\0\0\x10ftypisom\0\0\0\0\0\0\0\0mdat".as_slice(),
        b"RIFF\xff\xff\xff\x7fWEBPVP8X\x0a\0\0\0\x20\0\0\0\xff\x0f\0\xff\0\0ICCP\0\0\0\x0a",
        b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR\0\0\x08\0\0\0\x08\0\x08\x02\0\0\0\x0c\x1b\x9c\x2a\x0a\0\0\0iCCP",
    ] {
        let mut file = File::create(&path).unwrap();
        file.write_all(beginning).unwrap();
        file.set_len(200 << 20).unwrap();
        assert_eq!(previews(&path), 0);
    }
}

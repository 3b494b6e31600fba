//! Measures the memory that files take, alone in its process.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

use std::alloc::System;
use std::fs::{self, File};
use std::io::{Cursor, Write};
use std::path::Path;

use cap::Cap;
use image::{ColorType, DynamicImage, ImageFormat, RgbaImage};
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

/// A grey JPEG in two scans, 1,200 pixels wide. `sampling`: for how many pixels across and down a colour is stored.
fn progressive(height: u16, sampling: u8) -> Vec<u8> {
    let segment = |marker: u8, body: &[u8]| [&[0xff, marker, 0, body.len() as u8 + 2], body].concat();
    let components = [3, 1, sampling << 4 | sampling, 0, 2, 0x11, 0, 3, 0x11, 0];
    let frame = [[8].as_slice(), &height.to_be_bytes(), &1_200_u16.to_be_bytes(), &components].concat();
    // One bit for each block. A preview is kept only if it is smaller than the file, so the last scan is longer.
    let blocks = 1_200 * usize::from(height) / 64;
    let bytes = (blocks + 2 * blocks / usize::from(sampling * sampling)).div_ceil(8);
    let scan = |bits: u8, bytes| [segment(0xda, &[3, 1, 0, 2, 0, 3, 0, 0, 0, bits]), vec![0; bytes]].concat();
    let one_code = [[0, 1].as_slice(), &[0; 16]].concat();
    let tables = [segment(0xdb, &[[0].as_slice(), &[1; 64]].concat()), segment(0xc4, &one_code)].concat();
    [vec![0xff, 0xd8], tables, segment(0xc2, &frame), scan(0x01, bytes), scan(0x10, 20_000), vec![0xff, 0xd9]]
        .concat()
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

    // Thin pictures, on both sides of the length that fits.
    for color in [ColorType::L8, ColorType::Rgb8, ColorType::Rgba16] {
        for length in [100_000, 150_000, 200_000, 250_000, 500_000, 1_000_000] {
            for (width, height) in [(length, 1), (1, length)] {
                DynamicImage::new(width, height, color).save_with_format(&path, ImageFormat::Png).unwrap();
                let made = previews(&path);
                assert!(length < 250_000 || made == 0, "{width} × {height} of {color:?}");
            }
        }
    }

    // A progressive JPEG takes less where its colours are stored for fewer pixels.
    for (height, sampling, expected) in [(880, 1, 1), (1_184, 1, 0), (1_184, 2, 1), (1_280, 2, 0)] {
        fs::write(&path, progressive(height, sampling)).unwrap();
        assert_eq!(previews(&path), expected, "{height}, {sampling}");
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

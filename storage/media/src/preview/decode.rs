//! Decodes the first frame of a picture, if there is memory for it.

use std::io::{BufRead, Seek};

use image::{DynamicImage, ImageDecoder, ImageFormat, ImageReader, Limits};

use super::{Picture, PreviewSize};

/// Shrinking weighs each row and each column four times, and keeps each weight as a float and as an integer.
const WEIGHT_BYTES_OF_LINE: u64 = 4 * (8 + 4);
/// The single rows or columns that decoding and shrinking hold at the same time.
const LINES_HELD: u64 = 4;

/// The picture as it is stored in `file_bytes`, and its colour profile. None if it is damaged or needs too much memory.
pub(super) fn decode(
    file: impl BufRead + Seek,
    file_bytes: u64,
    picture: &Picture,
    memory_bytes_max: u64,
) -> Option<(DynamicImage, Option<Vec<u8>>)> {
    // These decoders take the whole file, or a great part of it, into memory.
    let takes_file = matches!(picture.format, ImageFormat::Jpeg | ImageFormat::WebP);
    let file_bytes = if takes_file { file_bytes } else { 0 };
    // With several scans the decoder keeps two bytes for each sample until the last one.
    let samples = picture.pixels().saturating_mul(picture.samples_in_16_pixels) / 16;
    let scan_bytes = if picture.scans > 1 { 2 * samples } else { 0 };
    let memory_bytes = memory_bytes_max.checked_sub(file_bytes)?.checked_sub(scan_bytes)?;

    let mut reader = ImageReader::with_format(file, picture.format);
    let mut limits = Limits::no_limits();
    limits.max_alloc = Some(memory_bytes);
    reader.limits(limits);
    let mut decoder = reader.into_decoder().ok()?;
    // The decoder does not count the picture itself. Shrinking first makes it as narrow as the preview, in a copy,
    // and copies a transparent one before.
    let whole = decoder.total_bytes();
    let side = u64::from(PreviewSize::Large.pixels_max());
    let narrow = whole.saturating_mul(side) / side.max(picture.longer_side());
    let before = if decoder.color_type().has_alpha() { whole } else { 0 };
    // A thin picture takes far more for its length than for its pixels.
    let pixel_bytes = u64::from(decoder.color_type().bytes_per_pixel());
    let sides = u64::from(picture.width) + u64::from(picture.height);
    let lines = sides * (WEIGHT_BYTES_OF_LINE + LINES_HELD * pixel_bytes);
    if [whole, narrow, before, lines].into_iter().fold(0, u64::saturating_add) > memory_bytes {
        return None;
    }
    let profile = decoder.icc_profile().ok().flatten();
    Some((DynamicImage::from_decoder(decoder).ok()?, profile))
}

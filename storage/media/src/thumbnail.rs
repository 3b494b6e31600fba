//! A small copy of a picture that is not kept itself, such as one of another site, or that of a person.

use std::io::Cursor;

use crate::file_type::{HEAD_BYTES, identify};
use crate::preview::{MediaLimits, Picture, PreviewSize};
use crate::probe::probe;
use crate::source::Source;

/// A picture that fits into 480 × 480 pixels.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Thumbnail {
    /// The picture, encoded anew: nothing else of the original is in it.
    pub bytes: Vec<u8>,
    /// `image/jpeg`, or `image/png` where the picture is transparent.
    pub mime: &'static str,
}

/// Makes a small copy of a picture. None if this is no picture, or one that cannot be decoded within the limits.
///
/// Blocks, for up to a second with the usual limits.
pub fn thumbnail(file: &[u8], limits: &MediaLimits) -> Option<Thumbnail> {
    thumbnail_within(file, PreviewSize::Small.pixels_max(), limits)
}

/// Like [`thumbnail`], with a longer side of at most `side_max` pixels.
pub fn thumbnail_within(file: &[u8], side_max: u32, limits: &MediaLimits) -> Option<Thumbnail> {
    let mut source = Source::new(Cursor::new(file)).ok()?;
    let head = source.up_to(0, HEAD_BYTES).ok()?;
    let container = identify(&head, "").container;
    let probe = probe(container, &mut source).ok()?;
    let copy = Picture::new(container, &probe)?.small_copy(file, side_max, limits)?;
    Some(Thumbnail { bytes: copy.bytes, mime: copy.mime })
}

/// Whether this is a picture as iPhones make them. Few browsers show it, and it has no thumbnail.
pub fn is_heic(file: &[u8]) -> bool {
    identify(file.get(..HEAD_BYTES).unwrap_or(file), "").is_heic()
}

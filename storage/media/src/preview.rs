//! Makes small versions of pictures: the first frame, the right way up, with its colour profile.

mod decode;
mod encode;

use std::fs::File;
use std::io::{BufReader, Cursor};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;

use fast_image_resize::{
    FilterType, IntoImageViewMut, PixelTrait, ResizeAlg, ResizeOptions, Resizer, pixels,
};
use image::metadata::Orientation;
use image::{ColorType, DynamicImage, ImageFormat};

use crate::probe::{Container, Probe};

/// A JPEG with more scans is made to keep a decoder busy. Cameras and programs write up to 14.
const SCANS_MAX: u32 = 50;

/// How much one file may cost.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MediaLimits {
    /// Pictures with more pixels get no previews. Bounds the time: about a second for 100 megapixels.
    pub pixels_max: u64,
    /// Pictures that need more memory than this to be decoded get no previews. The previews need up to 30 MB
    /// besides.
    pub memory_bytes_max: u64,
}

impl Default for MediaLimits {
    /// Enough for the 50 megapixels of today's phones.
    fn default() -> Self {
        Self { pixels_max: 64_000_000, memory_bytes_max: 256 << 20 }
    }
}

/// A smaller version of a picture.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Preview {
    /// What it is for.
    pub size: PreviewSize,
    /// A new file in the scratch folder.
    pub path: PathBuf,
    /// `image/jpeg`, or `image/png` where the picture is transparent.
    pub mime: &'static str,
    /// Pixels from left to right.
    pub width: u32,
    /// Pixels from top to bottom.
    pub height: u32,
}

/// What a preview is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PreviewSize {
    /// In the list of messages: fits into 480 × 480 pixels.
    Small,
    /// On a whole screen: fits into 1600 × 1600 pixels.
    Large,
}

impl PreviewSize {
    /// Pixels of the longer side.
    pub fn pixels_max(self) -> u32 {
        match self {
            Self::Small => 480,
            Self::Large => 1600,
        }
    }
}

/// A preview that is not yet written.
pub(crate) struct EncodedPreview {
    size: PreviewSize,
    pub(crate) mime: &'static str,
    width: u32,
    height: u32,
    pub(crate) bytes: Vec<u8>,
}

impl EncodedPreview {
    /// The preview, now that its file is there.
    pub(crate) fn at(self, path: PathBuf) -> Preview {
        Preview { size: self.size, path, mime: self.mime, width: self.width, height: self.height }
    }
}

/// A picture that can be decoded, as its parts describe it.
#[derive(Debug)]
pub(crate) struct Picture {
    format: ImageFormat,
    width: u32,
    height: u32,
    orientation: Option<Orientation>,
    scans: u32,
    samples_in_16_pixels: u64,
}

impl Picture {
    pub(crate) fn new(container: Container, probe: &Probe) -> Option<Self> {
        let format = match container {
            Container::Jpeg => ImageFormat::Jpeg,
            Container::Png => ImageFormat::Png,
            Container::Gif => ImageFormat::Gif,
            Container::WebP => ImageFormat::WebP,
            Container::Bmp => ImageFormat::Bmp,
            _ => return None,
        };
        let (width, height) = probe.size?;
        let Probe { orientation, scans, samples_in_16_pixels, .. } = *probe;
        Some(Self { format, width, height, orientation, scans, samples_in_16_pixels })
    }

    fn longer_side(&self) -> u64 {
        self.width.max(self.height).max(1).into()
    }

    fn pixels(&self) -> u64 {
        u64::from(self.width) * u64::from(self.height)
    }

    fn is_within(&self, limits: &MediaLimits) -> bool {
        self.pixels() <= limits.pixels_max && self.scans <= SCANS_MAX
    }

    /// A copy whose longer side has at most `side_max` pixels, also of a picture that is small already. None if it cannot
    /// be decoded within the limits.
    pub(crate) fn small_copy(
        &self,
        file: &[u8],
        side_max: u32,
        limits: &MediaLimits,
    ) -> Option<EncodedPreview> {
        if !self.is_within(limits) {
            return None;
        }
        none_if_it_panics(|| {
            let (reader, file_bytes) = (Cursor::new(file), file.len() as u64);
            let (mut image, profile) = decode::decode(reader, file_bytes, self, limits.memory_bytes_max)?;
            if self.longer_side() > side_max.into() {
                image = shrink(&mut image, side_max)?;
            }
            if let Some(orientation) = self.orientation {
                image.apply_orientation(orientation);
            }
            encode::encode(&encode::in_eight_bits(image), PreviewSize::Small, profile.as_deref())
        })
    }

    /// The previews that are smaller than the picture, in pixels and in bytes: screenshots often need fewer bytes
    /// than a JPEG of them. None if the picture cannot be decoded within the limits.
    pub(crate) fn previews(&self, file: &File, limits: &MediaLimits) -> Vec<EncodedPreview> {
        if !self.is_within(limits) {
            return Vec::new();
        }
        let sizes = [PreviewSize::Large, PreviewSize::Small];
        let sizes = sizes.into_iter().filter(|size| self.longer_side() > size.pixels_max().into());
        let mut made = none_if_it_panics(|| self.try_previews(file, sizes, limits)).unwrap_or_default();
        let file_bytes = file.metadata().map_or(u64::MAX, |file| file.len());
        made.retain(|preview| (preview.bytes.len() as u64) < file_bytes);
        made
    }

    fn try_previews(
        &self,
        file: &File,
        mut sizes: impl Iterator<Item = PreviewSize>,
        limits: &MediaLimits,
    ) -> Option<Vec<EncodedPreview>> {
        let first = sizes.next()?;
        let file_bytes = file.metadata().ok()?.len();
        let (mut decoded, profile) =
            decode::decode(BufReader::new(file), file_bytes, self, limits.memory_bytes_max)?;
        let mut image = shrink(&mut decoded, first.pixels_max())?;
        drop(decoded);
        if let Some(orientation) = self.orientation {
            image.apply_orientation(orientation);
        }
        let mut image = encode::in_eight_bits(image);
        let mut previews = vec![encode::encode(&image, first, profile.as_deref())?];
        for size in sizes {
            image = shrink(&mut image, size.pixels_max())?;
            previews.push(encode::encode(&image, size, profile.as_deref())?);
        }
        Some(previews)
    }
}

/// Decoders panic on some damaged pictures, which then have no previews.
fn none_if_it_panics<T>(work: impl FnOnce() -> Option<T>) -> Option<T> {
    catch_unwind(AssertUnwindSafe(work)).ok().flatten()
}

/// A smaller copy. Transparent pixels do not darken their neighbours.
fn shrink(image: &mut DynamicImage, side_max: u32) -> Option<DynamicImage> {
    let longer_side = u64::from(image.width().max(image.height()));
    let scaled = |side: u32| {
        let side = u64::from(side) * u64::from(side_max) / longer_side.max(1);
        u32::try_from(side).ok().map(|side| side.max(1))
    };
    let mut small = DynamicImage::new(scaled(image.width())?, scaled(image.height())?, image.color());
    // Only the pixels that our decoders make: each type costs up to 0.4 MB of code.
    let resize = match image.color() {
        ColorType::L8 => resize::<pixels::U8>,
        ColorType::La8 => resize::<pixels::U8x2>,
        ColorType::Rgb8 => resize::<pixels::U8x3>,
        ColorType::Rgba8 => resize::<pixels::U8x4>,
        ColorType::L16 => resize::<pixels::U16>,
        ColorType::La16 => resize::<pixels::U16x2>,
        ColorType::Rgb16 => resize::<pixels::U16x3>,
        ColorType::Rgba16 => resize::<pixels::U16x4>,
        _ => return None,
    };
    resize(image, &mut small)?;
    Some(small)
}

/// `image` stays as it is. A view that cannot write is another type, for which all kernels would be compiled again.
fn resize<P: PixelTrait>(image: &mut DynamicImage, small: &mut DynamicImage) -> Option<()> {
    let options = ResizeOptions::new().resize_alg(ResizeAlg::Convolution(FilterType::CatmullRom));
    Resizer::new()
        .resize_typed(&image.image_view_mut::<P>()?, &mut small.image_view_mut::<P>()?, &options)
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_decoder_that_panics_decodes_nothing() {
        assert_eq!(none_if_it_panics(|| Some(1)), Some(1));
        assert_eq!(none_if_it_panics::<()>(|| panic!("as some decoders do")), None);
    }
}

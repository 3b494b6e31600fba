//! Scenario `media`: many people upload pictures and files to their rooms at the same moment, and the members read them
//! through signed addresses. How fast is it, and what do other rooms notice?
//!
//! Files are noise that is not kept: whoever reads one knows what it has to be. Pictures are photos of noise, so that the
//! server has as much to decode as with real ones. `file_payload` and `photo` are pure.

mod file_payload;

mod photo;

mod uploader;

mod viewer;

mod report;

mod run;

pub(crate) use photo::photo;
pub use run::{MediaArgs, run};

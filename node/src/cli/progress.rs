//! Says how far a command is: a bar on a terminal, else a line every ten seconds.

use std::io::{IsTerminal, stderr};
use std::time::{Duration, Instant};

use indicatif::{HumanBytes, ProgressBar, ProgressStyle};

use crate::cli::output::note;

const SAID_EVERY: Duration = Duration::from_secs(10);

/// The progress of one step of a command.
pub(super) struct CommandProgress {
    what: &'static str,
    bar: Option<ProgressBar>,
    said: Instant,
    done: u64,
    total: u64,
}

impl CommandProgress {
    /// Begins a step of `total` bytes, or of other things. 0: nobody knows how many.
    pub(super) fn begin(what: &'static str, total: u64) -> Self {
        let template = if total > 0 { "{msg} {wide_bar} {percent}% {elapsed}" } else { "{msg} {elapsed}" };
        let style = ProgressStyle::with_template(template);
        let bar = stderr().is_terminal().then(|| {
            let bar = ProgressBar::new(total).with_message(what);
            match style {
                Ok(style) => bar.with_style(style),
                Err(_) => bar,
            }
        });
        Self { what, bar, said: Instant::now(), done: 0, total }
    }

    /// Says that `more` is done, and how much was written since the beginning.
    pub(super) fn add(&mut self, more: u64, written: u64) {
        let what = self.what;
        self.advance(more, || format!("{what}, {} written", HumanBytes(written)));
    }

    /// Says that `more` is done, in these words.
    pub(super) fn advance(&mut self, more: u64, text: impl FnOnce() -> String) {
        self.done += more;
        if let Some(bar) = &self.bar {
            bar.set_message(text());
            bar.set_position(self.done);
        } else if self.said.elapsed() >= SAID_EVERY {
            match self.done.saturating_mul(100).checked_div(self.total) {
                Some(percent) => note(&format!("{}: {percent}%\n", text())),
                None => note(&format!("{}\n", text())),
            }
            self.said = Instant::now();
        }
    }
}

impl Drop for CommandProgress {
    fn drop(&mut self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}

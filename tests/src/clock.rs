//! A wrong clock for nodes, which can be set while they run. Debian's libfaketime changes the wall clock that the
//! process sees; the monotonic clock stays right, as when somebody sets a real clock.

use std::fs;
use std::path::PathBuf;
use std::time::{SystemTime, UNIX_EPOCH};

use madang_test_support::skip;
use tempfile::TempDir;

/// Where Debian puts the library, below a folder for the machine's kind.
const LIBRARY: &str = "faketime/libfaketime.so.1";

/// The clock of the nodes that were started with its settings.
pub struct NodeClock {
    home: TempDir,
    library: PathBuf,
}

impl NodeClock {
    /// One that is so many seconds ahead. `None` without libfaketime: the test is skipped.
    pub fn ahead(seconds: u32) -> Option<Self> {
        let folders = fs::read_dir("/usr/lib").expect("/usr/lib");
        let mut libraries = folders.filter_map(|folder| Some(folder.ok()?.path().join(LIBRARY)));
        let Some(library) = libraries.find(|library| library.exists()) else {
            skip("libfaketime, which `deploy/setup.sh test-all` installs");
            return None;
        };
        let clock = Self { home: tempfile::tempdir().expect("a temporary directory"), library };
        clock.set_ahead(seconds);
        Some(clock)
    }

    /// One that shows this time now, in seconds since the epoch, and runs on. `None` as for [`NodeClock::ahead`].
    pub fn at(time_s: u64) -> Option<Self> {
        let clock = Self::ahead(0)?;
        clock.set_off(i128::from(time_s) - i128::from(now_ms() / 1_000));
        Some(clock)
    }

    /// Sets it. Nodes see it within a second or two.
    pub fn set_ahead(&self, seconds: u32) {
        self.set_off(seconds.into());
    }

    /// Like [`NodeClock::set_ahead`].
    pub fn set_behind(&self, seconds: u32) {
        self.set_off(-i128::from(seconds));
    }

    /// The environment variables that give a node this clock.
    pub fn settings(&self) -> [(&'static str, String); 5] {
        [
            ("LD_PRELOAD", self.library.display().to_string()),
            ("FAKETIME_TIMESTAMP_FILE", self.file().display().to_string()),
            ("FAKETIME_CACHE_DURATION", "1".to_owned()),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1".to_owned()),
            ("NO_FAKE_STAT", "1".to_owned()),
        ]
    }

    fn set_off(&self, seconds: i128) {
        // Renamed, so that nobody reads half of it.
        let next = self.home.path().join("next");
        fs::write(&next, format!("{seconds:+}\n")).expect("a file for the clock");
        fs::rename(next, self.file()).expect("a file for the clock");
    }

    fn file(&self) -> PathBuf {
        self.home.path().join("ahead")
    }
}

/// What time it really is, milliseconds since the epoch.
pub fn now_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).expect("a clock that was set");
    u64::try_from(since.as_millis()).expect("a time that fits")
}

//! The folder for the logs of all nodes that one test starts. It goes when the test has passed, and stays when the test
//! has failed or was killed: under `MADANG_FAILURES`, or else in the folder for temporary files.
//!
//! It belongs to the test's thread, not to a node, since a test often fails after its nodes have ended. So nodes are
//! started on that thread, not in spawned tasks.

use std::cell::{Cell, OnceCell};
use std::fs;
use std::path::PathBuf;
use std::sync::Once;

thread_local! {
    static FOLDER: OnceCell<LogFolder> = const { OnceCell::new() };
}

struct LogFolder {
    path: PathBuf,
    named: Cell<u32>,
    has_failed: Cell<bool>,
}

/// A path in the running test's folder that it has not been given yet: `<what>-<number>`.
pub(crate) fn next_name(what: &str) -> PathBuf {
    FOLDER.with(|folder| {
        let folder = folder.get_or_init(LogFolder::new);
        folder.named.set(folder.named.get() + 1);
        folder.path.join(format!("{what}-{}", folder.named.get()))
    })
}

impl LogFolder {
    fn new() -> Self {
        static HOOK: Once = Once::new();
        HOOK.call_once(keep_after_panics);
        let named = std::env::var_os("MADANG_FAILURES").filter(|folder| !folder.is_empty());
        let parent = named.map_or_else(std::env::temp_dir, PathBuf::from);
        fs::create_dir_all(&parent).expect("the folder that MADANG_FAILURES names");
        let test = std::thread::current().name().unwrap_or("test").replace("::", ".");
        let folder = tempfile::Builder::new().prefix(&format!("madang-{test}-")).tempdir_in(parent);
        let path = folder.expect("a folder for logs").keep();
        // A test that is killed at a time limit cannot say it later.
        eprintln!("the nodes log to {}", path.display());
        Self { path, named: Cell::new(0), has_failed: Cell::new(false) }
    }
}

impl Drop for LogFolder {
    fn drop(&mut self) {
        if !self.has_failed.get() {
            // Nobody is left to hear of an error.
            let _ = fs::remove_dir_all(&self.path);
        }
    }
}

/// When the thread ends, the test runner has caught the panic: only a hook learns of it.
fn keep_after_panics() {
    let before = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        before(panic);
        // An error: the thread is ending, and its folder is gone.
        let _ = FOLDER.try_with(|folder| {
            if let Some(folder) = folder.get() {
                folder.has_failed.set(true);
                eprintln!("the nodes' logs are kept in {}", folder.path.display());
            }
        });
    }));
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;

    /// The log of a test that ends like this.
    fn log_after(end: fn()) -> PathBuf {
        let (tell, told) = mpsc::channel();
        let test = std::thread::spawn(move || {
            let log = next_name("node");
            fs::write(&log, "ready").unwrap();
            tell.send(log).unwrap();
            end();
        });
        let _ = test.join();
        told.recv().unwrap()
    }

    #[test]
    fn only_a_test_that_fails_leaves_its_logs() {
        assert!(!log_after(|| ()).parent().unwrap().exists());
        let kept = log_after(|| panic!("on purpose"));
        assert_eq!(fs::read_to_string(&kept).unwrap(), "ready");
        fs::remove_dir_all(kept.parent().unwrap()).unwrap();
    }
}

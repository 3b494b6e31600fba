//! Ends the process when an assertion finds a broken invariant. Otherwise the task or actor would be started again, and the
//! test would pass. Only builds with debug assertions do this.

use std::io::Write;
use std::panic::PanicHookInfo;
use std::sync::Once;

/// Begins the message of each assertion of an invariant.
const INVARIANT_PREFIX: &str = "invariant: ";

/// Aborts the process if the panic is about a broken invariant. Code that replaces the panic hook calls this from its own.
pub fn abort_if_invariant_broke(panic: &PanicHookInfo<'_>) {
    if cfg!(debug_assertions) && panic.payload_as_str().is_some_and(|why| why.starts_with(INVARIANT_PREFIX)) {
        // The log and the test runner buffer their output, which the abort would lose.
        let _ = writeln!(std::io::stderr(), "{panic}");
        std::process::abort();
    }
}

/// Adds [`abort_if_invariant_broke`] to the panic hook, once for the process. A hook sees a panic whoever catches it.
pub(crate) fn install_hook() {
    static HOOK: Once = Once::new();
    if !cfg!(debug_assertions) {
        return;
    }
    HOOK.call_once(|| {
        let before = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            before(panic);
            abort_if_invariant_broke(panic);
        }));
    });
}

#[cfg(test)]
#[cfg(debug_assertions)]
mod tests {
    use std::os::unix::process::ExitStatusExt;
    use std::process::{Command, Output};

    use crate::TaskSupervisor;

    const TEST: &str = "invariants::tests::a_broken_invariant_ends_the_process_although_its_panic_is_caught";
    /// Has the message with which the test panics in a process of its own.
    const MESSAGE: &str = "MADANG_TEST_PANIC_MESSAGE";
    const SIGABRT: i32 = 6;

    fn run_with_panic(message: &str) -> Output {
        let program = std::env::current_exe().unwrap();
        Command::new(program).args(["--exact", TEST]).env(MESSAGE, message).output().unwrap()
    }

    #[test]
    fn a_broken_invariant_ends_the_process_although_its_panic_is_caught() {
        if let Ok(message) = std::env::var(MESSAGE) {
            let _supervisor = TaskSupervisor::default();
            assert!(std::panic::catch_unwind(|| panic!("{message}")).is_err());
            return;
        }
        assert!(run_with_panic("another fault").status.success());
        let broken = run_with_panic("invariant: pos grows");
        assert_eq!(broken.status.signal(), Some(SIGABRT));
        assert!(String::from_utf8_lossy(&broken.stderr).contains("invariant: pos grows"));
    }
}

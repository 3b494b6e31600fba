//! Tracks running snapshot transfers of a group to other nodes. A transfer sends the rows of one moment, and
//! the receiver continues from there with the log. So the log since that moment must be kept until the
//! transfer is complete; otherwise the transfer starts again, in a large and busy shard without end.

use std::sync::Arc;

use parking_lot::Mutex;

/// How much the node's log may grow because of transfers, beside as much as was transferred: a slow or
/// failing receiver must not fill the disk.
const LOG_BYTES_MAX: u64 = 1 << 30;

/// The running transfers of one group.
#[derive(Debug, Default)]
pub(super) struct RunningTransfers(Mutex<RunningCopies>);

#[derive(Debug, Default)]
struct RunningCopies {
    count: usize,
    /// The bytes sent by the running transfers.
    sent_bytes: u64,
    /// The total of bytes ever written to the node's log at the last purge of this group's log.
    let_go_at: u64,
    /// How many purges there were.
    purges: u64,
}

/// One running transfer; it ends when this is dropped. It knows the number of purges before it.
pub(super) struct RunningTransfer(Arc<RunningTransfers>, u64);

impl RunningTransfers {
    pub(super) fn begin(self: &Arc<Self>) -> RunningTransfer {
        let mut running = self.0.lock();
        if running.count == 0 {
            running.sent_bytes = 0;
        }
        running.count += 1;
        RunningTransfer(Arc::clone(self), running.purges)
    }

    /// Whether the group's log must be kept; if not, it counts as purged now. `written`: the total of bytes
    /// ever written to the node's log.
    pub(super) fn need_log(&self, written: u64) -> bool {
        let mut running = self.0.lock();
        let grown = written.saturating_sub(running.let_go_at);
        let needed = running.count > 0 && grown <= LOG_BYTES_MAX + running.sent_bytes;
        if !needed {
            running.let_go_at = written;
            running.purges += 1;
        }
        needed
    }
}

impl RunningTransfer {
    /// Whether the log was kept since it began.
    pub(super) fn has_log(&self) -> bool {
        self.0.0.lock().purges == self.1
    }

    /// Adds bytes that the receiver has acknowledged.
    pub(super) fn sent(&self, bytes: usize) {
        self.0.0.lock().sent_bytes += bytes as u64;
    }
}

impl Drop for RunningTransfer {
    fn drop(&mut self) {
        self.0.0.lock().count -= 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_stays_while_a_copy_is_on_its_way_but_not_without_end() {
        let copies = Arc::new(RunningTransfers::default());
        assert!(!copies.need_log(10));
        let (one, other) = (copies.begin(), copies.begin());
        assert!(copies.need_log(10 + LOG_BYTES_MAX));
        one.sent(5);
        assert!(copies.need_log(15 + LOG_BYTES_MAX), "as much more as was copied");
        drop(one);
        assert!(copies.need_log(15 + LOG_BYTES_MAX));
        drop(other);
        assert!(!copies.need_log(20));
    }

    #[test]
    fn copies_that_fail_again_and_again_do_not_keep_it_for_ever() {
        let copies = Arc::new(RunningTransfers::default());
        let turn = LOG_BYTES_MAX / 2;
        let kept = (1..=6).map(|turns| {
            let copying = copies.begin();
            copying.sent(5);
            assert_eq!(copies.need_log(turns * turn), copying.has_log());
            copying.has_log()
        });
        assert_eq!(kept.collect::<Vec<_>>(), [true, true, false, true, true, false]);
    }
}

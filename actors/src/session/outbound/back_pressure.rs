//! Backpressure: a client's commands wait while its outbound queue is full.
//!
//! A command brings bytes back to its sender: the response, and often an event as long as the command. Half of
//! the queue is for these. Once queued bytes and the bytes expected from commands in progress fill that half,
//! no further command is read until the client has read some of them. So a client that reads is never closed
//! as a slow reader because of its own commands. The other half is for events of others; a client that does
//! not read those is closed as a slow reader.

use super::{CoarseTime, Outbound};

impl Outbound {
    /// Sets how many bytes the commands in progress may bring to this client.
    pub fn set_expected(&self, bytes: usize) {
        self.0.expected.set(u32::try_from(bytes).unwrap_or(u32::MAX));
        if bytes == 0 {
            self.all_responded();
        }
        self.go_on();
    }

    /// Whether the client's next command may be read. If not, the driver is woken as soon as it may.
    pub fn accepts_commands(&self) -> bool {
        let takes = self.has_room();
        self.0.holds_commands.set(!takes);
        takes
    }

    /// Whether the client's commands wait until it has read from its queue.
    pub(crate) fn holds_commands(&self) -> bool {
        self.0.holds_commands.get()
    }

    /// Queued and expected bytes above which the client's commands wait.
    pub fn own_bytes_max(&self) -> usize {
        self.0.limit_bytes / 2
    }

    /// A command of any size is accepted when nothing else is queued or expected.
    fn has_room(&self) -> bool {
        let expected = usize::try_from(self.0.expected.get()).unwrap_or(usize::MAX);
        let ahead = self.waiting_bytes().saturating_add(expected);
        ahead == 0 || ahead < self.own_bytes_max() || !self.is_open()
    }

    /// The client has read something. While its commands are not read, this is the only proof that it is
    /// alive.
    pub(super) fn taken(&self) {
        if self.holds_commands() {
            self.mark_alive(CoarseTime::now());
            self.go_on();
        }
    }

    fn go_on(&self) {
        if self.holds_commands() && self.accepts_commands() {
            self.wake();
        }
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;

    fn write(outbound: &Outbound, bytes: usize) {
        outbound.write_batch(|_| Ok::<_, ()>(bytes));
    }

    #[test]
    fn commands_wait_while_half_of_the_queue_is_taken_or_will_be() {
        let outbound = Outbound::new(100);
        let _ = outbound.push(Bytes::from_static(&[b'x'; 30]));
        assert!(outbound.accepts_commands());
        outbound.set_expected(20);
        assert!(!outbound.accepts_commands(), "30 wait, and 20 come");
        outbound.set_expected(19);
        assert!(!outbound.holds_commands());
        outbound.set_expected(0);
        let _ = outbound.push(Bytes::from_static(&[b'x'; 20]));
        assert!(!outbound.accepts_commands());
        write(&outbound, 1);
        assert!(!outbound.holds_commands(), "the client reads");
    }

    #[test]
    fn a_command_of_any_size_is_taken_when_nothing_else_is_under_way() {
        let outbound = Outbound::new(0);
        assert!(outbound.accepts_commands());
        outbound.set_expected(1);
        assert!(!outbound.accepts_commands());
    }

    #[test]
    fn who_is_not_listened_to_shows_that_it_lives_by_reading() {
        let outbound = Outbound::new(10);
        let long_ago = CoarseTime::now().plus_ms(u32::MAX - 5_000);
        let _ = outbound.push(Bytes::from_static(b"123456789"));
        outbound.mark_alive(long_ago);
        write(&outbound, 1);
        assert_eq!(outbound.last_alive(), long_ago, "it is listened to");
        assert!(!outbound.accepts_commands());
        write(&outbound, 1);
        assert_ne!(outbound.last_alive(), long_ago);
    }
}

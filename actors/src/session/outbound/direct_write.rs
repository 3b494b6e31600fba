//! Writes a queue to its socket without the connection's driver. In a fan-out to thousands, waking and
//! running each driver costs more than the write itself.

use std::io::{self, IoSlice};
use std::rc::Weak;

use bytes::Bytes;

use super::{Close, Outbound, Pushed};

/// A connection that can be written to on its queue's thread without its driver.
pub trait Direct {
    /// Writes as much as the connection takes without waiting. Errors: also if it takes nothing now.
    fn try_write(&self, slices: &[IoSlice<'_>]) -> io::Result<usize>;
}

impl Outbound {
    /// Sets the connection for [`write_now`](Self::write_now). Only the first call counts.
    pub fn write_to(&self, connection: Weak<dyn Direct>) {
        let _ = self.0.direct.set(connection);
    }

    /// Queues an encoded frame without waking the driver: [`write_now`](Self::write_now) must follow. A
    /// connection that is behind is closed with `slow_reader`.
    pub(crate) fn put_or_close(&self, frame: Bytes) -> Pushed {
        let put = self.put(frame);
        if put == Pushed::Behind {
            self.close_at_once(Close::SLOW_READER);
        }
        put
    }

    /// Writes as much of the queue as the connection takes at once. The driver handles the rest, errors and
    /// closing.
    pub(crate) fn write_now(&self) {
        if self.is_open()
            && let Some(connection) = self.0.direct.get().and_then(Weak::upgrade)
        {
            let _ = self.write_batch(|slices| connection.try_write(slices));
        }
        if self.waiting_bytes() > 0 {
            self.wake();
        }
    }
}

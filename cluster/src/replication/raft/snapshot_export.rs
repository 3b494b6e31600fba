//! Reads the rows that a group had at one moment, in parts, from any key on and as often as needed. The store keeps the old
//! versions of all rows until the export is dropped.

use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_model::row::table;
use madang_model::{GroupId, StorageError};
use madang_storage::{KeyRange, StateStore, StateView};
use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};
use tokio::task::unconstrained;

use super::group_state::GroupState;
use super::row_layout::RowLayout;
use super::row_ranges::END_KEY;

/// The moment is that of the first read.
pub(super) struct SnapshotExport {
    pub(super) id: u64,
    requests: mpsc::UnboundedSender<ExportRequest>,
    /// Serves the requests when it is polled. Unlike a struct, a future can own both a store and a view that borrows it; unlike
    /// a thread, it can wait in the simulator.
    reader: Arc<Mutex<BoxFuture<'static, ()>>>,
}

/// All rows behind the key `after`, up to and with `through`.
pub(super) struct ExportedPart {
    pub(super) after: Bytes,
    /// [`END_KEY`] in the last part.
    pub(super) through: Bytes,
    pub(super) rows: Vec<(Bytes, Bytes)>,
    pub(super) bytes: usize,
    /// An estimate of the bytes on the disk up to here, and in all. Those of siblings under a shared prefix count too.
    pub(super) progress: (u64, u64),
}

type ExportRequest = (Bytes, usize, oneshot::Sender<Result<ExportedPart, StorageError>>);

impl SnapshotExport {
    pub(super) fn of(state: &GroupState) -> Self {
        let (requests, mut received) = mpsc::unbounded_channel::<ExportRequest>();
        let (store, group) = (state.store().clone(), state.group());
        let reader = async move {
            let view = store.view();
            while let Some((after, bytes, reply)) = received.recv().await {
                let _ = reply.send(read_part((&store, &view), group, after, bytes));
            }
        };
        Self { id: rand::random(), requests, reader: Arc::new(Mutex::new(unconstrained(reader).boxed())) }
    }

    /// The rows behind a key, until they have so many bytes.
    pub(super) async fn read(&self, after: Bytes, bytes: usize) -> io::Result<ExportedPart> {
        let (requests, reader) = (self.requests.clone(), Arc::clone(&self.reader));
        let (reply, part) = oneshot::channel();
        madang_system::blocking(move || {
            let _ = requests.send((after, bytes, reply));
            let _ = reader.lock().as_mut().now_or_never();
        });
        part.await.map_err(io::Error::other)?.map_err(io::Error::other)
    }
}

fn read_part(
    (store, view): (&StateStore, &StateView<'_>),
    group: GroupId,
    after: Bytes,
    bytes_min: usize,
) -> Result<ExportedPart, StorageError> {
    let layout = RowLayout::load(group, |key| view.get(key))?;
    let (mut rows, mut bytes, mut through) = (Vec::new(), 0, Bytes::from_static(END_KEY));
    layout.scan_all(view, &after, &mut |key, value| {
        bytes += key.len() + value.len();
        rows.push((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
        if bytes < bytes_min {
            return ControlFlow::Continue(());
        }
        through = Bytes::copy_from_slice(key);
        ControlFlow::Break(())
    })?;
    let prefix = layout.prefix_of(table::id::ROOM).bytes();
    let stored =
        |to: &[u8]| store.approximate_bytes(&KeyRange { from: prefix.clone(), to: [&prefix, to].concat() });
    Ok(ExportedPart { progress: (stored(&through), stored(END_KEY)), after, through, rows, bytes })
}

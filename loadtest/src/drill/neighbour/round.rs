//! Repeats the requests of one round as fast as the node allows, with many under way.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::future::{join_all, try_join_all};
use serde_json::{Value, json};
use tokio::sync::Mutex;
use tokio::time::sleep;

use super::requester::{FilledRequest, PATIENCE, Requester};
use super::script::{GUEST, Round};
use crate::client::{ClientConnection, ClientError};
use crate::scripted_request::{ScriptError, ScriptedRequest, token_of};

/// The caller who uses WebSockets, unless the round is a guest's.
const ACCOUNT: &str = "eve";
/// The shortest pause after a refusal that names a time. Without it the load would take the nodes' cores.
const PAUSE_MIN: Duration = Duration::from_millis(100);

/// What became of the requests of a round.
#[derive(Debug, Default)]
pub(super) struct RoundTally {
    pub(super) done: u64,
    /// By the name of the error. Those that only ask to slow down are left out.
    pub(super) errors: BTreeMap<String, u64>,
    /// The round does not do what its lines say.
    pub(super) complaints: Vec<String>,
}

pub(super) struct RoundLoad<'a> {
    requester: &'a Requester,
    saved: &'a Value,
    round: &'a Round,
    /// Whose connections they are.
    caller: &'static str,
    token: String,
    /// One for each node.
    connections: Vec<Mutex<Arc<ClientConnection>>>,
    /// Makes `<count>` differ in all repetitions of the round.
    count: Cell<u64>,
    tally: RefCell<RoundTally>,
    /// For each request of the round that was answered: its last error, unless it has succeeded once.
    failures: RefCell<BTreeMap<usize, Option<String>>>,
}

impl<'a> RoundLoad<'a> {
    pub(super) async fn connect(
        requester: &'a Requester,
        saved: &'a Value,
        round: &'a Round,
    ) -> anyhow::Result<Self> {
        let caller = if round.is_of_guest() { GUEST } else { ACCOUNT };
        let token = token_of(caller, 0, &[saved])?;
        let opened =
            try_join_all((0..requester.nodes().len()).map(|node| requester.connect(node, &token))).await?;
        Ok(Self {
            requester,
            saved,
            round,
            caller,
            token,
            connections: opened.into_iter().map(|connection| Mutex::new(Arc::new(connection))).collect(),
            count: Cell::new(0),
            tally: RefCell::default(),
            failures: RefCell::default(),
        })
    }

    /// Each of so many workers begins repetitions for this time, and ends the last one, which may undo something.
    pub(super) async fn run(self, workers: usize, duration: Duration) -> RoundTally {
        let deadline = Instant::now() + duration;
        join_all((0..workers).map(|number| self.work(number, deadline))).await;
        let mut tally = self.tally.into_inner();
        for (index, failure) in self.failures.into_inner() {
            if let (Some(why), Some(request), false) =
                (failure, self.round.requests.get(index), self.round.is_refused)
            {
                tally.complaints.push(format!("`{}` never succeeded: {why}", request.operation));
            }
        }
        tally
    }

    async fn work(&self, number: usize, deadline: Instant) {
        loop {
            let mut own = json!({ "count": self.count.replace(self.count.get() + 1) });
            for (index, request) in self.round.requests.iter().enumerate() {
                let until = if index == 0 || self.round.is_refused { deadline } else { deadline + PATIENCE };
                let Some(response) = self.step((index, request), number, &own, until).await else { return };
                if let (Some(name), Some(own)) = (request.saved_name(number), own.as_object_mut()) {
                    own.insert(name, response);
                }
            }
            if Instant::now() >= deadline {
                return;
            }
        }
    }

    /// The response, or null after an error. `None`: the worker ends, since its time is over or its line is wrong.
    async fn step(
        &self,
        (index, request): (usize, &ScriptedRequest),
        number: usize,
        own: &Value,
        until: Instant,
    ) -> Option<Value> {
        let filled = match FilledRequest::new(request, number, &[own, self.saved]) {
            Ok(filled) => filled,
            Err(error) => {
                self.note_failure(index, error.to_string());
                // An earlier request of this repetition has failed.
                let is_skipped = index > 0 && matches!(error, ScriptError::NotSaved(_));
                return is_skipped.then_some(Value::Null);
            }
        };
        loop {
            let error = match self.send(request, &filled, number).await {
                Ok(response) => {
                    self.tally.borrow_mut().done += 1;
                    self.failures.borrow_mut().insert(index, None);
                    return Some(response);
                }
                Err(error) => error,
            };
            let Some(pause) = error.retry_after().map(|pause| pause.max(PAUSE_MIN)) else {
                let name = error.refusal().map_or("no response", |refusal| &refusal.name);
                *self.tally.borrow_mut().errors.entry(name.to_owned()).or_default() += 1;
                self.note_failure(index, error.to_string());
                return Some(Value::Null);
            };
            if Instant::now() + pause >= until {
                return None;
            }
            sleep(pause).await;
        }
    }

    async fn send(
        &self,
        request: &ScriptedRequest,
        filled: &FilledRequest<'_>,
        number: usize,
    ) -> Result<Value, ClientError> {
        if request.caller.as_deref() != Some(self.caller) {
            return self.requester.send(filled, number, None).await;
        }
        let slot = self.connections.get(number % self.connections.len());
        let slot = slot.ok_or_else(|| ClientError::Local("the account has no connection".to_owned()))?;
        let connection = {
            let mut connection = slot.lock().await;
            // The node closes a connection that falls behind with reading.
            if connection.closed().is_some() {
                *connection = Arc::new(self.requester.connect(number, &self.token).await?);
            }
            Arc::clone(&connection)
        };
        self.requester.send(filled, number, Some(&connection)).await
    }

    fn note_failure(&self, index: usize, why: String) {
        self.failures.borrow_mut().entry(index).or_insert(Some(why));
    }
}

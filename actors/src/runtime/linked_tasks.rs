//! Starts the tasks that belong to an actor.

use madang_supervision::{TaskGuard, TaskSupervisor};
use ractor::ActorCell;

use crate::runtime::cluster_port::ClusterPort;

/// Starts tasks of one actor. If one panics, the actor is stopped, and the supervisor starts both again.
pub(crate) struct LinkedTasks {
    supervisor: TaskSupervisor,
    actor: ActorCell,
}

impl LinkedTasks {
    pub(crate) fn new(cluster: &dyn ClusterPort, actor: ActorCell) -> Self {
        Self { supervisor: cluster.supervisor().clone(), actor }
    }

    pub(crate) fn start(
        &self,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
    ) -> TaskGuard {
        let actor = self.actor.clone();
        self.supervisor.start_linked(name, task, move |why| actor.stop(why))
    }
}

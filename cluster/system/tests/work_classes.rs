//! The threads of the classes belong to the process, so this is a program of its own with one test.

#![cfg(test)]

use std::sync::mpsc::channel;
use std::time::Duration;

use futures_util::FutureExt;
use madang_system::{WorkClass, blocking};
use tokio::sync::oneshot;

#[tokio::test(flavor = "multi_thread")]
async fn each_class_has_its_own_threads() {
    assert_eq!(WorkClass::Background.run(async { WorkClass::current() }).await, WorkClass::Requests);
    WorkClass::start_threads().unwrap();
    what_a_task_starts_stays_in_its_class().await;
    urgent_work_goes_on_while_no_background_thread_does().await;
    work_ends_and_panics_with_its_caller().await;
    work_leaves_its_thread_once_it_has_kept_it_busy().await;
    #[cfg(target_os = "linux")]
    threads_of_libraries_inherit_the_lower_priority().await;
}

async fn what_a_task_starts_stays_in_its_class() {
    for class in WorkClass::ALL {
        let started = async {
            let task = tokio::spawn(async { WorkClass::current() }).await.unwrap();
            let job = blocking(WorkClass::current).await.unwrap();
            let shared = WorkClass::Requests.spawn(async { WorkClass::current() }).await.unwrap();
            [task, job, shared]
        };
        assert_eq!(class.run(started).await, [class, class, WorkClass::Requests]);
    }
}

async fn urgent_work_goes_on_while_no_background_thread_does() {
    let threads =
        WorkClass::Background.run(async { tokio::runtime::Handle::current().metrics().num_workers() });
    let mut releases = Vec::new();
    for _ in 0..threads.await {
        let (release, released) = channel::<()>();
        let (block, blocked) = oneshot::channel();
        WorkClass::Background.spawn(async move {
            block.send(()).unwrap();
            released.recv().unwrap_err()
        });
        blocked.await.unwrap();
        releases.push(release);
    }
    let waiting = WorkClass::Background.spawn(async {});
    assert_eq!(WorkClass::Urgent.run(async { 1 }).await, 1);
    assert!(!waiting.is_finished());
    drop(releases);
    waiting.await.unwrap();
}

async fn work_ends_and_panics_with_its_caller() {
    let (held, dropped) = oneshot::channel::<()>();
    let endless = WorkClass::Background.run(async move {
        let _held = held;
        std::future::pending::<()>().await;
    });
    assert_eq!(endless.now_or_never(), None);
    dropped.await.unwrap_err();
    let caller = tokio::spawn(WorkClass::Urgent.run(async { panic!("a fault") }));
    assert!(caller.await.unwrap_err().is_panic());
}

async fn work_leaves_its_thread_once_it_has_kept_it_busy() {
    let work = async {
        let first = WorkClass::current();
        std::thread::sleep(Duration::from_millis(10));
        tokio::task::yield_now().await;
        [first, WorkClass::current()]
    };
    let classes = WorkClass::Background.run_unless_quick(work.boxed()).await;
    assert_eq!(classes, [WorkClass::Requests, WorkClass::Background]);
}

#[cfg(target_os = "linux")]
async fn threads_of_libraries_inherit_the_lower_priority() {
    fn niceness_of_new_thread() -> i32 {
        std::thread::spawn(|| rustix::process::getpriority_process(None).unwrap()).join().unwrap()
    }
    let usual = niceness_of_new_thread();
    assert_eq!(WorkClass::Urgent.blocking(niceness_of_new_thread).await.unwrap(), usual);
    assert_eq!(WorkClass::Background.blocking(niceness_of_new_thread).await.unwrap(), (usual + 5).min(19));
}

//! Promise: a mail that is refused for a while arrives once, and only a reset link that has left holds the next one back.

use madang_node::mail::MailFailure;
use madang_tests::people::{PASSWORD, Person};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::sleep;

use crate::node::{MAIL_FAILURE, MAILED};
use crate::script::{Script, SimCluster, post, request, secs};

const ADDRESS: &str = "minji@example.org";

scripts![
    each_kind_of_mail_arrives_once_after_a_temporary_failure,
    only_a_link_that_has_left_holds_the_next_back
];

struct MailUser(SimCluster, Person);

fn each_kind_of_mail_arrives_once_after_a_temporary_failure() -> Script {
    with_mail(async |minji| {
        smtp_responds(Some(MailFailure::Unavailable("connection refused".to_owned())));
        minji.set_address().await;
        minji.assert_sent_after_recovery(1).await;
        minji.post("/v1/mail/confirm", json!({ "link": last_link() })).await;

        smtp_responds(Some(greylisted()));
        for _ in 0..7 {
            minji.request_reset().await;
        }
        minji.assert_sent_after_recovery(2).await;

        smtp_responds(Some(greylisted()));
        minji
            .post("/v1/reset-links/use", json!({ "link": last_link(), "password": "battery staple horse" }))
            .await;
        minji.assert_sent_after_recovery(3).await;
    })
}

fn only_a_link_that_has_left_holds_the_next_back() -> Script {
    with_mail(async |minji| {
        minji.set_address().await;
        minji.post("/v1/mail/confirm", json!({ "link": last_link() })).await;
        for (failed, failure) in [(1, MailFailure::Refused("550".to_owned())), (2, MailFailure::Silent)] {
            smtp_responds(Some(failure));
            minji.request_reset().await;
            sleep(secs(3)).await;
            assert_eq!(minji.counted("failed"), failed);
        }
        smtp_responds(Some(greylisted()));
        minji.request_reset().await;
        let (cluster, node) = (minji.0, minji.0.any());
        cluster.kill(node);
        cluster.start_and_wait(node).await;

        smtp_responds(None);
        minji.request_reset().await;
        minji.request_reset().await;
        assert_eq!([minji.counted("sent"), minji.counted("limited")], [1, 1]);
        minji.post("/v1/reset-links/check", json!({ "link": last_link() })).await;
    })
}

fn with_mail(steps: impl AsyncFnOnce(MailUser) + Send + 'static) -> Script {
    let setup = Script::nodes(1).shards(1).set("mail.host", "127.0.0.1").set("mail.security", "none");
    setup.set("mail.from", "chat@example.org").set("mail.page_url", "https://chat.example.org").run(
        async move |cluster| {
            let [minji] = cluster.people(["minji"]).await;
            steps(MailUser(cluster, minji)).await;
        },
    )
}

fn greylisted() -> MailFailure {
    MailFailure::Later("451 try again later".to_owned())
}

fn smtp_responds(failure: Option<MailFailure>) {
    *MAIL_FAILURE.lock().expect("no panic") = failure;
}

fn last_link() -> String {
    MAILED.lock().expect("no panic").clone()
}

impl MailUser {
    async fn set_address(&self) {
        let set = json!({ "address": ADDRESS, "password": PASSWORD });
        request(&self.1, &self.0.any().url(), Method::PUT, "/v1/me/mail", set).await.expect("an address");
        sleep(secs(1)).await;
    }

    async fn request_reset(&self) {
        self.post("/v1/reset-links/request", json!({ "address": ADDRESS })).await;
        sleep(secs(1)).await;
    }

    async fn post(&self, path: &str, body: Value) {
        post(&self.1, &self.0.any().url(), path, body).await.expect(path);
    }

    /// The server fails for another minute. A minute after that, it has taken so many mails in all.
    async fn assert_sent_after_recovery(&self, sent: u64) {
        sleep(secs(60)).await;
        assert_eq!(self.counted("sent"), sent - 1);
        smtp_responds(None);
        sleep(secs(61)).await;
        assert_eq!([self.counted("sent"), self.counted("retried"), self.counted("failed")], [sent, sent, 0]);
    }

    fn counted(&self, outcome: &str) -> u64 {
        self.0.any().node().expect("a node").metrics()[&format!("mails_total{{outcome=\"{outcome}\"}}")]
            as u64
    }
}

//! A trial changes nothing that the real cluster owns. `settings` has the services that it must not post to.

use madang_rules::meta::SharedCertificate;
use madang_test_support::push_service::PushService;

use super::*;
use crate::http::metric;

/// A data folder with a trial of the newest backup.
fn restore_trial(folder: &TempDir) -> Arc<TempDir> {
    let home = Arc::new(TempDir::new().unwrap());
    let data_dir = format!("{}/data", text(&home));
    let said = run(&["restore", text(folder), "--trial", "--data-dir", &data_dir]).unwrap();
    assert!(said.contains("is restored") && !said.contains("Tell the users"), "{said}");
    home
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trial_neither_adds_to_the_real_backups_nor_removes_one() {
    let (real, folder) = start().await;
    back_up(&real, &folder, 2).unwrap();
    let trial = TestNode::start_in(restore_trial(&folder), with_secret).await;

    let before = files(folder.path());
    let refusal = back_up(&trial, &folder, 1).unwrap_err();
    assert!(refusal.contains("is a trial") && refusal.contains("use another folder"), "{refusal}");
    assert!(files(folder.path()) == before);
    assert_eq!((metric(&real, "madang_is_trial").await, metric(&trial, "madang_is_trial").await), (0.0, 1.0));

    let own = TempDir::new().unwrap();
    back_up(&trial, &own, 1).unwrap();
    let newest = back_up(&trial, &own, 1).unwrap();
    assert_eq!(backups(&own).len(), 1);
    let home = TempDir::new().unwrap();
    let said = run(&["restore", text(&own), "--data-dir", &format!("{}/data", text(&home))]).unwrap();
    assert!(said.contains(&newest) && said.contains("this data is of a trial"), "{said}");

    // The trial was first in this folder.
    back_up(&real, &own, 5).unwrap();
    assert!(back_up(&trial, &own, 1).unwrap_err().contains("is a trial"));
    assert_eq!(backups(&own).len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trial_orders_a_certificate_only_for_names_of_its_own() {
    let (real, folder) = start().await;
    ask_until("the key", LIMIT, async || real.cluster().meta().borrow().key.is_some()).await;
    let (names, chain) = (vec!["chat.example.org".to_owned()], "a chain".to_owned());
    real.cluster().share_certificate(SharedCertificate { names, chain, order: None }).await.unwrap().unwrap();
    back_up(&real, &folder, 1).unwrap();

    let (mut of_copy, mut of_own) = (PushService::that_says(404).await, PushService::that_says(404).await);
    let start = async |name: &str, directory: String| {
        TestNode::start_in(restore_trial(&folder), |config| {
            with_secret(config);
            config.http.acme_names = vec![format!("{name}.example.org")];
            config.http.acme_listen = ([127, 0, 0, 1], 0).into();
            config.http.acme_directory = directory;
        })
        .await
    };
    let (copy, _own) = (start("chat", of_copy.url("/")).await, start("trial", of_own.url("/")).await);
    let http = checked_http::Http::with(|builder| builder.tls_danger_accept_invalid_certs(true));
    ask_until("the copy to give up its order", LIMIT, async || {
        let exported = http.get(format!("https://{}/metrics", copy.host)).send().await.unwrap();
        let exported = exported.text().await.unwrap();
        exported.lines().filter_map(|line| line.strip_prefix("madang_tls_failed_orders ")).any(|n| n != "0")
    })
    .await;
    of_own.next().await;
    assert!(of_copy.is_quiet());
}

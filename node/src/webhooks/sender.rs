//! Posts to one receiver, if it is at a public address and the cluster is no trial.

use std::collections::BTreeMap;
use std::time::Duration;

use aws_lc_rs::hmac;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_cluster::Cluster;
use madang_model::id::{RoomId, UserId};
use madang_protocol::custom::Custom;
use madang_protocol::messages::Event;
use madang_protocol::staff::Report;
use madang_service::notifications::PushOutcome;
use madang_service::service::responses;
use madang_service::webhooks::{WebhookGateway, WebhookPost, WebhookRequest};
use reqwest::{Method, RequestBuilder};
use serde::Serialize;

use super::signing::signed;
use crate::cluster_settings::TRIAL_NOTICE;
use crate::config::Config;
use crate::public_http::PublicHttp;
use crate::push_services::{answer, now_seconds};

/// What a receiver gets.
#[derive(Serialize)]
struct EventNotice {
    r#type: &'static str,
    data: EventNoticeData,
}

#[derive(Default, Serialize)]
struct EventNoticeData {
    webhook: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    room: Option<RoomId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    room_key: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    room_custom: Option<Custom>,
    #[serde(skip_serializing_if = "Option::is_none")]
    events: Option<Vec<Event>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    users: Vec<UnreadUser>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    messages: Vec<Event>,
    #[serde(skip_serializing_if = "Option::is_none")]
    report: Option<Report>,
    #[serde(skip_serializing_if = "Option::is_none")]
    subjects: Option<BTreeMap<UserId, String>>,
}

#[derive(Serialize)]
struct UnreadUser {
    user: UserId,
    #[serde(skip_serializing_if = "Option::is_none")]
    subject: Option<String>,
    seq: u64,
}

/// The way to all receivers. Cheap to clone.
#[derive(Clone)]
pub struct WebhookSender {
    http: PublicHttp,
    cluster: Cluster,
}

impl WebhookSender {
    /// Errors: TLS cannot be set up.
    pub fn new(config: &Config, cluster: Cluster) -> Result<Self, reqwest::Error> {
        let Config { safety, webhooks, .. } = config;
        // A receiver that has moved says so to people, not to us: a redirect counts as a failure.
        let http = PublicHttp::new(&safety.private_hosts, Duration::from_millis(webhooks.timeout_ms), 0)?;
        Ok(Self { http, cluster })
    }

    async fn send(&self, request: WebhookRequest) -> Result<PushOutcome, PushOutcome> {
        Ok(answer::ask_for_user(self.call(request)?).await?.standard_outcome())
    }

    /// The signed request. Errors: its address is not allowed, or this is a trial.
    pub(super) fn call(&self, request: WebhookRequest) -> Result<RequestBuilder, PushOutcome> {
        if self.cluster.meta().borrow().is_trial {
            return Err(answer::refused(TRIAL_NOTICE));
        }
        let WebhookRequest { address, secret, id, webhook, post, product } = request;
        let with_subject =
            |event: Event| Event { subject: product.subjects.get(&event.user).cloned(), ..event };
        let mut data = EventNoticeData {
            webhook: webhook.to_string(),
            room_key: product.room.key.clone(),
            room_custom: product.room.custom.as_ref().and_then(|custom| Custom::stored(&custom.0)),
            ..EventNoticeData::default()
        };
        let r#type = match post {
            WebhookPost::Events(room, events) => {
                data.room = Some(room);
                data.events =
                    Some(events.iter().map(|event| with_subject(responses::event(event))).collect());
                "room.events"
            }
            WebhookPost::Unread(room, users) => {
                let mut messages = BTreeMap::new();
                for (user, message) in users {
                    let (subject, seq) = (product.subjects.get(&user).cloned(), message.seq);
                    data.users.push(UnreadUser { user, subject, seq });
                    messages.entry(seq).or_insert_with(|| with_subject(responses::event(&message)));
                }
                (data.room, data.messages) = (Some(room), messages.into_values().collect());
                "room.unread"
            }
            WebhookPost::Report(report, row) => {
                (data.report, data.subjects) = (Some(Report::from((report, *row))), Some(product.subjects));
                "report.created"
            }
        };
        let body = serde_json::to_string(&EventNotice { r#type, data });
        let body = body.map_err(|error| answer::refused(error.to_string()))?;
        let call = self.http.request(Method::POST, &address);
        let call = call.map_err(|error| answer::refused(error.to_string()))?;
        let key = hmac::Key::new(hmac::HMAC_SHA256, &secret.0);
        Ok(signed(call, &key, (&id, now_seconds()), body))
    }
}

impl WebhookGateway for WebhookSender {
    fn check(&self, address: &str) -> Result<(), String> {
        self.http.check(address).map(|_| ()).map_err(|error| error.to_string())
    }

    fn post(&self, request: WebhookRequest) -> BoxFuture<'static, PushOutcome> {
        let sender = self.clone();
        async move { sender.send(request).await.unwrap_or_else(|failure| failure) }.boxed()
    }
}

//! Hands one mail to the SMTP server, and repeats that after a temporary failure.

use std::time::Duration;

use lettre::Message;
use madang_service::destination::RequestEnd;
use madang_service::service::Service;
use tokio::time::{Instant, sleep};

use super::{MailFailure, Mailer, OutgoingMail};

/// For how long a mail is tried. Greylisting usually lasts five minutes.
const TRIED_FOR: Duration = Duration::from_secs(15 * 60);
/// The pause of the whole server, and the first one of a mail. Each of a mail is twice as long as the one before …
const FIRST_PAUSE: Duration = Duration::from_secs(2);
/// … up to this one.
const PAUSE_MAX: Duration = Duration::from_secs(60);
/// The most tries without a reply to the text, since each of them may deliver the mail.
const SILENT_TRIES_MAX: u32 = 2;

impl Mailer {
    /// Returns when the server has taken the mail, or it is given up.
    pub(super) async fn deliver(&self, service: &Service, mail: &OutgoingMail) {
        let (until, (user, _)) = (Instant::now() + TRIED_FOR, mail.recipient());
        let reset_link = mail.code().filter(|_| matches!(mail, OutgoingMail::Reset(..)));
        let mut why = "the SMTP server was busy with other mails, or unavailable".to_owned();
        let (mut pause, mut silent_tries, mut message) = (FIRST_PAUSE, 0, None);
        while let Some(place) = self.0.destination.place(until).await {
            if let Some(link) = reset_link
                && service.has_reset_link_ended(link).await
            {
                return self.count("limited");
            }
            let sent = place.send(Box::pin(self.send(mail, &mut message)), |sent| match sent {
                Ok(()) | Err(MailFailure::Refused(_)) => RequestEnd::Responded,
                Err(MailFailure::Later(_)) => RequestEnd::LaterFor { user, room: None, pause: FIRST_PAUSE },
                Err(MailFailure::Unavailable(_)) => RequestEnd::Later(FIRST_PAUSE),
                Err(MailFailure::Silent) => RequestEnd::Failed,
            });
            let Err(failure) = sent.await else {
                if let Some(link) = reset_link
                    && let Err(error) = service.reset_link_was_mailed(link).await
                {
                    tracing::debug!(%error, "a reset link that was mailed holds no other back");
                }
                return self.count("sent");
            };
            why = without_secrets(&failure, mail);
            silent_tries += u32::from(matches!(failure, MailFailure::Silent));
            if matches!(failure, MailFailure::Refused(_))
                || silent_tries == SILENT_TRIES_MAX
                || Instant::now() + pause > until
            {
                break;
            }
            if pause == FIRST_PAUSE {
                self.count("retried");
                tracing::warn!(%user, why, "a mail was not sent yet, and is tried again");
            }
            sleep(pause).await;
            pause = PAUSE_MAX.min(2 * pause);
        }
        self.count("failed");
        tracing::warn!(%user, why, "a mail was not sent: check the settings `mail.*`");
    }

    /// `message` is made at the first try.
    async fn send(&self, mail: &OutgoingMail, message: &mut Option<Message>) -> Result<(), MailFailure> {
        match (&self.0.sink, &self.0.server) {
            (Some(sink), _) => sink(mail),
            (None, Some(server)) => {
                let composed = message.take().map_or_else(|| server.compose(mail), Ok)?;
                server.send(message.insert(composed)).await.map(drop)
            }
            (None, None) => Err(MailFailure::Refused("`mail.host` is not set".to_owned())),
        }
    }
}

/// The server's reply may quote the mail.
fn without_secrets(failure: &MailFailure, mail: &OutgoingMail) -> String {
    mail.code()
        .into_iter()
        .chain([mail.recipient().1])
        .fold(failure.to_string(), |why, secret| why.replace(secret, "…"))
}

//! Collects the texts in a request that other users would see. They are checked by the rules and by the
//! webhook.
//!
//! Reports are excluded, because reporters must be able to quote. Reactions are checked by the rules but not
//! sent to the webhook. `custom` is data, so only the webhook gets it.

use madang_model::id::RoomId;
use madang_model::row;
use madang_protocol::Request;
use madang_protocol::accounts::{SetProfile, SignUp};
use madang_protocol::bots::CreateBot;
use madang_protocol::bots::commands::OwnCommands;
use madang_protocol::custom::Custom;
use madang_protocol::messages::Send;
use madang_protocol::messages::annotations::{Edit, React};
use madang_protocol::messages::buttons::Button;
use madang_protocol::messages::content::Content;
use madang_protocol::messages::live::FinishMessage;
use madang_protocol::operation::for_each_operation;
use madang_protocol::people::presence::SetPresence;
use madang_protocol::rooms::CreateRoom;
use madang_protocol::rooms::moderation::{Ban, SetRoom};
use madang_protocol::server::{MakeServerRoom, PutServerUser, ServerSend, SetServerRoom};
use madang_protocol::watching::SetNickname;
use madang_protocol::webhooks::CreateWebhook;
use serde::Serialize;

/// Where a text appears.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum WordUse {
    /// In a message: new, edited or forwarded.
    Message,
    /// In the profile of a room, or as the reason of a ban.
    Room,
    /// In the profile of a user, or as a nickname.
    Profile,
    /// In a user's status.
    Status,
    /// A reaction to a message.
    Reaction,
}

/// Texts that other users would see.
#[derive(Debug, PartialEq, Eq)]
pub struct ShownText<'a> {
    pub(super) what: WordUse,
    pub(super) room: Option<RoomId>,
    /// No text is empty.
    pub(super) texts: Vec<&'a str>,
    /// The custom data of a message.
    pub(super) custom: Option<&'a Custom>,
    /// Whether the webhook is asked without any text too: it may refuse by the user alone.
    is_always_asked: bool,
}

impl<'a> ShownText<'a> {
    fn new(what: WordUse, room: Option<RoomId>, texts: impl IntoIterator<Item = Option<&'a str>>) -> Self {
        let texts = texts.into_iter().flatten().filter(|text| !text.is_empty()).collect();
        Self { what, room, texts, custom: None, is_always_asked: true }
    }

    /// The same, but without any text the webhook is not asked.
    fn if_any(self) -> Self {
        Self { is_always_asked: false, ..self }
    }

    /// Adds the custom data of a message.
    fn with_custom(self, custom: Option<&'a Custom>) -> Self {
        Self { custom, ..self }
    }

    /// Adds the labels of buttons.
    fn with_labels(mut self, buttons: Option<&'a [Button]>) -> Self {
        self.texts.extend(buttons.into_iter().flatten().map(|button| button.label.as_str()));
        self
    }

    /// The whole text of a live message.
    pub(super) fn written_live(room: RoomId, text: &'a str) -> Self {
        Self::new(WordUse::Message, Some(room), [Some(text)])
    }

    /// Whether the webhook is asked about them.
    pub(super) fn is_for_webhook(&self) -> bool {
        self.what != WordUse::Reaction
            && (self.is_always_asked || !self.texts.is_empty() || self.custom.is_some())
    }

    /// The texts of a message that is forwarded to `room`.
    pub fn said_again(room: RoomId, text: &'a str, content: &'a row::Content) -> Self {
        let media = match content {
            row::Content::Image(media) | row::Content::Voice(media) | row::Content::File(media) => {
                Some(media)
            }
            row::Content::Text
            | row::Content::System
            | row::Content::Opaque { .. }
            | row::Content::Poll(_) => None,
        };
        let url = media.and_then(|media| match &media.place {
            row::MediaPlace::Url(url) => Some(url.as_str()),
            row::MediaPlace::Id(_) | row::MediaPlace::File(_) => None,
        });
        Self::new(WordUse::Message, Some(room), [Some(text), media.map(|media| media.name.as_str()), url])
    }

    /// The name of a file that is uploaded to `room`.
    pub fn file_name(room: RoomId, name: &'a str) -> Self {
        Self::new(WordUse::Message, Some(room), [Some(name)])
    }

    /// A message that a program posts to `room`, and the name that it shows.
    pub fn by_webhook(room: RoomId, text: &'a str, name: Option<&'a str>) -> Self {
        Self::new(WordUse::Message, Some(room), [Some(text), name])
    }

    /// What the preview of a web page shows, and its address.
    pub fn web_page(texts: impl IntoIterator<Item = &'a str>) -> Self {
        Self::new(WordUse::Message, None, texts.into_iter().map(Some))
    }

    /// All texts as one, a line each.
    pub(super) fn text(&self) -> String {
        self.texts.join("\n")
    }
}

impl<'a> From<&'a Send> for ShownText<'a> {
    fn from(send: &'a Send) -> Self {
        let media = match send.content.as_deref() {
            Some(Content::Image(media) | Content::Voice(media) | Content::File(media)) => Some(media),
            Some(Content::Poll(poll)) => {
                let texts = [&send.text].into_iter().chain(&poll.answers).map(|text| Some(text.as_str()));
                return Self::new(WordUse::Message, Some(send.room), texts)
                    .with_labels(send.buttons.as_deref())
                    .with_custom(send.custom.as_ref());
            }
            Some(Content::System {} | Content::Opaque { .. }) | None => None,
        };
        let (name, url) = (media.map(|media| media.name.as_str()), media.and_then(|m| m.url.as_deref()));
        let shown = Self::new(WordUse::Message, Some(send.room), [Some(send.text.as_str()), name, url])
            .with_labels(send.buttons.as_deref())
            .with_custom(send.custom.as_ref());
        if send.is_live() { shown.if_any() } else { shown }
    }
}

impl<'a> From<&'a ServerSend> for ShownText<'a> {
    fn from(send: &'a ServerSend) -> Self {
        Self::new(WordUse::Message, Some(send.room), [Some(send.text.as_str())])
            .with_labels(send.buttons.as_deref())
            .with_custom(send.custom.as_ref())
    }
}

/// Only the labels: the last part is checked together with the text before it.
impl<'a> From<&'a FinishMessage> for ShownText<'a> {
    fn from(finish: &'a FinishMessage) -> Self {
        Self::new(WordUse::Message, Some(finish.room), [])
            .with_labels(finish.buttons.as_deref())
            .with_custom(finish.custom.as_ref())
            .if_any()
    }
}

impl<'a> From<&'a OwnCommands> for ShownText<'a> {
    fn from(set: &'a OwnCommands) -> Self {
        let texts = set.commands.iter();
        let texts =
            texts.flat_map(|it| [Some(it.name.as_str()), Some(it.description.as_str()), it.usage.as_deref()]);
        Self::new(WordUse::Profile, None, texts).if_any()
    }
}

impl<'a> From<&'a PutServerUser> for ShownText<'a> {
    fn from(ask: &'a PutServerUser) -> Self {
        let (user, name) = (ask.user.as_deref(), ask.name.as_ref().map(|name| name.as_str()));
        Self::new(WordUse::Profile, None, [user, name]).if_any()
    }
}

impl<'a> From<&'a MakeServerRoom> for ShownText<'a> {
    fn from(make: &'a MakeServerRoom) -> Self {
        let topic = make.topic.as_ref().map(|topic| topic.as_str());
        Self::new(WordUse::Room, None, [Some(make.title.as_str()), topic]).if_any()
    }
}

impl<'a> From<&'a SetServerRoom> for ShownText<'a> {
    fn from(set: &'a SetServerRoom) -> Self {
        let title = set.title.as_ref().map(|title| title.as_str());
        let topic = set.topic.as_ref().map(|topic| topic.as_str());
        Self::new(WordUse::Room, Some(set.room), [title, topic]).if_any()
    }
}

impl<'a> From<&'a Edit> for ShownText<'a> {
    fn from(edit: &'a Edit) -> Self {
        Self::new(WordUse::Message, Some(edit.room), [edit.text.as_deref()])
            .with_labels(edit.buttons.as_deref())
            .with_custom(edit.custom.as_ref())
    }
}

impl<'a> From<&'a React> for ShownText<'a> {
    fn from(react: &'a React) -> Self {
        Self::new(WordUse::Reaction, Some(react.room), [Some(react.emoji.as_str())])
    }
}

impl<'a> From<&'a CreateRoom> for ShownText<'a> {
    fn from(create: &'a CreateRoom) -> Self {
        let title = create.title.as_ref().map(|title| title.as_str());
        let topic = create.topic.as_ref().map(|topic| topic.as_str());
        Self::new(WordUse::Room, None, [title, topic])
    }
}

impl<'a> From<&'a SetRoom> for ShownText<'a> {
    fn from(set: &'a SetRoom) -> Self {
        let title = set.title.as_ref().map(|title| title.as_str());
        let topic = set.topic.as_ref().map(|topic| topic.as_str());
        let picture = set.picture.as_ref().map(|picture| picture.as_str());
        Self::new(WordUse::Room, Some(set.room), [title, topic, picture])
    }
}

impl<'a> From<&'a Ban> for ShownText<'a> {
    fn from(ban: &'a Ban) -> Self {
        Self::new(WordUse::Room, Some(ban.room), [ban.reason.as_ref().map(|reason| reason.as_str())])
    }
}

impl<'a> From<&'a SetNickname> for ShownText<'a> {
    fn from(set: &'a SetNickname) -> Self {
        Self::new(WordUse::Profile, Some(set.room), [Some(set.nickname.as_str())]).if_any()
    }
}

impl<'a> From<&'a SetProfile> for ShownText<'a> {
    fn from(set: &'a SetProfile) -> Self {
        Self::new(WordUse::Profile, None, [Some(set.display_name.as_str())])
    }
}

impl<'a> From<&'a SignUp> for ShownText<'a> {
    fn from(ask: &'a SignUp) -> Self {
        let name = ask.display_name.as_ref().map(|name| name.as_str());
        Self::new(WordUse::Profile, None, [Some(ask.user.as_str()), name])
    }
}

impl<'a> From<&'a CreateBot> for ShownText<'a> {
    fn from(ask: &'a CreateBot) -> Self {
        let name = ask.display_name.as_ref().map(|name| name.as_str());
        Self::new(WordUse::Profile, None, [Some(ask.bot.as_str()), name])
    }
}

impl<'a> From<&'a CreateWebhook> for ShownText<'a> {
    fn from(ask: &'a CreateWebhook) -> Self {
        Self::new(WordUse::Room, Some(ask.room), [Some(ask.name.as_str())])
    }
}

impl<'a> From<&'a SetPresence> for ShownText<'a> {
    fn from(set: &'a SetPresence) -> Self {
        let status = set.status.as_ref();
        let text = status.and_then(|status| status.text.as_ref()).map(|text| text.as_str());
        let emoji = status.and_then(|status| status.emoji.as_ref()).map(|emoji| emoji.as_str());
        Self::new(WordUse::Status, None, [text, emoji])
    }
}

macro_rules! words {
    ([filtered $($rest:tt)*] $request:ident) => { Some($request.into()) };
    ([$other:tt $($rest:tt)*] $request:ident) => { words!([$($rest)*] $request) };
    ([] $request:ident) => { None };
}

macro_rules! define {
    ($( $chapter:literal { $(
        $(#[doc = $doc:literal])*
        $op:ident $name:literal $route:tt $types:tt $handler:path { $($marks:tt)* };
    )* } )*) => {
        /// The words of a request that other people will see. Those of `forward` are in the log.
        pub fn of(request: &Request) -> Option<ShownText<'_>> {
            let words = match request { $($( Request::$op(_request) => words!([$($marks)*] _request), )*)* };
            words.filter(|words: &ShownText<'_>| !words.texts.is_empty())
        }
    };
}

for_each_operation!(define);

#[cfg(test)]
mod tests {
    use madang_protocol::request::{ClientCommand, IncomingObject};

    use super::*;

    #[test]
    fn whatever_others_would_see_is_found() {
        let room = "01K9ZZZZZZZZZZZZZZZZZZZZZZ";
        let rows = [
            (r#""send":{"room":"R","cid":"c","text":"a"}"#, WordUse::Message, "a"),
            (
                r#""send":{"room":"R","cid":"c","text":"","content":{"type":"file","url":"https://x.y/z","name":"n"}}"#,
                WordUse::Message,
                "n\nhttps://x.y/z",
            ),
            (
                r#""send":{"room":"R","cid":"c","text":"q","content":{"type":"poll","answers":["a","b"]}}"#,
                WordUse::Message,
                "q\na\nb",
            ),
            (
                r#""send":{"room":"R","cid":"c","text":"a","buttons":[{"id":"i","label":"l"}],"custom":{"x":"y"}}"#,
                WordUse::Message,
                "a\nl",
            ),
            (
                r#""finish":{"room":"R","seq":1,"offset":0,"buttons":[{"id":"i","label":"l"}]}"#,
                WordUse::Message,
                "l",
            ),
            (
                r#""set_commands":{"commands":[{"name":"n","description":"d","usage":"u"}]}"#,
                WordUse::Profile,
                "n\nd\nu",
            ),
            (r#""server_user":{"subject":"7","user":"jun","name":"d"}"#, WordUse::Profile, "jun\nd"),
            (r#""server_room":{"key":"k","title":"t","topic":"u"}"#, WordUse::Room, "t\nu"),
            (r#""edit":{"room":"R","seq":1,"text":"b"}"#, WordUse::Message, "b"),
            (r#""react":{"room":"R","seq":1,"emoji":"word"}"#, WordUse::Reaction, "word"),
            (r#""create_room":{"kind":"open","title":"t","topic":"u"}"#, WordUse::Room, "t\nu"),
            (r#""set_room":{"room":"R","topic":"u","picture":"p"}"#, WordUse::Room, "u\np"),
            (r#""ban":{"room":"R","user":"jun","reason":"r"}"#, WordUse::Room, "r"),
            (r#""set_profile":{"display_name":"d"}"#, WordUse::Profile, "d"),
            (
                r#""sign_up":{"user":"jun","password":"12345678","display_name":"d"}"#,
                WordUse::Profile,
                "jun\nd",
            ),
            (r#""set_presence":{"status":{"text":"s","emoji":"e"}}"#, WordUse::Status, "s\ne"),
        ];
        for (asked, what, text) in rows {
            let json = format!(r#"{{"id":1,{}}}"#, asked.replace("\"R\"", &format!("\"{room}\"")));
            let IncomingObject::Command(ClientCommand { request, .. }) =
                IncomingObject::parse(&json).unwrap()
            else {
                panic!("{json}")
            };
            let words = of(&request).unwrap_or_else(|| panic!("no words in {json}"));
            assert_eq!((words.what, words.text().as_str()), (what, text), "{json}");
        }
    }
}

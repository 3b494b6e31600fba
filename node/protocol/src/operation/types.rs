//! The types that are generated from the table of operations: operations, requests and answers.

use madang_model::id::RoomId;
use serde::{Deserializer, Serialize, Serializer};
use serde_path_to_error::Track;
use utoipa::ToSchema;
use utoipa::openapi::{RefOr, Schema};

use super::for_each_operation;
use super::marks::{AnswerSize, OperationPlace};
use super::written::WrittenResponse;
use crate::accounts::{invitations::*, passwords::*, reset_links::*, second_factor::*, *};
use crate::bots::{commands::*, *};
use crate::custom::Custom;
use crate::error::ApiError;
use crate::fields::{Check, PageLimit};
use crate::files::*;
use crate::json;
use crate::messages::{annotations::*, buttons::*, live::*, polls::*, reading::*, saved::*, *};
use crate::people::{notifications::*, presence::*, *};
use crate::rooms::{moderation::*, sections::*, *};
use crate::search::*;
use crate::secret::*;
use crate::server::{notifications::*, *};
use crate::staff::{accounts::*, audit::*, community::*, rooms::*, suspension::*, tunables::*, *};
use crate::watching::*;
use crate::web_previews::*;
use crate::webhooks::*;

/// Named schemas that others refer to.
pub type Schemas = Vec<(String, RefOr<Schema>)>;

macro_rules! room {
    ([in_room $($rest:tt)*] $request:ident) => { Some($request.room) };
    ([$other:tt $($rest:tt)*] $request:ident) => { room!([$($rest)*] $request) };
    ([] $request:ident) => { None };
}

macro_rules! define {
    ($( $chapter:literal { $(
        $(#[doc = $doc:literal])*
        $op:ident $name:literal $route:tt ($request:ty => $response:ty) $handler:path { $($marks:tt)* };
    )* } )*) => {
        /// The operations of the protocol.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        pub enum Operation {
            $($( $(#[doc = $doc])* $op, )*)*
        }

        /// A request of a client.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum Request {
            $($( $(#[doc = $doc])* $op($request), )*)*
        }

        /// The answer to a request.
        #[derive(Debug, Clone, PartialEq)]
        pub enum Response {
            $($( $(#[doc = $doc])* $op($response), )*)*
            /// The response of another node, to any operation.
            Written(WrittenResponse),
        }

        impl Operation {
            /// All operations, in the order of the table.
            pub const ALL: &'static [Self] = &[$($( Self::$op, )*)*];

            /// Its name in the protocol.
            pub const fn name(self) -> &'static str {
                match self { $($( Self::$op => $name, )*)* }
            }

            /// The operation with this name.
            pub fn from_name(name: &str) -> Option<Self> {
                match name { $($( $name => Some(Self::$op), )*)* _ => None }
            }

            /// The title of the page in `docs/api` that describes it.
            pub const fn chapter(self) -> &'static str {
                match self { $($( Self::$op => $chapter, )*)* }
            }

            /// The comment of its row, from which the API reference is made.
            pub const fn doc(self) -> &'static str {
                match self { $($( Self::$op => concat!($($doc, "\n"),*), )*)* }
            }

            /// The schema of its request.
            pub fn request_schema(self) -> RefOr<Schema> {
                match self { $($( Self::$op => <$request as utoipa::PartialSchema>::schema(), )*)* }
            }

            /// The name and schema of its answer.
            pub fn response_schema(self) -> (String, RefOr<Schema>) {
                match self {
                    $($( Self::$op => (
                        <$response as ToSchema>::name().into_owned(),
                        <$response as utoipa::PartialSchema>::schema(),
                    ), )*)*
                }
            }

            /// Adds the schemas that request and answer refer to.
            pub fn collect_schemas(self, into: &mut Schemas) {
                match self {
                    $($( Self::$op => {
                        <$request as ToSchema>::schemas(into);
                        <$response as ToSchema>::schemas(into);
                    } )*)*
                }
            }
        }

        impl Request {
            /// The operation that this requests.
            pub const fn operation(&self) -> Operation {
                match self { $($( Self::$op(_) => Operation::$op, )*)* }
            }

            /// The room in its path.
            pub const fn room_in_path(&self) -> Option<RoomId> {
                match self { $($( Self::$op(_request) => room!([$($marks)*] _request), )*)* }
            }

            /// Private, so that its copy for each deserializer is compiled here, and not again with each caller.
            fn read_from<'de, D: Deserializer<'de>>(operation: Operation, from: D, written: Option<&[u8]>) -> Result<Self, ApiError> {
                match operation {
                    $($( Operation::$op => Ok(Self::$op(read_fields::<$request, D>(from, written)?)), )*)*
                }
            }

            /// Reads the fields of `operation` from a JSON tree.
            ///
            /// # Errors
            /// `bad_request`, with the name of the field.
            pub fn read(operation: Operation, tree: serde_json::Value) -> Result<Self, ApiError> {
                Self::read_from(operation, tree, None)
            }

            /// The same for a tree that was parsed from `written`. It takes `custom` as it stands there.
            ///
            /// # Errors
            /// As [`read`](Self::read); `too_large` for `custom`.
            pub fn read_parsed(operation: Operation, tree: serde_json::Value, written: &[u8]) -> Result<Self, ApiError> {
                Self::read_from(operation, tree, Some(written))
            }

            /// Reads the fields of `operation` from a query string.
            ///
            /// # Errors
            /// As [`read`](Self::read).
            pub fn read_query(operation: Operation, query: &str) -> Result<Self, ApiError> {
                Self::read_from(operation, serde_urlencoded::Deserializer::new(form_urlencoded::parse(query.as_bytes())), None)
            }

            /// Reads the fields of `operation` from a JSON text.
            ///
            /// # Errors
            /// As [`read`](Self::read).
            pub fn read_text(operation: Operation, text: &str) -> Result<Self, ApiError> {
                match Self::read_from(operation, &mut serde_json::Deserializer::from_str(text), None) {
                    // Rare, so the slower way through a tree is only taken now.
                    Err(error) if json::is_fraction_error(&error.message) => match json::parse_strict(text.as_bytes()) {
                        Ok(tree) => Self::read_parsed(operation, tree, text.as_bytes()),
                        Err(twice) => Err(ApiError::bad_request(json::strip_position(&twice.to_string()))),
                    },
                    read => read,
                }
            }
        }

        impl Response {
            /// The operation that this answers.
            pub const fn operation(&self) -> Operation {
                match self {
                    $($( Self::$op(_) => Operation::$op, )*)*
                    Self::Written(written) => written.operation,
                }
            }
        }

        /// The answer object itself, without the operation's name.
        impl Serialize for Response {
            fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                match self {
                    $($( Self::$op(answer) => answer.serialize(to), )*)*
                    Self::Written(written) => written.json.serialize(to),
                }
            }
        }
    };
}

for_each_operation!(define);

impl Operation {
    /// The number of items on a page: the client's `limit`, or else the default in the table.
    pub fn page_items<const MAX: u32>(self, limit: Option<PageLimit<MAX>>) -> usize {
        let default = match self.answer_size() {
            AnswerSize::Pages(items) => items,
            AnswerSize::Small | AnswerSize::Large => 1,
        };
        usize::try_from(limit.map_or(default, PageLimit::get)).unwrap_or(usize::MAX)
    }
}

impl Request {
    /// The room that it is about, unless it runs at the [entry](OperationPlace::Entry).
    pub fn room(&self) -> Option<RoomId> {
        self.room_in_path().filter(|_| self.operation().place() != OperationPlace::Entry)
    }
}

/// Reads one request type and checks its fields against each other. `written`: the text of which `from` is a tree.
fn read_fields<'de, T, D>(from: D, written: Option<&[u8]>) -> Result<T, ApiError>
where
    T: serde::Deserialize<'de> + Check,
    D: Deserializer<'de>,
{
    let mut track = Track::new();
    let mut fields = match T::deserialize(serde_path_to_error::Deserializer::new(from, &mut track)) {
        Ok(fields) => fields,
        Err(error) => return Err(unreadable(track, &error)),
    };
    fields.check().map_err(ApiError::bad_request)?;
    if let Some(custom) = fields.custom() {
        if let Some(exact) = written.map(Custom::written_in).transpose()?.flatten() {
            *custom = exact;
        }
        custom.check_size()?;
    }
    Ok(fields)
}

/// Not generic, so that it is compiled once for all requests.
#[cold]
#[inline(never)]
fn unreadable(track: Track, error: &dyn std::fmt::Display) -> ApiError {
    let path = track.path().to_string();
    let reason = json::describe_as_json_error(json::strip_position(&error.to_string()));
    // serde itself names missing and unknown fields; the path is then that of the object around them.
    ApiError::bad_request(if path == "." || reason.contains(&format!("`{path}`")) {
        reason
    } else {
        format!("field `{path}`: {reason}")
    })
}

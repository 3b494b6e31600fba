//! The macro that turns a table of reads into their queries, their responses and the methods of `ShardReader`.

use std::fmt::Debug;

use crate::error::ClusterError;

/// Declares a query enum, its response enum, and one read for each row:
///
/// ```text
/// reads! {
///     RoomsQuery => RoomsResponse;
///
///     /// The stored ban of a user.
///     pub fn ban(room: &RoomId, user: &UserId) -> Option<BanRow>,
///         wire: "3" Ban(room: RoomId, user: UserId) => "3" Ban,
///         scope: of_room(room), many_rows: false,
///         read: |local| local.ban(room, user);
/// }
/// ```
///
/// - The first line becomes a method of `ShardReader`. It is `async` and returns a `Result`.
/// - `wire` has the variants of the query and of the response, each after its number (its serde name). They are sent
///   between nodes, so **numbers, fields and brackets never change**: `Ban(x)` and `Ban { x }` have different bytes. The
///   fields have the names of the method's parameters. A response without a number is that of another row.
/// - `scope` is a constructor of `QueryScope`: whose rows are read, so that the read notices a split.
/// - `many_rows` says whether the read runs on a blocking thread.
/// - `read` reads the rows from a `LocalReader`.
///
/// The last three get the query's fields by reference. Before the rows, a line such as
/// `"40" Rooms(RoomsQuery => RoomsResponse);` nests another table under one number.
macro_rules! reads {
    (
        $Query:ident => $Response:ident;
        $($table_number:literal $table:ident($TableQuery:ident => $TableResponse:ident);)*
        $(
            $(#[$doc:meta])+
            $visibility:vis fn $method:ident($($parameter:ident: $Parameter:ty),*) -> $Found:ty,
            wire: $number:literal $variant:ident
                $(($($element:ident: $Element:ty),+))?
                $({ $($(#[$field_attribute:meta])* $field:ident: $Field:ty),+ })?
                => $($response_number:literal)? $response:ident,
            scope: $scope:ident($($scope_of:expr)?), many_rows: $many_rows:expr,
            read: |$local:ident| $read:expr;
        )+
    ) => {
        #[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        pub(crate) enum $Query {
            $(#[serde(rename = $table_number)] $table($TableQuery),)*
            $(
                #[serde(rename = $number)]
                $variant $(($($Element),+))? $({ $($(#[$field_attribute])* $field: $Field),+ })?,
            )+
        }

        #[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        pub(crate) enum $Response {
            $(#[serde(rename = $table_number)] $table($TableResponse),)*
            $($(#[serde(rename = $response_number)] $response($Found),)?)+
        }

        impl $Query {
            #[allow(unused_variables, reason = "each arm binds all fields")]
            pub(super) fn scope(&self) -> super::QueryScope {
                match self {
                    $(Self::$table(query) => query.scope(),)*
                    $(Self::$variant $(($($element),+))? $({ $($field),+ })? => {
                        super::QueryScope::$scope($($scope_of)?)
                    })+
                }
            }

            #[allow(unused_variables, reason = "each arm binds all fields")]
            pub(super) fn reads_many_rows(&self) -> bool {
                match self {
                    $(Self::$table(query) => query.reads_many_rows(),)*
                    $(Self::$variant $(($($element),+))? $({ $($field),+ })? => $many_rows,)+
                }
            }

            pub(super) fn read(&self, local: &super::LocalReader) -> Result<$Response, super::ClusterError> {
                match self {
                    $(Self::$table(query) => query.read(local).map($Response::$table),)*
                    $(Self::$variant $(($($element),+))? $({ $($field),+ })? => {
                        let $local = local;
                        let found: Result<$Found, super::ClusterError> = $read;
                        found.map($Response::$response)
                    })+
                }
            }
        }

        impl super::ShardReader {
            $(
                $(#[$doc])+
                $visibility async fn $method(
                    &self,
                    $($parameter: $Parameter),*
                ) -> Result<$Found, super::ClusterError> {
                    let query = $Query::$variant
                        $(($(super::read_table::IntoField::into_field($element)),+))?
                        $({ $($field: super::read_table::IntoField::into_field($field)),+ })?;
                    match self.read(query.into()).await?.try_into() {
                        Ok($Response::$response(found)) => Ok(found),
                        other => Err(super::read_table::wrong_response(&other)),
                    }
                }
            )+
        }

        $(
            impl From<$TableQuery> for $Query {
                fn from(query: $TableQuery) -> Self {
                    Self::$table(query)
                }
            }

            impl TryFrom<$Response> for $TableResponse {
                type Error = Box<$Response>;

                fn try_from(response: $Response) -> Result<Self, Self::Error> {
                    match response {
                        $Response::$table(response) => Ok(response),
                        other => Err(Box::new(other)),
                    }
                }
            }
        )*
    };
}
pub(super) use reads;

/// Makes a parameter of a read a field of its query: what is borrowed is cloned, the rest is moved.
pub(super) trait IntoField<Field> {
    fn into_field(self) -> Field;
}

impl<T> IntoField<T> for T {
    fn into_field(self) -> T {
        self
    }
}

impl<T: Clone> IntoField<T> for &T {
    fn into_field(self) -> T {
        self.clone()
    }
}

impl<T: Clone> IntoField<Option<T>> for Option<&T> {
    fn into_field(self) -> Option<T> {
        self.cloned()
    }
}

impl IntoField<String> for &str {
    fn into_field(self) -> String {
        self.to_owned()
    }
}

pub(super) fn wrong_response(response: &dyn Debug) -> ClusterError {
    ClusterError::Unavailable { why: format!("a replica sent the response to another query: {response:?}") }
}

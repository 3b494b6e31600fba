//! Which method and path stand for which operation.

use actix_web::http::Method;
use madang_protocol::Operation;
use madang_protocol::operation::for_each_operation;

/// One operation over HTTP.
#[derive(Debug, Clone)]
pub struct Route {
    /// The operation.
    pub operation: Operation,
    /// The method.
    pub method: Method,
    /// The path; `{…}` are fields of the request.
    pub path: &'static str,
    /// The status of a successful answer.
    pub status: u16,
}

macro_rules! define {
    ($( $chapter:literal { $(
        $(#[doc = $doc:literal])*
        $op:ident $name:literal [$($method:ident $path:literal $status:literal)?] $types:tt $handler:path { $($marks:tt)* };
    )* } )*) => {
        /// Every operation but `connect`, which only WebSocket has.
        pub static ROUTES: &[Route] = &[$($($(
            Route { operation: Operation::$op, method: Method::$method, path: $path, status: $status },
        )?)*)*];
    };
}

for_each_operation!(define);

//! The routes that are no operations. Each decides the two marks that have no default in the table of operations.
//!
//! OpenAPI can describe only a route of this table, and a test fails for a route that it does not describe.

use madang_protocol::operation::{ClosedRule, WayIn};
use madang_protocol::server::Permission;

macro_rules! plain_routes {
    ($(
        $route:ident $name:literal [$method:ident $path:literal]
            { closed: $closed:ident $(($permission:ident))?, way_in: $way_in:ident };
    )*) => {
        /// A route that is no operation.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum PlainRoute {
            $( #[doc = concat!("`", stringify!($method), " ", $path, "`")] $route, )*
        }

        impl PlainRoute {
            /// All of them.
            pub const ALL: &'static [Self] = &[$(Self::$route),*];

            /// Its id in OpenAPI.
            pub const fn name(self) -> &'static str {
                match self { $( Self::$route => $name, )* }
            }

            /// Its method.
            pub const fn method(self) -> &'static str {
                match self { $( Self::$route => stringify!($method), )* }
            }

            /// The pattern of its path.
            pub const fn path(self) -> &'static str {
                match self { $( Self::$route => $path, )* }
            }

            /// What it needs on a closed server.
            pub const fn closed_rule(self) -> ClosedRule {
                match self { $( Self::$route => ClosedRule::$closed$((Permission::$permission))?, )* }
            }

            /// Whether it gives or takes a way into an account.
            pub const fn way_in(self) -> WayIn {
                match self { $( Self::$route => WayIn::$way_in, )* }
            }
        }

        $(const _: () = assert!(
            matches!(PlainRoute::$route.closed_rule(), ClosedRule::Nothing | ClosedRule::May(_))
                && !matches!(PlainRoute::$route.way_in(), WayIn::Fresh),
            "only the dispatch checks this mark: make the route an operation"
        );)*
    };
}

plain_routes! {
    UploadFile "upload_file" [POST "/v1/rooms/{room}/files"] { closed: May(UploadFiles), way_in: No };
    DownloadFile "download_file" [GET "/v1/rooms/{room}/files/{file}"] { closed: Nothing, way_in: No };
    WebPicture "web_picture" [GET "/v1/web-pictures"] { closed: Nothing, way_in: No };
    SetPicture "set_picture" [PUT "/v1/me/picture"] { closed: May(SetPicture), way_in: No };
    Picture "picture" [GET "/v1/users/{user}/picture/{picture}"] { closed: Nothing, way_in: No };
    Export "export" [GET "/v1/me/export"] { closed: Nothing, way_in: No };
    SetRoomPicture "set_room_picture" [PUT "/v1/rooms/{room}/picture"] { closed: May(UploadFiles), way_in: No };
    RoomPicture "room_picture" [GET "/v1/rooms/{room}/picture/{picture}"] { closed: Nothing, way_in: No };
    SetLogo "set_logo" [PUT "/v1/community/logo"] { closed: Nothing, way_in: No };
    Logo "logo" [GET "/v1/community/logo"] { closed: Nothing, way_in: No };
    BeginUpload "begin_upload" [POST "/v1/rooms/{room}/uploads"] { closed: May(UploadFiles), way_in: No };
    UploadOffset "upload_offset" [HEAD "/v1/rooms/{room}/uploads/{file}"] { closed: Nothing, way_in: No };
    ContinueUpload "continue_upload" [PATCH "/v1/rooms/{room}/uploads/{file}"] { closed: May(UploadFiles), way_in: No };
    RemoveUpload "remove_upload" [DELETE "/v1/rooms/{room}/uploads/{file}"] { closed: Nothing, way_in: No };
    DescribeUploads "describe_uploads" [OPTIONS "/v1/rooms/{room}/uploads"] { closed: Nothing, way_in: No };
    DescribeUpload "describe_upload" [OPTIONS "/v1/rooms/{room}/uploads/{file}"] { closed: Nothing, way_in: No };
    Poll "poll" [GET "/v1/poll"] { closed: Nothing, way_in: No };
    Stream "stream" [GET "/v1/stream"] { closed: Nothing, way_in: No };
    Websocket "websocket" [GET "/v1/ws"] { closed: Nothing, way_in: No };
    Stomp "stomp" [GET "/v1/stomp"] { closed: Nothing, way_in: Proves };
    BeginOpenidLogin "begin_openid_login" [GET "/v1/openid/login"] { closed: Nothing, way_in: No };
    FinishOpenidLogin "finish_openid_login" [GET "/v1/openid/callback"] { closed: Nothing, way_in: Proves };
    OpenidSession "openid_session" [POST "/v1/openid/session"] { closed: Nothing, way_in: Proves };
    OpenidReauthenticate "openid_reauthenticate" [POST "/v1/openid/reauthenticate"] { closed: Nothing, way_in: Proves };
    PostByWebhook "post_by_webhook" [POST "/v1/hooks/{code}"] { closed: Nothing, way_in: No };
    TuneCluster "tune_cluster" [PATCH "/v1/cluster/tunables"] { closed: Nothing, way_in: No };
    Livez "livez" [GET "/livez"] { closed: Nothing, way_in: No };
    Readyz "readyz" [GET "/readyz"] { closed: Nothing, way_in: No };
    Metrics "metrics" [GET "/metrics"] { closed: Nothing, way_in: No };
    Openapi "openapi" [GET "/v1/openapi.json"] { closed: Nothing, way_in: No };
    Cluster "cluster" [GET "/v1/cluster"] { closed: Nothing, way_in: No };
    ClusterRooms "cluster_rooms" [GET "/v1/cluster/rooms"] { closed: Nothing, way_in: No };
    ClusterTunables "cluster_tunables" [GET "/v1/cluster/tunables"] { closed: Nothing, way_in: No };
}

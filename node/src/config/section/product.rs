//! The section of the product that embeds madang.

use madang_protocol::server::Permission;

use crate::config::setting::{ValueShape, section};

section! {
    /// The product whose server uses madang with a server key.
    ProductSettings = "product" {
        /// Closes the server for a product: nobody can sign up, whatever `auth.sign_up` says, and users see and reach only
        /// those with whom they share a room.
        closed: bool = false, ValueShape::Flag, Restart, Rule(Highest), Common;
        /// What all users of a closed server may do: any of `find_people`, `create_rooms`, `rename`, `leave_rooms`,
        /// `create_bots` and `delete_account`. `server_user` allows more for one user.
        users_may: Vec<Permission> = Vec::new(), ValueShape::List("permissions"), Restart, Rule(Intersection);
        /// What users of a closed server may not do, unless `server_user` allows it for one: any of `set_picture`,
        /// `set_status`, `edit_messages`, `delete_messages` and `upload_files`. It takes precedence over `users_may`.
        users_may_not: Vec<Permission> = Vec::new(), ValueShape::List("permissions"), Restart, Rule(Union);
        /// Whether a user needs the right `delete_others` to delete what a server key has sent in that user's name. On a
        /// closed server that is always so.
        protect_sent: bool = false, ValueShape::Flag, Restart, Rule(Highest);
        /// The display name of the system user, which notifications show as the sender of the product's messages.
        name: String = "Server".to_owned(), ValueShape::Text("name"), Restart, Cluster;
    }
}

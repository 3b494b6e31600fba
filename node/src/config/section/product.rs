//! The section of the product that embeds madang.

use madang_protocol::server::Permission;

use crate::config::setting::{ValueShape, section};

section! {
    /// The product whose server uses madang with a server key.
    ProductSettings = "product" {
        /// Closes the server for a product: nobody can sign up, whatever `auth.sign_up` says, and users see and reach only
        /// those with whom they share a room. Give all nodes the same.
        closed: bool = false, ValueShape::Flag, Restart, Common;
        /// What all users of a closed server may do: any of `find_people`, `create_rooms`, `rename`, `leave_rooms` and
        /// `create_bots`. `server_user` allows more for one user. Give all nodes the same.
        users_may: Vec<Permission> = Vec::new(), ValueShape::List("permissions"), Restart;
        /// The display name of the system user, which notifications show as the sender of the product's messages. Give all
        /// nodes the same.
        name: String = "Server".to_owned(), ValueShape::Text("name"), Restart;
    }
}

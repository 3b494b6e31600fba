//! The section of the product that embeds madang.

use crate::config::setting::{ValueShape, section};

section! {
    /// The product whose server uses madang with a server key.
    ProductSettings = "product" {
        /// The display name of the system user, which notifications show as the sender of the product's messages. Give all
        /// nodes the same.
        name: String = "Server".to_owned(), ValueShape::Text("name"), Restart;
    }
}

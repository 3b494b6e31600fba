//! Values that the first release took and that mean nothing good. They are taken as it took them, with a warning: no
//! node may stop for them in the middle of an upgrade.

use config::{Value, ValueKind};

use crate::client::WebOrigin;

/// The value of the setting `key` without what cannot be used.
pub(super) fn usable(key: &str, mut value: Value, warnings: &mut Vec<String>) -> Value {
    match (key, &mut value.kind) {
        ("node.data_dir", ValueKind::String(folder)) if folder.is_empty() => {
            warnings.push(
                "node.data_dir is empty, so the data is in the working folder: name a folder".to_owned(),
            );
            folder.push('.');
        }
        ("http.allowed_origins", ValueKind::Array(origins)) => origins.retain(|origin| {
            let origin = origin.to_string();
            let wrong = origin.parse::<WebOrigin>().err().filter(|_| is_like_origin(&origin));
            warnings.extend(wrong.iter().map(|wrong| format!("ignored: {key}: {wrong}")));
            wrong.is_none()
        }),
        _ => {}
    }
    value
}

/// All that the first release asked of an origin.
fn is_like_origin(text: &str) -> bool {
    let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://")).unwrap_or_default();
    !host.is_empty() && !host.contains(['/', '?', '#', '@', ' ', '*'])
}

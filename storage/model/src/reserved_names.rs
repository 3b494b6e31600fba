//! User names that nobody can get.

use crate::id::UserId;

/// The name under which the lists of the staff show what operators did. Nobody can sign up with it.
pub const OPERATOR_NAME: &str = "operator";

/// User names that nobody can get: clients use them to mention everybody in a room, or may do so later. Accounts that
/// already have such a name keep it.
const RESERVED_USER_NAMES: [&str; 5] = ["all", "channel", "everybody", "everyone", "here"];

/// Refuses a user name that nobody can get.
pub fn check_new_name(user: &UserId) -> Result<(), String> {
    if user.as_str() == OPERATOR_NAME {
        return Err(format!("`{user}` stands for those who run this server; choose another name"));
    }
    if *user == UserId::of_webhooks() {
        return Err(format!("`{user}` stands for all webhooks; choose another name"));
    }
    if RESERVED_USER_NAMES.contains(&user.as_str()) {
        return Err(format!("`@{user}` calls everybody in a room; choose another name"));
    }
    Ok(())
}

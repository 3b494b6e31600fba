//! `madang user`: lists accounts, gives new passwords, suspends users and appoints staff.

mod invitations;
mod notifications;
mod report;
mod reset_link;
mod text;

use std::io::IsTerminal;
use std::time::Duration;

use anyhow::bail;
use clap::{Subcommand, ValueEnum};
use madang_model::id::{LinkId, UserId};
use madang_model::row::StaffRole;
use madang_protocol::fields::DisplayName;
use madang_service::service::import::{self, AccountGrant, ImportRequest};
use madang_service::service::operators::client;

use super::contact::{ContactFlags, OperatorContact};
use super::wait;
use crate::cli::confirmation::is_yes;
use crate::cli::output::{CommandEnd, note, print};
pub(in crate::cli) use text::date;

use report::{AccountReport, AccountsReport, DetailsReport, PasswordReport};

/// Accounts that a list shows if no number is given.
const SHOWN: u32 = 50;
/// Accounts that a list shows at most.
const SHOWN_MAX: u32 = 200;
/// The longest reason of a suspension, in bytes.
const REASON_BYTES_MAX: usize = 200;

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum UserAction {
    /// List all accounts, or those whose name begins with a given text.
    List {
        /// The beginning of a user name, or of a word of a display name
        search: Option<String>,

        /// Number of accounts to show, at most 200
        #[arg(long, value_name = "ACCOUNTS", default_value_t = SHOWN,
              value_parser = clap::value_parser!(u32).range(1..=i64::from(SHOWN_MAX)))]
        limit: u32,

        /// Show the next page of a list. The previous page ends with the value to pass
        #[arg(long, value_name = "TEXT")]
        next: Option<String>,

        #[command(flatten)]
        output: Output,
    },
    /// Show an account: devices, rooms, role, suspension, and why its last notifications were sent or not.
    Show {
        #[command(flatten)]
        user: UserName,

        #[command(flatten)]
        output: Output,
    },
    /// Send a test push to a user's devices, and show the result of each.
    TestPush {
        #[command(flatten)]
        user: UserName,

        #[command(flatten)]
        output: Output,
    },
    /// Reset a user's password, and log out all their devices. The new password is printed only once.
    Password {
        #[command(flatten)]
        user: UserName,

        #[command(flatten)]
        output: Output,
    },
    /// Print a link with which a user chooses a new password. It works once, within 24 hours.
    ResetLink {
        #[command(flatten)]
        user: UserName,

        #[command(flatten)]
        output: Output,
    },
    /// Create an account, even if sign-up is closed. Its password is printed only once.
    Add {
        /// The user name
        #[arg(value_name = "NAME", value_parser = new_name)]
        user: UserId,

        /// The name that others see [default: the user name]
        #[arg(long, value_name = "TEXT", value_parser = display_name)]
        display_name: Option<String>,

        #[command(flatten)]
        output: Output,
    },
    /// Print the link with which the first admin signs up. It works once, and only while there is no admin.
    FirstAdmin {
        #[command(flatten)]
        output: Output,
    },
    /// Create an invitation to sign up, and print its link.
    Invite {
        /// How many people may sign up with it
        #[arg(long, value_name = "PEOPLE", default_value_t = 1,
              value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
        uses: u32,

        /// For how long it is valid, such as 12h or 30d
        #[arg(long = "for", value_name = "TIME", default_value = "7d", value_parser = lasting)]
        lasting: Duration,

        #[command(flatten)]
        output: Output,
    },
    /// List the valid invitations to sign up, or revoke one.
    Invitations {
        /// Revoke the invitation with this id
        #[arg(long, value_name = "INVITATION", value_parser = LinkId::parse, conflicts_with = "json")]
        revoke: Option<LinkId>,

        #[command(flatten)]
        output: Output,
    },
    /// Suspend a user: log out all their devices, and refuse logins until the suspension ends.
    Suspend {
        #[command(flatten)]
        user: UserName,

        /// For how long, such as 12h or 7d [default: until `madang user restore`]
        #[arg(long = "for", value_name = "TIME", value_parser = lasting)]
        lasting: Option<Duration>,

        /// The reason, which the user sees when trying to log in
        #[arg(long, value_name = "TEXT", default_value = "", value_parser = reason)]
        reason: String,

        #[command(flatten)]
        contact: ContactFlags,
    },
    /// Lift the suspension of a user.
    Restore {
        #[command(flatten)]
        user: UserName,

        #[command(flatten)]
        contact: ContactFlags,
    },
    /// Delete an account permanently. Its name is never reused.
    Delete {
        #[command(flatten)]
        user: UserName,

        /// Erase its messages, files and reactions too. Otherwise they remain, shown as from a deleted user
        #[arg(long)]
        messages: bool,

        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,

        #[command(flatten)]
        contact: ContactFlags,
    },
    /// After `madang user delete`, let a user of single sign-on log in again, with a new, empty account.
    Readmit {
        #[command(flatten)]
        user: UserName,

        #[command(flatten)]
        contact: ContactFlags,
    },
    /// Let a user of single sign-on log in to an existing account.
    Subject {
        #[command(flatten)]
        user: UserName,

        /// The `sub` that `openid.issuer`, or else `jwt.issuer`, gives the user
        subject: String,

        /// Also if the account has another subject, or the subject another account. Whoever loses one is logged out
        #[arg(long)]
        replace: bool,

        #[command(flatten)]
        contact: ContactFlags,
    },
    /// Remove the second factor of a user who has lost the authenticator app and the recovery codes.
    RemoveSecondFactor {
        #[command(flatten)]
        user: UserName,

        #[command(flatten)]
        contact: ContactFlags,
    },
    /// Make a user an admin or a moderator, or remove them from the staff.
    Admin {
        #[command(flatten)]
        user: UserName,

        /// The role. Moderators handle reports and suspend users; admins also appoint staff
        #[arg(value_enum, default_value_t = GivenRole::Admin)]
        role: GivenRole,

        #[command(flatten)]
        contact: ContactFlags,
    },
}

/// The account that a command is about.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct UserName {
    /// The user name
    #[arg(value_name = "NAME", value_parser = UserId::typed)]
    user: UserId,
}

/// How a command prints, and whom it asks.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct Output {
    /// Print one JSON object, for programs
    #[arg(long)]
    pub(super) json: bool,

    #[command(flatten)]
    pub(super) contact: ContactFlags,
}

/// A role in the staff.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum GivenRole {
    Admin,
    Moderator,
    None,
}

/// Reads a duration such as `30m`, `12h` or `7d`.
fn lasting(text: &str) -> Result<Duration, String> {
    let wrong = || format!("`{text}` is not a time such as 30m, 12h or 7d");
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let number: u32 = digits.parse().map_err(|_| wrong())?;
    let unit_s: u64 = match text.get(digits.len()..) {
        Some("m") => 60,
        Some("h") => 3_600,
        Some("d") => 86_400,
        _ => return Err(wrong()),
    };
    if number == 0 { Err(wrong()) } else { Ok(Duration::from_secs(unit_s * u64::from(number))) }
}

fn new_name(text: &str) -> Result<UserId, String> {
    let user = UserId::typed(text).map_err(|error| error.to_string())?;
    madang_model::reserved_names::check_new_name(&user).map(|()| user)
}

fn display_name(text: &str) -> Result<String, String> {
    serde_json::from_value::<DisplayName>(text.into())
        .map(|name| name.into_string())
        .map_err(|error| error.to_string())
}

fn reason(text: &str) -> Result<String, String> {
    match text.len() {
        0..=REASON_BYTES_MAX => Ok(text.to_owned()),
        bytes => Err(format!("it has {bytes} bytes; {REASON_BYTES_MAX} at most")),
    }
}

pub(in crate::cli) fn run(action: UserAction) -> anyhow::Result<CommandEnd> {
    match action {
        UserAction::List { search, limit, next, output } => list(search, limit, next, output),
        UserAction::Show { user: UserName { user }, output } => notifications::show(&user, output),
        UserAction::TestPush { user: UserName { user }, output } => notifications::test_push(&user, output),
        UserAction::Password { user: UserName { user }, output: Output { json, contact } } => {
            let mut contact = contact.open()?;
            let renew = async |node| client::renew_password(&node, user.clone()).await;
            let password = wait(async { Ok(contact.account(renew).await?) })?;
            let ended = shown(json, &PasswordReport::new(&user, password), text::password)?;
            note(&text::new_password_note(&user));
            Ok(ended)
        }
        UserAction::ResetLink { user, output } => reset_link::make(user.user, output),
        UserAction::Add { user, display_name, output: Output { json, contact } } => {
            let mut contact = contact.open()?;
            let add = async |node| client::add(&node, user.clone(), display_name.clone()).await;
            let password = wait(async { Ok(contact.account(add).await?) })?;
            let ended = shown(json, &PasswordReport::new(&user, password), text::password)?;
            note(&text::added_note(&user));
            Ok(ended)
        }
        UserAction::FirstAdmin { output: Output { json, contact } } => {
            invitations::first_admin(contact, json)
        }
        UserAction::Invite { uses, lasting, output: Output { json, contact } } => {
            invitations::invite(contact.open()?, uses, lasting, json)
        }
        UserAction::Invitations { revoke: Some(link), output: Output { contact, .. } } => {
            invitations::revoke(contact.open()?, link)
        }
        UserAction::Invitations { revoke: None, output: Output { json, contact } } => {
            invitations::list(contact.open()?, json)
        }
        UserAction::Suspend { user: UserName { user }, lasting, reason, contact } => {
            let for_ms = lasting.map(|time| u64::try_from(time.as_millis()).unwrap_or(u64::MAX));
            let suspend = async |node| client::suspend(&node, user.clone(), for_ms, reason.clone()).await;
            let mut contact = contact.open()?;
            wait(async { Ok(contact.account(suspend).await?) })?;
            said(&text::suspended(&user, for_ms))
        }
        UserAction::Restore { user: UserName { user }, contact } => {
            let mut contact = contact.open()?;
            wait(async {
                Ok(contact.account(async |node| client::restore(&node, user.clone()).await).await?)
            })?;
            said(&format!("{user} can log in\n"))
        }
        UserAction::Delete { user: UserName { user }, messages, yes, contact } => {
            let fate = if messages { MessageFate::Erased } else { MessageFate::Kept };
            delete(&user, fate, yes, contact.open()?)
        }
        UserAction::Readmit { user: UserName { user }, contact } => readmit(&user, contact.open()?),
        UserAction::Subject { user, subject, replace: replaces, contact } => {
            give_subject(user.user, contact, |issuer| AccountGrant::Subject { issuer, subject, replaces })
        }
        UserAction::RemoveSecondFactor { user, contact } => remove_second_factor(&user.user, contact.open()?),
        UserAction::Admin { user: UserName { user }, role, contact } => {
            let given = match role {
                GivenRole::Admin => Some(StaffRole::Admin),
                GivenRole::Moderator => Some(StaffRole::Moderator),
                GivenRole::None => None,
            };
            let mut contact = contact.open()?;
            let appoint = async |node| client::appoint(&node, user.clone(), given).await;
            wait(async { Ok(contact.account(appoint).await?) })?;
            said(&text::appointed(&user, given))
        }
    }
}

/// What becomes of the messages of a deleted account.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum MessageFate {
    Kept,
    Erased,
}

fn delete(
    user: &UserId,
    fate: MessageFate,
    yes: bool,
    mut contact: OperatorContact,
) -> anyhow::Result<CommandEnd> {
    if !yes {
        if !std::io::stdin().is_terminal() {
            bail!("there is no terminal to confirm on: add `--yes` to delete {user} without being asked");
        }
        let found = async |node| client::show(&node, user.clone()).await;
        let found = DetailsReport::new(wait(async { Ok(contact.account(found).await?) })?);
        print(&text::delete_question(&found, fate))?;
        if !is_yes()? {
            print("Nothing was done.\n")?;
            return Ok(CommandEnd::Unhealthy);
        }
    }
    if fate == MessageFate::Erased {
        wait(async { Ok(contact.account(async |node| client::erase(&node, user.clone()).await).await?) })?;
        return said(&format!("{user} is deleted, and the messages are being erased\n"));
    }
    wait(async { Ok(contact.account(async |node| client::delete(&node, user.clone()).await).await?) })?;
    said(&format!("{user} is deleted and leaves all rooms within seconds\n"))
}

fn readmit(user: &UserId, mut contact: OperatorContact) -> anyhow::Result<CommandEnd> {
    wait(async { Ok(contact.account(async |node| client::readmit(&node, user.clone()).await).await?) })?;
    said(&format!("the person who had {user} gets a new, empty account at the next login\n"))
}

fn give_subject(
    user: UserId,
    contact: ContactFlags,
    grant: impl FnOnce(String) -> AccountGrant,
) -> anyhow::Result<CommandEnd> {
    let mut contact = contact.open()?;
    wait(async {
        let node = contact.node().await?;
        let (issuer, _) = import::client::issuers(&node).await?;
        if issuer.is_empty() {
            bail!("the cluster has no issuer: set `openid.issuer` or `jwt.issuer` first");
        }
        import::client::carry_out(&node, &ImportRequest::Grant(user.clone(), grant(issuer.clone()))).await?;
        said(&format!("{user} logs in through {issuer}\n"))
    })
}

fn remove_second_factor(user: &UserId, mut contact: OperatorContact) -> anyhow::Result<CommandEnd> {
    let remove = async |node| client::remove_second_factor(&node, user.clone()).await;
    wait(async { Ok(contact.account(remove).await?) })?;
    said(&format!("{user} has no second factor, and logs in with the password alone\n"))
}

fn list(
    search: Option<String>,
    limit: u32,
    next: Option<String>,
    Output { json, contact }: Output,
) -> anyhow::Result<CommandEnd> {
    let mut contact = contact.open()?;
    let search = search.unwrap_or_default();
    let page = async |node| client::list(&node, search.clone(), limit, next.clone()).await;
    let page = wait(async { Ok(contact.account(page).await?) })?;
    let accounts = page.accounts.into_iter().map(AccountReport::new).collect();
    let report = AccountsReport { accounts, next: page.next };
    shown(json, &report, |report| text::accounts(report, &search))
}

pub(super) fn shown<T: serde::Serialize>(
    json: bool,
    report: &T,
    text: impl FnOnce(&T) -> String,
) -> anyhow::Result<CommandEnd> {
    said(&if json { format!("{}\n", serde_json::to_string(report)?) } else { text(report) })
}

pub(super) fn said(text: &str) -> anyhow::Result<CommandEnd> {
    print(text)?;
    Ok(CommandEnd::Done)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_suspension_lasts_minutes_hours_or_days() {
        for (text, seconds) in [("30m", 1_800), ("12h", 43_200), ("7d", 604_800)] {
            assert_eq!(lasting(text), Ok(Duration::from_secs(seconds)));
        }
        for wrong in ["", "7", "d", "0d", "7w", "-1d", "1.5h", "99999999999d"] {
            assert!(lasting(wrong).unwrap_err().contains("30m, 12h or 7d"), "{wrong}");
        }
    }
}

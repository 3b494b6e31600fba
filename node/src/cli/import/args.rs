//! The arguments of `madang import`.

use std::path::PathBuf;

use anyhow::bail;
use clap::ValueEnum;
use jiff::tz::TimeZone;
use madang_model::id::UserId;
use madang_service::service::import::TakenNames;

use crate::cli::operator::contact::ContactFlags;
use crate::import::{ChatExport, EXPORTER_NAMES, ReadOptions};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ImportArgs {
    /// The export: the ZIP file of a Slack workspace, or a text or CSV file of KakaoTalk
    #[arg(value_name = "FILE")]
    pub(super) file: PathBuf,

    /// Only read the file, and say what is in it
    #[arg(long)]
    pub(super) check: bool,

    /// Do not ask for confirmation if retention would remove imported messages
    #[arg(long)]
    pub(super) yes: bool,

    /// Whose account somebody in the export has; for each person once. NAME is a user name or id in Slack, or a name in
    /// KakaoTalk
    #[arg(long = "user", value_name = "NAME=ACCOUNT", value_parser = person_and_account)]
    pub(super) users: Vec<(String, UserId)>,

    /// What to do if accounts here have the user names of people in the export [default: stop and say so]
    #[arg(long, value_enum, value_name = "WHAT")]
    pub(super) taken_names: Option<TakenNamesChoice>,

    /// The time zone of the device that saved the file of KakaoTalk, such as Asia/Seoul
    #[arg(long, value_name = "ZONE", value_parser = time_zone)]
    time_zone: Option<TimeZone>,

    /// The room's title, for a file of KakaoTalk [default: the title in the file]
    #[arg(long, value_name = "TEXT")]
    title: Option<String>,

    /// The largest file that is read, in MiB after it is unpacked
    #[arg(long, value_name = "MIB", default_value_t = 256, value_parser = clap::value_parser!(u64).range(1..=65_536))]
    unpacked_max: u64,

    #[command(flatten)]
    pub(super) contact: ContactFlags,
}

/// What to do with people whose user name is taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum TakenNamesChoice {
    /// They are the same people: use their accounts
    Use,
    /// They are others: create accounts with other names
    Avoid,
}

impl TakenNamesChoice {
    pub(super) fn or_ask(choice: Option<Self>) -> TakenNames {
        match choice {
            None => TakenNames::Ask,
            Some(Self::Use) => TakenNames::Use,
            Some(Self::Avoid) => TakenNames::Avoid,
        }
    }
}

impl ImportArgs {
    pub(super) fn reading(&self) -> ReadOptions {
        ReadOptions {
            unpacked_bytes_max: self.unpacked_max << 20,
            time_zone: self.time_zone.clone(),
            title: self.title.clone(),
        }
    }

    /// Refuses names that nobody has, and a chat whose exporter is unknown.
    pub(super) fn check_people(&self, export: &ChatExport) -> anyhow::Result<()> {
        if let Some((name, _)) = self.users.iter().find(|(name, _)| !export.has_person(name)) {
            bail!("--user: nobody in the export is called `{name}`");
        }
        let is_known = |name: &str| self.users.iter().any(|(known, _)| known == name);
        let exporter = EXPORTER_NAMES.iter().find(|name| export.has_person(name) && !is_known(name));
        match exporter {
            Some(name) if matches!(export, ChatExport::KakaoTalk(_)) && !self.check => bail!(
                "KakaoTalk calls the person who saved this file `{name}`: say whose account that is, such as \
                 `--user {name}=minji`"
            ),
            _ => Ok(()),
        }
    }
}

/// `NAME=ACCOUNT`. A name may have `=` itself, an account has not.
fn person_and_account(text: &str) -> Result<(String, UserId), String> {
    let (name, account) = text.rsplit_once('=').ok_or("NAME=ACCOUNT is wanted, such as 회원님=minji")?;
    Ok((name.to_owned(), UserId::typed(account).map_err(|error| error.to_string())?))
}

fn time_zone(name: &str) -> Result<TimeZone, String> {
    TimeZone::get(name).map_err(|_| format!("`{name}` is no time zone; one is Asia/Seoul"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_is_given_an_account() {
        let minji = UserId::parse("minji").unwrap();
        assert_eq!(person_and_account("회원님=minji"), Ok(("회원님".to_owned(), minji.clone())));
        assert_eq!(person_and_account("a=b=@Minji"), Ok(("a=b".to_owned(), minji)));
        for wrong in ["minji", "a=", "a=민지"] {
            assert!(person_and_account(wrong).is_err(), "{wrong}");
        }
        assert!(time_zone("Asia/Seoul").is_ok() && time_zone("Seoul").is_err());
    }
}

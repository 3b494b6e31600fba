//! The arguments of `madang import`.

use std::path::PathBuf;

use clap::ValueEnum;
use clap::builder::NonEmptyStringValueParser;
use jiff::tz::TimeZone;
use madang_model::id::{RoomId, UserId};

use crate::cli::operator::contact::ContactFlags;
use crate::import::ReadOptions;

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ImportArgs {
    /// The export: a JSONL file in madang's format or of Mattermost, or its folder or ZIP file; the ZIP file or folder of a
    /// Slack workspace; or the text, CSV or ZIP files of one KakaoTalk chat. Several files of another program are one export;
    /// name the oldest first
    #[arg(value_name = "FILE", required = true)]
    pub(super) files: Vec<PathBuf>,

    /// Change nothing, but report what would be imported or skipped, who would own each room, and which account each
    /// person would get
    #[arg(long)]
    pub(super) check: bool,

    /// Do not ask for confirmation if the import had to guess something, or if retention would delete imported messages
    #[arg(long)]
    pub(super) yes: bool,

    #[command(flatten)]
    pub(super) choices: ImportChoices,

    #[command(flatten)]
    pub(super) contact: ContactFlags,
}

/// What the operator says of an export.
#[derive(Debug, Default, clap::Args)]
pub(super) struct ImportChoices {
    /// Map a person in the export to an account; may be repeated. NAME is the `id` in madang's format, and
    /// otherwise a user name, an id, or a name in KakaoTalk
    #[arg(long = "user", value_name = "NAME=ACCOUNT", value_parser = person_and_account)]
    pub(super) users: Vec<(String, UserId)>,

    /// What to do if existing accounts have the same user names as people in the export [default: stop and list them]
    #[arg(long, value_enum, value_name = "WHAT")]
    pub(super) taken_names: Option<TakenNamesChoice>,

    /// Keep the people and channels of this export apart from those of other exports that have the same names, as for a
    /// second server. Give the same NAME with every export of that server or chat
    #[arg(long, value_name = "NAME", value_parser = NonEmptyStringValueParser::new())]
    pub(super) source: Option<String>,

    /// People and channels are those that are known by their names, even if mail addresses differ or no message shows it
    #[arg(long)]
    pub(super) same_people: bool,

    /// The person in the export who becomes the owner of the KakaoTalk chat, of public channels that have no
    /// members left, or of channels whose members the export does not list
    #[arg(long, value_name = "NAME")]
    pub(super) owner: Option<String>,

    /// What public channels become that some people could not join, since they were not in the team. A room's kind can
    /// never be changed [default: groups, after a warning]
    #[arg(long, value_enum, value_name = "WHAT")]
    pub(super) public_channels: Option<PublicChannelsChoice>,

    /// What the cluster's issuer of single sign-on calls the people [default: none, after a warning]
    #[arg(long, value_enum, value_name = "WHAT")]
    pub(super) subjects: Option<SubjectsChoice>,

    /// Apply --subjects only to users with this `auth_service`. Required if the export has several
    #[arg(long, value_name = "NAME", requires = "subjects")]
    pub(super) auth_service: Option<String>,

    /// Take the export's mail addresses as confirmed, so that people can have a link mailed and choose a password
    #[arg(long)]
    pub(super) mail_addresses: bool,

    /// Make the admins of the server or workspace admins of madang
    #[arg(long)]
    pub(super) admins: bool,

    /// Import the KakaoTalk chat into the existing room with this id. All members of that room can then read it
    #[arg(long, value_name = "ROOM", value_parser = RoomId::parse, conflicts_with = "new_room")]
    pub(super) into: Option<RoomId>,

    /// Recreate rooms that were deleted in madang. Also create a new room for a KakaoTalk chat even if an existing room
    /// begins with the same message
    #[arg(long)]
    pub(super) new_room: bool,

    /// Do not change the members of existing rooms, and import new messages even if more people can read them in madang
    /// than in the source
    #[arg(long)]
    pub(super) keep_members: bool,

    /// Import an export of Slack that lists no people. Everybody in it gets a suspended account, whose user name may be
    /// only an id and can never be changed
    #[arg(long)]
    pub(super) without_user_list: bool,

    /// The time zone of the device that saved the KakaoTalk file, such as Asia/Seoul. Dates are also shown in this time
    /// zone
    #[arg(long, value_name = "ZONE", value_parser = time_zone)]
    pub(super) time_zone: Option<TimeZone>,

    /// The title of the room for a KakaoTalk chat [default: the title in the file]
    #[arg(long, value_name = "TEXT")]
    title: Option<String>,

    /// The maximum unpacked size of one file of the export, or of one line of a JSONL file, in MiB
    #[arg(long, value_name = "MIB", default_value_t = 256, value_parser = clap::value_parser!(u64).range(1..=65_536))]
    unpacked_max: u64,
}

/// What to do with people whose user name is taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum TakenNamesChoice {
    /// They are the same people: use their accounts
    Use,
    /// They are different people: create new accounts with other names
    Avoid,
}

/// What becomes of channels that were public only within their team.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum PublicChannelsChoice {
    /// Open rooms, which every account can read
    Open,
    /// Groups, which need an invitation
    Groups,
}

/// Where an export has the subjects of single sign-on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum SubjectsChoice {
    /// The subject is Mattermost's `auth_data`
    AuthData,
    /// The subject is the mail address
    Mail,
    /// The export does not have the subjects
    None,
}

impl ImportChoices {
    /// The first flag that is given although it answers a question which madang's format does not raise.
    pub(super) fn flag_of_other_programs(&self) -> Option<&'static str> {
        let flags = [
            ("--same-people", self.same_people),
            ("--owner", self.owner.is_some()),
            ("--public-channels", self.public_channels.is_some()),
            ("--subjects", self.subjects.is_some()),
            ("--mail-addresses", self.mail_addresses),
            ("--admins", self.admins),
            ("--into", self.into.is_some()),
            ("--new-room", self.new_room),
            ("--keep-members", self.keep_members),
            ("--without-user-list", self.without_user_list),
            ("--time-zone", self.time_zone.is_some()),
            ("--title", self.title.is_some()),
            ("--source", self.source.is_some()),
        ];
        flags.into_iter().find(|(_, is_given)| *is_given).map(|(flag, _)| flag)
    }

    pub(super) fn reading(&self) -> ReadOptions {
        ReadOptions {
            unpacked_bytes_max: self.unpacked_max << 20,
            time_zone: self.time_zone.clone(),
            title: self.title.clone(),
        }
    }
}

/// `NAME=ACCOUNT`. A name may have `=` itself, an account has not.
fn person_and_account(text: &str) -> Result<(String, UserId), String> {
    let (name, account) = text.rsplit_once('=').ok_or("expected NAME=ACCOUNT, such as 회원님=minji")?;
    Ok((name.to_owned(), UserId::typed(account).map_err(|error| error.to_string())?))
}

fn time_zone(name: &str) -> Result<TimeZone, String> {
    TimeZone::get(name).map_err(|_| format!("`{name}` is not a time zone; write it like Asia/Seoul"))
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

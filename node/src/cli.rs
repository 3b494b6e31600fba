//! The command line: parses arguments, runs the subcommand and returns the exit code.
//!
//! Exit codes: 0 done, 1 failed or unhealthy, 2 wrong arguments or settings, 3 done, but data is or may be missing, 69 the node was
//! removed, 74 the disk failed, 130 stopped by a second signal.

mod backup;
mod certificates;
mod config;
mod confirmation;
mod dev;
mod exit;
mod export;
mod import;
mod losses;
mod operator;
pub mod output;
mod patience;
mod progress;
mod recover;
mod replaces;
mod serve;
mod set_aside;
mod settings;
mod time_limit;

use std::ffi::OsString;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;
use clap::{CommandFactory, Parser, Subcommand};
use madang_cluster::NodeRelease;
use rustix::fs::Mode;

use crate::cli::output::{CommandEnd, print};
use crate::config::ConfigError;
use crate::serve::{DiskFailed, NodeRemoved};
use crate::telemetry::bounded_write::run_with_timeout;
use operator::node_steps::NodeStep;

/// How long to wait for a blocked reader of standard error before the program exits without its error message.
const ERROR_WRITE_TIMEOUT: Duration = Duration::from_secs(1);

const EXIT_DONE: i32 = 0;
const EXIT_FAILED: i32 = 1;
/// Wrong arguments or settings: the same code that clap uses.
const EXIT_USAGE: i32 = 2;
/// A backup or a new cluster is written, but data is or may be missing.
const EXIT_LOSSES: i32 = 3;
/// The cluster has removed the node: starting it again is of no use. `EX_UNAVAILABLE` in `sysexits.h`.
const EXIT_REMOVED: i32 = 69;
/// The disk did not store what was written: a service manager must not start the node again. `EX_IOERR` in `sysexits.h`.
const EXIT_DISK_FAILED: i32 = 74;

/// A whole chat backend in one program.
#[derive(Debug, Parser)]
#[command(name = "madang", version, arg_required_else_help = true, propagate_version = true)]
#[command(
    after_help = "To get started, run `madang serve`: it listens on 127.0.0.1:7300 and keeps its data in \
                        ./madang-data. `madang dev` starts a cluster of three nodes. `madang config print` \
                        shows every setting."
)]
struct Cli {
    #[command(subcommand)]
    command: CliCommand,
}

#[derive(Debug, Subcommand)]
enum CliCommand {
    /// Start a node.
    Serve(serve::ServeArgs),
    /// Start a cluster of three nodes on this machine, to try things out.
    Dev(dev::args::DevArgs),
    /// Show the state of the cluster. Exits with 0 if it is healthy, and with 1 if not.
    Status(operator::status::StatusArgs),
    /// Show which nodes hold each shard: its leader, voters and learners, and their lag.
    Ring(operator::ring::RingArgs),
    /// Show the shards with their size and load; `madang shards 32` splits them until there are 32.
    Shards(operator::shards::ShardsArgs),
    /// Have the shards led by the nodes of one region, which is near most clients: `madang lead-in seoul`.
    LeadIn(operator::lead_in::LeadInArgs),
    /// Show the busiest rooms and their requests per second; `--hot` shows only overloaded ones.
    Rooms(operator::rooms::RoomsArgs),
    /// Move leadership and clients off a node, for example before a restart.
    Drain(operator::node_steps::StepArgs),
    /// Let a drained node serve again.
    Undrain(operator::node_steps::StepArgs),
    /// Move all data off a running node, then remove it from the cluster permanently.
    Leave(operator::node_steps::LeaveArgs),
    /// Remove a dead node that will not come back.
    Remove(operator::remove::RemoveArgs),
    /// Show or change the settings that need no restart: `madang tune shed.typing=500`.
    Tune(operator::tune::TuneArgs),
    /// Show the cluster's settings and which node names each; `--remove` ends a value whose node is gone.
    Settings(operator::settings::SettingsArgs),
    /// Show which clocks are wrong, and whether retention is paused; `--agree` resumes it after a clock jump.
    Clock(operator::clock::ClockArgs),
    /// Show which nodes still have to be upgraded; `--finish` completes the upgrade, after which no downgrade is
    /// possible.
    Upgrade(operator::upgrade::UpgradeArgs),
    /// Make or renew the optional certificates between nodes: `madang certificates tls a b c`.
    Certificates(certificates::CertificatesArgs),
    /// Order a new TLS certificate for clients now (http.acme_names), with a new key.
    RenewCertificate(operator::contact::ContactFlags),
    /// Back up the running cluster into a folder.
    Backup(backup::BackupArgs),
    /// Read a whole backup and report any problems; needs no running cluster.
    Verify(backup::ChosenBackup),
    /// Restore a backup into this node's empty data folder, to start a new cluster from it.
    Restore(backup::RestoreArgs),
    /// Start a new cluster from the data folders of stopped nodes, after the majority of the nodes was lost.
    ///
    /// It also saves a damaged node: it corrects flipped bits, leaves out what cannot be read, and lists the rooms and
    /// accounts in it. Exit code 3 means that the new cluster is written, but data is or may be missing.
    Recover(recover::RecoverArgs),
    /// Check the server keys, webhooks and links that a restore or a recovery has brought back. Until then they do not work.
    #[command(subcommand)]
    Credentials(operator::credentials::CredentialAction),
    /// Import a file in madang's format, or an export of Slack, Mattermost or KakaoTalk, into the running cluster.
    Import(import::ImportArgs),
    /// Write the users, rooms, messages and files of the running cluster into a folder, as JSON Lines.
    Export(export::ExportArgs),
    /// List accounts, reset passwords, suspend users, appoint admins.
    #[command(subcommand)]
    User(operator::user::UserAction),
    /// Create, list and revoke server keys, with which a product's server calls the API.
    #[command(subcommand)]
    Key(operator::key::KeyAction),
    /// Print or check the settings, or send a test mail.
    #[command(subcommand)]
    Config(config::Action),
    /// Print completions for a shell: `madang completions bash > /etc/bash_completion.d/madang`.
    Completions {
        /// The shell.
        shell: clap_complete::Shell,
    },
    /// Write the manual pages of all commands into a folder, for packages.
    #[command(hide = true)]
    ManPages {
        /// The folder.
        folder: PathBuf,
    },
    /// Print the version, and the newest data format that this program supports.
    Version,
}

/// Runs the program with the arguments of the process, then exits.
pub fn main() -> ! {
    exit::exit_without_destructors(run(std::env::args_os()))
}

fn run(arguments: impl IntoIterator<Item = OsString>) -> i32 {
    let cli = match Cli::try_parse_from(arguments) {
        Ok(cli) => cli,
        Err(error) => {
            let _ = error.print();
            return if error.use_stderr() { EXIT_USAGE } else { EXIT_DONE };
        }
    };
    // Certificates and manual pages are for others to read, and the keys get a mode of their own.
    if !matches!(cli.command, CliCommand::Certificates(_) | CliCommand::ManPages { .. }) {
        rustix::process::umask(Mode::RWXG | Mode::RWXO);
    }
    let ended = match cli.command {
        CliCommand::Serve(args) => done(serve::run(args)),
        CliCommand::Dev(args) => done(dev::run(args)),
        CliCommand::Status(args) => operator::status::run(args),
        CliCommand::Ring(args) => operator::ring::run(args),
        CliCommand::Shards(args) => operator::shards::run(args),
        CliCommand::LeadIn(args) => operator::lead_in::run(args),
        CliCommand::Rooms(args) => operator::rooms::run(args),
        CliCommand::Drain(args) => operator::node_steps::run(args, NodeStep::Drain),
        CliCommand::Undrain(args) => operator::node_steps::run(args, NodeStep::Undrain),
        CliCommand::Leave(args) => operator::node_steps::leave(args),
        CliCommand::Remove(args) => operator::remove::run(args),
        CliCommand::Tune(args) => operator::tune::run(args),
        CliCommand::Settings(args) => operator::settings::run(args),
        CliCommand::Clock(args) => operator::clock::run(args),
        CliCommand::Upgrade(args) => operator::upgrade::run(args),
        CliCommand::Certificates(args) => done(certificates::run(&args)),
        CliCommand::RenewCertificate(contact) => operator::certificate::run(contact),
        CliCommand::Backup(args) => backup::back_up(args),
        CliCommand::Verify(args) => backup::verify(args),
        CliCommand::Restore(args) => backup::restore(args),
        CliCommand::Recover(args) => recover::run(args),
        CliCommand::Credentials(action) => operator::credentials::run(action),
        CliCommand::Import(args) => import::run(args),
        CliCommand::Export(args) => done(export::run(args)),
        CliCommand::User(action) => operator::user::run(action),
        CliCommand::Key(action) => operator::key::run(action),
        CliCommand::Config(action) => done(config::run(action)),
        CliCommand::Completions { shell } => done(print(&completions(shell))),
        CliCommand::ManPages { folder } => done(man_pages(&folder)),
        CliCommand::Version => done(print(&version())),
    };
    match ended {
        Ok(CommandEnd::Done) => EXIT_DONE,
        Ok(CommandEnd::Unhealthy) => EXIT_FAILED,
        Err(error) => report(&error),
    }
}

fn done(ended: anyhow::Result<()>) -> anyhow::Result<CommandEnd> {
    ended.map(|()| CommandEnd::Done)
}

/// Prints the error and its causes to standard error. Returns the exit code.
fn report(error: &anyhow::Error) -> i32 {
    let lines: String = error_text(error).lines().map(|line| format!("madang: {line}\n")).collect();
    run_with_timeout(ERROR_WRITE_TIMEOUT, move || {
        let _ = std::io::stderr().lock().write_all(lines.as_bytes());
    });
    match error {
        _ if error.is::<ConfigError>() => EXIT_USAGE,
        _ if error.is::<losses::SavedWithLosses>() || error.is::<losses::OlderBackupsStay>() => EXIT_LOSSES,
        _ if error.is::<DiskFailed>() => EXIT_DISK_FAILED,
        _ if error.is::<NodeRemoved>() => EXIT_REMOVED,
        _ => EXIT_FAILED,
    }
}

/// The error and its causes in one line. A cause that the text already contains is not repeated.
fn error_text(error: &anyhow::Error) -> String {
    error.chain().map(ToString::to_string).fold(String::new(), |said, cause| match said.as_str() {
        "" => cause,
        _ if said.contains(&cause) => said,
        _ => format!("{said}: {cause}"),
    })
}

/// Scripts read the first line, so it has nothing but name and version.
fn version() -> String {
    let NodeRelease { newest_format, version } = NodeRelease::own();
    format!("madang {version}\nnewest data format: {newest_format}\n")
}

fn completions(shell: clap_complete::Shell) -> String {
    let mut out = Vec::new();
    clap_complete::generate(shell, &mut Cli::command(), "madang", &mut out);
    String::from_utf8_lossy(&out).into_owned()
}

fn man_pages(folder: &Path) -> anyhow::Result<()> {
    clap_mangen::generate_to(Cli::command(), folder).with_context(|| format!("{}", folder.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cause_is_said_once() {
        let missing = std::io::Error::other("there is none in it");
        let error = anyhow::Error::new(missing).context("the key: there is none in it").context("node 1");
        assert_eq!(error_text(&error), "node 1: the key: there is none in it");
    }

    #[test]
    fn the_command_line_is_consistent() {
        Cli::command().debug_assert();
    }

    #[test]
    fn every_shell_gets_completions_of_every_command() {
        for shell in [clap_complete::Shell::Bash, clap_complete::Shell::Zsh, clap_complete::Shell::Fish] {
            let text = completions(shell);
            for word in ["serve", "dev", "status", "leave", "config", "completions", "ready-file"] {
                assert!(text.contains(word), "{shell}: {word}");
            }
        }
    }

    #[test]
    fn commands_that_ask_a_node_take_the_flags_of_serve_but_list_only_their_own() {
        let help = |command: &str| {
            Cli::try_parse_from(format!("madang {command} --help").split(' ')).unwrap_err().to_string()
        };
        for command in ["status", "ring", "user admin"] {
            let text = help(command);
            assert!(
                text.contains("--node") && text.contains("--config") && !text.contains("--http-listen"),
                "{text}"
            );
        }
        assert!(help("serve").contains("--http-listen"));
        Cli::try_parse_from("madang status --peer-listen 127.0.0.1:1 --data-dir d".split(' ')).unwrap();
    }

    #[test]
    fn wrong_arguments_are_not_taken() {
        for line in [
            "madang",
            "madang sing",
            "madang serve --sing",
            "madang config",
            "madang completions tsh",
            "madang remove",
            "madang lead-in",
            "madang lead-in seoul --anywhere",
        ] {
            assert!(Cli::try_parse_from(line.split(' ')).is_err(), "{line}");
        }
    }
}

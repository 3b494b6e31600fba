//! The flags of a scenario as they were set, read from the command line itself, for the record of the run.

use clap::{Arg, ArgAction, ArgMatches, Args, Command};

use super::common::CommonArgs;
use crate::client::NodeUrls;
use crate::scenario::{Knob, Steering, knob};

/// Of what is run, not how: it differs between runs that are to be compared.
const NOT_KNOBS: [&str; 8] =
    ["spike_metrics", "spike_svg", "push_listen", "server_pid", "keep", "ca", "help", "version"];

/// All knobs of the scenario or drill that was chosen, in their order.
pub(super) fn knobs(cli: &Command, matches: &ArgMatches) -> Vec<Knob> {
    let Some((name, matches)) = matches.subcommand() else { return Vec::new() };
    let Some(scenario) = cli.find_subcommand(name) else { return Vec::new() };
    if name == "drill" {
        return knobs(scenario, matches);
    }
    let common = CommonArgs::augment_args(Command::new("common"));
    let is_common = |id: &str| common.get_arguments().any(|arg| arg.get_id() == id);
    // The default of a flag that goose's steering stands in for says nothing about the run.
    let is_replaced = |arg: &Arg| {
        let is_steering = |id: &str| Steering::FLAGS.contains(&id) && matches.contains_id(id);
        scenario.get_arg_conflicts_with(arg).iter().any(|other| is_steering(other.get_id().as_str()))
    };
    let own = scenario.get_arguments().filter(|arg| {
        let id = arg.get_id().as_str();
        let is_unused = id.starts_with("spike_") && !matches.contains_id("spike");
        !is_unused && !is_common(id) && !NOT_KNOBS.contains(&id) && !is_replaced(arg)
    });
    // How many there are matters, not where.
    let started = matches.try_get_one::<u32>("own_nodes").ok().flatten().map(|count| knob("nodes", count));
    let named = matches.try_get_one::<NodeUrls>("url").ok().flatten().map(|nodes| knob("nodes", nodes.len()));
    let nodes = started.or(named);
    let own = own.filter_map(|arg| {
        let id = arg.get_id().as_str();
        let value = match arg.get_action() {
            ArgAction::SetTrue => matches.get_flag(id).to_string(),
            _ => {
                let words: Vec<_> = matches.get_raw(id)?.map(|word| word.to_string_lossy()).collect();
                words.join(",")
            }
        };
        Some(knob(arg.get_long().unwrap_or(id), value))
    });
    nodes.into_iter().chain(own).collect()
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::cli::LoadtestCli;

    fn set(words: &[&str]) -> Vec<(String, String)> {
        let command = LoadtestCli::command();
        let matches = command.clone().get_matches_from(["madang-loadtest"].iter().chain(words));
        knobs(&command, &matches).into_iter().map(|knob| (knob.name, knob.value)).collect()
    }

    #[test]
    fn knobs_are_told_as_they_were_set_or_by_default_and_addresses_are_none() {
        let told = set(&["chat", "--users", "7", "--closed-loop", "--url", "http://a", "--server-pid", "3"]);
        let has = |name: &str, value: &str| told.contains(&(name.to_owned(), value.to_owned()));
        assert!(
            has("nodes", "1") && has("users", "7") && has("room-size", "10") && has("closed-loop", "true"),
            "{told:?}"
        );
        let names: Vec<&str> = told.iter().map(|(name, _)| name.as_str()).collect();
        assert!(
            names.iter().all(|name| !["url", "server-pid", "senders", "report-json"].contains(name)),
            "{names:?}"
        );
    }

    #[test]
    fn defaults_that_a_test_plan_stands_in_for_are_no_knobs() {
        let told = set(&["chat", "--test-plan", "2,1s;0,1s"]);
        let has = |name: &str| told.iter().any(|(known, _)| known == name);
        assert!(has("test-plan") && has("rate") && !has("users") && !has("duration"), "{told:?}");
    }
}

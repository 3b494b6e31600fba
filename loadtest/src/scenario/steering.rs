//! The flags with which goose decides how many users there are: its test plan and its controllers.

use std::net::{SocketAddr, TcpListener};

use anyhow::Context;
use clap::Args;
use goose::config::GooseConfiguration;
use goose::test_plan::TestPlan;

use crate::goose_attack::{AttackOptions, Tables, configuration};

/// Users that a plan may start in all: goose makes them beforehand. Its controllers have the same limit.
const USERS_MAX: usize = 100_000;

/// Who raises and lowers the users of a run. Without any of it they all stay from the start to the end.
#[derive(Debug, Clone, Args)]
pub(crate) struct Steering {
    /// Goose's test plan, in place of a fixed number of users: steps of users and the time to reach them, such as '10,5s;10,30s;0,5s'
    #[arg(long, value_name = "PLAN", value_parser = test_plan)]
    test_plan: Option<TestPlan>,
    /// Open goose's telnet controller, at 127.0.0.1:5116 unless given. Without a plan the run lasts until `shutdown`
    #[arg(long, value_name = "IP:PORT", num_args = 0..=1, default_missing_value = "127.0.0.1:5116")]
    telnet: Option<SocketAddr>,
    /// Open goose's WebSocket controller, at 127.0.0.1:5117 unless given
    #[arg(long, value_name = "IP:PORT", num_args = 0..=1, default_missing_value = "127.0.0.1:5117")]
    websocket: Option<SocketAddr>,
}

impl Steering {
    /// The ids of its flags.
    pub(crate) const FLAGS: [&str; 3] = ["test_plan", "telnet", "websocket"];

    pub(crate) fn is_wanted(&self) -> bool {
        self.test_plan.is_some() || self.telnet.is_some() || self.websocket.is_some()
    }

    /// The most users that the plan has at once, if there is one.
    pub(crate) fn peak(&self) -> Option<usize> {
        self.test_plan.as_ref()?.steps.iter().map(|(users, _)| *users).max()
    }

    /// How goose is to run; without a plan it begins with `users`.
    ///
    /// Errors: a controller cannot listen at its address.
    pub(crate) fn configuration(
        &self,
        attack: &AttackOptions,
        users: usize,
    ) -> anyhow::Result<GooseConfiguration> {
        let attack = AttackOptions { users, tables: Tables::Printed, ..attack.clone() };
        let mut goose = configuration(&attack, self.test_plan.as_ref())?;
        goose.no_transaction_metrics = false;
        // Goose would run without a controller that cannot listen, and nobody could end the run.
        let (telnet, websocket) = (listen("telnet", self.telnet)?, listen("websocket", self.websocket)?);
        if let Some((address, _)) = telnet {
            goose.no_telnet = false;
            goose.telnet_host = Some(address.ip().to_string());
            goose.telnet_port = Some(address.port());
        }
        if let Some((address, _)) = websocket {
            goose.websocket = true;
            goose.websocket_host = Some(address.ip().to_string());
            goose.websocket_port = Some(address.port());
        }
        Ok(goose)
    }
}

fn listen(flag: &str, wanted: Option<SocketAddr>) -> anyhow::Result<Option<(SocketAddr, TcpListener)>> {
    let Some(wanted) = wanted else { return Ok(None) };
    let listener = TcpListener::bind(wanted)
        .with_context(|| format!("--{flag} cannot listen at {wanted}; give it another IP:PORT"))?;
    let address = listener.local_addr()?;
    eprintln!("goose's {flag} controller opens at {address} when everybody has signed up");
    Ok(Some((address, listener)))
}

fn test_plan(text: &str) -> Result<TestPlan, String> {
    let plan = text.parse::<TestPlan>().ok().filter(|plan| plan.total_users() <= USERS_MAX);
    plan.ok_or_else(|| format!("say steps such as '10,5s;10,30s;0,5s', which start 1 to {USERS_MAX} users"))
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Debug, Parser)]
    struct Line {
        #[command(flatten)]
        steering: Steering,
    }

    fn read(line: &str) -> Result<Steering, clap::Error> {
        Line::try_parse_from(line.split(' ')).map(|line| line.steering)
    }

    fn configured(line: &str) -> anyhow::Result<GooseConfiguration> {
        let attack = AttackOptions {
            url: "http://127.0.0.1:1".into(),
            users: 0,
            ramp: 1,
            goose_reports: vec![],
            thresholds: vec![],
            tables: Tables::Hidden,
        };
        read(line)?.configuration(&attack, 3)
    }

    #[test]
    fn controllers_are_off_unless_asked_for_and_then_on_the_loopback_device() {
        assert!(!read("x").unwrap().is_wanted());
        let planned = configured("x --test-plan 2,1s;0,1s").unwrap();
        assert!(planned.no_telnet && !planned.websocket);
        let both = read("x --telnet --websocket").unwrap();
        assert_eq!(both.telnet, "127.0.0.1:5116".parse().ok());
        assert_eq!(both.websocket, "127.0.0.1:5117".parse().ok());
    }

    #[test]
    fn a_controller_whose_port_is_taken_ends_the_run_before_it_begins() {
        let taken = TcpListener::bind("127.0.0.1:0").unwrap();
        let error = configured(&format!("x --websocket {}", taken.local_addr().unwrap())).unwrap_err();
        assert!(error.to_string().starts_with("--websocket cannot listen at 127.0.0.1:"), "{error}");
    }

    #[test]
    fn a_plan_has_a_peak_and_limits() {
        assert_eq!(read("x --test-plan 4,1s;9,1m;0,0;5,1s").unwrap().peak(), Some(9));
        for refused in ["soon", "0,1s", "100001,1s"] {
            assert!(read(&format!("x --test-plan {refused}")).is_err(), "{refused}");
        }
    }
}

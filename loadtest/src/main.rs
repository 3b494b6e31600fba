//! The binary `madang-loadtest`: see `madang-loadtest --help`.

use std::process::ExitCode;

use madang_loadtest::cli::LoadtestCli;
use madang_loadtest::run_outcome::RunOutcome;
use tracing_subscriber::EnvFilter;

/// With thousands of users glibc's allocator takes much of the time that nodes on the same machine need.
#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

#[tokio::main]
async fn main() -> ExitCode {
    let filter = EnvFilter::try_from_default_env().unwrap_or_else(|_| EnvFilter::new("warn"));
    tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr).init();
    match LoadtestCli::read().run().await {
        Ok(RunOutcome::Clean) => ExitCode::SUCCESS,
        Ok(RunOutcome::Faulty) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("madang-loadtest: {error:#}");
            ExitCode::from(2)
        }
    }
}

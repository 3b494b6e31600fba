//! The program as operators use it: real processes, exit codes and output.

mod dev;
mod log;
mod open_files;
mod operators;
mod program;
mod service_manager;
mod settings;
mod tls;
mod users;

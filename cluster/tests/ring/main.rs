//! Several nodes in one process, linked over loopback.

mod absence;
mod backup;
mod commands;
mod damage;
mod feed;
mod grow;
mod retention;
mod support;
mod sweep;

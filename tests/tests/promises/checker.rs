//! Tests the checker with records written by hand: for every violation one that has it, and records without any.

mod following;
mod rights;
mod story;
mod verdicts;

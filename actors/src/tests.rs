//! Tests of several folders together, and the fakes that all tests of this crate share.

pub(crate) mod fake_cluster;
pub(crate) mod fake_encoder;
pub(crate) mod test_node;

mod cluster;
mod routing;
mod splits;
mod supervision;

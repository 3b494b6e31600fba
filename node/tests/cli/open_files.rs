//! A node with a low limit of open files.

use std::io::{ErrorKind, Read};
use std::net::TcpStream;

use madang_test_support::block_for;

use crate::program::{LIMIT, Serving, confined, run};

const OPEN_FILES: u32 = 300;

#[test]
fn clients_do_not_take_the_files_that_the_node_needs_itself() {
    let node = Serving::start_by(
        |folder, line| confined(OPEN_FILES, folder, line),
        &["--set", "http.request_ms=600000"],
    );
    let address = node.about["http"].as_str().unwrap().strip_prefix("http://").unwrap();
    let mut crowd: Vec<TcpStream> =
        (0..OPEN_FILES + 100).map(|_| TcpStream::connect(address).unwrap()).collect();
    for client in &crowd {
        client.set_nonblocking(true).unwrap();
    }
    let waits = |client: &mut TcpStream| {
        client.read(&mut [0]).is_err_and(|error| error.kind() == ErrorKind::WouldBlock)
    };
    block_for("half of the limit to be left", LIMIT, || {
        (crowd.iter_mut().filter_map(|client| waits(client).then_some(())).count() == 150).then_some(())
    });
    let status = run(&["status", "--node", node.peer(), "--exit-when-healthy"]);
    assert_eq!(status.code, Some(0), "{}", status.err);
}

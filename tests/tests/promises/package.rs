//! The Debian package is installed, started by systemd, upgraded and removed, in a copy of this machine that is gone
//! afterwards.

use std::path::{Path, PathBuf};
use std::process::Command;

use madang_test_support::skip;
use madang_tests::command::is_root;
use tempfile::TempDir;

fn run(command: &mut Command) -> (bool, String) {
    let output = command.output().unwrap();
    let said = [output.stdout, output.stderr].concat();
    (output.status.success(), String::from_utf8_lossy(&said).into_owned())
}

#[test]
fn the_debian_package_serves_survives_an_upgrade_and_leaves_only_the_data() {
    if !is_root() || !Path::new("/usr/bin/systemd-nspawn").exists() {
        return skip("root and systemd-nspawn, of Debian's systemd-container");
    }
    let scripts = Path::new(env!("CARGO_MANIFEST_DIR")).join("../deploy/debian");
    let folder = TempDir::new().unwrap();
    let mut build = Command::new(scripts.join("build.sh"));
    // Nobody downloads this one.
    build.arg(madang_tests::node::binary()).arg(folder.path()).env("DPKG_DEB_COMPRESSOR_TYPE", "none");
    let (built, said) = run(&mut build);
    assert!(built, "{said}");
    let package = std::fs::read_dir(folder.path()).unwrap().next().expect("a package").unwrap();
    let package: PathBuf = package.path();
    assert_eq!(package.extension().unwrap(), "deb");
    let (is_good, said) = run(Command::new(scripts.join("try.sh")).arg(&package));
    assert!(is_good, "{said}");
}

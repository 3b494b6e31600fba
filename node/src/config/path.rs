//! Expands `~` in paths. Shells do not expand it after a `=`, and in a file nobody does.

use std::path::{Path, PathBuf};

/// Replaces a leading `~` by the home folder.
///
/// # Errors
/// There is no home folder.
pub(crate) fn expand_home(path: &str) -> Result<PathBuf, String> {
    in_home(path, std::env::home_dir())
}

fn in_home(path: &str, home: Option<PathBuf>) -> Result<PathBuf, String> {
    let (as_written, rest) = (Path::new(path), path.strip_prefix('~'));
    match rest {
        // An existing folder with this literal name is used as it is: it may hold a node's data.
        Some(rest) if (rest.is_empty() || rest.starts_with('/')) && !as_written.exists() => match home {
            Some(home) if home.is_absolute() => Ok(home.join(rest.trim_start_matches('/'))),
            _ => Err(format!(
                "`{path}` is in the home folder, but HOME is not set to an absolute path: write the whole path"
            )),
        },
        _ => Ok(as_written.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tilde_is_the_home_folder() {
        let home = |path| in_home(path, Some("/home/minji".into()));
        for (path, meant) in [
            ("~/madang", "/home/minji/madang"),
            ("~", "/home/minji/"),
            ("~jun/madang", "~jun/madang"),
            ("./~/madang", "./~/madang"),
            ("/srv/~", "/srv/~"),
            ("", ""),
        ] {
            assert_eq!(home(path).unwrap(), Path::new(meant), "{path}");
        }
        assert!(in_home("~/madang", None).unwrap_err().contains("write the whole path"));
    }
}

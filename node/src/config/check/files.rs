//! Checks the settings of the store that keeps files.

use madang_bucket::BucketOptions;

use crate::config::section::Files;

/// All errors, each as a sentence that says what to do.
pub(super) fn errors(files: &Files) -> Vec<String> {
    let in_file = !files.s3_secret_key_file.as_os_str().is_empty();
    let needed = [
        ("files.s3_bucket", !files.s3_bucket.is_empty()),
        ("files.s3_access_key", !files.s3_access_key.is_empty()),
        ("files.s3_secret_key or files.s3_secret_key_file", files.s3_secret_key.is_set() || in_file),
    ];
    let mut wrong = Vec::new();
    if !files.in_store() {
        if let Some((name, _)) = needed.into_iter().find(|(_, is_set)| *is_set) {
            wrong.push(format!("{name} is set, but files.s3_endpoint is not: it says where the store is"));
        }
        return wrong;
    }
    if let Some(error) = BucketOptions::endpoint_error(&files.s3_endpoint) {
        wrong.push(format!("files.s3_endpoint {error}"));
    }
    let missing: Vec<&str> = needed.into_iter().filter(|(_, is_set)| !is_set).map(|(name, _)| name).collect();
    if !missing.is_empty() {
        wrong.push(format!("files.s3_endpoint is set, and also needs {}", missing.join(", and ")));
    }
    if files.s3_secret_key.is_set() && in_file {
        wrong.push(
            "files.s3_secret_key and files.s3_secret_key_file are both set: keep one of them".to_owned(),
        );
    }
    let is_name = |c: char| c.is_ascii_alphanumeric() || "-._".contains(c);
    if !files.s3_bucket.chars().all(is_name) {
        wrong.push(format!(
            "files.s3_bucket: `{}` is not a bucket name, which has letters, digits, `-`, `.` and `_` only",
            files.s3_bucket
        ));
    }
    wrong
}

#[cfg(test)]
mod tests {
    use super::*;

    fn complete() -> Files {
        Files {
            s3_endpoint: "http://127.0.0.1:9000".to_owned(),
            s3_bucket: "files".to_owned(),
            s3_access_key: "id".to_owned(),
            s3_secret_key: "s3cret".into(),
            ..Files::default()
        }
    }

    #[test]
    fn what_is_wrong_with_the_store_is_named() {
        assert_eq!(errors(&Files::default()), [""; 0]);
        assert_eq!(errors(&complete()), [""; 0]);
        let check = |change: fn(&mut Files), said: &str| {
            let mut files = complete();
            change(&mut files);
            let wrong = errors(&files).join("\n");
            assert!(wrong.contains(said) && !wrong.contains("s3cret"), "{said}\n{wrong}");
        };
        check(|files| files.s3_endpoint.clear(), "files.s3_bucket is set, but files.s3_endpoint is not");
        check(|files| files.s3_endpoint = "s3.example.org".into(), "files.s3_endpoint is no address");
        check(|files| files.s3_bucket.clear(), "also needs files.s3_bucket");
        check(
            |files| files.s3_secret_key = "".into(),
            "needs files.s3_secret_key or files.s3_secret_key_file",
        );
        check(|files| files.s3_secret_key_file = "/key".into(), "both set: keep one");
        check(|files| files.s3_bucket = "files/cats".into(), "`files/cats` is not a bucket name");
    }
}

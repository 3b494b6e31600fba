//! What `make fuzz` does with MLS messages.

/// Bytes are at most one kind of message, and then neither fewer nor more of them are one.
pub fn mls_messages(bytes: &[u8]) {
    let kinds = |bytes: &[u8]| {
        let read = [
            super::key_package(bytes).is_ok(),
            super::commit(bytes).is_ok(),
            super::message(bytes).is_ok(),
            super::welcome(bytes).is_ok(),
        ];
        read.into_iter().filter(|is_read| *is_read).count()
    };
    assert!(kinds(bytes) <= 1);
    if let (1, Some((last, fewer))) = (kinds(bytes), bytes.split_last()) {
        assert_eq!(kinds(fewer), 0);
        assert_eq!(kinds(&[bytes, std::slice::from_ref(last)].concat()), 0);
    }
}

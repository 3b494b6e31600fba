//! Finds the blocks of a PEM file, wherever its lines end: files are concatenated without a line end between
//! them, and some tools join all lines.

/// The start of a block, before its label.
pub(super) const BEGIN: &str = "-----BEGIN ";
const DASHES: &str = "-----";

/// The content between `-----BEGIN LABEL-----` and `-----END LABEL-----`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Block<'a> {
    pub(super) label: &'a str,
    body: &'a str,
}

impl Block<'_> {
    pub(super) fn is_certificate(&self) -> bool {
        matches!(self.label, "CERTIFICATE" | "X509 CERTIFICATE")
    }

    pub(super) fn is_private_key(&self) -> bool {
        matches!(self.label, "PRIVATE KEY" | "RSA PRIVATE KEY" | "EC PRIVATE KEY")
    }

    /// PKCS #8 has a label of its own for this, the older forms a header before the key (RFC 1421).
    pub(super) fn has_passphrase(&self) -> bool {
        self.label == "ENCRYPTED PRIVATE KEY" || (self.is_private_key() && self.body.contains("Proc-Type:"))
    }

    /// The block in the form that the strictest parsers accept.
    pub(super) fn written_as(&self, label: &str) -> String {
        let body: String = self.body.split(|c: char| c.is_whitespace() || c == '\u{feff}').collect();
        format!("{BEGIN}{label}{DASHES}\n{body}\n-----END {label}{DASHES}\n")
    }
}

/// All blocks in order. Ends at the first invalid one, with the reason.
pub(super) fn blocks(text: &str) -> impl Iterator<Item = Result<Block<'_>, &'static str>> {
    let mut rest = Some(text);
    std::iter::from_fn(move || {
        let (_, begun) = rest.take()?.split_once(BEGIN)?;
        Some(block(begun).map(|(block, behind)| {
            rest = Some(behind);
            block
        }))
    })
}

/// Parses the block whose label `begun` starts with. Answers the text after it too.
fn block(begun: &str) -> Result<(Block<'_>, &str), &'static str> {
    let (label, inside) =
        begun.split_once(DASHES).filter(|(label, _)| !label.contains(['\n', '\r'])).ok_or("it is not PEM")?;
    let (body, behind) = inside.split_once(&format!("-----END {label}{DASHES}")).ok_or("it is cut off")?;
    if body.contains(BEGIN) { Err("it is cut off") } else { Ok((Block { label, body }, behind)) }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn labels(text: &str) -> Result<Vec<&str>, &'static str> {
        blocks(text).map(|block| block.map(|block| block.label)).collect()
    }

    #[test]
    fn blocks_are_found_wherever_lines_end() {
        let (a, b) =
            ("-----BEGIN A-----\nAA\nBB\n-----END A-----", "-----BEGIN B C-----\nCC\n-----END B C-----");
        for between in ["", "\n", "\r", "\r\nsubject=CN = x\r\n", " ", "\u{feff}"] {
            let text = format!("{a}{between}{b}");
            assert_eq!(labels(&text), Ok(vec!["A", "B C"]), "{between:?}");
            assert_eq!(labels(&text.replace('\n', " ")), Ok(vec!["A", "B C"]), "{between:?}");
        }
        let block = blocks(a).next().unwrap().unwrap();
        assert_eq!(block.written_as("A"), "-----BEGIN A-----\nAABB\n-----END A-----\n");
    }

    #[test]
    fn what_is_broken_ends_the_file() {
        assert_eq!(labels("nothing"), Ok(vec![]));
        assert_eq!(labels("-----BEGIN A-----\nAA\n"), Err("it is cut off"));
        assert_eq!(
            labels("-----BEGIN A-----\nAA\n-----BEGIN A-----\nAA\n-----END A-----"),
            Err("it is cut off")
        );
        assert_eq!(labels("-----BEGIN A\nAA\n-----END A-----"), Err("it is not PEM"));
    }

    proptest! {
        #[test]
        fn any_text_has_blocks_or_not(text in "(-----BEGIN |-----END |A|-----|\n| |가){0,12}") {
            for block in blocks(&text).flatten() {
                prop_assert!(text.contains(block.body) && !block.label.contains('\n'));
            }
        }
    }
}

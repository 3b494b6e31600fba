//! Nodes of different releases run a lookup for each other if its version is the same. `lookups.txt` pins a fingerprint of the
//! types of each version, so that they cannot change unnoticed. The fingerprint is taken from the source: the lookup's signature
//! and the definitions of all types that it reaches. It does not cover a `Serialize` that is written by hand.

use std::collections::{BTreeMap, BTreeSet};

use super::{CRATES, check, files, is_test};

const PINNED: &str = include_str!("lookups.txt");

/// The source of a type, without comments.
#[derive(Default)]
struct TypeSource {
    text: String,
    /// The words in it that may name other types.
    words: BTreeSet<String>,
}

type TypeSources = BTreeMap<String, TypeSource>;

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}

fn without_comments(source: &str) -> Vec<&str> {
    source.lines().filter(|line| !line.trim_start().starts_with("//")).collect()
}

/// The kind and the name of the type whose definition begins in this line.
fn defined_in(line: &str) -> Option<(&str, &str)> {
    let mut rest = line.trim_start();
    if rest.starts_with("pub") {
        rest = rest.split_once(' ')?.1;
    }
    let (kind, rest) = rest.split_once(' ')?;
    if rest.starts_with('$') {
        return None;
    }
    let is_alias = kind == "type" && !line.starts_with(' ');
    if is_alias || kind == "struct" || kind == "enum" { Some((kind, words(rest).next()?)) } else { None }
}

fn add_types(types: &mut TypeSources, source: &str) {
    let lines = without_comments(source);
    for (index, first) in lines.iter().enumerate() {
        let Some((kind, name)) = defined_in(first) else { continue };
        let found = types.entry(name.to_owned()).or_default();
        let attributes = lines[..index].iter().rev().take_while(|line| line.trim_start().starts_with("#["));
        found.text.extend(attributes.filter(|line| line.contains("serde(")).copied());
        let indent = first.len() - first.trim_start().len();
        for line in &lines[index..] {
            let text = line.trim_start();
            let depth = (line.len() - text.len()).saturating_sub(indent);
            let is_variant = kind == "enum" && depth == 4 && text.starts_with(char::is_uppercase);
            found.text.push_str(text);
            found.words.extend(words(text).skip(usize::from(is_variant)).map(str::to_owned));
            if text.ends_with(';') || (depth == 0 && text.ends_with('}')) {
                break;
            }
        }
    }
}

/// FNV-1a of the signature and of all types that it reaches, without white space. The request's own type counts for each lookup.
fn fingerprint(types: &TypeSources, signature: &str) -> String {
    let mut reached = BTreeMap::new();
    let mut waiting: Vec<&str> = words(signature).chain(["LookupRequest"]).collect();
    while let Some(name) = waiting.pop() {
        if let Some(found) = types.get(name)
            && reached.insert(name, found.text.as_str()).is_none()
        {
            waiting.extend(found.words.iter().map(String::as_str));
        }
    }
    let mut text = signature.to_owned();
    text.extend(reached.into_values());
    let mut hash: u64 = 0xcbf2_9ce4_8422_2325;
    for byte in text.bytes().filter(|byte| !byte.is_ascii_whitespace()) {
        hash = (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    }
    format!("{hash:016x}")
}

/// A line for each lookup in this source, with its name, its version and its fingerprint.
fn lookups_in(types: &TypeSources, source: &str) -> Vec<String> {
    let source = without_comments(source).join("\n");
    let mut lines = Vec::new();
    for declaration in source.split("\nlookup!").skip(1) {
        let (name, rest) = declaration.split_once(" version ").unwrap();
        let name = words(name).next().unwrap();
        let (version, rest) = rest.split_once(' ').unwrap();
        let (signature, _) = rest.split_once('{').unwrap();
        lines.push(format!("{name} {version} {}", fingerprint(types, signature)));
    }
    lines
}

#[test]
fn a_lookup_whose_types_have_changed_has_a_new_version() {
    let mut types = TypeSources::new();
    for folder in CRATES.iter().take_while(|folder| **folder != "node/service").chain(&["node/service"]) {
        let mut sources = files(&format!("{folder}/src"), ".rs");
        sources.sort();
        for (_, source) in sources.iter().filter(|(path, _)| !is_test(path)) {
            add_types(&mut types, source);
        }
    }
    let mut current = Vec::new();
    for (_, source) in files("node/service/src", ".rs") {
        current.extend(lookups_in(&types, &source));
    }
    let names: BTreeSet<_> = current.iter().map(|line| words(line).next()).collect();
    assert_eq!(names.len(), current.len(), "two lookups have the same name");
    let current: BTreeSet<&str> = current.iter().map(String::as_str).collect();
    let pinned: BTreeSet<&str> = PINNED.lines().filter(|line| !line.starts_with('#')).collect();
    let mut broken = Vec::from_iter(pinned.difference(&current).map(|line| format!("- {line}")));
    broken.extend(current.difference(&pinned).map(|line| format!("+ {line}")));
    if !broken.is_empty() {
        broken.push("Follow the first lines of tests/tests/tidy/lookups.txt.".to_owned());
    }
    check(broken);
}

#[test]
fn the_fingerprint_of_a_lookup_follows_the_types_that_it_reaches_and_no_others() {
    let source = "
lookup!(FIND version 1 (readers, (): (), key: u8) -> Outer {
});
enum Outer {
    /// A comment.
    Unrelated(Inner),
}
struct Inner {
    count: u32,
}
struct Unrelated(i8);
";
    let line = |source: &str| {
        let mut types = TypeSources::new();
        add_types(&mut types, source);
        lookups_in(&types, source)
    };
    for (old, new, is_noticed) in [
        ("u8", "u16", true),
        ("u32", "u64", true),
        ("struct Inner", "#[serde(transparent)]\nstruct Inner", true),
        ("(Inner),", "(Inner),\n    Further,", true),
        ("A comment", "Other words", false),
        ("i8", "i16", false),
    ] {
        assert_eq!(line(&source.replace(old, new)) != line(source), is_noticed, "{new}");
    }
}

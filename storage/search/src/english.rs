//! What a search must know of English: plurals and contractions. There is no dictionary.

/// Words that only look like the plural of another word.
const NO_PLURALS: [&str; 8] = ["news", "does", "goes", "lens", "https", "canvas", "ours", "hers"];
/// Endings behind an apostrophe, each with the words that take it. `whats` is found as a plural.
const CONTRACTIONS: [(&str, &str); 7] = [
    ("t", "ain aren can couldn didn doesn don hadn hasn haven isn mustn shouldn wasn weren won wouldn"),
    ("s", "he it"),
    ("m", "i"),
    ("re", "they we you"),
    ("ve", "could i should they we would you"),
    ("ll", "i it that they we you"),
    ("d", "he i they we you"),
];

/// What a folded word may be the plural of: `caches` of `cache` or of `cach`.
pub(crate) fn singulars(word: &str) -> Vec<String> {
    let is_long = |stem: &&str| stem.bytes().rev().take_while(u8::is_ascii_lowercase).count() >= 3;
    let is_plural = !NO_PLURALS.contains(&word) && !word.ends_with("ss");
    let Some(stem) = word.strip_suffix('s').filter(|stem| is_plural && is_long(stem)) else {
        return Vec::new();
    };
    let takes_es = |stem: &&str| ["s", "x", "z", "ch", "sh", "o"].iter().any(|end| stem.ends_with(end));
    let before_es = stem.strip_suffix('e').filter(takes_es).filter(is_long);
    let with_y = stem.strip_suffix("ie").filter(|stem| stem.len() > 1).map(|stem| format!("{stem}y"));
    [Some(stem.to_owned()), before_es.map(str::to_owned), with_y].into_iter().flatten().collect()
}

/// The folded contraction that a word is without its apostrophe: `don t` for `dont`.
pub(crate) fn contraction(word: &str) -> Option<String> {
    CONTRACTIONS.iter().find_map(|(ending, words)| {
        let before = word.strip_suffix(ending)?;
        words.split(' ').any(|known| known == before).then(|| format!("{before} {ending}"))
    })
}

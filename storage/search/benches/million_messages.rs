//! Measures the index with a million messages: what feeding costs, how large it is, and how long pages take.
//!
//! `cargo bench -p madang-search --bench million_messages -- FOLDER`, where the folder holds chat logs with
//! lines like `[12:34] <nick> text`. `MADANG_BENCH_MESSAGES` sets another number of messages.
//!
//! The messages are lines of the logs in random order. Half of them also say a common word, an eighth is
//! Korean, and a quarter has a word that occurs nowhere else, as names and typing errors do. 2,000 rooms, of
//! which some are much larger than others, stand in 16 shards.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

use std::path::Path;
use std::time::{Duration, Instant};

use madang_search::{
    IndexChange, IndexOptions, IndexPosition, IndexedMessage, RoomRange, SearchIndex, SearchQuery,
};
use rustix::time::{ClockId, clock_gettime};

const ROOMS: u64 = 2000;
const SHARDS: u64 = 16;
const USERS: u64 = 5000;
const PAGE: usize = 50;
const ROUNDS: usize = 300;
/// Messages of a shard that come in one call.
const BATCH: usize = 500;

const WHO: [&str; 6] = ["민지가", "팀장님이", "우리는", "친구들이", "동생이", "다들"];
const WHAT: [&str; 8] = [
    "점심모임에서",
    "회의실에서",
    "우리집에서",
    "지하철역에서",
    "새벽에",
    "도서관에서",
    "영화관에",
    "저녁에는",
];
const DID: [&str; 6] = ["만났어요", "기다린대", "먹자고 했어", "늦는다고 합니다", "갔다 왔어", "못 간대요"];

fn main() {
    let folder = std::env::args().skip(1).find(|arg| !arg.starts_with("--"));
    let Some(folder) = folder else {
        println!("which logs? cargo bench -p madang-search --bench million_messages -- FOLDER");
        return;
    };
    let lines = lines(Path::new(&folder));
    let messages = std::env::var("MADANG_BENCH_MESSAGES").ok().and_then(|text| text.parse().ok());
    let messages: u64 = messages.unwrap_or(1_000_000);
    let dir = tempfile::tempdir().expect("a folder");
    let index = SearchIndex::open(dir.path(), IndexOptions::default(), Instant::now()).expect("an index");

    let cpu = time(ClockId::ProcessCPUTime);
    let mut feeder = Feeder::new(&index, &lines);
    (0..messages).for_each(|n| feeder.add(n));
    (0..SHARDS as usize).for_each(|shard| feeder.apply(shard));
    let Feeder { text_bytes, writing, applying, .. } = feeder;
    let index_bytes = settle(&index, dir.path());
    let cpu = time(ClockId::ProcessCPUTime) - cpu - writing;
    println!(
        "feeding: {:.0} messages/s, {:.1} µs of CPU a message, merges included",
        messages as f64 / applying.as_secs_f64(),
        cpu.as_secs_f64() * 1e6 / messages as f64
    );
    println!(
        "{messages} messages, {} MB of text; the index has {} MB, {:.2} of it",
        text_bytes >> 20,
        index_bytes >> 20,
        index_bytes as f64 / text_bytes as f64
    );
    println!("memory: {}", memory());

    println!("\nsearch | first page p50 | p99 | tenth page p50 | p99, in µs of CPU");
    let all = rooms(0..ROOMS);
    let some = rooms((0..ROOMS).step_by(10));
    let one = rooms(7..8);
    for (name, words, rooms) in [
        ("rare word", "xylophone", &all),
        ("word in half of all", "ubuntu", &all),
        ("beginning of many words", "s", &all),
        ("two words", "install driver", &all),
        ("phrase", "\"how do i\"", &all),
        ("two Korean syllables", "점심", &all),
        ("four Korean syllables", "점심모임", &all),
        ("one Korean syllable", "집", &all),
        ("word in half, 200 rooms", "ubuntu", &some),
        ("rare word, 200 rooms", "xylophone", &some),
        ("word in half, one room", "ubuntu", &one),
    ] {
        let first = SearchQuery {
            words: words.to_owned(),
            rooms: rooms.clone(),
            limit: PAGE,
            ..SearchQuery::default()
        };
        let mut tenth = first.clone();
        for _ in 0..9 {
            tenth.next = index.search(&tenth).expect("a page").next.or(tenth.next);
        }
        let ((a, b), (c, d)) = (times(&index, &first), times(&index, &tenth));
        println!("{name} | {a} | {b} | {c} | {d}");
    }
}

/// The median and the 99th percentile, in microseconds of CPU time: other load on the machine adds nothing.
fn times(index: &SearchIndex, query: &SearchQuery) -> (u128, u128) {
    let mut times: Vec<_> = (0..ROUNDS)
        .map(|_| {
            let started = time(ClockId::ThreadCPUTime);
            std::hint::black_box(index.search(query).expect("a page"));
            (time(ClockId::ThreadCPUTime) - started).as_micros()
        })
        .collect();
    times.sort_unstable();
    (times[ROUNDS / 2], times[ROUNDS * 99 / 100])
}

/// Writes messages and feeds them as they come live: time goes on in all shards together.
struct Feeder<'a> {
    index: &'a SearchIndex,
    lines: &'a [String],
    dice: Dice,
    seqs: Vec<u64>,
    batches: Vec<Vec<IndexChange>>,
    text_bytes: usize,
    /// CPU time that went into the texts, not into the index.
    writing: Duration,
    applying: Duration,
}

impl<'a> Feeder<'a> {
    fn new(index: &'a SearchIndex, lines: &'a [String]) -> Self {
        let (seqs, batches) = (vec![0; ROOMS as usize], vec![Vec::new(); SHARDS as usize]);
        let (writing, applying) = (Duration::ZERO, Duration::ZERO);
        Self { index, lines, dice: Dice(1), seqs, batches, text_bytes: 0, writing, applying }
    }

    fn add(&mut self, n: u64) {
        let cpu = time(ClockId::ThreadCPUTime);
        let message = self.message(n);
        let shard = usize::from(message.room[0]) % SHARDS as usize;
        self.text_bytes += message.text.len();
        self.batches[shard].push(IndexChange::Added(message));
        self.writing += time(ClockId::ThreadCPUTime) - cpu;
        if self.batches[shard].len() == BATCH {
            self.apply(shard);
        }
    }

    fn apply(&mut self, shard: usize) {
        let changes = std::mem::take(&mut self.batches[shard]);
        let started = Instant::now();
        let position = IndexPosition { copy: 0, place: self.seqs.iter().sum(), catch_up: None };
        self.index.apply(shard as u16, position, changes, started).expect("the index takes it");
        self.applying += started.elapsed();
    }

    fn message(&mut self, n: u64) -> IndexedMessage {
        let dice = &mut self.dice;
        let room = (dice.below(ROOMS) * dice.below(ROOMS)) / ROOMS;
        self.seqs[room as usize] += 1;
        let mut text = match dice.below(8) {
            0 => [dice.pick(&WHO), dice.pick(&WHAT), dice.pick(&DID)].join(" "),
            _ => self.lines[dice.below(self.lines.len() as u64) as usize].clone(),
        };
        if dice.below(2) == 0 {
            text.push_str(" ubuntu");
        }
        if dice.below(4) == 0 {
            let letter = |shift: u64| char::from(b'a' + ((n >> shift) & 15) as u8);
            text.extend([' ', 'z'].into_iter().chain([0, 16, 4, 12, 8].map(letter)));
        }
        if n % 100_000 == 7 {
            text.push_str(" xylophone");
        }
        let at_ms = 1_700_000_000_000 + n * 900 + dice.below(2000);
        let user = format!("user{}", dice.below(USERS));
        let (mentions, has) = (Vec::new(), Vec::new());
        IndexedMessage { room: id(room), seq: self.seqs[room as usize], at_ms, user, text, mentions, has }
    }
}

/// Commits, waits until no merge changes the folder any more, and returns its size.
fn settle(index: &SearchIndex, folder: &Path) -> u64 {
    index.commit(Instant::now()).expect("a commit");
    let (mut size, mut since) = (0, Instant::now());
    while since.elapsed() < Duration::from_secs(3) {
        std::thread::sleep(Duration::from_millis(200));
        index.tick(Instant::now()).expect("a tick");
        let now = bytes_in(folder);
        if now != size {
            (size, since) = (now, Instant::now());
        }
    }
    size
}

fn bytes_in(folder: &Path) -> u64 {
    let entries = std::fs::read_dir(folder).expect("a folder").flatten();
    let sizes = entries.map(|entry| match entry.path().is_dir() {
        true => bytes_in(&entry.path()),
        false => entry.metadata().map_or(0, |file| file.len()),
    });
    sizes.sum()
}

/// What people wrote in the logs of a folder.
fn lines(folder: &Path) -> Vec<String> {
    let files = std::fs::read_dir(folder).expect("a folder with logs").flatten();
    let texts =
        files.map(|file| String::from_utf8_lossy(&std::fs::read(file.path()).expect("a log")).into_owned());
    let said = |line: &str| line.split_once("] <")?.1.split_once("> ").map(|(_, text)| text.to_owned());
    texts.flat_map(|text| text.lines().filter_map(said).collect::<Vec<_>>()).collect()
}

fn rooms(rooms: impl Iterator<Item = u64>) -> Vec<RoomRange> {
    rooms.map(|room| RoomRange { room: id(room), first_seq: None, last_seq: None }).collect()
}

fn id(room: u64) -> [u8; 16] {
    let mut id = [0; 16];
    id[..8].copy_from_slice(&(room + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15).to_le_bytes());
    id[8..].copy_from_slice(&(room + 1).wrapping_mul(0xd134_2543_de82_ef95).to_le_bytes());
    id
}

fn time(clock: ClockId) -> Duration {
    let time = clock_gettime(clock);
    Duration::new(time.tv_sec as u64, time.tv_nsec as u32)
}

/// Peak and present memory; `RssFile` is the mapped index, which the system takes back when it needs to.
fn memory() -> String {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let wanted = |line: &&str| ["VmHWM", "RssAnon", "RssFile"].iter().any(|name| line.starts_with(name));
    status
        .lines()
        .filter(wanted)
        .map(|line| line.split_whitespace().collect::<Vec<_>>().join(" "))
        .collect::<Vec<_>>()
        .join(", ")
}

/// Random numbers that are the same in each run (xorshift, Marsaglia 2003).
struct Dice(u64);

impl Dice {
    fn below(&mut self, end: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        (self.0 >> 16) % end
    }

    fn pick(&mut self, from: &[&'static str]) -> &'static str {
        from[self.below(from.len() as u64) as usize]
    }
}

//! The whole scenario, from signing up to the record.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use clap::Args;

use super::report::findings;
use super::uploader::Uploader;
use super::viewer::Viewer;
use crate::client::HttpClient;
use crate::flag_values::seconds;
use crate::process::peak_memory_bytes;
use crate::scenario::{Beside, Part, Record, Setting};

/// How long one step may take, with all its repeats.
pub(super) const PATIENCE: Duration = Duration::from_secs(300);
/// How long uploads may go on after what is measured.
const AFTER: Duration = Duration::from_secs(300);

/// The knobs.
#[derive(Debug, Clone, Args)]
pub struct MediaArgs {
    /// People who upload at the same time, each to a room of its own
    #[arg(long, default_value_t = 50, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=5_000))]
    pub(super) uploaders: u32,
    /// Members of each such room who read everything
    #[arg(long, default_value_t = 1, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=100))]
    pub(super) readers: u32,
    /// Pictures of each
    #[arg(long, default_value_t = 4, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=1_000))]
    pub(super) pictures: u32,
    /// KB of a picture; it has three pixels for each byte, as phones make them
    #[arg(long, default_value_t = 400, value_name = "KB", value_parser = clap::value_parser!(u32).range(100..=16_000))]
    pub(super) picture_kb: u32,
    /// Files of each
    #[arg(long, default_value_t = 1, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=1_000))]
    pub(super) files: u32,
    /// KB of a file; above 4 MB it goes in parts of that size
    #[arg(long, default_value_t = 20_000, value_name = "KB", value_parser = clap::value_parser!(u32).range(1..=10_000_000))]
    pub(super) file_kb: u32,
    /// Seconds after the calm in which normal rooms talk: what is uploaded later is not measured
    #[arg(long, default_value = "30", value_name = "S", value_parser = seconds)]
    pub(super) busy: Duration,
    #[command(flatten)]
    pub(super) beside: Beside,
}

impl MediaArgs {
    /// What each uploads.
    pub(super) fn each(&self) -> usize {
        (self.pictures + self.files) as usize
    }
}

/// What all who upload and read share.
pub(super) struct MediaExchange {
    pub(super) args: MediaArgs,
    pub(super) limit: Duration,
    /// When something was sent or read whole for the last time.
    progress: Mutex<Option<Instant>>,
}

impl MediaExchange {
    pub(super) fn note_progress(&self) {
        *self.progress.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
    }
}

/// Runs it.
pub async fn run(args: &MediaArgs, setting: &Setting) -> anyhow::Result<Record> {
    let (uploaders, room_size) = (args.uploaders as usize, 1 + args.readers as usize);
    let neighbours = args.beside.neighbours(setting, uploaders * room_size, args.busy);
    let crowd = setting.gather(uploaders * room_size + neighbours.people()).await?;
    let groups: Vec<_> = (0..uploaders).map(|room| room * room_size..(room + 1) * room_size).collect();
    let halls = crowd.halls(&format!("{} media", setting.run_id), groups).await?;
    let exchange =
        Arc::new(MediaExchange { args: args.clone(), limit: setting.limit, progress: Mutex::default() });
    let mut parts = neighbours.parts(&crowd, &setting.nodes, Instant::now()).await?;
    let http = HttpClient::among(&setting.nodes, PATIENCE)?;
    for user in 0..uploaders * room_size {
        let (room, token) = (user / room_size, crowd.session(user)?.token.clone());
        let Some(hall) = halls.get(room) else { continue };
        let (url, http) = (setting.nodes.home(user).to_owned(), http.numbered(user).with_token(&token));
        let (room, exchange) = (hall.room.clone(), Arc::clone(&exchange));
        let part: Part = if user.is_multiple_of(room_size) {
            let uploader = Uploader { user: user / room_size, room, url, token, http, exchange };
            Box::new(move |tell| Box::pin(uploader.live(tell)))
        } else {
            let viewer = Viewer { room, url, token, http, exchange };
            Box::new(move |tell| Box::pin(viewer.live(tell)))
        };
        parts.push(part);
    }
    let played = setting.play("media", parts, args.beside.time_limit(args.busy, AFTER)).await?;
    let peak = setting.server_pids.iter().map(|pid| peak_memory_bytes(*pid)).sum::<Option<u64>>();
    let peak = peak.filter(|bytes| *bytes > 0);
    let ended = *exchange.progress.lock().unwrap_or_else(PoisonError::into_inner);
    Ok(setting.record("media", findings(args, played, ended, peak)))
}

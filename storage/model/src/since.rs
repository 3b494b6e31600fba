//! Which format brings what. A node uses a feature only when its cluster has switched to that format, because older
//! releases fail on commands, rows and requests that they do not know.
//!
//! A cluster serves only in the format of the release before, or in the newest. Of older formats this lists only what
//! matters until the switch: see `cluster/src/membership/old_format.rs`.

macro_rules! features {
    ($($format:literal: $($(#[$doc:meta])* $feature:ident),+;)+) => {
        /// A feature that a format after the first has brought.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Since {
            $($($(#[$doc])* $feature,)+)+
        }

        impl Since {
            /// The first format with this feature.
            pub const fn format(self) -> u32 {
                match self {
                    $($(Self::$feature)|+ => $format,)+
                }
            }
        }
    };
}

features! {
    2:
        /// Commands carry the cluster's time.
        ClusterTime;
    4:
        /// A node tells META the stamp of its folder.
        FolderStamps;
    6:
        /// The switch to this format makes META's settings equal on replicas whose releases had other defaults.
        AlignedSettings;
    16:
        /// A change of tunables names only those that it changes.
        NamedTunables,
        /// The cluster records that it is in real use, and has a link for its first admin.
        FirstRun,
        /// All that a user has written is found in every room, and an erasure takes reactions and votes too.
        CompleteErasures,
        /// The quotes of a closed report end.
        EndingQuotes,

        /// What a new password or a revoked key ends in a shard that is down ends when the shard returns.
        Revocations,
        /// An account-wide webhook that is off goes on where it was.
        ResumedWebhooks,
        /// A restored cluster knows which older backups it replaces, and its credentials wait for the operator.
        GuardedRestores,
        /// A push service's "gone" removes only the subscription that it is about.
        ExactSubscriptions,
        /// A notice says for which older messages it stands.
        MergedNotices,
        /// A request between nodes may name its class of work, and a node reports the load of each.
        WorkClasses,
        /// A notification for open pages has its text in the language of each device.
        TranslatedNotifications,
        /// A member follows and unfollows a thread by choice.
        ThreadFollowing,
        /// A shard lists its accounts by their ids.
        AccountIds,
        /// The files of a user's bots count towards that user's quota, also after a bot's deletion.
        BotFiles,
        /// A cursor of the list of threads names the order that it belongs to.
        ThreadOrders,
        /// Open rooms have watchers, signals and nicknames, and moderators freeze rooms.
        Crowds,
        /// An import merges whole rooms with their read markers, and a cluster is exported.
        Transfers,
        /// A node reports to the home of presence when a user was last active.
        ReportedActivity,
        /// Names are stored for search without accents, and also from inside a word.
        PlainNames,
        /// A user and the operator delete an account with its messages.
        OwnErasures,
        /// An admin gives the role up only while another one has it.
        SteppingDown,
        /// Every link between nodes is TLS.
        EncryptedLinks;
}

impl Since {
    /// Whether a cluster that writes `format` has this feature.
    pub const fn is_in(self, format: u32) -> bool {
        format >= self.format()
    }
}

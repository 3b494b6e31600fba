//! What is known about a setting apart from its value, and the macro that defines a section's struct, defaults
//! and table from one list.

/// The settings that admins can change on the staff page, unless the operator names them.
pub(super) const OF_COMMUNITY: [&str; 7] = [
    "auth.sign_up",
    "auth.second_factor",
    "auth.strong_passwords",
    "safety.web_previews",
    "push.contact",
    "files.file_bytes_max",
    "files.user_bytes_max",
];

/// When a changed value takes effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Applies {
    /// At the next start.
    Restart,
    /// On SIGHUP.
    Reload,
}

/// Whose setting it is. There is no default.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SettingScope {
    /// Each machine has its own: an address, a size, or something that is needed before the cluster is reached.
    Machine,
    /// The cluster's. A machine that does not name it takes the value of the first node that does.
    Cluster,
    /// The cluster's, and taken from the same machine as this other setting.
    With(&'static str),
    /// The cluster's, and the strictest value holds on all machines at once. Nodes store it, so it must be no secret and no
    /// file. Its readers must be among those that `serve::rules` updates.
    Rule(Strictest),
}

/// How the strictest value of a rule is found.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Strictest {
    /// The lowest number, or `false`.
    Lowest,
    /// The lowest number but 0, which is no limit.
    LowestLimit,
    /// `true`, or the word that is listed last.
    Highest,
    /// What any list has.
    Union,
    /// What all lists have.
    Intersection,
    /// The claims of any list, with the values that all of those allow.
    Claims,
    /// Any text is stricter than none. A machine prefers its own.
    Given,
}

/// Where a setting is printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Prominence {
    /// Many operators change it, so it comes first.
    Common,
    /// Its default suits nearly everybody.
    Advanced,
}

/// The kind of values that a setting accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ValueShape {
    /// A text that the setting's type can parse; the word describes it.
    Text(&'static str),
    /// A host name or an IP address.
    Host,
    /// An http or https URL.
    Url,
    /// A mail address.
    Mailbox,
    /// A file or folder.
    Path,
    /// A listen address.
    Address {
        /// The default port, used in error messages.
        port: u16,
    },
    /// One of a few words.
    Word(&'static [&'static str]),
    /// Text that is never printed.
    Secret,
    /// `true` or `false`.
    Flag,
    /// A list of texts.
    List(&'static str),
    /// A whole number.
    Number {
        /// The unit.
        unit: &'static str,
        /// The smallest value accepted.
        min: u64,
        /// The largest value accepted.
        max: u64,
    },
}

/// One setting.
#[derive(Debug, Clone, Copy)]
pub struct SettingInfo {
    /// `section.name`.
    pub key: &'static str,
    /// The description, line by line.
    pub doc: &'static [&'static str],
    /// The values it accepts.
    pub shape: ValueShape,
    /// When a change takes effect.
    pub applies: Applies,
    /// Whose setting it is.
    pub scope: SettingScope,
    /// Where it is printed.
    pub prominence: Prominence,
}

impl SettingInfo {
    /// The name inside its section.
    pub fn name(&self) -> &'static str {
        self.key.split_once('.').map_or(self.key, |(_, name)| name)
    }

    /// The key of the setting that it goes with, or else its own.
    pub fn main_key(&self) -> &'static str {
        if let SettingScope::With(key) = self.scope { key } else { self.key }
    }

    /// Where it is in the settings as JSON.
    pub fn pointer(&self) -> String {
        format!("/{}", self.key.replace('.', "/"))
    }

    /// Whether a running machine follows the cluster in it: rules and single sign-on. It takes the others when it starts.
    pub fn is_followed_at_once(&self) -> bool {
        matches!(self.scope, SettingScope::Rule(_)) || self.is_of_issuer()
    }

    /// Whether it is a setting of single sign-on.
    pub fn is_of_issuer(&self) -> bool {
        self.key.starts_with("jwt.") || self.key.starts_with("openid.")
    }

    /// The environment variable that sets it.
    pub fn variable(&self) -> String {
        format!("MADANG_{}", self.key.replace('.', "__").to_uppercase())
    }
}

/// A section of the file.
#[derive(Debug, Clone, Copy)]
pub struct Section {
    /// The name of the table.
    pub name: &'static str,
    /// The description, line by line.
    pub doc: &'static [&'static str],
    /// Its settings, in printing order.
    pub settings: &'static [SettingInfo],
}

/// A number in `unit` from `min` to `max`.
pub(super) const fn number(unit: &'static str, min: u64, max: u64) -> ValueShape {
    ValueShape::Number { unit, min, max }
}

/// Defines a section's struct, its `Default` and its [`Section`] table. A setting that many operators change ends with
/// `, Common`.
macro_rules! section {
    (@argument $key:literal) => { $key };
    (@argument $order:ident) => { crate::config::setting::Strictest::$order };
    (@prominence) => { crate::config::setting::Prominence::Advanced };
    (@prominence $prominence:ident) => { crate::config::setting::Prominence::$prominence };
    (
        $(#[doc = $section_doc:literal])*
        $name:ident = $table:literal {
            $(
                $(#[doc = $doc:literal])*
                $field:ident: $type:ty = $default:expr, $shape:expr, $applies:ident,
                    $scope:ident $(($argument:tt))? $(, $prominence:ident)?;
            )*
        }
    ) => {
        $(#[doc = $section_doc])*
        #[derive(Debug, Clone, PartialEq, serde::Serialize, serde::Deserialize)]
        #[serde(default, deny_unknown_fields)]
        pub struct $name {
            $( $(#[doc = $doc])* pub $field: $type, )*
        }

        impl Default for $name {
            fn default() -> Self {
                Self { $( $field: $default, )* }
            }
        }

        impl $name {
            /// The table of this section.
            pub(super) const SECTION: crate::config::setting::Section = crate::config::setting::Section {
                name: $table,
                doc: &[$($section_doc),*],
                settings: &[$(
                    crate::config::setting::SettingInfo {
                        key: concat!($table, ".", stringify!($field)),
                        doc: &[$($doc),*],
                        shape: $shape,
                        applies: crate::config::setting::Applies::$applies,
                        scope: crate::config::setting::SettingScope::$scope
                            $((crate::config::setting::section!(@argument $argument)))?,
                        prominence: crate::config::setting::section!(@prominence $($prominence)?),
                    },
                )*],
            };
        }
    };
}
pub(super) use section;

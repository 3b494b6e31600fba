//! What is known about a setting apart from its value, and the macro that defines a section's struct, defaults
//! and table from one list.

/// The settings that admins can change on the staff page, unless the operator names them.
pub(super) const OF_COMMUNITY: [&str; 6] = [
    "auth.sign_up",
    "auth.second_factor",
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
    /// Where it is printed.
    pub prominence: Prominence,
}

impl SettingInfo {
    /// The name inside its section.
    pub fn name(&self) -> &'static str {
        self.key.split_once('.').map_or(self.key, |(_, name)| name)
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
    (@prominence) => { crate::config::setting::Prominence::Advanced };
    (@prominence $prominence:ident) => { crate::config::setting::Prominence::$prominence };
    (
        $(#[doc = $section_doc:literal])*
        $name:ident = $table:literal {
            $(
                $(#[doc = $doc:literal])*
                $field:ident: $type:ty = $default:expr, $shape:expr, $applies:ident $(, $prominence:ident)?;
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
                        prominence: crate::config::setting::section!(@prominence $($prominence)?),
                    },
                )*],
            };
        }
    };
}
pub(super) use section;

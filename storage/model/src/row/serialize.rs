//! Serializes rows that have gained fields, so that the rows of older formats keep their bytes.

/// Implements `Serialize` for a struct whose newer fields are left out while they are empty. A row is an array, so a
/// field can be left out only together with all that follow; `skip_serializing_if` would leave out each on its own.
///
/// List all fields in the order of the struct. Those before the `;` are always written, each as it is or as the value
/// after its `=`. The others are written up to the last one whose condition holds.
#[macro_export]
macro_rules! serialize_row {
    ($name:ident { $($field:ident $(= $value:expr)?),+; $($newer:ident if $is_set:expr,)+ }) => {
        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                use serde::ser::SerializeStruct;

                let Self { $($field,)+ $($newer,)+ } = self;
                $($(let $field = &$value;)?)+
                let always = [$(stringify!($field)),+].len();
                let mut newer = 0..[$($is_set),+].iter().rposition(|is_set| *is_set).map_or(0, |last| last + 1);
                let mut row = to.serialize_struct(stringify!($name), always + newer.len())?;
                $(row.serialize_field(stringify!($field), $field)?;)+
                $(if newer.next().is_some() {
                    row.serialize_field(stringify!($newer), $newer)?;
                })+
                row.end()
            }
        }
    };
}

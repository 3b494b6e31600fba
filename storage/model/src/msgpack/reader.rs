//! An adapter that keeps the machine code of `rmp_serde`'s decoder small. That decoder parses every byte.
//!
//! It is compiled again for each visitor, with its code for every kind of value. So one visitor takes the heads of all
//! structs, variants and lists, and theirs are offered only the kinds that they ask for.
//!
//! A generic function with `inline(never)` is compiled in the first crate that needs it, and the crates above share that copy.

use std::collections::VecDeque;
use std::fmt::{self, Display, Formatter};
use std::mem;
use std::sync::LazyLock;

use rmp_serde::decode::{Error, ReadRefReader};
use serde::de::value::{StrDeserializer, U64Deserializer};
use serde::de::{
    self, Deserialize, DeserializeSeed, Deserializer, EnumAccess, Error as _, Expected, MapAccess, SeqAccess,
    Unexpected, VariantAccess, Visitor,
};

/// Arrays and maps cannot be nested this deep, as in `rmp_serde`.
const DEPTH_LIMIT: usize = 1024;

const NAME: &str = "the name of a field or a variant";

/// Each byte as a MessagePack number.
static NUMBERS: LazyLock<Vec<[u8; 2]>> = LazyLock::new(|| (0..=u8::MAX).map(|byte| [0xcc, byte]).collect());

type PackSource<'de> = rmp_serde::Deserializer<ReadRefReader<'de, [u8]>>;
type PackResult<T> = Result<T, PackError>;

/// Boxed, so that passing it on takes little code.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
pub(super) struct PackError(pub(super) Box<Error>);

impl From<Error> for PackError {
    #[cold]
    #[inline(never)]
    fn from(error: Error) -> Self {
        Self(Box::new(error))
    }
}

impl de::Error for PackError {
    #[cold]
    #[inline(never)]
    fn custom<T: Display>(message: T) -> Self {
        Error::custom(message).into()
    }
}

pub(super) struct PackReader<'de> {
    source: PackSource<'de>,
    /// The one that was read last. Returning it instead is much slower.
    head: PackHead<'de>,
    depth: usize,
    /// While a byte string is read as an array: its remaining bytes, and the source of what follows it.
    bytes: VecDeque<u8>,
    after_bytes: Option<PackSource<'de>>,
}

impl<'de> PackReader<'de> {
    #[inline]
    pub(super) fn new(bytes: &'de [u8]) -> Self {
        let source = PackSource::from_read_ref(bytes);
        Self { source, head: PackHead::Number(0), depth: 0, bytes: VecDeque::new(), after_bytes: None }
    }

    #[inline(always)]
    fn read_head(&mut self, is_name: bool) -> PackResult<()> {
        let Self { source, head, bytes, .. } = self;
        let visitor = HeadVisitor { head, bytes, items_max: source.get_ref().len() };
        Ok(if is_name { source.deserialize_identifier(visitor) } else { source.deserialize_seq(visitor) }?)
    }

    /// Consumes a nil, and nothing else.
    #[inline]
    fn is_nil(&mut self) -> PackResult<bool> {
        Ok(Option::<UnreadValue>::deserialize(&mut self.source)?.is_none())
    }

    /// Begins an array or a map. `wants_map`: `None` takes either.
    fn items(&mut self, wants_map: Option<bool>, expected: &dyn Expected) -> PackResult<PackItems<'_, 'de>> {
        self.read_head(false)?;
        let (count, is_map) = match (self.head, wants_map) {
            (PackHead::Array(count), None | Some(false)) => (count, false),
            (PackHead::Map(count), None | Some(true)) => (count, true),
            _ => return Err(self.head.instead_of(expected)),
        };
        if !self.bytes.is_empty() {
            self.after_bytes = Some(mem::replace(&mut self.source, PackSource::from_read_ref(&[])));
        }
        self.depth += 1;
        if self.depth == DEPTH_LIMIT {
            return Err(Error::DepthLimitExceeded.into());
        }
        Ok(PackItems { reader: self, count, left: count, is_map })
    }

    /// A variant is its name, or a map from its name to its content. Reads the name, and returns whether content follows.
    fn begin_variant(&mut self) -> PackResult<bool> {
        self.read_head(true)?;
        if self.after_bytes.is_some() {
            return Err(self.head.instead_of(&NAME));
        }
        let has_content = matches!(self.head, PackHead::Map(1));
        if has_content {
            self.read_head(true)?;
        }
        Ok(has_content)
    }

    fn read_field_name(&mut self) -> PackResult<()> {
        self.read_head(true)
    }

    #[cold]
    fn turn_to_next_byte(&mut self) {
        if let Some(number) = self.bytes.pop_front().and_then(|byte| NUMBERS.get(usize::from(byte))) {
            self.source = PackSource::from_read_ref(number);
        }
    }
}

/// Few visitors ask for these, so `rmp_serde` serves them itself.
macro_rules! by_source {
    ($($method:ident)*) => {$(
        #[inline]
        fn $method<V: Visitor<'de>>(self, visitor: V) -> PackResult<V::Value> {
            Ok(self.source.$method(visitor)?)
        }
    )*};
}

impl<'de> Deserializer<'de> for &mut PackReader<'de> {
    type Error = PackError;

    by_source!(deserialize_bool deserialize_f32 deserialize_f64);
    by_source!(deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 deserialize_u128);
    by_source!(deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_i128);
    serde::forward_to_deserialize_any!(char str string bytes byte_buf unit ignored_any);

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> PackResult<V::Value> {
        Ok(self.source.deserialize_any(visitor)?)
    }

    #[inline]
    fn is_human_readable(&self) -> bool {
        false
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> PackResult<V::Value> {
        if self.is_nil()? { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> PackResult<V::Value> {
        Ok(self.source.deserialize_unit_struct(name, visitor)?)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> PackResult<V::Value> {
        visitor.visit_newtype_struct(self)
    }

    #[inline(never)]
    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> PackResult<V::Value> {
        let mut items = self.items(Some(false), &visitor)?;
        let value = visitor.visit_seq(&mut items);
        items.end(value)
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> PackResult<V::Value> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &str,
        _: usize,
        visitor: V,
    ) -> PackResult<V::Value> {
        self.deserialize_seq(visitor)
    }

    #[inline(never)]
    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> PackResult<V::Value> {
        let mut items = self.items(Some(true), &visitor)?;
        let value = visitor.visit_map(&mut items);
        items.end(value)
    }

    #[inline(never)]
    fn deserialize_struct<V: Visitor<'de>>(self, _: &str, _: &[&str], visitor: V) -> PackResult<V::Value> {
        let mut items = self.items(None, &visitor)?;
        let value = if items.is_map { visitor.visit_map(&mut items) } else { visitor.visit_seq(&mut items) };
        items.end(value)
    }

    #[inline(never)]
    fn deserialize_enum<V: Visitor<'de>>(self, _: &str, _: &[&str], visitor: V) -> PackResult<V::Value> {
        visitor.visit_enum(PackVariant { has_content: self.begin_variant()?, reader: self })
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> PackResult<V::Value> {
        self.read_field_name()?;
        match self.head {
            PackHead::Text(name) => visitor.visit_str(name),
            PackHead::Number(index) => visitor.visit_u64(index),
            _ => Err(self.head.instead_of(&NAME)),
        }
    }
}

/// An array or a map that is being read.
struct PackItems<'a, 'de> {
    reader: &'a mut PackReader<'de>,
    count: usize,
    left: usize,
    is_map: bool,
}

impl PackItems<'_, '_> {
    #[inline]
    fn advance(&mut self) -> bool {
        let Some(left) = self.left.checked_sub(1) else { return false };
        self.left = left;
        if self.reader.after_bytes.is_some() {
            self.reader.turn_to_next_byte();
        }
        true
    }

    fn end<T>(&mut self, value: PackResult<T>) -> PackResult<T> {
        if value.is_ok() {
            self.leave()?;
        }
        value
    }

    fn leave(&mut self) -> PackResult<()> {
        self.reader.depth -= 1;
        match self.reader.after_bytes.take() {
            Some(rest) => {
                self.reader.source = rest;
                self.reader.bytes.clear();
            }
            None if self.left > 0 => {
                let read = u32::try_from(self.count - self.left).unwrap_or(u32::MAX);
                return Err(Error::LengthMismatch(read).into());
            }
            None => {}
        }
        Ok(())
    }
}

impl<'de> SeqAccess<'de> for &mut PackItems<'_, 'de> {
    type Error = PackError;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> PackResult<Option<S::Value>> {
        if self.advance() { seed.deserialize(&mut *self.reader).map(Some) } else { Ok(None) }
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.left)
    }
}

impl<'de> MapAccess<'de> for &mut PackItems<'_, 'de> {
    type Error = PackError;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> PackResult<Option<S::Value>> {
        self.next_element_seed(seed)
    }

    #[inline(never)]
    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> PackResult<S::Value> {
        seed.deserialize(&mut *self.reader)
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.left)
    }
}

struct PackVariant<'a, 'de> {
    reader: &'a mut PackReader<'de>,
    has_content: bool,
}

impl<'a, 'de> PackVariant<'a, 'de> {
    fn content(self, expected: &str) -> PackResult<&'a mut PackReader<'de>> {
        if self.has_content {
            Ok(self.reader)
        } else {
            Err(PackError::invalid_type(Unexpected::UnitVariant, &expected))
        }
    }
}

impl<'de> EnumAccess<'de> for PackVariant<'_, 'de> {
    type Error = PackError;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> PackResult<(S::Value, Self)> {
        let variant = match self.reader.head {
            PackHead::Text(name) => seed.deserialize(StrDeserializer::new(name)),
            PackHead::Number(index) => seed.deserialize(U64Deserializer::new(index)),
            _ => Err(self.reader.head.instead_of(&NAME)),
        };
        Ok((variant?, self))
    }
}

impl<'de> VariantAccess<'de> for PackVariant<'_, 'de> {
    type Error = PackError;

    fn unit_variant(self) -> PackResult<()> {
        if self.has_content { <()>::deserialize(self.reader) } else { Ok(()) }
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> PackResult<S::Value> {
        seed.deserialize(self.content("newtype variant")?)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> PackResult<V::Value> {
        self.content("tuple variant")?.deserialize_seq(visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, _: &[&str], visitor: V) -> PackResult<V::Value> {
        self.content("struct variant")?.deserialize_struct("", &[], visitor)
    }
}

/// The start of a value. The items of an array or a map are still to be read.
#[derive(Clone, Copy)]
enum PackHead<'de> {
    Array(usize),
    Map(usize),
    Text(&'de str),
    Number(u64),
}

impl PackHead<'_> {
    #[cold]
    fn instead_of(&self, expected: &dyn Expected) -> PackError {
        let found = match *self {
            Self::Array(_) => Unexpected::Seq,
            Self::Map(_) => Unexpected::Map,
            Self::Text(text) => Unexpected::Str(text),
            Self::Number(number) => Unexpected::Unsigned(number),
        };
        PackError::invalid_type(found, expected)
    }
}

/// It asks for each item without reading it, since `rmp_serde` fails otherwise. So it fails for more than `items_max`.
struct HeadVisitor<'a, 'de> {
    head: &'a mut PackHead<'de>,
    bytes: &'a mut VecDeque<u8>,
    /// The length of the input.
    items_max: usize,
}

impl<'de> Visitor<'de> for HeadVisitor<'_, 'de> {
    type Value = ();

    fn expecting(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("an array, a map or a name")
    }

    #[inline]
    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        let count = items.size_hint().unwrap_or(0);
        *self.head = PackHead::Array(count);
        while count <= self.items_max
            && let Some(UnreadValue { byte }) = items.next_element()?
        {
            if let Some(byte) = byte {
                self.bytes.push_back(byte);
            }
        }
        Ok(())
    }

    #[inline]
    fn visit_map<A: MapAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        let count = items.size_hint().unwrap_or(0);
        *self.head = PackHead::Map(count);
        while count <= self.items_max && items.next_key::<UnreadValue>()?.is_some() {}
        Ok(())
    }

    fn visit_borrowed_bytes<E>(self, bytes: &'de [u8]) -> Result<(), E> {
        *self.head = PackHead::Text(str::from_utf8(bytes).unwrap_or("\u{fffd}"));
        Ok(())
    }

    fn visit_borrowed_str<E>(self, text: &'de str) -> Result<(), E> {
        *self.head = PackHead::Text(text);
        Ok(())
    }

    fn visit_u64<E>(self, number: u64) -> Result<(), E> {
        *self.head = PackHead::Number(number);
        Ok(())
    }
}

/// Leaves a value in the source.
struct UnreadValue {
    /// An item of a byte string has left the source already. Its deserializer is nothing but that byte.
    byte: Option<u8>,
}

impl<'de> Deserialize<'de> for UnreadValue {
    #[inline]
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Ok(Self { byte: if size_of::<D>() == 1 { Some(u8::deserialize(from)?) } else { None } })
    }
}

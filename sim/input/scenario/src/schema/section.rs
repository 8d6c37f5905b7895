//! Sections that are declared as structs: each key stands once, with its description, what is
//! valid, its default and examples.
//!
//! ```text
//! section! {
//!     /// Limits that stop a run.
//!     Limits("run.until") {
//!         /// simulated time; in the live runtime wall-clock time
//!         time = Duration.or("60s"),
//!         /// the maximum number of delivered messages
//!         messages = Integer(1, u64::MAX as i128).or("100000000"),
//!     }
//! }
//! ```
//!
//! Here `Limits` is a struct of the plan, and each key is read into the field of its name: by the
//! [`Readable`] type of that field, or by the function behind `=>`. A key in quotes has no such
//! field; the code below the declaration reads it. `..` gives the other fields, and rules may
//! follow the braces. A struct that only exists while a scenario is read is declared in the same
//! way, with `struct` before its name and a type behind each key. The reader, the JSON Schema, the
//! reference page and the hints all follow from this.

use std::sync::Arc;

use super::prelude::*;

/// What can be read at a place of a document.
pub trait Readable: Sized {
    /// The valid values, unless the key says something else.
    const FORM: Form;

    /// The value, or a diagnostic.
    fn read(at: &Cursor) -> Option<Self>;

    /// What it is where a key without a default is left out: what an empty mapping would be.
    fn absent(at: &Cursor) -> Option<Self> {
        Self::read(&Cursor {
            node: &Node::new(Content::Null),
            form: Form::Anything,
            ..*at
        })
    }
}

/// A section and how it is read, for a type that can be written in more than one way.
pub struct Reader<T> {
    /// The section.
    pub form: Form,
    /// The value, or a diagnostic.
    pub read: fn(&Cursor) -> Option<T>,
}

/// The [`Form`] of a section, for keys that are all read by hand. `others` says what is valid under
/// keys of the user's own.
#[macro_export]
#[doc(hidden)]
macro_rules! declare {
    ($(#[doc = $about:literal])+ ($path:literal $(, others: $others:expr)?) {
        $($(#[doc = $key_about:literal])* $($quoted:literal)? $($key:ident)? = $fits:expr,)+
    } $($rule:expr;)*) => {{
        #[allow(unused_imports)]
        use $crate::format::shape::{self, Form::*, Rule::*};
        const KEYS: &[Key] = &[$($fits.named(concat!($($quoted)? $(stringify!($key))?), concat!($($key_about),*))),+];
        const SECTION: shape::Section = shape::Section::new($path, concat!($($about),+), KEYS, &[$($rule),*]);
        Form::Section(&shape::Section { $(others: Option::Some(&$others),)? ..SECTION })
    }};
}

/// The [`Reader`] of a section whose keys become the fields of a struct or of a variant.
#[macro_export]
#[doc(hidden)]
macro_rules! reader {
    ($(#[doc = $about:literal])+ $($name:ident)::+ ($($head:tt)+) {
        $($(#[doc = $key_about:literal])* $($quoted:literal)? $($key:ident)? = $fits:expr $(=> $read:expr)?,)+
        $(..$rest:expr)?
    } $($rule:expr;)*) => {{
        const FORM: Form = declare! {
            $(#[doc = $about])+ ($($head)+) { $($(#[doc = $key_about])* $($quoted)? $($key)? = $fits,)+ } $($rule;)*
        };
        let read = |at: &Cursor| {
            let fields = at.fields(FORM.section())?;
            $($(let $key =)? field!(fields $(, $key)? $(, $read)?);)+
            Some($($name)::+ { $($($key: $key?,)?)+ $(..$rest)? })
        };
        Reader { form: FORM, read }
    }};
}

/// What is read under a key: nothing, its type, or what a function makes of it.
#[macro_export]
#[doc(hidden)]
macro_rules! field {
    ($fields:ident) => {};
    ($fields:ident, $key:ident) => {
        $fields.field($crate::format::shape::plain(stringify!($key)))
    };
    ($fields:ident, $key:ident, $read:expr) => {
        $fields.field_by($crate::format::shape::plain(stringify!($key)), $read)
    };
}

/// Makes a struct [`Readable`] as a section, and declares it first if `struct` stands before its
/// name.
#[macro_export]
#[doc(hidden)]
macro_rules! section {
    ($(#[doc = $about:literal])+ $visible:vis struct $name:ident $head:tt {
        $($(#[doc = $key_about:literal])* $($quoted:literal)? $($key:ident: $type:ty)? = $fits:expr $(=> $read:expr)?,)+
    } $($rules:tt)*) => {
        $(#[doc = $about])+
        #[allow(dead_code, reason = "some keys are only checked")]
        #[allow(missing_docs, reason = "the keys have them")]
        $visible struct $name { $($(pub $key: $type,)?)+ }
        section! {
            $(#[doc = $about])+
            $name $head { $($(#[doc = $key_about])* $($quoted)? $($key)? = $fits $(=> $read)?,)+ } $($rules)*
        }
    };
    ($(#[doc = $about:literal])+ $name:ident $($rest:tt)+) => {
        const _: () = {
            const READER: Reader<$name> = reader! { $(#[doc = $about])+ $name $($rest)+ };
            readable! { $name: READER.form => READER.read, }
        };
    };
}

/// Makes a type [`Readable`] as a mapping with a single key, each with the function that reads what
/// stands under it; with a short form before it, if there is one.
#[macro_export]
#[doc(hidden)]
macro_rules! choice {
    ($(#[doc = $about:literal])+ $name:ident $head:tt $(or $short:expr => $read_short:expr)?;
        $($(#[doc = $key_about:literal])* $key:literal = $fits:expr => $read:expr,)+
    ) => {
        impl Readable for $name {
            const FORM: Form = Form::any(&[
                $($short,)?
                declare! { $(#[doc = $about])+ $head { $($(#[doc = $key_about])* $key = $fits,)+ } Single; },
            ]);

            fn read(at: &Cursor) -> Option<Self> {
                $(if !at.is_mapping() {
                    let read: fn(&Cursor) -> Option<Self> = $read_short;
                    return read(at);
                })?
                let (key, at) = at.choice(Self::FORM.section())?;
                let read: fn(&Cursor) -> Option<Self> = match key {
                    $($key => $read,)+
                    _ => unreachable!("`{key}` is declared above"),
                };
                read(&at)
            }
        }
    };
}

/// Keys that several sections have.
macro_rules! shared_keys {
    ($($(#[doc = $about:literal])+ $visible:vis $name:ident: $key:literal = $fits:expr,)+) => {$(
        $(#[doc = $about])+
        $visible const $name: Key = $fits.named($key, concat!($($about),+));
    )+};
}

/// Makes the variants of an enum [`Readable`] as words, by their `name`.
#[macro_export]
#[doc(hidden)]
macro_rules! words {
    ($type:ident { $($variant:ident),+ }) => {
        readable! {
            $type: Form::Word(&[$($type::$variant.name()),+]) => |at| {
                at.variant([$($type::$variant),+], $type::name)
            },
        }
    };
}

/// Makes types [`Readable`], each with what is valid and a function that reads it.
#[macro_export]
#[doc(hidden)]
macro_rules! readable {
    ($($type:ty: $form:expr => $read:expr,)+) => {$(
        impl Readable for $type {
            const FORM: Form = $form;

            fn read<'a>(at: &Cursor<'a>) -> Option<Self> {
                let read: fn(&Cursor<'a>) -> Option<Self> = $read;
                read(at)
            }
        }
    )+};
}

pub(crate) use shared_keys;
pub use {choice, declare, field, readable, reader, section, words};

readable! {
    bool: Form::Boolean => Cursor::boolean,
    f64: Form::Number(f64::MIN, f64::MAX) => Cursor::number,
    u32: Form::Integer(0, u32::MAX as i128) => Cursor::integer,
    i64: Form::Integer(i64::MIN as i128, i64::MAX as i128) => Cursor::integer,
    // An integer, or a duration in nanoseconds.
    u64: Form::Integer(0, u64::MAX as i128) => |at| if at.form.is_duration() { at.duration() } else { at.integer() },
    String: Form::Text => |at| match at.form {
        Form::Name(_) => at.name().map(String::from),
        _ => at.text().map(String::from),
    },
    Arc<str>: Form::Text => |at| String::read(at).map(Arc::from),
    // The key says which words fit.
    &'static str: Form::Text => Cursor::word,
    Value: Form::Value => Cursor::value,
    ContainerId: Form::Name("a container node") => |at| at.node_named(&at.name()?),
}

impl<T: Readable> Readable for Option<T> {
    const FORM: Form = T::FORM;

    fn read(at: &Cursor) -> Option<Self> {
        T::read(at).map(Some)
    }

    fn absent(_: &Cursor) -> Option<Self> {
        Some(None)
    }
}

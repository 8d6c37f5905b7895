//! Enums whose variants have names in files.

/// Declares an enum with a name behind each variant, and gives it `ALL` and `name`.
#[doc(hidden)]
#[macro_export]
macro_rules! named {
    ($(#[$about:meta])* pub enum $type:ident { $($(#[$meaning:meta])* $variant:ident = $name:literal,)+ }) => {
        $(#[$about])*
        pub enum $type {
            $($(#[$meaning])* $variant,)+
        }

        impl $type {
            /// All of them.
            pub const ALL: [Self; [$($name),+].len()] = [$(Self::$variant),+];

            /// Its name in scenarios and recordings.
            pub const fn name(self) -> &'static str {
                [$($name),+][self as usize]
            }
        }
    };
}

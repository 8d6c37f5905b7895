//! The core and its extensions, put together.

use std::ops::{Deref, DerefMut};

use huddle_frameworks::FrameworksExtension;
use huddle_mobility::MobilityExtension;
use huddle_problem::framework::Framework;
use huddle_problem::mobility::Mobility;

/// A [`huddle_strategies::Registry`], whose methods it has, with everything that comes with Huddle:
/// the built-in strategies, frameworks and mobility.
pub struct Registry(huddle_strategies::Registry);

impl Default for Registry {
    fn default() -> Self {
        let mut registry = huddle_strategies::Registry::default();
        registry.register_extension(Framework::EXTENSION, FrameworksExtension);
        registry.register_extension(Mobility::EXTENSION, MobilityExtension);
        Self(registry)
    }
}

impl Deref for Registry {
    type Target = huddle_strategies::Registry;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl DerefMut for Registry {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

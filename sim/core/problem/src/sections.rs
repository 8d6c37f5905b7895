//! Optional sections of a plan, an outcome or a recording, found by their type.
//!
//! A facet keeps its settings and its results here, in types that the core does not know.
//!
//! ```
//! use huddle_problem::sections::Sections;
//!
//! #[derive(Debug, PartialEq)]
//! struct Toll(f64);
//!
//! let mut sections = Sections::default();
//! assert_eq!(sections.get::<Toll>(), None);
//! sections.insert(Toll(0.5));
//! assert_eq!(sections.get(), Some(&Toll(0.5)));
//! ```

use std::any::Any;
use std::fmt::Debug;
use std::sync::Arc;

/// What can be a section.
pub trait Section: Any + Debug + Send + Sync {}

impl<T: Any + Debug + Send + Sync> Section for T {}

/// At most one value of each type. Clones share the values.
#[derive(Clone, Debug, Default)]
pub struct Sections(Vec<Arc<dyn Section>>);

impl Sections {
    /// The section of a type, if there is one.
    pub fn get<T: Section>(&self) -> Option<&T> {
        self.0.iter().find_map(downcast)
    }

    /// Adds a section, in place of any other of its type.
    pub fn insert<T: Section>(&mut self, section: T) {
        self.0.retain(|other| downcast::<T>(other).is_none());
        self.0.push(Arc::new(section));
    }
}

fn downcast<T: Section>(section: &Arc<dyn Section>) -> Option<&T> {
    let section: &dyn Any = &**section;
    section.downcast_ref()
}

//! Tasks that need several robots at once: the attributes `robots` and `robots.TYPE`.

use std::sync::Arc;

use super::AttributeError;
use crate::{AttributesRef, RequestNode, Value};

/// The robots that a task needs at once. By default, that is one of any type.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Team {
    /// One role without a type, or one for each type.
    pub roles: Vec<Role>,
}

/// The robots of one type in a team.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Role {
    /// Their type as text; `None` stands for all that can do the task.
    pub kind: Option<Arc<str>>,
    /// How many; at least 1.
    pub robots: usize,
}

impl Default for Team {
    fn default() -> Self {
        Self::of(1)
    }
}

impl Team {
    /// The attribute with the number of robots.
    pub const ATTRIBUTE: &str = "robots";

    /// This many robots of any type.
    pub fn of(robots: usize) -> Self {
        Self {
            roles: vec![Role { kind: None, robots }],
        }
    }

    /// The type whose robots an attribute such as `robots.drone` counts.
    pub fn type_in(attribute: &str) -> Option<&str> {
        let (prefix, kind) = attribute.split_once('.')?;
        prefix.eq_ignore_ascii_case(Self::ATTRIBUTE).then_some(kind)
    }

    /// The team of a task.
    ///
    /// # Errors
    /// The first attribute that does not fit.
    pub fn read(task: &RequestNode) -> Result<Self, AttributeError> {
        let error = |name: &str, expected| AttributeError {
            name: name.to_owned(),
            expected,
        };
        let count = |value: &Value| Some(u32::try_from(value.whole()?).ok()? as usize);
        let mut roles = Vec::new();
        let mut unneeded = None;
        for (name, value) in &task.attributes {
            let Some(kind) = Self::type_in(name) else {
                continue;
            };
            match count(value) {
                None => return Err(error(name, "a whole number from 0")),
                // A table has a column for each type that any task needs.
                Some(0) => unneeded = Some(name),
                Some(robots) => roles.push(Role {
                    kind: Some(kind.into()),
                    robots,
                }),
            }
        }
        let typed = Self { roles };
        let total = task.attribute(Self::ATTRIBUTE).map(count);
        match (total, typed.size(), unneeded) {
            (Some(None | Some(0)), ..) => Err(error(Self::ATTRIBUTE, "a whole number from 1")),
            (Some(Some(robots)), 0, _) => Ok(Self::of(robots)),
            (Some(Some(robots)), sum, _) if robots != sum => Err(error(
                Self::ATTRIBUTE,
                "left out, or the sum of its robots by type",
            )),
            (None, 0, Some(name)) => Err(error(name, "at least 1, since it needs no other robot")),
            (None, 0, None) => Ok(Self::default()),
            _ => Ok(typed),
        }
    }

    /// The number of its members.
    pub fn size(&self) -> usize {
        self.roles.iter().map(|role| role.robots).sum()
    }

    /// Whether it has several members.
    pub fn is_needed(&self) -> bool {
        self.size() > 1
    }

    /// The position of the role that a robot with these attributes can fill, if any.
    pub fn role_of(&self, robot: AttributesRef) -> Option<usize> {
        self.roles.iter().position(|role| match &role.kind {
            Some(kind) => robot.kind().is_some_and(|own| own.to_string() == **kind),
            None => true,
        })
    }
}

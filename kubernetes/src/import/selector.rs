//! Selectors as they are written for `kubectl`: `app=web,tier in (front, back),!canary`.

use std::sync::LazyLock;

use regex::{Captures, Regex};

use super::api::{Requirement, Selector};
use crate::directory::LookupError;

/// One requirement: a label that must be there or not, one of some values, or one value.
static REQUIREMENT: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r"^\s*(?:(!)\s*)?([^\s,=!()]+)\s*(?:(?:(in|notin)\s*\(([^()]*)\))|(?:(==?|!=)\s*([^\s,=!()]*)))?\s*(?:,|$)";
    Regex::new(pattern).expect("the pattern is correct")
});

impl Selector {
    /// Reads a selector; `label` says which label a name stands for.
    pub fn parse(
        text: &str,
        label: impl Fn(&str) -> Result<String, LookupError>,
    ) -> Result<Self, LookupError> {
        let mut rest = text;
        let mut match_expressions = Vec::new();
        while !rest.trim().is_empty() {
            // `!zone=b` is a slip for `zone!=b`.
            let is_sound = |found: &Captures| {
                found.get(1).is_none() || found.get(3).or(found.get(5)).is_none()
            };
            let Some(found) = REQUIREMENT.captures(rest).filter(is_sound) else {
                return Err(LookupError::InvalidSelector(text.to_owned()));
            };
            let group = |number| found.get(number).map(|group| group.as_str());
            let values = group(4)
                .into_iter()
                .flat_map(|values| values.split(','))
                .chain(group(6));
            let operator = match (group(1), group(3).or(group(5))) {
                (Some(_), _) => "DoesNotExist",
                (None, None) => "Exists",
                (None, Some("notin" | "!=")) => "NotIn",
                _ => "In",
            };
            match_expressions.push(Requirement::new(
                &label(&found[2])?,
                operator,
                values.map(str::trim),
            ));
            rest = &rest[found[0].len()..];
        }
        Ok(Self {
            match_expressions,
            ..Self::default()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::directory::Labels;

    #[test]
    fn selectors_mean_what_they_mean_to_kubectl() {
        let labels: Labels = [("app", "web"), ("tier", "front")]
            .map(|(key, value)| (key.to_owned(), value.to_owned()))
            .into();
        let holds = |text: &str| {
            Selector::parse(text, |name| Ok(name.to_owned()))
                .map(|selector| selector.matches(&labels))
        };
        for text in [
            "app=web",
            "app == web, tier in (front, back)",
            "tier notin (back),!canary",
            "canary!=yes",
            "app",
            "",
        ] {
            assert_eq!(holds(text), Ok(true), "{text}");
        }
        for text in [
            "app=shop",
            "app=web,tier=back",
            "!app",
            "canary",
            "app in (a,b)",
        ] {
            assert_eq!(holds(text), Ok(false), "{text}");
        }
        for text in ["app in web", "=web", "app=web tier=front", "app=(web"] {
            assert!(holds(text).is_err(), "{text}");
        }
    }
}

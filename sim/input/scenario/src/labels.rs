//! Labels and attributes by short names: `zone` for `topology.kubernetes.io/zone`.

use std::collections::BTreeSet;

/// The beginnings of the labels that Kubernetes itself gives to nodes.
const WELL_KNOWN: [&str; 3] = [
    "topology.kubernetes.io/",
    "kubernetes.io/",
    "node.kubernetes.io/",
];

/// The labels that a name can mean: the one that is called so, else the one of Kubernetes that ends
/// with it, else all that end with it.
///
/// ```
/// use huddle_scenario::labels::meant;
///
/// let labels = [
///     "topology.ebs.csi.aws.com/zone",
///     "topology.kubernetes.io/zone",
///     "acme.com/team",
///     "acme.com/old-team",
/// ];
/// assert_eq!(meant("zone", labels), ["topology.kubernetes.io/zone"]);
/// assert_eq!(
///     meant("aws.com/zone", labels),
///     ["topology.ebs.csi.aws.com/zone"]
/// );
/// assert_eq!(meant("team", labels).len(), 2);
/// assert!(meant("one", labels).is_empty());
/// ```
pub fn meant<'l>(name: &str, labels: impl IntoIterator<Item = &'l str>) -> Vec<&'l str> {
    let before = |label: &&'l str| label.strip_suffix(name);
    let ends = |before: &str| {
        before.is_empty() || before.ends_with(|letter: char| !letter.is_alphanumeric())
    };
    let found: BTreeSet<&str> = labels
        .into_iter()
        .filter(|label| before(label).is_some_and(ends))
        .collect();
    let only = |beginnings: &[&str]| {
        let mut fits = found
            .iter()
            .filter(|label| beginnings.iter().any(|it| before(label) == Some(it)));
        fits.next().copied()
    };
    match only(&[""]).or_else(|| only(&WELL_KNOWN)) {
        Some(label) => vec![label],
        None => found.into_iter().collect(),
    }
}

//! Grouping by a dense index, for adjacency lists in compressed sparse row (CSR) form.

/// Groups values by an index below `count`, with a stable counting sort.
///
/// Returns `count + 1` offsets and the values: those of group `i` are at
/// `offsets[i]..offsets[i + 1]`.
pub fn group_by_index<T: Copy>(
    count: usize,
    values: impl Iterator<Item = (u32, T)> + Clone,
) -> (Vec<u32>, Vec<T>) {
    let mut offsets = vec![0; count + 1];
    for (group, _) in values.clone() {
        offsets[group as usize + 1] += 1;
    }
    for group in 1..=count {
        offsets[group] += offsets[group - 1];
    }
    let Some((_, placeholder)) = values.clone().next() else {
        return (offsets, Vec::new());
    };
    let mut sorted = vec![placeholder; offsets[count] as usize];
    let mut next = offsets.clone();
    for (group, value) in values {
        sorted[next[group as usize] as usize] = value;
        next[group as usize] += 1;
    }
    (offsets, sorted)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn each_group_has_its_values_in_their_order(
            groups in prop::collection::vec(0_u32..8, 0..40),
        ) {
            let values = groups.into_iter().zip(0_u8..);
            let (offsets, sorted) = group_by_index(8, values.clone());
            prop_assert_eq!(offsets.len(), 9);
            for (range, group) in offsets.windows(2).zip(0..) {
                let members = values.clone().filter(|value| value.0 == group);
                let expected: Vec<u8> = members.map(|(_, value)| value).collect();
                prop_assert_eq!(&sorted[range[0] as usize..range[1] as usize], expected);
            }
        }
    }
}

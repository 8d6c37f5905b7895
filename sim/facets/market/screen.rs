//! Payments on the screen of a run.

use huddle_screen::console::printable;
use huddle_screen::wording::amount;

use super::Payments;
use crate::views::screen::first_rows;

/// One row per holder.
pub fn accounts(payments: &Payments) -> Vec<String> {
    first_rows(payments.payments.iter().map(|account| {
        format!(
            "{} pays {}; value {}, bid {}, utility {}",
            printable(&account.node),
            amount(account.payment),
            amount(account.value),
            amount(account.bid),
            amount(account.utility)
        )
    }))
}

pub fn revenue(payments: &Payments) -> String {
    let revenue = payments.revenue.map_or("none".to_owned(), amount);
    format!(
        "{revenue}, by the rule `{}`",
        printable(&payments.payment_rule)
    )
}

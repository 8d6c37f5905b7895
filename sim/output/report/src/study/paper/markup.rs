//! Writes users' text into a cell of a table, so that LaTeX and Markdown show it as it is.

/// A character with its neighbours, which are spaces at the ends of the text.
struct Letter {
    before: char,
    own: char,
    after: char,
}

/// The characters of a text. A line break would end the row, so it becomes a space.
fn letters(text: &str) -> Vec<Letter> {
    let padded: Vec<char> = format!(" {text} ")
        .replace(char::is_control, " ")
        .chars()
        .collect();
    let letter = |&[before, own, after]: &[char; 3]| Letter { before, own, after };
    padded.array_windows().map(letter).collect()
}

pub(super) fn latex(text: &str) -> String {
    let escaped = |Letter { own, after, .. }| match own {
        '%' | '&' | '_' | '#' | '$' | '{' | '}' => format!("\\{own}"),
        // At the start of a row, it would begin an argument of the line break before it.
        '[' | '*' => format!("{{{own}}}"),
        // Two of these would merge into a dash or a quotation mark.
        '-' | '\'' | ',' if after == own => format!("{own}{{}}"),
        '–' => "--".to_owned(),
        '−' => "$-$".to_owned(),
        '±' => "$\\pm$".to_owned(),
        'µ' => "$\\mu$".to_owned(),
        '≥' => "$\\geq$".to_owned(),
        '<' | '>' => format!("${own}$"),
        '|' => "\\textbar{}".to_owned(),
        '`' => "\\textasciigrave{}".to_owned(),
        '^' => "\\textasciicircum{}".to_owned(),
        '~' => "\\textasciitilde{}".to_owned(),
        '\\' => "\\textbackslash{}".to_owned(),
        _ => own.to_string(),
    };
    letters(text).into_iter().map(escaped).collect()
}

pub(super) fn markdown(text: &str) -> String {
    let escaped = |Letter { before, own, after }| match own {
        '<' => "&lt;".to_owned(),
        '>' => "&gt;".to_owned(),
        '&' => "&amp;".to_owned(),
        // Inside a word, as in `contract_net`, it starts no emphasis.
        '_' if before.is_alphanumeric() && after.is_alphanumeric() => own.to_string(),
        '\\' | '|' | '`' | '*' | '_' | '[' | ']' | '~' | '$' => format!("\\{own}"),
        _ => own.to_string(),
    };
    letters(text).into_iter().map(escaped).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_in_a_text_has_no_effect() {
        assert_eq!(
            markdown("<b>a_b</b> & _c_\n[d](e) \\|"),
            r"&lt;b&gt;a_b&lt;/b&gt; &amp; \_c\_ \[d\](e) \\\|"
        );
        assert_eq!(
            latex("--a|b\n\n\\input{c}"),
            r"-{}-a\textbar{}b  \textbackslash{}input\{c\}"
        );
    }
}

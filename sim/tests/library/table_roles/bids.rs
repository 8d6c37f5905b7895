//! Lists of bids.

use std::collections::BTreeMap;

use huddle_samples::effort::scaled;
use huddle_sim::plan::Plan;
use itertools::{Itertools, iproduct};
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use super::{assert_refused, load, plan, shuffled};

/// The value of each pair of a bidder and a lot.
type Bids = BTreeMap<(String, String), String>;

/// A further column: its heading, and its cell in each row.
type Extra = (&'static str, fn(usize) -> String);

fn scenario(bidders: &[impl AsRef<str>], keys: &str) -> String {
    let nodes = bidders
        .iter()
        .map(|name| format!("'{}': {{type: b}}", name.as_ref()));
    format!(
        "container: {{nodes: {{{}}}}}\nmapping: {{lot: b}}\nrequest: {{scores: a.csv, {keys}}}",
        nodes.format(", ")
    )
}

fn bids_of(plan: &Plan) -> Bids {
    let problem = &plan.instance;
    let pairs = iproduct!(
        problem.container.nodes(),
        problem.request.ids().collect_vec()
    );
    let bids = pairs.filter_map(|(node, lot)| {
        let names = (
            problem.container.name(node).to_owned(),
            problem.request.name(lot).to_owned(),
        );
        Some((names, problem.base_credits(node, lot).ok()?.to_string()))
    });
    bids.collect()
}

/// Names in words, numbers that the other side may have too, or numbers of their own.
fn names(prefix: &str, first: usize, random: &mut ChaCha8Rng) -> Vec<String> {
    let style = random.random_range(0..4);
    let name = |number: usize| match style {
        0 => format!("{prefix}{number}"),
        1 => (first + number).to_string(),
        _ => number.to_string(),
    };
    (1..=random.random_range(2..=5)).map(name).collect()
}

#[test]
fn a_list_of_bids_is_read_rightly_or_refused_under_any_headings() {
    const BIDDERS: [&str; 8] = [
        "bidder",
        "company_id",
        "Supplier",
        "user_id",
        "who",
        "Bieter",
        "agentId",
        "i",
    ];
    const LOTS: [&str; 8] = [
        "item",
        "tender_id",
        "Lot",
        "auctionid",
        "what",
        "Los",
        "site_id",
        "j",
    ];
    const VALUES: [&str; 7] = [
        "value",
        "amount",
        "bid_amount",
        "Price (EUR)",
        "Betrag",
        "eur",
        "c",
    ];
    let mut random = ChaCha8Rng::seed_from_u64(165);
    let (mut read, mut offered) = (0, 0);
    let cases = scaled(1_000);
    for _ in 0..cases {
        let bidders = names("firm", 100, &mut random);
        let lots = names("lane", 700, &mut random);
        // With one row for each bidder and no telling heading, the same text is also a matrix.
        let mut pairs = iproduct!(&bidders, &lots).collect_vec();
        let others = pairs.split_off(2).into_iter();
        pairs.extend(others.filter(|_| random.random_bool(0.7)));
        pairs.shuffle(&mut random);
        let (most, cents) = *[(5, ""), (90, ""), (90, ".5")].choose(&mut random).unwrap();
        let values = pairs
            .iter()
            .map(|_| format!("{}{cents}", random.random_range(1..most)));
        let values = values.collect_vec();
        let names = pairs
            .iter()
            .map(|(bidder, lot)| ((*bidder).clone(), (*lot).clone()));
        let expected: Bids = names.zip(values.clone()).collect();

        let headings = [&BIDDERS[..], &LOTS, &VALUES].map(|all| *all.choose(&mut random).unwrap());
        let cells = [
            pairs.iter().map(|pair| pair.0.clone()).collect(),
            pairs.iter().map(|pair| pair.1.clone()).collect(),
            values,
        ];
        let mut columns = headings
            .map(str::to_owned)
            .into_iter()
            .zip(cells)
            .collect_vec();
        let extras: [Extra; 4] = [
            ("bid_id", |row| (row + 1).to_string()),
            ("bid_time", |row| format!("2027-03-01T10:{row:02}:00Z")),
            ("channel", |row| ["web", "phone"][row % 2].to_owned()),
            ("weight", |row| (row % 3 + 1).to_string()),
        ];
        for (heading, cell) in extras.into_iter().filter(|_| random.random_bool(0.2)) {
            columns.push((heading.to_owned(), (0..pairs.len()).map(cell).collect()));
        }
        let width = columns.len();
        let table = shuffled(columns, &mut random);

        let found = match load(&[&table], &scenario(&bidders, "")) {
            Ok(plan) => {
                assert_eq!(
                    bids_of(&plan),
                    expected,
                    "{bidders:?}\n{table}\n{:?}",
                    plan.tables
                );
                read += 1;
                continue;
            }
            Err(found) => found,
        };
        assert!(
            found.contains("layout: {bids: ["),
            "{bidders:?}\n{table}\n{found}"
        );
        let quoted = |it: &str| {
            if it.contains(' ') {
                format!("\"{it}\"")
            } else {
                it.to_owned()
            }
        };
        let key = format!("layout: {{bids: [{}]}}", headings.map(quoted).join(", "));
        assert!(
            found.contains(&key) || width > 3,
            "{bidders:?}\n{table}\n{found}"
        );
        offered += usize::from(found.contains(&key));
        assert_eq!(
            bids_of(&plan(&[&table], &scenario(&bidders, &key))),
            expected,
            "{table}"
        );
    }
    println!("{read} read, {offered} offered the right key, of {cases}");
    assert!(read > 0 && offered > 0);
}

#[test]
fn the_line_of_a_table_of_scores_names_its_layout_and_its_columns() {
    for (table, line) in [
        (
            "tender_id,company_id,amount\n1,1,90\n1,2,10\n2,1,70\n",
            "3 bids; bidder company_id, lot tender_id, value amount",
        ),
        (
            "item_id,bidder_id,bid_amount,bid_time\nlamp,1,10,2026-03-01T10:00:00Z\n",
            "1 bid; bidder bidder_id, lot item_id, value bid_amount; not read bid_time",
        ),
        (
            "firm,x,y,z\n1,5,6,\n2,7,8,9\n",
            "a matrix of 5 bids; 2 bidders in rows, 3 lots in columns, name firm",
        ),
    ] {
        assert_eq!(
            plan(&[table], &scenario(&["1", "2"], "")).tables,
            [format!("a.csv: {line}")]
        );
    }
}

#[test]
fn numbers_on_both_sides_are_refused_with_both_keys() {
    let scenario = scenario(&["1", "2"], "");
    let keys = [
        "`layout: {bids: [p, q, cost]}`",
        "`layout: {bids: [q, p, cost]}`",
    ];
    assert_refused(&["p,q,cost\n1,1,9\n1,2,8\n2,1,7\n"], &scenario, &keys);
    assert_refused(
        &["task,1,2\n1,9,8\n2,7,6\n"],
        &scenario,
        &["{transposed: true}"],
    );
}

#[test]
fn a_price_with_a_currency_leaves_its_role_to_no_other_number() {
    let scenario = scenario(&["A"], "");
    assert_refused(
        &["bidder,item,price,days\nA,x,7 USD,2\n"],
        &scenario,
        &["found `7 USD`"],
    );
    assert_refused(
        &["bidder,item,Betrag,Tage\nA,x,7 €,2\n"],
        &scenario,
        &["`Betrag` or in `Tage`"],
    );
}

#[test]
fn an_amount_with_a_currency_is_no_missing_value() {
    assert_refused(
        &["Bieter;Los;Punkte;Preis\nA;x;1;50 EUR\nB;x;2;40 EUR\n"],
        &scenario(&["A", "B"], ""),
        &["[Bieter, Los, Preis]"],
    );
    assert_refused(
        &["name,type,budget\nA,b,$1500\nB,b,975\n"],
        "container: {file: a.csv}\nrequest: {nodes: {x: {type: lot}}}\nmapping: {lot: b}\ncredits: budget",
        &["`$1500`", "write a plain number"],
    );
}

#[test]
fn a_key_chooses_among_repeated_bids() {
    let table =
        "bidder,item,amount\nida,lamp,10\njoe,lamp,12\nida,lamp,15\nida,lamp,11\njoe,lamp,\n";
    let both = ["ida", "joe"];
    assert_refused(
        &[table],
        &scenario(&both, ""),
        &["first is in line 2", "`repeats: highest`"],
    );
    for (word, expected) in [("highest", "15 12"), ("lowest", "10 12"), ("last", "11")] {
        let plan = plan(&[table], &scenario(&both, &format!("repeats: {word}")));
        assert_eq!(bids_of(&plan).values().join(" "), expected);
        let which = word.replace("last", "last row");
        assert!(plan.tables[0].ends_with(&format!("3 repeated bids, and the {which} counts")));
    }
}

#[test]
fn a_bid_of_an_unlisted_bidder_never_swaps_the_roles() {
    let mut random = ChaCha8Rng::seed_from_u64(165);
    for _ in 0..scaled(300) {
        let bidder = *["user_id", "haulier_id", "Bieter"]
            .choose(&mut random)
            .unwrap();
        let lot = *["auction_id", "load_id", "listing"]
            .choose(&mut random)
            .unwrap();
        let count = random.random_range(2..6);
        let mut pairs = iproduct!(1..=count, 1..=count).collect_vec();
        pairs.push((count + 7, 1));
        pairs.shuffle(&mut random);
        let columns = vec![
            (
                bidder.to_owned(),
                pairs.iter().map(|it| it.0.to_string()).collect(),
            ),
            (
                lot.to_owned(),
                pairs.iter().map(|it| it.1.to_string()).collect(),
            ),
            ("amount".to_owned(), vec!["30".to_owned(); pairs.len()]),
        ];
        let table = shuffled(columns, &mut random);
        let names = (1..=count).map(|it| it.to_string()).collect_vec();
        let listed = format!("{bidder},type\n{},b\n", names.join(",b\n"));
        let from_table = &format!(
            "container: {{file: b.csv, keys: {{id: {bidder}}}}}\n\
             mapping: {{lot: b}}\nrequest: {{scores: a.csv}}"
        );
        assert_refused(
            &[&table, &listed],
            from_table,
            &[&format!("`{}`", count + 7)],
        );
        assert_refused(&[&table], &scenario(&names, ""), &[]);
    }
}

#[test]
fn the_likelier_reading_is_offered_first() {
    let users = "user_id,type\n1,b\n2,b\n";
    assert_refused(
        &["owner_id,user_id,amount\n1,10,5\n2,10,6\n", users],
        "container: {file: b.csv}\nmapping: {lot: b}\nrequest: {scores: a.csv}",
        &[
            "value: `layout: {bids: [user_id, owner_id,",
            "[owner_id, user_id,",
        ],
    );
    for (bidders, table, first) in [
        (
            ["1", "2"],
            "tender_id,company_id,amount\n1,11,9\n1,12,8\n2,11,7\n",
            "company_id, tender_id, amount",
        ),
        (
            ["A", "B"],
            "Vendor,Status,Ref,Price\nA,won,101,3\nB,lost,101,4\nA,lost,102,5\n",
            "Vendor, Ref, Price",
        ),
        (
            ["A", "B"],
            "supplier,lot,qty,price\nA,x,3,TBD\nB,x,4,TBD\n",
            "supplier, lot, price",
        ),
    ] {
        let key = format!("value: `layout: {{bids: [{first}]}}`");
        assert_refused(&[table], &scenario(&bidders, ""), &[&key]);
    }
}

#[test]
fn numbers_that_name_container_nodes_by_chance_decide_no_role() {
    let mut random = ChaCha8Rng::seed_from_u64(165);
    for _ in 0..scaled(300) {
        let count = random.random_range(2..6);
        // The bids use other ids than the container for some or all bidders, or use their names.
        let listed = random.random_range(0..count);
        let prefix = *["9", "firm"].choose(&mut random).unwrap();
        let bidder = |number: usize| {
            if number <= listed {
                number.to_string()
            } else {
                format!("{prefix}{number}")
            }
        };
        let pairs = iproduct!(1..=count, 1..=random.random_range(2..=count)).collect_vec();
        let lot = *["Los", "tender", "listing"].choose(&mut random).unwrap();
        let columns = vec![
            (
                "Firma".to_owned(),
                pairs.iter().map(|it| bidder(it.0)).collect(),
            ),
            (
                lot.to_owned(),
                pairs.iter().map(|it| it.1.to_string()).collect(),
            ),
            ("amount".to_owned(), vec!["30".to_owned(); pairs.len()]),
        ];
        let table = shuffled(columns, &mut random);
        let names = (1..=count).map(|it| it.to_string()).collect_vec();
        assert_refused(&[&table], &scenario(&names, ""), &[]);
    }
}

#[test]
fn one_bid_of_each_bidder_on_numbered_lots_is_not_taken_for_a_matrix() {
    let mut random = ChaCha8Rng::seed_from_u64(165);
    for _ in 0..scaled(300) {
        let bidders = (0..random.random_range(3..8)).map(|it| format!("firm{it}"));
        let bidders = bidders.collect_vec();
        let (first, step) = *[(1, 1), (701, 1), (701, 83)].choose(&mut random).unwrap();
        // Either bidders compete for a lot, or the lots are counted.
        let lots = random.random_range(1..bidders.len() + usize::from(step == 1));
        let has_days = lots < bidders.len() && first > 1 && random.random_bool(0.3);
        let most = *[9, 600].choose(&mut random).unwrap();
        let mut column = |cell: &dyn Fn(usize, usize) -> usize| {
            let cells = (0..bidders.len()).map(|row| cell(row, random.random_range(1..most)));
            cells.map(|it| it.to_string()).collect_vec()
        };
        let mut columns = vec![
            (
                "Paket".to_owned(),
                column(&|row, _| first + step * (row % lots)),
            ),
            ("Netto".to_owned(), column(&|_, any| any)),
        ];
        if has_days {
            columns.push(("Tage".to_owned(), column(&|_, any| 1 + any % 30)));
        }
        let table = shuffled(columns, &mut random);
        let names = ["Firma"].into_iter().chain(bidders.iter().map(|it| &**it));
        let rows = names.zip(table.lines());
        let table = rows.map(|(name, row)| format!("{name},{row}")).join("\n");
        let scenario = scenario(&bidders, "");
        assert_refused(
            &[&table],
            &scenario,
            &["{bids: [Firma, ", "{row_names: true}"],
        );
    }
    let bidders = ["A", "B", "C"];
    for (lot, [one, other]) in [("RFQ", [1, 2]), ("RFQ", [701, 950]), ("Los", [1, 2])] {
        let table = format!("Supplier,{lot},Net\nA,{one},300\nB,{one},400\nC,{other},500\n");
        let key = format!("`layout: {{bids: [Supplier, {lot}, Net]}}`");
        assert_refused(
            &[&table],
            &scenario(&bidders, ""),
            &[&key, "{row_names: true}"],
        );
    }
}

#[test]
fn a_matrix_shows_itself_by_its_lots_or_its_cells() {
    let repeated = "firm,pen,car\nA,2,300\nB,2,400\nC,7,500\n";
    for (matrix, keys) in [
        (repeated, "layout: {row_names: true}"),
        (repeated, "nodes: {pen: {type: lot}, car: {type: lot}}"),
        ("node,pen,car\nA,2,300\nB,2,400\nC,7,500\n", ""),
        ("Leader,Client A,Client B\nA,1,3\nB,1,4\nC,2,5\n", ""),
        ("firm,lot1,lot2\nA,1,3\nB,1,4\nC,2,5\n", ""),
        ("firm,pen,car\nA,2,300\nB,4,400\nC,7,500\n", ""),
        ("firm,x,y\nA,1.5,3.5\nB,1.5,4\nC,2,5\n", ""),
        ("firm,x,y,z\nA,1,3,\nB,1,,2\nC,5,,4\n", ""),
    ] {
        let found = plan(&[matrix], &scenario(&["A", "B", "C"], keys));
        assert_eq!(bids_of(&found).len(), 6, "{matrix}");
    }
}

#[test]
fn prices_with_a_currency_do_not_make_a_list_of_a_matrix() {
    let scenario = scenario(&["A", "B", "C"], "");
    let spellings = ["$#.00", "£#", "# €", "$1,#.00", "¥#"];
    for (spelling, columns) in iproduct!(spellings, 1..8) {
        let cell = |row: usize, column: usize| match columns >> column & 1 {
            0 => format!("{}.5", 200 + 10 * row + column),
            _ => spelling.replace('#', &(100 + 10 * row + column).to_string()),
        };
        let rows = ["A", "B", "C"].iter().enumerate().map(|(row, name)| {
            let cells = (0..3).map(|column| format!("{:?}", cell(row, column)));
            format!("{name},{}\n", cells.format(","))
        });
        let table = format!("Contractor,Roof,Pipes,Wiring\n{}", rows.format(""));
        let first = cell(0, usize::trailing_zeros(columns) as usize);
        let found = format!("found `{first}`, expected a number");
        assert_refused(&[&table], &scenario, &[&found]);
    }
}

#[test]
fn no_column_of_numbers_gets_its_role_by_a_guess() {
    let scenario = scenario(&["A", "B"], "");
    for (table, reading) in [
        (
            "Bieter;Los;Preis\nA;1.1;50\nB;1.1;40\nA;1.2;70\n",
            "Bieter, Los, Preis",
        ),
        (
            "vendor,section,qty,price\nA,1.1,3,50\nB,1.1,3,40\nA,1.2,5,70\n",
            "vendor, section, price",
        ),
        (
            "bidder,item,reserve_price,offered\nA,x,10,20\nB,x,10,60\n",
            "bidder, item, offered",
        ),
        (
            "supplier,item,Amount,Preis\nA,x,100,5\nB,x,80,6\n",
            "supplier, item, Preis",
        ),
        (
            "fournisseur;article;prix\nA;4711;5,5\nB;4720;6\n",
            "fournisseur, article, prix",
        ),
        (
            "Firma,Artikel,Menge,Preis\nA,4711,10,5\nB,4790,20,6\n",
            "Firma, Artikel, Preis",
        ),
        (
            "LIFNR,MATNR,NETPR,WAERS\nA,m1,2.5,EUR\nB,m1,3.5,EUR\nA,m2,4.5,EUR\n",
            "LIFNR, MATNR, NETPR",
        ),
    ] {
        assert_refused(&[table], &scenario, &[&format!("{{bids: [{reading}]}}")]);
    }
    for table in [
        "vendor,section,unit_cost\nA,1.1,50\nB,1.1,40\nA,1.2,70\n",
        "supplier,lot,qty,price\nA,1.1,3,50\nB,1.1,3,40\nA,1.2,5,70\n",
        "bidder,item,0\nA,1.1x,50\nB,1.1x,40\nA,1.2,70\n",
    ] {
        let bids = bids_of(&plan(&[table], &scenario));
        assert_eq!(bids[&("A".to_owned(), "1.2".to_owned())], "70", "{table}");
    }
}

#[test]
fn a_list_without_headings_does_not_lose_its_first_bid() {
    let table = "A,lamp,15\nB,lamp,12\nA,vase,7\n";
    assert_refused(
        &[table],
        &scenario(&["A", "B"], ""),
        &["first line is a bid"],
    );
}

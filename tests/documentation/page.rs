//! Pages of Markdown: their links, their headings, and the code blocks and pictures that tests
//! follow.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

/// The folder of the workspace.
pub fn workspace() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
}

pub fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Whether generated pages and pictures are to be written instead of compared.
pub fn is_updating() -> bool {
    std::env::var_os("HUDDLE_DOCS").is_some_and(|what| what == "write")
}

/// What a page contains, in its order.
pub enum Item {
    /// The text of an HTML comment, such as `exit: 1`.
    Comment(String),
    /// A code block. An indented one has no language.
    Block { language: String, text: String },
    /// An image, and the text that stands for it.
    Picture { file: String, description: String },
}

/// A page, as GitHub and mdBook read it.
pub struct Page {
    pub path: PathBuf,
    /// Each item with the number of its first line.
    pub items: Vec<(usize, Item)>,
    /// The targets of its links and images, except for those that leave the project.
    pub links: Vec<String>,
    headings: Vec<String>,
}

impl Page {
    pub fn read(path: &Path) -> Self {
        let source = read(path);
        let mut page = Self {
            path: path.to_owned(),
            items: Vec::new(),
            links: Vec::new(),
            headings: Vec::new(),
        };
        // The text since the start of the last heading, code block or image.
        let mut text = String::new();
        let mut language = String::new();
        let mut file = String::new();
        for (event, range) in Parser::new_ext(&source, Options::ENABLE_TABLES).into_offset_iter() {
            let line = || source[..range.start].matches('\n').count() + 1;
            match event {
                Event::Text(piece) | Event::Code(piece) => text += &piece,
                Event::Start(Tag::Link { dest_url, .. }) => page.links.push(dest_url.to_string()),
                Event::Start(Tag::Heading { .. }) => text.clear(),
                Event::End(TagEnd::Heading(_)) => page.headings.push(text.clone()),
                Event::Start(Tag::CodeBlock(kind)) => {
                    text.clear();
                    language = match kind {
                        CodeBlockKind::Fenced(language) => language.to_string(),
                        CodeBlockKind::Indented => String::new(),
                    };
                }
                Event::End(TagEnd::CodeBlock) => {
                    let block = Item::Block {
                        language: language.clone(),
                        text: text.clone(),
                    };
                    page.items.push((line(), block));
                }
                Event::Start(Tag::Image { dest_url, .. }) => {
                    text.clear();
                    file = dest_url.to_string();
                    page.links.push(file.clone());
                }
                Event::End(TagEnd::Image) => {
                    let picture = Item::Picture {
                        file: file.clone(),
                        description: text.clone(),
                    };
                    page.items.push((line(), picture));
                }
                Event::Html(html) | Event::InlineHtml(html) => {
                    if let Some(comment) = comment(&html) {
                        page.items.push((line(), Item::Comment(comment.to_owned())));
                    }
                    page.links.extend(html_links(&html));
                }
                _ => {}
            }
        }
        page.links.retain(|link| !link.contains("://"));
        page
    }

    /// Its path within the workspace.
    pub fn name(&self) -> String {
        let inside = self.path.strip_prefix(workspace()).unwrap_or(&self.path);
        inside.display().to_string()
    }

    /// The file that a relative path in this page names.
    pub fn beside(&self, file: &str) -> PathBuf {
        self.path.with_file_name(file)
    }

    /// The anchors of its headings: in lower case, without punctuation, with hyphens for spaces,
    /// and numbered where they recur.
    pub fn anchors(&self) -> Vec<String> {
        let mut seen: BTreeMap<String, usize> = BTreeMap::new();
        let mut anchors = Vec::new();
        for heading in &self.headings {
            let mut anchor = heading.trim().to_lowercase().replace(' ', "-");
            anchor.retain(|letter| letter.is_alphanumeric() || "-_".contains(letter));
            let earlier = seen.entry(anchor.clone()).or_default();
            if *earlier > 0 {
                anchor += &format!("-{earlier}");
            }
            *earlier += 1;
            anchors.push(anchor);
        }
        anchors
    }
}

fn comment(html: &str) -> Option<&str> {
    let inside = html.trim().strip_prefix("<!--")?.strip_suffix("-->")?;
    Some(inside.trim())
}

fn html_links(html: &str) -> Vec<String> {
    let mut links = Vec::new();
    for attribute in [" src=\"", " href=\""] {
        for rest in html.split(attribute).skip(1) {
            links.extend(rest.split('"').next().map(str::to_owned));
        }
    }
    links
}

/// All files below a folder, sorted, except for hidden ones and what builds and runs leave.
pub fn files_below(folder: &Path) -> Vec<PathBuf> {
    let is_source = |entry: &walkdir::DirEntry| {
        let name = entry.file_name().to_string_lossy();
        let is_generated = ["target", "output", "node_modules", "__pycache__"].contains(&&*name);
        entry.depth() == 0 || !(name.starts_with('.') || is_generated)
    };
    let entries = walkdir::WalkDir::new(folder).sort_by_file_name();
    entries
        .into_iter()
        .filter_entry(is_source)
        .map(|entry| entry.expect("the folder can be read").into_path())
        .filter(|path| path.is_file())
        .collect()
}

/// All pages below a folder of the workspace.
pub fn pages_below(folder: &str) -> Vec<Page> {
    let mut files = files_below(&workspace().join(folder));
    files.retain(|path| path.extension() == Some("md".as_ref()));
    files.iter().map(|path| Page::read(path)).collect()
}

/// The pages of the book: all below `docs/`, except for the summary and those for contributors.
pub fn book() -> Vec<Page> {
    let others = ["SUMMARY.md", "design"];
    let others = others.map(|other| workspace().join("docs").join(other));
    let mut pages = pages_below("docs");
    pages.retain(|page| !others.iter().any(|other| page.path.starts_with(other)));
    pages
}

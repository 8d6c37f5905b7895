//! The independent JSON Schema validator `boon`.

use boon::{Compiler, Draft, SchemaIndex, Schemas};
use serde_json::Value;

/// The address under which a schema is compiled. The schema's own `$id` is removed for this.
const LOCATION: &str = "urn:huddle:tested";

/// A compiled schema.
pub struct Validator {
    compiler: Compiler,
    schemas: Schemas,
    whole: SchemaIndex,
}

impl Validator {
    /// Compiles a schema.
    pub fn new(mut schema: Value) -> Self {
        if let Some(object) = schema.as_object_mut() {
            object.remove("$id");
        }
        let mut schemas = Schemas::new();
        let mut compiler = Compiler::new();
        compiler.set_default_draft(Draft::V2020_12);
        compiler
            .add_resource(LOCATION, schema)
            .expect("it is a resource");
        let whole = compiler
            .compile(LOCATION, &mut schemas)
            .expect("it is a schema");
        Self {
            compiler,
            schemas,
            whole,
        }
    }

    /// Checks a document. The error is the validator's message.
    pub fn check(&self, document: &Value) -> Result<(), String> {
        self.schemas
            .validate(document, self.whole)
            .map_err(|error| error.to_string())
    }

    /// Checks a value against the part of the schema at a JSON pointer.
    pub fn check_at(&mut self, pointer: &str, value: &Value) -> Result<(), String> {
        let part = self
            .compiler
            .compile(&format!("{LOCATION}#{pointer}"), &mut self.schemas);
        let part = part.unwrap_or_else(|error| panic!("{pointer}: {error:#}"));
        self.schemas
            .validate(value, part)
            .map_err(|error| error.to_string())
    }
}

/// Checks a schema against the meta-schema that it names.
pub fn validates_against_the_meta_schema(schema: &Value) -> Result<(), String> {
    let mut schemas = Schemas::new();
    let mut compiler = Compiler::new();
    let meta = schema["$schema"]
        .as_str()
        .expect("it names its meta-schema");
    let index = compiler
        .compile(meta, &mut schemas)
        .expect("boon brings the meta-schemas along");
    schemas
        .validate(schema, index)
        .map_err(|error| error.to_string())
}

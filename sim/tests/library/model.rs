//! The rules of the model: conditions, credits, capacities, validators and the container graph.

mod capacity;
mod compositions;
mod conditions;
mod container;
mod credits;
mod validators;

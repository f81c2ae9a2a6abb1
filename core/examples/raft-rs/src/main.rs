//! A key-value node on raft-rs, for `chronik raft check`. This file speaks the node protocol,
//! node.rs drives the library, and storage.rs keeps its log.

mod node;
mod storage;

use node::Node;
use serde_json::{json, Value};
use std::collections::BTreeMap;
use std::io::{stdin, stdout, Result, Write};

/// A panic ends the process, which the checker reports as a finding.
fn main() -> Result<()> {
    let mut nodes = BTreeMap::new();
    for line in stdin().lines() {
        let input: Value = serde_json::from_str(&line?)?;
        let [src, name] = ["src", "dest"].map(|field| input[field].as_str().unwrap());
        let body = &input["body"];
        let mut outputs = vec![];
        let mut done = json!({"type": "done", "step": input["step"]});
        if body["type"] == "reset" {
            nodes.clear();
            done["protocol"] = json!(1);
            done["name"] = json!("raft-rs");
            done["features"] = json!(["campaign"]);
        } else {
            if body["type"] == "init" {
                nodes.insert(name.to_string(), Node::new(body));
            }
            let node = nodes.get_mut(name).unwrap();
            outputs = node.handle(src, body);
            done["state"] = node.state();
        }
        outputs.push(("host".into(), done));
        let mut lines = vec![];
        for (dest, body) in outputs {
            let output = json!({"src": name, "dest": dest, "body": body});
            serde_json::to_writer(&mut lines, &output)?;
            lines.push(b'\n');
        }
        stdout().write_all(&lines)?;
    }
    Ok(())
}

/// JSON has no bytes, so each byte of a protobuf message becomes one character.
fn encode(message: &impl protobuf::Message) -> String {
    let bytes = message.write_to_bytes().unwrap();
    bytes.into_iter().map(char::from).collect()
}

/// A missing value decodes as the default message.
fn decode<M: protobuf::Message>(text: &Value) -> M {
    let characters = text.as_str().unwrap_or_default().chars();
    M::parse_from_bytes(&characters.map(|c| c as u8).collect::<Vec<_>>()).unwrap()
}

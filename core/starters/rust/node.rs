//! A Raft node. Fill in the four handlers, following Figure 2 of the Raft paper.
//!
//!     cargo build --release
//!     npx --no-install chronik raft check --stage election -- target/release/node
//!
//! The checker supplies time, randomness, the network and the disk, so use no clocks, threads or
//! files. Prefer `BTreeMap` to `HashMap`, whose order is random. One process runs all nodes, so
//! keep all state in the `Node`. Use `println!` to debug, and RUST_BACKTRACE=1 for full traces.
//! To step through a failed run, give the program the argument raft-failure.jsonl.
#![allow(dead_code, unused_macros, unused_variables)]

use serde_json::{from_value, json, Value};
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Read};
use std::panic::{catch_unwind, AssertUnwindSafe};

// Keeps debug prints out of the protocol.
macro_rules! print { ($($arg:tt)*) => { eprint!($($arg)*) } }
macro_rules! println { ($($arg:tt)*) => { eprintln!($($arg)*) } }

#[derive(Default)]
struct Node {
    id: String,
    peers: Vec<String>,
    config: Value,      // election_ms, heartbeat_ms, max_entries, snapshot_entries
    now: u64,           // The node's clock in milliseconds, which is set before each handler.
    seed: u64,          // Derive any randomness of your own from this.
    role: &'static str, // "follower", "candidate" or "leader"
    term: u64,
    voted_for: Option<String>,
    leader: Option<String>,
    log: Vec<Value>, // Entries are {"term": 1, "op": request}. Raft's index 1 is log[0].
    commit: usize,
    applied: usize,
    kv: BTreeMap<String, i64>,
}

impl Node {
    /// The node starts or restarts. `disk` has everything that it has saved, except null values.
    fn on_start(&mut self, disk: &Value) {
        // Start here: set the timer "election", from election_ms to twice that.
    }

    /// A timer has expired. Set it again if it should repeat.
    fn on_timer(&mut self, name: &str) {}

    /// A message from another node has arrived, possibly late or for the second time.
    fn on_message(&mut self, peer: &str, message: &Value) {}

    /// A client sent "read" (key), "write" (key, value) or "cas" (key, from, to).
    /// Reply with "read_ok" (value), "write_ok", "cas_ok" or "error" (code). The codes are
    /// 11 (not the leader), 20 (no such key) and 22 (the value is not `from`).
    fn on_request(&mut self, client: &str, request: &Value) {}

    /// Checked after every step. With snapshots, add snapshot_index and snapshot_term.
    fn state(&self) -> Value {
        json!({
            "role": self.role, "term": self.term, "voted_for": self.voted_for, "leader": self.leader,
            "log": self.log, "commit": self.commit, "applied": self.applied, "kv": self.kv,
        })
    }

    /// Sends an object with a "type", such as "request_vote" or "request_vote_res".
    fn send(&self, dest: &str, message: Value) {
        emit(&self.id, dest, message);
    }

    fn reply(&self, client: &str, request: &Value, mut response: Value) {
        response["in_reply_to"] = request["msg_id"].clone();
        self.send(client, response);
    }

    /// Writes the keys of `data` atomically. Later messages wait until the write is durable.
    fn save(&self, data: Value) {
        self.send("host", json!({"type": "save", "data": data}));
    }

    /// Sets a one-shot timer with a random delay, replacing any timer of that name.
    fn set_timer(&self, name: &str, min_ms: u64, max_ms: u64) {
        let timer = json!({"type": "set_timer", "name": name, "min_ms": min_ms, "max_ms": max_ms});
        self.send("host", timer);
    }

    fn cancel_timer(&self, name: &str) {
        self.send("host", json!({"type": "cancel_timer", "name": name}));
    }
}

// The rest is the protocol loop, which you need not change.

fn emit(src: &str, dest: &str, body: Value) {
    std::println!("{}", json!({"src": src, "dest": dest, "body": body}));
}

/// Handles one input, and returns the fields of its "done" line.
fn step(nodes: &mut BTreeMap<String, Node>, now: u64, src: &str, dest: &str, body: &Value) -> Value {
    if dest == "all" {
        nodes.clear();
        return json!({"protocol": 1});
    }
    let node = nodes.entry(dest.into()).or_default();
    node.now = now;
    if src.starts_with('n') {
        node.on_message(src, body);
    } else if src.starts_with('c') {
        node.on_request(src, body);
    } else if body["type"] == "init" {
        *node = Node::default();
        (node.now, node.seed) = (now, body["seed"].as_u64().unwrap());
        (node.id, node.role, node.config) = (dest.into(), "follower", body["config"].clone());
        node.peers = from_value(body["node_ids"].clone()).unwrap();
        node.peers.retain(|peer| peer != dest);
        node.on_start(&body["disk"]);
    } else if body["type"] == "timer" {
        node.on_timer(body["name"].as_str().unwrap());
    }
    json!({"state": node.state()})
}

fn main() {
    let mut nodes = BTreeMap::new();
    let source: Box<dyn Read> = match std::env::args().find(|word| word.ends_with(".jsonl")) {
        Some(path) => Box::new(std::fs::File::open(path).unwrap()),
        None => Box::new(std::io::stdin()),
    };
    for line in BufReader::new(source).lines() {
        let line: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let input = line.get("in").unwrap_or(&line);
        let Some(now) = input["now"].as_u64() else {
            continue; // A run file also has lines that are not steps.
        };
        let [src, dest] = ["src", "dest"].map(|field| input[field].as_str().unwrap());
        let handle = AssertUnwindSafe(|| step(&mut nodes, now, src, dest, &input["body"]));
        let mut done = catch_unwind(handle).unwrap_or_else(|panic| {
            let formatted = panic.downcast_ref::<String>().map(String::as_str);
            let text = formatted.or(panic.downcast_ref().copied());
            let text = format!("panic: {}", text.unwrap_or("see stderr"));
            emit(dest, "host", json!({"type": "fail", "text": text}));
            json!({})
        });
        (done["type"], done["step"]) = (json!("done"), input["step"].clone());
        emit(dest, "host", done);
    }
}

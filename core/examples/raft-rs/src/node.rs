use crate::{decode, encode, storage::LogStorage};
use raft::{prelude::*, SnapshotStatus, StateRole, NO_LIMIT};
use serde_json::{json, Value};
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::mem::take;

const NOT_LEADER: u8 = 11;
const NO_SUCH_KEY: u8 = 20;
const WRONG_VALUE: u8 = 22;

/// A destination and a body.
type Output = (String, Value);

pub struct Node {
    raw: RawNode<LogStorage>,
    /// The library's ID 1 is `names[0]`.
    names: Vec<String>,
    tick_ms: u64,
    snapshot_entries: u64,
    random: DefaultHasher,
    kv: Value,
    applied: u64,
    /// The `msg_id` of each client's last request to this node.
    waiting: BTreeMap<String, Value>,
    snapshot_receivers: Vec<u64>,
    outputs: Vec<Output>,
}

impl Node {
    pub fn new(init: &Value) -> Self {
        let setting = |name: &str| init["config"][name].as_u64().unwrap();
        let names: Vec<String> = serde_json::from_value(init["node_ids"].clone()).unwrap();
        let position = names.iter().position(|name| init["node_id"] == *name);
        let storage = LogStorage::load(&init["disk"], names.len() as u64);
        // One tick per heartbeat keeps runs short.
        let tick_ms = setting("heartbeat_ms");
        let config = Config {
            id: position.unwrap() as u64 + 1,
            election_tick: (setting("election_ms") / tick_ms) as usize,
            heartbeat_tick: 1,
            applied: storage.snapshot.get_metadata().index,
            max_size_per_msg: match setting("max_entries") {
                0 => NO_LIMIT,
                _ => 0, // One entry per message.
            },
            pre_vote: true,
            check_quorum: true,
            ..Default::default()
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let mut random = DefaultHasher::new();
        init["seed"].as_u64().hash(&mut random);
        Self {
            kv: parse(&storage.snapshot.data).unwrap_or(json!({})),
            applied: config.applied,
            raw: RawNode::new(&config, storage, &logger).unwrap(),
            names,
            tick_ms,
            snapshot_entries: setting("snapshot_entries"),
            random,
            waiting: BTreeMap::new(),
            snapshot_receivers: vec![],
            outputs: vec![],
        }
    }

    pub fn handle(&mut self, src: &str, body: &Value) -> Vec<Output> {
        match body["type"].as_str().unwrap() {
            // A random phase keeps the nodes from ticking together.
            "init" => self.set_tick_timer(1),
            "timer" => self.tick(),
            "campaign" => self.campaign(),
            "read" | "write" | "cas" => self.submit(src, body.clone()),
            _ => self.raw.step(decode(&body["raft"])).unwrap(),
        }
        while self.raw.has_ready() {
            self.process_ready();
        }
        self.compact_if_due();
        take(&mut self.outputs)
    }

    fn set_tick_timer(&mut self, min_ms: u64) {
        let max_ms = self.tick_ms;
        let body = json!({"type": "set_timer", "name": "tick", "min_ms": min_ms, "max_ms": max_ms});
        self.outputs.push(("host".into(), body));
    }

    /// The library draws election timeouts from `thread_rng`, but reads them only in a tick, so
    /// each tick first replaces the timeout with one that derives from the seed.
    fn tick(&mut self) {
        self.set_tick_timer(self.tick_ms);
        let raft = &mut self.raw.raft;
        if raft.election_elapsed == 0 {
            self.random.write_u8(0); // Draws the next number.
        }
        let ticks = raft.election_timeout();
        raft.set_randomized_election_timeout(ticks + self.random.finish() as usize % ticks);
        self.raw.tick();
    }

    /// `RawNode::campaign` would lose its pre-vote while a leader is alive; a leadership transfer skips it.
    fn campaign(&mut self) {
        let mut message = Message::default();
        message.set_msg_type(MessageType::MsgTimeoutNow);
        self.raw.step(message).unwrap();
    }

    /// Reads go through the log too. Followers do not forward, because the network may duplicate a proposal.
    fn submit(&mut self, client: &str, mut request: Value) {
        request["client"] = json!(client);
        self.waiting
            .insert(client.into(), request["msg_id"].clone());
        if self.raw.raft.state == StateRole::Leader {
            let data = request.to_string().into_bytes();
            self.raw.propose(vec![], data).unwrap();
        } else {
            let leader = self.name_of(self.raw.raft.leader_id);
            let error = json!({"type": "error", "code": NOT_LEADER, "leader": leader});
            self.reply(&request, error);
        }
    }

    fn process_ready(&mut self) {
        let mut ready = self.raw.ready();
        self.send(ready.take_messages());
        self.persist(&ready);
        self.send(ready.take_persisted_messages());
        self.apply(ready.take_committed_entries());
        let mut light = self.raw.advance(ready);
        self.send(light.take_messages());
        self.apply(light.take_committed_entries());
        self.raw.advance_apply();
        // The leader sends these followers no more entries until it has this report.
        for to in take(&mut self.snapshot_receivers) {
            self.raw.report_snapshot(to, SnapshotStatus::Finish);
        }
    }

    fn persist(&mut self, ready: &Ready) {
        let snapshot = ready.snapshot();
        self.raw.mut_store().update(snapshot, ready.entries());
        if let Some(kv) = parse(&snapshot.data) {
            (self.kv, self.applied) = (kv, snapshot.get_metadata().index);
        }
        if ready.must_sync() {
            self.save();
        }
    }

    /// Writes the whole log, which stays short in a run. Later outputs wait for the sync.
    fn save(&mut self) {
        let raft = &self.raw.raft;
        let data = json!({
            "hard_state": encode(&raft.hard_state()),
            "snapshot": encode(&raft.store().snapshot),
            "entries": raft.raft_log.all_entries().iter().map(encode).collect::<Value>(),
        });
        let body = json!({"type": "save", "data": data});
        self.outputs.push(("host".into(), body));
    }

    fn send(&mut self, messages: Vec<Message>) {
        for message in messages {
            let mut body = caption(&message);
            body["term"] = json!(message.term);
            body["raft"] = json!(encode(&message));
            let dest = self.name_of(message.to).unwrap().clone();
            self.outputs.push((dest, body));
            if message.msg_type == MessageType::MsgSnapshot {
                self.snapshot_receivers.push(message.to);
            }
        }
    }

    fn apply(&mut self, entries: Vec<Entry>) {
        for entry in entries {
            self.applied = entry.index;
            if let Some(request) = parse(&entry.data) {
                let response = execute(&mut self.kv, &request);
                self.reply(&request, response);
            }
        }
    }

    fn reply(&mut self, request: &Value, mut response: Value) {
        let client = request["client"].as_str().unwrap();
        if self.waiting.get(client) == Some(&request["msg_id"]) {
            response["in_reply_to"] = request["msg_id"].clone();
            self.outputs.push((client.into(), response));
        }
    }

    fn compact_if_due(&mut self) {
        let count = self.applied - self.raw.store().snapshot.get_metadata().index;
        if self.snapshot_entries > 0 && count >= self.snapshot_entries {
            let later = &self.raw.raft.raft_log.all_entries()[count as usize..];
            let data = self.kv.to_string();
            self.raw.mut_store().compact(self.applied, data, later);
            self.save();
        }
    }

    pub fn state(&self) -> Value {
        let raft = &self.raw.raft;
        let snapshot = raft.store().snapshot.get_metadata();
        let describe = |entry: &Entry| json!({"term": entry.term, "op": parse(&entry.data)});
        json!({
            "role": match raft.state {
                StateRole::Follower => "follower",
                StateRole::PreCandidate => "pre_candidate",
                StateRole::Candidate => "candidate",
                StateRole::Leader => "leader",
            },
            "term": raft.term,
            "voted_for": self.name_of(raft.vote),
            "leader": self.name_of(raft.leader_id),
            "snapshot_index": snapshot.index,
            "snapshot_term": snapshot.term,
            "log": raft.raft_log.all_entries().iter().map(describe).collect::<Value>(),
            "commit": raft.raft_log.committed,
            "applied": self.applied,
            "kv": self.kv,
        })
    }

    fn name_of(&self, id: u64) -> Option<&String> {
        self.names.get(id.checked_sub(1)? as usize)
    }
}

/// Applies a request to the store, and returns the response.
fn execute(kv: &mut Value, request: &Value) -> Value {
    let key = request["key"].as_str().unwrap();
    match (request["type"].as_str().unwrap(), kv.get(key)) {
        ("write", _) => {
            kv[key] = request["value"].clone();
            json!({"type": "write_ok"})
        }
        (_, None) => json!({"type": "error", "code": NO_SUCH_KEY}),
        ("read", Some(value)) => json!({"type": "read_ok", "value": value}),
        (_, Some(value)) if *value == request["from"] => {
            kv[key] = request["to"].clone();
            json!({"type": "cas_ok"})
        }
        _ => json!({"type": "error", "code": WRONG_VALUE}),
    }
}

/// The fields from which the page draws a message.
fn caption(message: &Message) -> Value {
    use MessageType::*;
    let accepted = !message.reject;
    match message.msg_type {
        MsgRequestPreVote => json!({"type": "pre_vote"}),
        MsgRequestPreVoteResponse => json!({"type": "pre_vote_res", "vote_granted": accepted}),
        MsgRequestVote => json!({"type": "request_vote"}),
        MsgRequestVoteResponse => json!({"type": "request_vote_res", "vote_granted": accepted}),
        MsgAppend => json!({"type": "append_entries"}),
        MsgAppendResponse => json!({"type": "append_entries_res", "success": accepted}),
        MsgHeartbeat => json!({"type": "heartbeat"}),
        MsgHeartbeatResponse => json!({"type": "heartbeat_res"}),
        MsgSnapshot => json!({"type": "install_snapshot"}),
        other => json!({"type": format!("{other:?}")}),
    }
}

/// Returns `None` for the data of a no-op or of an empty snapshot.
fn parse(data: &[u8]) -> Option<Value> {
    (!data.is_empty()).then(|| serde_json::from_slice(data).unwrap())
}

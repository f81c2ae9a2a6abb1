//! Runs one workload of ../../../raft.ts on raft-rs, and prints the measurements as JSON.
//!
//!     raft-rs GROUPS VOTERS ROUNDS BATCH single|together RUNS
//!
//! A batch of 0 means that each round ticks instead of proposing.
use bytes::Bytes;
use raft::{prelude::*, storage::MemStorage};

static PAYLOAD: [u8; 100] = [b'x'; 100];

#[derive(Default)]
struct Counters {
    readys: usize,
    messages: usize,
    applied: usize,
}

struct Member {
    node: RawNode<MemStorage>,
    applied: u64,
}

impl Member {
    fn process_ready(&mut self, queue: &mut Vec<Message>, counters: &mut Counters) {
        counters.readys += 1;
        let mut ready = self.node.ready();
        if let Some(state) = ready.hs() {
            self.node.store().wl().set_hardstate(state.clone());
        }
        if !ready.entries().is_empty() {
            self.node.store().wl().append(ready.entries()).unwrap();
        }
        queue.extend(ready.take_messages());
        queue.extend(ready.take_persisted_messages());
        self.apply(ready.committed_entries(), counters);
        let mut light = self.node.advance(ready);
        queue.extend(light.take_messages());
        self.apply(light.committed_entries(), counters);
        self.node.advance_apply();
    }

    fn apply(&mut self, entries: &[Entry], counters: &mut Counters) {
        for entry in entries {
            self.applied += 1;
            assert_eq!(entry.index, self.applied);
        }
        counters.applied += entries.len();
    }
}

struct Group {
    members: Vec<Member>,
    queue: Vec<Message>,
}

impl Group {
    fn elected(voters: u64) -> Group {
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let member = |id| {
            let config = Config {
                id,
                election_tick: 10,
                heartbeat_tick: 1,
                max_size_per_msg: 1 << 20,
                max_inflight_msgs: 256,
                pre_vote: true,
                check_quorum: true,
                ..Default::default()
            };
            let storage = MemStorage::new_with_conf_state(ConfState::from((1..=voters, None)));
            Member { node: RawNode::new(&config, storage, &logger).unwrap(), applied: 0 }
        };
        let mut group = Group { members: (1..=voters).map(member).collect(), queue: Vec::new() };
        group.members[0].node.campaign().unwrap();
        group.drain(&mut Counters::default());
        group
    }

    /// Processes Readys and messages until there are none.
    fn drain(&mut self, counters: &mut Counters) {
        loop {
            let readys = counters.readys;
            for member in &mut self.members {
                if member.node.has_ready() {
                    member.process_ready(&mut self.queue, counters);
                }
            }
            if counters.readys == readys {
                return;
            }
            counters.messages += self.queue.len();
            for message in self.queue.drain(..) {
                self.members[message.to as usize - 1].node.step(message).unwrap();
            }
        }
    }

    fn round(&mut self, batch: u64, is_together: bool, counters: &mut Counters) {
        if batch == 0 {
            for member in &mut self.members {
                member.node.tick();
            }
        } else if is_together {
            self.propose(batch);
        } else {
            (0..batch).for_each(|_| self.propose(1));
        }
        self.drain(counters);
    }

    /// Unlike `RawNode::propose`, a message can share the payload, as the other implementations do.
    fn propose(&mut self, count: u64) {
        let entry = |_| Entry { data: Bytes::from_static(&PAYLOAD), ..Default::default() };
        let entries = (0..count).map(entry).collect();
        let message = Message { msg_type: MessageType::MsgPropose, from: 1, entries, ..Default::default() };
        self.members[0].node.raft.step(message).unwrap();
    }
}

fn cpu_us() -> i64 {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: the pointer refers to a live local variable.
    unsafe { libc::clock_gettime(libc::CLOCK_PROCESS_CPUTIME_ID, &mut time) };
    time.tv_sec * 1_000_000 + time.tv_nsec / 1_000
}

fn main() {
    let args: Vec<String> = std::env::args().collect();
    let number = |at: usize| args[at].parse::<u64>().unwrap();
    let (batch, is_together) = (number(4), args[5] == "together");
    let mut counters = Counters::default();
    let mut elapsed_us = 0;
    for _ in 0..number(6) {
        let mut groups: Vec<Group> = (0..number(1)).map(|_| Group::elected(number(2))).collect();
        counters = Counters::default();
        let start_us = cpu_us();
        for _ in 0..number(3) {
            for group in &mut groups {
                group.round(batch, is_together, &mut counters);
            }
        }
        elapsed_us = cpu_us() - start_us;
    }
    let Counters { readys, messages, applied } = counters;
    println!(r#"{{"cpuUs":{elapsed_us},"counters":{{"readys":{readys},"messages":{messages},"applied":{applied}}}}}"#);
}

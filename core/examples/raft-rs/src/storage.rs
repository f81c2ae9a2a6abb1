use crate::decode;
use raft::{prelude::*, storage::MemStorage, GetEntriesContext, Result};
use serde_json::Value;

/// `MemStorage` keeps no snapshot data, so the snapshot is stored beside it.
pub struct LogStorage {
    memory: MemStorage,
    pub snapshot: Snapshot,
}

impl LogStorage {
    pub fn load(disk: &Value, voters: u64) -> Self {
        let mut storage = Self {
            memory: MemStorage::new_with_conf_state((1..=voters, None)),
            snapshot: Snapshot::default(),
        };
        let saved = disk["entries"].as_array().into_iter().flatten();
        let entries: Vec<Entry> = saved.map(decode).collect();
        storage.update(&decode(&disk["snapshot"]), &entries);
        let hard_state = decode(&disk["hard_state"]);
        storage.memory.wl().set_hardstate(hard_state);
        storage
    }

    /// Replaces the log with the snapshot unless that is empty, and then appends the entries.
    pub fn update(&mut self, snapshot: &Snapshot, entries: &[Entry]) {
        if !snapshot.is_empty() {
            self.memory.wl().apply_snapshot(snapshot.clone()).unwrap();
            self.snapshot = snapshot.clone();
        }
        self.memory.wl().append(entries).unwrap();
    }

    /// Rebuilds the log, because `MemStorage`'s own compaction forgets the term at `index`.
    pub fn compact(&mut self, index: u64, data: String, later_entries: &[Entry]) {
        let mut snapshot = Snapshot::default();
        snapshot.set_data(data.into());
        let metadata = snapshot.mut_metadata();
        metadata.set_index(index);
        metadata.set_term(self.term(index).unwrap());
        metadata.set_conf_state(self.initial_state().unwrap().conf_state);
        self.update(&snapshot, later_entries);
    }
}

impl Storage for LogStorage {
    fn initial_state(&self) -> Result<RaftState> {
        self.memory.initial_state()
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        context: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        self.memory.entries(low, high, max_size, context)
    }

    fn term(&self, index: u64) -> Result<u64> {
        self.memory.term(index)
    }

    fn first_index(&self) -> Result<u64> {
        self.memory.first_index()
    }

    fn last_index(&self) -> Result<u64> {
        self.memory.last_index()
    }

    fn snapshot(&self, _request_index: u64, _to: u64) -> Result<Snapshot> {
        Ok(self.snapshot.clone())
    }
}

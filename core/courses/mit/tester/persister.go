package tester

import (
	"bytes"

	"lab/sync"
)

// Persister has the methods of all years. Some solutions use its fields, so they keep their names.
type Persister struct {
	mu                  sync.Mutex
	raftstate, snapshot []byte
}

func MakePersister() *Persister { return new(Persister) }

func (p *Persister) Save(state, snapshot []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.raftstate, p.snapshot = bytes.Clone(state), bytes.Clone(snapshot)
}

func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) { p.Save(state, snapshot) }
func (p *Persister) SaveRaftState(state []byte)                  { p.Save(state, p.snapshot) }
func (p *Persister) SaveSnapshot(snapshot []byte)                { p.Save(p.raftstate, snapshot) }
func (p *Persister) ReadRaftState() []byte                       { return append([]byte{}, p.raftstate...) }
func (p *Persister) ReadSnapshot() []byte                        { return append([]byte{}, p.snapshot...) }
func (p *Persister) RaftStateSize() int                          { return len(p.raftstate) }
func (p *Persister) SnapshotSize() int                           { return len(p.snapshot) }
func (p *Persister) Copy() *Persister {
	return &Persister{raftstate: p.raftstate, snapshot: p.snapshot}
}

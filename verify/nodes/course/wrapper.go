// Wraps ../goroutines/raft.go for the tests of --course mit. It is no solution to the lab: it takes
// only strings as commands, and never compacts its log.
package raft

import (
	"bytes"
	"log"
	"os"
	"strconv"
	"time"

	// "os/exec"
	"renamed/labgob"
	"renamed/labrpc"
	"renamed/raftapi"
	"renamed/tester1"
)

var logger = log.New(os.Stdout, "", 0)

type Host struct {
	ID                                 NodeID
	Peers                              []NodeID
	ElectionTimeout, HeartbeatInterval time.Duration
	MaxEntries                         int

	ends      []*labrpc.ClientEnd
	persister *tester.Persister
}

func Handle(*Host, string, any) {}

func (h *Host) Call(peer NodeID, method string, args, reply any) bool {
	names := map[string]string{"request_vote": "Raft.RequestVote", "append_entries": "Raft.AppendEntries"}
	return h.ends[number(peer)].Call(names[method], args, reply)
}

func (h *Host) Save(value any) {
	var data bytes.Buffer
	labgob.NewEncoder(&data).Encode(value)
	h.persister.Save(data.Bytes(), h.persister.ReadSnapshot())
}

func (h *Host) Load(value any) { decode(h.persister.ReadRaftState(), value) }

func decode(data []byte, value any) { labgob.NewDecoder(bytes.NewReader(data)).Decode(value) }

func number(id NodeID) int {
	at, _ := strconv.Atoi(string(id))
	return at - 1
}

// Peer mirrors the node's state in the usual fields, and hides the node itself from reflection.
type Peer struct {
	node                        func() *Raft
	log                         []record
	commitIndex, votedFor, sent int
}

type record struct {
	Term    int
	Command any
}

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) *Peer {
	logger.Println("starting", me)
	host := &Host{ElectionTimeout: timeout, HeartbeatInterval: timeout / 3, ends: peers, persister: persister}
	for at := range peers {
		if id := NodeID(strconv.Itoa(at + 1)); at == me {
			host.ID = id
		} else {
			host.Peers = append(host.Peers, id)
		}
	}
	rf := NewRaft(host)
	p := &Peer{node: func() *Raft { return rf }}
	decode(persister.ReadSnapshot(), &p.sent)
	go p.forward(applyCh)
	return p
}

func (p *Peer) forward(applyCh chan raftapi.ApplyMsg) {
	for ; ; time.Sleep(7 * time.Millisecond) {
		if state := p.node().State(); p.sent < state.Commit {
			p.sent++
			applyCh <- raftapi.ApplyMsg{CommandValid: true, Command: state.Log[p.sent-1].Op.Key, CommandIndex: p.sent}
		}
	}
}

func (p *Peer) GetState() (int, bool) {
	state := p.node().State()
	p.log, p.commitIndex = nil, state.Commit
	for _, entry := range state.Log {
		p.log = append(p.log, record{entry.Term, entry.Op.Key})
	}
	return state.Term, state.Role == "leader"
}

func (p *Peer) Start(command any) (int, int, bool) {
	rf := p.node()
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role == "leader" {
		rf.log = append(rf.log, Entry{rf.currentTerm, &Request{Key: command.(string)}})
		rf.persist()
		rf.broadcast()
	}
	return len(rf.log) - 1, rf.currentTerm, rf.role == "leader"
}

func (p *Peer) Snapshot(index int, snapshot []byte) {
	rf := p.node()
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.host.persister.Save(rf.host.persister.ReadRaftState(), snapshot)
}

func (p *Peer) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	p.node().RequestVote(args, reply)
	p.votedFor = number(p.node().State().VotedFor)
}

func (p *Peer) AppendEntries(args AppendEntriesArgs, reply *AppendEntriesReply) {
	p.node().AppendEntries(&args, reply)
}

// A Raft node with goroutines, blocking calls and a mutex. Fill in this file, following Figure 2 of
// the Raft paper. The other files supply the network, the disk and a fake clock.
//
//	go build
//	npx --no-install chronik raft check --stage election -- ./node
//
// On Windows, build with "go build -o raft.exe", and check ./raft.exe.
//
// Use time, math/rand, channels and sync as usual, and fmt.Println to debug. One process runs all
// nodes, so keep all state in the Raft struct. You need not stop your goroutines. Avoid math/rand/v2,
// whose top-level functions cannot be seeded. To debug a failed run: dlv debug -- raft-failure.jsonl
//
// Unlock the mutex before you sleep, call a peer or wait for a commit. A real node would stall
// until then. Here the fake clock cannot advance while a goroutine waits for a mutex, so the run
// fails, and lists the lines at which your goroutines are blocked.
package main

import (
	"math/rand"
	"sync"
	"time"
)

type Raft struct {
	mu          sync.Mutex
	host        *Host
	role        string // "follower", "candidate" or "leader"
	currentTerm int
	votedFor    NodeID // Empty if the node has not voted.
	leader      NodeID
	log         []Entry // Raft's index 1 is log[0].
	commitIndex int
	lastApplied int
	kv          map[string]int
}

// Add your own fields to these four types. Only exported fields are sent.

type RequestVoteArgs struct {
	Term int `json:"term"`
}

type RequestVoteReply struct {
	Term        int  `json:"term"`
	VoteGranted bool `json:"vote_granted"`
}

type AppendEntriesArgs struct {
	Term    int     `json:"term"`
	Entries []Entry `json:"entries"`
}

type AppendEntriesReply struct {
	Term    int  `json:"term"`
	Success bool `json:"success"`
}

// NewRaft starts or restarts a node, and must not block. host.Load reads what host.Save wrote.
func NewRaft(host *Host) *Raft {
	rf := &Raft{host: host, role: "follower", kv: map[string]int{}}
	Handle(host, "request_vote", rf.RequestVote)
	Handle(host, "append_entries", rf.AppendEntries)
	go rf.electionLoop()
	return rf
}

func (rf *Raft) electionLoop() {
	for {
		timeout := rf.host.ElectionTimeout
		time.Sleep(timeout + time.Duration(rand.Int63n(int64(timeout))))
		// Start here: call Campaign unless the node has heard from a leader in the meantime.
	}
}

// Campaign starts an election, unless the node is the leader. The checker also calls it, without
// the mutex, to force an election.
func (rf *Raft) Campaign() {
	// For each of rf.host.Peers, in a goroutine: ok := rf.host.Call(peer, "request_vote", &args, &reply)
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {}

// Execute handles a client's request in its own goroutine, and may block until it is applied.
func (rf *Raft) Execute(request Request) Response {
	return Response{Code: NotLeader}
}

// State is checked after every step.
func (rf *Raft) State() State {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return State{
		Role: rf.role, Term: rf.currentTerm, VotedFor: rf.votedFor, Leader: rf.leader,
		Log: rf.log, Commit: rf.commitIndex, Applied: rf.lastApplied, KV: rf.kv,
	}
}

// The go-goroutines starter, completed up to the stage persistence. It builds with that starter's other files.
package main

import (
	"math/rand"
	"slices"
	"sync"
	"time"
)

type Raft struct {
	mu          sync.Mutex
	changed     *sync.Cond // Signals a new commitIndex.
	host        *Host
	role        string
	currentTerm int
	votedFor    NodeID
	leader      NodeID
	log         []Entry // log[0] is a dummy entry.
	commitIndex int
	lastApplied int
	kv          map[string]int
	deadline    time.Time
	random      *rand.Rand
	nextIndex   map[NodeID]int
	matchIndex  map[NodeID]int
	waiting     map[Request]chan Response
}

type persistentState struct {
	Term     int
	VotedFor NodeID
	Log      []Entry
}

type RequestVoteArgs struct {
	Term         int    `json:"term"`
	Candidate    NodeID `json:"candidate"`
	LastLogIndex int    `json:"last_log_index"`
	LastLogTerm  int    `json:"last_log_term"`
}

type RequestVoteReply struct {
	Term        int  `json:"term"`
	VoteGranted bool `json:"vote_granted"`
}

type AppendEntriesArgs struct {
	Term         int     `json:"term"`
	Leader       NodeID  `json:"leader"`
	PrevLogIndex int     `json:"prev_log_index"`
	PrevLogTerm  int     `json:"prev_log_term"`
	Entries      []Entry `json:"entries"`
	LeaderCommit int     `json:"leader_commit"`
}

type AppendEntriesReply struct {
	Term      int  `json:"term"`
	Success   bool `json:"success"`
	NextIndex int  `json:"next_index"` // After a failure, the index to try next.
}

func NewRaft(host *Host) *Raft {
	rf := &Raft{host: host, role: "follower", kv: map[string]int{}, waiting: map[Request]chan Response{}}
	rf.random = rand.New(rand.NewSource(time.Now().UnixNano())) // This needs clocks that differ.
	rf.changed = sync.NewCond(&rf.mu)
	saved := persistentState{Log: []Entry{{}}}
	host.Load(&saved)
	rf.currentTerm, rf.votedFor, rf.log = saved.Term, saved.VotedFor, saved.Log
	rf.resetDeadline()
	Handle(host, "request_vote", rf.RequestVote)
	Handle(host, "append_entries", rf.AppendEntries)
	go rf.electionLoop()
	go rf.applyLoop()
	return rf
}

func (rf *Raft) persist() { rf.host.Save(persistentState{rf.currentTerm, rf.votedFor, rf.log}) }

func (rf *Raft) lastIndex() int { return len(rf.log) - 1 }

func (rf *Raft) isMajority(count int) bool { return 2*count > len(rf.host.Peers)+1 }

func (rf *Raft) resetDeadline() {
	timeout := rf.host.ElectionTimeout
	rf.deadline = time.Now().Add(timeout + time.Duration(rf.random.Int63n(int64(timeout))))
}

func (rf *Raft) observeTerm(term int) {
	if term > rf.currentTerm {
		rf.role, rf.currentTerm, rf.votedFor, rf.leader = "follower", term, "", ""
		rf.persist()
	}
}

func (rf *Raft) electionLoop() {
	for {
		time.Sleep(20 * time.Millisecond)
		rf.mu.Lock()
		expired := time.Now().After(rf.deadline)
		rf.mu.Unlock()
		if expired {
			rf.Campaign()
		}
	}
}

func (rf *Raft) Campaign() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.resetDeadline()
	if rf.role == "leader" {
		return
	}
	rf.role, rf.currentTerm, rf.votedFor, rf.leader = "candidate", rf.currentTerm+1, rf.host.ID, ""
	rf.persist()
	args := RequestVoteArgs{rf.currentTerm, rf.host.ID, rf.lastIndex(), rf.log[rf.lastIndex()].Term}
	votes := 1
	for _, peer := range rf.host.Peers {
		go func() {
			var reply RequestVoteReply
			if !rf.host.Call(peer, "request_vote", &args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			rf.observeTerm(reply.Term)
			if reply.VoteGranted && rf.role == "candidate" && rf.currentTerm == args.Term {
				votes++
				if rf.isMajority(votes) {
					rf.becomeLeader()
				}
			}
		}()
	}
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observeTerm(args.Term)
	reply.Term = rf.currentTerm
	lastTerm := rf.log[rf.lastIndex()].Term
	upToDate := args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= rf.lastIndex()
	if args.Term == rf.currentTerm && upToDate && (rf.votedFor == "" || rf.votedFor == args.Candidate) {
		rf.votedFor, reply.VoteGranted = args.Candidate, true
		rf.persist()
		rf.resetDeadline()
	}
}

func (rf *Raft) becomeLeader() {
	rf.role, rf.leader = "leader", rf.host.ID
	rf.nextIndex, rf.matchIndex = map[NodeID]int{}, map[NodeID]int{}
	for _, peer := range rf.host.Peers {
		rf.nextIndex[peer] = len(rf.log)
	}
	go rf.heartbeatLoop(rf.currentTerm)
}

func (rf *Raft) heartbeatLoop(term int) {
	for {
		rf.mu.Lock()
		if rf.currentTerm != term {
			rf.mu.Unlock()
			return
		}
		rf.broadcast()
		rf.mu.Unlock()
		time.Sleep(rf.host.HeartbeatInterval)
	}
}

func (rf *Raft) broadcast() {
	for _, peer := range rf.host.Peers {
		go rf.replicate(peer, rf.appendArgs(peer))
	}
}

func (rf *Raft) appendArgs(peer NodeID) AppendEntriesArgs {
	prev := rf.nextIndex[peer] - 1
	entries := slices.Clone(rf.log[prev+1:])
	if limit := rf.host.MaxEntries; limit > 0 && len(entries) > limit {
		entries = entries[:limit]
	}
	return AppendEntriesArgs{rf.currentTerm, rf.host.ID, prev, rf.log[prev].Term, entries, rf.commitIndex}
}

func (rf *Raft) replicate(peer NodeID, args AppendEntriesArgs) {
	var reply AppendEntriesReply
	if !rf.host.Call(peer, "append_entries", &args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observeTerm(reply.Term)
	if rf.currentTerm != args.Term {
		return
	}
	if reply.Success {
		rf.matchIndex[peer] = max(rf.matchIndex[peer], args.PrevLogIndex+len(args.Entries))
		rf.advanceCommit()
	}
	previous := rf.nextIndex[peer]
	rf.nextIndex[peer] = max(rf.matchIndex[peer]+1, min(previous, reply.NextIndex))
	if next := rf.nextIndex[peer]; next != previous && next <= rf.lastIndex() {
		go rf.replicate(peer, rf.appendArgs(peer))
	}
}

func (rf *Raft) advanceCommit() {
	for index := rf.lastIndex(); index > rf.commitIndex && rf.log[index].Term == rf.currentTerm; index-- {
		count := 1
		for _, match := range rf.matchIndex {
			if match >= index {
				count++
			}
		}
		if rf.isMajority(count) {
			rf.commitIndex = index
			rf.changed.Signal()
		}
	}
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observeTerm(args.Term)
	reply.Term = rf.currentTerm
	if args.Term < rf.currentTerm {
		return
	}
	rf.role, rf.leader = "follower", args.Leader
	rf.resetDeadline()
	if args.PrevLogIndex > rf.lastIndex() || rf.log[args.PrevLogIndex].Term != args.PrevLogTerm {
		reply.NextIndex = min(args.PrevLogIndex, len(rf.log))
		return
	}
	for i, entry := range args.Entries {
		if index := args.PrevLogIndex + 1 + i; index > rf.lastIndex() || rf.log[index].Term != entry.Term {
			rf.log = append(rf.log[:index], args.Entries[i:]...)
			rf.persist()
			break
		}
	}
	rf.commitIndex = max(rf.commitIndex, min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries)))
	rf.changed.Signal()
	reply.Success = true
}

func (rf *Raft) Execute(request Request) Response {
	rf.mu.Lock()
	if rf.role != "leader" {
		defer rf.mu.Unlock()
		return Response{Code: NotLeader, Leader: rf.leader}
	}
	rf.log = append(rf.log, Entry{rf.currentTerm, &request})
	rf.persist()
	applied := make(chan Response, 1)
	rf.waiting[request] = applied
	rf.broadcast()
	rf.mu.Unlock()
	select {
	case response := <-applied:
		return response
	case <-time.After(2 * rf.host.ElectionTimeout):
		return Response{Code: Unknown}
	}
}

func (rf *Raft) applyLoop() {
	rf.mu.Lock()
	for {
		for rf.lastApplied >= rf.commitIndex {
			rf.changed.Wait()
		}
		rf.lastApplied++
		request := *rf.log[rf.lastApplied].Op
		response := rf.apply(request)
		if applied, ok := rf.waiting[request]; ok {
			delete(rf.waiting, request)
			applied <- response
		}
	}
}

func (rf *Raft) apply(request Request) Response {
	switch value, exists := rf.kv[request.Key]; {
	case request.Type == "write":
		rf.kv[request.Key] = request.Value
	case !exists:
		return Response{Code: NoSuchKey}
	case request.Type == "read":
		return Response{Value: value}
	case value != request.From:
		return Response{Code: WrongValue}
	default:
		rf.kv[request.Key] = request.To
	}
	return Response{}
}

func (rf *Raft) State() State {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return State{
		Role: rf.role, Term: rf.currentTerm, VotedFor: rf.votedFor, Leader: rf.leader,
		Log: rf.log[1:], Commit: rf.commitIndex, Applied: rf.lastApplied, KV: rf.kv,
	}
}

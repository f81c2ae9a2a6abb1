// Runs one workload of ../../raft.ts on etcd's raft, and prints the measurements as JSON.
//
//	etcd GROUPS VOTERS ROUNDS BATCH single|together|async RUNS
//
// A batch of 0 means that each round ticks instead of proposing.
package main

import (
	"bytes"
	"encoding/json"
	"io"
	"log"
	"os"
	"runtime"
	"strconv"
	"syscall"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// Every group starts after a snapshot at this index.
const start = 2

type member struct {
	node    *raft.RawNode
	storage *raft.MemoryStorage
	applied uint64
}

type group struct {
	members []*member
	isAsync bool
	queue   []pb.Message
}

var readys, messages, applied int

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func electedGroup(voters int, isAsync bool) *group {
	g := &group{isAsync: isAsync}
	var ids []uint64
	for id := range voters {
		ids = append(ids, uint64(id+1))
	}
	for _, id := range ids {
		storage := raft.NewMemoryStorage()
		metadata := pb.SnapshotMetadata{ConfState: pb.ConfState{Voters: ids}, Index: start, Term: 1}
		check(storage.ApplySnapshot(pb.Snapshot{Metadata: metadata}))
		node, err := raft.NewRawNode(&raft.Config{
			ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: storage, Applied: start,
			MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, PreVote: true, CheckQuorum: true,
			AsyncStorageWrites: isAsync, Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		})
		check(err)
		g.members = append(g.members, &member{node, storage, start})
	}
	check(g.members[0].node.Campaign())
	g.drain()
	return g
}

// drain processes Readys and messages until there are none.
func (g *group) drain() {
	for isBusy := true; isBusy; {
		isBusy = false
		for _, m := range g.members {
			if m.node.HasReady() {
				isBusy = true
				g.processReady(m)
			}
		}
		messages += len(g.queue)
		for i := range g.queue {
			check(g.members[g.queue[i].To-1].node.Step(g.queue[i]))
		}
		g.queue = g.queue[:0]
	}
}

func (g *group) processReady(m *member) {
	readys++
	ready := m.node.Ready()
	if !g.isAsync {
		m.store(ready.HardState, ready.Entries)
		g.queue = append(g.queue, ready.Messages...)
		m.apply(ready.CommittedEntries)
		m.node.Advance(ready)
		return
	}
	for i := range ready.Messages {
		switch message := &ready.Messages[i]; message.Type {
		case pb.MsgStorageAppend:
			m.store(pb.HardState{Term: message.Term, Vote: message.Vote, Commit: message.Commit}, message.Entries)
			g.queue = append(g.queue, message.Responses...)
		case pb.MsgStorageApply:
			m.apply(message.Entries)
			g.queue = append(g.queue, message.Responses...)
		default:
			g.queue = append(g.queue, *message)
		}
	}
}

func (m *member) store(state pb.HardState, entries []pb.Entry) {
	if !raft.IsEmptyHardState(state) {
		check(m.storage.SetHardState(state))
	}
	check(m.storage.Append(entries))
}

func (m *member) apply(entries []pb.Entry) {
	for i := range entries {
		if m.applied++; entries[i].Index != m.applied {
			log.Fatalf("got entry %d instead of %d", entries[i].Index, m.applied)
		}
	}
	applied += len(entries)
}

var payload = bytes.Repeat([]byte{'x'}, 100)

func (g *group) round(batch int, mode string) {
	leader := g.members[0].node
	switch {
	case batch == 0:
		for _, m := range g.members {
			m.node.Tick()
		}
	case mode == "together":
		entries := make([]pb.Entry, batch)
		for i := range entries {
			entries[i].Data = payload
		}
		check(leader.Step(pb.Message{Type: pb.MsgProp, From: 1, Entries: entries}))
	default:
		for range batch {
			check(leader.Propose(payload))
		}
	}
	g.drain()
}

func cpuUs() int64 {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return (usage.Utime.Nano() + usage.Stime.Nano()) / 1000
}

func argument(at int) int {
	value, err := strconv.Atoi(os.Args[at])
	check(err)
	return value
}

func main() {
	// With more threads, the garbage collector's idle workers would add CPU time.
	runtime.GOMAXPROCS(1)
	voters, rounds, batch, mode := argument(2), argument(3), argument(4), os.Args[5]
	var elapsedUs int64
	for range argument(6) {
		groups := make([]*group, argument(1))
		for i := range groups {
			groups[i] = electedGroup(voters, mode == "async")
		}
		readys, messages, applied = 0, 0, 0
		runtime.GC()
		startUs := cpuUs()
		for range rounds {
			for _, g := range groups {
				g.round(batch, mode)
			}
		}
		elapsedUs = cpuUs() - startUs
	}
	counters := map[string]int{"readys": readys, "messages": messages, "applied": applied}
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{"cpuUs": elapsedUs, "counters": counters}))
}

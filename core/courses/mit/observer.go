package main

import (
	"maps"
	"reflect"
	"strings"
	"testing/synctest"
	"time"
)

// observer derives the state that the checker sees from GetState, the messages and the layout.
type observer struct {
	term      int
	isLeader  bool
	isPolling bool

	// The last term in which the node stood for election, heard from a leader, and cast its vote.
	candidacy, leader, vote claim
	snapshotIndex           int
	observed, reported      jsonObject
}

type claim struct {
	term int
	node string
}

type reportedEntry struct {
	Term int      `json:"term"`
	Op   *request `json:"op"`
}

// pollState calls GetState, and returns false if that blocks.
func (n *node) pollState() bool {
	if n.raft == nil || n.isPolling {
		return false
	}
	n.isPolling = true
	go func() {
		results := n.invoke("GetState")
		n.term, n.isLeader, n.isPolling = intOf(results[0]), results[1].Bool(), false
		// A node may hold its mutex at the end of every step, so the state is read as soon as GetState has had its turn.
		locked(func() { n.observed = n.observe() })
	}()
	synctest.Wait()
	if n.isPolling && n.hasSpun {
		time.Sleep(spinPause) // The spinning loop may be the one that serves GetState.
		synctest.Wait()
	}
	return !n.isPolling
}

// sawRequest learns from a request that the node has sent, or has handled.
func (n *node) sawRequest(sender string, c *call) {
	term := termOf(indirect(c.args))
	if !term.IsValid() || n.raft == nil {
		return
	}
	seen := claim{intOf(term), sender}
	if !strings.Contains(c.method, "Vote") && seen.term >= n.leader.term {
		n.leader = seen
	}

	if strings.Contains(c.method, "Vote") && sender == n.id && seen.term > n.candidacy.term {
		n.candidacy = seen
	}
	// A pre-vote leaves the field unchanged, and many solutions clear it once it no longer matters.
	// So a vote counts only if both the message and the field show it.
	if c.method == "RequestVote" && layout.vote != nil && seen.term >= n.vote.term && (sender == n.id || isTrue(layout.granted.in(c.reply))) {
		if at := intOf(layout.vote.in(reflect.ValueOf(n.raft))); at >= 0 && at < len(n.NodeIDs) && n.NodeIDs[at] == sender {
			n.vote = seen
		}
	}
}

func (n *node) observe() jsonObject {
	// A claim for a later term comes from a pre-vote.
	for _, each := range []*claim{&n.candidacy, &n.vote} {
		if each.term > n.term {
			*each = claim{}
		}
	}
	state := jsonObject{"role": "follower", "term": max(n.term, 0), "leader": n.leader.in(n.term), "applied": n.applied, "kv": maps.Clone(n.kv)}
	if n.isLeader {
		state["role"], state["leader"] = "leader", n.id
	} else if n.candidacy.in(n.term) != nil && state["leader"] == nil {
		state["role"] = "candidate"
	}
	// After a restart, the vote is unknown until the node casts one.
	if n.vote.node != "" {
		state["voted_for"] = n.vote.in(n.term)
	}
	if n.Config["snapshot_entries"] > 0 {
		state["snapshot_index"] = n.savedSnapshotIndex()
	}
	if root := reflect.ValueOf(n.raft); n.reportsLog() {
		state["log"] = entriesOf(layout.log.in(root))
		if layout.commit != nil {
			state["commit"] = max(intOf(layout.commit.in(root))-layout.noCommit, n.applied)
		}
	}
	return state
}

// state returns the fields that have changed.
func (n *node) state() jsonObject {
	n.pollState()
	changes := maps.Clone(n.observed)
	maps.DeleteFunc(changes, func(name string, value any) bool {
		last, ok := n.reported[name]
		return ok && reflect.DeepEqual(last, value)
	})
	n.reported = n.observed
	return changes
}

func (c claim) in(term int) any {
	if c.term != term || c.node == "" {
		return nil
	}
	return c.node
}

// reportsLog is false with snapshots, after which the index of a slice's first entry is uncertain.
func (n *node) reportsLog() bool { return layout.log != nil && n.Config["snapshot_entries"] == 0 }

func (n *node) savedSnapshotIndex() int {
	if n.snapshotIndex < n.snapshotAt && len(*n.snapshot) > 0 {
		saved, ok := decodeStore(*n.snapshot)
		if !ok {
			saved.applied = n.snapshotAt // The solution has wrapped the snapshot.
		}
		n.snapshotIndex = max(n.snapshotIndex, saved.applied)
	}
	return n.snapshotIndex
}

func entriesOf(log reflect.Value) []reportedEntry {
	entries := []reportedEntry{}
	for i := layout.placeholders; log.IsValid() && i < log.Len(); i++ {
		entry := reportedEntry{Term: max(intOf(layout.entryTerm.in(log.Index(i))), 0)}
		if r, ok := run.requests[commandOf(layout.entryCommand.in(log.Index(i)))]; ok {
			entry.Op = &r
		}
		// A placeholder may also be added after Make.
		if i > 0 || entry != (reportedEntry{}) {
			entries = append(entries, entry)
		}
	}
	return entries
}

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
	offeredIndex            int // No snapshot that the node has received or loaded has a higher index.
	observed, reported      jsonObject
}

type claim struct {
	term int
	node string
}

type reportedEntry struct {
	Term    int      `json:"term"`
	Op      *request `json:"op"`
	command string
}

// pollState calls GetState, and returns false if that blocks.
func (n *node) pollState() bool {
	if n.raft == nil || n.isPolling {
		return false
	}
	n.isPolling = true
	go func() {
		var starts []startResult
		locked(func() { starts, n.newStarts = n.newStarts, nil })
		results := n.invoke("GetState")
		n.term, n.isLeader, n.isPolling = intOf(results[0]), results[1].Bool(), false
		// A node may hold its mutex at the end of every step, so the state is read as soon as GetState has had its turn.
		locked(func() {
			n.observed = n.observe()
			for _, start := range starts {
				n.checkStartTerm(start)
			}
		})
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
	commit := n.applied
	if layout.commit != nil {
		commit = max(intOf(layout.commit.in(reflect.ValueOf(n.raft)))-layout.noCommit, commit)
		state["commit"] = commit
	}
	if n.reportsWholeLog() {
		state["log"] = n.wholeLog()
	} else if layout.log != nil {
		state["log"] = false
		if log, term := n.logAfterSnapshot(commit); log != nil {
			state["log"], state["snapshot_term"] = log, term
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

func (n *node) reportsWholeLog() bool { return layout.log != nil && n.Config["snapshot_entries"] == 0 }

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

// sawSnapshot learns from bytes that may be a snapshot, also a wrapped or a partial one.
func (n *node) sawSnapshot(data []byte) {
	if offered, ok := decodeStore(data); ok {
		n.offeredIndex = max(n.offeredIndex, offered.applied)
	} else if len(data) > 0 {
		n.offeredIndex = len(run.applied)
	}
}

// entries returns the solution's slice, with any placeholder.
func (n *node) entries() []reportedEntry {
	log, entries := layout.log.in(reflect.ValueOf(n.raft)), []reportedEntry{}
	for i := 0; log.IsValid() && i < log.Len(); i++ {
		entry := reportedEntry{Term: max(intOf(layout.entryTerm.in(log.Index(i))), 0)}
		command := commandOf(layout.entryCommand.in(log.Index(i)))
		if r, ok := run.requests[command]; ok {
			entry.Op, entry.command = &r, command
		}
		entries = append(entries, entry)
	}
	return entries
}

func (n *node) wholeLog() []reportedEntry {
	entries := n.entries()
	// A placeholder may also be added after Make.
	if len(entries) > 0 && (layout.placeholders > 0 || entries[0] == reportedEntry{}) {
		return entries[1:]
	}
	return entries
}

// logAfterSnapshot locates the entries by the results of Start, because solutions trim their slices in many ways.
// The log is nil if it is uncertain, because a wrong guess would report a bug that does not exist.
func (n *node) logAfterSnapshot(commit int) (log []reportedEntry, snapshotTerm int) {
	base, newest := n.snapshotIndex, max(n.snapshotAt, n.offeredIndex)
	last := run.starts[run.applied[base].command]
	log = []reportedEntry{}
	isCertain := last.index == base
	for i, entry := range n.entries() {
		switch start, isStarted := run.starts[entry.command]; {
		case entry.Op == nil:
			// A solution may hide its no-ops from the service, whose indexes then differ from the log's.
			isPlaceholder := i == 0 && (entry.Term <= last.term || base == 0 && layout.placeholders > 0)
			run.hasNoOp = run.hasNoOp || i > 0 || !isPlaceholder && isCertain && newest <= base
			isCertain = isCertain && isPlaceholder
		case len(log) == 0 && isStarted && (start.index < base || start == last):
			// This is a placeholder that has kept its command, or the log has yet to be trimmed.
		case isStarted && start.index == base+len(log)+1 && start.term == entry.Term, !isStarted && len(log) > 0:
			log = append(log, entry)
		default:
			isCertain = false
		}
	}
	// A snapshot that is installed, but not yet saved, may have emptied the log or made it obsolete.
	isCurrent := newest <= base || newest <= base+len(log) && log[newest-base-1].command == run.applied[newest].command
	if !isCertain || !isCurrent || run.hasNoOp || len(log) == 0 && commit > base {
		return nil, 0
	}
	return log, max(last.term, 0)
}

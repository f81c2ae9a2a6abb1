package main

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"reflect"
)

// The error codes of the node protocol.
const notLeader, noSuchKey, wrongValue = 11, 20, 22

// service is the key-value store on top of a solution.
type service struct {
	store
	snapshotAt int             // The index of the last snapshot that it took or received.
	isRestored bool            // Whether it has applied nothing since a restart.
	waiting    map[string]bool // The commands to which it owes a response.
	newStarts  []startResult   // The results whose terms have yet to be checked.
}

type store struct {
	applied int
	kv      map[string]int
}

type request struct {
	Client string `json:"client"`
	MsgID  int    `json:"msg_id"`
	Type   string `json:"type"`
	Key    string `json:"key"`
	Value  int    `json:"value,omitempty"`
	From   int    `json:"from"`
	To     int    `json:"to,omitempty"`
}

type appliedCommand struct{ node, command string }

// startResult is a leader's promise of the index and term that a command has if it is ever committed.
type startResult struct {
	node, command string
	index, term   int
	termBefore    int // The last result of GetState before the call.
}

// command is unique within a run, and readable in a solution's log lines.
func (r request) command() string {
	detail := map[string]string{"write": fmt.Sprint("=", r.Value), "cas": fmt.Sprintf(" %d to %d", r.From, r.To)}
	return fmt.Sprintf("%s %s%s (%s #%d)", r.Type, r.Key, detail[r.Type], r.Client, r.MsgID)
}

func (n *node) startService(applyCh reflect.Value) {
	n.store, _ = decodeStore(n.saved.snapshot)
	n.snapshotAt, n.isRestored, n.waiting = n.applied, n.Disk.Node != nil, map[string]bool{}
	locked(func() { n.sawSnapshot(n.saved.snapshot) })
	go func() {
		for message, ok := applyCh.Recv(); ok; message, ok = applyCh.Recv() {
			n.handleApply(indirect(message))
		}
	}()
}

func (n *node) submit(client string, body []byte) {
	r := fromJSON[request](body)
	r.Client = client
	command := r.command()
	locked(func() { run.requests[command], n.waiting[command] = r, true })
	<-n.made
	termBefore := n.term
	if results := n.invoke("Start", command); !results[2].Bool() {
		n.emit(client, jsonObject{"type": "error", "in_reply_to": r.MsgID, "code": notLeader})
	} else if isInteger(results[0]) && isInteger(results[1]) {
		start := startResult{n.id, command, intOf(results[0]), intOf(results[1]), termBefore}
		locked(func() {
			run.starts[command], n.newStarts = start, append(n.newStarts, start)
			n.checkStartIndex(command) // The command may be applied before Start returns.
		})
	}
}

// checkStartIndex ignores which other command gets the promised index, because a deposed leader's entry may be replaced.
func (n *node) checkStartIndex(command string) {
	start, isStarted := run.starts[command]
	if index, isApplied := run.indexes[command]; isStarted && isApplied && index != start.index {
		n.fail("start_result", "Start returned index %d for %q on %s, but applyCh delivered that command at index %d.", start.index, command, start.node, index)
	}
}

// checkStartTerm needs a call of GetState that began after Start had returned.
func (n *node) checkStartTerm(start startResult) {
	term := min(max(start.term, start.termBefore), n.term)
	for i, entry := range n.entries() {
		// The first entry may be a placeholder that has kept its command.
		if i > 0 && entry.command == start.command {
			term = entry.Term
			break
		}
	}
	if term != start.term {
		n.fail("start_result", "Start returned term %d for %q, but accepted that command in term %d.", start.term, start.command, term)
	}
}

func (n *node) handleApply(message reflect.Value) {
	switch fields := applyFields(); {
	case isTrue(fields.isSnapshot.in(message)):
		if data := fields.snapshot.in(message); data.Kind() == reflect.Slice && n.Config["snapshot_entries"] > 0 {
			n.installSnapshot(intOf(fields.snapshotTerm.in(message)), intOf(fields.snapshotIndex.in(message)), data.Bytes())
		}
	case fields.isCommand == nil || isTrue(fields.isCommand.in(message)):
		n.apply(intOf(fields.index.in(message)), commandOf(fields.command.in(message)))
	}
}

func (n *node) apply(index int, command string) {
	if index == 0 && command == "" {
		return // The course's tests also accept the placeholder.
	}
	if index != n.applied+1 {
		hint := ""
		if n.isRestored {
			hint = " After a restart, the service has only its snapshot, so lastApplied must start there."
		}
		n.fail("apply_order", "applyCh delivered index %d, but the service expected index %d.%s", index, n.applied+1, hint)
		return
	}
	n.syncDisk()
	locked(func() {
		n.applied, n.isRestored = index, false
		// With the whole log, the checker reports this itself, and in more detail.
		if first, ok := run.applied[index]; !ok {
			run.applied[index] = appliedCommand{n.id, command}
		} else if first.command != command && !n.reportsWholeLog() {
			n.fail("apply_conflict", "applyCh delivered %q at index %d, where %s had applied %q.", command, index, first.node, first.command)
		}
		if _, ok := run.indexes[command]; !ok {
			run.indexes[command] = index
			n.checkStartIndex(command)
		}
		if r, ok := run.requests[command]; ok {
			if response := n.execute(r); n.waiting[command] {
				n.emit(r.Client, response)
			}
		}
	})
	// With different intervals, a node can receive a snapshot that is newer than its own, but older than its store.
	if every := n.Config["snapshot_entries"]; every > 0 && index-n.snapshotAt >= every*int(1+n.Seed%3) && n.raft != nil {
		n.snapshotAt = index
		n.invoke("Snapshot", index, n.encode())
	}
}

func (s *store) execute(r request) jsonObject {
	response := jsonObject{"type": r.Type + "_ok", "in_reply_to": r.MsgID}
	switch value, exists := s.kv[r.Key]; {
	case r.Type == "write":
		s.kv[r.Key] = r.Value
	case !exists:
		response["type"], response["code"] = "error", noSuchKey
	case r.Type == "read":
		response["value"] = value
	case value != r.From:
		response["type"], response["code"] = "error", wrongValue
	default:
		s.kv[r.Key] = r.To
	}
	return response
}

func (n *node) installSnapshot(term, index int, data []byte) {
	if index <= 0 && len(data) == 0 {
		return
	}
	isConditional := n.raft != nil && reflect.ValueOf(n.raft).MethodByName("CondInstallSnapshot").IsValid()
	isAccepted := !isConditional || n.invoke("CondInstallSnapshot", term, index, data)[0].Bool()
	switch restored, ok := decodeStore(data); {
	case !isAccepted:
	case !ok:
		n.fail("apply_conflict", "applyCh delivered a snapshot for index %d, whose %d bytes are not those that a service passed to Snapshot.", index, len(data))
	case restored.applied != index && applyFields().snapshotIndex != nil:
		n.fail("apply_conflict", "applyCh delivered the snapshot of index %d with SnapshotIndex %d.", restored.applied, index)
	case restored.applied < n.applied:
		n.fail("apply_order", "applyCh delivered a snapshot of index %d, but the service had already applied index %d.", restored.applied, n.applied)
	default:
		n.store, n.snapshotAt, n.isRestored = restored, restored.applied, false
	}
}

// encode starts with the index in gob, as the snapshots of the course's tests do, because some solutions read it.
func (s *store) encode() []byte {
	var data bytes.Buffer
	panicOn(gob.NewEncoder(&data).Encode(s.applied))
	return append(data.Bytes(), toJSON(s.kv)...)
}

// decodeStore returns an empty store for anything but a snapshot.
func decodeStore(snapshot []byte) (s store, ok bool) {
	data := bytes.NewBuffer(snapshot)
	if gob.NewDecoder(data).Decode(&s.applied) != nil || json.Unmarshal(data.Bytes(), &s.kv) != nil {
		return store{kv: map[string]int{}}, false
	}
	return s, true
}

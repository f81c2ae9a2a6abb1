// This file gives raft.go its network and disk. You need not change it.
package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing/synctest"
	"time"
)

// NodeID is "n1", "n2" and so on, or empty for no node.
type NodeID string

// Request is a client's "read" (Key), "write" (Key, Value) or "cas" (Key, From, To).
type Request struct {
	Type   string `json:"type"`
	Client string `json:"client"`
	MsgID  int    `json:"msg_id"`
	Key    string `json:"key"`
	Value  int    `json:"value"`
	From   int    `json:"from"`
	To     int    `json:"to"`
}

type Response struct {
	Code   int
	Value  int    // The result of a read.
	Leader NodeID // With NotLeader, the node that the client should try next.
}

// The codes of a Response.
const (
	OK         = 0
	NotLeader  = 11 // The request has had no effect, and never will.
	Unknown    = 13 // The request may still take effect.
	NoSuchKey  = 20
	WrongValue = 22 // The value is not From.
)

type Entry struct {
	Term int      `json:"term"`
	Op   *Request `json:"op"` // nil for a no-op.
}

type State struct {
	Role          string         `json:"role"`
	Term          int            `json:"term"`
	VotedFor      NodeID         `json:"voted_for"`
	Leader        NodeID         `json:"leader"`
	Log           []Entry        `json:"log"` // The entries after the snapshot, without a dummy entry.
	SnapshotIndex int            `json:"snapshot_index"`
	SnapshotTerm  int            `json:"snapshot_term"`
	Commit        int            `json:"commit"`
	Applied       int            `json:"applied"`
	KV            map[string]int `json:"kv"`
}

// Host is a node's configuration, network and disk. Its methods are safe for concurrent use.
type Host struct {
	ID                NodeID
	Peers             []NodeID      // All other nodes.
	ElectionTimeout   time.Duration // Draw timeouts from this value up to twice this value.
	HeartbeatInterval time.Duration
	MaxEntries        int // The limit for one AppendEntries; 0 is no limit.
	SnapshotEntries   int // Take a snapshot after this many applied entries; 0 is never.

	bubble   *hostBubble
	raft     *Raft
	handlers map[string]func(args []byte) (reply any)
	calls    sync.Map // The reply channel of each open call.

	mu   sync.Mutex
	disk json.RawMessage
}

// Handle registers an RPC handler in NewRaft. Each request runs in its own goroutine, and may be
// late or a duplicate.
func Handle[Args, Reply any](h *Host, method string, handler func(*Args, *Reply)) {
	h.handlers[method] = func(body []byte) any {
		args, reply := fromJSON[Args](body), new(Reply)
		handler(&args, reply)
		return reply
	}
}

// Call sends a struct to a peer, and waits for the reply. It returns false after ElectionTimeout,
// in which case the peer may or may not have handled the request.
func (h *Host) Call(peer NodeID, method string, args, reply any) bool {
	id := h.bubble.newCallID(string(peer))
	replies := make(chan []byte, 1)
	h.calls.Store(id, replies)
	defer h.calls.Delete(id)
	h.sendRPC(string(peer), method, id, args)
	select {
	case body := <-replies:
		panicOn(json.Unmarshal(body, reply))
		return true
	case <-time.After(h.ElectionTimeout):
		return false
	}
}

// Save atomically replaces the saved value. Only exported fields are saved. Call it with the mutex
// locked: it does not block, but later messages wait until the write is durable.
func (h *Host) Save(value any) {
	data := toJSON(value)
	h.mu.Lock()
	h.disk = data
	h.mu.Unlock()
	h.bubble.emit("host", jsonObject{"type": "save", "data": jsonObject{"node": data}})
}

// Load reads the saved value into a pointer. It does nothing if no value was saved.
func (h *Host) Load(value any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.disk != nil {
		panicOn(json.Unmarshal(h.disk, value))
	}
}

// The rest is internal.

// Add "steady_clock" if reads rely on a lease.
var hostFeatures = []string{"campaign"}

const hostUserPackage = `main\.`

func hostProblem() string { return "" }

func startRun() {}

func startNode(b *hostBubble) hostNode {
	h := &Host{
		ID:                NodeID(b.id),
		ElectionTimeout:   time.Duration(b.Config["election_ms"]) * time.Millisecond,
		HeartbeatInterval: time.Duration(b.Config["heartbeat_ms"]) * time.Millisecond,
		MaxEntries:        b.Config["max_entries"],
		SnapshotEntries:   b.Config["snapshot_entries"],
		bubble:            b,
		disk:              b.Disk.Node,
		handlers:          map[string]func([]byte) any{},
	}
	for _, id := range b.NodeIDs {
		if id != b.id {
			h.Peers = append(h.Peers, NodeID(id))
		}
	}
	b.sleepMax = 2 * h.ElectionTimeout
	h.raft = NewRaft(h)
	return h
}

func (h *Host) step(in hostInput) (any, int) {
	go h.deliver(in)
	synctest.Wait()
	state := h.raft.State()
	state.Log = append([]Entry{}, state.Log...) // A nil slice would be reported as null.
	return state, hostTickMs
}

func (h *Host) deliver(in hostInput) {
	switch {
	case in.isFromHost("campaign"):
		h.raft.Campaign()
	case in.Src[0] == 'n':
		h.receiveRPC(in.Src, in.Body)
	case in.Src[0] == 'c':
		request := fromJSON[Request](in.Body)
		request.Client = in.Src
		body := jsonObject{"type": request.Type + "_ok", "in_reply_to": request.MsgID}
		if response := h.raft.Execute(request); response.Code != OK {
			body["type"], body["code"], body["leader"] = "error", response.Code, response.Leader
		} else if request.Type == "read" {
			body["value"] = response.Value
		}
		h.bubble.emit(in.Src, body)
	}
}

// sendRPC puts the struct's fields at the top level, where the page finds them for its captions.
func (h *Host) sendRPC(peer, kind, id string, fields any) {
	body := fromJSON[jsonObject](toJSON(fields))
	body["type"], body["call_id"] = kind, id
	h.bubble.emit(peer, body)
}

func (h *Host) receiveRPC(peer string, body []byte) {
	fields := fromJSON[map[string]json.RawMessage](body)
	kind, id := fromJSON[string](fields["type"]), fromJSON[string](fields["call_id"])
	delete(fields, "type") // It would overwrite a field named Type.
	if handler, ok := h.handlers[kind]; ok {
		h.sendRPC(peer, kind+"_res", id, handler(toJSON(fields)))
	} else if !strings.HasSuffix(kind, "_res") {
		panic(fmt.Sprintf("no handler for the method %q: register one with Handle in NewRaft", kind))
	} else if replies, ok := h.calls.LoadAndDelete(id); ok {
		replies.(chan []byte) <- toJSON(fields)
	}
}

// MarshalJSON writes no node as null.
func (id NodeID) MarshalJSON() ([]byte, error) {
	if id == "" {
		return []byte("null"), nil
	}
	return json.Marshal(string(id))
}

// A Raft node. Fill in the four handlers, following Figure 2 of the Raft paper.
//
//	go build
//	npx --no-install chronik raft check --stage election -- ./node
//
// On Windows, build with "go build -o raft.exe", and check ./raft.exe.
//
// The checker supplies time, randomness, the network and the disk, so use no clocks, goroutines or
// files. One process runs all nodes, so keep all state in the Node. Use fmt.Println to debug,
// or step through a failed run with: dlv debug -- raft-failure.jsonl
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"runtime/debug"
	"slices"
	"strings"
)

// Node is one server. Its exported fields are checked after every step.
// With snapshots, add snapshot_index and snapshot_term.
type Node struct {
	id       string
	peers    []string
	config   map[string]int // election_ms, heartbeat_ms, max_entries, snapshot_entries
	now      int            // The node's clock in milliseconds, which is set before each handler.
	random   *rand.Rand     // Seeded by the checker. Use it instead of the package.
	Role     string         `json:"role"` // "follower", "candidate" or "leader"
	Term     int            `json:"term"`
	VotedFor *string        `json:"voted_for"`
	Leader   *string        `json:"leader"`
	Log      []Entry        `json:"log"` // Raft's index 1 is Log[0].
	Commit   int            `json:"commit"`
	Applied  int            `json:"applied"`
	KV       map[string]int `json:"kv"`
}

type Entry struct {
	Term int      `json:"term"`
	Op   *Request `json:"op"`
}

// Request is a client's "read" (Key), "write" (Key, Value) or "cas" (Key, From, To).
type Request struct {
	Type  string `json:"type"`
	MsgID int    `json:"msg_id"`
	Key   string `json:"key"`
	Value int    `json:"value"`
	From  int    `json:"from"`
	To    int    `json:"to"`
}

// Message travels between nodes. Add your own fields; only exported ones are sent.
type Message struct {
	Type string `json:"type"` // For example "request_vote" or "request_vote_res".
	Term int    `json:"term"`
}

// Disk survives a crash. Add your own fields; only exported ones are saved.
type Disk struct{}

type Object = map[string]any

// onStart runs when the node starts or restarts.
func (n *Node) onStart(disk Disk) {
	// Start here: set the timer "election", from election_ms to twice that.
}

// onTimer runs when a timer has expired. Set it again if it should repeat.
func (n *Node) onTimer(name string) {}

// onMessage handles a message from another node, which may be late or a duplicate.
func (n *Node) onMessage(peer string, message Message) {}

// onRequest handles a client. Reply with the type "read_ok" (value), "write_ok", "cas_ok" or "error"
// (code). The codes are 11 (not the leader), 20 (no such key) and 22 (the value is not From).
func (n *Node) onRequest(client string, request Request) {}

func (n *Node) send(peer string, message Message) { emit(n.id, peer, message) }

func (n *Node) reply(client string, request Request, response Object) {
	response["in_reply_to"] = request.MsgID
	emit(n.id, client, response)
}

// save writes atomically. Later messages wait until the write is durable.
func (n *Node) save(disk Disk) {
	emit(n.id, "host", Object{"type": "save", "data": Object{"node": disk}})
}

// setTimer sets a one-shot timer with a random delay, replacing any timer of that name.
func (n *Node) setTimer(name string, minMs, maxMs int) {
	emit(n.id, "host", Object{"type": "set_timer", "name": name, "min_ms": minMs, "max_ms": maxMs})
}

func (n *Node) cancelTimer(name string) {
	emit(n.id, "host", Object{"type": "cancel_timer", "name": name})
}

// The rest is the protocol loop, which you need not change.

type hostInput struct {
	Step, Now int
	Src, Dest string
	Body      json.RawMessage
	In        *hostInput // Set on the lines of a run file that are steps.
}

type hostBody struct {
	Type, Name string
	Seed       int64
	NodeIDs    []string `json:"node_ids"`
	Config     map[string]int
	Disk       struct{ Node Disk }
}

var stdout = bufio.NewWriter(os.Stdout)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func emit(src, dest string, body any) {
	check(json.NewEncoder(stdout).Encode(Object{"src": src, "dest": dest, "body": body}))
}

func decode[T any](body []byte) (value T) {
	check(json.Unmarshal(body, &value))
	return value
}

// step handles one input, and adds the node's state to its "done" line.
func step(nodes map[string]*Node, src, dest string, now int, body []byte, done Object) {
	defer func() {
		if reason := recover(); reason != nil {
			fmt.Printf("panic: %v\n%s", reason, debug.Stack())
			emit(dest, "host", Object{"type": "fail", "text": fmt.Sprint("panic: ", reason)})
		}
	}()
	if node := nodes[dest]; node != nil {
		node.now = now
	}
	if src[0] == 'n' {
		nodes[dest].onMessage(src, decode[Message](body))
	} else if src[0] == 'c' {
		nodes[dest].onRequest(src, decode[Request](body))
	} else if host := decode[hostBody](body); host.Type == "init" {
		peers := slices.DeleteFunc(host.NodeIDs, func(id string) bool { return id == dest })
		nodes[dest] = &Node{id: dest, peers: peers, config: host.Config, Role: "follower", KV: map[string]int{}}
		nodes[dest].now, nodes[dest].random = now, rand.New(rand.NewSource(host.Seed))
		nodes[dest].onStart(host.Disk.Node)
	} else if host.Type == "timer" {
		nodes[dest].onTimer(host.Name)
	}
	if nodes[dest].Log == nil {
		nodes[dest].Log = []Entry{} // A nil slice would be reported as null.
	}
	done["state"] = nodes[dest]
}

func main() {
	os.Stdout = os.Stderr // Keeps fmt.Println out of the protocol.
	nodes := map[string]*Node{}
	source := os.Stdin
	if path := os.Args[len(os.Args)-1]; strings.HasSuffix(path, ".jsonl") {
		file, err := os.Open(path)
		check(err)
		source = file
	}
	for decoder := json.NewDecoder(source); decoder.More(); check(stdout.Flush()) {
		input := &hostInput{}
		check(decoder.Decode(input))
		if source != os.Stdin {
			if input = input.In; input == nil {
				continue
			}
		}
		done := Object{"type": "done", "step": input.Step}
		if input.Dest == "all" {
			clear(nodes)
			done["protocol"] = 1
		} else {
			step(nodes, input.Src, input.Dest, input.Now, input.Body, done)
		}
		emit(input.Dest, "host", done)
	}
}

package main

import (
	cryptorand "crypto/rand"
	"encoding/json"
	"io"
	"log"
	"math"
	"math/rand"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

var roles = map[raft.StateType]string{
	raft.StateFollower:     "follower",
	raft.StatePreCandidate: "pre_candidate",
	raft.StateCandidate:    "candidate",
	raft.StateLeader:       "leader",
}

// The page draws messages of these types as votes, appends, heartbeats and snapshots.
var messageTypes = map[pb.MessageType]string{
	pb.MsgPreVote:       "pre_vote",
	pb.MsgPreVoteResp:   "pre_vote_res",
	pb.MsgVote:          "request_vote",
	pb.MsgVoteResp:      "request_vote_res",
	pb.MsgApp:           "append_entries",
	pb.MsgAppResp:       "append_entries_res",
	pb.MsgHeartbeat:     "heartbeat",
	pb.MsgHeartbeatResp: "heartbeat_res",
	pb.MsgSnap:          "install_snapshot",
}

type initBody struct {
	NodeID  string   `json:"node_id"`
	NodeIDs []string `json:"node_ids"`
	Seed    int64
	Disk    disk
	Config  config
}

type config struct {
	ElectionMs      int    `json:"election_ms"`
	HeartbeatMs     int    `json:"heartbeat_ms"`
	MaxEntries      int    `json:"max_entries"`
	SnapshotEntries uint64 `json:"snapshot_entries"`
}

type disk struct {
	HardState *pb.HardState
	Snapshot  *pb.Snapshot
	Entries   []*pb.Entry
}

// storage has fixed voters, so that the log needs no configuration entries.
type storage struct {
	*raft.MemoryStorage
	voters *pb.ConfState
}

func (s storage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	hardState, _, err := s.MemoryStorage.InitialState()
	return hardState, s.voters, err
}

func (s storage) snapshotIndex() uint64 { return must(s.FirstIndex()) - 1 }

func (s storage) allEntries() []*pb.Entry {
	first, last := must(s.FirstIndex()), must(s.LastIndex())
	if first > last {
		return nil
	}
	return must(s.Entries(first, last+1, math.MaxUint64))
}

type node struct {
	name    string
	names   []string // The library's ID 1 is names[0].
	config  config
	random  io.Reader
	storage storage
	raw     *raft.RawNode
	kv      store
	applied uint64
	waiting map[string]int   // The msg_id of each client's last request to this node.
	reads   []raft.ReadState // Confirmed reads whose index is not applied yet.
}

func startNode(body initBody) *node {
	n := &node{
		name:    body.NodeID,
		names:   body.NodeIDs,
		config:  body.Config,
		random:  rand.New(rand.NewSource(body.Seed)),
		storage: storage{raft.NewMemoryStorage(), &pb.ConfState{}},
		kv:      store{},
		waiting: map[string]int{},
	}
	for i := range n.names {
		n.storage.voters.Voters = append(n.storage.voters.Voters, uint64(i+1))
	}
	n.updateStorage(body.Disk)
	// One tick per heartbeat keeps runs short.
	options := raft.Config{
		ID:                       uint64(slices.Index(n.names, n.name) + 1),
		ElectionTick:             n.config.ElectionMs / n.config.HeartbeatMs,
		HeartbeatTick:            1,
		Storage:                  n.storage,
		Applied:                  n.applied,
		MaxSizePerMsg:            math.MaxUint64,
		MaxCommittedSizePerReady: math.MaxUint64,
		MaxInflightMsgs:          16,
		PreVote:                  true,
		CheckQuorum:              true,
		// The network may duplicate a forwarded proposal, which would then be applied twice.
		DisableProposalForwarding: true,
		Logger:                    &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	if n.config.MaxEntries > 0 {
		options.MaxSizePerMsg = 0 // One entry per message.
	}
	n.useSeededRandom()
	n.raw = must(raft.NewRawNode(&options))
	n.setTickTimer(1) // A random phase keeps the nodes from ticking together.
	return n
}

// The library draws its election timeouts from crypto/rand, and has no option for another source.
func (n *node) useSeededRandom() { cryptorand.Reader = n.random }

func (n *node) setTickTimer(minMs int) {
	emit(n.name, "host", object{"type": "set_timer", "name": "tick", "min_ms": minMs, "max_ms": n.config.HeartbeatMs})
}

func (n *node) handle(src, kind string, body []byte) {
	n.useSeededRandom()
	switch kind {
	case "timer":
		n.setTickTimer(n.config.HeartbeatMs)
		n.raw.Tick()
	case "campaign":
		// Campaign() would lose its pre-vote while a leader is alive; a leadership transfer skips it.
		check(n.raw.Step(&pb.Message{Type: pb.MsgTimeoutNow.Enum()}))
	case "read", "write", "cas":
		n.submit(src, decode[request](body))
	default:
		check(n.raw.Step(decode[struct{ Raft *pb.Message }](body).Raft))
	}
	for n.raw.HasReady() {
		n.processReady(n.raw.Ready())
	}
	n.compactIfDue()
}

func (n *node) submit(client string, r request) {
	r.Client, n.waiting[client] = client, r.MsgID
	data, status := must(json.Marshal(r)), n.raw.BasicStatus()
	if status.RaftState == raft.StateLeader && r.Type == "read" {
		n.raw.ReadIndex(data)
	} else if n.raw.Propose(data) != nil {
		n.reply(r, object{"type": "error", "code": codeNotLeader, "leader": n.nameOf(status.Lead)})
	}
}

func (n *node) processReady(ready raft.Ready) {
	n.persist(ready)
	n.send(ready.Messages)
	n.apply(ready)
	n.raw.Advance(ready)
	for _, m := range ready.Messages {
		// The leader sends that follower no more entries until it has this report.
		if m.GetType() == pb.MsgSnap {
			n.raw.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
		}
	}
}

func (n *node) persist(ready raft.Ready) {
	n.updateStorage(disk{ready.HardState, ready.Snapshot, ready.Entries})
	if ready.MustSync || !raft.IsEmptySnap(ready.Snapshot) {
		n.save()
	}
}

func (n *node) updateStorage(update disk) {
	if !raft.IsEmptySnap(update.Snapshot) {
		check(n.storage.ApplySnapshot(update.Snapshot))
		n.kv, n.applied = decode[store](update.Snapshot.GetData()), n.storage.snapshotIndex()
	}
	check(n.storage.Append(update.Entries))
	if !raft.IsEmptyHardState(update.HardState) {
		check(n.storage.SetHardState(update.HardState))
	}
}

// save writes the whole storage, which stays small in a run. Later outputs wait for the sync.
func (n *node) save() {
	hardState, _, err := n.storage.InitialState()
	check(err)
	data := disk{hardState, must(n.storage.Snapshot()), n.storage.allEntries()}
	emit(n.name, "host", object{"type": "save", "data": data})
}

func (n *node) send(messages []*pb.Message) {
	for _, m := range messages {
		// The receiver reads only "raft"; the other fields are for the page's captions.
		body := object{"raft": m, "type": messageTypes[m.GetType()], "term": m.GetTerm()}
		switch m.GetType() {
		case pb.MsgVoteResp, pb.MsgPreVoteResp:
			body["vote_granted"] = !m.GetReject()
		case pb.MsgAppResp:
			body["success"] = !m.GetReject()
		}
		emit(n.name, *n.nameOf(m.GetTo()), body)
	}
}

func (n *node) apply(ready raft.Ready) {
	for _, entry := range ready.CommittedEntries {
		n.applied = entry.GetIndex()
		if len(entry.GetData()) > 0 { // A new leader's no-op has no data.
			r := decode[request](entry.GetData())
			n.reply(r, n.kv.execute(r))
		}
	}
	n.reads = append(n.reads, ready.ReadStates...)
	for len(n.reads) > 0 && n.reads[0].Index <= n.applied {
		r := decode[request](n.reads[0].RequestCtx)
		n.reply(r, n.kv.execute(r))
		n.reads = n.reads[1:]
	}
}

func (n *node) reply(r request, response object) {
	if n.waiting[r.Client] == r.MsgID {
		response["in_reply_to"] = r.MsgID
		emit(n.name, r.Client, response)
	}
}

func (n *node) compactIfDue() {
	if limit := n.config.SnapshotEntries; limit > 0 && n.applied >= n.storage.snapshotIndex()+limit {
		must(n.storage.CreateSnapshot(n.applied, n.storage.voters, must(json.Marshal(n.kv))))
		check(n.storage.Compact(n.applied))
		n.save()
	}
}

func (n *node) state() object {
	status, entries := n.raw.BasicStatus(), []object{}
	for _, entry := range n.storage.allEntries() {
		op := append(json.RawMessage(nil), entry.GetData()...) // A no-op stays nil, and becomes null.
		entries = append(entries, object{"term": entry.GetTerm(), "op": op})
	}
	return object{
		"role":           roles[status.RaftState],
		"term":           status.GetTerm(),
		"voted_for":      n.nameOf(status.GetVote()),
		"leader":         n.nameOf(status.Lead),
		"snapshot_index": n.storage.snapshotIndex(),
		"snapshot_term":  must(n.storage.Term(n.storage.snapshotIndex())),
		"log":            entries,
		"commit":         status.GetCommit(),
		"applied":        n.applied,
		"kv":             n.kv,
	}
}

func (n *node) nameOf(id uint64) *string {
	if id == raft.None {
		return nil
	}
	return &n.names[id-1]
}

//go:debug default=go1.25

// This program runs a solution to the Raft lab of MIT 6.5840 under "chronik raft check", which
// builds it with the solution and with bubble.go of the go-goroutines starter.
package main

import (
	"bytes"
	cryptorand "crypto/rand"
	"fmt"
	"math/rand"
	"reflect"
	"slices"
	"sync"
	"testing/synctest"
	"time"
	"unsafe"

	"lab/labrpc"
	solution "lab/solution"
)

// The course's network never duplicates a request.
var hostFeatures = []string{"campaign", "no_duplicates", "thread_delays"}

const (
	hostUserPackage = "lab/solution"
	// A heartbeat leaves with the next step, and some election timeouts exceed its interval by only 50 ms.
	leaderTickMs = 20
	// A method of Raft that takes this long counts as deadlocked.
	blockedMsMax = 10_000
	// A forced election advances the clock in these strides, and by at most this much.
	campaignStride, campaignMax = 10 * time.Millisecond, 5 * time.Second
)

// runState holds the Go values to which messages and saves refer, because JSON would lose their
// types, and gob's bytes differ between processes.
type runState struct {
	calls    map[string]*call
	saves    []save
	requests map[string]request // By command.
	applied  map[int]appliedCommand
	indexes  map[string]int         // The index at which each command was first applied.
	starts   map[string]startResult // By command.
	hasNoOp  bool                   // Whether a log has had an entry that no client requested.

	persisters map[string]reflect.Value // The latest of each node.
}

type save struct{ state, snapshot []byte }

var (
	// mu guards all of this package's state. It is never held while the solution's code runs.
	mu  sync.Mutex
	run runState
)

type node struct {
	*hostBubble
	network
	service
	observer
	scheduler

	raft    any
	made    chan struct{} // Closed when raft is set.
	pending []*invocation

	// The fields of the persister, and their last values.
	raftState, snapshot *[]byte
	saved               save
	savedAtMs           int
}

// invocation is a call to a method of Raft that has not returned.
type invocation struct {
	method  string
	sinceMs int
}

// hostProblem returns the reason why the solution cannot be driven, or "".
func hostProblem() string {
	t := reflect.TypeOf(solution.Make)
	if t.NumIn() != 4 || t.In(0) != reflect.TypeFor[[]*labrpc.ClientEnd]() || t.In(1) != reflect.TypeFor[int]() ||
		t.In(2).Kind() != reflect.Pointer || t.In(3).Kind() != reflect.Chan || t.NumOut() != 1 {
		return "Make must have the lab's parameters: peers, me, persister and applyCh."
	}
	if !hasMethod(t.Out(0), "GetState", 0, 2) || !hasMethod(t.Out(0), "Start", 1, 3) {
		return "Raft must have the lab's methods GetState() (int, bool) and Start(interface{}) (int, int, bool)."
	}
	for _, name := range []string{"raftstate", "snapshot"} {
		if field, _ := t.In(2).Elem().FieldByName(name); field.Type != reflect.TypeFor[[]byte]() {
			return "Persister must have the lab's field " + name + " []byte, which a restart restores."
		}
	}
	if fields := applyFields(); fields.command == nil || fields.index == nil {
		return "ApplyMsg must have the lab's fields Command and CommandIndex."
	}
	return ""
}

// hasMethod requires parameters that accept a string, and a bool as the last of the results.
func hasMethod(t reflect.Type, name string, parameters, results int) bool {
	method, ok := t.MethodByName(name)
	if !ok || method.Type.NumOut() < results || method.Type.Out(results-1).Kind() != reflect.Bool {
		return false
	}
	count := method.Type.NumIn()
	if t.Kind() != reflect.Interface {
		count-- // The receiver.
	}
	return count == parameters && (count == 0 || reflect.TypeFor[string]().AssignableTo(method.Type.In(method.Type.NumIn()-1)))
}

func startRun() {
	run = runState{calls: map[string]*call{}, requests: map[string]request{}, applied: map[int]appliedCommand{}}
	run.indexes, run.starts = map[string]int{}, map[string]startResult{}
	run.persisters = map[string]reflect.Value{}
}

// The solution's own mutexes let time pass, so a stall is not evidence of a deadlock.
func init() {
	hostOnStall = func(lines string) {
		panic("Time cannot pass while a goroutine waits for sync.Once or a library's mutex. Use sync.Mutex there. " + lines)
	}
}

func startNode(b *hostBubble) hostNode {
	n := &node{hostBubble: b, made: make(chan struct{})}
	b.sleepMax = 500 * time.Millisecond
	b.onResume = n.takeOver
	n.takeOver()
	cryptorand.Reader = seededReader{}

	makeRaft := reflect.ValueOf(solution.Make)
	persister, applyCh := reflect.New(makeRaft.Type().In(2).Elem()), reflect.MakeChan(reflect.ChanOf(reflect.BothDir, makeRaft.Type().In(3).Elem()), 0)
	n.load(persister.Elem())
	n.startService(applyCh)
	var peers []*labrpc.ClientEnd
	for _, peer := range b.NodeIDs {
		peers = append(peers, &labrpc.ClientEnd{Send: func(method string, args, reply any) bool {
			return n.call(peer, method, args, reply)
		}})
	}
	args := []reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(slices.Index(b.NodeIDs, b.id)), persister, applyCh}
	go n.watch("Make", func() {
		n.raft = makeRaft.Call(args)[0].Interface()
		findLayout(n.raft)
		close(n.made)
	})
	return n
}

type seededReader struct{}

func (seededReader) Read(data []byte) (int, error) { return rand.Read(data) }

func (n *node) step(in hostInput) (any, int) {
	n.expireCalls()
	synctest.Wait()
	switch {
	case in.isFromHost("campaign"):
		n.campaign()
	case in.Src[0] == 'n':
		go n.receive(in.Src, in.Body)
	case in.Src[0] == 'c':
		go n.submit(in.Src, in.Body)
	}
	synctest.Wait()
	state := n.state()
	n.syncDisk()
	if len(n.pending) > 0 && n.nowMs-n.pending[0].sinceMs > blockedMsMax {
		all := bubbleGoroutines()
		n.fail("deadlock", "%s has not returned for %d s. %s", n.pending[0].method, blockedMsMax/1000, blockedLines(all, all[0].bubble))
	}
	n.reportDelays()
	switch {
	case n.delayed > 0:
		return state, n.Config["thread_delay_ms"]
	case n.isLeader:
		return state, leaderTickMs
	}
	return state, hostTickMs
}

// campaign advances the clock until the node's election timeout has expired.
func (n *node) campaign() {
	term, calls := n.term, n.callCount
	for end := time.Now().Add(campaignMax); time.Now().Before(end); {
		if !n.pollState() || n.isLeader || n.term != term || n.callCount != calls {
			return
		}
		time.Sleep(campaignStride)
		synctest.Wait()
	}
}

// invoke calls a method of Raft by reflection, because students change the types of terms and commands.
func (n *node) invoke(name string, args ...any) (results []reflect.Value) {
	method := reflect.ValueOf(n.raft).MethodByName(name)
	values := make([]reflect.Value, len(args))
	for i, arg := range args {
		values[i] = reflect.ValueOf(arg).Convert(method.Type().In(i))
	}
	n.watch(name, func() { results = method.Call(values) })
	return results
}

// watch keeps track of how long a method takes.
func (n *node) watch(method string, body func()) {
	own := &invocation{method, n.nowMs}
	locked(func() { n.pending = append(n.pending, own) })
	body()
	locked(func() { n.pending = slices.DeleteFunc(n.pending, func(each *invocation) bool { return each == own }) })
}

func (n *node) fail(reason, format string, args ...any) {
	n.emit("host", jsonObject{"type": "fail", "reason": reason, "text": fmt.Sprintf(format, args...)})
}

// load fills a new persister from the simulated disk.
func (n *node) load(persister reflect.Value) {
	field := func(name string) *[]byte {
		return (*[]byte)(unsafe.Pointer(persister.FieldByName(name).UnsafeAddr()))
	}
	if previous, isRestart := run.persisters[n.id]; isRestart {
		rejectOtherData(previous)
	}
	run.persisters[n.id] = persister
	if n.Disk.Node != nil {
		n.saved = run.saves[fromJSON[int](n.Disk.Node)]
	}
	n.raftState, n.snapshot = field("raftstate"), field("snapshot")
	*n.raftState, *n.snapshot = bytes.Clone(n.saved.state), bytes.Clone(n.saved.snapshot)
}

// rejectOtherData keeps a solution from being blamed for data that the simulated disk has dropped.
func rejectOtherData(persister reflect.Value) {
	for i := range persister.NumField() {
		name, value := persister.Type().Field(i).Name, persister.Field(i)
		if name != "raftstate" && name != "snapshot" && value.Type() == reflect.TypeFor[[]byte]() && value.Len() > 0 {
			panic("A restart would lose the Persister's field " + name + ". Save its data in raftstate or snapshot.")
		}
	}
}

// syncDisk saves the persister's contents if they have changed.
func (n *node) syncDisk() {
	mu.Lock()
	defer mu.Unlock()
	if bytes.Equal(*n.raftState, n.saved.state) && bytes.Equal(*n.snapshot, n.saved.snapshot) {
		return
	}
	n.saved, n.savedAtMs = save{bytes.Clone(*n.raftState), bytes.Clone(*n.snapshot)}, n.nowMs
	n.emit("host", jsonObject{"type": "save", "data": jsonObject{"node": len(run.saves)}})
	run.saves = append(run.saves, n.saved)
}

func locked(body func()) {
	mu.Lock()
	defer mu.Unlock()
	body()
}

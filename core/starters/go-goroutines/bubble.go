//go:debug randseednop=0

// This file connects goroutines to the checker. You need not change it.
//
// Each node lives in a testing/synctest bubble, where the time package uses a fake clock. A step
// advances that clock, delivers one input, and ends when all of the node's goroutines are blocked.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"math/rand"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

const (
	// synctest does not reveal when the next sleep ends, so an idle node's clock advances in ticks.
	hostTickMs = 50
	// The process is replaced once earlier runs have left this many goroutines.
	hostGoroutinesMax = 1000
	hostReplaceCode   = 75
	hostChildVariable = "RAFT_NODE_CHILD"
	// A bubble starts in 2000, before any time that init has read, so it skips a century. Rounding
	// to math/rand's modulus keeps the numbers of a generator that is seeded from the clock.
	hostClockSkip = 100 * 365 * 24 * time.Hour / math.MaxInt32 * math.MaxInt32
)

type jsonObject = map[string]any

type hostInput struct {
	Step, Now int
	Src, Dest string
	Body      json.RawMessage
}

type hostOutput struct {
	Src  string     `json:"src"`
	Dest string     `json:"dest"`
	Body jsonObject `json:"body"`
}

// hostNode is the result of startNode, which another file defines, along with startRun,
// hostProblem, hostFeatures and hostUserPackage.
type hostNode interface {
	// step returns when all goroutines are blocked. The next step follows within tickMs.
	step(in hostInput) (state any, tickMs int)
}

// hostBubble is one start of a node. The exported fields are those of its "init".
type hostBubble struct {
	NodeIDs []string `json:"node_ids"`
	Seed    int64
	Config  map[string]int
	Disk    struct{ Node json.RawMessage }

	id       string
	onResume func()        // If set, runs before the goroutines do in each step.
	nowMs    int           // The checker's time.
	sleepMax time.Duration // Keeps a node from sending every heartbeat that it missed in a long pause.

	mu         sync.Mutex
	callCounts map[string]int
	outputs    []hostOutput
}

var hostStdout = os.NewFile(uintptr(syscall.Stdout), "stdout")

func main() {
	runtime.GOMAXPROCS(1) // Runs repeat more often on one thread.
	// synctest needs a running test.
	matchAll := func(_, _ string) (bool, error) { return true, nil }
	testing.Main(matchAll, []testing.InternalTest{{Name: "Node", F: serveChecker}}, nil, nil)
}

func serveChecker(t *testing.T) {
	defer runtime.KeepAlive(os.Stdout) // The garbage collector would close it.
	os.Stdout = os.Stderr              // Keeps fmt.Println out of the protocol.
	stdin, stdout := bufio.NewReader(os.Stdin), bufio.NewWriter(hostStdout)
	path := os.Args[len(os.Args)-1]
	isRunFile := strings.HasSuffix(path, ".jsonl")
	if isRunFile {
		file, err := os.Open(path)
		panicOn(err)
		stdin.Reset(file)
	}
	nodes, results := map[string]chan hostInput{}, make(chan []hostOutput)
	leads := map[string]time.Duration{}
	for {
		line, err := stdin.ReadBytes('\n')
		if err != nil {
			os.Exit(0)
		}
		if isRunFile {
			if line = fromJSON[struct{ In json.RawMessage }](line).In; line == nil {
				continue
			}
		}
		in := fromJSON[hostInput](line)
		var outputs []hostOutput
		if in.Dest == "all" {
			clear(leads)
			done := jsonObject{"type": "done", "step": in.Step, "protocol": 1, "features": hostFeatures}
			if text := hostProblem(); text != "" {
				outputs = []hostOutput{{"all", "host", jsonObject{"type": "fail", "text": text}}}
			}
			outputs = append(outputs, hostOutput{"all", "host", done})
		} else {
			if in.Step == 1 {
				startRun() // Another process may have handled the reset.
			}
			if in.isFromHost("init") {
				inputs := make(chan hostInput)
				nodes[in.Dest] = inputs
				go synctest.Test(t, func(*testing.T) { runBubble(inputs, results, leads) })
			}
			nodes[in.Dest] <- in
			outputs = awaitStep(in, results)
		}
		for _, output := range outputs {
			panicOn(json.NewEncoder(stdout).Encode(output))
		}
		panicOn(stdout.Flush())
		if in.Dest == "all" && stdin.Buffered() == 0 && (hasStalled || runtime.NumGoroutine() > hostGoroutinesMax) {
			replaceProcess()
		}
	}
}

// runBubble runs one start of a node. Its clock stands still while it waits for an input, because
// the channel was created outside the bubble. A crashed node therefore stays frozen.
func runBubble(inputs <-chan hostInput, results chan<- []hostOutput, leads map[string]time.Duration) {
	in := <-inputs
	b := &hostBubble{id: in.Dest, nowMs: in.Now, callCounts: map[string]int{}}
	panicOn(json.Unmarshal(in.Body, b))
	time.Sleep(hostClockSkip)
	// All bubbles start at one instant, so without a lead over the checker's clock, generators that
	// are seeded from the time would be equal. A restart keeps the lead, so no clock goes back.
	epoch := time.Now()
	if leads[b.id] == 0 {
		leads[b.id] = time.Duration(b.Seed) * 100_003
	}
	time.Sleep(time.Duration(in.Now)*time.Millisecond + leads[b.id])
	rand.Seed(b.Seed)
	for node := startNode(b); ; in = <-inputs {
		elapsed := time.Duration(in.Now-b.nowMs) * time.Millisecond
		b.nowMs = in.Now
		if b.onResume != nil {
			b.onResume()
		}
		time.Sleep(min(elapsed, b.sleepMax))
		synctest.Wait()
		state, tickMs := node.step(in)
		leads[b.id] = time.Since(epoch) - time.Duration(in.Now)*time.Millisecond
		b.emit("host", jsonObject{"type": "set_timer", "name": "tick", "min_ms": tickMs})
		b.emit("host", jsonObject{"type": "done", "step": in.Step, "state": state})
		results <- b.outputs
		b.outputs = nil
	}
}

// newCallID includes the seed, which keeps a reply from before a restart from matching a new call.
func (b *hostBubble) newCallID(peer string) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.callCounts[peer]++
	return fmt.Sprintf("%s-%x-%d", peer, b.Seed, b.callCounts[peer])
}

// emit sorts the messages between two saves by receiver, to hide the order in which goroutines ran.
func (b *hostBubble) emit(dest string, body jsonObject) {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := len(b.outputs)
	for dest != "host" && i > 0 && b.outputs[i-1].Dest != "host" && b.outputs[i-1].Dest > dest {
		i--
	}
	b.outputs = slices.Insert(b.outputs, i, hostOutput{b.id, dest, body})
}

// hasStalled is set once a node is stuck on a mutex, which the next run must not be blamed for.
var hasStalled bool

// hostOnStall runs before a stall is reported as a deadlock.
var hostOnStall = func(lines string) {}

// awaitStep returns the step's outputs, or a failure if a mutex keeps the step from ending.
func awaitStep(in hostInput, results <-chan []hostOutput) []hostOutput {
	for wait := 100 * time.Millisecond; ; wait *= 2 {
		select {
		case outputs := <-results:
			return outputs
		case <-time.After(wait):
		}
		all := bubbleGoroutines()
		running := slices.IndexFunc(all, func(g hostGoroutine) bool { return !hostWaiting.MatchString(g.reason) })
		stalled := slices.IndexFunc(all, func(g hostGoroutine) bool { return strings.Contains(g.reason, "Mutex") })
		if running >= 0 && wait > 2*time.Second {
			fmt.Fprintf(os.Stderr, "A goroutine at %s never blocks, so time cannot pass. Add a time.Sleep to its loop.\n", all[running].line())
			return <-results
		}
		if running < 0 && stalled >= 0 {
			hasStalled = true
			lines := blockedLines(all, all[stalled].bubble)
			hostOnStall(lines)
			text := "A mutex stays locked while all goroutines are blocked. Unlock it before time.Sleep, " +
				"Call, a wait on a channel and every return. " + lines
			return []hostOutput{
				{in.Dest, "host", jsonObject{"type": "fail", "reason": "deadlock", "text": text}},
				{in.Dest, "host", jsonObject{"type": "done", "step": in.Step}},
			}
		}
		outside := slices.IndexFunc(all, func(g hostGoroutine) bool { return hostOutside.MatchString(g.stack) && g.line() != "" })
		if outside >= 0 && wait > 2*time.Second {
			panic("A goroutine at " + all[outside].line() + " waits for a channel or timer outside its synctest bubble.")
		}
	}
}

type hostGoroutine struct{ bubble, reason, stack string }

var (
	hostHeader  = regexp.MustCompile(`^goroutine \d+ \[([^,]+).*synctest bubble (\d+)`)
	hostWaiting = regexp.MustCompile(`^(sleep|chan |select|sync)`)
	hostOutside = regexp.MustCompile(`^goroutine \d+ \[(chan \w+|select),`) // Lacks "(durable)".
	hostMethod  = regexp.MustCompile(`\n(?:main|lab/labrpc|lab/sync)\.\(\*\w+\)\.(Call|R?Lock)\(`)
	hostFrame   = regexp.MustCompile(`\n` + hostUserPackage + `.*\n\t.*[/\\](.+\.go):(\d+)`)
)

// bubbleGoroutines lists the caller first, if it is in a bubble.
func bubbleGoroutines() (all []hostGoroutine) {
	dump := make([]byte, 16<<20)
	for stack := range strings.SplitSeq(string(dump[:runtime.Stack(dump, true)]), "\n\n") {
		header := hostHeader.FindStringSubmatch(stack)
		if header != nil {
			all = append(all, hostGoroutine{header[2], strings.TrimSuffix(header[1], " (durable)"), stack})
		}
	}
	return all
}

// line returns the innermost line of the user's code, or "".
func (g hostGoroutine) line() string {
	for _, frame := range hostFrame.FindAllStringSubmatch(g.stack, -1) {
		if frame[1] != "host.go" && frame[1] != "bubble.go" {
			return frame[1] + ":" + frame[2]
		}
	}
	return ""
}

func blockedLines(all []hostGoroutine, bubble string) string {
	var lines []string
	for _, g := range all {
		if g.bubble == bubble && g.line() != "" {
			if method := hostMethod.FindStringSubmatch(g.stack); method != nil {
				g.reason = method[1]
			}
			lines = append(lines, fmt.Sprintf("%s (%s)", g.line(), g.reason))
		}
	}
	slices.Sort(lines)
	lines = slices.Compact(lines)
	// The verdict may be shortened.
	fmt.Fprintln(os.Stderr, "Blocked goroutines:\n  "+strings.Join(lines, "\n  "))
	return "Goroutines are blocked at " + strings.Join(lines, ", ") + "."
}

// replaceProcess frees the goroutines of earlier runs, which Go cannot stop in any other way. The
// first process stays as the parent of all later ones, and they inherit its pipes.
func replaceProcess() {
	if os.Getenv(hostChildVariable) != "" {
		os.Exit(hostReplaceCode)
	}
	path, err := os.Executable()
	panicOn(err)
	for {
		child := exec.Command(path)
		child.Env = append(os.Environ(), hostChildVariable+"=1")
		child.Stdin, child.Stdout, child.Stderr = os.Stdin, hostStdout, os.Stderr
		if err := child.Run(); child.ProcessState == nil {
			panic(err)
		} else if code := child.ProcessState.ExitCode(); code != hostReplaceCode {
			os.Exit(code)
		}
	}
}

func (in hostInput) isFromHost(kind string) bool {
	return in.Src == "host" && fromJSON[struct{ Type string }](in.Body).Type == kind
}

func toJSON(value any) json.RawMessage {
	data, err := json.Marshal(value)
	panicOn(err)
	return data
}

func fromJSON[T any](data []byte) (value T) {
	panicOn(json.Unmarshal(data, &value))
	return value
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}

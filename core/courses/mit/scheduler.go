package main

import (
	"fmt"
	"hash/crc32"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	labsync "lab/sync"
)

const (
	// A node's goroutines are delayed at the locks of one of this many functions.
	siteOdds = 4
	// Delays end this long after the node's last save, so they cannot disturb an idle cluster.
	delayWindowMs = 300
	// A loop that repeats this often while the clock stands still is waiting without a sleep.
	spinsMax  = 1000
	spinPause = time.Millisecond
)

// scheduler delays goroutines between their critical sections, so that other inputs can overtake them.
type scheduler struct {
	held       int // The number of locks that the node holds.
	delayed    int // The number of goroutines that are being delayed.
	delayCount int
	hasSpun    bool
	delays     []string
	spins      map[string]*spinCount
}

// site is a place in the solution that locks or unlocks.
type site struct{ function, line string }

type spinCount struct {
	at    time.Time
	count int
}

type callers [3]uintptr

var sites = map[callers]*site{}

// takeOver attributes all locks and loops to this node, which is right because only one bubble runs at a time.
func (n *node) takeOver() { labsync.Observe, labsync.ObserveLoop = n.observeLock, n.observeLoop }

func (n *node) observeLock(lock *labsync.RWMutex, event labsync.Event) {
	switch {
	case !labsync.InBubble():
		return
	case event == labsync.Locking && labsync.IsHeldByOther(lock, &n.held):
		panic("Another node holds this mutex, but only one node runs at a time. Give each node its own mutex.")
	case event == labsync.Locked:
		labsync.Claim(lock, &n.held)
	case event == labsync.Unlocked:
		n.syncDisk() // The persister's own mutex makes this run after every save.
	}
	mu.Lock()
	n.held += int(event)
	if n.held > 0 || n.raft == nil {
		mu.Unlock()
		return
	}

	delay := n.drawDelay(event)
	mu.Unlock()
	if delay > 0 {
		time.Sleep(delay)
		locked(func() { n.delayed-- })
	}
}

func (n *node) observeLoop(id string) {
	if labsync.InBubble() && n.isSpinning(id) {
		n.hasSpun = true
		time.Sleep(spinPause)
	}
}

func (n *node) isSpinning(at string) bool {
	mu.Lock()
	defer mu.Unlock()
	if n.spins == nil {
		n.spins = map[string]*spinCount{}
	}
	spin := n.spins[at]
	if spin == nil || spin.count < spinsMax && spin.at != time.Now() {
		spin = &spinCount{at: time.Now()}
		n.spins[at] = spin
	}
	spin.count++
	return spin.count > spinsMax
}

// drawDelay hashes the function's name, so that the same ones are slow in a shrunk run and after an edit.
func (n *node) drawDelay(event labsync.Event) time.Duration {
	delayMsMax := n.Config["thread_delay_ms"]
	if delayMsMax == 0 || n.isPolling || n.nowMs-n.savedAtMs > delayWindowMs {
		return 0
	}
	at := currentSite()
	draw := func(odds int, parts ...any) int {
		return int(crc32.ChecksumIEEE(fmt.Append(nil, n.Seed, at.function, event, parts))%1009) % odds
	}
	if at.line == "" || draw(siteOdds) != 0 {
		return 0
	}
	ms := draw(delayMsMax+1, n.nowMs)
	if ms == 0 {
		return 0
	}
	n.delayed++
	n.delayCount++
	place := map[labsync.Event]string{labsync.Locking: "before the Lock", labsync.Unlocked: "after the Unlock"}[event]
	n.delays = append(n.delays, fmt.Sprintf("A goroutine waits %d ms %s at %s.", ms, place, at.line))
	// Go wakes goroutines whose sleeps end at one instant in a random order.
	return time.Duration(ms)*time.Millisecond - time.Duration(n.delayCount)
}

func (n *node) reportDelays() {
	slices.Sort(n.delays)
	for _, text := range slices.Compact(n.delays) {
		n.emit("host", jsonObject{"type": "note", "text": text})
	}
	n.delays = nil
}

// currentSite skips its own frame, and those of drawDelay, observeLock and the mutex.
func currentSite() *site {
	var stack callers
	runtime.Callers(6, stack[:])
	if sites[stack] == nil {
		sites[stack] = &site{}
		for frames, more := runtime.CallersFrames(slices.Clone(stack[:])), true; more; {
			var frame runtime.Frame
			if frame, more = frames.Next(); strings.HasPrefix(frame.Function, hostUserPackage) {
				*sites[stack] = site{frame.Function, fmt.Sprintf("%s:%d", filepath.Base(frame.File), frame.Line)}
				break
			}
		}
	}
	return sites[stack]
}

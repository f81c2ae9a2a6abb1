// Package sync replaces the standard one in a solution. Its locks wait on channels, because the
// fake clock stands still while a goroutine waits for a real mutex.
package sync

import (
	"sync"
	"time"
)

type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

var (
	NewCond  = sync.NewCond
	OnceFunc = sync.OnceFunc
)

func OnceValue[T any](f func() T) func() T { return sync.OnceValue(f) }

// InBubble is false in init and in its goroutines, whose real clock has a monotonic reading.
func InBubble() bool {
	now := time.Now()
	return now == now.Round(0)
}

// Event is the change in the number of locks held.
type Event int

const (
	Unlocked Event = iota - 1
	Locking
	Locked
)

// Observe may block, to let other goroutines go first.
var Observe = func(*RWMutex, Event) {}

// ObserveLoop runs in each iteration of a loop that might spin, and sleeps if it does.
var ObserveLoop = func(id string) {}

type Mutex struct{ rw RWMutex }

func (m *Mutex) Lock()         { m.rw.acquire(writer, true) }
func (m *Mutex) TryLock() bool { return m.rw.acquire(writer, false) }
func (m *Mutex) Unlock()       { m.rw.release(writer) }

// RWMutex serves its waiters in order.
type RWMutex struct {
	holders int // The number of readers, or writer.
	waiters []waiter
	node    *int // Identifies the node that holds it.
}

// Claim records the node that has locked m.
func Claim(m *RWMutex, node *int) { m.node = node }

// IsHeldByOther reports whether another node has locked m for writing.
func IsHeldByOther(m *RWMutex, node *int) bool {
	return m.holders == writer && m.node != nil && m.node != node
}

type waiter struct {
	kind  int
	ready chan struct{}
}

const reader, writer = 1, -1

var guard sync.Mutex

func (m *RWMutex) Lock()           { m.acquire(writer, true) }
func (m *RWMutex) RLock()          { m.acquire(reader, true) }
func (m *RWMutex) TryLock() bool   { return m.acquire(writer, false) }
func (m *RWMutex) TryRLock() bool  { return m.acquire(reader, false) }
func (m *RWMutex) Unlock()         { m.release(writer) }
func (m *RWMutex) RUnlock()        { m.release(reader) }
func (m *RWMutex) RLocker() Locker { return readLocker{m} }

type readLocker struct{ m *RWMutex }

func (r readLocker) Lock()   { r.m.RLock() }
func (r readLocker) Unlock() { r.m.RUnlock() }

func (m *RWMutex) admit(kind int) bool {
	isFree := m.holders == 0 || m.holders > 0 && kind == reader
	if isFree {
		m.holders += kind
	}
	return isFree
}

func (m *RWMutex) acquire(kind int, waits bool) bool {
	Observe(m, Locking)
	guard.Lock()
	switch {
	case len(m.waiters) == 0 && m.admit(kind):
		guard.Unlock()
	case waits:
		ready := make(chan struct{})
		m.waiters = append(m.waiters, waiter{kind, ready})
		guard.Unlock()
		<-ready
	default:
		guard.Unlock()
		return false
	}
	Observe(m, Locked)
	return true
}

func (m *RWMutex) release(kind int) {
	guard.Lock()
	if m.holders*kind <= 0 {
		guard.Unlock()
		panic("sync: unlock of unlocked mutex")
	}
	m.holders, m.node = m.holders-kind, nil
	for len(m.waiters) > 0 && m.admit(m.waiters[0].kind) {
		close(m.waiters[0].ready)
		m.waiters = m.waiters[1:]
	}
	guard.Unlock()
	Observe(m, Unlocked)
}

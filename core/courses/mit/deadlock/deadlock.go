// Package deadlock stands in for go-deadlock, whose timers would be shared between nodes.
package deadlock

import (
	"io"
	"time"

	"lab/sync"
)

type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Mutex     = sync.Mutex
	Once      = sync.Once
	Pool      = sync.Pool
	RWMutex   = sync.RWMutex
	WaitGroup = sync.WaitGroup
)

var NewCond = sync.NewCond

// Opts has no effect, because the checker detects deadlocks itself.
var Opts struct {
	Disable, DisableLockOrderDetection, PrintAllCurrentGoroutines bool

	DeadlockTimeout     time.Duration
	OnPotentialDeadlock func()
	MaxMapSize          int
	LogBuf              io.Writer
}

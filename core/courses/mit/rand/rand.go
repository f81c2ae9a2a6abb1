// Package rand replaces math/rand in a solution, so that runs repeat with a generator in a package variable.
package rand

import (
	"math/rand"

	"lab/sync"
)

type (
	Rand     = rand.Rand
	Source   = rand.Source
	Source64 = rand.Source64
	Zipf     = rand.Zipf
)

var (
	New, NewZipf, Seed      = rand.New, rand.NewZipf, rand.Seed
	Int, Int31, Int63       = rand.Int, rand.Int31, rand.Int63
	Intn, Int31n, Int63n    = rand.Intn, rand.Int31n, rand.Int63n
	Uint32, Uint64          = rand.Uint32, rand.Uint64
	Float32, Float64        = rand.Float32, rand.Float64
	ExpFloat64, NormFloat64 = rand.ExpFloat64, rand.NormFloat64
	Perm, Read, Shuffle     = rand.Perm, rand.Read, rand.Shuffle
)

// NewSource returns the run's seeded generator in place of one that would outlive the run.
func NewSource(seed int64) Source {
	if sync.InBubble() {
		return rand.NewSource(seed)
	}
	return runSource{}
}

type runSource struct{}

func (runSource) Int63() int64    { return rand.Int63() }
func (runSource) Uint64() uint64  { return rand.Uint64() }
func (runSource) Seed(seed int64) { rand.Seed(seed) }

// One node of a counter on hashicorp/raft, with its TCP transport and its BoltDB log store.
// It takes the arguments and the requests of ../nodeProcess.ts.
package main

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"io"
	"log"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

type counter struct{ count uint64 }

func (c *counter) Apply(*raft.Log) any { c.count++; return c.count }

func (c *counter) Snapshot() (raft.FSMSnapshot, error) { return saved(c.count), nil }

func (c *counter) Restore(from io.ReadCloser) error {
	return binary.Read(from, binary.BigEndian, &c.count)
}

type saved uint64

func (s saved) Persist(sink raft.SnapshotSink) error {
	if err := binary.Write(sink, binary.BigEndian, uint64(s)); err != nil {
		return err
	}
	return sink.Close()
}

func (saved) Release() {}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func start(directory, address string, founders []string) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(address)
	config.LogLevel = "off"
	// Consul and Vault also use this option and the log cache.
	config.BatchApplyCh = true
	must(0, os.MkdirAll(directory, 0o755))
	store := must(raftboltdb.NewBoltStore(filepath.Join(directory, "raft.db")))
	snapshots := must(raft.NewFileSnapshotStore(directory, 1, io.Discard))
	transport := must(raft.NewTCPTransport(address, nil, 3, 10*time.Second, io.Discard))
	node := must(raft.NewRaft(config, &counter{}, must(raft.NewLogCache(512, store)), store, snapshots, transport))
	var servers []raft.Server
	for _, founder := range founders {
		servers = append(servers, raft.Server{ID: raft.ServerID(founder), Address: raft.ServerAddress(founder)})
	}
	must(0, node.BootstrapCluster(raft.Configuration{Servers: servers}).Error())
	return node
}

type request struct {
	Kind         string
	Concurrency  int
	Seconds      float64
	CommandBytes int
}

func rateOf(node *raft.Raft, load request) float64 {
	var count atomic.Int64
	var clients sync.WaitGroup
	started := time.Now()
	for range load.Concurrency {
		clients.Go(func() {
			for time.Since(started).Seconds() < load.Seconds {
				must(0, node.Apply(make([]byte, load.CommandBytes), 10*time.Second).Error())
				count.Add(1)
			}
		})
	}
	clients.Wait()
	return float64(count.Load()) / time.Since(started).Seconds()
}

func main() {
	node := start(os.Args[1], os.Args[2], strings.Split(os.Args[3], ","))
	output := json.NewEncoder(os.Stdout)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var next request
		must(0, json.Unmarshal(input.Bytes(), &next))
		if next.Kind == "load" {
			must(0, output.Encode(rateOf(node, next)))
		} else {
			must(0, output.Encode(map[string]bool{"isLeader": node.State() == raft.Leader}))
		}
	}
}

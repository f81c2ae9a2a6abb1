// A key-value node on etcd's Raft, for `chronik raft check`. This file speaks the node protocol,
// node.go drives the library, and store.go is the state machine.
package main

import (
	"bufio"
	"encoding/json"
	"os"
)

type object = map[string]any

type input struct {
	Step      int
	Src, Dest string
	Body      json.RawMessage
}

var stdout = bufio.NewWriter(os.Stdout)

// A panic ends the process, which the checker reports as a finding.
func main() {
	nodes := map[string]*node{}
	for decoder := json.NewDecoder(os.Stdin); decoder.More(); check(stdout.Flush()) {
		var in input
		check(decoder.Decode(&in))
		done := object{"type": "done", "step": in.Step}
		switch kind := decode[struct{ Type string }](in.Body).Type; kind {
		case "reset":
			clear(nodes)
			done["protocol"], done["name"], done["features"] = 1, "etcd-io/raft", []string{"campaign"}
		case "init":
			nodes[in.Dest] = startNode(decode[initBody](in.Body))
			done["state"] = nodes[in.Dest].state()
		default:
			nodes[in.Dest].handle(in.Src, kind, in.Body)
			done["state"] = nodes[in.Dest].state()
		}
		emit(in.Dest, "host", done)
	}
}

func emit(src, dest string, body object) {
	check(json.NewEncoder(stdout).Encode(object{"src": src, "dest": dest, "body": body}))
}

func decode[T any](data []byte) (value T) {
	check(json.Unmarshal(data, &value))
	return value
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

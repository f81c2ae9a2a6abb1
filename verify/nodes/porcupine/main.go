// Reads one history per line of JSON, and prints whether Porcupine finds it linearizable.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"math"
	"os"
	"slices"

	"github.com/anishathalye/porcupine"
)

type request struct {
	Type, Key       string
	Value, From, To int
}

// The zero result is an unknown outcome.
type result struct {
	Type  string
	Value int
}

type operation struct {
	Request                  request
	Result                   result
	CalledAtUs, ReturnedAtUs int64
}

// A key's value is an int, or nil while the key does not exist.
func execute(value any, r request) (result, any) {
	switch {
	case r.Type == "write":
		return result{Type: "write_ok"}, r.Value
	case value == nil:
		return result{Type: "missing"}, value
	case r.Type == "read":
		return result{"read_ok", value.(int)}, value
	case value != r.From:
		return result{Type: "mismatch"}, value
	default:
		return result{Type: "cas_ok"}, r.To
	}
}

var model = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, op := range history {
			key := op.Input.(request).Key
			byKey[key] = append(byKey[key], op)
		}
		return slices.Collect(maps.Values(byKey))
	},
	Init: func() any { return nil },
	Step: func(value, input, output any) (bool, any) {
		if output.(result).Type == "rejected" {
			return true, value
		}
		actual, next := execute(value, input.(request))
		return output == result{} || output == actual, next
	},
}

func main() {
	for decoder := json.NewDecoder(os.Stdin); decoder.More(); {
		var operations []operation
		if err := decoder.Decode(&operations); err != nil {
			log.Fatal(err)
		}
		var history []porcupine.Operation
		for _, op := range operations {
			// Taking effect after everything else is the same as never taking effect.
			if op.Result == (result{}) {
				op.ReturnedAtUs = math.MaxInt64
			}
			history = append(history, porcupine.Operation{
				Input: op.Request, Call: op.CalledAtUs, Output: op.Result, Return: op.ReturnedAtUs,
			})
		}
		fmt.Println(porcupine.CheckOperations(model, history))
	}
}

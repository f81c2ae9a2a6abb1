// Package labrpc stands in for the course's network.
package labrpc

import "os"

// ClientEnd is one node's connection to another.
type ClientEnd struct {
	Send func(method string, args, reply any) bool
}

// Call blocks until the reply arrives, and returns false if it or the request is lost.
// Some students add a parameter for tracing.
func (end *ClientEnd) Call(method string, args, reply any, _ ...any) bool {
	return end.Send(method, args, reply)
}

// Stdout keeps the garbage collector from closing the original file.
var Stdout *os.File

// This runs before a solution's package variables, such as a logger, can capture the protocol's stream.
func init() {
	Stdout, os.Stdout = os.Stdout, os.Stderr
}

// Package job reads the job that verify/clients/client.ts describes.
package job

import (
	"encoding/json"
	"fmt"
	"os"
)

type Job struct {
	Task, Topic, Group, Guarantee, Value, Protocol string
	Brokers                                        []string
	Partitions, Count                              int
}

// Read decodes the program's argument.
func Read() (job Job) {
	Check(json.Unmarshal([]byte(os.Args[1]), &job))
	return job
}

// Acks returns the value of the producer's acks setting.
func (job Job) Acks() int {
	switch job.Guarantee {
	case "0":
		return 0
	case "1":
		return 1
	}
	return -1
}

// Check ends the program if there is an error.
func Check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func Must[T any](value T, err error) T {
	Check(err)
	return value
}

// Skip reports that the client does not support the job.
func Skip(reason string) {
	fmt.Fprintln(os.Stderr, reason)
	os.Exit(3)
}

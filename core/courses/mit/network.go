package main

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// In the course's network, a lost call may fail almost immediately, and a reply may take 2.2 s.
const shortTimeoutMs, longTimeoutMs = 100, 2200

type network struct {
	open      []*call
	callCount int
	handlers  []string // The methods that have received a request.
}

type call struct {
	method      string
	args, reply reflect.Value // Pointers to copies.
	sentAtMs    int
	isDelivered bool
	done        chan bool
}

func (n *node) call(peer, name string, args, reply any) bool {
	_, method, _ := strings.Cut(name, ".")
	n.syncDisk()
	id := n.newCallID(peer)
	c := &call{method: method, args: clone(reflect.ValueOf(args)), sentAtMs: n.nowMs, done: make(chan bool, 1)}
	locked(func() {
		run.calls[id], n.open = c, append(n.open, c)
		n.callCount++
		n.excuseHandlers()
		n.sawRequest(n.id, c)
	})
	n.send(peer, method, id, c.args)
	if !<-c.done {
		return false
	}
	transfer(c.reply, reflect.ValueOf(reply))
	return true
}

// expireCalls uses the checker's time, so that a reply can still arrive after a forced election.
func (n *node) expireCalls() {
	n.finishCalls(false, func(c *call) bool {
		if n.Seed%2 == 0 && !c.isDelivered {
			return n.nowMs-c.sentAtMs >= shortTimeoutMs
		}
		return n.nowMs-c.sentAtMs >= longTimeoutMs
	})
}

func (n *node) finishCalls(ok bool, matches func(*call) bool) {
	mu.Lock()
	defer mu.Unlock()
	n.open = slices.DeleteFunc(n.open, func(c *call) bool {
		if !matches(c) {
			return false
		}
		c.done <- ok
		return true
	})
}

func (n *node) receive(peer string, body []byte) {
	// A struct would also match a field named Type.
	fields := fromJSON[map[string]any](body)
	id := fields["call_id"].(string)
	var c *call
	locked(func() { c = run.calls[id] })
	if c == nil {
		return // The checker is repeating a run that has taken another course.
	}
	if fields["type"] != c.method {
		n.finishCalls(true, func(each *call) bool { return each == c && c.reply.IsValid() })
		return
	}
	c.isDelivered = true
	<-n.made
	handler := reflect.ValueOf(n.raft).MethodByName(c.method)
	if !handler.IsValid() || handler.Type().NumIn() != 2 || handler.Type().In(1).Kind() != reflect.Pointer {
		n.fail("", "Raft has no handler %s(args, *reply). Its name must start with a capital letter.", c.method)
		return
	}
	args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	transfer(c.args, args)
	locked(func() {
		for _, path := range findFields(c.args, ``, isBytes) {
			n.sawSnapshot(path.in(c.args).Bytes())
		}
		if !slices.Contains(n.handlers, c.method) {
			n.handlers = append(n.handlers, c.method)
		}
	})
	n.watch(c.method, func() { handler.Call([]reflect.Value{args.Elem(), reply}) })
	locked(n.excuseHandlers)
	n.syncDisk()
	c.reply = clone(reply)
	locked(func() { n.sawRequest(peer, c) })
	n.send(peer, c.method+"_res", id, c.reply)
}

// excuseHandlers runs when the node shows that it works, in which case a blocked handler is only a lost reply.
func (n *node) excuseHandlers() {
	if n.held == 0 {
		n.pending = slices.DeleteFunc(n.pending, func(each *invocation) bool { return slices.Contains(n.handlers, each.method) })
	}
}

func (n *node) send(peer, kind, id string, fields reflect.Value) {
	body, isStruct := display(fields).(jsonObject)
	if !isStruct {
		body = jsonObject{"value": display(fields)}
	}
	body["type"], body["call_id"] = kind, id
	n.emit(peer, body)
}

// One stream serves all messages, because gob is slow to meet a type for the first time.
var (
	wire    bytes.Buffer
	encoder = gob.NewEncoder(&wire)
	decoder = gob.NewDecoder(&wire)
)

// transfer copies as the course's network does: without unexported fields and zero values.
func transfer(from, to reflect.Value) {
	mu.Lock()
	defer mu.Unlock()
	panicOn(encoder.EncodeValue(from))
	panicOn(decoder.DecodeValue(to))
}

func clone(value reflect.Value) reflect.Value {
	copied := reflect.New(indirect(value).Type())
	transfer(value, copied)
	return copied
}

// display converts any value into JSON that the protocol accepts.
func display(value reflect.Value) any {
	switch value = indirect(value); {
	case !value.IsValid():
		return nil
	case value.Kind() == reflect.Bool:
		return value.Bool()
	case value.CanInt() && max(value.Int(), -(value.Int()+1)) < 1<<52:
		return value.Int()
	case value.CanUint() && value.Uint() < 1<<52:
		return value.Uint()
	case value.Kind() == reflect.Struct:
		fields := jsonObject{}
		for i := range value.NumField() {
			if field := value.Type().Field(i); field.IsExported() {
				fields[field.Name] = display(value.Field(i))
			}
		}
		return fields
	case isBytes(value):
		return fmt.Sprintf("%d bytes", value.Len())
	case value.Kind() == reflect.Slice:
		items := make([]any, value.Len())
		for i := range items {
			items[i] = display(value.Index(i))
		}
		return items
	}
	return fmt.Sprint(value)
}

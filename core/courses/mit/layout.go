package main

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	solution "lab/solution"
)

// fieldPath leads from a struct to a field. It is nil if the field is uncertain, because a
// wrong guess would report a bug that does not exist.
type fieldPath []int

// layout locates a solution's state by the names and types of its fields, and by their first values.
var layout struct {
	isKnown                 bool
	log, commit, vote       fieldPath
	entryTerm, entryCommand fieldPath
	granted                 fieldPath // In the reply to RequestVote.
	placeholders            int       // The length of an empty log.
	noCommit                int       // The commit index of an empty log.
}

const fieldDepthMax = 3

type applyLayout struct{ isCommand, command, index, isSnapshot, snapshot, snapshotTerm, snapshotIndex fieldPath }

// applyFields locates the fields of ApplyMsg, which differ between years, and which students rename.
var applyFields = sync.OnceValue(func() applyLayout {
	message := zeroOf(reflect.TypeOf(solution.Make).In(3).Elem())
	// The first name is the lab's.
	find := func(names ...string) fieldPath {
		for _, name := range names {
			for _, path := range findFields(message, "^("+name+")$", func(reflect.Value) bool { return true }) {
				if len(path) == 1 {
					return path
				}
			}
		}
		return nil
	}
	return applyLayout{
		isCommand:     find("commandvalid", "(is|cmd)?valid"),
		command:       find("command", "cmd"),
		index:         find("commandindex", "index", "(command|cmd|log)(index|idx|id)"),
		isSnapshot:    find("snapshotvalid", "(is|use)snapshot"),
		snapshot:      find("snapshot", "snapshotdata"),
		snapshotTerm:  find("snapshotterm", "lastincluded?term"),
		snapshotIndex: find("snapshotindex", "snapshotidx?", "lastincluded?index"),
	}
})

// findLayout inspects the first node of the process, which has no saved state.
func findLayout(raft any) {
	if layout.isKnown {
		return
	}
	layout.isKnown = true
	root := reflect.ValueOf(raft)
	if handler := root.MethodByName("RequestVote"); handler.IsValid() && handler.Type().NumIn() == 2 {
		layout.granted = only(findFields(zeroOf(handler.Type().In(1)), ``, func(v reflect.Value) bool { return v.Kind() == reflect.Bool }))
		if layout.granted != nil && termOf(zeroOf(handler.Type().In(0))).IsValid() {
			layout.vote = only(findFields(root, `^voted?for$`, isInteger))
		}
	}
	log := only(findFields(root, `^(raft)?(logs?|(log)?(entries|entrys?|list))$`, func(v reflect.Value) bool {
		return v.Kind() == reflect.Slice && zeroOf(v.Type().Elem()).Kind() == reflect.Struct
	}))
	// With a length of its own, a log may keep deleted entries in its slice.
	hasLength := findFields(root, `^((last|max|cur|current|log|lastlog|nextlog|end)(index|idx)|(log)?(len|length|size|count))$`, isInteger) != nil
	if log == nil || hasLength || log.in(root).Len() > 1 {
		return
	}
	entry := zeroOf(log.in(root).Type().Elem())
	layout.entryTerm = only(findFields(entry, `^(log|entry|command)?term(id|num|number)?$`, isInteger))
	layout.entryCommand = only(findFields(entry, ``, func(v reflect.Value) bool { return v.Kind() == reflect.Interface }))
	if layout.entryTerm != nil && layout.entryCommand != nil {
		layout.log, layout.placeholders = log, log.in(root).Len()
		layout.commit = only(findFields(root, `^commit(t?ed)?(index|idx|id)$`, isInteger))
		layout.noCommit = intOf(layout.commit.in(root))
		if layout.noCommit != 0 && layout.noCommit != layout.placeholders-1 {
			layout.commit = nil
		}
	}
}

// findFields searches the solution's own structs. The pattern sees plain names.
func findFields(root reflect.Value, pattern string, fits func(reflect.Value) bool) (found []fieldPath) {
	names := regexp.MustCompile(pattern)
	var visit func(value reflect.Value, path fieldPath)
	visit = func(value reflect.Value, path fieldPath) {
		if value.Kind() != reflect.Struct || len(path) == fieldDepthMax || !strings.HasPrefix(value.Type().PkgPath(), hostUserPackage) {
			return
		}
		for i := range value.NumField() {
			field, longer := value.Field(i), append(slices.Clone(path), i)
			if names.MatchString(plainName(value.Type().Field(i).Name)) && fits(field) {
				found = append(found, longer)
			} else if field.Type() != root.Type() {
				visit(indirect(field), longer)
			}
		}
	}
	visit(indirect(root), nil)
	return found
}

func plainName(name string) string { return strings.ReplaceAll(strings.ToLower(name), "_", "") }

func only(paths []fieldPath) fieldPath {
	if len(paths) != 1 {
		return nil
	}
	return paths[0]
}

// in returns the zero Value if the path, or a pointer on the way, is nil.
func (path fieldPath) in(value reflect.Value) reflect.Value {
	if path == nil {
		return reflect.Value{}
	}
	for _, i := range path {
		if value = indirect(value); value.Kind() != reflect.Struct || i >= value.NumField() {
			return reflect.Value{}
		}
		value = value.Field(i)
	}
	return value
}

func indirect(value reflect.Value) reflect.Value {
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	return value
}

func zeroOf(t reflect.Type) reflect.Value {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return reflect.Zero(t)
}

// termOf returns the sender's term in a request, or the zero Value.
func termOf(args reflect.Value) reflect.Value {
	if args.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	return args.FieldByNameFunc(func(name string) bool {
		return slices.Contains([]string{"term", "candidateterm", "leaderterm", "currentterm"}, plainName(name))
	})
}

func isInteger(value reflect.Value) bool { return value.CanInt() || value.CanUint() }

func isBytes(value reflect.Value) bool {
	return value.Kind() == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8
}

func isTrue(value reflect.Value) bool { return value.Kind() == reflect.Bool && value.Bool() }

func intOf(value reflect.Value) int {
	switch {
	case value.CanInt():
		return int(value.Int())
	case value.CanUint():
		return int(value.Uint())
	}
	return 0
}

// commandOf returns "" for anything but a string, such as a no-op.
func commandOf(value reflect.Value) string {
	if value = indirect(value); value.Kind() == reflect.String {
		return value.String()
	}
	return ""
}

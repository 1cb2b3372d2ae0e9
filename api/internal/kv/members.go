package kv

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"maps"
	"slices"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// memberNames are the member names of an operation. namespace is a synonym of ns.
var memberNames = append(codec.MemberNames(wire.KVOperation{}), "namespace")

// nulReasons has the reason for a NUL character in the members that have a reason of their own.
var nulReasons = map[string]string{
	"op": "kv_unknown_op", "ns": "kv_bad_namespace", "namespace": "kv_bad_namespace", "key": "kv_bad_key", "keys": "kv_bad_key",
}

// operation holds the members of one operation.
type operation map[string]jsontext.Value

// checkMembers gives the members of op their documented spelling, which the stored functions require. It rejects NUL
// characters here, because PostgreSQL's error would not name the field.
func checkMembers(op operation, where string) (renamed bool, err error) {
	for _, name := range slices.Sorted(maps.Keys(op)) {
		if hasNul(op[name]) {
			return false, badMember(cmp.Or(nulReasons[name], "kv_bad_body"), where, name, `must not contain \u0000`)
		}
		if slices.Contains(memberNames, name) {
			continue
		}
		switch documented, known := input.Match(name, memberNames...); {
		case known && op[documented] != nil:
			return false, badMember("kv_bad_body", where, documented, "is given twice")
		case known:
			op[documented], renamed = op[name], true
			delete(op, name)
		}
	}
	return renamed, nil
}

func hasNul(value jsontext.Value) bool {
	escape := []byte(`\u0000`)
	return bytes.Contains(value, escape) && bytes.Contains(bytes.ReplaceAll(value, []byte(`\\`), nil), escape)
}

func badMember(reason, where, name, problem string) *wire.Error {
	field := where + "." + wire.Clip(name, 64)
	e := BadRequest(reason, field+" "+problem)
	e.Invalid = field
	return e
}

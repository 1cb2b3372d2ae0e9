package httpapi

import (
	"reflect"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// The lenient parameter types are documented as strings, and an empty value is absent. The handler parses them, so it
// decides which of several errors to report.
type (
	// intParam is a decimal integer.
	intParam string
	// boolParam is a boolean in any spelling that input.Bool accepts.
	boolParam string
	// timeParam is a time, or a duration before now, in any form that input.Time accepts.
	timeParam string
)

// parse returns the integer, which must fit in the given number of bits, or nil if it is absent.
func (p intParam) parse(field string, bits int) (*int64, *wire.Error) {
	if p == "" {
		return nil, nil
	}
	n, err := strconv.ParseInt(string(p), 10, bits)
	if err != nil {
		return nil, wire.BadField(field, "must be an integer")
	}
	return &n, nil
}

// parse returns the boolean, or absent if there is none.
func (p boolParam) parse(field string, absent bool) (bool, *wire.Error) {
	if p == "" {
		return absent, nil
	}
	value, err := input.Bool(string(p))
	if err != nil {
		return false, wire.BadField(field, "must be true or false")
	}
	return value, nil
}

// parse returns the time, or nil if it is absent.
func (p timeParam) parse(field string) (*time.Time, *wire.Error) {
	if p == "" {
		return nil, nil
	}
	if at, err := input.Time(string(p), time.Now()); err == nil && at.UTC().Year() > 0 && at.UTC().Year() < 10000 {
		return &at, nil
	}
	return nil, wire.BadField(field, "is no time such as 2026-07-30T09:00:00Z")
}

// readRange parses the parameters from and to. An absent end is nil.
func readRange(from, to timeParam) (since, until *time.Time, invalid *wire.Error) {
	if since, invalid = from.parse("from"); invalid == nil {
		until, invalid = to.parse("to")
	}
	return since, until, invalid
}

// optionalInt is a parameter that is documented as an integer, and for which every number, including 0, has a meaning.
type optionalInt struct {
	value int64
	isSet bool
}

// Schema implements huma.SchemaProvider.
func (optionalInt) Schema(r huma.Registry) *huma.Schema {
	return huma.SchemaFromType(r, reflect.TypeFor[int64]())
}

// Receiver implements huma.ParamWrapper.
func (o *optionalInt) Receiver() reflect.Value { return reflect.ValueOf(&o.value).Elem() }

// OnParamSet implements huma.ParamReactor.
func (o *optionalInt) OnParamSet(isSet bool, _ any) { o.isSet = isSet }

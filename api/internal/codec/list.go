package codec

import (
	"encoding/json/jsontext"
	"reflect"

	"regent.local/regent/api/wire"
)

// maxReserved limits the estimate of a list's length, which assumes that its elements are about as long as the first.
const maxReserved = 1024

// A List is an array whose elements Decode passes to a function as it reads them. Unlike a slice it takes no memory,
// and a request that is too long, or has an invalid element, is refused without being read further.
type List[T any] struct {
	Name string                              // for errors, such as items
	Max  int                                 // the most elements, or 0 for any number
	Each func(at Position, element *T) error // it must not keep element, which is used again
	// Reserve, if set, gets an estimate of the number of elements before the first call of Each.
	Reserve func(n int)

	kind jsontext.Kind // of the member's value; 0 if it is absent
}

func (l *List[T]) decode(d *decoder) error {
	if l.kind = d.json.PeekKind(); l.kind == 'n' {
		return d.json.SkipValue()
	}
	element, start := new(T), int(d.json.InputOffset())
	into, s := reflect.ValueOf(element).Elem(), shapeOf(l.elementType())
	return d.array(func(i int) error {
		into.SetZero()
		err := CheckCount(l.Name, i+1, l.Max)
		if err == nil && s.names != nil {
			err = d.object(into, s) // unlike value, it refuses null
		} else if err == nil {
			err = d.value(into)
		}
		if err != nil {
			return err
		}
		if i == 0 && l.Reserve != nil {
			first := int(d.json.InputOffset()) - start
			l.Reserve(min((len(d.text)-start)/first*9/8, maxReserved))
		}
		return l.Each(Position{l.Name, i}, element)
	})
}

func (*List[T]) elementType() reflect.Type { return reflect.TypeFor[T]() }

// Given reports whether the member is neither null nor absent.
func (l *List[T]) Given() bool { return l.kind == '[' }

// Require returns an error if the member is null or absent.
func (l *List[T]) Require() error {
	switch l.kind {
	case '[':
		return nil
	case 'n':
		return wire.BadField(l.Name, "must be an array")
	}
	return wire.BadField(l.Name, "is required")
}

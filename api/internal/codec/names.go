package codec

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"

	"regent.local/regent/db/input"
)

// MemberNames returns the JSON member names of the given structs and of the structs nested in them, sorted.
// It does not enter a field tagged separate:"true", whose value is decoded apart from the rest of its request.
func MemberNames(values ...any) (names []string) {
	var collect func(*shape)
	collect = func(s *shape) {
		if s.element != nil {
			collect(shapeOf(s.element))
		}
		names = append(names, s.names...)
		for _, field := range s.members {
			if field.Tag.Get("separate") != "true" {
				collect(shapeOf(field.Type))
			}
		}
	}
	for _, v := range values {
		collect(shapeOf(reflect.TypeOf(v)))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// A shape is the members of a struct or the element of an array. Any other type, such as a payload, has neither.
type shape struct {
	names   []string
	members []*member // in the order of names
	element reflect.Type
}

type member struct {
	reflect.StructField
	bit uint64 // tells it from the other members of its struct, of which Decode supports 64
}

// member returns the member that has exactly this name, or nil.
func (s *shape) member(name string) *member {
	if i := slices.Index(s.names, name); i >= 0 {
		return s.members[i]
	}
	return nil
}

var shapes sync.Map // by type

func shapeOf(t reflect.Type) *shape {
	if known, ok := shapes.Load(t); ok {
		return known.(*shape)
	}
	s := &shape{}
	switch list, isList := reflect.TypeAssert[interface{ elementType() reflect.Type }](reflect.New(t)); {
	case isList:
		s.element = list.elementType()
	case t.Kind() == reflect.Pointer:
		s = shapeOf(t.Elem())
	case t.Kind() == reflect.Slice && t != reflect.TypeFor[json.RawMessage]():
		s.element = t.Elem()
	case t.Kind() == reflect.Struct:
		for _, field := range reflect.VisibleFields(t) {
			if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
				s.members = append(s.members, &member{field, 1 << len(s.names)})
				s.names = append(s.names, name)
			}
		}
	}
	shapes.Store(t, s)
	return s
}

// maxUnusual limits the unusual member names that are remembered and reported for one body.
const maxUnusual = 64

// A spelling is a member name as it was sent in an object of some shape.
type spelling struct {
	object *shape
	name   string
}

// lookUp returns the member that a name spells, such as transactionId for transaction_id. If the object has none, it
// records the name as ignored and returns nil.
func (d *decoder) lookUp(object *shape, name string) *member {
	if exact := object.member(name); exact != nil {
		return exact
	}
	if found, seen := d.spellings[spelling{object, name}]; seen {
		return found
	}
	documented, known := input.Match(name, object.names...)
	if d.respelled = d.respelled || known; !known {
		d.ignored = AddIgnored(d.ignored, name)
	}
	if d.spellings == nil {
		d.spellings = map[spelling]*member{}
	}
	if len(d.spellings) < maxUnusual {
		d.spellings[spelling{object, name}] = object.member(documented)
	}
	return object.member(documented)
}

// AddIgnored adds names to a sorted set of ignored members, as far as it has room.
func AddIgnored(set []string, names ...string) []string {
	for _, name := range names {
		if i, found := slices.BinarySearch(set, name); !found && len(set) < maxUnusual {
			set = slices.Insert(set, i, name)
		}
	}
	return set
}

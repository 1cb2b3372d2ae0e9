package interop

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/db/dbtest"
)

// maxRequestBytes is the limit of a request other than Produce, less its header.
const maxRequestBytes = 2<<20 - 100

// The server answers these requests with a database call for each element, which takes minutes at the full size.
var callPerElement = []kmsg.Key{kmsg.CreateTopics, kmsg.CreatePartitions, kmsg.DeleteTopics, kmsg.DeleteRecords,
	kmsg.DescribeConfigs, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs}

// longRequests passes requests to send in which one list is long, for each list that the kind of request has. All other
// lists have one element. The elements name the topic t or the group g again and again, or else all differ.
func longRequests(key kmsg.Key, version int16, send func(what string, request kmsg.Request)) {
	var lists []string
	build := func(f filler) kmsg.Request {
		request := key.Request()
		f.fill(reflect.ValueOf(request).Elem(), key.Name(), -1)
		request.SetVersion(version)
		return request
	}
	size := func(f filler) int { return len(build(f).AppendTo(nil)) }
	least := size(filler{lists: &lists})
	for _, list := range lists {
		for _, distinct := range []bool{false, true} {
			f := filler{long: list, length: 101, distinct: distinct}
			if added := size(f) - least; added > 0 { // otherwise this version does not have the list
				f.length = (maxRequestBytes - least) / (added / 100)
				if slices.Contains(callPerElement, key) && !dbtest.IsExploring() {
					f.length = min(f.length, 2000)
				}
				send(fmt.Sprintf("%d %s, distinct: %t", f.length, list, distinct), build(f))
			}
		}
	}
}

type filler struct {
	long     string // the path of the long list
	length   int
	distinct bool
	lists    *[]string // receives the paths of all lists, unless it is nil
}

// fill sets a value. n is the position of its element if that must differ from the others, and otherwise negative.
func (f filler) fill(v reflect.Value, path string, n int) {
	name := path[strings.LastIndexByte(path, '.')+1:]
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		if defaults, has := v.Addr().Interface().(interface{ Default() }); has {
			defaults.Default()
		}
		for field, value := range v.Fields() {
			if field.IsExported() {
				f.fill(value, path+"."+field.Name, n)
			}
		}
	case kind == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		f.fillList(v, path)
	case kind == reflect.Pointer && name == "Topic":
		v.Set(reflect.New(v.Type().Elem()))
		f.fill(v.Elem(), path, n)
	case kind == reflect.String && n >= 0:
		v.SetString(strconv.FormatInt(int64(36*36*36+n), 36)) // always four characters
	case kind == reflect.String && strings.HasPrefix(name, "Group"):
		v.SetString("g")
	case kind == reflect.String:
		v.SetString("t")
	case name == "Partition" || name == "Partitions":
		v.SetInt(int64(max(n, 0)))
	case name == "ResourceType":
		v.SetInt(int64(kmsg.ConfigResourceTypeTopic))
	case slices.Contains([]string{"NumPartitions", "ReplicationFactor"}, name):
		v.SetInt(-1)
	case slices.Contains([]string{"ValidateOnly", "IncludeSynonyms"}, name):
		v.SetBool(true)
	}
}

func (f filler) fillList(v reflect.Value, path string) {
	length := 1
	if path == f.long {
		length = f.length
	} else if strings.HasSuffix(path, "ConfigNames") || strings.HasPrefix(path, "CreateTopics.Topics.") && !strings.HasPrefix(f.long, path) {
		length = 0 // an element here would make the response shorter
	}
	if f.lists != nil {
		*f.lists = append(*f.lists, path)
	}
	v.Set(reflect.MakeSlice(v.Type(), length, length))
	for i := range length {
		switch {
		case path == f.long && f.distinct:
			f.fill(v.Index(i), path, i)
		case i == 0:
			f.fill(v.Index(i), path, -1)
		default:
			v.Index(i).Set(v.Index(0))
		}
	}
}

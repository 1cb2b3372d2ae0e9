package httpapi

import (
	"maps"
	"slices"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

var (
	cycleMembers    = codec.MemberNames(wire.StreamCycleRequest{})
	cycleTopMembers = slices.Collect(maps.Keys(fieldDocs[wire.StreamCycleRequest]()))
)

type streamCycleInput struct {
	RawBody []byte
	memberWarnings
}

// sentCycleItem is a wire.StreamPushItem that keeps the text of some members.
type sentCycleItem struct {
	wire.StreamPushItem
	Queue   codec.Raw `json:"queue"`
	Headers codec.Raw `json:"headers"`
}

// read decodes the body and warns of unknown members.
func (in *streamCycleInput) read() (wire.StreamCycleRequest, error) {
	var sent struct {
		wire.StreamCycleRequest
		PushItems []*sentCycleItem `json:"push_items"`
	}
	ignored, err := codec.Decode(in.RawBody, &sent)
	r := sent.StreamCycleRequest
	if err != nil {
		return r, err
	}
	r.PushItems = make([]wire.StreamPushItem, len(sent.PushItems))
	for i, item := range sent.PushItems {
		if r.PushItems[i], err = item.complete(codec.Position{List: "push_items", Index: i}); err != nil {
			return r, err
		}
	}
	if ignored == nil {
		return r, nil
	}
	// A member of one part of a cycle is only reported as misplaced if it stands at the top.
	unknown := slices.DeleteFunc(otherMembers(in.RawBody, cycleTopMembers...), func(name string) bool {
		_, decoded := input.Match(name, cycleTopMembers...) // Decode also ignores spaces
		return decoded
	})
	for _, name := range ignored {
		if _, known := input.Member(name, cycleMembers...); !known && !slices.Contains(unknown, name) {
			unknown = append(unknown, name)
		}
	}
	return r, in.checkUnknown(unknown, cycleMembers)
}

// complete validates an item. If it or its queue is null, it gets an empty queue, and is therefore skipped.
func (sent *sentCycleItem) complete(at codec.Position) (item wire.StreamPushItem, err error) {
	switch {
	case sent == nil:
		return item, nil
	case sent.Queue == "":
		return item, at.Bad("queue", "is required")
	case sent.Queue != "null" && sent.Queue[0] != '"':
		return item, at.Bad("queue", "must be a string")
	}
	item = sent.StreamPushItem
	item.Queue = text([]byte(sent.Queue))
	if headers := []byte(sent.Headers); len(headers) > 0 && (!codec.AreStrings(headers) || codec.Unmarshal(headers, &item.Headers) != nil) {
		return item, at.Bad("headers", codec.NotStrings)
	}
	return item, nil
}

package ingest

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
)

// headersOf returns the headers in a record, overridden by those of every message. A record need not have any.
func (m *itemMaker) headersOf(doc any) (wire.Headers, error) {
	found := m.headersKey.Select(doc)
	if len(found) == 0 {
		return m.headers, nil
	}
	if err := checkOneValue(len(found), m.headersKey, doc); err != nil {
		return nil, err
	}
	m.foundHeaders = true
	headers, ok := stringMembers(found[0])
	if !ok {
		return nil, fmt.Errorf("the value at %s is not an object of strings", m.headersKey)
	}
	headers = m.withOwnHeaders(headers)
	return headers, client.CheckHeaders(headers)
}

// partitionFor returns the partition to name in a push. An exported message with a priority has the partition that this
// priority selected, which a push must leave to the queue.
func partitionFor(partition string, headers wire.Headers) string {
	if priority := headers[wire.PriorityHeader]; priority != "" && strings.HasPrefix(partition, DefaultPartName+"-"+priority+"-") {
		return DefaultPartName
	}
	return partition
}

// stringMembers reads null or an object of strings. Either may be given as JSON text, as in a CSV field, where an empty
// field means null.
func stringMembers(value any) (headers wire.Headers, ok bool) {
	if text, isText := value.(string); isText {
		var err error
		if value, err = decodeLine([]byte(text)); err != nil && strings.TrimSpace(text) != "" {
			return nil, false
		}
	}
	object, ok := value.(map[string]any)
	headers = wire.Headers{}
	for name, member := range object {
		if headers[name], ok = member.(string); !ok {
			break
		}
	}
	return headers, ok || value == nil
}

// digestOf identifies headers in a progress file. It is empty if there are none, as in the files of earlier releases.
func digestOf(headers wire.Headers) string {
	if len(headers) == 0 {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", headers))) // fmt sorts a map by key
}

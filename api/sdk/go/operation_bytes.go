package regent

import (
	"bytes"
	"encoding/base64"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"maps"
	"unicode/utf8"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	encodingHeader  = "regent-encoding"
	keyHeader       = "regent-kafka-key"
	timestampHeader = "regent-timestamp" // every message of a Kafka producer has it
	listHeader      = "regent-kafka-headers"
)

// withoutRecordHeaders leaves out the headers that stand for parts of a Kafka record, which would change another message.
func withoutRecordHeaders(headers Headers) Headers {
	isOfRecord := func(name, _ string) bool {
		return name == encodingHeader || name == keyHeader || name == timestampHeader || name == listHeader
	}
	for name := range headers {
		if isOfRecord(name, "") {
			headers = maps.Clone(headers)
			maps.DeleteFunc(headers, isOfRecord)
			break
		}
	}
	return headers
}

// recordHeader returns such a header. It is in m.Headers if a test has built the message.
func recordHeader[T any](m Message[T], name string) (string, bool) {
	if value, ok := m.Headers[name]; ok {
		return value, true
	}
	value, ok := orZero(m.PoppedMessage.Headers)[name]
	return value, ok
}

// EncodeBytes returns an item whose value a Kafka consumer, or ValueBytes, receives as exactly the bytes of item.Value.
// Nil is a null value. For a timer, use the result's Value and Headers, and its Key as MessageKey.
func EncodeBytes(item Item[[]byte]) Item[any] {
	headers := Headers{}
	maps.Copy(headers, orZero(item.Headers))
	encoded := Item[any]{Partition: item.Partition, ID: item.ID, Key: item.Key, Headers: &headers, Priority: item.Priority}
	switch {
	case item.Value == nil:
		delete(headers, encodingHeader)
	case utf8.Valid(item.Value) && bytes.IndexByte(item.Value, 0) < 0:
		encoded.Value, headers[encodingHeader] = string(item.Value), "text"
	default:
		encoded.Value, headers[encodingHeader] = base64.StdEncoding.EncodeToString(item.Value), "base64"
	}
	return encoded
}

// ValueBytes returns the bytes that a Kafka producer or EncodeBytes was given, or nil for a null value. Any other JSON
// payload is an error. The error for a malformed header wraps ErrDead.
//
// A handler of Message[json.RawMessage] receives every kind of value.
func ValueBytes[T any](m Message[T]) ([]byte, error) {
	payload := bytes.TrimSpace(m.Data)
	encoding, encoded := recordHeader(m, encodingHeader)
	_, fromKafka := recordHeader(m, timestampHeader)
	switch {
	case !encoded && string(payload) == "null":
		return nil, nil
	case !encoded && fromKafka:
		return bytes.Clone(m.Data), nil
	case !encoded:
		return nil, errors.New("the bytes of a JSON value are known only in a message delivered from a Kafka producer")
	case encoding != "text" && encoding != "base64":
		return nil, malformed(encodingHeader, "it must be text or base64")
	}
	value, err := jsontext.AppendUnquote([]byte{}, payload)
	if err != nil {
		return nil, malformed(encodingHeader, "the payload is not a string of valid Unicode")
	}
	if encoding == "text" {
		return value, nil
	}
	return decodeBase64(encodingHeader, "the payload", value)
}

// KeyBytes returns the key as a Kafka client sees it, or nil if there is none. The error for a malformed header wraps
// ErrDead.
func KeyBytes[T any](m Message[T]) ([]byte, error) {
	if key, ok := recordHeader(m, keyHeader); ok {
		return decodeBase64(keyHeader, "it", []byte(key))
	}
	if m.Key == nil {
		return nil, nil
	}
	return []byte(*m.Key), nil
}

func decodeBase64(header, subject string, text []byte) ([]byte, error) {
	decoded, err := base64.StdEncoding.AppendDecode([]byte{}, text)
	if err != nil {
		return nil, malformed(header, subject+" is not base64")
	}
	return decoded, nil
}

func malformed(header, reason string) error {
	return fmt.Errorf("%w: the header %s cannot be applied: %s", ErrDead, header, reason)
}

// restoreWhitespace gives the payloads of Kafka producers the whitespace around them, which the response has and its
// decoder drops. It can be data: the Protobuf message 0x20 0x31 is also the JSON text " 1".
func restoreWhitespace(messages []rest.PoppedMessage, body []byte) error {
	var located struct {
		Messages []struct {
			Data extent `json:"data"`
		} `json:"messages"`
	}
	for i := range messages {
		if messages[i].Headers == nil {
			continue
		}
		if _, fromKafka := (*messages[i].Headers)[timestampHeader]; !fromKafka {
			continue
		}
		if located.Messages == nil {
			if !mayHaveWhitespace(body) {
				return nil
			}
			if err := jsonv2.Unmarshal(body, &located, storedJSON); err != nil {
				return err
			}
		}
		at := located.Messages[i].Data
		start := len(bytes.TrimRight(body[:at.start], whitespace))
		end := len(body) - len(bytes.TrimLeft(body[at.end:], whitespace))
		messages[i].Data = bytes.Clone(body[start:end])
	}
	return nil
}

const whitespace = " \t\r\n"

// mayHaveWhitespace saves most responses from being read twice.
func mayHaveWhitespace(body []byte) bool {
	for _, c := range whitespace {
		if !bytes.ContainsRune(body, c) {
			continue
		}
		for _, pattern := range [...]string{`"data":` + string(c), string(c) + `,"`, string(c) + "}"} {
			if bytes.Contains(body, []byte(pattern)) {
				return true
			}
		}
	}
	return false
}

// extent is the position of a JSON value in its document.
type extent struct{ start, end int }

func (e *extent) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	value, err := d.ReadValue()
	e.end = int(d.InputOffset())
	e.start = e.end - len(value)
	return err
}

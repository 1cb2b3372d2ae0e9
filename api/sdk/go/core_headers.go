package regent

import "maps"

// Headers is text that travels with a message and is never encrypted. Item and Timer hold it by pointer, so that they
// are comparable: &regent.Headers{"tenant": "acme"}.
type Headers = map[string]string

// copyHeaders returns a copy that the caller cannot change, or nil if there are no headers.
func copyHeaders(headers *Headers) *Headers {
	if headers == nil || len(*headers) == 0 {
		return nil
	}
	return new(maps.Clone(*headers))
}

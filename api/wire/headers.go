package wire

// Headers are the headers of a message. A struct that was comparable in an earlier release holds them by pointer, so
// that it stays comparable.
type Headers map[string]string

// PriorityHeader is the header that gives a message of an unordered queue the priority high, normal or low.
const PriorityHeader = "regent-priority"

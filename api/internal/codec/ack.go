package codec

import "strings"

// AckFields holds the members of one acknowledgment in an ack or transaction request.
type AckFields struct {
	ID, Partition, Lease OptionalText
	status, reason       OptionalText
}

// Scan reads the named member, or skips it if it is unknown.
func (f *AckFields) Scan(s *Scanner, name string) error {
	switch name {
	case "transactionId":
		return f.ID.Scan(s, name, CheckID)
	case "partitionId":
		return f.Partition.Scan(s, name, AnyText)
	case "status":
		return f.status.Scan(s, name, AnyText)
	case "leaseId":
		return f.Lease.Scan(s, name, CheckID)
	case "error":
		return f.reason.Scan(s, name, AnyText)
	case "type": // of an operation in a transaction
		return s.Skip()
	}
	return s.Ignore(name)
}

// Status returns the status as the stored functions name it. An unknown status means failed.
func (f *AckFields) Status() string {
	if !f.status.Present {
		return "completed"
	}
	return AckStatus(f.status.Text)
}

// AckStatus normalizes a status that a client sent.
func AckStatus(sent string) string {
	switch status := strings.ToLower(strings.TrimSpace(sent)); status {
	case "completed", "success", "acked", "ok":
		return "completed"
	case "retry", "unstarted", "dlq":
		return status
	}
	return "failed"
}

// Reason returns the error text with NUL escaped, so that it cannot prevent a dead letter from
// being stored.
func (f *AckFields) Reason() *string {
	if !f.reason.Present {
		return nil
	}
	return new(EscapeNUL(f.reason.Text))
}

// EscapeNUL returns text in a form that PostgreSQL can store.
func EscapeNUL(text string) string { return strings.ReplaceAll(text, "\x00", `\u0000`) }

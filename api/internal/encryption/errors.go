package encryption

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
)

// An error or stack trace is stored as text, so that SQL can add its own words to it: a readable type, if there is one,
// followed by [encrypted:PART:PART...]. Each part is the nonce, ciphertext and tag of a piece of the text in base64url,
// with the tenant id as associated data. The pieces end at errorCuts, so queen._clip_error shortens an error by
// dropping parts.
const (
	errorOpening = "[encrypted:"
	// hiddenError stands for a text that no key decrypts, as in queen._readable_error.
	hiddenError = "<encrypted>"
	// droppedError stands for a text that could not be encrypted, as in queen._storable_error.
	droppedError = "[not stored, because only a server with the key can encrypt it]"
	// FailureHeader has the error of the failed job in the job of a failure hook.
	FailureHeader = "regent-failure-error"
)

var (
	// errorCuts are the numbers of characters to which the stored functions shorten errors and stack traces.
	errorCuts   = []int{200, 1000, 2000, 16000}
	leadingName = regexp.MustCompile(`^([A-Za-z_][\w.<>]{0,119})(?:: |$)`)
)

// Failure points to the error and stack trace that a call reports for a message. Either may be nil.
type Failure struct {
	Partition    uuid.UUID
	Error, Stack *string
}

// EncryptFailures replaces the texts of the failures in encrypted queues. Without a current key it drops them, because
// the failure must be recorded all the same.
func (r *Keyring) EncryptFailures(ctx context.Context, tenant uuid.UUID, failures ...Failure) error {
	var partitions []uuid.UUID
	for _, f := range failures {
		if codec.Deref(f.Error) != "" || codec.Deref(f.Stack) != "" {
			partitions = append(partitions, f.Partition)
		}
	}
	encrypted, err := r.EncryptedPartitions(ctx, tenant, partitions)
	for _, f := range failures {
		if encrypted[f.Partition] {
			r.For(tenant).encryptFailure(f)
		}
	}
	return err
}

func (c Cipher) encryptFailure(f Failure) {
	if f.Error != nil {
		*f.Error = c.EncryptError(*f.Error, codec.Deref(f.Stack))
	}
	if f.Stack != nil && c.ring.HasKey() {
		*f.Stack = c.encryptText("", *f.Stack)
	} else if f.Stack != nil {
		*f.Stack = ""
	}
}

// EncryptError returns an error as an encrypted queue stores it. Its stack trace, which may be empty, helps to find its type.
func (c Cipher) EncryptError(text, stack string) string {
	readable := errorType(text, stack)
	if readable != text && !c.ring.HasKey() {
		c.ring.warn("the error of a job in an encrypted queue was not stored; QUEEN_ENCRYPTION_KEY is missing")
		return readable + droppedError
	}
	return c.encryptText(readable, text[len(readable):])
}

// errorType returns the beginning of an error that names its type, with the colon and space, or "". Any other first
// word could come from the payload, so it takes a name only if its ending or the stack trace shows that it is a type.
func errorType(text, stack string) string {
	match := leadingName.FindStringSubmatch(text)
	if match == nil {
		return ""
	}
	line, _, _ := strings.Cut(text, "\n")
	if name := match[1]; name == "panic" || strings.HasSuffix(name, "Error") || strings.HasSuffix(name, "Exception") ||
		isPythonType(line, stack) || isJavaScriptType(line[len(match[0]):], stack) {
		return match[0]
	}
	return ""
}

// isPythonType reports whether a traceback has the line after its indented frames.
func isPythonType(line, stack string) bool {
	before, _, found := strings.Cut(stack+"\n", "\n"+line+"\n")
	frame := before[strings.LastIndexByte(before, '\n')+1:]
	return found && strings.Contains(before, "Traceback (most recent call last):") && strings.HasPrefix(frame, " ")
}

// isJavaScriptType reports whether a stack trace has the message after a type. That is the class's name when the error was created.
func isJavaScriptType(message, stack string) bool {
	line, _, _ := strings.Cut(stack, "\n")
	_, after, _ := strings.Cut(line, ": ")
	return message != "" && after == message && strings.Contains(stack, "\n    at ")
}

func (c Cipher) encryptText(readable, text string) string {
	if text == "" {
		return readable
	}
	out, done := []byte(readable+errorOpening), len(readable)
	for i := 0; text != ""; i++ {
		end := len(text)
		if i < len(errorCuts) {
			for end = 0; end < len(text) && done < errorCuts[i]; done++ {
				_, size := utf8.DecodeRuneInString(text[end:])
				end += size
			}
		}
		nonce := make([]byte, nonceBytes)
		_, _ = rand.Read(nonce) // never fails
		out = append(base64.RawURLEncoding.AppendEncode(out, c.ring.current.aead.Seal(nonce, nonce, []byte(text[:end]), c.tenant[:])), ':')
		text = text[end:]
	}
	return string(out[:len(out)-1]) + "]"
}

// decryptParts returns the plaintext of the parts of a text, or hiddenError and false. It returns "" for a text that
// only resembles the format.
func (c Cipher) decryptParts(parts string) (string, bool) {
	var text []byte
next:
	for part := range strings.SplitSeq(parts, ":") {
		data, err := base64.RawURLEncoding.DecodeString(part)
		if err != nil || len(data) <= nonceBytes+tagBytes {
			return "", true
		}
		for _, key := range c.ring.keys {
			if piece, err := key.aead.Open(nil, data[:nonceBytes], data[nonceBytes:], c.tenant[:]); err == nil {
				text = append(text, piece...)
				continue next
			}
		}
		return hiddenError, false
	}
	return string(text), true
}

// decryptWithin replaces each encrypted text in stored with quote of its plaintext, and reports whether all had a key.
func (c Cipher) decryptWithin(stored string, quote func(string) string) (string, bool) {
	if !strings.Contains(stored, errorOpening) {
		return stored, true
	}
	pieces, all := strings.Split(stored, errorOpening), true
	for i, piece := range pieces[1:] {
		pieces[i+1] = errorOpening + piece
		if parts, after, closed := strings.Cut(piece, "]"); closed {
			if text, ok := c.decryptParts(parts); text != "" {
				pieces[i+1], all = quote(text)+after, all && ok
			}
		}
	}
	return strings.Join(pieces, ""), all
}

// DecryptErrors decrypts stored errors or stack traces in place, and skips nil. It reports false if no key decrypts
// one, which then shows only its type.
func (c Cipher) DecryptErrors(texts ...*string) bool {
	all := true
	for _, text := range texts {
		if text != nil {
			var ok bool
			*text, ok = c.decryptWithin(*text, func(text string) string { return text })
			all = all && ok
		}
	}
	return all
}

// DecryptErrorsInJSON is DecryptErrors for all strings of a document, which must have no payloads.
func (c Cipher) DecryptErrorsInJSON(document []byte) []byte {
	text, _ := c.decryptWithin(string(document), escapeJSON)
	return []byte(text)
}

// DecryptHeaders decrypts FailureHeader in the JSON of a message's headers. It reports false if no key does.
func (c Cipher) DecryptHeaders(headers string) (string, bool) {
	if !strings.Contains(headers, `"`+FailureHeader+`"`) {
		return headers, true
	}
	return c.decryptWithin(headers, escapeJSON)
}

// DisplayHeaders is DecryptHeaders for a caller that only shows them.
func (c Cipher) DisplayHeaders(headers []byte) string {
	text, _ := c.DecryptHeaders(string(headers))
	return text
}

func escapeJSON(text string) string {
	quoted := codec.AppendText(nil, text)
	return string(quoted[1 : len(quoted)-1])
}

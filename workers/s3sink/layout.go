package s3sink

import (
	"crypto/sha256"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// layout builds the keys of one queue:
//
//	<prefix>/queue=<name>/dt=YYYY-MM-DD/hour=HH/w-<k>-<start>-<end>.<extension>
//	<prefix>/_queen/<name>/windows/<k>.json
type layout struct {
	prefix string
	name   string // escaped
}

func (l layout) objects() string   { return l.prefix + "/queue=" + l.name + "/" }
func (l layout) manifests() string { return l.prefix + "/_queen/" + l.name + "/windows/" }

func (l layout) manifest(k int64) string { return fmt.Sprintf("%s%010d.json", l.manifests(), k) }

// window returns the beginning of the key of window k.
func (l layout) window(k int64, start time.Time) string {
	return fmt.Sprintf("%s%s/w-%010d-", l.objects(), start.UTC().Format("dt=2006-01-02/hour=15"), k)
}

func (l layout) object(k int64, start, end time.Time, e Encoding) string {
	return fmt.Sprintf("%s%016d-%016d.%s", l.window(k, start), start.UnixMicro(), end.UnixMicro(), extensions[e])
}

// locate returns where an object listed in a manifest is now. The archive may have been copied to another prefix.
func (l layout) locate(key string) string {
	parts := strings.Split(key, "/")
	return l.objects() + strings.Join(parts[max(len(parts)-3, 0):], "/")
}

var numberedName = regexp.MustCompile(`^(?:(\d{10})\.json$|w-(\d{10})-)`)

// windowNumber returns the window of a manifest or object, or 0 for any other key.
func windowNumber(key string) (k int64) {
	if match := numberedName.FindStringSubmatch(path.Base(key)); match != nil {
		k, _ = strconv.ParseInt(match[1]+match[2], 10, 64)
	}
	return k
}

var objectName = regexp.MustCompile(`^w-\d{10}-(\d{16})-(\d{16})\.(?:jsonl(?:\.zst|\.gz)?|parquet)$`)

// windowBounds returns the start and end in the key of an object, in microseconds.
func windowBounds(key string) (start, end int64, ok bool) {
	match := objectName.FindStringSubmatch(path.Base(key))
	if match == nil {
		return 0, 0, false
	}
	start, _ = strconv.ParseInt(match[1], 10, 64)
	end, _ = strconv.ParseInt(match[2], 10, 64)
	return start, end, true
}

// maxEscapedName keeps a path element within the limit of file systems.
const maxEscapedName = 200

// escapeName turns a queue name into a path element. A long result is shortened and ends in a hash.
func escapeName(queue string) string {
	var out []byte
	for _, c := range []byte(queue) {
		plain := 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '.' || c == '_' || c == '-'
		if plain && queue != "." && queue != ".." {
			out = append(out, c)
		} else {
			out = fmt.Appendf(out, "%%%02X", c)
		}
	}
	if len(out) > 0 && len(out) <= maxEscapedName {
		return string(out)
	}
	sum := sha256.Sum256([]byte(queue))
	suffix := fmt.Sprintf("~%x", sum[:16])
	// Whole characters only: query engines reject a path that does not decode to UTF-8.
	var head string
	for _, r := range queue {
		next := string(r)
		if r != '.' {
			next = escapeName(next)
		}
		if len(head)+len(next)+len(suffix) > maxEscapedName {
			break
		}
		head += next
	}
	return head + suffix
}

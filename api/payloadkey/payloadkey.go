// Package payloadkey computes the unique key that a job has unless it is given one.
package payloadkey

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// withoutNUL gives a string the form that it has in jsonb, which cannot hold U+0000.
var withoutNUL = strings.NewReplacer("\x00", "\x01\x01", "\x01", "\x01\x02")

// Of returns the default unique key of a valid payload, which the database cannot compute once the payload is
// encrypted. Like queen._payload_key, it hashes the text that jsonb prints, without the zeros that end a fraction.
func Of(payload string) string {
	decoder := json.NewDecoder(strings.NewReader(payload))
	decoder.UseNumber()
	var value any
	_ = decoder.Decode(&value) // the caller has validated it
	hash := sha256.New()
	w := bufio.NewWriter(hash)
	writeAsJSONB(w, value)
	_ = w.Flush() // a hash never fails
	return hex.EncodeToString(hash.Sum(nil))
}

func writeAsJSONB(w *bufio.Writer, value any) {
	switch v := value.(type) {
	case nil:
		w.WriteString("null")
	case bool:
		w.WriteString(strconv.FormatBool(v))
	case json.Number:
		w.WriteString(plainDecimal(string(v)))
	case string:
		writeJSONBString(w, v)
	case []any:
		w.WriteByte('[')
		for i, element := range v {
			if i > 0 {
				w.WriteString(", ")
			}
			writeAsJSONB(w, element)
		}
		w.WriteByte(']')
	case map[string]any:
		w.WriteByte('{')
		for i, name := range slices.SortedFunc(maps.Keys(v), compareJSONBNames) {
			if i > 0 {
				w.WriteString(", ")
			}
			writeJSONBString(w, name)
			w.WriteString(": ")
			writeAsJSONB(w, v[name])
		}
		w.WriteByte('}')
	}
}

func compareJSONBNames(a, b string) int {
	a, b = withoutNUL.Replace(a), withoutNUL.Replace(b)
	return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b))
}

func writeJSONBString(w *bufio.Writer, text string) {
	w.WriteByte('"')
	for _, c := range []byte(withoutNUL.Replace(text)) {
		if i := strings.IndexByte("\"\\\b\f\n\r\t", c); i >= 0 {
			w.WriteByte('\\')
			w.WriteByte(`"\bfnrt`[i])
		} else if c < ' ' {
			fmt.Fprintf(w, `\u%04x`, c)
		} else {
			w.WriteByte(c)
		}
	}
	w.WriteByte('"')
}

// plainDecimal returns a JSON number without an exponent or needless zeros. One whose exponent is far beyond that of any
// float64 stays as it is, because it could fill the memory.
func plainDecimal(number string) string {
	mantissa, exponentText, _ := strings.Cut(strings.ToLower(number), "e")
	exponent, err := strconv.Atoi(cmp.Or(exponentText, "0"))
	if err != nil || exponent < -1000 || exponent > 1000 {
		return number
	}
	mantissa, negative := strings.CutPrefix(mantissa, "-")
	whole, fraction, _ := strings.Cut(mantissa, ".")
	digits := strings.Repeat("0", max(-exponent, 0)) + whole + fraction + strings.Repeat("0", max(exponent, 0))
	point := len(whole) + max(exponent, 0)
	text := strings.TrimSuffix(cmp.Or(strings.TrimLeft(digits[:point], "0"), "0")+"."+strings.TrimRight(digits[point:], "0"), ".")
	if negative && text != "0" {
		return "-" + text
	}
	return text
}

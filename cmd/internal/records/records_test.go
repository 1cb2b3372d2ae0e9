package records

import (
	"compress/gzip"
	"errors"
	"io"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"
)

// readAll returns the payloads and errors of a stream, separated by " | ".
func readAll(in io.Reader, o Options) string {
	r, err := NewReader(in, o)
	if err != nil {
		return err.Error()
	}
	var all []string
	for {
		rec, err := r.Next()
		if err != nil && err != io.EOF {
			all = append(all, err.Error())
		} else if len(rec.Data) > 0 {
			all = append(all, string(rec.Data))
		}
		if bad, ok := errors.AsType[*Error](err); err != nil && (!ok || bad.Fatal) {
			return strings.Join(all, " | ")
		}
	}
}

func gzipped(text string) string {
	var out strings.Builder
	w := gzip.NewWriter(&out)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return out.String()
}

func TestFormatsInEveryEncoding(t *testing.T) {
	const a, b = `{"id":"007","name":"Zoë, \"Z\""}`, `{"id":"2","name":"<😀>"}`
	const table = "id~name\n007~\"Zoë, \"\"Z\"\"\"\n~\n\n2~<😀>"
	texts := []string{
		a + "\n\n" + b, "[\n" + a + ",\n" + b + "\n]\n", "[" + a + ",\n" + b + "]", "[\n" + a + "\n]\n[]\n[" + b + "]",
		"\n{\n  " + a[1:] + "\n" + b, "sep=~\n" + table,
	}
	for _, delimiter := range []string{",", ";", "\t", "|", ", "} {
		texts = append(texts, strings.ReplaceAll(table, "~", delimiter))
	}
	for _, text := range texts {
		variants := []string{text, "\ufeff" + text, strings.ReplaceAll(text, "\n", "\r\n")}
		for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
			wide, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(text)
			require.NoError(t, err)
			variants = append(variants, wide)
		}
		for _, v := range variants {
			require.Equal(t, a+" | "+b, readAll(iotest.OneByteReader(strings.NewReader(v)), Options{}), "%q", v)
			require.Equal(t, a+" | "+b, readAll(strings.NewReader(gzipped(v)), Options{}), "gzipped %q", v)
		}
	}
}

func TestIrregularInput(t *testing.T) {
	const secondHeader = "looks like a second header row; remove it, or skip it with --skip-bad"
	csv, long := Options{Name: "a.CSV.gz"}, strings.Repeat("1", MaxSize+10_000)
	for _, c := range []struct {
		o          Options
		text, want string
	}{
		{Options{}, "7", "7"},
		{Options{}, "[1, 2]\n[3]", "[1, 2] | [3]"},
		{Options{}, "{\"cut\":\n1\n2", `{"cut": | 1 | 2`},
		{Options{}, "[INFO] up\n[INFO] on\n1", "[INFO] up | [INFO] on | 1"},
		{Options{Noisy: true}, "up, ok\non, ok\n1", "up, ok | on, ok | 1"},
		{Options{}, "1\n[\n  2\n]", "1 | [ | line 3: part of a multi-line value; use --format json | ]"},
		{Options{}, "[\n1.50, 12345678901234567890, \"\\u00e9\"]", `1.50 | 12345678901234567890 | "\u00e9"`},
		{Options{}, "[\n1,\n{\n\"a\": x}]", "1 | line 4: not JSON: invalid character 'x' at start of value"},
		{Options{}, "[\n1,\n23", "1 | line 3: not JSON: unexpected EOF"},
		{Options{}, "[\n1,\n{}", "1 | {} | line 3: not JSON: unexpected EOF"},
		{Options{Format: Array}, "{}", "line 1: not a JSON array; --format json reads whole values"},
		{Options{Format: JSON}, "[\n1]{}{}", "[1] | {} | {}"},
		{Options{}, "[" + long + "]\n2", "line 1: longer than 16MiB; --format array reads its elements | 2"},
		{Options{Format: JSON}, `"` + long + `"`, "line 1: the next value is longer than 16MiB"},
		{csv, "a,b\n\"" + long, "line 2: longer than 16MiB, or a quote is not closed"},
		{csv, "a,b,\n\"x\ny\", z,\n1\n", `{"a":"x\ny","b":" z"} | line 4: the number of fields is 1, but the header on line 1 has 3`},
		{csv, "a,b\n1,\"2\n3,4\n", "line 2: not CSV: the quote that opens field 2 is not closed"},
		{csv, "id,note\r\n1,\"first\r\nsecond\"\r\n", `{"id":"1","note":"first\r\nsecond"}`},
		{Options{}, "id;note\r\n1;\"a\r\n\r\nb\nc\rd\"\r\n2;e", `{"id":"1","note":"a\r\n\r\nb\nc\rd"} | {"id":"2","note":"e"}`},
		{csv, "id;\"net\r\nprice\"\r\n1;2,5\r\n", `{"id":"1","net\r\nprice":"2,5"}`},
		{csv, "id,item\n1,27\" monitor\n2,cable\n", `{"id":"1","item":"27\" monitor"} | {"id":"2","item":"cable"}`},
		{Options{}, "id\tsize \"\n1\t5'10\"\n2\ta \"\"b\"\"", `{"id":"1","size \"":"5'10\""} | {"id":"2","size \"":"a \"\"b\"\""}`},
		{csv, "a;b,c\n27\";2", `{"a":"27\"","b,c":"2"}`},
		{csv, "a;\"b,c\"\n1;\"2,5\"", `{"a":"1","b,c":"2,5"}`},
		{csv, "a,b\n1,\"27\" monitor\"\n2,\"x\"\n", `line 2: not CSV: field 2 continues after its closing quote on line 2; write a quote inside quotes as ""`},
		{csv, "a,b\na,b\n1,\xe9", "line 2: repeats the header | line 3: " + NotUTF8},
		{csv, "a,a\n1,2", `{"a":"1","a_2":"2"}`},
		{csv, "a,a,a_2,a\n1,2,3,4", `{"a":"1","a_3":"2","a_2":"3","a_4":"4"}`},
		{Options{}, "id,Fruits?,,,Other,Other,\n1,Apple,,Fig,x,,y", `{"id":"1","Fruits?":"Apple","column4":"Fig","Other":"x","Other_2":"","column7":"y"}`},
		{Options{Format: CSV}, "id,Fruits?,,\n,Apple,Pear,Fig\n1,x,,y", "line 2: " + secondHeader + ` | {"id":"1","Fruits?":"x","column4":"y"}`},
		{csv, ",sales,sales\n,2025,2026\n,1,2", "line 2: " + secondHeader + ` | {"sales":"1","sales_2":"2"}`},
		{csv, "who,contact,\nname,phone,mail", "line 2: " + secondHeader + "; if it is a record, confirm that with --format csv"},
		{Options{Format: CSV}, "who,contact,\nann,x,y", `{"who":"ann","contact":"x","column3":"y"}`},
		{csv, "who,Fruits?,,\nann,Apple,,Fig", `{"who":"ann","Fruits?":"Apple","column4":"Fig"}`},
		{csv, "a;b\r1;\"x\r\ny\rz\"\r\r2;3\r", `{"a":"1","b":"x\r\ny\rz"} | {"a":"2","b":"3"}`},
		{csv, "\"a\nb\"\r1\r2\r\n3", `{"a\nb":"1"} | {"a\nb":"2"} | line 4: not CSV: this line has an LF, but the header ends with CR alone`},
		{csv, "a,b\r\r\n1,2\r\r\n3,\"4\r\"\r\r\n", `{"a":"1","b":"2"} | {"a":"3","b":"4\r"}`},
		{csv, ",city\n0,Oslo\n,Rome", `{"column1":"0","city":"Oslo"} | {"city":"Rome"}`},
		{Options{}, ",,city\nno,0,Oslo", `{"column1":"no","column2":"0","city":"Oslo"}`},
		{Options{}, "\"\",\"city\"\n\"1\",\"Oslo\"", `{"column1":"1","city":"Oslo"}`},
		{Options{}, "\ufeff\tcity\n0\tOslo", `{"column1":"0","city":"Oslo"}`},
		{Options{}, "\ta\tb\n0\t1\t2", `{"column1":"0","a":"1","b":"2"}`},
		{Options{}, "\ta\tb\n\t1\t2", `{"a":"1","b":"2"}`},
		{csv, ",column1\n0,a", `{"column1_2":"0","column1":"a"}`},
		{csv, ",Title,\na,b,c", "line 2: column 3 has no name in the header on line 1; remove any title row"},
		{csv, "Title,\na,b", "line 2: column 2 has no name in the header on line 1; remove any title row"},
		{csv, "Title\na;b", "line 2: contains a delimiter that the header on line 1 lacks; remove any title row or set --delimiter"},
		{csv, "x,2024\ny,1", `line 1: "2024" looks like data, not a column name; add a header row or confirm it with --format csv`},
		{Options{Format: CSV}, "x,2024\ny,1", `{"x":"y","2024":"1"}`},
		{csv, "a;b,c\n1;2", `{"a":"1","b,c":"2"}`},
		{csv, "a;b,c\n1;2,5", "the CSV header contains several possible delimiters: choose one with --delimiter"},
		{Options{Delimiter: ';'}, "a;b,c\n1;2,5", `{"a":"1","b,c":"2,5"}`},
	} {
		require.Equal(t, c.want, readAll(strings.NewReader(c.text), c.o), "%.60q", c.text)
	}
}

func TestTruncatedGzipIsAnError(t *testing.T) {
	for _, text := range []string{"1\n22\n333\n", "a,b\n1,22\n", "[\n1,\n22]", "{\n}\n{}"} {
		whole := gzipped(text)
		for n := 2; n < len(whole); n++ {
			require.Contains(t, readAll(strings.NewReader(whole[:n]), Options{}), "unexpected EOF", "%q cut at %d", text, n)
		}
	}
}

func TestLineNumbersOffsetsAndLimit(t *testing.T) {
	longest := strings.Repeat("1", MaxSize)
	r, err := NewReader(strings.NewReader("\ufeff1\r\n\n  2 \n"+longest+"\n"+longest+"1\n"), Options{})
	require.NoError(t, err)
	for _, want := range []Record{
		{No: 1, Line: 1, End: 6, Data: []byte("1")}, {No: 2, Line: 2, End: 7}, {No: 3, Line: 3, End: 12, Data: []byte("2")},
		{No: 4, Line: 4, End: 13 + MaxSize, Data: []byte(longest)},
	} {
		got, err := r.Next()
		require.NoError(t, err)
		require.True(t, reflect.DeepEqual(want, got), "line %d", want.Line)
	}
	_, err = r.Next()
	require.EqualError(t, err, "line 5: longer than 16MiB")
}

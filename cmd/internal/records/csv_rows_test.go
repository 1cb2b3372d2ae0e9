//test:slow
package records

import (
	"bufio"
	"encoding/csv"
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Message ids and progress files count rows, so the rows must be those of encoding/csv, which earlier releases used.
func TestRowsAreThoseOfEncodingCSV(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	pieces := []string{"a", "é", "§", "§", `"`, `"`, `""`, "\n", "\r\n", "\r", " "}
	for i := range 30_000 {
		var text string
		for range rng.IntN(14) {
			text += pieces[rng.IntN(len(pieces))]
		}
		standard, in := csv.NewReader(strings.NewReader(text)), bufio.NewReader(strings.NewReader(text))
		standard.Comma, standard.FieldsPerRecord, standard.TrimLeadingSpace = '§', -1, i%2 == 0
		s := rowScanner{readLine: func() ([]byte, error) { return in.ReadBytes('\n') }, delimiter: []byte("§"), trim: i%2 == 0}
		for {
			want, wantErr := standard.Read()
			got, err := s.row()
			if errors.Is(wantErr, csv.ErrBareQuote) {
				require.True(t, s.bareQuote, "%q", text)
				break
			}
			if errors.Is(wantErr, csv.ErrQuote) && err == nil {
				require.Positive(t, s.extraCRs, "%q", text)
				break
			}
			require.Equal(t, wantErr == nil, err == nil, "%q", text)
			if err != nil {
				break
			}
			for j := range got {
				got[j] = strings.ReplaceAll(got[j], "\r\n", "\n")
			}
			got[len(got)-1] += strings.Repeat("\r", s.extraCRs)
			line, _ := standard.FieldPos(0)
			require.Equal(t, []any{want, int64(line)}, []any{got, s.start}, "%q", text)
		}
	}
}

package admission

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	kib = 1 << 10
	mib = 1 << 20
)

// read reads a whole body under the budget, and does not release it.
func read(b *Budget, body string) (*Reader, error) {
	r := b.Reader(strings.NewReader(body))
	_, err := io.Copy(io.Discard, r)
	return r, err
}

func admit(t *testing.T, b *Budget, body string) *Reader {
	t.Helper()
	r, err := read(b, body)
	require.NoError(t, err)
	require.False(t, r.Rejected())
	return r
}

func used(b *Budget) int64 {
	_, n, _ := b.Stats()
	return n
}

func spaces(n int) string { return strings.Repeat(" ", n) }

func TestRequestCostsItsSizePlus128BytesPerObject(t *testing.T) {
	t.Parallel()
	body := strings.Repeat("{}", 10) + spaces(mib)
	for maxItems, objects := range map[int]int{0: 10, 100: 10, 4: 4} {
		b := New(10*mib, maxItems)
		r := admit(t, b, body)
		require.EqualValues(t, len(body)+128*objects, used(b), "maxItems %d", maxItems)
		r.Release()
		require.Zero(t, used(b))
	}
}

func TestRequestOverTheBudgetIsRejectedUntilAnotherEnds(t *testing.T) {
	t.Parallel()
	b := New(2*mib, 0)
	first := admit(t, b, spaces(mib))
	r, err := read(b, spaces(mib+1))
	require.ErrorIs(t, err, ErrOverBudget)
	require.True(t, r.Rejected())
	limit, inUse, rejected := b.Stats()
	require.Equal(t, []int64{2 * mib, mib, 1}, []int64{limit, inUse, rejected}, "a rejected request frees its share")

	admit(t, b, spaces(mib))
	first.Release()
	admit(t, b, spaces(mib))
}

func TestOnlyLargeRequestIsAdmittedAboveTheBudget(t *testing.T) {
	t.Parallel()
	admit(t, New(mib, 0), spaces(3*mib))
}

func TestRequestsUpTo256KiBAreAlwaysAdmitted(t *testing.T) {
	t.Parallel()
	b := New(mib, 0)
	admit(t, b, spaces(mib))
	admit(t, b, spaces(256*kib))
	_, err := read(b, spaces(256*kib+1))
	require.ErrorIs(t, err, ErrOverBudget)
}

func TestZeroBudgetIsUnlimited(t *testing.T) {
	t.Parallel()
	b := New(0, 0)
	admit(t, b, spaces(mib))
	admit(t, b, spaces(mib))
}

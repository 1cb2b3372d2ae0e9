package httpapi

import (
	"io"
	"maps"
	"net/http"
	"time"

	"regent.local/regent/api/internal/admission"
)

// admit charges request bodies to the memory budget.
func (h *base) admit(budget *admission.Budget, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength == 0 || r.Method == http.MethodGet {
			next.ServeHTTP(w, r)
			return
		}
		body, charged := r.Body, &chargedBody{reader: budget.Reader(r.Body), response: w.Header()}
		defer charged.reader.Release()
		r.Body = charged
		next.ServeHTTP(w, r)
		r.Body = body
		if charged.hasMore || charged.reader.Rejected() {
			// Many clients read the response only after they have sent the whole body.
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(h.cfg.BodyTimeout))
			_, _ = io.CopyN(io.Discard, body, h.cfg.MaxBodyBytes)
		}
	})
}

// chargedBody sets Retry-After on a rejection, which Huma does not do for an error of the body.
type chargedBody struct {
	reader   *admission.Reader
	response http.Header
	hasMore  bool // the last read has not reached the end, as when a body is too large
}

func (b *chargedBody) Read(p []byte) (int, error) {
	n, err := b.reader.Read(p)
	b.hasMore = err == nil
	if b.reader.Rejected() {
		maps.Copy(b.response, admission.ErrOverBudget.GetHeaders())
	}
	return n, err
}

// Close leaves the underlying body open for admit. net/http closes it.
func (*chargedBody) Close() error { return nil }

package pool

import "context"

// A DirectRequest is one that the command line makes in its own process, with its user's database role. It has no
// encryption keys and no quotas, and its statements end when the user interrupts it.
type DirectRequest struct {
	// Failure is the error of the request's last database call. A response would hide its details.
	Failure error

	ctx context.Context
}

type directKey struct{}

// BeginDirect returns the context of a new DirectRequest.
func BeginDirect(ctx context.Context) (context.Context, *DirectRequest) {
	request := &DirectRequest{}
	request.ctx = context.WithValue(ctx, directKey{}, request)
	return request.ctx, request
}

// IsDirect reports whether ctx belongs to a DirectRequest.
func IsDirect(ctx context.Context) bool { return directOf(ctx) != nil }

// SetFailure sets the Failure of a DirectRequest. It does nothing for other requests.
func SetFailure(ctx context.Context, err error) {
	if request := directOf(ctx); request != nil {
		request.Failure = err
	}
}

func directOf(ctx context.Context) *DirectRequest {
	request, _ := ctx.Value(directKey{}).(*DirectRequest)
	return request
}

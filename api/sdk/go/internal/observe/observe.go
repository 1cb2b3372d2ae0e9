// Package observe lets regenttest count the calls of a task, whose handler it cannot wrap.
package observe

import "context"

type key struct{}

// With returns a context under which a worker makes each call of a task through around.
func With(ctx context.Context, around func(call func() error) error) context.Context {
	return context.WithValue(ctx, key{}, around)
}

// Call calls call, through the function of With if ctx has one.
func Call(ctx context.Context, call func() error) error {
	if around, ok := ctx.Value(key{}).(func(func() error) error); ok {
		return around(call)
	}
	return call()
}

// Drained is implemented by a task that a test drains. No newer worker will come, and its hooks do not run.
type Drained interface{ Drained(Marker) }

// Marker keeps other packages from implementing Drained.
type Marker struct{}

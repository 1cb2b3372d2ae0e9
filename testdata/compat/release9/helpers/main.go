// Command helpers is written against the Go test helpers of release 9.
package main

import (
	"context"
	"testing"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
)

func main() {
	matchAll := func(_, _ string) (bool, error) { return true, nil }
	testing.Main(matchAll, []testing.InternalTest{{Name: "TestBilling", F: testBilling}}, nil, nil)
}

func testBilling(t *testing.T) {
	server := regenttest.Start(t)
	client := server.Client
	bill := func(ctx context.Context, m regent.Message[int]) (err error) {
		if m.Value > 0 {
			_, err = regent.Push(ctx, client, "invoices", regent.Item[int]{Value: m.Value, Headers: &m.Headers})
		}
		return err
	}

	if err := bill(t.Context(), regenttest.Message(0)); err != nil {
		t.Fatal(err)
	}
	regenttest.RequireNotPushed(t, client, "invoices")

	if _, err := regent.Push(t.Context(), client, "orders", regent.Item[int]{Value: 40, Headers: &regent.Headers{"a": "b"}}); err != nil {
		t.Fatal(err)
	}
	handled := regenttest.Drain(t, client, "orders", regenttest.DrainOptions{}, bill)
	invoice := regenttest.RequirePushed(t, client, "invoices", 40, "Default")
	if handled != 1 || invoice.Headers["a"] != "b" || server.DSN == "" {
		t.Fatalf("handled %d messages, invoice %v, DSN %q", handled, invoice, server.DSN)
	}
}

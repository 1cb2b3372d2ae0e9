package wire

import "testing"

// The id of a delayed task is a UUID of version 8, and the others are of version 7.
func TestDjangoTransactionID(t *testing.T) {
	t.Parallel()
	for _, id := range []string{"0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70", "0199c2f4-6d1e-8b3a-9c55-2f1f4e6a837a"} {
		for queue, want := range map[string]string{"default": id, "": id, "emails": ""} {
			if got := DjangoTransactionID(queue, id+"-00df"); got != want {
				t.Errorf("the result of %s in queue %q: got %q, want %q", id, queue, got, want)
			}
		}
	}
}

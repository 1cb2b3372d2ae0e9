// Command client is an application that the compatibility test compiles against the released Go SDK.
// It pushes three messages and prints each delivery. Arguments: the server's URL and an API key.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	regent "regent.local/regent/api/sdk/go"
)

func main() {
	ctx, stop := context.WithTimeout(context.Background(), time.Minute)
	defer stop()
	client, err := regent.New(os.Args[1], regent.WithToken(os.Args[2]))
	if err != nil {
		log.Fatal(err)
	}
	if _, err := regent.Push(ctx, client, "sdk", []regent.Item[int]{{Value: 1}, {Value: 2}, {Value: 3}}...); err != nil {
		log.Fatal(err)
	}
	failed := false
	err = regent.Consume(ctx, client, "sdk", regent.Consumer{Group: "app"}, func(_ context.Context, m regent.Message[int]) error {
		fmt.Println(m.Value)
		if m.Value == 2 && !failed {
			failed = true
			return errors.New("temporary failure")
		}
		if m.Value == 3 {
			stop()
		}
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

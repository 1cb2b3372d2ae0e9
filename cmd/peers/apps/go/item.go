//go:build !released

package main

import regent "regent.local/regent/api/sdk/go"

func (c *regentClient) item(partition string, o order) regent.Item[order] {
	item := regent.Item[order]{Value: o, Partition: partition}
	if c.Headers != nil {
		item.Headers = &c.Headers
	}
	return item
}
